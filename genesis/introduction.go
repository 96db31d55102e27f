package genesis

import (
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"carbonledger/tx"
	"carbonledger/tx/durable"
)

// Introduction is a signed validator-set update. It lets a node find the current validators even if all those that it
// knows have been replaced. It is a chain of validator lists: a majority of the voters of each list signs the next list
// with their cosigning keys.
type Introduction struct {
	GenesisHash string             `toml:"genesis_hash" comment:"SHA-256 of the genesis document."`
	Steps       []IntroductionStep `toml:"steps" comment:"Each list is signed by a majority of the voters of the list before; the first by those of genesis."`

	domain tx.Domain
	lists  [][]tx.Validator
}

// IntroductionStep is one list of validators in an Introduction, with the signatures of the preceding list's voters.
type IntroductionStep struct {
	Validators []Validator             `toml:"validators"`
	Signatures []IntroductionSignature `toml:"signatures"`
}

// IntroductionSignature is the signature by which a validator of the preceding list endorses a new validator list. The
// signed bytes are those of tx.IntroduceMessage.
type IntroductionSignature struct {
	Validator string `toml:"validator"`
	Signature string `toml:"signature"`
}

const introductionHeader = `# An introduction to the validators of a carbonledger network, for a node whose
# own list is too old to reach them: "carbonledger node --introduce FILE". Check it
# with "carbonledger introduction check".

`

// NewIntroduction returns an empty validator-set update for the network whose genesis hash is d.
func NewIntroduction(d tx.Domain) *Introduction {
	return &Introduction{GenesisHash: d.String(), domain: d}
}

// ReadIntroduction reads the validator-set update at path. A validation error names the file, the line and the field.
// It does not verify the signatures: Current does.
func ReadIntroduction(path string) (*Introduction, error) {
	content, err := readFile(path)
	if err != nil {
		return nil, err
	}
	n := &Introduction{}
	if err := decodeTOML(content, n); err != nil {
		return nil, fmt.Errorf("genesis: %s:%w", path, err)
	}
	sum, err := hex.DecodeString(n.GenesisHash)
	if err != nil || len(sum) != len(n.domain) {
		return nil, fmt.Errorf("genesis: %s: genesis_hash: %q is not 64 hexadecimal digits", path, n.GenesisHash)
	}
	n.domain = tx.Domain(sum)
	for i, s := range n.Steps {
		// Names and keys recur from step to step, so each list gets its own builder.
		b := newBuilder(content)
		n.lists = append(n.lists, b.validators(fmt.Sprintf("steps[%d].validators", i), s.Validators))
		if b.problem != nil {
			return nil, fmt.Errorf("genesis: %s:%w", path, b.problem)
		}
	}
	return n, nil
}

// Add appends a step with the given validators and no signatures.
func (n *Introduction) Add(validators []tx.Validator) {
	n.Steps = append(n.Steps, IntroductionStep{Validators: writtenValidators(validators)})
	n.lists = append(n.lists, validators)
}

// List returns the validators of step i. The caller must not modify the result.
func (n *Introduction) List(i int) []tx.Validator { return n.lists[i] }

// Last returns the validators of the last step, or nil if there are no steps.
func (n *Introduction) Last() []tx.Validator {
	if len(n.lists) == 0 {
		return nil
	}
	return n.lists[len(n.lists)-1]
}

// Sign signs the last step's validator list with the named validator's cosigning key. It replaces any earlier signature
// of that validator on the step.
func (n *Introduction) Sign(validator string, cosign tx.PrivateKey) error {
	if len(n.Steps) == 0 {
		return errors.New("genesis: the introduction has no list to sign")
	}
	m, err := tx.IntroduceMessage(n.domain, n.Last())
	if err != nil {
		return err
	}
	signature, err := cosign.Sign(m)
	if err != nil {
		return err
	}
	s := &n.Steps[len(n.Steps)-1]
	s.Signatures = slices.DeleteFunc(s.Signatures, func(o IntroductionSignature) bool { return o.Validator == validator })
	s.Signatures = append(s.Signatures, IntroductionSignature{validator, hex.EncodeToString(signature)})
	return nil
}

// Write atomically writes the introduction to path as TOML.
func (n *Introduction) Write(path string) error {
	content, err := encodeTOML(introductionHeader, n)
	if err != nil {
		return fmt.Errorf("genesis: write the introduction: %w", err)
	}
	if err := durable.Replace(path, content, 0o644); err != nil {
		return fmt.Errorf("genesis: write the introduction: %w", err)
	}
	return nil
}

// Signers returns the names of the voters in trusted that have validly signed step i, and the number that makes a
// majority of trusted's voters.
func (n *Introduction) Signers(i int, trusted []tx.Validator) (signers []string, need int) {
	voters := 0
	for _, v := range trusted {
		if !v.Voter {
			continue
		}
		voters++
		for _, s := range n.Steps[i].Signatures {
			signature, err := hex.DecodeString(s.Signature)
			if err == nil && s.Validator == v.Name && !slices.Contains(signers, v.Name) && tx.VerifyIntroduction(n.domain, n.lists[i], v.CosignKey, signature) {
				signers = append(signers, v.Name)
			}
		}
	}
	return signers, voters/2 + 1
}

// Current verifies the chain of signatures, and returns the last step's validators. The chain starts at trusted, which
// is the validator set of the genesis document or of the node's own ledger. Steps before the first one that a majority
// of those voters signed are skipped. d is the expected genesis hash.
func (n *Introduction) Current(d tx.Domain, trusted []tx.Validator) ([]tx.Validator, error) {
	if n.domain != d {
		return nil, fmt.Errorf("genesis: the introduction is for genesis %s, not %s: use that of this network", n.domain, d)
	}
	reached := -1
	for i := range n.Steps {
		if signers, need := n.Signers(i, trusted); len(signers) >= need {
			trusted, reached = n.lists[i], i
		}
	}
	if reached < 0 || reached < len(n.Steps)-1 {
		i := reached + 1
		if i >= len(n.Steps) {
			return nil, errors.New("genesis: the introduction has no list")
		}
		signers, need := n.Signers(i, trusted)
		return nil, fmt.Errorf("genesis: list %d of the introduction is signed by %d of the %d trusted voters that are needed: %v; ask more of them to sign it (carbonledger introduction sign)", i+1, len(signers), need, signers)
	}
	return trusted, nil
}
