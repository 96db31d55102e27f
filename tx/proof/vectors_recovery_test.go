package proof

import (
	"bytes"
	"crypto/ed25519"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/voterchain"
	"carbonledger/tx"
)

// The layout of recoveries.json.
type (
	recoveryVectors struct {
		About    []string          `json:"about"`
		Policies map[string]string `json:"policies"`
		Cases    []recoveryVector  `json:"cases"`
	}
	recoveryVector struct {
		chainVector
		Verdict string `json:"verdict"`
	}
)

var aboutRecoveryVectors = []string{
	"Test vectors of forced recoveries, docs/format.md section 7.",
	"Each file is a checkpoint, a receipt, a state proof or a statement, and is verified under the named one of \"policies\".",
	"The verdict is \"valid\", \"void\" (genuine, but not kept), \"consent\" (the policy follows no link there) or \"invalid\".",
	"A verifier may treat the last two alike. Every verdict but the first has the reason in our words.",
	"The first log has the voters a b c from size 1, and b c d from size 4. Recovery 1 keeps 12 entries.",
	"The second log has the voter p from size 13, and p q r from size 16. Recovery 2 keeps 20 entries.",
	"The third log has the voter s from size 21, and s t u with a new log key from size 24.",
	"The founding persons' keys sign recoveries up to size 5, and their successors from size 6. The key sm2 is an SM2 key.",
	"A key's secret is the SHA-256 of its name. All logs have the same sample entries, with state roots at 7, 14 and 22.",
}

const (
	isValid, isVoid, needsConsent, isInvalid = "valid", "void", "consent", "invalid"

	foundingPersons, laterPersons = "m1 m2 r1 r2 u1 u2", "m3 m4 r3 r4 u3 u4"
	notFollowed, tooFewPersons    = "does not continue from the trusted", "not signed by enough valid keys"
	notAttested, notApplied       = "majority of the former voters", "not proven to have been applied"
)

func policyFor(origin, keys string) string {
	all := strings.Fields(keys)
	var vkeys []string
	for _, key := range all[1:] {
		vkeys = append(vkeys, CosignerVKey(CosignerName(origin, key), publicOf(testKey(key))))
	}
	return WritePolicy(OriginVKey(origin, publicOf(testKey(all[0]))), all[1:], vkeys, len(vkeys)/2+1)
}

// numberedOrigin ends like the name of a recovered log, but is a network's first.
const numberedOrigin = "register.example/2025"

func recoveryPolicies() map[string]string {
	old, links, follow := chainPolicies(), genuineLinks(), voterchain.FollowPolicyPrefix
	chain := func(log int) string { return chainFor(originOf(log), logChanges[log]...).PolicyLine() }
	genesis, second, third := old["genesis"], policyFor(originOf(1), "log2 p q r"), policyFor(originOf(2), "log3' s t u")
	current := third + chain(2) + links.PolicyLine()
	witness := "witness w " + CosignerVKey("witness", publicOf(testKey("witness"))) + "\ngroup both all validators w\nquorum both\n"
	return map[string]string{
		"genesis": genesis, "middle": old["middle"], "middle with history": old["middle with history"],
		"all founders": old["all founders"], "genesis and a witness": old["genesis and a witness"],
		"numbered":              policyFor(numberedOrigin, firstKeys),
		"from size 6":           genesis + follow + "6\n",
		"from size 12":          genesis + follow + " \t012 \n",
		"from size 13":          genesis + follow + "13\n",
		"never":                 genesis + follow + "never\n",
		"second":                second + chain(1) + links[:1].PolicyLine(),
		"second, never":         second + chain(1) + links[:1].PolicyLine() + follow + "never\n",
		"second alone":          second,
		"current":               current,
		"current and a witness": strings.Replace(current, "quorum validators\n", witness, 1),
		"current, no chain":     third + links.PolicyLine(),
		"current, all voters":   strings.Replace(current, "validators 2", "validators 3", 1),

		"damaged: follow twice":    genesis + follow + "6\n" + follow + "6\n",
		"damaged: never twice":     genesis + follow + "never\n" + follow + "never\n",
		"damaged: a word":          genesis + follow + "always\n",
		"damaged: a sign":          genesis + follow + "+6\n",
		"damaged: above 64 bits":   genesis + follow + "18446744073709551616\n",
		"damaged: links twice":     current + links.PolicyLine(),
		"damaged: links cut short": current[:len(current)-9] + "\n",
		"damaged: a link too few":  third + chain(2) + links[1:].PolicyLine(),
		"damaged: an empty link":   third + chain(2) + voterchain.Links{{}, links[1]}.PolicyLine(),
	}
}

