package consensus

import (
	"slices"
	"sync"
	"time"
)

const (
	// maxClockOffset is how far apart two clocks may be and still agree.
	maxClockOffset = 2 * time.Second
	// maxClockStep is how far network time follows the voters' clocks without an operator's confirmation. This
	// allowance is replenished over clockStepPeriod, so many small steps, or clocks that stand still, count as one
	// large step.
	maxClockStep, clockStepPeriod = time.Minute, time.Hour
	// implausibleLead is how far a clock must be ahead of another to be ruled out when no majority of clocks agrees. If
	// it were right, the network would have been down for longer than that.
	implausibleLead = 7 * 24 * time.Hour
)

// networkClock keeps network time, with which a validator stamps its blocks and checks the stamps of others. It
// advances with the node's uptime, and is corrected to the clocks on which a majority of voters agrees. ADR 044 has the
// design.
//
// A clock's time is held as its origin: what the clock would have shown at uptime zero. An origin stays constant while
// its clock runs properly, so readings of different ages can be compared.
type networkClock struct {
	lease  time.Duration
	wall   func() time.Time
	uptime func() time.Duration

	// mu guards the fields below it.
	mu    sync.Mutex
	state clockState
	// origin is network time at uptime zero. It is valid only if state.canStamp().
	origin time.Time
	// stepped is the signed sum of the recent corrections to network time, which counts against maxClockStep. It decays
	// to zero by maxClockStep in each clockStepPeriod.
	stepped time.Duration
	// jump is how far the majority's clocks are ahead of network time, while network time refuses to follow them
	// without an operator's confirmation. It is 0 otherwise.
	jump time.Duration
	// updated is the uptime at the last update. quiet is the uptime at the last update that had no correction pending,
	// or, before network time is established, that lacked a majority's clocks. Waits are measured from quiet.
	updated, quiet time.Duration
	// step is the latest correction of network time within maxClockStep, whether pending or already applied.
	step clockStep
}

// clockStep is a correction of network time, given as its values at uptime zero before and after. Voters apply it at
// different moments, so block stamps are checked against both times until the given uptime.
type clockStep struct {
	from, to time.Time
	until    time.Duration
}

// clockState says whether and how a node has established network time since it started.
type clockState int

const (
	// clockUnset means that too few voters have reported their clocks since the start. The machine's clock is used.
	clockUnset clockState = iota
	// clockDisputed means that no majority of the voters' clocks has agreed since the start, no voter has network time,
	// and more than one clock may be right. The machine's clock is used, and the node stamps no blocks.
	clockDisputed
	// clockTied means that no majority of the voters' clocks has agreed since the start, but all times except one are
	// ruled out as implausible. That time is used until a majority agrees.
	clockTied
	// clockEstablished means that the node has taken network time from a majority's clocks, or from voters that already
	// had it.
	clockEstablished
)

// canStamp reports whether a node in this state knows network time well enough to put a timestamp on a block.
func (s clockState) canStamp() bool { return s == clockTied || s == clockEstablished }

// clockReadings is the input for one update of network time. Each time in it is an origin: what that clock would have
// shown when this node's uptime was zero.
type clockReadings struct {
	// voters is the number of all voters, reachable or not.
	voters int
	// walls are the machine clocks of the reachable voters, including this node if it is a voter.
	walls []time.Time
	// networkTimes are the network times of the other reachable voters that have established one.
	networkTimes []time.Time
	// ledger is the time of the ledger's newest block.
	ledger time.Time
}

func newNetworkClock(cfg *Config) *networkClock {
	started, asleep := time.Now(), cfg.Asleep()
	return &networkClock{
		lease: cfg.Timing.Lease, wall: cfg.Now, state: clockUnset,
		uptime: func() time.Duration { return time.Since(started) + cfg.Asleep() - asleep },
	}
}

// originOf returns the origin of a clock that shows t now: what it would have shown when this node's uptime was zero.
func (c *networkClock) originOf(t time.Time) time.Time { return t.Round(0).Add(-c.uptime()) }

