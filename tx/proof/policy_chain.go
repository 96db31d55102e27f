package proof

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"carbonledger/internal/voterchain"

	"golang.org/x/mod/sumdb/note"
)

// succession holds the state with which a policy follows signed changes of the validator set. It is zero for a policy
// that does not follow changes.
type succession struct {
	// group is the name of the policy's group that consists of all its validators and requires a majority of them.
	group string
	// own is the validator set that the policy's text lists.
	own voterchain.Set
	// chain is the known history of validator sets, of which chain[first:] is trusted. It is empty until the policy's
	// text or a checkpoint supplies one.
	chain voterchain.Chain
	first int
}

// readSuccession sets p.follows if the policy requires exactly a simple majority of its validators. A majority signs
// each validator change, so following changes would weaken a stricter policy. history holds the values of the policy's
// validator-chain comments.
func (p *Policy) readSuccession(history []string) (err error) {
	own, members := voterchain.Set{LogKey: p.logKey}, []string(nil)
	for name, v := range p.witnesses {
		validator, ours := strings.CutPrefix(v.Name(), p.Origin()+"/")
		if !ours {
			continue
		}
		key := []byte(p.witnessKeys[name])
		if len(key) != len(voterchain.Key{}) {
			return nil
		}
		own.Voters, members = append(own.Voters, voterchain.Voter{Name: validator, Key: voterchain.Key(key)}), append(members, name)
	}
	slices.Sort(members)
	slices.SortFunc(own.Voters, func(a, b voterchain.Voter) int { return strings.Compare(a.Name, b.Name) })
	for _, rule := range p.Rules() {
		slices.Sort(rule.Members)
		if _, isGroup := p.groups[rule.Name]; isGroup && rule.Need == own.Majority() && slices.Equal(rule.Members, members) {
			p.follows = succession{group: rule.Name, own: own}
		}
	}
	if p.follows.group == "" || len(history) == 0 {
		return nil
	}
	p.follows.chain, err = voterchain.DecodeText(history[0])
	if err != nil || len(history) > 1 || !p.follows.chain.Last().SameKeys(own) {
		return errors.New(`proof: the policy's validator-chain line is damaged or does not end with its validators: ` +
			`delete the line, or get the policy again with "carbonledger query policy"`)
	}
	return nil
}

// Pinned returns a copy of the policy that accepts only the keys in its own log and witness lines, and follows neither
// validator changes nor forced recoveries.
func (p *Policy) Pinned() *Policy {
	pinned := *p
	pinned.follows, pinned.lineage.ended = succession{}, nil
	return &pinned
}

// Updated returns a policy that also knows the signed validator changes that a checkpoint carries. The new policy
// rejects what replaced validators sign beyond the end of their period. If the checkpoint follows a forced recovery,
// the result is the policy of the new log. A program that keeps reading a log should keep the result.
func (p *Policy) Updated(checkpoint []byte) (_ *Policy, err error) {
	if p, err = p.forOrigin(parseUnverified(checkpoint).Origin, checkpoint); err != nil {
		return nil, err
	}
	_, chain := voterchain.Cut(checkpoint)
	if p, _, err = p.withChain(chain); err != nil {
		return nil, err
	}
	return p.withSigners(checkpoint), nil
}

// parseUnverified parses the body of a signed checkpoint without verifying any signature. It returns the zero value if
// the body is malformed.
func parseUnverified(checkpoint []byte) Checkpoint {
	text, _, _ := bytes.Cut(voterchain.Bare(checkpoint), []byte("\n\n"))
	c, err := ParseCheckpoint(string(text) + "\n")
	if err != nil {
		return Checkpoint{}
	}
	return c
}

// forOrigin returns the policy for a checkpoint of the log named origin. For a later log it follows the forced
// recoveries that the checkpoint proves, and for an earlier log it returns ErrSuperseded. Otherwise it returns p.
func (p *Policy) forOrigin(origin string, checkpoint []byte) (*Policy, error) {
	switch {
	case Succeeds(origin, p.Origin()):
		return p.followRecoveries(origin, checkpoint)
	case Succeeds(p.Origin(), origin):
		return nil, fmt.Errorf("proof: the checkpoint is of the log %q, the policy of %q: %w", origin, p.Origin(), ErrSuperseded)
	}
	return p, nil
}

// endsAt reports whether c[i] is the newest validator set that the policy knows.
func (s succession) endsAt(c voterchain.Chain, i int) bool {
	return i == len(s.chain)-1 || s.chain == nil && c[i].SameKeys(s.own)
}

