package audit_test

import (
	"os"
	"testing"

	"carbonledger/node/audit"
	"carbonledger/tx/proof"
)

// TestFollowOnLateVolume: a volume that is mounted over the directory gets a whole copy, and not only the newest tiles.
func TestFollowOnLateVolume(t *testing.T) {
	h, dir := long(t, 400), t.TempDir()
	store, err := audit.NewDirectory(dir)
	must(t, err)
	f := &audit.Follower{Policy: policy(t), To: store}
	for _, entry := range []int{290, len(h.entries) - 1} {
		must(t, os.RemoveAll(dir))
		log, _ := h.upTo(t, entry)
		f.Logs = []audit.Log{log}
		_, err = f.Round(t.Context())
		must(t, err)
		_, err = store.Get(t.Context(), proof.Tile{Entries: true, Width: proof.TileWidth}.Path())
		must(t, err)
	}
}
