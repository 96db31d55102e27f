package cli_test

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/localnet"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// liar is what a node shows that alters what was prepared and applied for.
type liar struct {
	api.View
	prepared    func(*tx.Prepared)
	application func(*tx.Application)
}

func (l liar) Prepared(party, id, after string, limit int) ([]tx.Prepared, int, string, error) {
	all, total, next, err := l.View.Prepared(party, id, after, limit)
	for i := range all {
		if l.prepared != nil {
			l.prepared(&all[i])
		}
	}
	return all, total, next, err
}

func (l liar) Applications(applicant, beneficiary string, state tx.ApplicationState, after string, limit int) ([]tx.Application, int, string, error) {
	all, total, next, err := l.View.Applications(applicant, beneficiary, state, after, limit)
	for i := range all {
		if l.application != nil {
			l.application(&all[i])
		}
	}
	return all, total, next, err
}

// by are the flags with which the second person of a party asks.
func by(s *clitest.Solo, party string, args ...string) []string {
	return append(args, "--api", s.Address, "--genesis", s.Genesis, "--party", party, "--key", localnet.PartyKeyPath(s.Dir, party+"-2"), "--pending", s.T.TempDir())
}

func wantAll(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is not in\n%s", part, text)
		}
	}
}

// TestApproveShowsWhatItSigns: the second person reads what the id is the hash of, and a
// node that alters one figure of it gets no signature.
func TestApproveShowsWhatItSigns(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	s := clitest.NewSolo(t)
	out := s.Does("registry", "issue", "--stage", "adjustment", "--to", "entity-1", "--instrument", "CEA22", "--tonnes", "9,000,000",
		"--document", "D-1", "--table", strings.Repeat("ab", 32), "--expiry", "2030-01-02T00:00:00+08:00", "--prepare")
	id := regexp.MustCompile(`approve ([0-9a-f]{64})`).FindStringSubmatch(out)[1]
	region := []string{"--cosign", localnet.PartyKeyPath(s.Dir, "region"), "--cosign", localnet.PartyKeyPath(s.Dir, "region-2")}
	sees := []string{
		"issue 9,000,000 t (nine million tonnes) of CEA22 to entity-1 (adjustment) by document D-1", "expires after 2030-01-02T00:00:00.000+08:00",
		"1 of 2 persons", "entity-1 is ", "approve what registry prepared with the transaction " + id,
	}
	r := clitest.Run(by(s, "registry", append([]string{"approve", id}, region...)...)...)
	wantAll(t, r.Err, append(sees, "nothing was signed: there is no terminal")...)
	if r := clitest.Run(by(s, "registry", "approve")...); r.Code != exit.Done || !strings.Contains(r.Err, "1 wait for your signature") {
		t.Errorf("what waits: %+v", r)
	} else {
		wantAll(t, r.Out, id, "issue 9,000,000 t of CEA22 to entity-1")
	}
	if r := clitest.Run(s.As("registry", "approve")...); r.Code != exit.Done || r.Out != "" {
		t.Errorf("who prepared it has to wait: %+v", r)
	}

	for name, alter := range map[string]func(*tx.Prepared){
		"tonnes":    func(p *tx.Prepared) { p.Operations[0].GetIssueAllowances().Tonnes = 900 },
		"reference": func(p *tx.Prepared) { p.Reference += "x" },
		"salt":      func(p *tx.Prepared) { p.Salt = nil },
		"party":     func(p *tx.Prepared) { p.Party = "region" },
		"expiry":    func(p *tx.Prepared) { p.Expiry++ },
	} {
		s.Set(func() { s.Lies = func(v api.View) api.View { return liar{View: v, prepared: alter} } })
		before := s.Submits
		r := clitest.Run(by(s, "registry", append([]string{"approve", id, "--yes"}, region...)...)...)
		if r.Code != exit.Failed || !strings.Contains(r.Err, "nothing was signed: what the node shows was never prepared as "+id) || s.Submits != before {
			t.Errorf("altered %s: %+v", name, r)
		}
		if r := clitest.Run(by(s, "registry", "approve")...); r.Code != exit.Failed {
			t.Errorf("altered %s, in the list: %+v", name, r)
		}
	}
	s.Set(func() { s.Lies = nil })
	clitest.MustFail(t, exit.Failed, "registry prepared nothing with the id "+strings.Repeat("00", 32), by(s, "registry", "approve", strings.Repeat("00", 32), "--yes")...)

	// On a machine without a network, from the signed file.
	file, signed := filepath.Join(t.TempDir(), "prepared.tx"), filepath.Join(t.TempDir(), "approval.tx")
	clitest.MustRun(t, s.As("registry", "query", "transaction", id, "--out", file)...)
	r = clitest.Run(by(s, "registry", append([]string{"approve", file, "--yes", "--out", signed}, region...)...)...)
	wantAll(t, r.Err, sees[0], sees[1], sees[4])
	clitest.MustFail(t, exit.BadUsage, "holds nothing that region prepared", by(s, "region", "approve", file, "--yes")...)
	// Who cosigns the approval elsewhere does not sign an id either.
	alone, both := filepath.Join(t.TempDir(), "alone.tx"), filepath.Join(t.TempDir(), "both.tx")
	clitest.MustRun(t, by(s, "registry", "approve", file, "--yes", "--out", alone)...)
	cosign := []string{"cosign", alone, "--out", both, "--yes", "--genesis", s.Genesis, "--key", localnet.PartyKeyPath(s.Dir, "region")}
	clitest.MustFail(t, exit.BadUsage, "it approves "+id+", and only that id is here", cosign...)
	clitest.MustFail(t, exit.BadUsage, "holds nothing that registry prepared", append(cosign, "--prepared", alone)...)
	if r = clitest.Run(append(cosign, "--prepared", file)...); r.Code != exit.Done {
		t.Errorf("%+v", r)
	}
	wantAll(t, r.Err, sees[0], sees[1], sees[4])
	all := filepath.Join(t.TempDir(), "all.tx")
	clitest.MustRun(t, "cosign", both, "--out", all, "--yes", "--genesis", s.Genesis, "--key", localnet.PartyKeyPath(s.Dir, "region-2"), "--prepared", file)
	if out := clitest.MustRun(t, "submit", all, "--api", s.Address); !strings.HasPrefix(out, "accepted") {
		t.Errorf("approved: %s", out)
	}
	wantAll(t, clitest.MustRun(t, s.As("registry", "query", "holdings", "entity-1")...), "9,000,000")
}

