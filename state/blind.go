package state

import (
	"carbonledger/internal/digest"
	"carbonledger/state/rule"
	"carbonledger/tx/proof"
)

// Blinding a state root needs a secret that all replicas share, and the ledger has no randomness. It takes the secret
// from its users: every transaction has a random salt, which only its signers and the readers of the whole log know.
// See docs/adr/026-blinded-state-roots.md.

// blindedSince is the first protocol version whose state roots are blinded.
const blindedSince = 2

const (
	rangeSeed       byte = 0x3e
	rangeRootSecret byte = 0x3f
)

var blindRecords = []rule.Record{
	{Range: rangeSeed, Name: "blinding seed", Value: "hash over the salts of all transactions since version 2"},
	{Range: rangeRootSecret, Name: "secret of a state root", Key: "height", Value: "32 bytes"},
}

const (
	seedTag       = "carbonledger/seed\x00"
	rootSecretTag = "carbonledger/root-secret\x00"
)

// mixSalt hashes the salt of a recorded transaction into the seed from which state roots are blinded.
func mixSalt(x *rule.Tx, salt []byte) {
	if x.Version < blindedSince {
		return
	}
	c := x.At(append(x.Key(), rangeSeed))
	var room [128]byte
	seed := digest.Sum(append(append(append(room[:0], seedTag...), c.Value...), salt...))
	x.Set(c, append(x.Room(len(seed))[:0], seed[:]...))
}

// blind returns the blinded state tree whose root this block publishes, and stores the blinding secret. Before
// blindedSince it returns plain. The secret is derived from the whole state as well as from the seed, because just
// after an upgrade one party may have sent every transaction whose salt is in the seed.
func blind(x *rule.Tx, plain *proof.StateTree) *proof.StateTree {
	if x.Version < blindedSince {
		return plain
	}
	leaves := plain.Digest()
	b := append(rule.AppendNumbers([]byte(rootSecretTag), int64(x.Height)), leaves[:]...)
	secret := digest.Sum(append(b, x.At(append(x.Key(), rangeSeed)).Value...))
	x.Set(x.At(rule.HeightKey(rangeRootSecret, x.Height)), secret[:])
	return plain.Blind(secret)
}

// blinded returns the state tree as the block at p's height published it: blinded if that block stored a secret, and
// otherwise plain.
func (p *Past) blinded(plain *proof.StateTree) (*proof.StateTree, error) {
	secret, err := getFrom(p.store, rule.HeightKey(rangeRootSecret, p.height))
	if err != nil || secret == nil {
		return plain, err
	}
	var s proof.Hash
	copy(s[:], secret) // a damaged secret gives another root, which the caller reports
	return plain.Blind(s), nil
}