// recoveryCases builds the vectors, and checks each verdict as it is added.
type recoveryCases struct {
	recoveryVectors
	t     testing.TB
	log   *closed
	nodes Nodes
	// entries are those of log, followed by further ones.
	entries [][]byte
}

func newRecoveryCases(t testing.TB) *recoveryCases {
	stored, tree := kept{}, NewTree()
	c := &recoveryCases{t: t, log: newClosed(t, 6), nodes: stored.nodes}
	c.About, c.Policies = aboutRecoveryVectors, recoveryPolicies()
	c.entries = newClosed(t, 24).entries
	for i := range c.entries {
		if i == 7 || i == 14 || i == 22 {
			c.entries[i] = c.log.entries[7]
		}
		tree.Append(LeafHash(c.entries[i]), stored.keep)
	}
	return c
}

func verifyAny(file string, p *Policy) (kind string, err error) {
	switch {
	case strings.HasPrefix(file, "{"):
		_, err = must(ParseStatement([]byte(file))).Verify(p)
		return "statement", err
	case strings.HasPrefix(file, stateHeader):
		_, err = must(ParseStateReceipt([]byte(file))).Verify(p)
		return "state proof", err
	case strings.HasPrefix(file, "c2sp"):
		_, err = verifyFile([]byte(file), p)
		return "receipt", err
	}
	_, _, err = p.Open([]byte(file))
	return "checkpoint", err
}

func verdictOf(err error) string {
	switch {
	case err == nil:
		return isValid
	case errors.Is(err, ErrVoid):
		return isVoid
	case errors.Is(err, ErrConsent):
		return needsConsent
	}
	return isInvalid
}

// add expects a verdict, with an error that contains why.
func (c *recoveryCases) add(name, policy, file, verdict, why string) {
	c.t.Helper()
	v := recoveryVector{chainVector{Name: name, Policy: policy, File: file, Kind: "checkpoint"}, verdict}
	p, err := ParsePolicy(c.Policies[policy])
	if err == nil {
		v.Kind, err = verifyAny(file, p)
	}
	if got := verdictOf(err); got != verdict {
		c.t.Errorf("%s (%s): %s, want %s: %v", name, policy, got, verdict, err)
	} else if err != nil {
		refused(c.t, name, err, why)
		v.Reason = err.Error()
	}
	c.Cases = append(c.Cases, v)
}

// signedNote returns a checkpoint without attached lines, signed by a log key and then by cosigners.
func (c *recoveryCases) signedNote(origin string, size uint64, keys string) string {
	point, all := Checkpoint{Origin: origin, Size: size, Root: must(Root(size, c.nodes))}, strings.Fields(keys)
	lines := [][]byte{must(point.SignOrigin(testKey(all[0])))}
	for _, key := range all[1:] {
		name := CosignerName(origin, key)
		if key == "witness" {
			name = key
		}
		lines = append(lines, must(point.Cosign(name, testKey(key), testTime)))
	}
	return string(point.Note(lines...))
}

// note returns a checkpoint as the validators of a log serve it.
func (c *recoveryCases) note(log int, size uint64, keys string) string {
	note := []byte(c.signedNote(originOf(log), size, keys))
	return string(genuineLinks()[:log].Attach(chainFor(originOf(log), logChanges[log]...).Until(size).Attach(note)))
}

// after returns a checkpoint of the second log's first voter, with any links.
func (c *recoveryCases) after(links ...voterchain.Link) string {
	return c.signedNote(originOf(1), 15, "log2 p") + linkLine(links...)
}

func (c *recoveryCases) receipt(index uint64, note string) *Receipt {
	path := must(Inclusion(index, parseUnverified([]byte(note)).Size, c.nodes))
	return &Receipt{Index: index, Path: path, Record: c.entries[index], Checkpoint: []byte(note)}
}

func (c *recoveryCases) extract(origin string, index uint64, keys string) []byte {
	r, leaf := must(tx.DecodeRecord(c.entries[index])), LeafHash(c.entries[index])
	e := tx.Extract{Party: "plant", Index: index, Leaf: leaf[:], Height: r.Height, Receipt: r.Receipt}
	s := tx.SignedExtract{Extract: must(e.Marshal())}
	for key := range strings.FieldsSeq(keys) {
		signature := ed25519.Sign(testKey(key), ExtractMessage(origin, s.Extract))
		s.Signatures = append(s.Signatures, tx.ExtractSignature{Validator: key, Signature: signature})
	}
	return must(s.Marshal())
}

