package snapshots

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"

	"github.com/hashicorp/raft"
)

// manifestFile names the file in a snapshot's directory that holds its manifest: a line of JSON, and a line with that
// line's checksum. Earlier releases neither write nor read it.
const manifestFile = "manifest"

// maxHead is the maximum size in bytes of the header line that a manifest copies from a received snapshot.
const maxHead = 64 << 10

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// manifest lists the checksums of a snapshot's files. It also holds copies of the label (Raft's metadata) and of the
// header line, because a node cannot start without those two.
type manifest struct {
	Label raft.SnapshotMeta `json:"label"`
	Head  []byte            `json:"head"`
	// Sums holds the CRC-32C of each of the snapshot's other files, by slash-separated path. It is nil if the snapshot
	// has no readable manifest file.
	Sums map[string]uint32 `json:"sums"`

	// damaged is set, under the store's lock, once Scrub has found the snapshot corrupt.
	damaged bool
}

// label returns a deep copy of the snapshot's Raft metadata, which the caller may change.
func (m *manifest) label() *raft.SnapshotMeta {
	label := m.Label
	label.Configuration = label.Configuration.Clone()
	return &label
}

func withChecksum(line []byte) []byte {
	return fmt.Appendf(nil, "%s\n%08x\n", line, crc32.Checksum(line, castagnoli))
}

func (k *Sink) writeManifest() error {
	k.manifest.Label = k.Meta
	line, err := json.Marshal(&k.manifest)
	if err != nil {
		return err
	}
	return writeFile(context.Background(), k.store.fs, k.store.fs.PathJoin(k.dir, manifestFile), bytes.NewReader(withChecksum(line)))
}

func (s *Store) readManifest(id string) (*manifest, error) {
	b, err := readFile(s.fs, s.fs.PathJoin(s.dir, id, manifestFile))
	if err != nil {
		return nil, err
	}
	line, _, _ := bytes.Cut(b, []byte("\n"))
	if !bytes.Equal(b, withChecksum(line)) {
		return nil, errChecksum
	}
	m := new(manifest)
	return m, json.Unmarshal(line, m)
}

// labelFromID returns the Raft metadata that a snapshot's ID (TERM-INDEX-NUMBER) implies: version, ID, term and index.
func labelFromID(id string) (label raft.SnapshotMeta) {
	label.Version, label.ID = 1, id
	_, _ = fmt.Sscanf(id, "%d-%d-", &label.Term, &label.Index) // isID has matched
	return label
}

// describe returns a snapshot's manifest. If the manifest file is unreadable, the result has only the Raft metadata
// from the label file. The result is cached, so that later damage to those files does not affect a running node. The
// caller must hold s.mu.
func (s *Store) describe(id string) (*manifest, error) {
	if m := s.known[id]; m != nil {
		return m, nil
	}
	m, err := s.readManifest(id)
	if err != nil {
		m = new(manifest)
		if m.Label, err = s.readLabel(id); err != nil {
			return nil, err
		}
	}
	m.Label.ID = id
	s.known[id] = m
	return m, nil
}

// readLabel returns a snapshot's Raft metadata from its label file. That file has no checksum, so the term and the
// index are taken from the ID instead.
func (s *Store) readLabel(id string) (raft.SnapshotMeta, error) {
	var stored raft.SnapshotMeta
	label := labelFromID(id)
	path := s.fs.PathJoin(s.dir, id, labelFile)
	b, err := readFile(s.fs, path)
	if err == nil {
		err = json.Unmarshal(b, &stored)
	}
	if err == nil && (len(stored.Configuration.Servers) == 0 || stored.ConfigurationIndex == 0 || stored.ConfigurationIndex > label.Index) {
		err = errors.New("it has no valid list of voters")
	}
	if err != nil {
		return label, fmt.Errorf("snapshots: cannot read %s, or a copy in the manifest beside it: %w: copy it from a peer with the same snapshot, or rejoin "+
			"as a new validator with an empty data directory (\"carbonledger init node\")", path, err)
	}
	label.Configuration, label.ConfigurationIndex, label.Size = stored.Configuration, stored.ConfigurationIndex, stored.Size
	return label, nil
}
