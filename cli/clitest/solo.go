package clitest

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"carbonledger/cli/localnet"
	"carbonledger/genesis"
	"carbonledger/internal/carry"
	"carbonledger/internal/driver"
	"carbonledger/node/api"
	"carbonledger/node/readlog"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
	"carbonledger/tx/proof"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Solo is a network of one that serves no log: a real ledger behind a real server,
// of which every Submit makes a block at once.
type Solo struct {
	T       *testing.T
	Dir     string // of init --all
	Genesis string
	Address string
	Server  *api.Server
	Ledger  *state.Ledger
	ReadLog *readlog.Log
	Now     atomic.Pointer[time.Time] // of the read log; nil: the clock's
	Domain  tx.Domain
	// Confirmations counts the round trips that linearizable reads would have cost in a network.
	Confirmations atomic.Int64
	// NoWait makes a wait for a height time out immediately, so that the answer does not race with a client's deadline.
	NoWait atomic.Bool

	mu      sync.Mutex
	Submits int   // requests that made a block
	Lost    error // what Submit answers after its effect; nil: the receipts
	Refused error // what Submit answers in place of any effect
	Lies    func(api.View) api.View

	requests [][][]byte // those that made a block
}

// NewSolo founds a network with the parties of init --all.
func NewSolo(t *testing.T, flags ...string) *Solo {
	t.Helper()
	return NewSoloOn(t, genesis.NewestVersion, flags...)
}

// NewSoloOn is NewSolo for a network that starts on a protocol version.
func NewSoloOn(t *testing.T, version uint32, flags ...string) *Solo {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "net")
	MustRun(t, append([]string{
		"init", "--all", "1", "--dir", dir, "--clock", "script", "--start", "2024-01-02T09:00:00+08:00", "--free-transfers",
		"--instrument", "CEA22:2022:79.42", "--instrument", "CEA23:2023:79.42",
	}, flags...)...)
	s := &Solo{T: t, Dir: dir, Genesis: filepath.Join(dir, "genesis.toml")}
	if version != genesis.NewestVersion {
		line := func(version uint32) []byte { return fmt.Append(nil, "protocol_version = ", version) }
		text, err := os.ReadFile(s.Genesis)
		text = bytes.Replace(text, line(genesis.NewestVersion), line(version), 1)
		must(t, errors.Join(err, os.WriteFile(s.Genesis, text, 0o644)))
	}
	s.serve(true)
	return s
}

// must uses t only for an error, because a benchmark's Solo has none.
func must(t *testing.T, err error) {
	if err != nil {
		t.Helper()
		t.Fatal(err)
	}
}

// serve opens the ledger of the network and its server.
func (s *Solo) serve(checked bool) {
	t := s.T
	t.Helper()
	d, err := genesis.Read(s.Genesis)
	must(t, err)
	s.Domain = d.Hash()
	options := state.Options{FS: vfs.NewMem(), CheckConservation: checked}
	s.Ledger, err = state.Open("ledger", d.Founding(), tx.NewVerifier(d.Hash()), options)
	must(t, err)
	s.OpenReads()
	server, err := api.NewServer(api.Config{Listen: "127.0.0.1:0", Name: "wuhan-1"}, s)
	must(t, err)
	server.SetProblem("")
	s.Server, s.Address = server, server.Address()
	served := make(chan error, 1)
	go func() { served <- server.Serve() }()
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()
		_ = server.Shutdown(ctx)
		if err := <-served; err != nil {
			t.Error(err)
		}
		if err := errors.Join(s.Ledger.Close(), s.ReadLog.Close()); err != nil {
			t.Error(err)
		}
	})
}

func (s *Solo) clock() time.Time {
	if at := s.Now.Load(); at != nil {
		return *at
	}
	return time.Now()
}

func (s *Solo) Submit(_ context.Context, raws [][]byte) ([]tx.Receipt, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.Refused != nil {
		return nil, s.Refused
	}
	receipts, err := carry.Blocks(raws, func(raws [][]byte) ([]tx.Receipt, error) {
		applied, err := driver.Apply(s.Ledger, tx.Block{Proposer: "wuhan-1", Transactions: raws})
		return applied.Receipts, err
	})
	if err != nil {
		return nil, err
	}
	s.Submits++
	s.requests = append(s.requests, raws)
	if s.Lost != nil {
		return nil, s.Lost
	}
	return receipts, nil
}

// mustAccept submits the transactions of a scenario's step, and fails the test if one is rejected.
func (s *Solo) mustAccept(step string, raws [][]byte) {
	s.T.Helper()
	receipts, err := s.Submit(s.T.Context(), raws)
	must(s.T, err)
	for i := range receipts {
		if r := receipts[i].Rejection(); r != nil {
			s.T.Fatalf("%s: %s of %s: %v", step, receipts[i].Reference, receipts[i].Party, r)
		}
	}
}

func (s *Solo) View(ctx context.Context, minHeight uint64) (api.View, error) {
	if err := s.WaitHeight(ctx, minHeight); err != nil {
		return nil, err
	}
	v, err := s.Ledger.View()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.Lies != nil && err == nil {
		return s.Lies(v), nil
	}
	return v, err
}

// WaitHeight: nobody waits for a height here that is not reached at once.
func (s *Solo) WaitHeight(ctx context.Context, height uint64) error {
	if s.Ledger.Head().Height >= height {
		return nil
	}
	if s.NoWait.Load() {
		return context.DeadlineExceeded
	}
	<-ctx.Done()
	return fmt.Errorf("wait for height %d: %w", height, ctx.Err())
}

// WaitCurrent only counts, because the only replica is never behind.
func (s *Solo) WaitCurrent(context.Context) error {
	s.Confirmations.Add(1)
	return nil
}

