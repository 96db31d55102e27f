package consensus

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/quorum"
)

// A change of validators that leaves no running majority cannot be undone, because nothing commits afterwards. The
// ledger cannot know who is running, so the leader refuses such a change before Raft (docs/adr/028).

const (
	// reportWait is how long a change waits for validators to report. It is shorter than a client's first attempt,
	// because a follower that gives up before the leader's refusal must report an unknown outcome.
	reportWait = 2 * time.Second
	// guardLeases is how many leases the receipt of a change of validators waits for Raft's configuration to follow it.
	guardLeases = 5
)

// transactions returns the transactions of a request that may change the membership, by index, or nil if there are
// none. Only the ministry's count: the ledger rejects those of other parties, who must not learn which validators are
// down.
func (mb *membership) transactions(all []tx.Verified) (found map[int]tx.Verified) {
	for i := range all {
		body := all[i].Body()
		if !slices.ContainsFunc(body.Operations, concernsMembership) {
			continue
		}
		if slices.ContainsFunc(mb.cfg.Founding.Parties, func(p tx.OpenAccount) bool { return p.Role == tx.Ministry && p.Id == body.Party }) {
			if found == nil {
				found = map[int]tx.Verified{}
			}
			found[i] = all[i]
		}
	}
	return found
}

// submitFunc proposes a request that has passed admission, and waits for its receipts.
type submitFunc func(context.Context, *checkedRequest, answerTime) ([]Answer, error)

// submit checks a request that may change the membership, and proposes it with the given function if it is safe. Such
// requests run one at a time. Each blocks the next until its outcome is known, even if its caller gives up, because the
// next check must see its effect.
func (mb *membership) submit(ctx context.Context, e *checkedRequest, submit submitFunc) ([]Answer, error) {
	select {
	case mb.turn <- struct{}{}:
	case <-ctx.Done():
		return nil, fmt.Errorf("%w (another change of validators is in progress)", ErrOverloaded)
	}
	var receipts []Answer
	done := make(chan error, 1)
	begun := mb.life.run(func(life context.Context) {
		defer func() { <-mb.turn }()
		// The barrier waits for blocks whose outcome was reported as unknown, so that the check sees their effect.
		term := mb.raft.CurrentTerm()
		if mb.raft.await(mb.raft.Barrier(0)) != nil {
			done <- ErrNoLeader
			return
		}
		err := mb.check(ctx, e.verified)
		// The check is void in a new term: another leader may have changed the validators meanwhile.
		if mb.raft.CurrentTerm() != term || ctx.Err() != nil && err == nil {
			err = ErrNoLeader
		}
		if err == nil {
			before := mb.validators.listed.Load()
			if receipts, err = submit(life, e, whenAgreed); err == nil && mb.validators.listed.Load() != before {
				mb.awaitConfiguration(ctx)
			}
		}
		done <- err
	})
	if !begun {
		<-mb.turn
		return nil, ErrStopping
	}
	var err error
	select {
	case err = <-done:
	case <-ctx.Done():
		select {
		case err = <-done: // a check or a wait that ctx cut short
		case <-time.After(retryAfter):
			return nil, ErrUnknownOutcome
		}
	}
	return receipts, err
}

// awaitConfiguration gives Raft's configuration time to follow the ledger, so that an operator who has the receipt
// of a removal can stop the validator.
func (mb *membership) awaitConfiguration(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, guardLeases*mb.cfg.Timing.Lease)
	defer cancel()
	for mb.raft.leads() && len(pendingMembership(mb.validators.all(), mb.raft.GetConfiguration().Configuration().Servers)) > 0 {
		if !pause(ctx, retryAfter) {
			return
		}
	}
	_ = mb.raft.await(mb.raft.Barrier(0)) // commits the last step
}

// check returns a *Refused if a request can lead to an unsafe membership, such as one without a running majority. A
// validator counts as running only if it has reported since the check began, so one that crashed a moment ago does not.
func (mb *membership) check(ctx context.Context, request []tx.Verified) error {
	all, err := mb.outcomesOf(request)
	refuse := func(position int, why error) error {
		return &Refused{position, &tx.Rejection{Reason: tx.UnsafeValidatorChange, Subject: why.Error()}}
	}
	if errors.Is(err, errTooManyOutcomes) {
		return refuse(0, err)
	} else if err != nil {
		return fmt.Errorf("%w (%v)", ErrNoLeader, err)
	}
	now := all[0]
	for _, then := range all[1:] {
		if err := checkIdentities(mb.cfg.Founding.Validators, now, then); err != nil {
			return refuse(then.transaction, err)
		}
	}
	began := time.Now()
	height := mb.stores.ledger().Head().Height
	twoReports := mb.cfg.Timing.Lease / 2
	waiting, cancel := context.WithTimeout(ctx, max(reportWait, twoReports))
	defer cancel()
	for {
		var refusal error
		health := mb.healthSince(now.validators, began, height)
		for _, then := range all[1:] {
			if err := checkRunning(now, then, health); err != nil && refusal == nil {
				refusal = refuse(then.transaction, err)
			}
		}
		// A change of node key needs the full wait, to establish that the validator no longer runs with its old key.
		if refusal == nil && (time.Since(began) >= twoReports || !slices.ContainsFunc(all[1:], now.otherNodeKeys)) {
			if position, err := mb.checkKeys(ctx, now, all[1:]); err != nil {
				return refuse(position, err)
			}
			return nil
		}
		select {
		case <-waiting.Done():
			if time.Since(began) < twoReports {
				return fmt.Errorf("%w (the request ended before the validators could report)", ErrNoLeader)
			}
			if refusal != nil {
				return refusal
			}
		case <-time.After(retryAfter):
		}
	}
}

