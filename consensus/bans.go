package consensus

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"carbonledger/internal/warning"
)

// distrust is how long a validator is ignored after a protocol violation, and at most for its clock.
const distrust = 10 * time.Minute

// ban is why a validator's Raft messages are ignored.
type ban struct {
	since time.Time
	// clock: its blocks had the wrong time. Such a ban ends early once the clocks agree.
	clock bool
	// conflict: its history is not the one here. Both may be honest.
	conflict bool
}

func (b ban) holds() bool { return time.Since(b.since) < distrust }

func (b ban) describe(name string) string {
	if b.clock {
		return fmt.Sprintf("ignores %s until their clocks agree, because it did not keep ledger time as the leader", name)
	}
	if b.conflict {
		return fmt.Sprintf("ignores %s for ten minutes because their histories conflict, although both may be honest", name)
	}
	return fmt.Sprintf("ignores %s for ten minutes after a protocol violation", name)
}

// banOf returns the ban that a validator is under.
func (g *gate) banOf(name string) (ban, bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	b := g.bans[name]
	return b, b.holds()
}

// Distrusted are the validators that are ignored now.
func (g *gate) Distrusted() []string {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(g.bans)), func(name string) bool { return !g.bans[name].holds() })
}

// warnings name the ignored validators.
func (g *gate) warnings() (all []warning.Warning) {
	for _, name := range g.Distrusted() {
		b, _ := g.banOf(name)
		w := warning.About(warning.KindIgnored, name, g.cfg.Name+" "+b.describe(name)+" (see its log)")[0]
		if b.conflict {
			w.Remedy = warning.ResolveFork
		}
		all = append(all, w)
	}
	return all
}

// reviewClocks bans a leader under which ledger time stands still, and ends the clock bans of validators whose time is
// right again. Each ban lasts long enough for an election.
func (g *gate) reviewClocks() {
	if leader, err := g.timekeeper.watchLedgerTime(); err != nil {
		g.refuse(leader, err)
	}
	inStep := g.timekeeper.inStep()
	g.mu.Lock()
	defer g.mu.Unlock()
	maps.DeleteFunc(g.bans, func(name string, b ban) bool {
		return b.clock && time.Since(b.since) > 5*g.cfg.Timing.Lease && slices.Contains(inStep, name)
	})
}
