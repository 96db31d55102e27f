// Package allowance shares resources among many users: Buckets limits their rates, and Budget what they hold at once.
package allowance

import (
	"maps"
	"math"
	"sync"
	"time"
)

// Limit lets a user spend Amount at once, and refills it evenly in Period. An Amount of 0 means no limit.
type Limit struct {
	Amount int64
	Period time.Duration
}

// Buckets keeps a token bucket for each user. Unlike a rate limiter, it lets a cost be charged after it became known,
// so a bucket can be in debt, and a charge can be refunded. It is safe for concurrent use. The zero value is ready.
type Buckets[User comparable] struct {
	mu    sync.Mutex
	users map[User]bucket
	// kept is how many users the last sweep left.
	kept int
}

type bucket struct {
	used      float64
	at        time.Time
	perSecond float64
}

func (b bucket) usedAt(now time.Time) float64 {
	return max(0, b.used-now.Sub(b.at).Seconds()*b.perSecond)
}

// sweepAbove is the number of users from which those with a full bucket are forgotten.
const sweepAbove = 10_000

// Wait returns how long it is until a user can spend an amount; 0 if it can now. A full bucket admits any amount.
func (b *Buckets[User]) Wait(user User, amount int64, limit Limit) time.Duration {
	if limit.Amount == 0 {
		return 0
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	used := b.users[user].usedAt(time.Now())
	over := max(0, min(used, used+float64(amount)-float64(limit.Amount)))
	return time.Duration(math.Ceil(over / float64(limit.Amount) * float64(limit.Period)))
}

// Charge spends an amount, whether or not the user has it. A negative amount is a refund.
func (b *Buckets[User]) Charge(user User, amount int64, limit Limit) {
	if limit.Amount == 0 || amount == 0 {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	now := time.Now()
	if b.users == nil {
		b.users = map[User]bucket{}
	}
	if len(b.users) > sweepAbove+2*b.kept {
		maps.DeleteFunc(b.users, func(_ User, u bucket) bool { return u.usedAt(now) == 0 })
		b.kept = len(b.users)
	}
	b.users[user] = bucket{b.users[user].usedAt(now) + float64(amount), now, float64(limit.Amount) / limit.Period.Seconds()}
}
