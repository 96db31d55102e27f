package catalog

import (
	"errors"
	"testing"

	"carbonledger/node/api/filedata"

	"github.com/cockroachdb/pebble/v2"
)

// The catalog of release 0e068f1e has a position and no Record. Its uploads are complete.
func TestCatalogOfAnEarlierReleaseKeepsItsRecord(t *testing.T) {
	for _, released := range []bool{true, false} {
		dir := t.TempDir()
		c, err := Open(dir)
		if err != nil {
			t.Fatal(err)
		}
		err = errors.Join(c.Append(&filedata.ScanFilesResponse{Next: 5}), put(c.db, named+"plant/hash", true))
		if released {
			err = errors.Join(err, c.db.Delete([]byte(keyRecord), pebble.Sync))
		}
		if err := errors.Join(err, c.Close()); err != nil {
			t.Fatal(err)
		}
		if c, err = Open(dir); err != nil {
			t.Fatal(err)
		}
		err = c.beginRecord()
		if err != nil || c.Unknown("plant/hash") == released || c.Unknown("plant/later") {
			t.Errorf("released %t: %+v, %v", released, c.Totals(), err)
		}
		if err := c.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