// TestDecideSaysWhatItDecides: tonnes, vintage and year are shown to both persons, and
// the ledger refuses a decision that a lying node made look like another one.
func TestDecideSaysWhatItDecides(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	s := clitest.NewSolo(t)
	due := func(entity string) {
		s.Does("registry", "issue", "--stage", "adjustment", "--to", entity, "--instrument", "CEA23", "--tonnes", "500", "--document", "D-"+entity, "--table", strings.Repeat("ab", 32),
			"--cosign", localnet.PartyKeyPath(s.Dir, "region"), "--cosign", localnet.PartyKeyPath(s.Dir, "region-2"))
		s.Does("verifier", "verification", "record", "--entity", entity, "--year", "2023", "--tonnes", "500", "--report", strings.Repeat("ab", 32))
		s.Does("region", "obligation", "set", "--entity", entity, "--year", "2023", "--tonnes", "500")
	}
	for i, entity := range []string{"entity-1", "entity-2"} {
		due(entity)
		for k, t := range []string{"100", "400"} {
			s.Does(entity, "surrender", "--instrument", "CEA23", "--tonnes", t, "--year", "2023", "--application", fmt.Sprintf("S-%d", 2*i+k))
		}
	}
	second := []string{"--cosign", localnet.PartyKeyPath(s.Dir, "region-2"), "--yes", "--pending", t.TempDir()}
	s.Set(func() {
		s.Lies = func(v api.View) api.View { return liar{View: v, application: func(a *tx.Application) { a.Tonnes = 1 }} }
	})
	clitest.MustFail(t, exit.Rejected, "APPLICATION_DIFFERS", s.As("region", append([]string{"application", "decide", "entity-1/S-0", "--approve"}, second...)...)...)
	s.Set(func() { s.Lies = nil })
	clitest.MustFail(t, exit.Failed, "entity-1 has no application S-9", s.As("region", append([]string{"application", "decide", "entity-1/S-9", "--approve"}, second...)...)...)

	sees := []string{
		"approve the surrender of 400 t (four hundred tonnes) of CEA23 of entity-2 for its obligation of 2023 (application S-3): this cannot be undone",
		"in all 3 operations, 900 t", "entity-1: Surrendered for 2023 2023年度已清缴量: 0 t -> 500 t",
		"entity-1: Not yet covered for 2023 2023年度未清缴量: 500 t -> 0 t",
		"entity-2: Not yet covered for 2023 2023年度未清缴量: 500 t -> 100 t",
	}
	out := s.Does("region", "application", "decide", "entity-1/S-0", "entity-1/S-1", "entity-2/S-3", "--approve", "--prepare")
	id := regexp.MustCompile(`approve ([0-9a-f]{64})`).FindStringSubmatch(out)[1]
	r := clitest.Run(by(s, "region", "approve", id, "--yes")...)
	if r.Code != exit.Done {
		t.Errorf("%+v", r)
	}
	wantAll(t, r.Err, sees...)
	s.Does("region", "application", "decide", "entity-2/S-2", "--refuse", "--remark", "请附核查报告", "--cosign", localnet.PartyKeyPath(s.Dir, "region-2"))
	wantAll(t, clitest.MustRun(t, s.As("entity-2", "query", "applications", "entity-2", "--json")...), `"remark":"请附核查报告"`, `"remark":""`)
}
