package audit_test

import (
	"bytes"
	"errors"
	"testing"

	"carbonledger/node/audit"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// TestBranchRecords: from every index the reader returns exactly the log's records, and never a changed one.
func TestBranchRecords(t *testing.T) {
	h := long(t, 300)
	log, size := h.upTo(t, len(h.entries)-1)
	read := func(log audit.Log, from uint64) (next uint64, err error) {
		b, err := audit.OpenBranch(t.Context(), log, 1)
		must(t, err)
		next = from
		err = audit.Records(t.Context(), b.Log, b.Checkpoint, from, func(r *tx.OutcomeRecord) error {
			if encoded, _ := r.Marshal(); !bytes.Equal(encoded, h.entries[next]) {
				t.Errorf("from %d: record %d differs", from, next)
			}
			next++
			return nil
		})
		return next, err
	}
	for _, from := range []uint64{1, 255, 256, 257, size - 1, size, size + 1} {
		if next, err := read(log, from); err != nil || next != max(size, from) {
			t.Errorf("from %d: read up to %d of %d: %v", from, next, size, err)
		}
	}
	path := proof.Tile{Entries: true, Width: proof.TileWidth}.Path()
	changed, err := log.Get(t.Context(), path)
	must(t, err)
	changed[len(changed)-1] ^= 1
	next, err := read(&served{Log: log, also: map[string][]byte{path: changed}}, 1)
	if next != proof.TileWidth-1 || !errors.As(err, new(*audit.DamageError)) {
		t.Errorf("a changed bundle: read up to %d: %v", next, err)
	}
}