func (c *recoveryCases) file(index uint64, note string) string {
	return string(c.receipt(index, note).Encode())
}

func (c *recoveryCases) stateProof(index uint64, note string) string {
	s := c.log.prove(c.t, "\x31plant")
	s.Receipt = c.receipt(index, note)
	return string(s.Encode())
}

// evidence adds each kind of file for a log: about one entry, or with the state root of another.
func (c *recoveryCases) evidence(policy string, log int, size uint64, keys string, entry, root uint64, verdict string) {
	note, origin := c.note(log, size, keys), originOf(log)
	_, voters, _ := strings.Cut(keys, " ")
	part, s := c.receipt(entry, note), c.log.statement(c.t)
	part.Record = c.extract(origin, entry, voters)
	s.To, s.Entries[0].Record = c.stateProof(root, note), c.extract(origin, 1, voters)
	for _, f := range [][2]string{
		{"receipt", c.file(entry, note)}, {"extract", string(part.Encode())}, {"state proof", s.To}, {"statement", string(must(s.Encode()))},
	} {
		c.add(fmt.Sprintf("a %s %s of log %d", verdict, f[0], log+1), policy, f[1], verdict, "kept")
	}
}

func (c *recoveryCases) dates() {
	c.evidence("current", 0, 15, "log c d", 11, 7, isValid)
	c.evidence("current", 0, 15, "log c d", 12, 14, isVoid)
	c.evidence("current", 1, 23, "log2 q r", 19, 14, isValid)
	c.evidence("current", 1, 23, "log2 q r", 20, 22, isVoid)
	c.evidence("current", 2, 25, "log3' t u", 24, 22, isValid)
	c.evidence("genesis", 2, 25, "log3' t u", 24, 22, isValid)

	first, second, third := c.note(0, 15, "log c d"), c.note(1, 23, "log2 q r"), c.note(2, 25, "log3' t u")
	for _, policy := range []string{"genesis", "middle", "middle with history"} {
		c.add("a receipt after one recovery", policy, c.file(13, c.note(1, 14, "log2 p")), isValid, "")
	}
	c.add("a receipt after a recovery and a change", "genesis", c.file(19, second), isValid, "")
	c.add("a receipt right after two recoveries", "genesis", c.file(21, c.note(2, 22, "log3 s")), isValid, "")
	c.add("a receipt after the next recovery", "second", c.file(24, third), isValid, "")
	c.add("a policy without chains follows too", "second alone", third, isValid, "")
	c.add("a receipt of the first day", "current", c.file(1, c.note(0, 2, "log a b")), isValid, "")
	c.add("an earlier policy cannot know", "genesis", c.file(12, first), isValid, "")
	c.add("void under a policy that follows no more", "second, never", c.file(12, first), isVoid, "kept 12")
	c.add("an earlier log is not the head", "current", second, isInvalid, "has ended that log")
	c.add("a policy without its chain ignores its links", "current, no chain", c.file(11, first), isInvalid, "has ended")
	c.add("a strict policy ignores its links", "current, all voters", c.file(11, first), isInvalid, "has ended")
	c.add("a forged receipt is not void", "current", c.file(12, c.note(0, 15, "log d")), isInvalid, tooFew)
	c.add("a wrong path is not void", "current", strings.Replace(c.file(12, first), "index 12", "index 13", 1), isInvalid, "")
	c.add("retired voters of an earlier log", "current", c.file(11, c.signedNote(testOrigin, 15, "log a b")), isInvalid, tooFew)
	c.add("old voters sign the new log", "genesis", c.note(1, 14, "log b c"), isInvalid, unknownKeys)

	voided := c.signedNote(testOrigin, 15, "log e f") + lineOf(founders, firstChange, change{14, "log d e f", "b c"})
	c.add("a kept entry under a void change of voters", "current", c.file(11, voided), isValid, "")
	c.add("a void entry under a void change of voters", "current", c.file(13, voided), isVoid, "kept 12")

	s := &StatementFile{Party: "plant", From: c.stateProof(7, first), To: c.stateProof(22, third)}
	c.add("a statement across two recoveries", "current", string(must(s.Encode())), isValid, "")
	s.From = c.stateProof(14, first)
	c.add("a statement with a void beginning", "current", string(must(s.Encode())), isVoid, "beginning")

	numbered := firstPlan()
	numbered.origin, numbered.refound.LogOrigin = numberedOrigin, numberedOrigin+"/2"
	note := c.signedNote(numberedOrigin+"/2", 15, "log2 p") + linkLine(numbered.link())
	c.add("a first origin that ends with a number", "numbered", note, isValid, "")
}

