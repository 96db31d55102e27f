package consensus

import (
	"carbonledger/state"
	"carbonledger/tx"
)

// Ledger is the live ledger. A restore may close it under its reader, whose
// next read then asks for it again.
func (n *Node) Ledger() *state.Ledger { return n.stores.ledger() }

// Done is closed when the node cannot go on; Err then says why.
func (n *Node) Done() <-chan struct{} { return n.life.done }

// HasReportFrom reports whether this node has ever had a report from a validator, also from one that was removed since.
func (n *Node) HasReportFrom(v tx.Validator) bool {
	_, heard := n.memory.of(server(v).ID)
	return heard
}

// Err is nil until Done is closed.
func (n *Node) Err() error { return n.life.failure() }

// Leads says whether this node leads, as Status does, and asks nothing else for it.
func (n *Node) Leads() bool { return n.raft.leads() }

// Validators are those that the ledger lists.
func (n *Node) Validators() []tx.Validator { return n.validators.all() }
