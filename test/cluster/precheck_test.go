package cluster

import (
	"errors"
	"testing"
	"testing/synctest"

	"carbonledger/consensus"
	"carbonledger/tx"
)

// TestForgedRequestIsRefusedAtItsStart: a large request from someone without a key is refused before the rest of it
// is read. Its last transaction is malformed, which a node that read on would report first.
func TestForgedRequestIsRefusedAtItsStart(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 2, ScriptClock: true})
		c.must(c.Lead("n1"))
		forged := c.give("e0", 1)
		forged[len(forged)-10]++ // within the signature
		for want, first := range map[tx.Reason][]byte{tx.BadSignature: forged, tx.UnknownParty: c.give("nobody", 1)} {
			var raws [][]byte
			for range 1000 {
				raws = append(raws, first)
			}
			_, err := c.Submit("n1", append(raws, []byte{0xff})...)
			var refused *consensus.Refused
			if !errors.As(err, &refused) || refused.Transaction != 0 || refused.Rejection.Reason != want {
				t.Errorf("%v, want %v for transaction 0", err, want)
			}
		}
	})
}