// withChain returns p extended by the signed validator changes in text, an encoded validator chain that may be empty.
// If the policy cannot follow the whole chain, hint explains why, for use in an error message.
func (p *Policy) withChain(text string) (updated *Policy, hint string, err error) {
	const renew = `get the current policy with "carbonledger query policy"`
	known := p.follows
	switch {
	case text == "":
		return p, "", nil
	case known.group == "":
		return p, "the validators have changed, and only a policy that asks for a simple majority of them follows changes: update the policy", nil
	}
	chain, err := voterchain.DecodeText(text)
	if err != nil {
		return nil, "", fmt.Errorf("proof: the checkpoint: %w", err)
	}
	if !chain.Agrees(known.chain) {
		return nil, "", errors.New("proof: the checkpoint's validator chain contradicts the policy's: it is forged, or of another network")
	}
	if len(chain) <= len(known.chain) {
		return p, "", nil
	}
	from, to, err := chain.Follow(p.Origin(), func(i int) bool { return known.endsAt(chain, i) })
	switch {
	case err != nil:
		return nil, "", fmt.Errorf("proof: the checkpoint: %w", err)
	case to == 0:
		return p, "the policy's validators are not in the checkpoint's validator chain: " + renew, nil
	case to < len(chain):
		hint = fmt.Sprintf("the change of validators at log size %d is not signed by a majority of the previous voters: %s", chain[to].Size, renew)
	}
	if to-from == 1 {
		return p, hint, nil // no signature covers this chain
	}
	next := *p
	if next.follows.chain = chain[:to]; known.chain == nil {
		next.follows.first = from
	}
	return &next, hint, nil
}

// resolve verifies a checkpoint as Open does. It also returns signers, a policy fixed to the validator set that signed
// the checkpoint.
func (p *Policy) resolve(checkpoint []byte) (signers *Policy, c Checkpoint, all []Cosignature, err error) {
	_, chain := voterchain.Cut(checkpoint)
	bare := voterchain.Bare(checkpoint)
	claimed := parseUnverified(checkpoint)
	if p, err = p.forOrigin(claimed.Origin, checkpoint); err != nil {
		return nil, c, nil, err
	}
	if claimed.Origin != p.Origin() {
		c, all, err = p.openPinned(bare) // fails, with a precise error
		return p, c, all, err
	}
	p, hint, err := p.withChain(chain)
	if err != nil {
		return nil, c, nil, err
	}
	candidates, err := p.forSize(claimed.Size)
	if err != nil {
		return nil, c, nil, err
	}
	for _, candidate := range candidates {
		opened, cosigned, failure := candidate.openPinned(bare)
		if failure == nil {
			return candidate, opened, cosigned, nil
		}
		if err == nil {
			c, all, err = opened, cosigned, failure
		}
	}
	if hint != "" && !errors.As(err, new(*note.InvalidSignatureError)) {
		err = fmt.Errorf("%w; %s", err, hint)
	}
	return nil, c, all, err
}

// forSize returns the policies under which a checkpoint of this size may be valid, each fixed to one validator set: the
// set in force at that size, and the next one. The next is needed because earlier releases sign with the newest
// validators even if the checkpoint ends just before the change.
func (p *Policy) forSize(size uint64) (policies []*Policy, err error) {
	trusted := p.follows.chain[p.follows.first:]
	if len(trusted) == 0 {
		return []*Policy{p}, nil
	}
	i := max(len(trusted.Until(size))-1, 0)
	for _, set := range trusted[i:min(i+2, len(trusted))] {
		policy, err := p.forSet(p.Origin(), set)
		if err != nil {
			return nil, fmt.Errorf("proof: the validators from log size %d on: %w", set.Size, err)
		}
		policies = append(policies, policy)
	}
	return policies, nil
}

// forSet returns a policy for the log named origin that is fixed to the log key and validators of set. It keeps p's
// external witnesses.
func (p *Policy) forSet(origin string, set voterchain.Set) (q *Policy, err error) {
	q = p.Pinned()
	q.witnesses, q.witnessKeys, q.groups = maps.Clone(p.witnesses), maps.Clone(p.witnessKeys), maps.Clone(p.groups)
	for _, name := range p.groups[p.follows.group].members {
		delete(q.witnesses, name)
	}
	validators := group{need: set.Majority()}
	for _, v := range set.Voters {
		name := "validator " + v.Name // no name in a policy's text has a space
		if q.witnesses[name], q.witnessKeys[name], err = parseCosignerKey(CosignerVKey(CosignerName(origin, v.Name), v.Key[:])); err != nil {
			return nil, err
		}
		validators.members = append(validators.members, name)
	}
	q.groups[p.follows.group] = validators
	q.log, err = note.NewVerifier(OriginVKey(origin, set.LogKey[:]))
	return q, err
}
