package allowance

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestBuckets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var b Buckets[string]
		limit := Limit{60, time.Minute}
		want := func(what, user string, amount int64, wait time.Duration) {
			t.Helper()
			if got := b.Wait(user, amount, limit).Round(time.Millisecond); got != wait {
				t.Errorf("%s: wait %v, want %v", what, got, wait)
			}
		}
		want("a full bucket admits any amount", "a", 1000, 0)
		b.Charge("a", 90, limit)
		want("debt", "a", 10, 40*time.Second)
		want("more than the limit", "a", 1000, 90*time.Second)
		want("another user", "b", 60, 0)
		<-time.After(20 * time.Second)
		want("refill", "a", 10, 20*time.Second)
		b.Charge("a", -1000, limit)
		b.Charge("a", 60, limit)
		want("a refund is no credit", "a", 1, time.Second)
		limit.Amount = 120
		want("a raised limit applies at once", "a", 60, 0)
	})
}

func TestSweepKeepsDebts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var b Buckets[int]
		slow := Limit{1, 24 * time.Hour}
		b.Charge(-1, 1, slow)
		for user := range 3 * sweepAbove {
			b.Charge(user, 1, Limit{1000, time.Second})
			<-time.After(time.Millisecond)
		}
		if len(b.users) > 2*sweepAbove || b.Wait(-1, 1, slow) == 0 {
			t.Errorf("%d users are kept, and the slow one waits %v", len(b.users), b.Wait(-1, 1, slow))
		}
	})
}
