package audit_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/node/audit"
	"carbonledger/node/remote"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/proof"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// faultyStore reports a failure after it has stored a checkpoint, or refuses to delete.
type faultyStore struct {
	audit.Store
	loseReply, noDelete bool
}

func (s *faultyStore) Publish(ctx context.Context, note []byte) error {
	if err := s.Store.Publish(ctx, note); err != nil || !s.loseReply {
		return err
	}
	return errors.New("the reply was lost")
}

func (s *faultyStore) Tidy(ctx context.Context, full proof.Tile) error {
	if s.noDelete {
		return errors.New("access denied")
	}
	return s.Store.Tidy(ctx, full)
}

func newFaultyStore(t *testing.T) *faultyStore {
	dir, err := audit.NewDirectory(t.TempDir())
	must(t, err)
	return &faultyStore{Store: dir}
}

// TestFollowAfterLostReply: the follower learns that its checkpoint was stored, and a lagging log cannot take it back.
func TestFollowAfterLostReply(t *testing.T) {
	h := long(t, 400)
	store := newFaultyStore(t)
	f := &audit.Follower{Policy: policy(t), To: store}
	round := func(entry int) (audit.Followed, uint64, error) {
		log, size := h.upTo(t, entry)
		f.Logs = []audit.Log{log}
		done, err := f.Round(t.Context())
		return done, size, err
	}
	_, first, err := round(60)
	must(t, err)
	store.loseReply = true
	_, stored, err := round(290)
	if err == nil {
		t.Fatal("a failed publication is not reported")
	}
	store.loseReply = false
	if done, _, err := round(190); err != nil || done.Size != stored {
		t.Errorf("with a lagging log: %+v, %v; want size %d", done, err, stored)
	}
	if done, size, err := round(len(h.entries) - 1); err != nil || done.Size != size {
		t.Errorf("%+v, %v; want size %d", done, err, size)
	}
	if _, err := store.Get(t.Context(), proof.Tile{Entries: true, Width: int(first)}.Path()); err == nil {
		t.Error("a partial version of a full tile remains")
	}
}

// TestFollowWithoutDeleting: a failed cleanup is a warning, and the copy advances.
func TestFollowWithoutDeleting(t *testing.T) {
	log, size := long(t, 300).upTo(t, 290)
	store := newFaultyStore(t)
	store.noDelete = true
	f := &audit.Follower{Policy: policy(t), To: store, Logs: []audit.Log{log}}
	if done, err := f.Round(t.Context()); err != nil || done.Size != size || done.Warning == nil {
		t.Errorf("%+v, %v; want size %d and a warning", done, err, size)
	}
	if done, err := f.Round(t.Context()); err != nil || done.Added != 0 || done.Warning != nil {
		t.Errorf("the next round: %+v, %v", done, err)
	}
}

// TestFollowRepeatsItsError: while all logs are down the error stays the same, whichever fails first.
func TestFollowRepeatsItsError(t *testing.T) {
	a, b := &served{name: "a", fails: always}, &served{name: "b", fails: always}
	for _, logs := range [][]audit.Log{{a, b}, {b, a}} {
		f := &audit.Follower{Policy: policy(t), To: newFaultyStore(t), Logs: logs}
		if _, err := f.Round(t.Context()); err == nil || err.Error() != "a: connection refused\nb: connection refused" {
			t.Errorf("%v", err)
		}
	}
}

// TestForbiddenPartialTile: a server that answers 403 for a missing partial tile is asked for the full one.
func TestForbiddenPartialTile(t *testing.T) {
	h := long(t, 400)
	early, size := h.upTo(t, 190)
	whole, _ := h.upTo(t, len(h.entries)-1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		from, path := whole, strings.TrimPrefix(r.URL.Path, "/")
		if path == proof.CheckpointPath {
			from = early
		}
		b, err := from.Get(r.Context(), path)
		if err != nil {
			w.WriteHeader(http.StatusForbidden)
		}
		_, _ = w.Write(b)
	}))
	defer server.Close()
	logs := []audit.Log{&remote.Log{URL: server.URL, Client: server.Client()}}
	if r, err := audit.Run(t.Context(), logs, audit.Options{Founding: h.f, Policy: policy(t)}); err != nil || r.Size != size {
		t.Errorf("audit: %v", err)
	}
	// The days without a checkpoint are missing, too: the log is not blamed for them.
	_, err := audit.Archive(t.Context(), logs, audit.ArchiveOptions{Policy: policy(t), Until: 20240301, Dir: t.TempDir()})
	if err == nil || strings.Contains(err.Error(), "403") {
		t.Errorf("an archive of a log without closed days: %v", err)
	}
}

// TestBatchesAreBoundedByBytes: large transactions are re-executed a few at a time, although one bundle holds them all.
func TestBatchesAreBoundedByBytes(t *testing.T) {
	longtest.Slow(t)
	t.Setenv("TMPDIR", t.TempDir()) // a failed audit leaves its evidence there
	h := &history{f: founding()}
	ledger, err := state.Open("ledger", h.f, tx.NewVerifier(h.f.Hash), state.Options{FS: vfs.NewMem()})
	must(t, err)
	defer func() { must(t, ledger.Close()) }()
	body := tx.Body{ChainId: h.f.ChainID, Party: "bank", Operations: slices.Repeat([]tx.Operation{deposit(1)}, 2000)}
	for i := range 100 {
		body.Reference = strconv.Itoa(i)
		raw, err := tx.NewTransaction(h.f.Hash, &body, key("bank"), key("bank/2"))
		must(t, err)
		extend(t, ledger, [][]byte{raw})
	}
	h.read(t, ledger)
	h.note = h.checkpoint("n1", "n2")
	var from uint64
	_, err = audit.Run(t.Context(), []audit.Log{h}, audit.Options{Founding: h.f, Policy: policy(t), Progress: func(entry, _ uint64) {
		if size := len(slices.Concat(h.entries[from:entry]...)); size > 1<<20 {
			t.Errorf("entries %d to %d were one batch of %d bytes", from, entry, size)
		}
		from = entry
	}})
	if err != nil || from != uint64(len(h.entries)) {
		t.Errorf("audited %d of %d entries: %v", from, len(h.entries), err)
	}
	// A log that never ends a block is refused before it fills the memory.
	h.entries = append(h.entries[:1], slices.Repeat(h.entries[1:2], 99)...)
	h.note = h.checkpoint("n1", "n2")
	if _, err := run(t, h); err == nil || !strings.Contains(err.Error(), "the block is larger than the protocol allows") {
		t.Errorf("an endless block: %v", err)
	}
}
