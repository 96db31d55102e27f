package service

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	"carbonledger/internal/signer"

	"github.com/coreos/go-systemd/v22/daemon"
)

// Resource is something that a service needs, and that can be away for a while.
type Resource string

const (
	Signer  Resource = "the signer"
	Address Resource = "an address"
	Disk    Resource = "the disk"
)

// Missing returns the resource whose absence caused an error, or "" if waiting would not help.
func Missing(err error) Resource {
	lookup, _ := errors.AsType[*net.DNSError](err)
	switch {
	case errors.Is(err, signer.ErrUnavailable):
		return Signer
	case errors.Is(err, syscall.EADDRINUSE), errors.Is(err, syscall.EADDRNOTAVAIL), lookup != nil && !lookup.IsNotFound:
		return Address
	case errors.Is(err, ErrNotMounted), DiskFull(err):
		return Disk
	}
	return ""
}

// DiskFull reports whether an error is a lack of space or quota.
func DiskFull(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}

// Supervised reports whether systemd runs this process as a service of Type=notify.
func Supervised() bool { return os.Getenv("NOTIFY_SOCKET") != "" }

const (
	firstPause, longestPause = 250 * time.Millisecond, 5 * time.Second
	// addressWait is bounded because a wrong address looks like a late one.
	addressWait = 10 * time.Second
	// remindEvery is how often an unchanged cause is logged again.
	remindEvery = time.Minute
)

// Await repeats try for as long as it fails for lack of one of the resources, and returns its last result. It gives up
// when ctx ends, and on an Address after 10 seconds. The log and "systemctl status" show the cause meanwhile.
func Await(ctx context.Context, log *slog.Logger, try func() error, resources ...Resource) error {
	var (
		awaited         Resource
		cause           string
		since, reported time.Time
	)
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		err := try()
		missing := Missing(err)
		if err == nil && awaited != "" {
			log.Info("no longer waiting for " + string(awaited))
			setStatus("")
		}
		if !slices.Contains(resources, missing) || ctx.Err() != nil {
			return err
		}
		if missing != awaited {
			awaited, since, pause = missing, time.Now(), firstPause
		}
		if missing == Address {
			if pause = min(pause, addressWait-time.Since(since)); pause <= 0 {
				return err
			}
		}
		if err.Error() != cause || time.Since(reported) >= remindEvery {
			cause, reported = err.Error(), time.Now()
			log.Warn("waiting for "+string(missing), "error", err)
			setStatus(fmt.Sprintf("waiting for %s: %s", missing, cause))
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(pause):
		}
	}
}

// Stopped reports whether an error of Await only means that ctx ended during the wait.
func Stopped(ctx context.Context, err error) bool { return ctx.Err() != nil && Missing(err) != "" }

// setStatus sets the line that "systemctl status" shows. The log has the same text, so a failure is ignored.
func setStatus(text string) {
	_, _ = daemon.SdNotify(false, "STATUS="+strings.ReplaceAll(text, "\n", "; "))
}
