package consensus

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"carbonledger/internal/warning"
)

// banDuration is how long a validator is ignored after a protocol violation, and at most for its clock.
const banDuration = 10 * time.Minute

// ban is why a validator's Raft messages are ignored.
type ban struct {
	since time.Time
	// clock: its blocks had the wrong time. Such a ban ends early once the clocks agree.
	clock bool
	// conflict: its history is not the one here. Both may be honest.
	conflict bool
}

func (b ban) active() bool { return time.Since(b.since) < banDuration }

func (b ban) describe(name string) string {
	if b.clock {
		return fmt.Sprintf("ignores %s until their clocks agree, because it did not keep ledger time as the leader", name)
	}
	if b.conflict {
		return fmt.Sprintf("ignores %s for ten minutes because their histories conflict, although both may be honest", name)
	}
	return fmt.Sprintf("ignores %s for ten minutes after a protocol violation", name)
}

// banList holds the validators whose Raft messages are ignored.
type banList struct {
	cfg *Config

	mu   sync.Mutex
	bans map[string]ban
	// logged is when a refused message of each validator was last logged.
	logged map[string]time.Time
}

// noteRefusal bans a validator if the cause of a refusal calls for it. It logs a new ban, and otherwise once a minute.
func (bl *banList) noteRefusal(from string, why error) {
	bl.mu.Lock()
	defer bl.mu.Unlock()
	now, before := time.Now(), bl.bans[from]
	switch why.(type) {
	case violation:
		bl.bans[from] = ban{since: now}
	case logConflict:
		bl.bans[from] = ban{since: now, conflict: true}
	case clockFault:
		if !before.active() {
			bl.bans[from] = ban{since: now, clock: true}
		}
	}
	if banned := bl.bans[from].active(); banned && !before.active() || now.Sub(bl.logged[from]) >= time.Minute {
		bl.logged[from] = now
		bl.cfg.Logger.Warn("consensus: message refused", "from", from, "because", why, "banned", banned)
	}
}

// of returns the ban that a validator is under.
func (bl *banList) of(name string) (ban, bool) {
	bl.mu.Lock()
	defer bl.mu.Unlock()
	b := bl.bans[name]
	return b, b.active()
}

// names are the validators that are ignored now.
func (bl *banList) names() []string {
	bl.mu.Lock()
	defer bl.mu.Unlock()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(bl.bans)), func(name string) bool { return !bl.bans[name].active() })
}

// warnings name the ignored validators.
func (bl *banList) warnings() (all []warning.Warning) {
	for _, name := range bl.names() {
		b, _ := bl.of(name)
		w := warning.About(warning.KindIgnored, name, bl.cfg.Name+" "+b.describe(name)+" (see its log)")[0]
		if b.conflict {
			w.Remedy = warning.ResolveFork
		}
		all = append(all, w)
	}
	return all
}

// pardon ends the clock bans of the given validators. Each ban lasts long enough for an election.
func (bl *banList) pardon(names []string) {
	bl.mu.Lock()
	defer bl.mu.Unlock()
	maps.DeleteFunc(bl.bans, func(name string, b ban) bool {
		return b.clock && time.Since(b.since) > 5*bl.cfg.Timing.Lease && slices.Contains(names, name)
	})
}
