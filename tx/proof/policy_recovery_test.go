package proof

import (
	"bytes"
	"errors"
	"reflect"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/internal/voterchain"
	"carbonledger/tx"
)

func (c *recoveryCases) policy(name string) *Policy { return parsePolicy(c.t, c.Policies[name]) }

func (c *recoveryCases) want(what string, p *Policy, file, verdict string) {
	c.t.Helper()
	if _, err := verifyAny(file, p); verdictOf(err) != verdict {
		c.t.Errorf("%s: %v; want the verdict %s", what, err, verdict)
	}
}

func TestUpdatedCrossesRecoveries(t *testing.T) {
	c := newRecoveryCases(t)
	genesis, links := c.policy("genesis"), genuineLinks()
	first, second, third := c.note(0, 15, "log c d"), c.note(1, 23, "log2 q r"), c.note(2, 25, "log3' t u")
	want := []Recovery{{1, 11, 12, links[0].Transaction, links[0].Applied}, {2, 19, 20, links[1].Transaction, links[1].Applied}}
	for name, p := range map[string]*Policy{
		"at once":      must(genesis.Updated([]byte(third))),
		"in two steps": must(must(genesis.Updated([]byte(second))).Updated([]byte(third))),
	} {
		if p.Origin() != originOf(2) || !reflect.DeepEqual(p.Recoveries(), want) {
			t.Errorf("%s: the policy is of %s, after %d recoveries", name, p.Origin(), len(p.Recoveries()))
		}
		for log, note := range []string{first, second} {
			_, _, errOpen := p.Open([]byte(note))
			_, errUpdated := p.Updated([]byte(note))
			if !errors.Is(errOpen, ErrSuperseded) || !errors.Is(errUpdated, ErrSuperseded) {
				t.Errorf("%s: log %d as the head: %v; %v", name, log+1, errOpen, errUpdated)
			}
			earlier, kept := p.Earlier(originOf(log))
			if earlier == nil || kept != want[log].KeptSize {
				t.Fatalf("%s: log %d has %d kept entries", name, log+1, kept)
			}
			c.want(name+": an earlier log by its own policy", earlier, note, isValid)
			c.want(name+": the last kept entry", p, c.file(kept-1, note), isValid)
			c.want(name+": the first void entry", p, c.file(kept, note), isVoid)
		}
		c.want(name+": no links are needed now", p, c.signedNote(originOf(2), 25, "log3' t u"), isValid)
	}
	if earlier, _ := genesis.Earlier(testOrigin); earlier != nil || genesis.Origin() != testOrigin || genesis.Recoveries() != nil {
		t.Error("Updated changed its receiver")
	}
}

func TestUpdatedRemembersSigners(t *testing.T) {
	c := newRecoveryCases(t)
	forged := c.after(revokedPlan(5).link())
	for _, one := range []struct {
		name, origin, verdict string
		by                    []attested
	}{
		{"a majority", testOrigin, needsConsent, []attested{{"b", 6, 9}, {"c", 7, 9}}},
		{"a minority", testOrigin, isValid, []attested{{"b", 6, 9}}},
		{"another log's voters", "other.example", isValid, []attested{{"b", 6, 9}, {"c", 6, 9}}},
	} {
		history := voterchain.SignerHistory{attest(one.origin, laterSigners(), one.by...), revokedPlan(5).link().Attested}
		p := must(c.policy("genesis").Updated(history.Attach([]byte(c.note(0, 9, "log c d")))))
		c.want(one.name, p, forged, one.verdict)
		c.want(one.name+", then an old history", must(p.Updated(history[1:].Attach([]byte(c.note(0, 5, "log c d"))))), forged, one.verdict)
		c.want(one.name+", and the genuine recovery", p, c.note(1, 14, "log2 p"), isValid)
	}
}

