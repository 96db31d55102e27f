package allowance

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

// TestBudgetLeavesSome: whoever came before, the next one finds something.
func TestBudgetLeavesSome(t *testing.T) {
	b := NewBudget[string](100)
	for i, want := range []int{50, 25, 13, 6, 3} {
		who, got := string(rune('a'+i)), 0
		for b.Try(who, 1) {
			got++
		}
		if got != want {
			t.Errorf("number %d got %d, want %d", i, got, want)
		}
	}
	for i, n := range []int{50, 25, 13, 6, 3} {
		b.Give(string(rune('a'+i)), n)
	}
	if !b.Idle() || len(b.held) != 0 {
		t.Errorf("%d of 100 are free, %d hold something", b.free, len(b.held))
	}
}

// TestBudgetServesInTurn: who waits gets room when some comes back, the first of its
// holder first; who does not wait for ever holds nobody up, and nobody else waits.
func TestBudgetServesInTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, a, other := NewBudget[string](4), "a", "b"
		if !b.Try(a, 2) {
			t.Fatal("an empty budget has no room")
		}
		served := make(chan int, 3)
		for i, n := range []int{4, 1, 1} {
			go func() {
				patience := time.Hour
				if i == 0 {
					patience = time.Minute
				}
				if b.Take(context.Background(), a, n, patience) {
					served <- i
				}
			}()
			synctest.Wait()
		}
		if !b.Try(other, 1) {
			t.Error("another holder has to wait")
		}
		b.Give(other, 1)
		b.Give(a, 1)
		synctest.Wait()
		if len(served) != 0 {
			t.Errorf("number %d came before the first", <-served)
		}
		time.Sleep(2 * time.Minute)
		synctest.Wait()
		if len(served) != 1 || <-served != 1 {
			t.Error("the second is not served once the first has gone")
		}
		b.Give(a, 1)
		synctest.Wait()
		if len(served) != 1 || len(b.lines) != 0 {
			t.Errorf("%d served, %d lines", len(served), len(b.lines))
		}
	})
}