func (c *recoveryCases) policies() {
	second, third := c.note(1, 14, "log2 p"), c.note(2, 25, "log3' t u")
	c.add("explicit consent", "never", second, needsConsent, "explicit consent")
	c.add("explicit consent for the next recovery", "second, never", third, needsConsent, "explicit consent")
	c.add("the least kept size", "from size 12", third, isValid, "")
	c.add("below the least kept size", "from size 13", third, needsConsent, "log size 12")
	c.add("a policy that does not follow", "all founders", second, isInvalid, "simple majority")
	c.add("with the witness", "genesis and a witness", c.note(1, 14, "log2 p witness"), isValid, "")
	c.add("without the witness", "genesis and a witness", second, isInvalid, tooFew)
	c.add("an earlier log with the witness", "current and a witness", c.file(11, c.note(0, 15, "log c d witness")), isValid, "")
	c.add("an earlier log without the witness", "current and a witness", c.file(11, c.note(0, 15, "log c d")), isInvalid, tooFew)
	for _, name := range slices.Sorted(maps.Keys(c.Policies)) {
		if strings.HasPrefix(name, "damaged") {
			c.add("a damaged policy", name, third, isInvalid, "recoveries line")
		}
	}

	c.add("revoked keys, from when they were valid", "genesis", c.after(revokedPlan(5).link()), isValid, "")
	c.add("revoked keys, if the policy knows better", "from size 6", c.after(revokedPlan(5).link()), needsConsent, "changed at size 6")
	c.add("revoked keys, from after their revocation", "genesis", c.after(revokedPlan(6).link()), needsConsent, "for log size 6")
	early := revokedPlan(3)
	early.changes, early.by = logChanges[0][:1], []attested{{"a", 1, 3}, {"b", 1, 3}}
	c.add("a link from the founding voters", "genesis", c.after(early.link()), isValid, "")
	for _, policy := range []string{"middle", "middle with history"} {
		c.add("a link from replaced voters", policy, c.after(early.link()), needsConsent, notFollowed)
	}
	rival, next := revokedPlan(5), secondPlan()
	rival.refound.Validators[1].CosignKey = publicOf(testKey("x"))
	rival.refound.Validators[1].Name = "x"
	next.changes, next.by = []change{{6, "log2 x", ""}}, []attested{{"x", 6, 20}}
	forged := c.signedNote(originOf(2), 22, "log3 s") + linkLine(rival.link(), next.link())
	c.add("two forged recoveries, if the policy knows the first", "second", forged, needsConsent, notFollowed)
}

// altered adds a case for the first recovery with one change. why is the expected error, or "" if it is still valid.
func (c *recoveryCases) altered(name, why string, alter func(*plan)) {
	c.t.Helper()
	p, verdict := firstPlan(), needsConsent
	alter(&p)
	if why == "" {
		verdict = isValid
	}
	c.add(name, "genesis", c.after(p.link()), verdict, why)
}