// read returns network time and the clock's state. While the state does not allow stamping blocks, it returns the
// machine's time instead.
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

// acrossStep returns the current network time both without and with a small correction that the voters are applying. A
// block's stamp may match either. It returns nil if no correction is under way.
func (c *networkClock) acrossStep() []time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	up := c.uptime()
	if up >= c.step.until {
		return nil
	}
	return []time.Time{c.step.from.Add(up), c.step.to.Add(up)}
}

// offset returns how far a clock is ahead of network time, given what it would have shown at uptime zero.
func (c *networkClock) offset(origin time.Time) time.Duration {
	return origin.Add(c.uptime()).Sub(c.now()).Round(time.Millisecond)
}

// ownOffset returns how far this machine's clock is ahead of network time.
func (c *networkClock) ownOffset() time.Duration { return c.offset(c.originOf(c.wall())) }

// heldJump returns how far the majority's clocks have jumped ahead of network time without its following them, or 0 if
// no jump awaits confirmation.
func (c *networkClock) heldJump() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.jump
}

// update corrects network time to the time on which a majority of the voters' clocks agrees. It follows a jump beyond
// the maxClockStep allowance only if another voter has followed it, or if confirmed reports that an operator has
// confirmed the new time.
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
		return // wait, because delayed reports look like clocks that are behind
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

// establish tries to find network time after a start. own is this machine's clock, and agreed the majority's time if ok
// is set, both at uptime zero. Voters that already have network time take precedence over the machines' clocks, so that
// a restart does not accept an unconfirmed jump. The caller must hold c.mu.
func (c *networkClock) establish(r clockReadings, own, agreed time.Time, ok bool) {
	if ok {
		r.networkTimes = r.credible(agreed)
	}
	switch {
	case ok && (len(r.networkTimes) == 0 || r.hasNetworkTime(agreed)):
		c.state = clockEstablished
		c.origin = agreed
	case len(r.walls) <= r.voters/2:
		c.quiet = c.updated
	case len(r.walls) < r.voters && c.updated-c.quiet < 4*c.lease: // the others may yet report
	case len(r.networkTimes) > 0:
		c.state = clockEstablished
		c.origin = slices.MinFunc(r.networkTimes, func(a, b time.Time) int {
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

// agreed returns the time on which the clocks of a majority of all voters agree, and false if there is none. It returns
// own, this machine's clock, if that agrees with them, because own was read without a network delay.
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

// hasNetworkTime reports whether another voter's network time agrees with origin, a clock's time at uptime zero.
func (r clockReadings) hasNetworkTime(origin time.Time) bool {
	return slices.ContainsFunc(r.networkTimes, func(t time.Time) bool { return clocksAgree(t, origin) })
}

// credible returns the other voters' network times that may overrule agreed, the time of the majority's clocks. A
// single voter cannot move time ahead of agreed: a later time counts only if a second voter or the ledger supports it.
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

// plausible picks a time when no majority of clocks agrees. It rules out the clocks that are behind ledger time, and
// those at least implausibleLead ahead of the rest, and returns the earliest remaining one. It returns false if the
// remaining clocks differ by more than maxSkew, because a wrong guess would misdate transactions permanently.
func (r clockReadings) plausible() (time.Time, bool) {
	walls := slices.SortedFunc(slices.Values(r.walls), time.Time.Compare)
	i := slices.IndexFunc(walls, func(t time.Time) bool { return r.ledger.Sub(t) <= maxClockOffset })
	if i < 0 { // all clocks are behind the ledger, so ledger time stands still with any of them
		return walls[len(walls)-1], true
	}
	return walls[i], !slices.ContainsFunc(walls[i:], func(t time.Time) bool {
		lead := t.Sub(walls[i])
		return lead > maxSkew && lead < implausibleLead
	})
}

func clocksAgree(a, b time.Time) bool { return a.Sub(b).Abs() <= maxClockOffset }
