//go:build retries && linux

package retries

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"carbonledger/test/process"
	"carbonledger/tx"
)

// fewestIntentions gives every caller a turn at each of its faults.
const fewestIntentions = 144

var (
	intentions  = flag.Int("intentions", fewestIntentions, "number of payments and orders")
	seed        = flag.Uint64("seed", 1, "seed of the intentions and their faults")
	python      = flag.String("python", "python3", "Python interpreter that has the package carbonledger")
	scriptClock = flag.Bool("script-clock", false, "use the moving script clock of a weekend on any day")
	histories   = flag.Int("histories", 1, "number of intentions whose attempts are printed for each kind of failure")
)

func TestMain(m *testing.M) { os.Exit(process.Main(m)) }

func newCallers() []*caller {
	// A caller without references cannot find a request again once it has the receipt. If it has no pending directory
	// either, it must not be killed at all.
	link := []fault{lostAnswer, lostRequest, offline}
	kills := slices.Concat(link, []fault{killEarly, killHeld})
	anyKills := slices.Concat(kills, []fault{killLate})
	command := slices.Concat(kills, []fault{fullDisk, closedPipe})
	anyCommand := slices.Concat(command, []fault{killLate})
	deposits := []kind{deposit}
	orders := []kind{place, take}
	return []*caller{
		{name: "deposits with references", kinds: deposits, references: true, faults: anyCommand, newClient: newCommandClient},
		{name: "deposits", kinds: deposits, faults: command, newClient: newCommandClient},
		{name: "orders with references", kinds: orders, references: true, faults: anyCommand, newClient: newCommandClient},
		{name: "orders", kinds: orders, faults: command, newClient: newCommandClient},
		{name: "tables", kinds: []kind{issue}, references: true, faults: anyCommand, newClient: newTableClient},
		{name: "inbox with references", kinds: deposits, references: true, faults: anyCommand, newClient: newInboxClient},
		{name: "inbox", kinds: deposits, faults: command, newClient: newInboxClient},
		{name: "Python with references", kinds: orders, references: true, faults: anyKills, newClient: newPythonClient(false)},
		{name: "Python with both", kinds: orders, references: true, faults: anyKills, newClient: newPythonClient(true)},
		{name: "Python with a directory", kinds: orders, faults: kills, newClient: newPythonClient(true)},
		{name: "Python", kinds: orders, faults: link, newClient: newPythonClient(false)},
		{name: "Go", kinds: deposits, references: true, faults: link, newClient: newGoClient},
	}
}

