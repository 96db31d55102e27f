//go:build linux

package campaign

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"carbonledger/consensus"
)

// receiptLeases bounds the time without a receipt while a majority is connected. It allows for several failed
// elections on a busy machine. A lease that is shorter than the default does not lower the bound.
const receiptLeases = 15

func (n *network) receiptBound() time.Duration {
	return receiptLeases * max(n.lease, consensus.DefaultTiming.Lease)
}

// wantReceiptsInTime checks that bound for a load on all validators, from a time on or since the majority returned.
func (n *network) wantReceiptsInTime(l *load, since time.Time) {
	n.T.Helper()
	if n.majoritySince.After(since) {
		since = n.majoritySince
	}
	bound := n.receiptBound()
	gap := l.longest(since)
	if gap > bound {
		n.T.Errorf("a majority was connected, and there was no receipt for %v; the bound is %v", gap, bound)
	}
}

// accusation matches a line that reports a ban, or a message that was refused as a conflict or a protocol violation.
// Other refusals are ordinary, such as that of a removed validator.
var accusation = regexp.MustCompile(`.*(` + strings.Join([]string{
	`ignores \S+ (for ten minutes|until their clocks agree)`,
	`conflicts with the local history`,
	`message refused.*banned=true`,
}, "|") + `).*`)

// wantNoAccusation checks every network of the campaign when its test ends: none has a Byzantine validator. The harness
// then checks the same logs for process.Divergence, which includes "replicas differ".
func (n *network) wantNoAccusation() {
	for _, v := range n.added {
		reported := v.Log()
		if slices.Contains(n.Active(), v) {
			s, err := v.Status()
			if err == nil { // a retired validator does not answer
				reported += "\n" + s.Problem
			}
		}
		line := accusation.FindString(reported)
		if line != "" {
			n.T.Errorf("%s accuses a correct validator: %s", v.Name, line)
		}
	}
}
