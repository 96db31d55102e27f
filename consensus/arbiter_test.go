package consensus

import (
	"fmt"
	"strings"
	"testing"

	"carbonledger/consensus/internal/dispute"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// TestAdviceToRejoin: during a fork, a new data directory is mentioned only if a majority goes on with another history.
// Voters that have yet to notice the fork are no such majority.
func TestAdviceToRejoin(t *testing.T) {
	h := newHistory(t, 20)
	head := h.heads[10]
	otherHash := make([]byte, len(head.Hash))
	same := func(name string) tx.PeerReport { return attest(name, head.Height, head.Hash) }
	behind := func(name string) tx.PeerReport { return attest(name, h.heads[5].Height, h.heads[5].Hash) }
	ahead := func(name string) tx.PeerReport { return attest(name, h.heads[15].Height, h.heads[15].Hash) }
	other := func(name string) tx.PeerReport { return attest(name, head.Height, otherHash) }
	otherAhead := func(name string) tx.PeerReport { return attest(name, head.Height+1, otherHash) }
	otherDisputed := func(name string) tx.PeerReport {
		r := other(name)
		r.Disputed = true
		return r
	}
	for _, test := range []struct {
		name string
		// report builds n4's report. n2 and n3 always report another history and no dispute.
		report func(string) tx.PeerReport
		// shown is set if n2 shows n4's attestation of the other history.
		shown bool
		want  bool
	}{
		{name: "on this history", report: same},
		{name: "behind on this history", report: behind},
		{name: "ahead on this history", report: ahead},
		{name: "runs twice, and the copy here is behind", report: behind, shown: true},
		{name: "on the other history, and withholds receipts", report: otherDisputed},
		{name: "on the other history", report: other, want: true},
		{name: "ahead on the other history", report: otherAhead, shown: true, want: true},
	} {
		t.Run(test.name, func(t *testing.T) {
			m, err := newMachine(vfs.NewMem())
			must(t, err)
			defer func() { must(t, m.close()) }()
			m.hand(h, 1, 10)
			var voters []tx.Validator
			for i := range 5 {
				voters = append(voters, testValidator(fmt.Sprint("n", i+1), "Wuhan", true))
			}
			m.validators.listed.Store(&voters)
			m.agreement.attestAndWake()

			m.agreement.handleReport("n2", other("n2"))
			m.agreement.handleReport("n3", other("n3"))
			m.agreement.handleReport("n4", test.report("n4"))
			if test.shown {
				m.agreement.disputes.book.Hear("n2", dispute.Testimony{Ours: []tx.Attestation{other("n4").Attestation}})
			}
			problem := m.arbiter.problem(m.agreement.view())
			if !strings.Contains(problem, "keep this data directory") || strings.Contains(problem, "init node") != test.want {
				t.Errorf("the problem is %q", problem)
			}
		})
	}
}
