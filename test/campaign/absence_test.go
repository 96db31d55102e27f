//go:build linux

package campaign

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"carbonledger/node/api"
	"carbonledger/test/process"
	"carbonledger/tx"
)

const (
	// backedOff is the absence after which hashicorp/raft has just begun its longest pause between appends, of 10 s.
	backedOff = 11500 * time.Millisecond
	// prompt separates a busy machine, which may hold an election, from waiting for the end of that pause.
	prompt = 5 * time.Second
)

// TestAbsence has a validator return while the leader's Raft library is backing off from it, at the default timing.
func TestAbsence(t *testing.T) {
	t.Parallel()
	// The cases mostly wait, so they run at once, and take only one of the places of -parallel.
	var cases sync.WaitGroup
	defer cases.Wait()
	for name, test := range map[string]func(*testing.T){
		"handover accepts writes":          handoverAcceptsWrites,
		"interrupted handover is undone":   interruptedHandoverIsUndone,
		"restart with old tail":            restartWithOldTail,
		"returned follower has the writes": returnedFollowerHasWrites,
	} {
		cases.Go(func() { t.Run(name, test) })
	}
}

// payWithin ends the test unless a validator gives a receipt in time.
func (n *network) payWithin(limit time.Duration, at *validator) tx.Receipt {
	n.T.Helper()
	client := n.Client("", at)
	defer client.Close()
	ctx, cancel := context.WithTimeout(n.T.Context(), limit)
	defer cancel()
	got, err := client.Submit(ctx, [][]byte{n.Sign("bank", process.Deposit("entity-1", 1))})
	if err != nil {
		n.T.Fatalf("%s gives no receipt within %v: %v", at.Name, limit, err)
	}
	if got[0].Reason != tx.Accepted {
		n.T.Fatalf("%s rejects a deposit: %v", at.Name, got[0].Rejection())
	}
	return got[0]
}

// primaryReturns restarts the primary site's validator after an absence in which it missed one block. It returns the
// validator that led meanwhile, once that has begun so many attempts to hand over, or no longer leads.
func primaryReturns(t *testing.T, attempts int) (n *network, primary, interim *validator) {
	o := defaultTiming(process.ThreeSites())
	o.PrimarySite = primarySite
	n = start(t, o)
	primary = n.Leader()
	n.Stop(primary)
	interim = n.Leader()
	n.takes(interim)
	process.HoldFault(backedOff)
	logged := len(interim.Log())
	n.Launch(primary)
	n.AwaitStatus(interim, "hands over", func(s *api.StatusResponse) bool {
		begun := strings.Count(interim.Log()[logged:], "consensus: handing over leadership")
		return begun >= attempts || s.Leader != interim.Name
	})
	return n, primary, interim
}

func handoverAcceptsWrites(t *testing.T) {
	n, primary, interim := primaryReturns(t, 1)
	process.Until(t, "the primary site leads", func() error {
		n.payWithin(prompt, interim)
		if n.status(interim).Leader != primary.Name {
			return errors.New("it does not")
		}
		return nil
	})
	n.payWithin(prompt, interim)
}

// interruptedHandoverIsUndone cuts a leader off as it hands over. When it is elected again, it must accept writes.
func interruptedHandoverIsUndone(t *testing.T) {
	n, primary, interim := primaryReturns(t, 2) // a second attempt is what left the library's transfer flag set
	n.links.Cut(interim.Site)
	n.AwaitStatus(interim, "steps down", func(s *api.StatusResponse) bool { return s.Leader != interim.Name })
	n.links.Cut("")
	// The third validator misses a block, so that only the interim leader can win an election between those two.
	third := n.Others(primary, interim)[0]
	n.Kill(third)
	n.payWithin(n.receiptBound(), interim)
	n.Kill(primary)
	n.Launch(third)
	n.payWithin(n.receiptBound(), interim)
}

// restartWithOldTail restarts a deposed leader that has an entry of its own, as soon as it knows of the new term.
func restartWithOldTail(t *testing.T) {
	n := start(t, defaultTiming(process.ThreeSites()))
	old := n.Leader()
	before := n.status(old)
	client := n.Client("", old)
	payment := n.Sign("bank", process.Deposit("entity-1", 1))
	n.links.Cut(old.Site)
	ctx, cancel := context.WithTimeout(t.Context(), n.lease)
	defer cancel()
	_, err := client.Submit(ctx, [][]byte{payment})
	if err == nil {
		t.Fatalf("%s gives a receipt while it is cut off", old.Name)
	}
	if n.status(old).LastLogIndex == before.LastLogIndex {
		process.LostPrecondition(t, "%s stepped down before it stored the payment", old.Name)
	}
	n.Kill(old)
	n.links.Cut("")
	n.takes(n.Leader())
	process.HoldFault(backedOff)
	n.Launch(old)
	n.awaitTermAfter(old, before.Term)
	n.Stop(old)
	n.Launch(old)
	n.payWithin(n.receiptBound(), old)
	n.AwaitServing()
	n.AwaitSame()
}

// returnedFollowerHasWrites asks a follower for a new receipt, once it is ready again after a firewall rejected it.
func returnedFollowerHasWrites(t *testing.T) {
	n := start(t, defaultTiming(process.ThreeSites()))
	leader := n.Leader()
	follower := n.Others(leader)[0]
	n.links.Reject(process.Loopback(follower.PeerPort))
	process.HoldFault(longAbsence) // a rejected attempt takes longer than one at a validator that is down
	n.links.Reject("")
	n.AwaitServing()
	receipt := n.payWithin(prompt, leader)
	client := n.Client("auditor", follower)
	process.AwaitWithin(t, prompt, follower.Name+" has the receipt", func() (any, error) {
		ctx, cancel := context.WithTimeout(t.Context(), prompt)
		defer cancel()
		answer, err := client.GetReceipt(ctx, &api.GetReceiptRequest{Id: receipt.Id})
		if err == nil && !answer.Found {
			err = errors.New("it denies the payment")
		}
		return nil, err
	})
}