func (c *recoveryCases) persons() {
	for _, one := range [][3]string{
		{"an SM2 key", "m3 sm2 r3 r4 u3 u4", ""},
		{"a person's other key", "m3' m4 r3 r4 u3 u4", ""},
		{"one right each", "m3 m4 further first u3 u4", ""},
		{"a further signer who is not listed", laterPersons + " x", ""},
		{"one person of the ministry", "m3 r3 r4 u3 u4", tooFewPersons},
		{"one person of the auditor", "m3 m4 r3 r4 u4", tooFewPersons},
		{"two keys of one person", "m3 m3' r3 r4 u3 u4", tooFewPersons},
		{"no registry", "m3 m4 u3 u4", tooFewPersons},
		{"no right to sign first", "m3 m4 further further' u3 u4", tooFewPersons},
		{"no right to sign further", "m3 m4 first first' u3 u4", tooFewPersons},
		{"revoked keys with the attestations of their successors", foundingPersons, tooFewPersons},
		{"one key twice", "m3 m3 m4 r3 r4 u3 u4", "malformed"},
		{"nobody signed", "", tooFewPersons},
	} {
		c.altered(one[0], one[2], func(p *plan) { p.persons = one[1] })
	}
	c.altered("an SM2 signature of another plan", "invalid signature", func(p *plan) {
		p.persons, p.refound.Document = "m3 sm2 r3 r4 u3 u4", "D-2"
	})
	c.altered("signatures for another network", "invalid signature", func(p *plan) { p.network[0]++ })
	party := func(s voterchain.Signers, role tx.Role, names ...string) voterchain.Signers {
		var keys []voterchain.SignerKey
		for i, name := range names {
			keys = append(keys, voterchain.SignerKey{Key: personKey(name).Public(), Person: byte(i), First: true, Further: true})
		}
		return s.With(role, 2, keys)
	}
	two := func() voterchain.Signers { return signersOf("m3 m4", "r3 r4", "u1 u2") }
	c.altered("another auditor", "", func(p *plan) { p.signers = party(two(), tx.Auditor, "u3", "u4") })
	c.altered("a party with another role", tooFewPersons, func(p *plan) { p.signers = party(two(), tx.Exchange, "u3", "u4") })
	c.altered("one person each of two auditors", tooFewPersons, func(p *plan) {
		p.signers = party(party(two(), tx.Auditor, "u3", "x"), tx.Auditor, "y", "u4")
	})
	c.altered("attested signers that are cut short", "malformed", func(p *plan) { p.signers = p.signers[:len(p.signers)-1] })
	c.altered("attested signers without a network", "malformed", func(p *plan) { p.signers = p.signers[34:] })
	c.altered("attested signers with a malformed further party", "", func(p *plan) {
		p.signers = slices.Concat(p.signers[:34], []byte("\x00\x00\x00\x01x\x00\x07\x00\x02\x01\x01\x00\x01x"), p.signers[34:])
	})
}

func (c *recoveryCases) attestations() {
	for _, one := range []struct {
		name, why string
		by        []attested
	}{
		{"no attestation", notAttested, nil},
		{"one attestation", notAttested, []attested{{"b", 6, 12}}},
		{"one voter attests twice", notAttested, []attested{{"b", 6, 12}, {"b", 6, 11}}},
		{"a removed voter attests", notAttested, []attested{{"b", 6, 12}, {"a", 6, 12}}},
		{"attestations that end too early", "for log size 12", []attested{{"b", 6, 11}, {"c", 6, 11}}},
		{"attestations that begin too late", "for log size 12", []attested{{"b", 13, 15}, {"c", 13, 15}}},
		{"only a removed voter covers the size", "for log size 12", []attested{{"a", 6, 12}, {"b", 6, 9}, {"c", 6, 9}}},
		{"only a second attestation covers the size", "for log size 12", []attested{{"b", 6, 9}, {"b", 6, 12}, {"c", 6, 9}}},
		{"an attestation of exactly the size", "", []attested{{"x", 1, 1}, {"d", 6, 7}, {"c", 12, 12}}},
	} {
		c.altered(one.name, one.why, func(p *plan) { p.by = one.by })
	}
	l := firstPlan().link()
	l.Attested = attest("other.example", l.Signers, firstPlan().by...)
	c.add("attestations of another log", "genesis", c.after(l), needsConsent, notAttested)
	l = revokedPlan(12).link()
	l.By[0].Until = 12
	c.add("an extended attestation", "genesis", c.after(l), needsConsent, notAttested)
	l.By = firstPlan().link().By
	c.add("attestations of other signers", "genesis", c.after(l), needsConsent, notAttested)
	l = firstPlan().link()
	l.By = append(l.By, voterchain.Attestation{Key: voterchain.Key(publicOf(testKey("d")))})
	c.add("an invalid attestation beside a majority", "genesis", c.after(l), isValid, "")
}

