//go:build unix

package service

import (
	"net"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

// TestStarting: a start that outlasts systemd's default timeout keeps extending it, and then reports readiness.
func TestStarting(t *testing.T) {
	socket := filepath.Join(t.TempDir(), "n")
	manager, err := net.ListenPacket("unixgram", socket)
	if err != nil {
		t.Fatal(err)
	}
	defer manager.Close()
	_ = manager.SetReadDeadline(time.Now().Add(time.Minute))
	t.Setenv("NOTIFY_SOCKET", socket)
	expect := func(t *testing.T, want string) {
		b := make([]byte, 64)
		if n, _, err := manager.ReadFrom(b); err != nil || string(b[:n]) != want {
			t.Errorf("systemd got %q, %v; want %q", b[:n], err, want)
		}
	}
	synctest.Test(t, func(t *testing.T) {
		done := Starting()
		defer done()
		for range 20 {
			expect(t, "EXTEND_TIMEOUT_USEC=90000000")
			time.Sleep(extendEvery)
			synctest.Wait()
		}
		expect(t, "EXTEND_TIMEOUT_USEC=90000000")
	})
	if err := Ready(); err != nil {
		t.Fatal(err)
	}
	expect(t, "READY=1")
}
