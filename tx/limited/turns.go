package limited

import "sync"

// Turns limits the number of concurrent requests per peer, so that one authenticated but Byzantine peer cannot exhaust
// a resource that all peers share.
type Turns struct {
	// Most is the maximum number of requests that one peer may have in progress.
	Most int

	mu    sync.Mutex
	taken map[string]int
}

// Take reserves a slot for one request of peer, or returns false if the peer is at its limit. On success the caller
// must call end exactly once to release the slot.
func (t *Turns) Take(peer string) (end func(), ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.taken[peer] >= t.Most {
		return nil, false
	}
	if t.taken == nil {
		t.taken = map[string]int{}
	}
	t.taken[peer]++
	return func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		if t.taken[peer]--; t.taken[peer] == 0 {
			delete(t.taken, peer)
		}
	}, true
}
