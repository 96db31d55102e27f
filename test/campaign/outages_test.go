//go:build linux

package campaign

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"text/tabwriter"
	"time"

	"carbonledger/test/process"
)

var (
	outages     = flag.Int("outages", 0, "how often TestOutages measures each event")
	onlySystems = flag.String("systems", "", "regular expression for the systems of TestOutages: carbonledger, etcd")
	onlyEvents  = flag.String("events", "", "regular expression for the events of TestOutages: power, kill, rolling, return")
)

const (
	// probeInterval is the time between two writes of the client that measures an outage.
	probeInterval = 20 * time.Millisecond
	// margin is how many of its writes are acknowledged before an event, and after it.
	margin = 25
	// longAbsence lets hashicorp/raft's pause between failed appends grow to its maximum of 10 s.
	longAbsence = 15 * time.Second

	primarySite = "Wuhan"
)

// cluster is five members of a replicated system. A member is an index of process.FiveSites.
type cluster interface {
	// leader waits until the running members follow one leader.
	leader() int
	// start returns when the members are ready. If the cluster has a primary site, that site then leads.
	start(members ...int)
	// stop sends SIGTERM, kill SIGKILL, and freeze SIGSTOP. Each returns when the signal has taken effect.
	stop(members ...int)
	kill(members ...int)
	freeze(members ...int)
	// writer connects to one member, until ctx ends.
	writer(ctx context.Context, member int) write
	// failoverWriter connects the system's own client to all members, and prefers one. It is nil if not measured.
	failoverWriter(ctx context.Context, first int) write
}

// write submits one new write, and returns nil if it was acknowledged. Any goroutine may call it.
type write func() error

// outage is what clients saw of one event.
type outage struct {
	// wait is the longest time from any moment until a write that was submitted at or after it was acknowledged.
	// A write that a system drops therefore costs it nothing, once it acknowledges a later one.
	wait time.Duration
	// request is the longest time that one request of the failover client took.
	request time.Duration
}

// outageEvents are the rows of the table. The last one needs a cluster with a primary site.
var outageEvents = []struct {
	key, name string
	measure   func(*testing.T, cluster) outage
}{
	{"power", "The leader's site loses power silently", losePower},
	{"kill", "The leader's process is killed", killLeader},
	{"rolling", "A rolling restart", restartAll},
	{"return", "The primary site returns", returnPrimary},
}

// TestOutages measures the outage table, for "go run -C test/peers . --outages".
func TestOutages(t *testing.T) {
	if *outages == 0 {
		t.Skip("this measurement runs only with -outages")
	}
	systems, systemsErr := regexp.Compile(*onlySystems)
	events, eventsErr := regexp.Compile(*onlyEvents)
	must(t, systemsErr, eventsErr)
	var rows []string
	for _, system := range []struct {
		name  string
		start func(t *testing.T, primary string) cluster
	}{{"carbonledger", startLedgerCluster}, {"etcd", startEtcdCluster}} {
		if !systems.MatchString(system.name) {
			continue
		}
		t.Run(system.name, func(t *testing.T) {
			measured := map[string][]outage{}
			defer func() { rows = append(rows, outageRows(system.name, measured)...) }() // also after a failure
			measureOutages(t, system.start, events, measured)
		})
	}
	if len(rows) == 0 {
		t.Fatal("nothing was measured: check the selection of systems and events")
	}
	var table strings.Builder
	w := tabwriter.NewWriter(&table, 0, 4, 2, ' ', 0)
	fmt.Fprintln(w, "system\tevent\ttimes\tlongest wait: median\tmaximum\tlongest request: median\tmaximum")
	fmt.Fprintln(w, strings.Join(rows, "\n"))
	must(t, w.Flush())
	t.Logf("\n%s\netcd has no primary site: it gets move-leader when the site is ready again.", &table)
}

