//go:build linux

package campaign

import (
	"testing"
	"time"

	"carbonledger/test/process"
)

// TestNewcomerOfAnotherLeader: a new validator knows of a refounding only the one that went on.
// Another one leads by now, which it has to hear of.
func TestNewcomerOfAnotherLeader(t *testing.T) {
	t.Parallel()
	n := start(t, process.Options{Sites: process.ThreeSites()})
	n.loseMajority()
	if n.Leader() == n.Validators[0] {
		n.MoveLeader()
	}
	fresh := n.admit("Chengdu")
	n.Start(fresh)
}

// TestNewcomerCatchesUp: after a refounding one voter commits by itself, far faster than a
// newcomer in another city can be sent one small block after the other. It gets level all the
// same, while clients go on paying.
func TestNewcomerCatchesUp(t *testing.T) {
	t.Parallel()
	n := start(t, process.Options{})
	l := n.begin(n.Validators...)
	l.awaitReceipts(150, n.Validators...)
	fresh := n.admit("Shanghai")
	began := time.Now()
	n.Start(fresh)
	_, count := l.last()
	t.Logf("level after %v, with %d receipts given meanwhile and before", time.Since(began), count)
}
