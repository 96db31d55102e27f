package consensus

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"testing"
	"time"

	"carbonledger/consensus/internal/dispute"
	"carbonledger/consensus/snapshots"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
)

func must(t testing.TB, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func testKey(name string) tx.PrivateKey {
	seed := sha256.Sum256([]byte("test key of " + name))
	k, err := tx.NewPrivateKey(tx.Ed25519, seed[:])
	if err != nil {
		panic(err)
	}
	return k
}

func testValidator(name, site string, voter bool) tx.Validator {
	inc := sha256.Sum256([]byte("incarnation of " + name))
	return tx.Validator{
		Name: name, Site: site, Address: "/ip4/127.0.0.1/tcp/1", Voter: voter, IncarnationSha256: inc[:], TlsKeySha256: inc[:],
		NodeKey: testKey("node/" + name).Public().Key, CosignKey: testKey("cosign/" + name).Public().Key,
	}
}

// testUSCC is a unified social credit code that belongs to no real company.
const testUSCC = "91420000000000001R"

// issuers are the keys that must sign an issue of allowances: two persons of the registry, and two of the province.
var issuers = []tx.PrivateKey{testKey("registry"), testKey("registry/2"), testKey("hubei"), testKey("hubei/2")}

var testFounding = func() tx.Founding {
	f := tx.Founding{
		LogOrigin: "log.test/chain", ChainID: "test-chain", ProtocolVersion: 1, ScriptClock: true, FreeTransfers: true, Start: tx.Day(20240101).Start(),
		Instruments: []tx.Instrument{{Code: "CEA22", Vintage: 2022, ReferencePrice: 7942}},
		Validators:  []tx.Validator{testValidator("n1", "Wuhan", true)},
		Hash:        sha256.Sum256([]byte("genesis of the test chain")),
	}
	for _, p := range []tx.OpenAccount{
		{Id: "ministry", Role: tx.Ministry}, {Id: "registry", Role: tx.Registry}, {Id: "hubei", Role: tx.RegionDepartment},
		{Id: "e0", Role: tx.KeyEmittingEntity, Region: "hubei"},
	} {
		p.Name, p.Keys = "test "+p.Id, []tx.ProvenKey{{Key: testKey(p.Id).Public()}, {Key: testKey(p.Id + "/2").Public()}}
		if p.Role == tx.KeyEmittingEntity {
			p.USCC = testUSCC
		}
		f.Parties = append(f.Parties, p)
	}
	return f
}()

var testVerifier = tx.NewVerifier(testFounding.Hash)

// history is a leader's log for tests. Most entries are blocks that each issue one tonne, and every seventh is a
// configuration entry.
type history struct {
	logs []*raft.Log // logs[i] has index i+1
	// heads[i] is the ledger's head after entry i, which every replica must reach.
	heads []tx.Head
}

func newHistory(t *testing.T, n int) *history {
	t.Helper()
	ledger, err := state.Open("reference", testFounding, testVerifier, state.Options{FS: vfs.NewMem()})
	must(t, err)
	h := &history{heads: []tx.Head{ledger.Head()}}
	for i := 1; i <= n; i++ {
		l := &raft.Log{Index: uint64(i), Term: 1, Type: raft.LogCommand}
		if i%7 == 3 {
			l.Type = raft.LogConfiguration
		} else {
			raw, err := tx.NewTransaction(testFounding.Hash, &tx.Body{ChainId: testFounding.ChainID, Party: "registry", Reference: fmt.Sprint("r", i),
				Operations: []tx.Operation{{Operation: &tx.Operation_IssueAllowances{IssueAllowances: &tx.IssueAllowances{
					To: "e0", Instrument: "CEA22", Tonnes: 1, Document: fmt.Sprint("d", i), Stage: tx.Adjustment, TableSha256: testFounding.Hash[:]}}}}}, issuers...)
			must(t, err)
			block := tx.Block{Proposer: "n1", AppliedHeight: ledger.Head().Height, AppliedHash: ledger.Head().Hash, Transactions: [][]byte{raw}}
			l.Data, err = block.Marshal()
			must(t, err)
			applied, err := ledger.Apply([]state.Entry{{Index: l.Index, Block: l.Data}})
			must(t, err)
			if r := applied[0].Receipts[0]; r.Reason != tx.Accepted {
				t.Fatalf("entry %d: %v", i, r.Rejection())
			}
		}
		h.logs, h.heads = append(h.logs, l), append(h.heads, ledger.Head())
	}
	must(t, ledger.Close())
	return h
}

// machine is a node without a running Raft. The test passes entries to its state machine in batches, as Raft does.
type machine struct {
	*Node
}

// newMachine opens the ledger and the snapshots in fs, and restores the newest snapshot if needed, as Start does.
func newMachine(fs vfs.FS) (*machine, error) {
	kept, err := snapshots.Open(fs, "data/snapshots")
	if err != nil {
		return nil, err
	}
	c := Config{
		Name: "n1", Key: testKey("node/n1"), Founding: testFounding, Verifier: testVerifier, FS: fs, StateDir: "data/state",
		Snapshots: kept, Timing: LoopbackTiming, Logger: slog.New(slog.DiscardHandler),
	}
	c.Asleep = func() time.Duration { return 0 }
	c.Now, c.OnValidators = time.Now, func(_, _ []tx.Validator) {}
	n := newNode(c, emptyPersistedState(), tx.KnownVersion{})
	if err := n.stores.openLive(); err != nil {
		return nil, errors.Join(err, n.end())
	}
	if err := restoreAtStart(n.stores, kept); err != nil {
		return nil, errors.Join(err, n.end(), n.stores.close())
	}
	n.fsm.reloadValidators()
	_, n.fsm.lastIndex, err = newestSnapshot(kept)
	return &machine{n}, err
}

// emptyPersistedState returns a persistedState without a Raft log, which therefore cannot be saved.
func emptyPersistedState() *persistedState {
	return &persistedState{attestations: map[raft.ServerID]tx.Attestation{}, disputes: func() dispute.Saved { return dispute.Saved{} }}
}

// hand passes the state machine the entries of h in the inclusive index range, in batches of four.
func (m *machine) hand(h *history, from, to uint64) {
	for from <= to {
		next := min(from+4, to+1)
		m.fsm.ApplyBatch(h.logs[from-1 : next-1])
		from = next
	}
}

// replay does what Raft does after a start: it passes the entries after the newest snapshot to the state machine, up to
// the given index.
func (m *machine) replay(h *history, to uint64) {
	m.hand(h, m.fsm.lastIndex+1, to)
}

// wantHead returns an error unless the ledger's height and running hash are those of h after the given entry.
func (m *machine) wantHead(h *history, entry uint64) error {
	got, want := m.Ledger().Head(), h.heads[entry]
	if got.Height != want.Height || !bytes.Equal(got.Hash, want.Hash) {
		return fmt.Errorf("at height %d with hash %x, want height %d and hash %x; stopped by %v", got.Height, got.Hash, want.Height, want.Hash, m.Err())
	}
	return nil
}

// snapshot takes and persists a snapshot as Raft does, with label as the index in its metadata.
func (m *machine) snapshot(label uint64) error {
	s, err := m.fsm.Snapshot()
	if err != nil {
		return err
	}
	defer s.Release()
	sink, err := m.cfg.Snapshots.Create(1, label, 1, raft.Configuration{}, 0, nil)
	if err != nil {
		return err
	}
	return s.Persist(sink)
}

func (m *machine) close() error { return errors.Join(m.end(), m.stores.close()) }

// sent is a snapshot as a leader sends it: Raft's metadata and the content.
type sent struct {
	label   *raft.SnapshotMeta
	content []byte
}

// leaders returns the snapshot of a leader that has applied h up to the given entry. If that entry is not a block, the
// index in the metadata is later than that of the content.
func leaders(t *testing.T, h *history, entry uint64) sent {
	t.Helper()
	m, err := newMachine(vfs.NewMem())
	must(t, err)
	m.hand(h, 1, entry)
	must(t, m.snapshot(entry))
	all, err := m.cfg.Snapshots.List()
	must(t, err)
	label, from, err := m.cfg.Snapshots.Open(all[0].ID)
	must(t, err)
	content, err := io.ReadAll(from)
	must(t, err, from.Close(), m.close())
	if int64(len(content)) != label.Size {
		t.Fatalf("the snapshot has %d bytes, its label says %d", len(content), label.Size)
	}
	return sent{label, content}
}

func (s sent) open() io.ReadCloser { return io.NopCloser(bytes.NewReader(s.content)) }

// storeIn writes the snapshot into a snapshot store, as Raft does before it restores the state.
func (s sent) storeIn(to *snapshots.Store) error {
	sink, err := to.Create(1, s.label.Index, s.label.Term, s.label.Configuration, s.label.ConfigurationIndex, nil)
	if err != nil {
		return err
	}
	if _, err := io.Copy(sink, s.open()); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}
