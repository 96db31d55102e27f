package audit_test

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"testing"

	"carbonledger/internal/doublesign"
	"carbonledger/node/audit"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// branch is a history of deposits of an amount, cosigned by these validators.
func branch(t *testing.T, count int, amount int64, by ...string) *history {
	t.Helper()
	h := &history{f: founding()}
	ledger, err := state.Open("ledger", h.f, tx.NewVerifier(h.f.Hash), state.Options{FS: vfs.NewMem()})
	must(t, err)
	for _, reference := range []string{"a", "b", "c"}[:count] {
		extend(t, ledger, [][]byte{h.sign(t, "bank", reference, deposit(amount))})
	}
	h.read(t, ledger)
	must(t, ledger.Close())
	h.note = h.checkpoint(by...)
	return h
}

func TestForkNamesWhoCosignedBoth(t *testing.T) {
	run := func(o audit.Options, logs ...audit.Log) error {
		o.Founding = founding()
		o.Policy = policy(t)
		o.Store.FS = vfs.NewMem()
		o.Dir = cmp.Or(o.Dir, t.TempDir())
		_, err := audit.Run(t.Context(), logs, o)
		return err
	}
	first, second := branch(t, 1, 1, "n1", "n2"), branch(t, 2, 2, "n2", "n3")
	kept, resumed, other := t.TempDir(), t.TempDir(), t.TempDir()
	must(t, run(audit.Options{Save: kept, Dir: resumed}, first), run(audit.Options{Save: other}, second))
	copied := audit.Directory(other)
	to, err := audit.NewDirectory(kept)
	must(t, err)
	_, backup := (&audit.Follower{Policy: policy(t), Logs: []audit.Log{copied}, To: to}).Round(t.Context())
	cases := map[string]error{
		"two logs": run(audit.Options{}, first, second),
		"--known":  run(audit.Options{Known: []audit.Known{{Name: "a receipt", Checkpoint: first.note}}}, copied),
		"--dir":    run(audit.Options{Dir: resumed}, copied),
		"--save":   run(audit.Options{Save: kept}, second),
		"backup":   backup,
	}
	for name, err := range cases {
		if got, _ := errors.AsType[doublesign.Signers](err); !slices.Equal(got, []string{"n2"}) {
			t.Errorf("%s: %v", name, err)
		}
	}
	// The entries are those of neither checkpoint, so nothing shows that the two conflict.
	mixed := branch(t, 2, 1, "n1", "n2")
	mixed.note = second.note
	err = run(audit.Options{}, branch(t, 1, 2, "n1", "n2"), mixed)
	if got, _ := errors.AsType[doublesign.Signers](err); err == nil || len(got) > 0 {
		t.Errorf("two checkpoints of one history: %v", err)
	}
}

// accusing is a validator's log that serves proofs of double signing.
type accusing struct {
	*history
	proofs []byte
}

func (l accusing) Get(ctx context.Context, path string) ([]byte, error) {
	if path == doublesign.Path {
		return l.proofs, nil
	}
	return l.history.Get(ctx, path)
}

func TestAuditVerifiesProofsOfDoubleSigning(t *testing.T) {
	signed := func(signer, claimed string, height uint64) doublesign.Proof {
		k := key("node/" + signer)
		attest := func(hash byte) (a tx.Attestation) {
			a = tx.Attestation{Validator: claimed, Height: height, Hash: bytes.Repeat([]byte{hash}, 32)}
			signature, err := k.Sign(tx.AttestMessage(founding().Hash, &a))
			must(t, err)
			a.Signature = signature
			return a
		}
		return doublesign.Proof{NodeKey: k.Public().Key, First: attest(1), Second: attest(2)}
	}
	forged := signed("n3", "n3", 5)
	forged.Second.Hash[0]++
	proofs, err := json.Marshal([]doublesign.Proof{forged, signed("stranger", "n3", 6), signed("n2", "n1", 7)})
	must(t, err)
	h, fork := branch(t, 1, 1, "n1", "n2"), branch(t, 1, 2, "n2", "n3")
	for name, c := range map[string]struct {
		logs     []audit.Log
		recovery *tx.Refound
		passes   bool
		named    int
	}{
		"none":       {logs: []audit.Log{h, accusing{h, []byte("<html>")}}, passes: true},
		"in two":     {logs: []audit.Log{h, accusing{h, proofs}, accusing{h, proofs}}, passes: true, named: 1},
		"and a fork": {logs: []audit.Log{h, accusing{fork, proofs}}, named: 1},
		"before the audit has reached a recovery": {
			logs: []audit.Log{accusing{h, proofs}}, recovery: &tx.Refound{Number: 1, LogOrigin: h.f.LogOrigin},
		},
	} {
		o := audit.Options{Founding: h.f, Policy: policy(t), Refounding: c.recovery, Dir: t.TempDir()}
		o.Store.FS = vfs.NewMem()
		r, err := audit.Run(t.Context(), c.logs, o)
		if (err == nil) != c.passes || len(r.DoubleSigning) != c.named {
			t.Fatalf("%s: %+v, %v", name, r.DoubleSigning, err)
		}
		for _, d := range r.DoubleSigning {
			if d.Validator != "n2" || d.Height != 7 {
				t.Errorf("%s: %+v", name, d)
			}
		}
	}
}
