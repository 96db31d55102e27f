package server

import (
	"context"
	"sync"
)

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
