package cluster

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/consensus"
)

const (
	bookedNow = consensus.BookingNew
	found     = consensus.BookingFound
	undecided = consensus.BookingUnknown
)

// bookings submits transactions, and returns nothing if that fails.
func (c *Cluster) bookings(at *Node, raws ...[]byte) (all []consensus.Booking) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	answers, err := at.SubmitDetailed(ctx, raws)
	if err != nil {
		c.t.Errorf("at %s: %v", at.Name, err)
	}
	for i := range answers {
		all = append(all, answers[i].Booking)
	}
	return all
}

func TestAnswerSaysWhoBooked(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := spread(t, "WSB", withDistance)
		expect := func(what, at string, raws [][]byte, want ...consensus.Booking) {
			t.Helper()
			if got := c.bookings(c.Nodes[at], raws...); !slices.Equal(got, want) {
				t.Errorf("%s at %s: %v, want %v", what, at, got, want)
			}
		}
		old := c.Sign("bank", "old", deposit(1))
		expect("the first time", "n2", [][]byte{old}, bookedNow)
		for _, at := range c.Names {
			fresh, rejected := c.Sign("bank", at, deposit(1)), c.Sign("bank", "no-"+at, deposit(-1))
			reused := c.Sign("bank", "old", deposit(2))
			expect("a mixed request", at, [][]byte{fresh, old, fresh, rejected, reused}, bookedNow, found, found,
				bookedNow, undecided)
			expect("a recorded rejection again", at, [][]byte{rejected}, found)
		}

		c.Wire.Cut("n3", "n1", "n2")
		missed := c.Sign("bank", "missed", deposit(1))
		expect("without n3", "n1", [][]byte{missed}, bookedNow)
		c.Wire.Heal()
		expect("at a lagging follower", "n3", [][]byte{missed}, found)

		c.must(c.Lead("n2"))
		c.Crash("n1")
		c.Start("n1")
		for _, at := range c.Names {
			expect("after a change of leader and a restart", at, [][]byte{old}, found)
		}
	})
}

// The delays put the requests into one block, into blocks that are in flight together, and behind each other.
func TestOneOfConcurrentRequestsBooks(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := spread(t, "WSB", withDistance)
		for step := range 8 {
			raw := c.Sign("bank", fmt.Sprint("d", step), deposit(1))
			got := make([][]consensus.Booking, 6)
			var requests sync.WaitGroup
			for i := range got {
				requests.Go(func() {
					time.Sleep(time.Duration(step*(len(got)-i)) * hop / 8)
					got[i] = c.bookings(c.Nodes[c.Names[i%3]], raw)
				})
			}
			requests.Wait()
			want := []consensus.Booking{bookedNow, found, found, found, found, found}
			if all := slices.Sorted(slices.Values(slices.Concat(got...))); !slices.Equal(all, want) {
				t.Errorf("step %d: %v", step, got)
			}
		}
	})
}

// A follower sends a request again when the leader is lost. What it then finds may be its own booking.
func TestRetryOfAValidatorIsNoRepeat(t *testing.T) {
	t.Parallel()
	seen := map[consensus.Booking]bool{}
	for step := range 5 {
		synctest.Test(t, func(t *testing.T) {
			c := spread(t, "WSB", withDistance)
			old, fresh := c.Sign("bank", "old", deposit(1)), c.Sign("bank", "fresh", deposit(1))
			c.bookings(c.Nodes["n2"], old)
			time.AfterFunc(time.Duration(2*step+1)*hop/2, func() { c.Wire.Cut("n1", "n2", "n3") })
			got := c.bookings(c.Nodes["n2"], old, fresh)
			if len(got) != 2 || got[0] != found || got[1] == found {
				t.Fatalf("step %d: %v", step, got)
			}
			seen[got[1]] = true
		})
	}
	if !seen[bookedNow] || !seen[undecided] {
		t.Errorf("the leader was not lost both before and after the commit: %v", seen)
	}
}
