package consensus

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"carbonledger/internal/allowance"
	"carbonledger/internal/protection"
	"carbonledger/tx"
)

// Later is the error of a request that exceeds a party's hourly quota. Nothing was submitted, unless the error that
// wraps it also matches ErrUnknownOutcome: then the quota ran out after the first transactions were executed.
type Later struct {
	Party string
	// After is the time until the quota has room for the request.
	After    time.Duration
	executed int
}

// Error names the party, and says when to retry.
func (l *Later) Error() string {
	const quota = "its hourly quota of bytes and work (the parameters quota.entity and quota.office)"
	after := (l.After + time.Second - 1).Truncate(time.Second)
	switch {
	case l.executed > 0:
		return fmt.Sprintf("%s has used up %s: the first %d transactions have receipts, and the others were not submitted; "+
			"send the request again in %v", l.Party, quota, l.executed, after)
	case l.After == beyondQuota:
		return fmt.Sprintf("the request of %s is larger than %s: nothing was submitted; send fewer transactions at once", l.Party, quota)
	}
	return fmt.Sprintf("%s has used up %s: nothing was submitted; send it again in %v", l.Party, quota, after)
}

// RetryAfter returns the time after which a retry can succeed.
func (l *Later) RetryAfter() time.Duration { return l.After }

// Executed returns how many transactions at the start of the request were executed before the quota ran out.
func (l *Later) Executed() int { return l.executed }

// partlyExecuted is the error of a request that ran out of quota after its first transactions. To a client, the remedy
// is that of an unknown outcome: sending the same bytes again.
type partlyExecuted struct{ *Later }

func (p partlyExecuted) Unwrap() []error { return []error{ErrUnknownOutcome, p.Later} }

// beyondQuota is the value of Later.After for a request that exceeds the whole quota, so that waiting cannot help. It
// is a special duration because earlier releases can relay nothing else.
const beyondQuota = 24 * time.Hour

const (
	// workPerByte units of work, or storedPerByte stored bytes, cost one byte of quota. A transaction is charged the
	// largest of its size, its work and its storage.
	workPerByte, storedPerByte = 4, 4
	// overdraft limits a party's debt: its admitted transactions are no longer proposed once it has exceeded its hourly
	// quota by 1/overdraft.
	overdraft = 8
	// These are the extra bytes per hour for protective (risk-reducing) transactions. The trading allowance belongs to
	// a party, and grows with its quota. The key allowance belongs to each signing key, so that a thief cannot use up
	// the allowance needed to revoke the stolen key.
	tradingAllowance, keyAllowance = 1 << 20, 16 << 10
	// trialWork limits the work of the free dry run that a protective request must pass before it may use an allowance.
	trialWork = 3_000
)

// account is the hourly quota, or the extra allowance for protective transactions, to which a transaction is charged.
// perHour is its size in bytes; 0 means unlimited.
type account struct {
	bucket
	perHour int64
}

// bucket identifies a token bucket: a party's quota if protects is protection.None, and otherwise an allowance for
// protective transactions. holder is a party, or a signing key for protection.Keys.
type bucket struct {
	holder   string
	protects protection.Kind
}

func (a account) limit() allowance.Limit {
	return allowance.Limit{Amount: a.perHour, Period: time.Hour}
}

// quotas tracks, on the leader, how much of each quota is used. It reserves a transaction's size at admission, and
// charges the rest of its cost after execution.
type quotas struct {
	// reserving makes checking and charging a request's quotas atomic.
	reserving sync.Mutex
	buckets   allowance.Buckets[bucket]
}

func (q *quotas) wait(a account, bytes int64) time.Duration {
	return q.buckets.Wait(a.bucket, bytes, a.limit())
}

func (q *quotas) charge(a account, bytes int64) { q.buckets.Charge(a.bucket, bytes, a.limit()) }

// reserve charges the size of every transaction to its account. If an account lacks room, it charges nothing and
// returns a *Later.
func (q *quotas) reserve(items []item) error {
	q.reserving.Lock()
	defer q.reserving.Unlock()
	if later := q.shortage(items); later != nil {
		return later
	}
	for i := range items {
		q.charge(items[i].account, items[i].size())
	}
	return nil
}

