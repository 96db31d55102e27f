package proof

import (
	"encoding/base64"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"

	"carbonledger/internal/voterchain"
	"carbonledger/tx"
)

var (
	// ErrVoid reports genuine evidence of an entry that a forced recovery did not keep.
	ErrVoid = errors.New("is void")
	// ErrSuperseded reports a checkpoint of a log that a forced recovery has ended.
	ErrSuperseded = errors.New("a forced recovery has ended that log")
	// ErrConsent reports a checkpoint from after a forced recovery that the policy does not follow by itself.
	ErrConsent = errors.New(`if you accept that forced recovery, give its file with --refounding ("carbonledger query refoundings --out")`)
)

// never is the least kept size of a policy that follows no recovery.
const never = math.MaxUint64

// Recovery is a forced recovery that a policy has followed.
type Recovery struct {
	Number uint32
	// KeptHeight and KeptSize are the end of the history that it retained.
	KeptHeight, KeptSize uint64
	// Transaction is the signed recovery, and Applied the proof that it was applied.
	Transaction, Applied []byte
}

// lineage is what a policy knows about forced recoveries.
type lineage struct {
	ended    []endedLog
	followed []Recovery
	// leastKept excludes recoveries that continue from a smaller log, whose signers may have been revoked since.
	leastKept uint64
}

// endedLog is an earlier log, of which a recovery kept some entries.
type endedLog struct {
	policy *Policy
	kept   uint64
	// by names the recovery.
	by string
}

// readLineage reads the comments about recoveries, each of which may stand once.
func (p *Policy) readLineage(earlier, follow []string) (err error) {
	if len(follow) == 1 && follow[0] == "never" {
		p.lineage.leastKept = never
	} else if len(follow) > 0 {
		if p.lineage.leastKept, err = strconv.ParseUint(follow[0], 10, 64); err != nil || len(follow) > 1 {
			return errors.New(`proof: a policy has at most one follow-recoveries line, with a log size or "never"`)
		}
	}
	if len(earlier) == 0 || p.follows.chain == nil {
		return nil
	}
	damaged := errors.New(`proof: the policy's recoveries line is damaged: get the policy again with "carbonledger query policy"`)
	b, errText := base64.StdEncoding.Strict().DecodeString(earlier[0])
	links, err := voterchain.DecodeLinks(b)
	origins := links.Origins(p.Origin())
	if errText != nil || err != nil || len(earlier) > 1 || origins[len(links)] != p.Origin() {
		return damaged
	}
	next := p.follows.chain
	for i, link := range slices.Backward(links) {
		if link.Chain == nil {
			return damaged
		}
		old, err := p.forLog(origins[i], link.Chain)
		if err != nil {
			return damaged
		}
		p.lineage.ended = append(p.lineage.ended, endedLog{old, next[0].Size - 1, fmt.Sprint("refounding ", i+1)})
		next = link.Chain
	}
	return nil
}

// forLog returns a policy with another log's name and validators, and the same external witnesses.
func (p *Policy) forLog(origin string, chain voterchain.Chain) (*Policy, error) {
	q, err := p.forSet(origin, chain.Last())
	if err != nil {
		return nil, err
	}
	q.follows, q.lineage = succession{group: p.follows.group, own: chain.Last(), chain: chain}, lineage{}
	return q, nil
}

// RequireConsent returns a policy that follows no further forced recovery by itself. See Accept.
func (p *Policy) RequireConsent() *Policy {
	q := *p
	q.lineage.leastKept = never
	return &q
}

// RequiresConsent reports whether the policy follows no forced recovery by itself.
func (p *Policy) RequiresConsent() bool { return p.lineage.leastKept == never }

// Accept returns the policy for the log after a recovery that the caller trusts. A policy that is already there, or
// that follows no changes of validators, is returned as it is.
func (p *Policy) Accept(r *tx.Refound) (*Policy, error) {
	if r == nil || p.follows.group == "" || !Succeeds(r.LogOrigin, p.Origin()) {
		return p, nil
	}
	return p.continued(r, voterchain.Chain{voterchain.Recovery{Refound: r}.First()})
}

