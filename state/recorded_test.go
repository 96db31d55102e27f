package state_test

import (
	"bytes"
	"compress/gzip"
	"encoding/gob"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/cockroachdb/datadriven"
	"github.com/cockroachdb/pebble/v2/vfs"
)

var freeze = flag.Bool("freeze", false, "write the files that pin the newest protocol version; run it on the release's commit")

// recordedLedger is a ledger as a release executed it. It holds signed blocks, not scripts, so that it does not
// change with the tests or with the editions and methodologies that they publish.
type recordedLedger struct {
	Name     string
	Founding tx.Founding
	Blocks   [][]byte
}

func blocksFile(version uint32) string {
	return fmt.Sprintf("testdata/version%d-blocks.gob.gz", version)
}
func hashesFile(version uint32) string { return fmt.Sprintf("testdata/version%d-hashes.txt", version) }

// TestGoldenVersions replays the blocks that each release from protocol version 2 on recorded for all data-driven
// tests, including their rejections, and for a random history. The files never change. TestGolden pins version 1.
func TestGoldenVersions(t *testing.T) {
	longtest.Sequential(t)
	for version := uint32(2); version <= lastReleasedVersion; version++ {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			if version < lastReleasedVersion {
				longtest.Slow(t)
			}
			packed, err := os.ReadFile(blocksFile(version))
			noError(t, err)
			unpacked, err := gzip.NewReader(bytes.NewReader(packed))
			noError(t, err)
			var ledgers []recordedLedger
			noError(t, gob.NewDecoder(unpacked).Decode(&ledgers))
			want := pinnedLines(t, hashesFile(version))
			if len(ledgers) != len(want) {
				t.Fatalf("version %d has %d ledgers and %d hashes", version, len(ledgers), len(want))
			}
			for i, l := range ledgers {
				if have := l.replay(t); have != want[i] {
					t.Errorf("protocol version %d has changed: make the change depend on a later version\nhave %s\nwant %s", version, have, want[i])
				}
			}
		})
	}
}

// replay returns the ledger's name, height and running hash.
func (r *recordedLedger) replay(t *testing.T) string {
	l := openAt(t, vfs.NewMem(), r.Founding, "recorded")
	defer closeLedger(t, l)
	_, err := l.Apply(entriesOf(r.Blocks))
	noError(t, err)
	return r.Name + " " + hashOf(l)
}

// TestFreeze writes the files that TestGoldenVersions and TestReleasedVersionTables read. It replaces none.
func TestFreeze(t *testing.T) {
	if !*freeze {
		t.Skip("needs -freeze")
	}
	const version = state.ProtocolVersion
	random, blocks := history(t, 2024, 200)
	random.f.ProtocolVersion = version
	ledgers := []recordedLedger{{"random", random.f, blocks}}
	files, err := filepath.Glob("testdata/rules/*.txt")
	noError(t, err)
	for _, path := range files {
		ledgers = append(ledgers, recordRules(t, path, version)...)
	}
	var hashes []string
	for _, l := range ledgers {
		hashes = append(hashes, l.replay(t))
	}
	var packed bytes.Buffer
	packer := gzip.NewWriter(&packed)
	noError(t, errors.Join(gob.NewEncoder(packer).Encode(ledgers), packer.Close()))
	for path, content := range map[string][]byte{
		blocksFile(version): packed.Bytes(),
		hashesFile(version): []byte(strings.Join(hashes, "\n") + "\n"),
		tablesFile(version): []byte(strings.Join(tables(version), "\n") + "\n"),
	} {
		f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
		noError(t, err)
		_, err = f.Write(content)
		noError(t, errors.Join(err, f.Close()))
	}
}

// recordRules runs a data-driven test on a protocol version, whichever the file names, and returns its ledgers.
// A ledger ends where it activates the next version.
func recordRules(t *testing.T, path string, version uint32) (ledgers []recordedLedger) {
	s := newScript(t)
	defer s.close()
	s.f.ProtocolVersion = version
	keep := func() {
		if len(s.entries) == 0 {
			return
		}
		l := recordedLedger{Name: fmt.Sprintf("%s#%d", filepath.Base(path), len(ledgers)+1), Founding: s.f}
		l.Founding.Parameters, l.Founding.Instruments = slices.Clone(s.f.Parameters), slices.Clone(s.f.Instruments)
		for _, e := range s.entries {
			l.Blocks = append(l.Blocks, e.Block)
		}
		ledgers = append(ledgers, l)
	}
	playRules(t, path, func(_ *testing.T, d *datadriven.TestData) string {
		switch {
		case d.Cmd == "found":
			keep()
			d.CmdArgs = slices.DeleteFunc(d.CmdArgs, func(a datadriven.CmdArg) bool { return a.Key == "version" || a.Key == "since" })
		case d.Cmd == "show", s.ledger != nil && s.ledger.Head().ProtocolVersion != version:
			return ""
		}
		return s.run(d)
	})
	keep()
	return ledgers
}

func pinnedLines(t *testing.T, path string) []string {
	text, err := os.ReadFile(path)
	noError(t, err)
	return strings.Split(strings.TrimSpace(string(text)), "\n")
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
