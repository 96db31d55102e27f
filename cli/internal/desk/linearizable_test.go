package desk_test

import (
	"testing"
	"time"
)

// TestEachRequestConfirmsOnce: a page's queries share one confirmation, and the next request gets its own.
func TestEachRequestConfirmsOnce(t *testing.T) {
	n := newNetwork(t, "")
	p := n.person("entity-1")
	for range 2 {
		n.Confirmations.Store(0)
		began := time.Now()
		p.get("en/")
		renewals := int64(time.Since(began) / time.Second)
		if got := n.Confirmations.Load(); got < 1 || got > 1+renewals {
			t.Errorf("the home page cost %d confirmations", got)
		}
	}
}