// outcomesOf returns the current membership, followed by every other that a request can lead to. It ignores
// transactions that the ledger has already answered.
func (mb *membership) outcomesOf(request []tx.Verified) ([]clusterConfig, error) {
	foreseen, err := mb.stores.ledger().Foresee(request)
	if err != nil {
		return nil, err
	}
	transactions := mb.transactions(request)
	for i := range foreseen {
		if foreseen[i].First != nil {
			delete(transactions, i)
		}
	}
	var v *state.View
	if v, err = mb.stores.ledger().View(); err != nil {
		return nil, err
	}
	all, err := outcomes(v, transactions)
	return all, errors.Join(err, v.Close())
}

// healthSince returns the health of each validator, by name. A peer is up if it has reported after since, and is
// neither diverged nor banned. It is behind if it has not executed height, or follows another leader.
func (mb *membership) healthSince(validators []tx.Validator, since time.Time, height uint64) map[string]quorum.Member {
	leader := mb.raft.leader()
	banned := mb.bans.names()
	view := mb.agreement.view()
	health := map[string]quorum.Member{}
	for _, v := range validators {
		p := view.peer(v.Name)
		health[v.Name] = quorum.Member{
			Up:     p.lastReport.After(since) && p.differsAt == 0 && !slices.Contains(banned, v.Name),
			Behind: p.latest.Height < height || p.leader != leader,
		}
	}
	health[mb.cfg.Name] = quorum.Member{Up: true}
	return health
}

// checkIdentities refuses two kinds of change from now to then: giving the name of a voter or of a genesis validator to
// a new data directory, whose node could not start, and adding a voter that has not been a non-voter first.
func checkIdentities(genesis []tx.Validator, now, then clusterConfig) error {
	for _, v := range then.validators {
		old, listed := named(now.validators, v.Name)
		if listed && sameDirectory(old, v) {
			continue
		}
		if founder, ok := named(genesis, v.Name); ok && !sameDirectory(founder, v) || old.Voter {
			return fmt.Errorf(`the name %.64s belongs to another data directory: run "carbonledger init node" with a new name`, v.Name)
		}
		if v.Voter {
			return fmt.Errorf("%.64s is new: admit it without a vote, start it, and give it the vote when it has caught up", v.Name)
		}
	}
	return nil
}

// checkRunning refuses a change from now to then that gives a vote to a validator that is down or behind, replaces the
// node key of a running voter, or leaves too few running voters to acknowledge transactions.
func checkRunning(now, then clusterConfig, health map[string]quorum.Member) error {
	var members []quorum.Member
	var missing, moved []string
	for _, v := range votersOf(then.validators) {
		m := health[v.Name]
		m.Name, m.Site, m.Voter = v.Name, v.Site, true
		old, _ := named(now.validators, v.Name)
		switch {
		case !bytes.Equal(old.NodeKey, v.NodeKey) && m.Up:
			return fmt.Errorf(`%s is running with another node key: use the line in the file "validator" of its data directory`, v.Name)
		case !old.Voter && !m.Up:
			return fmt.Errorf("%s is not running: start it, and give it the vote when it has caught up", v.Name)
		case !old.Voter && m.Behind:
			return fmt.Errorf(`%s has not caught up: give it the vote when "carbonledger status" shows no lag`, v.Name)
		case !m.Up || m.Behind:
			missing = append(missing, v.Name)
		case old.Address != v.Address:
			// One wrong address does no harm, because that node still dials the others. Further moved voters count as
			// down.
			moved = append(moved, v.Name)
			m.Up = len(moved) == 1
		}
		members = append(members, m)
	}
	if quorum.Bearable(members, then.sites).Voters >= 0 {
		return nil
	}
	if len(moved) > 1 {
		return fmt.Errorf("%s would all get new addresses: change one address at a time", strings.Join(moved, ", "))
	}
	running, lack := len(members)-len(missing), "no majority"
	if running > len(members)/2 {
		lack = "not at two sites (" + sitesParameter + ")"
	}
	return fmt.Errorf("%d of %d voters would be running, which is %s: first start or remove %s", running, len(members), lack, strings.Join(missing, ", "))
}
