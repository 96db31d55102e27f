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
	// ErrVoid reports that a proof is genuine, but a forced recovery has discarded the log entry that it proves.
	ErrVoid = errors.New("is void")
	// ErrSuperseded reports a checkpoint of a log that a forced recovery has ended.
	ErrSuperseded = errors.New("a forced recovery has ended that log")
	// ErrConsent reports a checkpoint from after a forced recovery that the policy does not follow without the user's
	// explicit consent. See Policy.Accept.
	ErrConsent = errors.New(`if you accept that forced recovery, give its file with --refounding ("carbonledger query refoundings --out")`)
)

// never is the value of lineage.leastKept with which a policy follows no forced recovery automatically: no recovery can
// keep that many log entries.
const never = math.MaxUint64

// Recovery is a forced recovery that a policy has followed.
type Recovery struct {
	Number uint32
	// KeptHeight and KeptSize are the block height and the log size up to which the recovery kept the old history.
	KeptHeight, KeptSize uint64
	// Transaction is the signed recovery transaction. Applied is a validator's signature proving that it was applied.
	Transaction, Applied []byte
}

// lineage holds a policy's state about forced recoveries: the logs that they ended, and the recoveries that the policy
// has followed.
type lineage struct {
	ended    []endedLog
	followed []Recovery
	// leastKept is the smallest log size from which a recovery may continue for the policy to follow it. The keys that
	// could authorize a recovery at a smaller size may have been revoked since.
	leastKept uint64
}

// endedLog describes a log that a forced recovery has ended: the policy that verifies it, and the number of its entries
// that the recovery kept.
type endedLog struct {
	policy *Policy
	kept   uint64
	// by names the forced recovery that ended the log, for error messages.
	by string
}

// readLineage sets p.lineage from the values of the policy's recoveries comment (earlier) and follow-recoveries comment
// (follow). Each comment may occur at most once.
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

// forLog returns a policy for the log named origin that trusts the given validator chain. It keeps p's external
// witnesses.
func (p *Policy) forLog(origin string, chain voterchain.Chain) (*Policy, error) {
	q, err := p.forSet(origin, chain.Last())
	if err != nil {
		return nil, err
	}
	q.follows, q.lineage = succession{group: p.follows.group, own: chain.Last(), chain: chain}, lineage{}
	return q, nil
}

// RequireConsent returns a copy of the policy that does not follow further forced recoveries automatically. The caller
// must pass each one to Accept.
func (p *Policy) RequireConsent() *Policy {
	q := *p
	q.lineage.leastKept = never
	return &q
}

// RequiresConsent reports whether the policy follows a forced recovery only if it is passed to Accept.
func (p *Policy) RequiresConsent() bool { return p.lineage.leastKept == never }

// Accept returns the policy for the log that follows the forced recovery r, which the caller trusts. It returns p
// unchanged if r is nil or does not lead to a later log, or if p does not follow validator changes.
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

// followRecoveries returns the policy for the later log named origin, after verifying the proofs of forced recovery
// that the checkpoint carries. It fails if they do not lead from p's log to that one, or if p requires consent.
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

// withSigners returns a copy of p that follows no forced recovery from before the latest change of recovery signers
// (the keys that may authorize a recovery), as the voters attest it in the checkpoint.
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

// forEvidence returns the policy with which to verify a stored checkpoint, which may predate forced recoveries, and how
// many entries of its log were kept. For the current log, all entries count as kept.
func (p *Policy) forEvidence(checkpoint []byte) endedLog {
	origin := parseUnverified(checkpoint).Origin
	found := endedLog{policy: p, kept: math.MaxUint64}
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