func (p *Policy) continued(r *tx.Refound, chain voterchain.Chain) (*Policy, error) {
	q, err := p.forLog(r.LogOrigin, chain)
	if err != nil {
		return nil, fmt.Errorf("proof: the validators of refounding %d: %w", r.Number, err)
	}
	ended := endedLog{p, r.Kept.LogSize, fmt.Sprintf("refounding %d (%s)", r.Number, r.Document)}
	q.lineage.ended = append(slices.Clip(p.lineage.ended), ended)
	if q.lineage.followed = p.lineage.followed; p.RequiresConsent() {
		q.lineage.leastKept = never
	}
	return q, nil
}

// followRecoveries returns the policy for a later log, if the checkpoint has links that lead there.
func (p *Policy) followRecoveries(origin string, checkpoint []byte) (*Policy, error) {
	refuse := func(why error) error {
		return fmt.Errorf("proof: the checkpoint is of the log %q, which follows a forced recovery of %q: %w: %w",
			origin, p.Origin(), why, ErrConsent)
	}
	known := p.follows
	if known.group == "" {
		return nil, fmt.Errorf(`proof: the checkpoint is of the log %q, which follows a forced recovery of %q, and only a policy `+
			`that asks for a simple majority of its validators follows changes: update the policy`, origin, p.Origin())
	}
	if p.RequiresConsent() {
		return nil, refuse(errors.New("explicit consent is required"))
	}
	links, err := voterchain.LinksOf(checkpoint)
	if err != nil {
		return nil, refuse(err)
	}
	// Only the newest known voters count, so that replaced ones cannot attest signers of their choice.
	all, err := links.Follow(p.Origin(), origin, func(c voterchain.Chain, i int) bool { return c.Agrees(known.chain) && known.endsAt(c, i) })
	if err != nil {
		return nil, refuse(err)
	}
	if kept := all[0].Kept.LogSize; kept < p.lineage.leastKept {
		return nil, refuse(fmt.Errorf("it continues from log size %d, but its signers' keys changed at size %d", kept, p.lineage.leastKept))
	}
	links, q := links[len(links)-len(all):], p
	for i, r := range all {
		chain := voterchain.Chain{r.First()}
		if i+1 < len(links) {
			chain = links[i+1].Chain
		}
		if q, err = q.continued(r.Refound, chain); err != nil {
			return nil, err
		}
		followed := Recovery{r.Number, r.Kept.Height, r.Kept.LogSize, links[i].Transaction, links[i].Applied}
		q.lineage.followed = append(slices.Clip(q.lineage.followed), followed)
	}
	return q, nil
}

// withSigners returns a policy that follows no recovery from before the newest signers that a checkpoint attests.
func (p *Policy) withSigners(checkpoint []byte) *Policy {
	voters := p.follows.own
	if p.follows.chain != nil {
		voters = p.follows.chain.Last()
	}
	q := *p
	q.lineage.leastKept = max(p.lineage.leastKept, voterchain.SignersOf(checkpoint).Since(p.Origin(), voters))
	return &q
}

// Recoveries returns the forced recoveries that Updated has followed to reach this policy, oldest first.
func (p *Policy) Recoveries() []Recovery { return slices.Clone(p.lineage.followed) }

// Earlier returns the policy of a log that a forced recovery has ended, and how many of its entries were kept.
// The policy is nil if the log is not one of those that this policy knows.
func (p *Policy) Earlier(origin string) (policy *Policy, kept uint64) {
	for _, e := range p.lineage.ended {
		if e.policy.Origin() == origin {
			return e.policy, e.kept
		}
	}
	return nil, 0
}

// forEvidence returns the log of a checkpoint of any date. All entries of the current log are kept.
func (p *Policy) forEvidence(checkpoint []byte) endedLog {
	origin, found := parseUnverified(checkpoint).Origin, endedLog{policy: p, kept: math.MaxUint64}
	for _, e := range p.lineage.ended {
		if e.policy.Origin() == origin {
			return e
		}
		// Accept may have skipped that log, which the checkpoint's own links can lead to.
		if Succeeds(p.Origin(), origin) && Succeeds(origin, e.policy.Origin()) {
			found = e
		}
	}
	return found
}
