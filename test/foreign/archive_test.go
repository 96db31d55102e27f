//go:build foreign

package foreign

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"carbonledger/test/process"
)

// TestFsckOnArchive: Tessera's fsck reads an archive, as files and from a plain web
// server, and a validator that has dropped what the archive holds.
func TestFsckOnArchive(t *testing.T) {
	l := startLive(t, process.Options{Sites: process.ThreeSites(), InitFlags: scriptClock("--start", "2024-01-02T09:00:00+08:00")})
	l.Does("exchange", "day", "open", "2024-01-02")
	l.deposits(2600)
	l.Does("exchange", "day", "close", "2024-01-02")
	l.publish(1)
	dir := filepath.Join(t.TempDir(), "archive")
	process.Until(t, "the day's checkpoint can be archived", func() error {
		return l.CLI.Run("archive", logURL(l.Validators[0]), dir, "--until", "2024-01-02", "--policy", l.Path("policy.txt"), "--token-file", l.Path("keys/auditor.token")).Err()
	})
	if err := l.fsck("file://" + dir); err != nil {
		t.Errorf("the archive's files: %v", err)
	}
	web := httptest.NewServer(http.FileServer(http.Dir(dir)))
	defer web.Close()
	if err := l.fsck(web.URL); err != nil {
		t.Errorf("the archive on a web server: %v", err)
	}

	v := l.Validators[2]
	l.Stop(v)
	l.startWithArchive(v, web.URL)
	if err := l.fsck(logURL(v)); err != nil {
		t.Errorf("a validator that sends to the archive: %v", err)
	}

	// fsck sees through the redirect: what is wrong in the archive is wrong there.
	file := filepath.Join(dir, "tile", "entries", "001")
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	b[len(b)/2] ^= 1
	writeToolFile(t, file, b)
	for _, url := range []string{"file://" + dir, web.URL, logURL(v)} {
		if err := l.fsck(url); err == nil {
			t.Errorf("%s passes with a changed byte", url)
		}
	}
}

// startWithArchive returns when the validator has dropped the entries that an archive holds, and publishes again.
func (l live) startWithArchive(v *process.Validator, archive string) {
	l.T.Helper()
	v.Flags = []string{"--archive", archive}
	l.Start(v)
	l.awaitStatusText("entries from 512, older ones at "+archive, v)
	l.AwaitCheckpoint(v)
}
