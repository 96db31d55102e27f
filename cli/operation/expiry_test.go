package operation

import (
	"crypto/sha256"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"carbonledger/cli/internal/attachment"
	"carbonledger/tx"
)

func TestExpiry(t *testing.T) {
	now := time.UnixMilli(1_700_000_000_000)
	for s, want := range map[string]tx.Instant{"": 0, "2h": 1_700_007_200_000, "90s": 1_700_000_090_000, "2024-01-02T00:00:00+08:00": tx.Day(20240102).Start()} {
		if got, err := parseExpiry(s, now); err != nil || got != want {
			t.Errorf("%q is %d, %v; want %d", s, got, err, want)
		}
	}
	for _, s := range []string{"-2h", "0s", "2024-01-02", "1969-01-01T00:00:00Z", "soon"} {
		if got, err := parseExpiry(s, now); err == nil {
			t.Errorf("%q is taken for %d", s, got)
		}
	}
}

// TestSHA256Of: a table may be larger than memory.
func TestSHA256Of(t *testing.T) {
	const size = 64 << 20
	f, err := os.Create(filepath.Join(t.TempDir(), "table"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if err := f.Truncate(size); err != nil {
		t.Fatal(err)
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	sum, err := (attachment.Sources{}).Sum(f.Name())
	runtime.ReadMemStats(&after)
	if err != nil {
		t.Fatal(err)
	}
	if used := after.TotalAlloc - before.TotalAlloc; used > size/8 {
		t.Errorf("the SHA-256 of a file of %d bytes took %d bytes of memory", size, used)
	}
	if want := sha256.Sum256(make([]byte, size)); string(sum) != string(want[:]) {
		t.Errorf("the SHA-256 is %x, want %x", sum, want)
	}
}
