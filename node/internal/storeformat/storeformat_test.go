package storeformat

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"

	"carbonledger/consensus/raftlog"
	"carbonledger/state"
	"carbonledger/state/disk"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

const (
	live     = "state/00000001"
	snapshot = "snapshots/2-9-001/files"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openState(dir string) (*state.Ledger, error) {
	f := tx.Founding{ChainID: "test", Hash: tx.Domain{7}, ProtocolVersion: 1}
	return state.Open(dir, f, tx.NewVerifier(f.Hash), state.Options{})
}

// directory has a real state, a snapshot of it, and a Raft log.
func directory(t *testing.T) string {
	dir := t.TempDir()
	ledger, err := openState(filepath.Join(dir, live))
	must(t, err)
	must(t, errors.Join(ledger.Checkpoint(filepath.Join(dir, snapshot)), ledger.Close()))
	log, err := raftlog.Open(filepath.Join(dir, "raft"), raftlog.Options{})
	must(t, err)
	must(t, log.Close())
	return dir
}

// fingerprint has the content and modification time of every file.
func fingerprint(t *testing.T, dir string) map[string]string {
	all := map[string]string{}
	must(t, filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if err != nil || info.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		all[path] = fmt.Sprint(info.ModTime(), sha256.Sum256(content))
		return err
	}))
	return all
}

func marker(t *testing.T, store string) string {
	found, err := filepath.Glob(filepath.Join(store, "marker.format-version.*"))
	if err != nil || len(found) != 1 {
		t.Fatalf("markers of %s: %v, %v", store, found, err)
	}
	return found[0]
}

func raisePebbleFormat(t *testing.T, store string) {
	must(t, os.Rename(marker(t, store), filepath.Join(store, "marker.format-version.000099.025")))
}

func raiseStateFormat(t *testing.T, store string) {
	db, err := pebble.Open(store, &pebble.Options{})
	must(t, err)
	must(t, errors.Join(db.Set([]byte{rule.LocalFormat}, rule.AppendNumbers(nil, rule.FormatVersion+1), nil), db.Flush(), db.Close()))
}

func write(content string) func(*testing.T, string) {
	return func(t *testing.T, path string) { must(t, os.WriteFile(path, []byte(content), 0o600)) }
}

func TestPebbleFormatIsPinned(t *testing.T) {
	dir := directory(t)
	for _, store := range []string{live, snapshot, "raft"} {
		if name := marker(t, filepath.Join(dir, store)); !strings.HasSuffix(name, ".024") {
			t.Errorf("%s: release e3f1a5c reads Pebble formats up to 24", name)
		}
	}
}

func TestCurrentFormatsPass(t *testing.T) {
	dir := directory(t)
	must(t, Check(dir))
	write("directory 1\nraft-log 1\r\n\nsnapshots 1")(t, filepath.Join(dir, "format"))
	before := fingerprint(t, dir)
	must(t, Check(dir))
	if !maps.Equal(before, fingerprint(t, dir)) {
		t.Error("the check wrote to the directory")
	}
	for _, bad := range []string{"directory", "directory -1", "\x00\xff", strings.Repeat("directory 1\n", 1000)} {
		write(bad)(t, filepath.Join(dir, "format"))
		if err := Check(dir); err == nil || errors.Is(err, disk.ErrNewerFormat) {
			t.Errorf("%.20q: %v", bad, err)
		}
	}
}

func TestNewerFormatIsRefusedUntouched(t *testing.T) {
	asState := func(dir string) error { _, err := openState(dir); return err }
	asLog := func(dir string) error { _, err := raftlog.Open(dir, raftlog.Options{}); return err }
	for name, c := range map[string]struct {
		path   string
		change func(*testing.T, string)
		open   func(string) error
	}{
		"state":              {live, raiseStateFormat, asState},
		"state's Pebble":     {live, raisePebbleFormat, asState},
		"snapshot's state":   {snapshot, raiseStateFormat, asState},
		"snapshot's Pebble":  {snapshot, raisePebbleFormat, asState},
		"Raft log's Pebble":  {"raft", raisePebbleFormat, asLog},
		"Raft log's entries": {"format", write("raft-log 2\n"), nil},
		"snapshots' packing": {"format", write("snapshots 2\n"), nil},
		"layout":             {"format", write("directory 2\n"), nil},
		"an unknown part":    {"format", write("directory 1\nindexes 1\n"), nil},
	} {
		t.Run(name, func(t *testing.T) {
			dir := directory(t)
			path := filepath.Join(dir, c.path)
			c.change(t, path)
			before := fingerprint(t, dir)
			refusals := []error{Check(dir)}
			if c.open != nil {
				refusals = append(refusals, c.open(path))
			}
			for _, err := range refusals {
				if !errors.Is(err, disk.ErrNewerFormat) || !strings.Contains(err.Error(), path) || strings.Contains(err.Error(), "damaged") {
					t.Errorf("got %v", err)
				}
			}
			if !maps.Equal(before, fingerprint(t, dir)) {
				t.Error("files were written before the refusal")
			}
		})
	}
}
