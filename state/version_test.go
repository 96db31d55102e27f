package state_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"

	"github.com/cockroachdb/datadriven"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// ledgerOfVersion follows a protocol version, and has a party of every role that the version knows.
func ledgerOfVersion(t *testing.T, version uint32) *frameLedger {
	s := newFrameLedger(t, asked{})
	s.close()
	s.f.ProtocolVersion, s.fs, s.past, s.entries = version, vfs.NewMem(), nil, nil
	s.f.Parties = slices.DeleteFunc(s.f.Parties, func(p tx.OpenAccount) bool { return p.Role.Since() > version })
	s.open()
	return s
}

func eachReleasedVersion(t *testing.T, check func(t *testing.T, version uint32)) {
	for version := uint32(1); version <= lastReleasedVersion; version++ {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) { check(t, version) })
	}
}

// TestNewerOperationsLeaveNoRecord: a block with an operation that is newer than the ledger, alone or prepared, gives
// the hash of a block with a transaction that cannot be decoded, which is all that an older program sees.
func TestNewerOperationsLeaveNoRecord(t *testing.T) {
	longtest.Slow(t)
	longtest.Sequential(t)
	eachReleasedVersion(t, checkNewerOperations)
}

func checkNewerOperations(t *testing.T, version uint32) {
	newer, older := ledgerOfVersion(t, version), ledgerOfVersion(t, version)
	defer newer.close()
	defer older.close()
	for _, r := range state.Rules() {
		if r.Since <= version {
			continue
		}
		role := roleFor(&r)
		if role.Since() > version {
			role = tx.Registry // the version is checked before the role
		}
		alone := []tx.Operation{newer.smallest(wrapperOf(r.Operation), role)}
		prepared := []tx.Operation{op(&tx.Operation_Prepare{Prepare: &tx.Prepare{Operations: alone}})}
		for _, operations := range [][]tx.Operation{alone, prepared} {
			newer.expect(tx.OperationNotInVersion, role, operations, "first", "second")
			undecodable, err := (&tx.Block{Proposer: "n1", AppliedHash: make([]byte, 32), Transactions: [][]byte{{0xff}}}).Marshal()
			older.must(err)
			older.apply(undecodable)
			if have, want := hashOf(newer.ledger), hashOf(older.ledger); have != want {
				t.Fatalf("after %s the head is %s, want %s", r.Operation, have, want)
			}
		}
	}
	if version == 1 && newer.ledger.Head().Height == 0 {
		t.Error("no operation is newer than version 1")
	}
}

func TestNewerOperationIsRefusedBeforeRaft(t *testing.T) {
	for version, want := range map[uint32]tx.Reason{1: tx.OperationNotInVersion, 2: tx.Accepted, state.ProtocolVersion: tx.Accepted} {
		s := newScript(t)
		s.f.ProtocolVersion = version
		s.open()
		raw := s.transaction(&datadriven.TestData{}, "registry g: set-group party=e0 group=g doc=d")
		v, err := tx.NewVerifier(s.f.Hash).Verify(raw)
		s.must(err)
		foreseen, err := s.ledger.Foresee([]tx.Verified{v})
		s.must(err)
		have := tx.Accepted
		if n := foreseen[0].Refused; n != nil {
			have = n.Reason
		}
		if have != want {
			t.Errorf("version %d: the pre-check answers %s, want %s", version, have, want)
		}
		s.close()
	}
}

// TestNewerNamesAreUnknown: a version records the same refusals for later names as for names that never exist.
func TestNewerNamesAreUnknown(t *testing.T) { eachReleasedVersion(t, checkNewerNames) }

func checkNewerNames(t *testing.T, version uint32) {
	s := ledgerOfVersion(t, version)
	defer s.close()
	var parameters []string
	for _, r := range state.Rules() {
		if r.Since > version {
			parameters = append(parameters, "persons."+r.Operation)
			policy := &tx.SetPolicy{Operation: r.Operation, Persons: 2}
			s.expect(tx.BadPolicy, tx.Registry, []tx.Operation{op(&tx.Operation_SetPolicy{SetPolicy: policy})}, "first", "second")
		}
	}
	for _, p := range state.Parameters() {
		if p.Since > version {
			parameters = append(parameters, p.Name)
		}
	}
	v, err := s.ledger.View()
	s.must(err)
	listed, err := v.Parameters()
	s.must(err)
	s.must(v.Close())
	for _, name := range parameters {
		set := &tx.SetParameter{Name: name, Value: "2", From: s.f.Start.Day()}
		s.expect(tx.UnknownParameter, tx.Ministry, []tx.Operation{op(&tx.Operation_SetParameter{SetParameter: set})}, "first", "second")
		if wrongName, _ := state.CheckParameter(&s.f, name, "2"); wrongName == nil {
			t.Errorf("the genesis document may set %s", name)
		}
		if slices.ContainsFunc(listed, func(p tx.ParameterValue) bool { return p.Name == name }) {
			t.Errorf("the ledger lists %s", name)
		}
	}
}

