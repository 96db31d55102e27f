package cluster

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/internal/longtest"
)

// Voters follow a step of all clocks at different moments. The blocks in between are no fault of the leader.
func TestSmallStepKeepsTheLeader(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for _, step := range []time.Duration{37 * time.Second, -37 * time.Second} {
		// Staggered restarts decide whether the leader follows the step before or after the others.
		for _, stagger := range []time.Duration{7 * time.Millisecond, 150 * time.Millisecond} {
			t.Run(fmt.Sprint(step, "/", stagger), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { payThroughStep(t, step, stagger) })
			})
		}
	}
}

func payThroughStep(t *testing.T, step, stagger time.Duration) {
	c := honest(t, Options{Voters: 5, NoConservation: true})
	c.must(c.Lead("n1"))
	c.Level(c.pay("n1", "before").Height)
	for _, name := range c.Names[1:] {
		time.Sleep(stagger)
		c.Stop(name)
		c.Start(name)
		time.Sleep(time.Second)
	}
	c.setClocks(step, c.Names...)
	for i := range 150 {
		c.pay("n1", fmt.Sprint("during-", i))
		time.Sleep(20 * time.Millisecond)
	}
	if leader := c.Leader(); leader != "n1" {
		t.Errorf("%s has replaced the leader", leader)
	}
	if off := time.Until(c.Nodes["n2"].Now()); (off - step).Abs() > time.Second {
		t.Errorf("network time has moved by %v", off)
	}
}
