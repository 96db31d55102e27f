package state_test

import (
	"fmt"
	"strings"
	"testing"

	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// amendments prints the correction records by party, one on each line.
func (s *script) amendments(v *state.View) string {
	var out strings.Builder
	_, _, err := v.Records(&tx.CorrectionRecord{}, "", "", 100, func(value []byte) {
		var r tx.CorrectionRecord
		rule.Decode(value, &r)
		fmt.Fprintf(&out, "%s: %s %s public=%t (%s, %s)", r.Party, r.Kind, r.Subject, r.Public, r.Document, r.Reason)
		for _, c := range r.Changes {
			fmt.Fprintf(&out, "; %s %s -> %s", c.Name, c.Before, c.After)
		}
		out.WriteByte('\n')
	})
	s.must(err)
	return out.String()
}

// A seller that applies and withdraws many times neither hides an application from a restriction nor makes it costly.
func TestWithdrawnApplicationsArePruned(t *testing.T) {
	s := newScript(t)
	s.f.ProtocolVersion = rule.ProtocolVersion
	s.open()
	defer s.close()
	send := func(line string) tx.Receipt {
		s.index++
		block := benchBlockOf(s, []string{line})
		r := simMust(s.ledger.Apply([]state.Entry{{Index: s.index, Block: block}}))[0].Receipts[0]
		if r.Reason != tx.Accepted {
			t.Fatal(r.Rejection())
		}
		return r
	}
	const apply = "apply-bidding of=CEA22 t=100000 mode=uniform session="
	for batch := range 8 {
		var operations []string
		for i := range 128 {
			operations = append(operations, fmt.Sprintf(apply+"s%d ; withdraw-bidding session=s%[1]d", batch*128+i))
		}
		send(fmt.Sprintf("e0 b%d: %s ; %skept%[1]d", batch, strings.Join(operations, " ; "), apply))
	}
	if r := send("registry r: restrict party=e0 restriction=trading doc=d"); r.Work > 1000 {
		t.Errorf("the restriction took %d units of work", r.Work)
	}
	v := simMust(s.ledger.View())
	defer v.Close()
	if waiting, _, _, err := v.BiddingApplications("", 10); err != nil || len(waiting) > 0 {
		t.Errorf("after the restriction: %v, %v", waiting, err)
	}
}
