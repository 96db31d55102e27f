package consensus

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"carbonledger/internal/warning"
)

// banDuration is how long a validator's Raft messages are ignored after a protocol violation or a log conflict. A ban
// for a wrong clock can end sooner.
const banDuration = 10 * time.Minute

// ban records since when and why a validator's Raft messages are ignored. If neither flag is set, the cause is a
// protocol violation.
type ban struct {
	since time.Time
	// clock is set if the validator did not keep ledger time as the leader. Such a ban ends early once its clock agrees
	// with network time.
	clock bool
	// conflict is set if the validator's log conflicts with the local history. It and this node may both be honest.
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

// noteRefusal bans the sender of a refused message if why is a violation, a logConflict or a clockFault. It logs each
// new ban, and other refusals at most once a minute for each sender.
func (bl *banList) noteRefusal(from string, why error) {
	bl.mu.Lock()
	defer bl.mu.Unlock()
	now := time.Now()
	before := bl.bans[from]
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

// of returns the named validator's latest ban, and whether that ban is still in force.
func (bl *banList) of(name string) (ban, bool) {
	bl.mu.Lock()
	defer bl.mu.Unlock()
	b := bl.bans[name]
	return b, b.active()
}

// names returns the sorted names of the validators that are currently banned.
func (bl *banList) names() []string {
	bl.mu.Lock()
	defer bl.mu.Unlock()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(bl.bans)), func(name string) bool { return !bl.bans[name].active() })
}

// warnings returns a health warning for each validator that is currently banned.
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

// pardon lifts the bans that the named validators got for a wrong clock. It keeps a ban for at least five leases, so
// that another leader can be elected meanwhile.
func (bl *banList) pardon(names []string) {
	bl.mu.Lock()
	defer bl.mu.Unlock()
	maps.DeleteFunc(bl.bans, func(name string, b ban) bool {
		return b.clock && time.Since(b.since) > 5*bl.cfg.Timing.Lease && slices.Contains(names, name)
	})
}
