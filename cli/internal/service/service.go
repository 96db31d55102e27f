// Package service has what a long-running process needs from its surroundings: log output that cannot block or end
// it, tolerance of routine signals, and notifications to systemd.
package service

import (
	"fmt"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
)

// SurviveSignals keeps SIGHUP and SIGPIPE from ending the process, for the rest of its life. A write to a closed
// standard output then returns an error. Unlike signal.Ignore, this is not inherited by child processes.
func SurviveSignals() { signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP, syscall.SIGPIPE) }

const (
	// extendEvery is how often a starting service asks systemd for extendBy more time.
	extendEvery = 10 * time.Second
	extendBy    = 90 * time.Second
)

// Starting keeps systemd's start timeout from expiring until the returned function is called: restoring a large
// snapshot takes longer than the default of 90 seconds. Without systemd it does nothing.
func Starting() (done func()) {
	// If a message cannot be sent, Ready reports the same error.
	extend := func() { _, _ = daemon.SdNotify(false, fmt.Sprintf("EXTEND_TIMEOUT_USEC=%d", extendBy.Microseconds())) }
	extend()
	stop := make(chan struct{})
	var running sync.WaitGroup
	running.Go(func() {
		tick := time.NewTicker(extendEvery)
		defer tick.Stop()
		for {
			select {
			case <-stop:
				return
			case <-tick.C:
				extend()
			}
		}
	})
	return func() {
		close(stop)
		running.Wait()
	}
}

// Ready tells systemd that the service has started. Without systemd it does nothing.
func Ready() error {
	_, err := daemon.SdNotify(false, daemon.SdNotifyReady)
	return err
}
