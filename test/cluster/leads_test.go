package cluster

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/tx"
)

// TestLeads: the narrow question that publication asks has the answer of the whole
// status: one node leads, and another one once leadership went to it.
func TestLeads(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1})
		for _, leader := range []string{"n2", "n3"} {
			c.must(c.Lead(leader))
			c.pay(leader, "led-by-"+leader)
			for _, name := range c.Names {
				n := c.Nodes[name]
				if leads := n.Leads(); leads != (name == leader) || leads != (n.Status().Role == "Leader") {
					t.Errorf("%s leads: %v says whether %s leads, whose role is %s", leader, leads, name, n.Status().Role)
				}
			}
		}
	})
}

// BenchmarkLeads measures the narrow question beside the whole status.
func BenchmarkLeads(b *testing.B) {
	c := New(b, Options{Voters: 3, Entities: 1})
	n := c.Nodes[c.Leader()]
	for name, leads := range map[string]func() bool{
		"narrow": n.Leads,
		"status": func() bool { return n.Status().Role == "Leader" },
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if !leads() {
					b.Fatal("another node leads")
				}
			}
		})
	}
}

// TestLeaderLosesItsVote: it follows the next leader, and can lead again once it has its vote back.
func TestLeaderLosesItsVote(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 4, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		n1 := c.Founding.Validators[0]
		for _, n1.Voter = range []bool{false, true} {
			set := tx.Operation{Operation: &tx.Operation_SetValidator{SetValidator: &tx.SetValidator{Validator: n1}}}
			receipts, err := c.Submit("n2", c.Sign("ministry", fmt.Sprint("votes-", n1.Voter), set))
			c.must(err)
			if no := receipts[0].Rejection(); no != nil {
				t.Fatal(no)
			}
			time.Sleep(5 * time.Second)
			if s := c.Nodes["n1"].Status(); !s.Serving || s.Role != "Follower" || len(s.Pending) > 0 {
				t.Fatalf("voter: %v, role %s, problem %q, pending %q", n1.Voter, s.Role, s.Problem, s.Pending)
			}
			c.Level(c.pay("n1", fmt.Sprint("after-", n1.Voter)).Height)
		}
		c.must(c.Lead("n1"))
	})
}