// measureOutages uses two clusters. While the primary site of one is away, the other events happen in the other one.
// Only one cluster at a time has clients.
func measureOutages(t *testing.T, start func(*testing.T, string) cluster, only *regexp.Regexp, into map[string][]outage) {
	plain := sync.OnceValue(func() cluster { return start(t, "") })
	var withPrimary cluster
	if only.MatchString("return") {
		withPrimary = start(t, primarySite)
	}
	for round := range *outages {
		left := time.Now()
		if withPrimary != nil {
			left = losePrimary(t, withPrimary, round%2 == 1)
		}
		for _, event := range outageEvents {
			if !only.MatchString(event.key) {
				continue
			}
			c := withPrimary
			if event.key == "return" {
				process.HoldFault(time.Until(left.Add(longAbsence)))
			} else {
				c = plain()
			}
			o := event.measure(t, c)
			into[event.key] = append(into[event.key], o)
			t.Logf("%s: wait %s, request %s", event.key, seconds(o.wait), seconds(o.request))
		}
	}
}

func outageRows(system string, measured map[string][]outage) (rows []string) {
	for _, event := range outageEvents {
		var waits, requests []time.Duration
		for _, o := range measured[event.key] {
			waits = append(waits, o.wait)
			requests = append(requests, o.request)
		}
		if len(waits) > 0 {
			rows = append(rows, strings.Join([]string{
				system, event.name, fmt.Sprint(len(waits)), seconds(part(waits, 50)), seconds(part(waits, 100)),
				seconds(part(requests, 50)), seconds(part(requests, 100)),
			}, "\t"))
		}
	}
	return rows
}

func seconds(d time.Duration) string {
	if d == 0 {
		return "-"
	}
	return fmt.Sprintf("%.2f s", d.Seconds())
}

// membersAt returns the members of a site, and a random member of another site.
func membersAt(site string) (members []int, outsider int) {
	var others []int
	for i, s := range process.FiveSites() {
		if s == site {
			members = append(members, i)
		} else {
			others = append(others, i)
		}
	}
	return members, others[rand.N(len(others))]
}

// losePower freezes the leader's site, so that its sockets stay open and silent. That site always has two members.
func losePower(t *testing.T, c cluster) outage {
	site, survivor := membersAt(process.FiveSites()[c.leader()])
	if len(site) == 1 {
		c.stop(site...)
		c.leader()
		c.start(site...)
		return losePower(t, c)
	}
	o := observe(t, c, survivor, func(*probe) { c.freeze(site...) })
	c.kill(site...)
	c.start(site...)
	return o
}

func killLeader(t *testing.T, c cluster) outage {
	leader := c.leader()
	_, survivor := membersAt(process.FiveSites()[leader])
	o := observe(t, c, survivor, func(*probe) { c.kill(leader) })
	c.start(leader)
	return o
}

// restartAll keeps the probe at a member that is running. The failover client has to find one itself.
func restartAll(t *testing.T, c cluster) outage {
	order := rand.Perm(len(process.FiveSites()))
	return observe(t, c, order[2], func(p *probe) {
		for i, member := range order {
			p.moveTo(order[(i+2)%len(order)])
			c.stop(member)
			c.start(member)
		}
	})
}

// losePrimary kills the primary site, and returns the time of that. The site misses a second of writes if it is to
// have a backlog. Otherwise it misses one, so that it looks fit to lead as soon as it is back.
func losePrimary(t *testing.T, c cluster, backlog bool) time.Time {
	site, survivor := membersAt(primarySite)
	c.kill(site...)
	left := time.Now()
	c.leader()
	if backlog {
		observe(t, c, survivor, func(*probe) {})
		return left
	}
	ctx, disconnect := context.WithCancel(t.Context())
	defer disconnect()
	process.Until(t, "a write is acknowledged", c.writer(ctx, survivor))
	return left
}

func returnPrimary(t *testing.T, c cluster) outage {
	site, survivor := membersAt(primarySite)
	return observe(t, c, survivor, func(*probe) { c.start(site...) })
}