func (c *recoveryCases) plans() {
	c.altered("a plan that was only signed", notApplied, func(p *plan) { p.applier = "" })
	c.altered("a non-voter applied it", notApplied, func(p *plan) { p.applier = "node-learner" })
	c.altered("the cosigning key applied it", notApplied, func(p *plan) { p.applier = "p" })
	// Both plans have the same number, voter and log key, so the applied one's checkpoint fits the other.
	unapplied := planOf(0, 9, firstPlan().by...).link()
	unapplied.Applied = firstPlan().link().Applied
	c.add("a signed plan with the proof of the applied one", "genesis", c.after(unapplied), needsConsent, notApplied)

	c.altered("a plan for another log", "another log", func(p *plan) { p.refound.LogOrigin = originOf(2) })
	c.altered("a plan without a voter", "malformed", func(p *plan) { p.refound.Validators[1].Voter = false })
	c.altered("a short node key", "malformed", func(p *plan) { p.refound.Validators[1].NodeKey = []byte("key") })
	c.altered("a plan with a second operation", "malformed", func(p *plan) {
		p.extra = []tx.Operation{{Operation: &tx.Operation_OpenDay{OpenDay: &tx.OpenDay{}}}}
	})
	c.altered("voters from after the kept size", "malformed", func(p *plan) { p.changes = []change{founders, {13, middleKeys, "a b"}} })
	c.altered("an unsigned change of voters", notFollowed, func(p *plan) { p.changes = []change{founders, {4, middleKeys, "a"}} })
	c.altered("a chain of other founders", notFollowed, func(p *plan) { p.changes = []change{{1, middleKeys, ""}} })
	c.altered("no chain", notFollowed, func(p *plan) { p.changes = nil })

	links, bare := genuineLinks(), c.signedNote(originOf(2), 22, "log3 s")
	c.add("no links", "genesis", bare, needsConsent, "no proof")
	c.add("a link too few", "genesis", bare+linkLine(links[1]), needsConsent, "no proof")
	c.add("a link too many", "genesis", c.after(links...), needsConsent, "no proof")
	c.add("links out of order", "genesis", bare+linkLine(links[1], links[0]), needsConsent, notFollowed)
	c.add("an empty link that is needed", "genesis", bare+linkLine(voterchain.Link{}, links[1]), needsConsent, "has no proof")
	c.add("an empty link that is not needed", "second", bare+linkLine(voterchain.Link{}, links[1]), isValid, "")
	moved := secondPlan()
	moved.changes = []change{{12, "log2 p", ""}, logChanges[1][1]}
	c.add("a second link from another size", "genesis", bare+linkLine(links[0], moved.link()), needsConsent, notFollowed)
	moved.changes = []change{{2, "log2 x", ""}, {13, "log2 p", "x"}, logChanges[1][1]}
	c.add("a second link with an invented past", "genesis", bare+linkLine(links[0], moved.link()), needsConsent, notFollowed)
	other := c.signedNote(originOf(1), 15, "log2 x") + chainLine(chainFor(originOf(1), change{13, "log2 x", ""}).Encode())
	c.add("a chain that does not begin with the link's result", "genesis", other+linkLine(links[0]), isInvalid, "contradicts")
}

func (c *recoveryCases) encodings() {
	l := firstPlan().link()
	bare, encoded := c.signedNote(originOf(1), 15, "log2 p"), voterchain.Links{l}.Encode()
	unattested := voterchain.Links{{Chain: l.Chain, Transaction: l.Transaction, Applied: l.Applied}}.Encode()
	noise := l
	noise.Transaction = []byte("noise")
	for _, bad := range [][2]string{
		{"a byte behind the links", linksLine(encoded, []byte{0})},
		{"a sixth field", linksLine(encoded, []byte{0, 0})},
		{"links cut short", linksLine(encoded[:len(encoded)-1])},
		{"a part of an attestation", linksLine(unattested[:len(unattested)-2], []byte("\x00\x01x"))},
		{"a malformed chain in a link", linksLine([]byte("\x00\x01x"), make([]byte, 8))},
		{"noise for a transaction", linkLine(noise)},
	} {
		c.add(bad[0], "genesis", bare+bad[1], needsConsent, "malformed")
	}
	c.add("links that are not base64", "genesis", bare+"— carbonledger/recoveries/v1 ????\n", needsConsent, "no proof")
	c.add("only the first line of links counts", "genesis", bare+linksLine(make([]byte, 10))+linkLine(l), needsConsent, "has no proof")
	c.add("links before a signature", "genesis", strings.Replace(bare, "\n\n", "\n\n"+linkLine(l), 1), isValid, "")
	c.add("links within the text", "genesis", strings.Replace(bare, "\n", "\n"+linkLine(l), 1), isValid, "")

	long := bytes.Repeat([]byte("x"), 13_000)
	history := "— carbonledger/recovery-signers/v1 " + base64.StdEncoding.EncodeToString(long) + "\n"
	c.add("attached lines do not count towards the length", "genesis", bare+history+linkLine(l), isValid, "")
	c.add("malformed links that are not needed", "second", bare+linksLine([]byte("noise")), isValid, "")
}

func TestRecoveryVectorsGolden(t *testing.T) {
	c := newRecoveryCases(t)
	c.dates()
	c.policies()
	c.persons()
	c.attestations()
	c.plans()
	c.encodings()
	golden(t, "recoveries.json", c.recoveryVectors, new(recoveryVectors))
}
