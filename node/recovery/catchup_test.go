package recovery

import (
	"crypto/ed25519"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"carbonledger/genesis"
	"carbonledger/node/audit"
	"carbonledger/node/datadir"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
	"carbonledger/tx/proof"
)

// pay appends a block for each reference, and executes them all.
func (s *stopped) pay(references ...string) *stopped {
	s.t.Helper()
	s.add(len(references), s.blocks(references...)...)
	return s
}

func (s *stopped) blocks(references ...string) (all []tx.Block) {
	for _, r := range references {
		all = append(all, tx.Block{Stamp: s.f.Start + tx.Instant(len(r))*1000, Transactions: s.deposit(r, "firm")})
	}
	return all
}

// clone is the same validator as it is now.
func (s *stopped) clone() *stopped {
	c := &stopped{t: s.t, dir: filepath.Join(s.t.TempDir(), "n1"), f: s.f}
	must(s.t, copyTree(s.dir, c.dir))
	return c
}

// fresh is a directory that "init node" has made.
func (s *stopped) fresh() *stopped {
	c := &stopped{t: s.t, dir: filepath.Join(s.t.TempDir(), "new"), f: s.f}
	_, err := datadir.Create(c.dir, datadir.Options{
		Name: "new", Site: "Wuhan", P2PAddress: "/ip4/127.0.0.1/tcp/2", Keys: keyfile.Options{Unprotected: true},
	})
	must(s.t, err)
	return c
}

func logKeyAfter(refoundings int) tx.PrivateKey {
	return testKey("log" + strings.Repeat("'", refoundings))
}

// publish writes a copy of the stored log, which this validator signs.
func (s *stopped) publish() Shown {
	s.t.Helper()
	dir := s.t.TempDir()
	d, err := datadir.Open(s.dir, "")
	must(s.t, err, d.Close())
	var note []byte
	s.ledger(func(l *state.Ledger) {
		v, err := l.View()
		must(s.t, err)
		defer v.Close()
		all, err := v.Refoundings()
		must(s.t, err)
		c := proof.Checkpoint{Size: v.LogSize()}
		c.Origin, _ = (&Found{refoundings: all}).log(&s.f)
		c.Root, err = proof.Root(c.Size, v.Nodes)
		own, err1 := c.SignOrigin(ed25519.NewKeyFromSeed(logKeyAfter(len(all)).Secret()))
		line, err2 := c.Cosign(proof.CosignerName(c.Origin, d.Name()), d.CosignKey(), 1_700_000_000)
		must(s.t, err, err1, err2)
		note = c.Note(own, line)
		for _, tile := range proof.TilesOf(0, c.Size) {
			b, err := v.Tile(tile)
			path := filepath.Join(dir, tile.Path())
			must(s.t, err, os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, b, 0o600))
		}
	})
	must(s.t, os.WriteFile(filepath.Join(dir, proof.CheckpointPath), note, 0o600))
	return Copy(s.t.Context(), audit.Directory(dir), note)
}

// planWith plans the refounding of this number over s and other directories.
func (s *stopped) planWith(number int, p Planning, others ...*stopped) (*Plan, error) {
	p.Founding, p.Document, p.Off, p.LogKey = s.f, "D-1", "stopped", logKeyAfter(number).Public().Key
	for _, o := range append(others, s) {
		p.Directories = append(p.Directories, o.dir)
	}
	return NewPlan(p)
}

func (s *stopped) signed(p *Plan, copies ...Shown) Application {
	raw, err := p.Transaction(&s.f)
	must(s.t, err)
	t, err := tx.DecodeUnsigned(raw)
	must(s.t, err)
	var keys []tx.PrivateKey
	for _, party := range []string{"ministry", "registry", "auditor"} {
		keys = append(keys, testKey(party), testKey(party+"/2"))
	}
	raw, err = tx.NewTransaction(s.f.Hash, &t.Body, keys...)
	must(s.t, err)
	logKey := logKeyAfter(int(p.Refound.Number))
	return Application{Founding: s.f, Data: s.dir, Refounding: raw, LogKey: &logKey, Shown: copies}
}

// applies expects the ledger to hold exactly these deposits afterwards.
func (s *stopped) applies(a Application, want string) {
	s.t.Helper()
	_, err := Apply(a)
	must(s.t, err)
	var got []string
	s.ledger(func(l *state.Ledger) {
		v, err := l.View()
		must(s.t, err)
		defer v.Close()
		must(s.t, eachRecord(v, nil, 1, v.LogSize(), func(r *tx.OutcomeRecord) error {
			if t, err := tx.Decode(r.Transaction); err == nil && t.Body.Party == "bank" {
				got = append(got, t.Body.Reference)
			}
			return nil
		}))
	})
	if strings.Join(got, " ") != want || there(filepath.Join(s.dir, PlannedDir)) {
		s.t.Errorf("the ledger has %q, want %q and no %s", got, want, PlannedDir)
	}
}

