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

// succession is what a policy knows about changes of its validators. It is zero for a policy that follows none.
type succession struct {
	// group has all of the policy's validators, and needs a majority of them.
	group string
	// own is the set that the policy's text names.
	own voterchain.Set
	// chain is empty until the policy's text or a checkpoint has supplied one. The sets from first on are trusted.
	chain voterchain.Chain
	first int
}

// readSuccession decides whether a parsed policy follows changes. A majority signs each change, so following would
// weaken a policy that asks more of its validators.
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

// Pinned returns a policy that accepts only the keys in its own log and witness lines.
func (p *Policy) Pinned() *Policy {
	pinned := *p
	pinned.follows, pinned.lineage.ended = succession{}, nil
	return &pinned
}

// Updated returns a policy that also knows the signed changes of validators in a checkpoint. It refuses what replaced
// validators sign beyond the end of their period. After a forced recovery it is the policy of the new log. A program
// that keeps reading a log should keep the result.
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

// parseUnverified reads a checkpoint without verifying it. It is zero if the text is malformed.
func parseUnverified(checkpoint []byte) Checkpoint {
	text, _, _ := bytes.Cut(voterchain.Bare(checkpoint), []byte("\n\n"))
	c, err := ParseCheckpoint(string(text) + "\n")
	if err != nil {
		return Checkpoint{}
	}
	return c
}

// forOrigin follows the forced recoveries that lie between the policy and a checkpoint.
func (p *Policy) forOrigin(origin string, checkpoint []byte) (*Policy, error) {
	switch {
	case Succeeds(origin, p.Origin()):
		return p.followRecoveries(origin, checkpoint)
	case Succeeds(p.Origin(), origin):
		return nil, fmt.Errorf("proof: the checkpoint is of the log %q, the policy of %q: %w", origin, p.Origin(), ErrSuperseded)
	}
	return p, nil
}

// endsAt reports whether set i of a chain is the newest that the policy knows.
func (s succession) endsAt(c voterchain.Chain, i int) bool {
	return i == len(s.chain)-1 || s.chain == nil && c[i].SameKeys(s.own)
}

// withChain is Updated for the text of a chain. If the policy cannot follow all of it, hint says why.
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

// resolve is Open. It also returns the pinned policy of the validators that signed.
func (p *Policy) resolve(checkpoint []byte) (signers *Policy, c Checkpoint, all []Cosignature, err error) {
	_, chain := voterchain.Cut(checkpoint)
	bare, claimed := voterchain.Bare(checkpoint), parseUnverified(checkpoint)
	if p, err = p.forOrigin(claimed.Origin, checkpoint); err != nil {
		return nil, c, nil, err
	}
	if claimed.Origin != p.Origin() {
		c, all, err = p.openPinned(bare) // says what is wrong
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

// forSize returns the pinned policies that may sign a log of this size: that of its period, and the next, because
// earlier releases sign with the newest validators even if the checkpoint ends just before the change.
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

// forSet returns a pinned policy with another set's log key and validators, and the same external witnesses.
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
