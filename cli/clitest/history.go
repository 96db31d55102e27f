package clitest

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"carbonledger/cli/localnet"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
	"carbonledger/tx/proof"
)

// Traded is a network on which a little happened in every table.
func Traded(t *testing.T) *Solo {
	t.Helper()
	return CopyOf(t, "traded", func() *Solo { return TradedWith(t) })
}

// TradedWith founds another such network, with further flags for "init".
func TradedWith(t *testing.T, flags ...string) *Solo {
	t.Helper()
	s := NewSolo(t, append(flags, "--parameter", "obligation.deadline.2023=2024-12-31")...)
	dir := t.TempDir()
	buy, sell := filepath.Join(dir, "buy.order"), filepath.Join(dir, "sell.order")
	report := TextFile(t, "report")
	s.Does("registry", "issue", "--stage", "final", "--to", "entity-1", "--instrument", "CEA22", "--tonnes", "10,000", "--document", "D1", "--table", report, "--cosign", localnet.PartyKeyPath(s.Dir, "region"), "--cosign", localnet.PartyKeyPath(s.Dir, "region-2"))
	s.Does("bank", "deposit", "--to", "entity-2", "--yuan", "500,000")
	for _, e := range [][2]string{{"entity-1", "5,000"}, {"entity-2", "100"}} {
		s.Does("verifier", "verification", "record", "--entity", e[0], "--year", "2023", "--tonnes", e[1], "--report", report)
		s.Does("region", "obligation", "set", "--entity", e[0], "--year", "2023", "--tonnes", e[1])
	}
	s.Does("entity-1", "holding", "move", "--instrument", "CEA22", "--tonnes", "2,000", "--to", "trading")
	s.Does("exchange", "day", "open", "2024-01-02")
	s.Does("timekeeper", "clock", "set", "2024-01-02T09:30:00+08:00")
	for file, side := range map[string][]string{buy: {"entity-2", "buy"}, sell: {"entity-1", "sell"}} {
		MustRun(t, s.As(side[0], "order", "sign", "--side", side[1], "--instrument", "CEA22", "--tonnes", "2,000", "--limit", "80", "--day", "2024-01-02", "--reference", "O-1", "--out", file, "--yes")...)
	}
	s.Does("exchange", "order", "register", buy)
	s.Does("exchange", "order", "register", sell)
	s.Does("exchange", "trade", "record", "--instrument", "CEA22", "--price", "80.00", "--tonnes", "1,500", "--buy", "entity-2/O-1", "--sell", "entity-1/O-1")
	s.Does("exchange", "day", "close", "2024-01-02")
	s.Does("exchange", "day", "state", "2024-01-02", "--trades", "1", "--tonnes", "1,500", "--yuan", "120,000", "--tradable", "CEA22=2,000", "--tradable", "CEA23=0")
	s.Does("bank", "day", "state", "2024-01-02", "--money", "500,000")
	s.Does("registry", "day", "reconcile", "2024-01-02")
	s.Does("entity-1", "surrender", "--instrument", "CEA22", "--tonnes", "5,000", "--year", "2023", "--application", "S-1")
	s.Does("region", "application", "decide", "entity-1/S-1", "--approve")
	s.Does("ccer-registry", "ccer", "register", "B-1", "--project", "Wind", "--to", "entity-2", "--tonnes", "50", "--document", "R-1")
	s.Does("entity-2", "offset", "apply", "--batch", "B-1", "--tonnes", "5", "--year", "2023", "--application", "O-1")
	s.Does("region", "application", "decide", "entity-2/O-1", "--approve")
	s.Does("court", "freeze", "F-1", "--holder", "entity-1", "--instrument", "CEA22", "--tonnes", "100")
	s.Does("entity-1", "pledge", "create", "P-1", "--pledgee", "bank", "--instrument", "CEA22", "--tonnes", "200", "--condition", "loan")
	s.Does("entity-1", "cancel", "--instrument", "CEA22", "--tonnes", "10", "--purpose", "A meeting", "--application", "V-1")
	s.Does("registry", "application", "decide", "entity-1/V-1", "--approve")
	s.Does("region", "deduction", "record", "--entity", "entity-1", "--year", "2023", "--document", "X", "--prepare")
	return s
}

