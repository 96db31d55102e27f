package node

import (
	"context"
	"time"

	"carbonledger/consensus"
)

// SetNow replaces the machine's clock.
func (c *Config) SetNow(now func() time.Time) { c.now = now }

// ClockStatus returns the clock status that consensus reports.
func (n *Node) ClockStatus() consensus.ClockStatus { return n.consensus.Status().Clock }

// Timing returns the consensus timing that the profile and the lease select.
func (c *Config) Timing() (consensus.Timing, error) { return c.timing() }

// Snapshot takes a snapshot now, without waiting for the Raft log to grow.
func (n *Node) Snapshot() error { return n.consensus.Snapshot() }

// CheckBooks runs the hourly conservation check now.
func (n *Node) CheckBooks() error { return n.checkConservation() }

// Check returns the health that "status --check" requests from a node.
func (n *Node) Check() consensus.Health {
	return n.consensus.Health(context.Background(), consensus.Probe)
}

// Stopping is closed when Stop begins.
func (n *Node) Stopping() <-chan struct{} { return n.stopping }