// wantVoid compares references. Those with an unknown outcome end with a question mark.
func wantVoid(t *testing.T, p *Plan, want string) {
	t.Helper()
	var got []string
	for _, d := range p.NotKept() {
		got = append(got, d.Body.Reference+map[bool]string{false: "?"}[d.Accepted])
	}
	if strings.Join(got, " ") != want {
		t.Errorf("void are %q, want %q", got, want)
	}
}

// TestLongestHistoryContinues: the copies have a, b and c. Apply needs either what the plan left, or the copies.
func TestLongestHistoryContinues(t *testing.T) {
	t.Parallel()
	lost := newStopped(t, state.ProtocolVersion).pay("a")
	behind, short := lost.clone(), lost.pay("b").publish()
	long := lost.pay("c").publish()
	tail := func(s *stopped, references ...string) *stopped {
		s.add(0, s.blocks(references...)...)
		return s
	}
	for name, c := range map[string]struct {
		survivor   func() *stopped
		taken      uint64
		kept, void string
	}{
		"behind":                 {behind.clone, 2, "a b c", ""},
		"new":                    {behind.fresh, 3, "a b c", ""},
		"behind with a tail":     {func() *stopped { return tail(behind.clone(), "b") }, 1, "a b c", ""},
		"ahead":                  {func() *stopped { return tail(lost.clone(), "d") }, 0, "a b c d", ""},
		"cut-off leader":         {func() *stopped { return tail(behind.clone(), "x") }, 2, "a b c", "x?"},
		"longer, cut-off leader": {func() *stopped { return tail(behind.clone(), "b", "x", "c", "y") }, 2, "a b c", "x? y?"},
	} {
		for _, planned := range []bool{true, false} {
			t.Run(fmt.Sprint(name, planned), func(t *testing.T) {
				s := c.survivor()
				s.t = t
				p, err := s.planWith(1, Planning{Shown: []Shown{long, short}})
				must(t, err)
				wantVoid(t, p, c.void)
				if p.Taken != c.taken || p.LostEntries != 0 || p.UnknownFrom != p.Refound.Kept.LogSize {
					t.Errorf("%+v", p)
				}
				a := s.signed(p)
				if !planned && c.taken > 0 {
					must(t, os.RemoveAll(filepath.Join(s.dir, PlannedDir)))
					_, err = Apply(a)
					wantError(t, err, "(--log)")
					a.Shown = []Shown{long, short}
				}
				s.applies(a, c.kept)
			})
		}
	}
}

func TestCopiesThatAreRefused(t *testing.T) {
	t.Parallel()
	s := newStopped(t, state.ProtocolVersion).pay("a")
	backup := s.clone().pay("b", "c").publish()
	_, err := s.clone().pay("x").planWith(1, Planning{Shown: []Shown{backup}})
	wantError(t, err, "the log has forked")

	forger := s.clone().pay("b")
	_, err = datadir.RenewCosignKey(forger.dir, nil, "", keyfile.Options{Unprotected: true})
	must(t, err)
	_, err = s.planWith(1, Planning{Shown: []Shown{forger.publish()}})
	wantError(t, err, "not cosigned")
	if there(filepath.Join(s.dir, PlannedDir)) {
		t.Error("a refused plan leaves its state")
	}
}

// TestVoidedBranchIsNotRevived: the branch is named itself, or its copy was interrupted while it followed the recovery.
func TestVoidedBranchIsNotRevived(t *testing.T) {
	t.Parallel()
	s := newStopped(t, state.ProtocolVersion).pay("a")
	interrupted := s.publish()
	branch := filepath.Join(interrupted.Name, "voided", "1")
	must(t, copyTree(s.publish().Name, branch))
	for _, source := range []Shown{interrupted, Copy(t.Context(), audit.Directory(branch+"/"), interrupted.Note)} {
		_, err := s.fresh().planWith(1, Planning{Shown: []Shown{source}})
		wantError(t, err, "follows refounding 1")
	}
}

// TestDamagedCopies: each of two copies lacks what the other has.
func TestDamagedCopies(t *testing.T) {
	t.Parallel()
	s := newStopped(t, state.ProtocolVersion).pay("a")
	s.add(proof.TileWidth, make([]tx.Block, proof.TileWidth)...)
	short := s.publish()
	long := s.pay("b").publish()
	must(t, os.WriteFile(filepath.Join(long.Name, "tile/entries/000"), []byte("damaged"), 0o600))
	on := s.fresh()
	_, err := on.planWith(1, Planning{Shown: []Shown{long}})
	wantError(t, err, "tile/entries/000")
	p, err := on.planWith(1, Planning{Shown: []Shown{long, short}})
	must(t, err)
	on.applies(on.signed(p), "a b")
}

