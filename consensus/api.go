package consensus

import (
	"context"
	"fmt"
	"time"

	"carbonledger/state"
	"carbonledger/tx"
)

// Submit commits transactions in the given order and returns a receipt for
// each. It works on any node, and goes on through changes of leader until ctx
// is done. Its errors are a *Refused or *Later (nothing happened), ErrNoLeader,
// ErrOneSite, ErrOverloaded, ErrDiskFull and ErrStopping (nothing happened), or
// ErrUnknownOutcome. That wraps a *Later if a quota ran out partway.
func (n *Node) Submit(ctx context.Context, raws [][]byte) (receipts []tx.Receipt, err error) {
	answers, err := n.submitter.submit(ctx, raws)
	for i := range answers {
		receipts = append(receipts, answers[i].Receipt)
	}
	return receipts, err
}

// SubmitDetailed is Submit, and also says whether this call booked each transaction or found it booked.
func (n *Node) SubmitDetailed(ctx context.Context, raws [][]byte) ([]Answer, error) {
	return n.submitter.submit(ctx, raws)
}

// Ledger is the live ledger. A restore may close it under its reader, whose
// next read then asks for it again.
func (n *Node) Ledger() *state.Ledger { return n.stores.ledger() }

// WaitHeight waits until this replica has executed the height.
func (n *Node) WaitHeight(ctx context.Context, height uint64) error {
	return n.agreement.waitHeight(ctx, height)
}

// WaitCurrent waits until this replica has executed all that any validator had executed when the call began, so that a
// read after it sees every earlier receipt. It goes on through changes of leader until ctx ends. While a voter runs a
// release that cannot take part, it may return sooner.
func (n *Node) WaitCurrent(ctx context.Context) error { return n.reads.waitCurrent(ctx) }

// WaitSites waits until the height, which was executed here, is at as many sites as the
// ledger asks for: only then may anybody be told of it.
func (n *Node) WaitSites(ctx context.Context, height uint64) error {
	return n.agreement.waitSites(ctx, height)
}

// AgreedHeight is the greatest height that a majority of voters, this one among
// them, executed alike, at as many sites as the ledger asks for; false while replicas
// are in dispute.
func (n *Node) AgreedHeight() (uint64, bool) { return n.agreement.agreedHeight() }

// Attestations are those of the newest height that a majority of voters has
// signed alike, or of the newest height at all where there is no such one. What too few
// sites have is not among them.
func (n *Node) Attestations() []tx.Attestation { return n.agreement.newestAttestations() }

// Now is network time. On a script clock, and until enough voters have been heard, it is this validator's clock.
func (n *Node) Now() time.Time { return n.timekeeper.now() }

// Validators are those that the ledger lists.
func (n *Node) Validators() []tx.Validator { return n.validators.all() }

// HasReportFrom reports whether this node has ever had a report from a validator, also from one that was removed since.
func (n *Node) HasReportFrom(v tx.Validator) bool {
	_, found := n.persisted.reportOf(server(v).ID)
	return found
}

// Leads says whether this node leads, as Status does, and asks nothing else for it.
func (n *Node) Leads() bool { return n.raft.leads() }

// HandOver moves the leadership from this node to a voter, and returns when that voter leads. It fails if this node
// does not lead, or the voter does not keep up. Writes pause for about three round trips.
func (n *Node) HandOver(to string) error { return n.handover.planned(n.life.ctx, to) }

// SetUnfit says why this node should not lead, for a reason that consensus does not
// see; empty where there is none any more.
func (n *Node) SetUnfit(why string) { n.fitness.setUnfit(why) }

// Status of this node now.
func (n *Node) Status() Status { return n.health.status(surveyResult{}) }

// Health examines this validator and, by depth, the others. It takes a round trip or two, and two seconds at most.
func (n *Node) Health(ctx context.Context, depth Depth) Health { return n.health.examine(ctx, depth) }

// SetExaminer completes the warnings from now on. See Config.AwaitExaminer for the time before.
func (n *Node) SetExaminer(e Examiner) { n.health.setExaminer(e) }

// Snapshot takes a snapshot now and lets Raft cut its log.
func (n *Node) Snapshot() error { return n.snapshotter.snapshotNow() }

// RenewSnapshot checks the state, copies all of it into a new snapshot, and reads that back. It returns the snapshot's
// name. Unlike Snapshot it shares no file with an earlier one, and does not cut the log. A majority of voters must be
// reachable to sign it.
func (n *Node) RenewSnapshot(ctx context.Context) (name string, err error) {
	return n.snapshotter.renew(ctx)
}

// Supersede ends this node's part at once: it hears nothing of Raft's any more, and gives no
// receipt. Its caller then shuts it down. A node that starts again is told by its
// configuration.
func (n *Node) Supersede(how string) {
	n.life.supersede(how)
	n.life.fail(fmt.Errorf("%w: %s", errRetired, how))
	// Raft is cut off, and runs on until Shutdown. Ended here, it would leave its queues
	// unanswered, and a second call to end it would not wait before the stores are closed.
	n.life.cancel()
	n.transport.hangUp()
}

// Done is closed when the node cannot go on; Err then says why.
func (n *Node) Done() <-chan struct{} { return n.life.done }

// Err is nil until Done is closed.
func (n *Node) Err() error { return n.life.failure() }
