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

// manifestFile is a line of JSON and a line with its checksum. Earlier releases neither write nor read it.
const manifestFile = "manifest"

// maxHead bounds the first line that a manifest copies.
const maxHead = 64 << 10

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// manifest describes a snapshot. It repeats the label and the first line, because a node cannot start without them.
type manifest struct {
	Label raft.SnapshotMeta `json:"label"`
	Head  []byte            `json:"head"`
	// Sums are the CRC-32C of the other files, by their slash-separated paths. They are nil if there is no manifest.
	Sums map[string]uint32 `json:"sums"`

	// damaged is set, under the store's lock, once Scrub has failed.
	damaged bool
}

// label returns a copy, which the caller may change.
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

// labelFromID is the part of a label that follows from a snapshot's name.
func labelFromID(id string) (label raft.SnapshotMeta) {
	label.Version, label.ID = 1, id
	_, _ = fmt.Sscanf(id, "%d-%d-", &label.Term, &label.Index) // isID has matched
	return label
}

// describe returns a snapshot's manifest, or else one that has only the label. It is kept in memory, so that damage
// does not reach a running node. Callers hold the lock.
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

// readLabel takes from the label file, which has no checksum, only what the name does not tell.
func (s *Store) readLabel(id string) (raft.SnapshotMeta, error) {
	var stored raft.SnapshotMeta
	label, path := labelFromID(id), s.fs.PathJoin(s.dir, id, labelFile)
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