func TestUpdatedRemembersVoters(t *testing.T) {
	c := newRecoveryCases(t)
	p := must(c.policy("genesis").Updated([]byte(c.note(0, 9, "log c d"))))
	retired := firstPlan()
	retired.changes, retired.by = logChanges[0][:1], []attested{{"a", 1, 12}, {"b", 1, 12}}
	c.want("the founding policy", c.policy("genesis"), c.after(retired.link()), isValid)
	c.want("a link from retired voters", p, c.after(retired.link()), needsConsent)

	// An attached line counts as absent wherever it stands, so it must not hide the checkpoint's size.
	note := c.signedNote(testOrigin, 9, "log a b")
	for _, line := range []string{lineOf(founders), linkLine(voterchain.Link{}), "— carbonledger/recovery-signers/v1 AAAA\n"} {
		c.want("retired voters, with "+line, p, strings.Replace(note, "\n", "\n"+line, 1), isInvalid)
	}
}

func TestConsent(t *testing.T) {
	c := newRecoveryCases(t)
	genesis, one, two := c.policy("genesis"), firstPlan().refound, secondPlan().refound
	strict, unlinked, third := genesis.RequireConsent(), c.signedNote(originOf(1), 15, "log2 p"), c.note(2, 25, "log3' t u")
	if genesis.RequiresConsent() || !strict.RequiresConsent() || !c.policy("never").RequiresConsent() {
		t.Error("RequiresConsent is wrong")
	}
	c.want("a link without consent", strict, c.note(1, 14, "log2 p"), needsConsent)
	if _, err := strict.Updated([]byte(third)); !errors.Is(err, ErrConsent) {
		t.Errorf("Updated without consent: %v", err)
	}
	accepted := must(strict.Accept(&one))
	c.want("an accepted recovery needs no link", accepted, unlinked, isValid)
	c.want("a receipt that it kept", accepted, c.file(11, c.note(0, 15, "log c d")), isValid)
	c.want("a receipt that it voided", accepted, c.file(12, c.note(0, 15, "log c d")), isVoid)
	c.want("consent is for one recovery", accepted, third, needsConsent)
	c.want("consent to the next", must(accepted.Accept(&two)), third, isValid)
	c.want("a link after an accepted recovery", must(genesis.Accept(&one)), third, isValid)

	c.want("a pinned policy and an earlier log", c.policy("current").Pinned(), c.file(11, c.note(0, 15, "log c d")), isInvalid)

	skipped := must(genesis.Accept(&two))
	c.want("a kept receipt of a skipped log", skipped, c.file(19, c.note(1, 23, "log2 q r")), isValid)
	c.want("a void receipt of a skipped log", skipped, c.file(20, c.note(1, 23, "log2 q r")), isVoid)
	for name, p := range map[string]*Policy{
		"the same log": c.policy("second"), "a later log": c.policy("current"), "strict": c.policy("all founders"),
	} {
		for _, r := range []*tx.Refound{nil, &one} {
			if must(p.Accept(r)) != p {
				t.Errorf("%s: Accept changed the policy", name)
			}
		}
	}
}

func TestSucceeds(t *testing.T) {
	for _, founded := range []string{"a.example", "a.example/chain", "a.example/1", "a.example/2", "a.example/2025"} {
		for newer := range 4 {
			for older := range 4 {
				if a, b := voterchain.Origin(founded, newer), voterchain.Origin(founded, older); Succeeds(a, b) != (newer > older) {
					t.Errorf("Succeeds(%q, %q) is wrong", a, b)
				}
			}
		}
	}
	if Succeeds("b.example/2", "a.example") {
		t.Error("another network's log succeeds")
	}
}

// changedLinks fails if links other than the genuine ones lead to another result. It reports whether they were accepted.
func (c *recoveryCases) changedLinks(t *testing.T, p *Policy, bare string, links []byte) bool {
	q, err := p.Updated([]byte(bare + linksLine(links)))
	if err != nil {
		return false
	}
	got, want := q.Recoveries(), firstPlan().refound
	if len(got) != 1 || !must(tx.ReadTransaction(got[0].Transaction)).Body.Operations[0].GetRefound().Equal(&want) {
		t.Errorf("the links %x prove another recovery", links)
	}
	return true
}

