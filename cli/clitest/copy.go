package clitest

import (
	"archive/tar"
	"bytes"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"carbonledger/internal/release"
)

// originals holds an original for each name that CopyOf was given.
var originals sync.Map

type original struct {
	directory []byte // a tar archive
	requests  [][][]byte
}

// CopyOf returns a copy of the network that build makes, with an empty read log. Once a network of this name has been
// built, a call only replays its requests. All copies have the same genesis document and keys.
func CopyOf(t *testing.T, name string, build func() *Solo) *Solo {
	t.Helper()
	kept, ok := originals.Load(name)
	if !ok {
		built := build()
		var directory bytes.Buffer
		archive := tar.NewWriter(&directory)
		must(t, archive.AddFS(os.DirFS(built.Dir)))
		must(t, archive.Close())
		kept, _ = originals.LoadOrStore(name, original{directory.Bytes(), built.requests})
	}
	dir := filepath.Join(t.TempDir(), "net")
	must(t, release.Unpack(bytes.NewReader(kept.(original).directory), dir))
	must(t, os.RemoveAll(filepath.Join(dir, "reads")))
	s := &Solo{T: t, Dir: dir, Genesis: filepath.Join(dir, "genesis.toml")}
	s.serve(true)
	for _, request := range kept.(original).requests {
		s.mustAccept(name, request)
	}
	return s
}
