package consensus

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
	"unicode"
)

// A receiver that refuses a snapshot closes the stream, often while the sender is still writing, so the sender gets no
// reply. The receiver therefore keeps the reason, and the sender asks for it afterwards.

// snapshotRefusal records why a node refused a snapshot. Its exported fields are returned to the snapshot's sender on
// request.
type snapshotRefusal struct {
	Reason string `json:"reason"`
	// Damaged is set if the snapshot's content is corrupt, so that the sender should take a new one.
	Damaged bool `json:"damaged,omitempty"`

	at time.Time
	// height is the receiver's ledger height when it refused the snapshot.
	height uint64
	// fetched is set once the snapshot's sender has asked for the refusal.
	fetched bool
}

// refusalLife is how long the node's status shows a snapshot refusal, unless it is repeated or resolved before.
const refusalLife = 10 * time.Minute

// snapshotRefusals holds the latest snapshot refusals by peer name. ours has this node's refusals of each peer's
// snapshot, and peers has each peer's refusal of this node's.
type snapshotRefusals struct {
	mu          sync.Mutex
	ours, peers map[string]*snapshotRefusal
}

// note records why this node, at the given ledger height, refused a snapshot from sender. If why is nil or
// errSnapshotHeld, the snapshot was accepted, and note clears all of this node's refusals.
func (r *snapshotRefusals) note(sender string, height uint64, why error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if why == nil || errors.Is(why, errSnapshotHeld) {
		clear(r.ours)
		return
	}
	r.ours[sender] = &snapshotRefusal{
		Reason: printable(why.Error()), Damaged: errors.As(why, new(damagedSnapshot)), at: time.Now(), height: height,
	}
}

// take returns this node's last refusal of a snapshot from sender, or nil if there is none. It returns each refusal
// only once, so that the sender does not mistake it for the outcome of a later transfer.
func (r *snapshotRefusals) take(sender string) *snapshotRefusal {
	r.mu.Lock()
	defer r.mu.Unlock()
	last := r.ours[sender]
	if last == nil || last.fetched {
		return nil
	}
	last.fetched = true
	return new(*last)
}

// notePeer records that a peer refused this node's snapshot, and reports whether the reason differs from that peer's
// previous one.
func (r *snapshotRefusals) notePeer(receiver, reason string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	last := r.peers[receiver]
	r.peers[receiver] = &snapshotRefusal{Reason: reason, at: time.Now()}
	return last == nil || last.Reason != reason
}

// clearPeer forgets that a peer refused this node's snapshot. It is called when the peer makes progress.
func (r *snapshotRefusals) clearPeer(receiver string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.peers, receiver)
}

// describe returns a sorted status line for each snapshot refusal younger than refusalLife. height is the current
// ledger height: a refusal by this node is omitted once its height has changed.
func (r *snapshotRefusals) describe(height uint64) (all []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for sender, last := range r.ours {
		if last.height == height && time.Since(last.at) < refusalLife {
			all = append(all, fmt.Sprintf("refused the snapshot of %s: %s", sender, last.Reason))
		}
	}
	for receiver, last := range r.peers {
		if time.Since(last.at) < refusalLife {
			all = append(all, refusedBy(receiver, last.Reason))
		}
	}
	slices.Sort(all)
	return all
}

func refusedBy(receiver, reason string) string {
	return receiver + " refused this node's snapshot: " + reason
}

// printable makes a text that comes from or goes to a peer safe to log: it keeps the first 400 characters, and replaces
// unprintable ones with spaces.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return ' '
	}, fmt.Sprintf("%.400s", text))
}

// transferFailed asks receiver why the transfer of the named snapshot failed, and records the reason. If the receiver
// answers at all, it also requests a check of the local snapshots, because an earlier release gives no reason.
func (sn *snapshotter) transferFailed(ctx context.Context, receiver, snapshot string) {
	var a answer
	if sn.asker.ask(ctx, receiver, question{Refusal: true}, &a) != nil {
		return // it is unreachable
	}
	if r := a.Refusal; r != nil {
		if reason := printable(r.Reason); sn.refusals.notePeer(receiver, reason) {
			sn.cfg.Logger.Warn("consensus: snapshot transfer failed", "because", refusedBy(receiver, reason))
		}
		if r.Damaged {
			sn.scrub.reported.Store(&snapshot)
		}
	}
	nudge(sn.scrub.suspect)
}

// damagedSnapshot is the error for a snapshot whose content is corrupt, as opposed to a fault of the receiver.
type damagedSnapshot struct{ cause error }

func (d damagedSnapshot) Unwrap() error { return d.cause }

// Error describes the damage. It omits the store's advice to check the local disk, because that disk holds only a copy
// of the sender's snapshot.
func (d damagedSnapshot) Error() string {
	text, _, _ := strings.Cut(d.cause.Error(), "\n")
	if _, finding, ok := strings.Cut(text, "check the disk, then start again: "); ok {
		text = finding
	}
	return "the snapshot is damaged: " + text
}

// blameSnapshot wraps an error from unpacking or opening a snapshot as a damagedSnapshot. It returns nil and operating
// system errors unchanged, except that a missing file counts as damage.
func blameSnapshot(err error) error {
	if err == nil || errors.As(err, new(syscall.Errno)) && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return damagedSnapshot{err}
}
