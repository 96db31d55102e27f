package consensus

import (
	"slices"
	"sync"
	"time"
)

const (
	// maxClockOffset is how far apart two clocks may be and still agree.
	maxClockOffset = 2 * time.Second
	// maxClockStep is how far network time follows the voters' clocks without an operator's confirmation. The
	// allowance returns over an hour, so many small steps, or clocks that stand still, count as one large step.
	maxClockStep, clockStepPeriod = time.Minute, time.Hour
	// implausibleLead is how far ahead of another a clock must be to count as the wrong one in a tie. Were it right,
	// the network would have been down for longer than that.
	implausibleLead = 7 * 24 * time.Hour
)

// networkClock keeps network time, with which a validator stamps and judges blocks. It advances with the node's
// uptime, and is corrected to the clocks on which a majority of voters agrees. ADR 044 has the design.
//
// Times of other clocks are held as origins: what the clock would have shown at uptime zero. An origin stays
// constant while its clock runs properly, so readings of different ages can be compared.
type networkClock struct {
	lease  time.Duration
	wall   func() time.Time
	uptime func() time.Duration

	mu     sync.Mutex
	state  clockState
	origin time.Time
	// stepped is the part of maxClockStep that is in use, with its sign.
	stepped time.Duration
	// jump is how far the voters' clocks are ahead of network time while it does not follow them.
	jump time.Duration
	// updated is the uptime of the last update, and quiet that of the last one that had nothing to wait for.
	updated, quiet time.Duration
	// step is the latest small step, pending or taken.
	step clockStep
}

// clockStep is a step of network time between two origins. Voters take it at different moments, so both are valid for
// stamps until the given uptime.
type clockStep struct {
	from, to time.Time
	until    time.Duration
}

type clockState int

const (
	// clockUnset: too few voters have been heard since the start. The machine's clock is used.
	clockUnset clockState = iota
	// clockDisputed: the voters' clocks have disagreed since the start, none of them keeps network time, and more than
	// one clock may be right. The machine's clock is used.
	clockDisputed
	// clockTied is the same, but all times except one are ruled out. That one is used until a majority agrees.
	clockTied
	// clockEstablished: network time is established.
	clockEstablished
)

// canStamp reports whether there is a time to stamp blocks with.
func (s clockState) canStamp() bool { return s == clockTied || s == clockEstablished }

// clockReadings are the origins of the clocks that a node knows at one moment.
type clockReadings struct {
	// voters counts all of them, reachable or not.
	voters int
	// walls are the machine clocks of the reachable voters.
	walls []time.Time
	// networkTimes is the network time of those other voters that keep one.
	networkTimes []time.Time
	// ledger is the time of the newest block.
	ledger time.Time
}

func newNetworkClock(cfg *Config) *networkClock {
	started, asleep := time.Now(), cfg.Asleep()
	return &networkClock{
		lease: cfg.Timing.Lease, wall: cfg.Now, state: clockUnset,
		uptime: func() time.Duration { return time.Since(started) + cfg.Asleep() - asleep },
	}
}

// originOf is the origin of a clock that shows t now.
func (c *networkClock) originOf(t time.Time) time.Time { return t.Round(0).Add(-c.uptime()) }

// read returns network time.
func (c *networkClock) read() (time.Time, clockState) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.state.canStamp() {
		return c.wall().Round(0), c.state
	}
	return c.origin.Add(c.uptime()), c.state
}

func (c *networkClock) now() time.Time {
	now, _ := c.read()
	return now
}

// acrossStep returns the times before and after a small step, if one is under way.
func (c *networkClock) acrossStep() []time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	up := c.uptime()
	if up >= c.step.until {
		return nil
	}
	return []time.Time{c.step.from.Add(up), c.step.to.Add(up)}
}

// offset is how far the clock with the given origin is ahead of network time.
func (c *networkClock) offset(origin time.Time) time.Duration {
	return origin.Add(c.uptime()).Sub(c.now()).Round(time.Millisecond)
}

// ownOffset is how far the machine's clock is ahead of network time.
func (c *networkClock) ownOffset() time.Duration { return c.offset(c.originOf(c.wall())) }

func (c *networkClock) heldJump() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.jump
}

