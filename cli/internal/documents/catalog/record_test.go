package catalog

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/internal/fileref"
	"carbonledger/node/api/filedata"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func open(t *testing.T, dir string) *Catalog {
	t.Helper()
	c, err := Open(dir)
	must(t, err)
	return c
}

// name adds a mention of the file plant/SUM.
func name(c *Catalog, sum string, at time.Time) error {
	file := documents.File{Ref: fileref.Ref{Sender: "plant", SHA256: sum}, Time: tx.Instant(at.UnixMilli())}
	return errors.Join(put(c.db, mentions+sum, file), put(c.db, named+ID(&file.Ref), true))
}

// The catalog of release 0e068f1e has a position and no Record. Its uploads are complete since its creation.
func TestCatalogOfAnEarlierReleaseKeepsItsRecord(t *testing.T) {
	for _, kind := range []struct{ released, scriptClock bool }{{true, false}, {true, true}, {false, false}, {false, true}} {
		released := kind.released
		dir := filepath.Join(t.TempDir(), "catalog")
		c := open(t, dir)
		created := time.Unix(0, creationTime(dir))
		kept := released && creationTime(dir) != 0
		must(t, errors.Join(c.Append(&filedata.ScanFilesResponse{Next: 5}), name(c, "after", created.Add(time.Second))))
		if released {
			must(t, c.db.Delete([]byte(keyRecord), pebble.Sync))
		}
		must(t, c.Close())
		must(t, open(t, dir).Close()) // this start does not reach the ledger
		c = open(t, dir)
		must(t, errors.Join(name(c, "before", created.Add(-time.Second)), c.beginRecord(kind.scriptClock)))
		if c.Unknown("plant/before") == (kept && kind.scriptClock) || c.Unknown("plant/after") == kept || c.Unknown("plant/later") {
			t.Errorf("%+v: %+v", kind, c.Totals())
		}
		if c.record.Since.Equal(created) != kept {
			t.Errorf("released %t: created %s, recorded since %s", released, created, c.Since())
		}
		must(t, c.Close())
	}
}

func TestLostWritesBeginANewRecord(t *testing.T) {
	for fault, damage := range map[string]func(log string, acknowledged int64) error{
		"healthy":   func(string, int64) error { return nil },
		"power cut": os.Truncate,
		"deleted":   func(log string, _ int64) error { return os.Remove(log) },
		"cut":       func(log string, acknowledged int64) error { return os.Truncate(log, acknowledged-20) },
		"deleted with the counter": func(log string, _ int64) error {
			return errors.Join(os.Remove(log), os.Remove(filepath.Dir(log)+"-syncs"))
		},
		"changed": func(log string, _ int64) error {
			content, err := os.ReadFile(log)
			content[30]++
			return errors.Join(err, os.WriteFile(log, content, 0o600))
		},
	} {
		t.Run(fault, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "catalog")
			c := open(t, dir)
			must(t, errors.Join(c.beginRecord(false), c.Close()))
			c = open(t, dir)
			must(t, errors.Join(c.SetUpload("plant/a", &Upload{Size: 1}), c.Sync()))
			logs, err := filepath.Glob(filepath.Join(dir, "*.log"))
			must(t, err)
			log := logs[len(logs)-1]
			info, err := os.Stat(log)
			must(t, err)
			must(t, errors.Join(c.SetUpload("plant/unacknowledged", &Upload{Size: 1}), c.db.Close()))
			must(t, damage(log, info.Size()))
			for range 2 {
				c = open(t, dir)
				if (c.Since() != "") != (fault == "healthy" || fault == "power cut") {
					t.Errorf("recorded since %q", c.Since())
				}
				must(t, c.Close())
			}
		})
	}
}
