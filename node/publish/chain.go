package publish

import (
	"crypto"
	"crypto/ed25519"
	"io"

	"carbonledger/internal/policytext"
	"carbonledger/internal/voterchain"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// keeper knows the history of the voters and of the log key, and which of a validator's keys are in force.
type keeper interface {
	Chain() voterchain.Chain
	Signing() bool
	CosignSigner() crypto.Signer
	LogSigner() crypto.Signer
}

// recoveryKeeper has the proofs of forced recoveries. Config has released keeper, which therefore cannot gain methods.
type recoveryKeeper interface {
	Links() voterchain.Links
	Attested(published uint64) voterchain.SignerHistory
}

// chain returns the voter sets up to a view or beyond. Without a keeper, today's voters count for all sizes.
func (p *Publisher) chain(v *state.View) (voterchain.Chain, error) {
	if p.c.Keeper != nil {
		return p.c.Keeper.Chain(), nil
	}
	validators, err := v.Validators()
	period := voterchain.Period{Size: 1, Validators: validators}
	copy(period.LogKey[:], p.c.LogKey)
	return voterchain.Chain{period.Set()}, err
}

// open verifies a checkpoint against the voters of its time.
func (p *Publisher) open(v *state.View, signed []byte) (c proof.Checkpoint, cosigned []proof.Cosignature, by voterchain.Set, err error) {
	policy, chain, err := p.policy(v)
	if err != nil {
		return c, nil, by, err
	}
	c, cosigned, err = policy.Open(signed)
	return c, cosigned, chain.At(c.Size), err
}

// policy accepts the checkpoints of all validator sets that the ledger has had.
func (p *Publisher) policy(v *state.View) (*proof.Policy, voterchain.Chain, error) {
	chain, err := p.chain(v)
	if err != nil {
		return nil, nil, err
	}
	policy, err := proof.ParsePolicy(policytext.Of(p.c.Origin, chain))
	return policy, chain, err
}

// sign adds the log's own signature: the one place that does, and only over
// cosignatures of more than half of the voters.
func (p *Publisher) sign(v *state.View, c proof.Checkpoint, lines [][]byte) ([]byte, error) {
	key := p.c.originSigner()
	if key == nil {
		return nil, errNoKey
	}
	own, err := c.SignOriginWith(key)
	if err != nil {
		return nil, err
	}
	signed := c.Note(append([][]byte{own}, lines...)...)
	chain, err := p.chain(v)
	if err != nil {
		return nil, err
	}
	// A receipt carries no later set, so a change during this round must not help the checkpoint to count.
	policy, err := proof.ParsePolicy(policytext.Of(p.c.Origin, voterchain.Chain{chain.At(c.Size)}))
	if err != nil {
		return nil, err
	}
	if _, _, err := policy.Open(signed); err != nil {
		return nil, err
	}
	return signed, nil
}

// PolicyText is the policy for a log (c2sp.org/tlog-policy): its key, and more
// than half of its voters.
func PolicyText(origin string, key ed25519.PublicKey, validators []tx.Validator) string {
	var voters []voterchain.Voter
	for i := range validators { // in the given order
		voters = append(voters, voterchain.VotersOf(validators[i:i+1])...)
	}
	return policytext.Majority(origin, key, voters)
}

// withChain attaches the chain when a checkpoint is read, so that one from before a late signature gets it too.
func (p *Publisher) withChain(signed []byte) []byte {
	c, err := policytext.Claimed(signed)
	if p.c.Keeper == nil || err != nil || c.Origin != p.c.Origin {
		return signed
	}
	if k, ok := p.c.Keeper.(recoveryKeeper); ok {
		signed = k.Links().Attach(signed)
	}
	return p.c.Keeper.Chain().Until(c.Size).Attach(signed)
}

// listedKey signs with whichever cosigning key the ledger lists at the time.
type listedKey struct{ keeper }

func (k listedKey) Public() crypto.PublicKey { return k.CosignSigner().Public() }

func (k listedKey) Sign(random io.Reader, message []byte, o crypto.SignerOpts) ([]byte, error) {
	return k.CosignSigner().Sign(random, message, o)
}