// shortage returns nil if the transactions' accounts have room for their sizes, and otherwise a *Later with the longest
// wait.
func (q *quotas) shortage(items []item) (longest *Later) {
	sums := make(map[bucket]int64, len(items))
	for i := range items {
		it := &items[i]
		sum := sums[it.account.bucket] + it.size()
		sums[it.account.bucket] = sum
		if most := it.account.perHour; most > 0 && sum > max(most, it.size()) {
			return &Later{Party: it.payer, After: beyondQuota}
		}
		if wait := q.wait(it.account, sum); wait > 0 && (longest == nil || wait > longest.After) {
			longest = &Later{Party: it.payer, After: wait}
		}
	}
	return longest
}

// errOverdrawn ends a request in the pool when the quota that pays for its next transaction is overdrawn.
var errOverdrawn = errors.New("consensus: the quota is overdrawn")

// overdrawn reports whether the work of earlier transactions has put the item's account beyond the allowed overdraft,
// so that the item must not be proposed although its size was reserved.
func (q *quotas) overdrawn(it *item) bool {
	return q.wait(it.account, -it.size()) > time.Hour/overdraft
}

// chargeRest charges what an executed transaction cost beyond its size.
func (q *quotas) chargeRest(it *item, r *tx.Receipt) {
	q.charge(it.account, max(it.size(), r.Work/workPerByte, r.Stored/storedPerByte)-it.size())
}

func (q *quotas) refund(items []item) {
	for i := range items {
		q.charge(items[i].account, -items[i].size())
	}
}

// useAllowance makes a protective (risk-reducing) transaction pay from the extra allowance for its kind, instead of its
// party's quota. For a key allowance, it picks the first signer that has room.
func (q *quotas) useAllowance(it *item) {
	if it.protects == protection.Trading {
		it.account = account{bucket{it.payer, it.protects}, max(it.account.perHour, tradingAllowance)}
		return
	}
	for _, key := range it.verified.Signers() {
		if it.account = (account{bucket{key.String(), it.protects}, keyAllowance}); q.wait(it.account, it.size()) == 0 {
			return
		}
	}
}

// reserve charges a request to its parties' quotas. If they lack room and the request only reduces risk, it is charged
// to the extra allowances for such requests, provided that it passes a dry run.
func (ad *admission) reserve(items []item) error {
	later := ad.quotas.reserve(items)
	if later == nil || !protective(items) {
		return later
	}
	all := make([]tx.Verified, len(items))
	for i := range items {
		all[i] = items[i].verified
		ad.quotas.useAllowance(&items[i])
	}
	if short := ad.quotas.shortage(items); short != nil {
		return short
	}
	if err := ad.tryProtective(items[0].account.bucket, all); err != nil {
		return err
	}
	return ad.quotas.reserve(items)
}

// tryProtective dry-runs a request that would use the allowance b, and refuses it if most of its transactions are
// rejected. A runaway program's failing withdrawals therefore leave the allowance intact. A few may fail, because
// orders can be filled while their withdrawals are in transit.
func (ad *admission) tryProtective(b bucket, all []tx.Verified) error {
	trying, _ := ad.trying.LoadOrStore(b, new(sync.Mutex))
	trying.(*sync.Mutex).Lock()
	defer trying.(*sync.Mutex).Unlock()
	v, err := ad.stores.ledger().View()
	if err != nil {
		return fmt.Errorf("%w (%v)", ErrNoLeader, err)
	}
	defer v.Close()
	outcomes, err := v.Try(all, trialWork)
	var rejected []*Refused
	for i, no := range outcomes {
		if no != nil { // omit Have and Want, which require read access
			rejected = append(rejected, &Refused{i, &tx.Rejection{Reason: no.Reason, Operation: no.Operation, Subject: no.Subject}})
		}
	}
	if err == nil && 2*len(rejected) > len(outcomes) {
		return rejected[0]
	}
	return err
}
