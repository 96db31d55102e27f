package operator

import (
	"errors"
	"fmt"
	"syscall"
	"testing"

	"carbonledger/cli/exit"
	"carbonledger/state/disk"
)

func TestRestartCodes(t *testing.T) {
	for _, c := range []struct {
		err                error
		byHand, supervised int
	}{
		{disk.ErrSlow, 75, 75},
		{syscall.ENOSPC, 75, 75},
		{syscall.EADDRNOTAVAIL, 1, 75},
		{syscall.EIO, 1, 1},
		{errors.Join(disk.ErrDamaged, syscall.ENOSPC), 1, 1},
	} {
		for socket, want := range map[string]int{"": c.byHand, "unused": c.supervised} {
			t.Setenv("NOTIFY_SOCKET", socket)
			if got := exit.CodeOf(markRestart(fmt.Errorf("node: %w", c.err))); got != want {
				t.Errorf("%v with NOTIFY_SOCKET=%s: exit code %d, want %d", c.err, socket, got, want)
			}
		}
	}
}
