//go:build linux

package campaign

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"carbonledger/node/api"
	"carbonledger/test/process"
)

// TestOldMajorityReturns: after a refounding the four validators that were thought to be lost
// run again, cut off from the one that went on. They are a majority of the old list, and clients
// that know nothing pay there. One client knows the news and speaks to one of them: then all of
// them acknowledge nothing any more.
func TestOldMajorityReturns(t *testing.T) {
	t.Parallel()
	n := found(t, "Wuhan", "Wuhan", "Shanghai", "Shanghai", "Beijing")
	on, old := n.at("Beijing")[0], append(n.at("Wuhan"), n.at("Shanghai")...)
	n.start(n.nodes...)
	n.awaitServing(n.nodes...)
	n.fill(256)
	n.kill(n.nodes...)
	var disks []*validator
	for _, v := range old {
		disks = append(disks, n.copyOf(v))
	}
	n.apply(n.plan(on), on)
	n.start(on)
	n.awaitServing(on)
	applied, err := n.asks(on).ListRefoundings(t.Context(), &api.ListRefoundingsRequest{})
	must(t, err)
	n.lines.cut(on.site)
	for run := range *runs {
		for _, pause := range []time.Duration{0, 500 * time.Millisecond} {
			t.Run(fmt.Sprintf("%v apart/%d", pause, run+1), func(t *testing.T) {
				for i, v := range old {
					copyDisk(t, disks[i].dir, v.dir)
				}
				n.majorityReturns(t, old, applied, pause)
				n.kill(old...)
			})
		}
	}
}

// majorityReturns starts them with so much time between two. Those that start together first
// take what they are given; of those that come one by one the first hears the news at once.
func (n *network) majorityReturns(t *testing.T, old []*validator, applied *api.ListRefoundingsResponse, pause time.Duration) {
	known := n.refoundings
	n.refoundings = nil
	defer func() { n.refoundings = known }()
	retirements := func(v *validator) int {
		log, err := os.ReadFile(v.process.Log)
		must(t, err)
		return bytes.Count(log, []byte("node: retired"))
	}
	earlier := map[*validator]int{}
	for _, v := range old {
		earlier[v] = retirements(v)
	}
	l := n.begin(old...)
	defer l.stop()
	if pause == 0 {
		n.start(old...)
		process.Await(t, "the old side takes something", func() (any, error) {
			if _, count := l.last(); count < 5 {
				return nil, fmt.Errorf("%d receipts", count)
			}
			return nil, nil
		})
	} else {
		n.start(old[0])
	}
	n.refoundings = known
	teller, err := api.NewClient(api.ClientConfig{Addresses: []string{old[0].api}, Refounding: applied.Newest, RefoundingApplied: applied.Applied})
	must(t, err)
	defer teller.Close()
	told := time.Now()
	for _, v := range old[1:] {
		if pause > 0 {
			tell(teller)
			awaitPast(time.Now().Add(pause))
			n.start(v)
		}
	}
	for _, v := range old {
		process.Await(t, v.name+" retires", func() (any, error) {
			if tell(teller); retirements(v) == earlier[v] {
				return nil, errors.New("its log does not say so")
			}
			return nil, nil
		})
	}
	retired := time.Now()
	awaitPast(retired.Add(2 * time.Second)) // the clients keep paying
	l.stop()
	if i := slices.IndexFunc(l.receipted, func(m moment) bool { return m.at.Add(-m.took).After(retired) }); i >= 0 {
		t.Errorf("%s acknowledged a payment that was sent after all had retired", l.receipted[i].from.name)
	}
	if last, count := l.last(); count > 0 {
		t.Logf("%d receipts of the old side, the last %v after a client with the news began to ask", count, last.Sub(told))
	}
	for _, v := range old {
		if !v.process.Running() {
			t.Errorf("%s does not stay to answer with the news:\n%s", v.name, v.process.Tail())
		}
	}
}

// tell asks anything: whoever is asked hears the news before.
func tell(c *api.Client) {
	ctx, cancel := context.WithTimeout(context.Background(), 200*time.Millisecond)
	defer cancel()
	_, _ = c.Head(ctx) // a node that is about to start does not answer
}