func TestBackupGrowsAfterThePlan(t *testing.T) {
	t.Parallel()
	for _, before := range []uint64{0, 2} {
		lost := newStopped(t, state.ProtocolVersion).pay("a", "b")
		s := lost.clone()
		s.add(0, s.blocks("c")...)
		p, err := s.planWith(1, Planning{Shown: []Shown{lost.publish()}, BeforeHeight: before})
		must(t, err)
		other := lost.clone().pay("x").publish()
		known := lost.pay("c").publish()
		gained := lost.pay("d").publish()
		_, err = Apply(s.signed(p, gained))
		wantError(t, err, "not in the plan")
		kept := "a"
		if before == 0 {
			kept = "a b c"
			_, err = Apply(s.signed(p, other))
			wantError(t, err, "not in the plan")
		}
		twin := s.clone()
		twin.applies(twin.signed(p, known), kept)
		_, err = Apply(s.signed(p, twin.publish()))
		wantError(t, err, "would fork")
		a := s.signed(p, gained)
		a.AcceptLoss = true
		s.applies(a, kept)
	}
}

// TestGoBackWithACopy: the copy's dropped blocks are listed with their outcomes.
func TestGoBackWithACopy(t *testing.T) {
	t.Parallel()
	lost := newStopped(t, state.ProtocolVersion).pay("a")
	behind := lost.clone()
	killed := lost.pay("bb").clone()
	killed.add(0, killed.blocks("ccc", "dddd", "eeeee")...)
	past := lost.pay("ccc").clone()
	backup := lost.pay("dddd").publish()
	for _, by := range []Planning{{BeforeHeight: 3}, {BeforeTime: lost.f.Start + 2000}} {
		by.Shown = []Shown{backup}
		for s, void := range map[*stopped]string{
			lost.fresh(): "ccc dddd", behind.clone(): "ccc dddd", past.clone(): "ccc dddd", killed.clone(): "ccc dddd eeeee?",
		} {
			p, err := s.planWith(1, by)
			must(t, err)
			wantVoid(t, p, void)
			if p.UnknownFrom != 5 || p.UnknownAfter < lost.f.Start+4000 {
				t.Errorf("nothing is known from entry %d on, after %s", p.UnknownFrom, p.UnknownAfter)
			}
			if by.BeforeTime != 0 {
				must(t, os.RemoveAll(filepath.Join(s.dir, PlannedDir)))
			}
			s.applies(s.signed(p, backup), "a bb")
		}
	}
}

// TestSecondRecovery: the old sources are longer than the new ones, and one ends with a poisoned block.
func TestSecondRecovery(t *testing.T) {
	t.Parallel()
	old := newStopped(t, state.ProtocolVersion).pay("a")
	s, rival := old.clone(), old.clone()
	stoppedBackup := old.pay("again", "x", "y").publish()
	old.pay("z").add(0, tx.Block{Stamp: s.f.Start, Transactions: s.deposit("bad", "poison")})
	for _, on := range []*stopped{s, rival} {
		p, err := on.planWith(1, Planning{})
		must(t, err)
		on.applies(on.signed(p), "a")
	}
	backup := s.clone().pay("again").publish()
	copies := Planning{Shown: []Shown{stoppedBackup, backup}}

	// An old receipt is no obstacle, and its transaction is listed.
	receipt := &proof.Receipt{Index: 5, Checkpoint: old.publish().Note}
	old.ledger(func(l *state.Ledger) {
		v, err := l.View()
		must(t, err)
		receipt.Path, err = proof.Inclusion(receipt.Index, v.LogSize(), v.Nodes)
		must(t, err, v.Entries(5, 6, func(_ uint64, entry []byte) error {
			receipt.Record = slices.Clone(entry)
			return nil
		}), v.Close())
	})
	p, err := s.planWith(2, Planning{Shown: []Shown{{Name: "receipt", Note: receipt.Checkpoint, Receipt: receipt}}})
	must(t, err)
	wantVoid(t, p, "z")

	_, err = old.planWith(2, copies)
	wantError(t, err, "is from before refounding 1")
	first, err := genesis.ReadRefounding(datadir.RefoundingFile(s.dir), s.f.Hash)
	must(t, err)
	first.Applied = []byte("proof")
	p, err = s.fresh().planWith(2, Planning{Shown: []Shown{stoppedBackup}, Refounding: first})
	must(t, err)
	wantVoid(t, p, "again x y")
	_, err = s.fresh().planWith(2, Planning{Shown: []Shown{backup}, BeforeHeight: 2})
	wantError(t, err, "--before")
	_, err = s.planWith(2, Planning{}, rival)
	wantError(t, err, "the ledger has forked")
	_, err = rival.planWith(2, copies)
	wantError(t, err, "the log has forked")

	for _, on := range []*stopped{s.fresh(), s} {
		p, err := on.planWith(2, copies, old)
		must(t, err)
		wantVoid(t, p, "x y z bad?")
		if p.Refound.Number != 2 || p.Found[0].EndedBy != 1 || !slices.Equal([]int{p.Compared[0].EndedBy, p.Compared[1].EndedBy}, []int{1, 0}) {
			t.Errorf("%+v", p)
		}
		on.applies(on.signed(p, copies.Shown...), "a again")
	}
}