// Height is that of the newest block.
func (s *Solo) Height() uint64 { return s.Ledger.Head().Height }

// WaitSites: one site is all that this ledger asks for.
func (s *Solo) WaitSites(context.Context, uint64) error { return nil }

func (s *Solo) Status() api.StatusResponse {
	return api.StatusResponse{
		Head: s.Ledger.Head(), Node: "wuhan-1", Site: "Wuhan", Role: "Leader", Leader: "wuhan-1", Term: 3, Serving: true, Voter: true,
		CriticalSites: []string{"Wuhan"}, SurvivableSites: []string{"Beijing"},
		Peers: []api.PeerStatus{{Name: "beijing-1", Site: "Beijing", Voter: false, Reachable: true, Height: 7, Lag: 2, Agrees: true},
			{Name: "shanghai-1", Site: "Shanghai", Height: 9, Agrees: true}, {Name: "shanghai-2", Site: "Shanghai", Height: 4, Lag: 5}},
	}
}

// Proof is under a checkpoint of now, signed as publish does.
func (s *Solo) Proof(_ context.Context, index uint64) (*proof.Receipt, error) {
	v, err := s.Ledger.View()
	if err != nil {
		return nil, err
	}
	defer v.Close()
	c := proof.Checkpoint{Origin: "carbonledger.test/script-test", Size: v.LogSize()}
	if c.Root, err = proof.Root(c.Size, v.Nodes); err != nil {
		return nil, err
	}
	dir, r := s.T.TempDir(), &proof.Receipt{Index: index}
	s.sign(dir, c)
	if r.Checkpoint, err = os.ReadFile(filepath.Join(dir, proof.CheckpointPath)); err != nil {
		return nil, err
	}
	if r.Path, err = proof.Inclusion(index, c.Size, v.Nodes); err != nil {
		return nil, err
	}
	return r, v.Entries(index, index+1, func(_ uint64, entry []byte) error {
		r.Record = bytes.Clone(entry)
		return nil
	})
}

// SignExtracts signs as the network's one validator.
func (s *Solo) SignExtracts(_ context.Context, extracts []*tx.Extract) (all []tx.SignedExtract, err error) {
	key, err := keyfile.Read(filepath.Join(s.Dir, "nodes", "wuhan-1", "cosign.key"), "")
	if err != nil {
		return nil, err
	}
	for _, e := range extracts {
		raw, err := e.Marshal()
		if err != nil {
			return nil, err
		}
		signature := ed25519.Sign(ed25519.NewKeyFromSeed(key.Secret()), proof.ExtractMessage("carbonledger.test/script-test", raw))
		all = append(all, tx.SignedExtract{Extract: raw, Signatures: []tx.ExtractSignature{{Validator: "wuhan-1", Signature: signature}}})
	}
	return all, nil
}

// Attestations are signed with the node's key, as a validator does.
func (s *Solo) Attestations() []tx.Attestation {
	key, err := keyfile.Read(filepath.Join(s.Dir, "nodes", "wuhan-1", "node.key"), "")
	if err != nil {
		s.T.Error(err)
		return nil
	}
	head := s.Ledger.Head()
	a := tx.Attestation{Validator: "wuhan-1", Height: head.Height, Hash: head.Hash}
	if a.Signature, err = key.Sign(tx.AttestMessage(s.Domain, &a)); err != nil {
		s.T.Error(err)
	}
	return []tx.Attestation{a}
}

// Set changes how the network behaves from now on.
func (s *Solo) Set(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

// As are the flags with which a party asks this network.
func (s *Solo) As(party string, args ...string) []string {
	return append(withSecond(s.Dir, party, args), "--api", s.Address, "--genesis", s.Genesis, "--party", party, "--key", localnet.PartyKeyPath(s.Dir, party))
}

// Does runs a verb that must be accepted.
func (s *Solo) Does(party string, args ...string) string {
	s.T.Helper()
	out := MustRun(s.T, s.As(party, append(args, "--yes", "--pending", s.T.TempDir())...)...)
	if !strings.HasPrefix(out, "accepted at height ") && !strings.Contains(out, "\naccepted at height ") {
		s.T.Errorf("%s: %v prints %q", party, args, out)
	}
	return out
}

// Signs writes a signed transaction and returns its file.
func (s *Solo) Signs(party string, args ...string) string {
	s.T.Helper()
	file := filepath.Join(s.T.TempDir(), "signed.tx")
	MustRun(s.T, s.As(party, append(args, "--yes", "--out", file)...)...)
	return file
}

func (s *Solo) Refounding() (uint32, []byte) { return 0, nil }

func (s *Solo) Hear([]byte) error { return nil }

func (s *Solo) Note(r api.Read) error { return s.readLog().Note(readlog.Read(r)) }

func (s *Solo) Reads(from, to tx.Day, cursor string, take func(api.Read) bool) (string, error) {
	return s.readLog().Reads(from, to, cursor, func(r readlog.Read) bool { return take(api.Read(r)) })
}

func (s *Solo) ReadBreaks() []string { return s.readLog().Breaks() }

func (s *Solo) ReadGaps(from, to tx.Day) []string { return s.readLog().Gaps(from, to) }

func (s *Solo) readLog() *readlog.Log {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.ReadLog
}

// OpenReads opens who read what, as a node does when it starts.
func (s *Solo) OpenReads() {
	l, err := readlog.Open(readlog.Config{Dir: filepath.Join(s.Dir, "reads"), Now: s.clock, Logger: slog.New(slog.DiscardHandler)})
	must(s.T, err)
	s.Set(func() { s.ReadLog = l })
}