func TestRulesMatchTheVersionTable(t *testing.T) {
	for _, r := range state.Rules() {
		if want := max(1, tx.Additions()[r.Operation]); r.Since != want {
			t.Errorf("%s has Since %d, the version table says %d", r.Operation, r.Since, want)
		}
	}
}

// TestActivationLocksNobodyOut: changing keys takes as many persons as a party's strictest operation. If a new
// version raised that number, a party with too few keys could never add one.
func TestActivationLocksNobodyOut(t *testing.T) {
	s := newScript(t)
	chain, err := rule.NewChain(s.f)
	s.must(err)
	strictest := func(version uint32, role tx.Role) int {
		return rule.New(chain, emptyStore{}, rule.Facts{Time: s.f.Start, Version: version}).Strictest(&rule.Account{Role: role})
	}
	for version := uint32(1); version < state.ProtocolVersion; version++ {
		for _, role := range tx.Roles() {
			if before, after := strictest(version, role), strictest(version+1, role); after > before {
				t.Errorf("%s needs %d persons to change its keys, and %d in version %d: count further persons in the rule",
					role, after, before, version)
			}
		}
	}
}

func TestRevisedDefault(t *testing.T) {
	p := rule.Parameter{Default: "1", Later: []tx.ParameterValue{{Value: "2"}}, Revisions: []rule.Revision{{Since: 3, Default: "3"}}}
	if first, later := p.Defaults(2); first != "1" || len(later) != 1 {
		t.Errorf("version 2 has %q and %v", first, later)
	}
	if first, later := p.Defaults(3); first != "3" || len(later) != 0 {
		t.Errorf("version 3 has %q and %v", first, later)
	}
}

// lastReleasedVersion is the newest protocol version that a release has closed.
const lastReleasedVersion = 5

// firstNewRange is the first key range that protocol version 1 does not use.
const firstNewRange = 0x3a

func tablesFile(version uint32) string { return fmt.Sprintf("testdata/version%d.txt", version) }

// tables lists what the tables of a protocol version contribute to hashes without any transaction naming it:
// defaults, signing rules, and the records that statements and state roots cover.
func tables(version uint32) (lines []string) {
	for _, p := range state.Parameters() {
		if first, later := p.Defaults(version); p.Since <= version {
			lines = append(lines, fmt.Sprintf("parameter %s exchange=%t default=%q takes=%q",
				p.Name, p.Exchange, defaults(&state.Parameter{Default: first, Later: later}), p.TakesIn(version)))
		}
	}
	for _, r := range state.Rules() {
		if r.Since > version {
			continue
		}
		roles := slices.DeleteFunc(slices.Clone(r.Roles), func(role tx.Role) bool { return max(role.Since(), r.RolesSince[role]) > version })
		line := fmt.Sprintf("operation %s roles=%d right=%d persons=%d opening=%t preparable=%t",
			r.Operation, roles, r.Right, r.Persons, r.Opening, r.Preparable)
		if r.InstitutionPairSince != 0 && r.InstitutionPairSince <= version {
			line += " institution-pair"
		}
		lines = append(lines, line)
	}
	for _, r := range rule.Records() {
		if version > 1 || r.Range < firstNewRange {
			lines = append(lines, fmt.Sprintf("range %02x key=%q owner=%q past=%d numbers=%d",
				r.Range, r.Key, r.Owner, r.Past, len(strings.Fields(r.Numbers))))
		}
	}
	return append(lines, fmt.Sprintf("rights %d", tx.AllRights))
}

// TestReleasedVersionTables pins the tables of each released protocol version. The files never change.
func TestReleasedVersionTables(t *testing.T) {
	for version := uint32(1); version <= lastReleasedVersion; version++ {
		have, want := tables(version), pinnedLines(t, tablesFile(version))
		for _, line := range have {
			// A range has no version. TestGoldenVersions fails if an earlier version writes to a later one.
			laterRange := version > 1 && strings.HasPrefix(line, "range ")
			if !slices.Contains(want, line) && !laterRange {
				t.Errorf("protocol version %d does not have this; give it a later version: %s", version, line)
			}
		}
		for _, line := range want {
			if !slices.Contains(have, line) {
				t.Errorf("protocol version %d has lost: %s", version, line)
			}
		}
	}
}

// TestNoAdditionIsNewerThanTheProgramVersion: the version gate checks nothing on a ledger of the newest version.
func TestNoAdditionIsNewerThanTheProgramVersion(t *testing.T) {
	for name, since := range tx.Additions() {
		if since > state.ProtocolVersion {
			t.Errorf("%s is of version %d, which this program does not support", name, since)
		}
	}
}

// emptyStore is a ledger without records.
type emptyStore struct{}

func (emptyStore) Read([]byte, []byte, bool) ([]byte, bool, error) { return nil, false, nil }
