package service

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/internal/signer"
)

func TestAwait(t *testing.T) {
	t.Setenv("NOTIFY_SOCKET", "")
	const stopAfter = 150 * time.Second
	for _, c := range []struct {
		err   error
		waits time.Duration
		lines int
	}{
		{signer.ErrUnavailable, stopAfter, 3},
		{syscall.EADDRINUSE, addressWait, 1},
		{syscall.EADDRNOTAVAIL, addressWait, 1},
		{&net.DNSError{IsTemporary: true}, addressWait, 1},
		{&net.DNSError{IsNotFound: true}, 0, 0},
		{signer.ErrFatal, 0, 0},
		{syscall.ENOSPC, 0, 0}, // Disk is not among the resources
		{nil, 0, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), stopAfter)
			defer cancel()
			var log strings.Builder
			began := time.Now()
			err := Await(ctx, slog.New(slog.NewTextHandler(&log, nil)), func() error { return c.err }, Signer, Address)
			if !errors.Is(err, c.err) || time.Since(began) != c.waits || strings.Count(log.String(), "\n") != c.lines {
				t.Errorf("%+v: got %v after %s of simulated time, and the log\n%s", c, err, time.Since(began), &log)
			}
		})
	}
}
