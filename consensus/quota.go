package consensus

import (
	"fmt"
	"sync"
	"time"
)

// Later is the error of transactions by a party that has submitted all that it may for now.
// Nothing happened.
type Later struct {
	Party string
	// After is when there is room again.
	After time.Duration
}

// Error names the party and the time.
func (l *Later) Error() string {
	return fmt.Sprintf("%s has used up its hourly quota (the parameters quota.entity and quota.office): nothing was submitted; send it again in %v",
		l.Party, l.After.Round(time.Second))
}

// RetryAfter is the time after which it is worth to come again.
func (l *Later) RetryAfter() time.Duration { return l.After }

// quotas is what parties have submitted. A party may submit an hour's worth at once, and
// then as it runs off again. The leader's count holds for blocks; the other nodes' keep
// their own processors from a party that asks all of them.
type quotas struct {
	mu    sync.Mutex
	spent map[string]spent
	// left is how many forget kept: it walks over all again only when they are far more.
	left int
}

// spent is how many bytes a party had in use at a time.
type spent struct {
	bytes float64
	at    time.Time
}

// keptQuotas is when those who have nothing in use any more are forgotten.
const keptQuotas = 10_000

// charge notes a party's bytes, or says when there is room for them. perHour 0: any.
func (q *quotas) charge(party string, bytes int, perHour int64) error {
	if perHour == 0 {
		return nil
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	now, rate := time.Now(), float64(perHour)/time.Hour.Seconds()
	s := q.spent[party]
	s.bytes = max(0, s.bytes-now.Sub(s.at).Seconds()*rate)
	// What is larger than the quota is taken when nothing else is in use.
	if over := s.bytes + float64(bytes) - float64(perHour); over > 0 && s.bytes > 0 {
		return &Later{party, time.Duration(min(over, s.bytes) / rate * float64(time.Second))}
	}
	if q.spent == nil || len(q.spent) > keptQuotas+2*q.left {
		q.forget(now, rate)
	}
	q.spent[party] = spent{s.bytes + float64(bytes), now}
	return nil
}

// forget drops those whose use has run off, by the rate of who asks: that of offices
// forgets an entity too early, which has then used less than an office's share of an hour.
func (q *quotas) forget(now time.Time, rate float64) {
	left := map[string]spent{}
	for party, s := range q.spent {
		if s.bytes > now.Sub(s.at).Seconds()*rate {
			left[party] = s
		}
	}
	q.spent, q.left = left, len(left)
}
