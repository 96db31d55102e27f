package snapshots

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
)

// received stores a snapshot as Raft does with one from a leader.
func received(t *testing.T) (*Store, raft.SnapshotMeta) {
	s, err := Open(vfs.NewMem(), "snapshots")
	must(t, err)
	sink, err := s.Create(1, 9, 1, raft.Configuration{Servers: []raft.Server{{ID: "a#1", Address: "a"}}}, 1, nil)
	must(t, err)
	_, err = io.WriteString(sink, "head\ncontent")
	must(t, err, sink.Close(), s.Scrub(t.Context()))
	return s, sink.(*Sink).Meta
}

// A flipped bit in any file is detected, and the Raft metadata is still correct at the next start.
func TestScrubFindsEveryFlip(t *testing.T) {
	s, label := received(t)
	for _, name := range []string{labelFile, manifestFile, packedFile} {
		path := "snapshots/" + label.ID + "/" + name
		sound, err := readFile(s.fs, path)
		must(t, err)
		for i := range sound {
			flipped := bytes.Clone(sound)
			flipped[i] ^= 1 << (i % 8)
			must(t, writeFile(t.Context(), s.fs, path, bytes.NewReader(flipped)))
			s, err = Open(s.fs, "snapshots")
			must(t, err)
			if all, err := s.List(); err != nil || !reflect.DeepEqual(*all[0], label) {
				t.Fatalf("byte %d of %s: %v, %v", i, name, all, err)
			}
			if err := s.Scrub(t.Context()); !strings.Contains(fmt.Sprint(err), path+" is damaged") {
				t.Fatalf("byte %d of %s: %v", i, name, err)
			}
		}
		must(t, writeFile(t.Context(), s.fs, path, bytes.NewReader(sound)))
	}
}

func TestSnapshotOfEarlierRelease(t *testing.T) {
	s, label := received(t)
	dir := "snapshots/" + label.ID + "/"
	must(t, s.fs.Remove(dir+manifestFile))
	s, err := Open(s.fs, "snapshots")
	must(t, err)
	_, r, err := s.Open(label.ID)
	must(t, err)
	content, err := io.ReadAll(r)
	must(t, err, r.Close())
	if err := s.Scrub(t.Context()); !errors.Is(err, ErrNoChecksums) || string(content) != "head\ncontent" {
		t.Errorf("%q, %v", content, err)
	}
	must(t, writeFile(t.Context(), s.fs, dir+labelFile, strings.NewReader("{}")))
	s, err = Open(s.fs, "snapshots")
	must(t, err)
	if _, err := s.List(); !strings.Contains(fmt.Sprint(err), dir+labelFile) {
		t.Errorf("without any label: %v", err)
	}
	take(t, s, 10, "x")
	must(t, s.Scrub(t.Context()))
}

func TestVanishedSnapshot(t *testing.T) {
	s, _ := received(t)
	must(t, s.fs.RemoveAll("snapshots"))
	if s.Scrub(t.Context()) == nil {
		t.Error("the scrub finds nothing")
	}
	take(t, s, 9, "x")
	must(t, s.Scrub(t.Context()))
}

// On an idle ledger every replacement ends with the same entry.
func TestReplacementIsNewest(t *testing.T) {
	s, _ := received(t)
	for range 2 * kept {
		id := take(t, s, 9, "x")
		if all, err := s.List(); err != nil || all[0].ID != id {
			t.Fatalf("after %s: %v, %v", id, all, err)
		}
	}
}