func TestEveryByteOfALinkCounts(t *testing.T) {
	longtest.Slow(t)
	c := newRecoveryCases(t)
	p, bare, links := c.policy("genesis"), c.signedNote(originOf(1), 15, "log2 p"), genuineLinks()[:1].Encode()
	if !c.changedLinks(t, p, bare, links) {
		t.Fatal("the genuine link is refused")
	}
	for i := range links {
		flipped := bytes.Clone(links)
		flipped[i] ^= 1 << (i % 8)
		if c.changedLinks(t, p, bare, flipped) || c.changedLinks(t, p, bare, links[:i]) {
			t.Errorf("byte %d of %d does not count", i, len(links))
		}
	}
}

func FuzzLinks(f *testing.F) {
	c := newRecoveryCases(f)
	p, bare := c.policy("genesis"), c.signedNote(originOf(1), 15, "log2 p")
	f.Add(genuineLinks()[:1].Encode())
	f.Add(genuineLinks().WithoutProofs().Encode())
	f.Fuzz(func(t *testing.T, links []byte) {
		c.changedLinks(t, p, bare, links)
		voterchain.DecodeSignerHistory(links).Since(testOrigin, chainOf(founders).Last())
	})
}

// TestRosterCrossesRecoveries is here because this package has the keys and links of the vectors.
func TestRosterCrossesRecoveries(t *testing.T) {
	validators := func(names string) (all []tx.Validator) {
		for name := range strings.FieldsSeq(names) {
			all = append(all, tx.Validator{Name: name, CosignKey: publicOf(testKey(name)), Voter: true})
		}
		return all
	}
	roster := func(log int, changes []change, links voterchain.Links, signers int) *voterchain.Roster {
		r := &voterchain.Roster{Origin: originOf(log), Chain: chainFor(originOf(log), changes...), Links: links.Offered()}
		_, names, _ := strings.Cut(changes[len(changes)-1].keys, " ")
		r.Validators, r.Signatures = validators(names), voterchain.Signatures{}
		for i, v := range r.Validators[:signers] {
			r.Signatures[i] = must(personKey(v.Name).Sign(r.Message()))
		}
		return r
	}
	links, unapplied := genuineLinks(), firstPlan()
	unapplied.applier = ""
	newest := roster(2, logChanges[2], links, 2)
	for _, one := range []struct {
		name         string
		roster       *voterchain.Roster
		log          int
		trusted, why string
	}{
		{"one recovery", roster(1, logChanges[1][:1], links[:1], 1), 0, "a b c", ""},
		{"two recoveries", newest, 0, "a b c", ""},
		{"from later voters", newest, 0, "b c d", ""},
		{"from the second log", newest, 1, "p", ""},
		{"other voters", newest, 0, "x y z", notFollowed},
		{"no links", roster(2, logChanges[2], nil, 2), 0, "a b c", "--refounding"},
		{"a minority signed it", roster(2, logChanges[2], links, 1), 0, "a b c", "not signed by a majority"},
		{"an unapplied plan", roster(1, logChanges[1], voterchain.Links{unapplied.link()}, 2), 0, "a b c", notApplied},
		{"old voters with a genuine link", roster(1, logChanges[0], links[:1], 2), 0, "a b c", "does not contain"},
		{"an earlier log", roster(1, logChanges[1], links[:1], 2), 2, "s", "no proof leads"},
	} {
		if err := one.roster.Succeeds(originOf(one.log), validators(one.trusted)); one.why != "" {
			refused(t, one.name, err, one.why)
		} else if err != nil {
			t.Errorf("%s: %v", one.name, err)
		}
	}
}