// Publish writes the ledger's log as files, signed as its one validator would.
func (s *Solo) Publish() (dir string) {
	s.T.Helper()
	dir = s.T.TempDir()
	v, err := s.Ledger.View()
	must(s.T, err)
	defer v.Close()
	c := proof.Checkpoint{Origin: "carbonledger.test/script-test", Size: v.LogSize()}
	c.Root, err = proof.Root(c.Size, v.Nodes)
	must(s.T, err)
	s.sign(dir, c)
	for _, t := range proof.TilesOf(0, c.Size) {
		b, err := v.Tile(t)
		path := filepath.Join(dir, filepath.FromSlash(t.Path()))
		must(s.T, errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, b, 0o600)))
	}
	return dir
}

// readBundle reads the log of a copy, which must fit one entry bundle.
func readBundle(t *testing.T, dir string) (path string, entries [][]byte) {
	t.Helper()
	bundles, err := filepath.Glob(filepath.Join(dir, "tile", "entries", "*", "*"))
	if err != nil || len(bundles) != 1 {
		t.Fatalf("%v %v", bundles, err)
	}
	raw, err := os.ReadFile(bundles[0])
	must(t, err)
	var width int
	_, err = fmt.Sscan(filepath.Base(bundles[0]), &width)
	must(t, err)
	entries, err = proof.SplitBundle(raw, width)
	must(t, err)
	return bundles[0], entries
}

// Lie changes the last entry of a copy, and signs that history.
func (s *Solo) Lie(dir string, change func(*tx.OutcomeRecord)) {
	s.T.Helper()
	path, entries := readBundle(s.T, dir)
	last, err := tx.DecodeRecord(entries[len(entries)-1])
	must(s.T, err)
	change(last)
	entries[len(entries)-1], err = last.Marshal()
	must(s.T, err)
	tree := proof.NewTree()
	var bundle, leaves []byte
	for _, e := range entries {
		leaf := proof.LeafHash(e)
		tree.Append(leaf, func(uint, uint64, proof.Hash) {})
		bundle, leaves = proof.AppendEntry(bundle, e), append(leaves, leaf[:]...)
	}
	must(s.T, os.WriteFile(filepath.Join(dir, proof.Tile{Width: len(entries)}.Path()), leaves, 0o600))
	must(s.T, os.WriteFile(path, bundle, 0o600))
	s.sign(dir, proof.Checkpoint{Origin: "carbonledger.test/script-test", Size: tree.Size(), Root: tree.Root()})
}

// sign writes a checkpoint as the network's one validator does.
func (s *Solo) sign(dir string, c proof.Checkpoint) {
	s.T.Helper()
	read := func(name string) ed25519.PrivateKey {
		k, err := keyfile.Read(filepath.Join(s.Dir, "nodes", "wuhan-1", name), "")
		must(s.T, err)
		return ed25519.NewKeyFromSeed(k.Secret())
	}
	own, err := c.SignOrigin(read("origin.key"))
	line, err2 := c.Cosign(proof.CosignerName(c.Origin, "wuhan-1"), read("cosign.key"), 1_700_000_000)
	must(s.T, errors.Join(err, err2, os.WriteFile(filepath.Join(dir, proof.CheckpointPath), c.Note(own, line), 0o600)))
}

// LastReceipt is a file with the receipt of the last entry of a copy.
func LastReceipt(t *testing.T, dir string) string {
	t.Helper()
	all := Receipts(t, dir)
	return all[len(all)-1]
}

// Receipts are files with those of all entries of a copy.
func Receipts(t *testing.T, dir string) (all []string) {
	t.Helper()
	_, entries := readBundle(t, dir)
	note, err := os.ReadFile(filepath.Join(dir, proof.CheckpointPath))
	must(t, err)
	leaves := func(level uint, first uint64, count int) (all []proof.Hash, err error) {
		for _, e := range entries[first : first+uint64(count)] {
			all = append(all, proof.LeafHash(e))
		}
		return all, nil
	}
	for i, entry := range entries {
		path, err := proof.Inclusion(uint64(i), uint64(len(entries)), leaves)
		r := proof.Receipt{Index: uint64(i), Path: path, Checkpoint: note, Record: entry}
		file := filepath.Join(t.TempDir(), "r.tlog-proof")
		must(t, errors.Join(err, os.WriteFile(file, r.Encode(), 0o600)))
		all = append(all, file)
	}
	return all
}
