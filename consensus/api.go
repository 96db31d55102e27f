package consensus

import (
	"context"
	"fmt"
	"time"

	"carbonledger/state"
	"carbonledger/tx"
)

// Submit commits the encoded transactions in the given order and returns a receipt for each. It works on any node, and
// retries across changes of leader until ctx is done.
//
// *Refused, *Later, ErrNoLeader, ErrOneSite, ErrOverloaded, ErrDiskFull, ErrStopping and ErrSuperseded mean that
// nothing was submitted. ErrUnknownOutcome means that the transactions may have been committed. It wraps a *Later if a
// quota ran out partway through the request.
func (n *Node) Submit(ctx context.Context, raws [][]byte) (receipts []tx.Receipt, err error) {
	answers, err := n.submitter.submit(ctx, raws)
	for i := range answers {
		receipts = append(receipts, answers[i].Receipt)
	}
	return receipts, err
}

// SubmitDetailed is like Submit, and also reports whether this call put each transaction on the ledger or found it
// already there.
func (n *Node) SubmitDetailed(ctx context.Context, raws [][]byte) ([]Answer, error) {
	return n.submitter.submit(ctx, raws)
}

// Ledger returns the live ledger. Restoring a snapshot closes and replaces it, so a reader whose ledger was closed must
// call Ledger again.
func (n *Node) Ledger() *state.Ledger { return n.stores.ledger() }

// WaitHeight waits until this replica has executed the block at height.
func (n *Node) WaitHeight(ctx context.Context, height uint64) error {
	return n.agreement.waitHeight(ctx, height)
}

// WaitCurrent waits until this replica has executed every block that any validator had executed when the call began, so
// that a read after it sees every earlier receipt. It retries across changes of leader until ctx ends. While a voter
// runs an earlier release that lacks this check, it may return sooner.
func (n *Node) WaitCurrent(ctx context.Context) error { return n.reads.waitCurrent(ctx) }

// WaitSites waits until the block at height, which this node has executed, has reached as many sites as the ledger
// parameter sites.acknowledged requires. Its results must not be shown to clients before that.
func (n *Node) WaitSites(ctx context.Context, height uint64) error {
	return n.agreement.waitSites(ctx, height)
}

// AgreedHeight returns the greatest height that a majority of voters has executed with the same running hash as this
// node, at as many sites as the ledger requires. It returns false while a dispute between replicas is unresolved.
func (n *Node) AgreedHeight() (uint64, bool) { return n.agreement.agreedHeight() }

// Attestations returns the matching attestations (signed height and running hash) of the newest height for which their
// number is at least a majority of the voters. If no recent height has that many, it returns the largest matching set.
// It skips heights that have not reached as many sites as the ledger requires.
func (n *Node) Attestations() []tx.Attestation { return n.agreement.newestAttestations() }

// Now returns network time, which the voters keep together and stamp blocks with. On a script clock, and until enough
// voters have reported, it returns the time of this validator's own clock.
func (n *Node) Now() time.Time { return n.timekeeper.now() }

// Validators returns the validators that the local ledger lists.
func (n *Node) Validators() []tx.Validator { return n.validators.all() }

// HasReportFrom reports whether this node has ever received a report from v, even if v has since been removed.
func (n *Node) HasReportFrom(v tx.Validator) bool {
	_, found := n.persisted.attestationOf(server(v).ID)
	return found
}

// Leads reports whether this node is the leader. It agrees with Status, and is cheaper.
func (n *Node) Leads() bool { return n.raft.leads() }

// HandOver transfers leadership from this node to the named voter, and returns when that voter leads. It fails if this
// node does not lead, or the voter does not keep up. Writes pause for about three round trips.
func (n *Node) HandOver(to string) error { return n.handover.planned(n.life.ctx, to) }

// SetUnfit marks this node as unfit to lead, for a reason that this package cannot detect, such as a damaged
// transparency log. An empty reason clears the mark.
func (n *Node) SetUnfit(why string) { n.fitness.setUnfit(why) }

// Status returns this node's current status.
func (n *Node) Status() Status { return n.health.status(surveyResult{}) }

// Health examines this validator and, depending on depth, the others. It takes a round trip or two, and two seconds at
// most.
func (n *Node) Health(ctx context.Context, depth Depth) Health { return n.health.examine(ctx, depth) }

// SetExaminer installs e, which adds its own warnings to every later health report. See Config.AwaitExaminer for the
// time before this call.
func (n *Node) SetExaminer(e Examiner) { n.health.setExaminer(e) }

// Snapshot takes a snapshot now and lets Raft compact its log.
func (n *Node) Snapshot() error { return n.snapshotter.snapshotNow() }

// RenewSnapshot checks the state, copies all of it into a new snapshot, and reads that back. It returns the snapshot's
// name. Unlike Snapshot it shares no file with an earlier one, and does not compact the log. A majority of voters must
// be reachable to sign it.
func (n *Node) RenewSnapshot(ctx context.Context) (name string, err error) {
	return n.snapshotter.renew(ctx)
}

// Supersede takes this node out of consensus at once, because a forced recovery, described by how, has replaced it. The
// node handles no more Raft messages and issues no more receipts. The caller must then call Shutdown, and set
// Config.Superseded on every later start.
func (n *Node) Supersede(how string) {
	n.life.supersede(how)
	n.life.fail(fmt.Errorf("%w: %s", errRetired, how))
	// Raft is only disconnected, and runs until Shutdown. Stopping it here would leave its queued futures unanswered,
	// and Shutdown's second attempt to stop it would return without waiting, before the stores are closed.
	n.life.cancel()
	n.transport.closeOutgoing()
}

// Done returns a channel that is closed when the node has failed or is shutting down. Err then returns the cause.
func (n *Node) Done() <-chan struct{} { return n.life.done }

// Err returns the reason why the node stopped, or nil if Done is not closed yet.
func (n *Node) Err() error { return n.life.failure() }
