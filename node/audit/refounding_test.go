package audit_test

import (
	"crypto/ed25519"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/node/audit"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/proof"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// TestBlockOfARefounding: it holds an accepted refounding and nothing else, as docs/format.md
// says. A validator that votes alone could write another one.
func TestBlockOfARefounding(t *testing.T) {
	h := &history{f: founding()}
	ledger, err := state.Open("ledger", h.f, tx.NewVerifier(h.f.Hash), state.Options{FS: vfs.NewMem()})
	must(t, err)
	defer func() { must(t, ledger.Close()) }()
	extend(t, ledger, [][]byte{h.sign(t, "bank", "d1", deposit(1))})
	_, err = ledger.Refound(2, "n2", ledger.Head().Time+1000, h.sign(t, "bank", "d2", deposit(1)))
	must(t, err)
	h.read(t, ledger)
	h.note = h.checkpoint("n1", "n2")
	var d *audit.Difference
	if _, err := run(t, h); !errors.As(err, &d) || d.Height != 2 || !strings.Contains(d.What, "block of a refounding") {
		t.Errorf("a deposit in the block of a refounding: %v", err)
	}
}

// TestArchiveBeyondTheKeptHistory: a copy with entries that a refounding dropped is named as that, whether it is longer
// or shorter than the new log. It is not called damaged, which would invite its removal. A continuous backup
// sets such entries aside.
func TestArchiveBeyondTheKeptHistory(t *testing.T) {
	const origin, day = "log.test/chain/2", tx.Day(20240102)
	h, other := long(t, 700), honest(t)
	log, size := h.upTo(t, 300)
	refounded := h.clone()
	refounded.f.LogOrigin, refounded.entries = origin, h.entries[:size]
	for _, name := range []string{proof.CheckpointPath, proof.KeptCheckpointPath(day)} {
		path := filepath.Join(log.Name(), name)
		must(t, os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, refounded.checkpoint("n1"), 0o600))
	}
	public := func(name string) ed25519.PublicKey { return logKey(name).Public().(ed25519.PublicKey) }
	voter := proof.CosignerVKey(proof.CosignerName(origin, "n1"), public("n1"))
	p, err := proof.ParsePolicy(proof.WritePolicy(proof.OriginVKey(origin, public("log")), []string{"n1"}, []string{voter}, 1))
	must(t, err)

	longer, _ := h.upTo(t, 600)
	shorter, _ := other.upTo(t, 50)
	for _, old := range []audit.Log{longer, shorter} {
		_, archiveErr := audit.Archive(t.Context(), []audit.Log{log}, audit.ArchiveOptions{Policy: p, Until: day, Dir: old.Name()})
		to, err := audit.NewDirectory(old.Name())
		must(t, err)
		_, followErr := (&audit.Follower{Policy: p, To: to, Logs: []audit.Log{log}}).Round(t.Context())
		refusals := []error{archiveErr}
		if old == longer { // the new log only repeats a part of the copy, so it includes no refounding
			refusals = append(refusals, followErr)
		} else {
			must(t, followErr)
		}
		for _, err := range refusals {
			if err == nil || !strings.Contains(err.Error(), "has more than the refounding kept") {
				t.Errorf("a copy beyond the kept history: %v", err)
			}
		}
	}
	kept, _ := h.upTo(t, 190)
	_, err = audit.Archive(t.Context(), []audit.Log{log}, audit.ArchiveOptions{Policy: p, Until: day, Dir: kept.Name()})
	must(t, err)
}

func TestRemedyForAPolicyOfAnotherLog(t *testing.T) {
	h := honest(t)
	public := func(name string) ed25519.PublicKey { return logKey(name).Public().(ed25519.PublicKey) }
	first := &tx.Refound{Number: 1, LogOrigin: h.f.LogOrigin + "/2"}
	for _, c := range []struct {
		origin    string
		given     *tx.Refound
		want, not string
	}{
		{h.f.LogOrigin + "/2", nil, "--refounding", "--policy"},
		{h.f.LogOrigin + "/3", first, "--refounding", "--policy"},
		{h.f.LogOrigin, first, "query policy", "--refounding"},
		{"another.test/chain", nil, "check --genesis and --policy", "--refounding"},
	} {
		// One of two is no majority, so the policy follows no recovery by itself.
		names, voters := []string{"n1", "n2"}, []string{}
		for _, name := range names {
			voters = append(voters, proof.CosignerVKey(proof.CosignerName(c.origin, name), public(name)))
		}
		p, err := proof.ParsePolicy(proof.WritePolicy(proof.OriginVKey(c.origin, public("log")), names, voters, 1))
		must(t, err)
		_, err = audit.Run(t.Context(), []audit.Log{h}, audit.Options{Founding: h.f, Policy: p, Dir: t.TempDir(), Refounding: c.given})
		if err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), c.not) {
			t.Errorf("a policy of %s: %v", c.origin, err)
		}
	}
}