// observe lets an event happen while two clients write at a member: a probe, and the system's failover client, which
// sends one request at a time.
func observe(t *testing.T, c cluster, member int, event func(*probe)) outage {
	ctx, cancel := context.WithCancel(t.Context())
	var clients sync.WaitGroup
	defer clients.Wait()
	defer cancel()
	p := &probe{connect: func(member int) write { return c.writer(ctx, member) }}
	p.moveTo(member)
	clients.Go(func() { p.run(ctx) })
	p.awaitAcknowledged(t, 1)
	var longestRequest time.Duration
	lastRequest, disconnect := context.WithCancel(t.Context()) // outlasts ctx, so that every request is completed
	defer disconnect()
	request := c.failoverWriter(lastRequest, member)
	if request != nil {
		clients.Go(func() { longestRequest = repeatRequest(ctx, t, request) })
	}
	p.awaitAcknowledged(t, margin+rand.N(margin/2)) // the event has no fixed place between two heartbeats
	began := time.Now()
	event(p)
	p.awaitAcknowledged(t, margin)
	ended := time.Now()
	p.awaitAcknowledged(t, 1)
	cancel()
	clients.Wait()
	return outage{wait: longestWait(p.writes, began, ended), request: longestRequest}
}

// repeatRequest returns the longest time that a request took. It completes the one in progress when ctx ends.
func repeatRequest(ctx context.Context, t *testing.T, request write) (longest time.Duration) {
	every(ctx, probeInterval, func() {
		began := time.Now()
		err := request()
		if err != nil {
			t.Errorf("a request of the failover client failed: %v", err)
		}
		longest = max(longest, time.Since(began))
	})
	return longest
}

// probe submits a write at every interval, without waiting for earlier ones.
type probe struct {
	connect func(member int) write
	write   atomic.Pointer[write]

	mu sync.Mutex
	// writes are the acknowledged ones, in the order of their acknowledgement.
	writes []span
}

type span struct{ submitted, acknowledged time.Time }

func (p *probe) moveTo(member int) { p.write.Store(new(p.connect(member))) }

func (p *probe) run(ctx context.Context) {
	var pending sync.WaitGroup
	defer pending.Wait()
	every(ctx, probeInterval, func() {
		pending.Go(func() {
			submitted := time.Now()
			err := (*p.write.Load())()
			if err != nil {
				return
			}
			p.mu.Lock()
			defer p.mu.Unlock()
			p.writes = append(p.writes, span{submitted, time.Now()})
		})
	})
}

// awaitAcknowledged waits until count writes that are submitted from now on are acknowledged.
func (p *probe) awaitAcknowledged(t *testing.T, count int) {
	since := time.Now()
	process.Until(t, "new writes are acknowledged", func() error {
		p.mu.Lock()
		defer p.mu.Unlock()
		have := 0
		for _, w := range p.writes {
			if w.submitted.After(since) {
				have++
			}
		}
		if have < count {
			return fmt.Errorf("%d of %d", have, count)
		}
		return nil
	})
}

// longestWait computes outage.wait for the moments between two times, from writes in the order of acknowledgement.
func longestWait(writes []span, from, until time.Time) (longest time.Duration) {
	waitingSince := from
	for _, w := range writes {
		if w.submitted.Before(waitingSince) || waitingSince.After(until) {
			continue
		}
		longest = max(longest, w.acknowledged.Sub(waitingSince))
		waitingSince = w.submitted
	}
	return longest
}

func TestLongestWait(t *testing.T) {
	at := time.UnixMilli
	// The write of 20 is acknowledged very late, and those of 40 to 980 are dropped.
	writes := []span{{at(0), at(30)}, {at(1000), at(1030)}, {at(1020), at(1050)}, {at(20), at(7000)}, {at(7000), at(7030)}}
	got := longestWait(writes, at(10), at(1010))
	if got != 1020*time.Millisecond {
		t.Errorf("the longest wait is %v, and not that from 10 to 1030 ms", got)
	}
}
