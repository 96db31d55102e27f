package datadir_test

import (
	"os"
	"path/filepath"
	"testing"

	"carbonledger/node/datadir"
	"carbonledger/tx/keyfile"
)

// TestCreateOnNewVolume: what a file system puts on a new volume does not count as content.
func TestCreateOnNewVolume(t *testing.T) {
	for entry, accepted := range map[string]bool{
		"lost+found": true, ".DS_Store": true, ".zfs/snapshot": true, "raft": true, "snapshots/lost+found": true,
		"raft/000001.log": false, "state/CURRENT": false, "validator": false, "notes": false,
	} {
		dir := t.TempDir()
		if err := os.MkdirAll(filepath.Join(dir, entry), 0o700); err != nil {
			t.Fatal(err)
		}
		_, err := datadir.Create(dir, datadir.Options{Name: "wuhan-1", Site: "Wuhan", P2PAddress: "/ip4/127.0.0.1/tcp/7070", Keys: keyfile.Options{Unprotected: true}})
		if (err == nil) != accepted {
			t.Errorf("with %s: %v; want it accepted: %v", entry, err, accepted)
		}
	}
}