func TestEachIntentionIsBookedOnce(t *testing.T) {
	if *intentions < fewestIntentions || *intentions > 10_000 {
		t.Fatalf("-intentions %d: give %d to 10,000", *intentions, fewestIntentions)
	}
	process.Program() // the build must not use up the rest of the day
	day := awaitRoomInDay(t, 2*time.Minute+time.Duration(*intentions)*300*time.Millisecond)
	script := *scriptClock || day.Weekday() == time.Saturday || day.Weekday() == time.Sunday
	t.Logf("seed %d, %d intentions, script clock: %v", *seed, *intentions, script)
	callers := newCallers()
	n := startNetwork(t, len(callers), script)
	leaderKills := make(chan struct{})
	for i, c := range callers {
		c.happened = map[fault]int{}
		c.faults = slices.Clone(c.faults)
		rand.New(rand.NewPCG(uint64(i), *seed)).Shuffle(len(c.faults), func(a, b int) {
			c.faults[a], c.faults[b] = c.faults[b], c.faults[a]
		})
		c.proxy.leaderKills = leaderKills
		c.proxy.current.Store(&attempt{fault: noFault})
		c.client = c.newClient(n, c)
		for number := i + 1; number <= *intentions; number += len(callers) {
			c.intend(number, instrument(i))
		}
	}

	start, err := n.height(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	err = runCallers(t, n, callers, start, script, leaderKills)
	if today() != day {
		process.LostPrecondition(t, "the day in Beijing ended during the run")
	}
	if err != nil {
		t.Fatal(err)
	}
	checkLedger(t, n, callers, start)
	checkFaults(t, callers)
}

func today() tx.Day { return tx.Instant(time.Now().UnixMilli()).Day() }

// awaitRoomInDay returns today, or waits for tomorrow if less than a length of time is left. Orders are for one day, and
// a request without a reference is resumed only on its own day.
func awaitRoomInDay(t *testing.T, length time.Duration) tx.Day {
	day := tx.Instant(time.Now().Add(length).UnixMilli()).Day()
	return process.AwaitWithin(t, length+process.Patience, "the new day in Beijing", func() (tx.Day, error) {
		if today() < day {
			return 0, errors.New("it is shortly before midnight")
		}
		return day, nil
	})
}

// runCallers runs all callers at once. Meanwhile it kills and restarts the leader whenever a proxy asks for that.
func runCallers(t *testing.T, n *network, callers []*caller, start uint64, script bool, kills <-chan struct{}) error {
	midnight := time.UnixMilli(int64(today().Next().Start()))
	ctx, cancel := context.WithDeadline(t.Context(), midnight)
	var background errgroup.Group
	running, callersCtx := errgroup.WithContext(ctx)
	for _, c := range callers {
		running.Go(func() error { return c.run(callersCtx, n, start) })
	}
	background.Go(func() error {
		defer cancel()
		return running.Wait()
	})
	if script {
		background.Go(func() error { return n.runClock(ctx) })
	}
	t.Cleanup(func() { _ = background.Wait() }) // if a restart ends the test
	for {
		select {
		case <-kills:
			leader := n.Leader()
			n.Kill(leader)
			n.Leader()
			n.Start(leader)
		case <-ctx.Done():
			return background.Wait()
		}
	}
}

// checkLedger assigns each booking to its intention, and reports the intentions that have flaws.
func checkLedger(t *testing.T, n *network, callers []*caller, start uint64) {
	bookings, err := persist(t.Context(), func(ctx context.Context) (map[tx.ID]booking, error) {
		return n.bookings(ctx, start)
	})
	if err != nil {
		t.Fatal(err)
	}
	byTerms := map[terms][]*intention{}
	for _, c := range callers {
		for _, in := range c.intentions {
			byTerms[in.terms] = append(byTerms[in.terms], in)
		}
	}
	byHeight := func(a, b booking) int { return cmp.Compare(a.height, b.height) }
	for _, b := range slices.SortedFunc(maps.Values(bookings), byHeight) {
		// Twins run one after the other, so a booking belongs to the last one that had begun.
		var owner *intention
		for _, in := range byTerms[b.terms] {
			if in.began < b.height {
				owner = in
			}
		}
		if owner == nil {
			t.Errorf("nobody intended %+v", b)
			continue
		}
		owner.bookings = append(owner.bookings, b)
	}
	counts := map[string]int{}
	for _, c := range callers {
		for _, in := range c.intentions {
			for _, flaw := range slices.Compact(slices.Sorted(slices.Values(in.flaws()))) {
				failure := c.name + ": " + flaw
				counts[failure]++
				if counts[failure] <= *histories {
					t.Logf("%s: %s", failure, in.history())
				}
			}
		}
	}
	if len(counts) > 0 {
		t.Errorf("intentions with flaws:\n%s", table(counts))
	}
}

// checkFaults requires that each caller has met each of its faults, and that the rest happened to some caller.
func checkFaults(t *testing.T, callers []*caller) {
	total := map[fault]int{}
	attempts := 0
	for _, c := range callers {
		for _, f := range c.faults {
			if c.happened[f] == 0 {
				t.Errorf("%s: never happened: %s", c.name, f)
			}
		}
		for f, count := range c.happened {
			total[f] += count
		}
		for _, in := range c.intentions {
			attempts += len(in.answers)
		}
	}
	others := []fault{killLeader, movedBook, movedDirectory, submittedAgain, repeatedBooked, twinReference, twinPayment}
	for _, f := range others {
		if total[f] == 0 {
			t.Errorf("never happened: %s", f)
		}
	}
	t.Logf("%d attempts, with these faults:\n%s", attempts, table(total))
}

func table[K ~string](counts map[K]int) string {
	var text strings.Builder
	for _, key := range slices.Sorted(maps.Keys(counts)) {
		fmt.Fprintf(&text, "%6d  %s\n", counts[key], key)
	}
	return text.String()
}
