package disk

import (
	"fmt"
	"time"
)

// bounded runs one operation of Pebble's on another goroutine, because a failed one may never return. Its result is
// not trusted after a failure.
func (d *DB) bounded(what string, operation func() error) error {
	if err := d.Err(); err != nil {
		return err
	}
	done := make(chan error, 1)
	job := func() { done <- operation() }
	select {
	case d.jobs <- job:
	default: // the worker is busy
		go job()
	}
	timer := time.NewTimer(d.slow)
	defer timer.Stop()
	select {
	case err := <-done:
		if err != nil {
			d.fail(fmt.Errorf("%s: %w", what, err))
		}
	case <-d.failed:
	case <-timer.C:
		d.fail(fmt.Errorf("%s took longer than %s: %w", what, d.slow, ErrSlow))
	}
	return d.Err()
}

// work runs jobs until the store fails or is closed. A new goroutine would have to grow its stack for each commit.
func (d *DB) work(closed <-chan struct{}) {
	for {
		select {
		case job := <-d.jobs:
			job()
		case <-d.failed:
			return
		case <-closed:
			return
		}
	}
}
