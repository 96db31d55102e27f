package audit_test

import (
	"crypto/ed25519"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"carbonledger/internal/voterchain"
	"carbonledger/node/audit"
	"carbonledger/tx/proof"
)

// TestReplacedKeysCannotExtendTheLog also covers a restart: each round has a new follower and a new audit.
func TestReplacedKeysCannotExtendTheLog(t *testing.T) {
	public := func(name string) voterchain.Key { return voterchain.Key(logKey(name).Public().(ed25519.PublicKey)) }
	set := func(size uint64, names ...string) voterchain.Set {
		s := voterchain.Set{Size: size, LogKey: public("log")}
		for _, name := range names {
			s.Voters = append(s.Voters, voterchain.Voter{Name: name, Key: public(name)})
		}
		return s
	}
	h, chain := long(t, 400), voterchain.Chain{set(1, "n1", "n2", "n3"), set(2, "n4", "n5", "n6")}
	message := chain.Messages(h.f.LogOrigin)[1]
	chain[1].Signatures = voterchain.Signatures{0: ed25519.Sign(logKey("n1"), message), 1: ed25519.Sign(logKey("n2"), message)}

	successors, size := h.upTo(t, 100)
	short := &history{f: h.f, entries: h.entries[:size]}
	must(t, os.WriteFile(filepath.Join(successors.Name(), proof.CheckpointPath), chain.Attach(short.checkpoint("n4", "n5")), 0o600))
	founders, _ := h.upTo(t, len(h.entries)-1)

	to, err := audit.NewDirectory(t.TempDir())
	must(t, err)
	dir := t.TempDir()
	for i, want := range []error{nil, audit.ErrNotCounted} {
		logs := []audit.Log{successors, founders}[i : i+1]
		if done, err := (&audit.Follower{Policy: policy(t), Logs: logs, To: to}).Round(t.Context()); !errors.Is(err, want) || done.Size != size {
			t.Errorf("backup, round %d: size %d, %v; want %d, %v", i, done.Size, err, size, want)
		}
		if _, err := audit.Run(t.Context(), logs, audit.Options{Founding: h.f, Policy: policy(t), Dir: dir}); !errors.Is(err, want) {
			t.Errorf("audit, round %d: %v, want %v", i, err, want)
		}
	}
}
