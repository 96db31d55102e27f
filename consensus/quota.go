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

// Later is the error of a request for which a party's quota has no room. Nothing happened, unless the error that
// wraps it is also ErrUnknownOutcome: then the quota ran out after the first transactions.
type Later struct {
	Party string
	// After is when there is room again.
	After    time.Duration
	executed int
}

// Error names the party and the time.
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

// RetryAfter is the time after which a retry can succeed.
func (l *Later) RetryAfter() time.Duration { return l.After }

// Executed is how many transactions at the start of the request have receipts.
func (l *Later) Executed() int { return l.executed }

// partlyExecuted is the error of a request that ran out of quota after its first transactions. To a client, the remedy
// is that of an unknown outcome: sending the same bytes again.
type partlyExecuted struct{ *Later }

func (p partlyExecuted) Unwrap() []error { return []error{ErrUnknownOutcome, p.Later} }

// beyondQuota is Later.After of a request that no wait helps. Earlier releases can pass on only a duration.
const beyondQuota = 24 * time.Hour

const (
	// A transaction costs the largest of its size, its work and its stored bytes, at these rates for a byte of quota.
	workPerByte, storedPerByte = 4, 4
	// Admitted transactions stop once the party has overdrawn its quota by one part in overdraft.
	overdraft = 8
	// The hourly allowances for transactions that only reduce risk. That for trading is a party's, and grows with its
	// quota. That for keys is each signing key's, so that a thief cannot use up what revokes the stolen key.
	tradingAllowance, keyAllowance = 1 << 20, 16 << 10
	// trialWork bounds the free dry run of a request for an allowance.
	trialWork = 3_000
)

// account is the quota or allowance that pays for a transaction.
type account struct {
	bucket
	perHour int64
}

// bucket belongs to a party, or for protection.Keys to a key.
type bucket struct {
	holder   string
	protects protection.Kind
}

func (a account) limit() allowance.Limit {
	return allowance.Limit{Amount: a.perHour, Period: time.Hour}
}

// quotas is the leader's count. It reserves a transaction's size at admission, and charges the rest of its cost once it
// is executed.
type quotas struct {
	// reserving makes checking and charging a request one step.
	reserving sync.Mutex
	buckets   allowance.Buckets[bucket]
	// trying has a *sync.Mutex for each allowance, which lets one of its dry runs run at a time.
	trying sync.Map
}

func (q *quotas) wait(a account, bytes int64) time.Duration {
	return q.buckets.Wait(a.bucket, bytes, a.limit())
}

func (q *quotas) charge(a account, bytes int64) { q.buckets.Charge(a.bucket, bytes, a.limit()) }

// reserve charges the sizes of all transactions, or of none.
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

// shortage is the longest wait until the transactions' accounts have room for their sizes, or nil if they have.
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

// errOverdrawn ends a request in the pool at a transaction whose account is overdrawn.
var errOverdrawn = errors.New("consensus: the quota is overdrawn")

// overdrawn reports whether the work of earlier transactions has used up what was reserved for this one.
func (q *quotas) overdrawn(it *item) bool {
	return q.wait(it.account, -it.size()) > time.Hour/overdraft
}

// settle charges what an executed transaction cost beyond its size.
func (q *quotas) settle(it *item, r *tx.Receipt) {
	q.charge(it.account, max(it.size(), r.Work/workPerByte, r.Stored/storedPerByte)-it.size())
}

func (q *quotas) refund(items []item) {
	for i := range items {
		q.charge(items[i].account, -items[i].size())
	}
}

// useAllowance moves a protective transaction from its party's quota to its allowance.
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

// reserve pays for a request from its parties' quotas. If they have no room, a request that only reduces risk is paid
// from the allowances.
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

// tryProtective refuses transactions of which a dry run rejects most, so that a runaway program's failing withdrawals
// leave the allowance intact. A few may fail: orders are filled while their withdrawals are on the way.
func (ad *admission) tryProtective(b bucket, all []tx.Verified) error {
	trying, _ := ad.quotas.trying.LoadOrStore(b, new(sync.Mutex))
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
		if no != nil { // without the figures, which need a right to read
			rejected = append(rejected, &Refused{i, &tx.Rejection{Reason: no.Reason, Operation: no.Operation, Subject: no.Subject}})
		}
	}
	if err == nil && 2*len(rejected) > len(outcomes) {
		return rejected[0]
	}
	return err
}
