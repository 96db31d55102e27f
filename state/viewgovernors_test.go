package state_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/driver"
	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestKeyOutlook(t *testing.T) {
	// In the steps, @N is the end of the Nth day after the founding.
	const auditor = "ministry a: account id=auditor role=auditor keys=a1::Li::@10,a2::Wang::@20\n"
	const ministry = "ministry m: 2x add-key key=m{n}::::@30 ; revoke-key key=ministry ; revoke-key key=ministry/2\n"
	for name, c := range map[string]struct{ steps, want string }{
		"no dated key":    {"", ""},
		"a company's key": {"e0 a: add-key key=k::::@10", ""},
		"a spare key":     {"registry a: add-key key=k::::@10", "registry 10"},
		"a revoked key":   {"registry a: add-key key=k::::@10 ; revoke-key key=k", ""},
		"the last keys":   {auditor, "auditor 10 party role, auditor 20 party role"},
		"a successor":     {auditor + "auditor b by=a1,a2: add-key key=a3::Li:@10", "auditor 10, auditor 20 party role"},
		"a late successor": {auditor + "auditor b by=a1,a2: add-key key=a3::Li:@11",
			"auditor 10 party role, auditor 20 party role"},
		"a successor without rights": {auditor + "auditor b by=a1,a2: add-key key=a3:16:Li",
			"auditor 10 party role, auditor 20 party role"},
		"a second auditor": {auditor + "ministry b: account id=other role=auditor keys=o1,o2", "auditor 10 party, auditor 20 party"},
		"a closed account": {auditor + "registry b: close party=auditor doc=d", ""},
		"a policy":         {"registry a: add-key key=k::::@10 ; policy operation=Refound n=3", "registry 10 party role"},
		"a later parameter": {"registry a: add-key key=k::::@10\n" +
			"ministry b: add-key key=m ; parameter name=persons.Refound value=3 from=20240110",
			"registry 10 party role"},
		"a pending recovery": {"ministry a: account id=auditor role=auditor keys=a1,a2\n" +
			"registry b with=exchange beside=a1,a2: recover-keys party=ministry doc=d keys=m1,m2",
			"ministry 13 recovery 14, ministry 13 recovery 14"},
		"past ends": {auditor + "timekeeper b: clock day=20240301", "auditor 20 party role, auditor 10 party role"},
		"a dead end": {auditor + ministry,
			"auditor 10 party role, auditor 20 party role, ministry 30 party role, ministry 30 party role, not renewable"},
		"a ministry that others can recover": {"ministry a: account id=auditor role=auditor keys=a1,a2\n" + ministry,
			"ministry 30 party role, ministry 30 party role"},
	} {
		for _, days := range []tx.Instant{10, 11, 20, 30} {
			c.steps = strings.ReplaceAll(c.steps, fmt.Sprint("@", int64(days)), fmt.Sprint(int64(days*rule.DayLength)))
		}
		var got []string
		r := runSimulation(t, simOptions{version: 3, only: simDeadEnd}, func(r *simRun) {
			r.play(simStep{command: "found version=3"})
			r.replay(simSteps(c.steps))
			v := simMust(r.script.ledger.LogView())
			defer v.Close()
			o := simMust(v.KeyOutlook(simMust(v.GoverningParties())))
			for _, e := range o.Ends {
				stops := map[bool]string{true: " party"}[e.StopsParty] + map[bool]string{true: " role"}[e.StopsRole]
				if e.Recovery != 0 {
					stops += fmt.Sprint(" recovery ", int64((e.Recovery-v.Founded())/rule.DayLength))
				}
				got = append(got, fmt.Sprintf("%s %d%s", e.Party, (e.At-v.Founded())/rule.DayLength, stops))
			}
			if !o.Renewable {
				got = append(got, "not renewable")
			}
		})
		if r.failure != nil || slices.ContainsFunc(r.steps, func(s simStep) bool { return s.refused }) {
			t.Errorf("%s: a step failed: %v, %s", name, r.failure, r.receipt.Reason)
		}
		if got := strings.Join(got, ", "); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestGenesisNeedsRenewableKeys(t *testing.T) {
	for _, c := range []struct {
		version        uint32
		dated, refused bool
	}{{3, true, false}, {4, false, false}, {4, true, true}} {
		f := newScript(t).f
		f.ProtocolVersion = c.version
		if c.dated {
			simFind(f.Parties, func(p *tx.OpenAccount) bool { return p.Role == tx.Ministry }).Keys[0].ValidUntil = f.Start + rule.DayLength
		}
		l, err := state.Open("ledger", f, tx.NewVerifier(f.Hash), state.Options{FS: vfs.NewMem()})
		if err == nil {
			err = l.Close()
		}
		if (err != nil) != c.refused || c.refused && !strings.Contains(err.Error(), "without an end date") {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

// BenchmarkKeyOutlook measures what a status request pays, and the search that runs four times a minute.
func BenchmarkKeyOutlook(b *testing.B) {
	s := newScript(b)
	defer s.close()
	for i := range 3700 {
		id := fmt.Sprint("firm", i)
		driver.AddParty(&s.f, tx.OpenAccount{Id: id, Role: tx.CCERParticipant, Name: id}, s.key(id))
	}
	s.f.ProtocolVersion = state.ProtocolVersion
	s.open()
	v := simMust(s.ledger.LogView())
	defer v.Close()
	b.Run("outlook", func(b *testing.B) {
		for b.Loop() {
			simMust(v.KeyOutlook(nil))
		}
	})
	b.Run("search", func(b *testing.B) {
		for b.Loop() {
			simMust(v.GoverningParties())
		}
	})
}
