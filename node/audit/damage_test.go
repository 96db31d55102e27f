package audit_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/node/audit"
)

// TestChangedCopy: a file of a copy that was changed or is missing is named, whichever it is,
// and is not taken for a lie of the validators.
func TestChangedCopy(t *testing.T) {
	longtest.Slow(t)
	t.Setenv("TMPDIR", t.TempDir()) // a failed audit leaves its evidence there
	h := long(t, 700)
	log, _ := h.upTo(t, len(h.entries)-1)
	dir := string(log.(audit.Directory))
	stored, err := audit.NewDirectory(dir) // as a bucket is read
	must(t, err)
	files := 0
	must(t, filepath.WalkDir(filepath.Join(dir, "tile"), func(path string, e os.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		files++
		name, err := filepath.Rel(dir, path)
		must(t, err)
		whole, err := os.ReadFile(path)
		must(t, err)
		for _, from := range []audit.Log{log, stored} {
			changed := append([]byte(nil), whole...)
			changed[len(changed)/2] ^= 1
			must(t, os.WriteFile(path, changed, 0o600))
			var d *audit.Difference
			_, err = audit.Run(t.Context(), []audit.Log{from}, audit.Options{Founding: h.f, Policy: policy(t)})
			if !errors.As(err, &d) || !strings.Contains(err.Error(), filepath.ToSlash(name)+" of "+dir) {
				t.Errorf("%s was changed: %v", name, err)
			}
			must(t, os.Remove(path))
			_, err = audit.Run(t.Context(), []audit.Log{from}, audit.Options{Founding: h.f, Policy: policy(t)})
			if errors.As(err, &d) || err == nil || !strings.Contains(err.Error(), name) || !strings.Contains(err.Error(), "take it from another copy") {
				t.Errorf("%s is missing: %v", name, err)
			}
			must(t, os.WriteFile(path, whole, 0o600))
		}
		return nil
	}))
	if files < 7 {
		t.Errorf("the copy has only %d files", files)
	}
}
