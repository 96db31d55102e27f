package node

import (
	"context"
	"time"

	"carbonledger/consensus"
)

// SetNow replaces the machine's clock.
func (c *Config) SetNow(now func() time.Time) { c.now = now }

// ClockStatus is that of consensus.
func (n *Node) ClockStatus() consensus.ClockStatus { return n.consensus.Status().Clock }

// Timing is what the settings make of the profile.
func (c *Config) Timing() (consensus.Timing, error) { return c.timing() }

// Snapshot makes the node take a snapshot now, which otherwise only the size of
// its Raft log does.
func (n *Node) Snapshot() error { return n.consensus.Snapshot() }

// CheckBooks adds up every account now, which otherwise only the hour does.
func (n *Node) CheckBooks() error { return n.checkConservation() }

// Check is what "status --check" asks of a node.
func (n *Node) Check() consensus.Health {
	return n.consensus.Health(context.Background(), consensus.Probe)
}

// Stopping is closed when Stop begins.
func (n *Node) Stopping() <-chan struct{} { return n.stopping }
