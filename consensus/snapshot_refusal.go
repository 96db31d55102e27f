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

// A receiver that refuses a snapshot closes the stream, often while the sender is still writing. So it keeps the reason,
// and the sender asks for it.

// snapshotRefusal is why a snapshot was not accepted.
type snapshotRefusal struct {
	Reason string `json:"reason"`
	// Damaged is set if the fault is in the snapshot, so that a new one helps.
	Damaged bool `json:"damaged,omitempty"`

	at time.Time
	// height is that of the receiver then, and told whether the sender has asked.
	height  uint64
	fetched bool
}

// refusalLife is how long the status shows a refusal that is neither repeated nor overcome.
const refusalLife = 10 * time.Minute

// snapshotRefusals holds the last refusal by this node and by each peer, under the peer's name.
type snapshotRefusals struct {
	mu          sync.Mutex
	ours, peers map[string]*snapshotRefusal
}

// note keeps why this node did not accept a snapshot. One that it accepts ends its earlier refusals.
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

// take returns a refusal once, so that it is not taken for the outcome of a later transfer.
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

// notePeer notes a peer's refusal, and reports whether its reason is new.
func (r *snapshotRefusals) notePeer(receiver, reason string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	last := r.peers[receiver]
	r.peers[receiver] = &snapshotRefusal{Reason: reason, at: time.Now()}
	return last == nil || last.Reason != reason
}

// clearPeer forgets the refusal of a peer that makes progress.
func (r *snapshotRefusals) clearPeer(receiver string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.peers, receiver)
}

// describe words the refusals that still matter when this node is at a height.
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

// printable makes a peer's text one short line.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return ' '
	}, fmt.Sprintf("%.400s", text))
}

// transferFailed finds out why a snapshot did not arrive, and has it checked: an earlier release gives no reason.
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

// damagedSnapshot is a fault in the content of a snapshot.
type damagedSnapshot struct{ cause error }

func (d damagedSnapshot) Unwrap() error { return d.cause }

// Error leaves out the store's advice about the local disk, which only holds a copy.
func (d damagedSnapshot) Error() string {
	text, _, _ := strings.Cut(d.cause.Error(), "\n")
	if _, finding, ok := strings.Cut(text, "check the disk, then start again: "); ok {
		text = finding
	}
	return "the snapshot is damaged: " + text
}

// blameSnapshot attributes an error in opening a snapshot to its content, unless the operating system reported it.
func blameSnapshot(err error) error {
	if err == nil || errors.As(err, new(syscall.Errno)) && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return damagedSnapshot{err}
}