// update corrects network time. confirmed is Config.ClockConfirmed.
func (c *networkClock) update(r clockReadings, confirmed func(time.Time) bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	up, own := c.uptime(), c.originOf(c.wall())
	refund := (up - c.updated) / (clockStepPeriod / maxClockStep)
	c.stepped, c.updated = c.stepped-min(max(c.stepped, -refund), refund), up
	agreed, ok := r.agreed(own)
	if c.state != clockEstablished {
		c.establish(r, own, agreed, ok)
		return
	}
	by := agreed.Sub(c.origin)
	if !ok || by.Abs() <= maxClockOffset {
		c.jump, c.quiet = 0, up
		if ok && (c.stepped+by).Abs() <= maxClockStep {
			c.origin, c.stepped = agreed, c.stepped+by
		}
		return
	}
	small := by.Abs() <= 2*maxClockStep && (c.stepped+by).Abs() <= maxClockStep
	if small && clocksAgree(own, agreed) { // reports alone may be late or false
		c.step = clockStep{from: c.origin, to: agreed, until: up + c.lease}
	}
	if up-c.quiet < 2*c.lease {
		return // reports that were held up on their way look like clocks that are behind
	}
	switch {
	case small:
		c.stepped += by
		c.step = clockStep{from: c.origin, to: agreed, until: up + 4*c.lease}
	case by.Abs() > 2*maxClockOffset && r.hasNetworkTime(agreed): // another voter has followed
	case confirmed(agreed.Add(up)):
	default:
		c.jump = by
		return
	}
	c.origin, c.jump, c.quiet = agreed, 0, up
}

// establish finds network time after a start. Voters that keep it take precedence over the machines' clocks, so that
// a restart does not release a jump. Callers hold the lock.
func (c *networkClock) establish(r clockReadings, own, agreed time.Time, ok bool) {
	if ok {
		r.networkTimes = r.credible(agreed)
	}
	switch {
	case ok && (len(r.networkTimes) == 0 || r.hasNetworkTime(agreed)):
		c.state, c.origin = clockEstablished, agreed
	case len(r.walls) <= r.voters/2:
		c.quiet = c.updated
	case len(r.walls) < r.voters && c.updated-c.quiet < 4*c.lease: // the others may yet report
	case len(r.networkTimes) > 0:
		c.state, c.origin = clockEstablished, slices.MinFunc(r.networkTimes, func(a, b time.Time) int {
			return int(a.Sub(own).Abs().Milliseconds() - b.Sub(own).Abs().Milliseconds())
		})
	default:
		if origin, ok := r.plausible(); ok {
			c.state, c.origin = clockTied, origin
		} else if c.state != clockTied {
			c.state = clockDisputed
		}
	}
}

// agreed returns the time on which the clocks of a majority of all voters agree. It prefers own, which was read
// without a network delay.
func (r clockReadings) agreed(own time.Time) (time.Time, bool) {
	walls, majority := slices.SortedFunc(slices.Values(r.walls), time.Time.Compare), r.voters/2+1
	for i := 0; i+majority <= len(walls); i++ {
		if !clocksAgree(walls[i], walls[i+majority-1]) {
			continue
		}
		if median := walls[i+majority/2]; !clocksAgree(own, median) {
			return median, true
		}
		return own, true
	}
	return time.Time{}, false
}

// hasNetworkTime reports whether another voter's network time agrees with origin.
func (r clockReadings) hasNetworkTime(origin time.Time) bool {
	return slices.ContainsFunc(r.networkTimes, func(t time.Time) bool { return clocksAgree(t, origin) })
}

// credible returns the network times that may overrule the majority's clocks. A single voter's word cannot move time
// ahead of them: that needs a second voter, or the ledger.
func (r clockReadings) credible(agreed time.Time) []time.Time {
	return slices.DeleteFunc(slices.Clone(r.networkTimes), func(t time.Time) bool {
		witnesses := 0
		for _, other := range r.networkTimes {
			if clocksAgree(t, other) {
				witnesses++
			}
		}
		return t.Sub(agreed) > maxClockOffset && t.After(r.ledger.Add(maxSkew)) && witnesses < 2
	})
}

// plausible breaks a tie: it rules out the clocks that the ledger has passed, and those far ahead of the rest. It
// fails if those that remain differ too much, because a guess would date transactions wrongly for good.
func (r clockReadings) plausible() (time.Time, bool) {
	walls := slices.SortedFunc(slices.Values(r.walls), time.Time.Compare)
	i := slices.IndexFunc(walls, func(t time.Time) bool { return r.ledger.Sub(t) <= maxClockOffset })
	if i < 0 { // ledger time stands still by any of them
		return walls[len(walls)-1], true
	}
	return walls[i], !slices.ContainsFunc(walls[i:], func(t time.Time) bool {
		lead := t.Sub(walls[i])
		return lead > maxSkew && lead < implausibleLead
	})
}

func clocksAgree(a, b time.Time) bool { return a.Sub(b).Abs() <= maxClockOffset }
