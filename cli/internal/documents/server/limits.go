package server

import (
	"context"
	"net/http"
	"sync"

	"carbonledger/cli/internal/documents"
)

// limiter bounds the work in progress, in total and for each holder.
type limiter struct {
	mu         sync.Mutex
	free, each int
	held       map[string]int
}

func newLimiter(total, each int) *limiter {
	return &limiter{free: max(total, 1), each: max(each, 1), held: map[string]int{}}
}

// run calls f if there is room, and otherwise refuses at once.
func (l *limiter) run(holder string, f func() error) error {
	if !l.add(holder, 1) {
		return documents.Errorf(http.StatusTooManyRequests, "BUSY",
			"the document service has too many such requests in progress: try again later")
	}
	defer l.add(holder, -1)
	return f()
}

func (l *limiter) add(holder string, n int) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if n > l.free || l.held[holder]+n > l.each {
		return false
	}
	l.free -= n
	if l.held[holder] += n; l.held[holder] == 0 {
		delete(l.held, holder)
	}
	return true
}

// address is the client's IPv4 address or IPv6 network, behind any trusted proxies.
func (s *Server) address(r *http.Request) string {
	return s.config.Proxies.Network(r.RemoteAddr, r.Header.Values("X-Forwarded-For")).String()
}

// keyLocks has a mutex for every key.
type keyLocks struct{ held sync.Map }

func (k *keyLocks) run(ctx context.Context, key string, f func() error) error {
	released := make(chan struct{})
	for {
		other, taken := k.held.LoadOrStore(key, released)
		if !taken {
			break
		}
		select {
		case <-other.(chan struct{}):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	defer close(released)
	defer k.held.Delete(key)
	return f()
}
