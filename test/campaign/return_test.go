//go:build linux

package campaign

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"carbonledger/node/api"
	"carbonledger/test/process"
)

// TestOldMajorityReturns: after a refounding the four validators that were thought to be lost
// run again, cut off from the one that went on. They are a majority of the old list, and clients
// that know nothing pay there. One client knows the news and speaks to one of them: then all of
// them acknowledge nothing any more.
func TestOldMajorityReturns(t *testing.T) {
	t.Parallel()
	n := start(t, process.Options{Sites: process.FiveSites(), AnyLeader: true})
	on, old := n.At("Beijing")[0], append(n.At("Wuhan"), n.At("Shanghai")...)
	n.fill(256)
	n.Kill(n.Validators...)
	var disks []*validator
	for _, v := range old {
		disks = append(disks, n.copyOf(v))
	}
	n.apply(n.plan(on), on)
	n.Start(on)
	applied, err := n.Client("auditor", on).ListRefoundings(t.Context(), &api.ListRefoundingsRequest{})
	must(t, err)
	n.links.Cut(on.Site)
	n.Refounding = nil // the old side's clients know nothing
	for run := range *runs {
		for _, pause := range []time.Duration{0, 500 * time.Millisecond} {
			n.Subtest(fmt.Sprintf("%v apart/%d", pause, run+1), func(t *testing.T) {
				for i, v := range old {
					copyDisk(t, disks[i].Dir, v.Dir)
				}
				defer n.Kill(old...)
				n.majorityReturns(t, old, applied, pause)
			})
		}
	}
}

// majorityReturns starts them with so much time between two. Those that start together first
// take what they are given; of those that come one by one the first hears the news at once.
func (n *network) majorityReturns(t *testing.T, old []*validator, applied *api.ListRefoundingsResponse, pause time.Duration) {
	l := n.begin(old...)
	defer l.stop()
	if pause == 0 {
		n.Launch(old...)
		l.awaitReceipts(5, old...)
	} else {
		n.Launch(old[0])
	}
	teller, err := api.NewClient(api.ClientConfig{Addresses: []string{old[0].API}, Refounding: applied.Newest, RefoundingApplied: applied.Applied})
	must(t, err)
	defer teller.Close()
	told := time.Now()
	for _, v := range old[1:] {
		if pause > 0 {
			tell(teller)
			process.HoldFault(pause)
			n.Launch(v)
		}
	}
	for _, v := range old {
		process.Await(t, v.Name+" retires", func() (any, error) {
			if tell(teller); !strings.Contains(v.Process().Log(), "node: retired") {
				return nil, errors.New("its log does not say so")
			}
			return nil, nil
		})
	}
	retired := time.Now()
	for _, v := range old {
		n.wantRetired(v)
	}
	l.stop()
	if i := slices.IndexFunc(l.receipted, func(m moment) bool { return m.sent().After(retired) }); i >= 0 {
		t.Errorf("%s acknowledged a payment that was sent after all had retired", l.receipted[i].from.Name)
	}
	if last, count := l.last(); count > 0 {
		t.Logf("%d receipts of the old side, the last %v after a client with the news began to ask", count, last.Sub(told))
	}
	for _, v := range old {
		if !v.Running() {
			t.Errorf("%s does not stay to answer with the news:\n%s", v.Name, v.Process().Tail())
		}
	}
}

// wantRetired submits a payment once, and requires that the validator refuses it because of the refounding. A client
// would keep trying.
func (n *network) wantRetired(v *validator) {
	n.T.Helper()
	conn, err := grpc.NewClient(v.API, grpc.WithTransportCredentials(insecure.NewCredentials()))
	must(n.T, err)
	defer conn.Close()
	ctx, cancel := context.WithTimeout(n.T.Context(), process.Patience)
	defer cancel()
	request := &api.SubmitRequest{Transactions: [][]byte{n.Sign("bank", process.Deposit("entity-1", 1))}}
	answer, err := api.NewLedgerClient(conn).Submit(ctx, request, grpc.WaitForReady(true))
	if err == nil || !strings.Contains(err.Error(), "refound") {
		n.T.Errorf("the retired %s answers a payment with %v, %v", v.Name, answer, err)
	}
}

// tell asks anything: whoever is asked hears the news before.
func tell(c *api.Client) {
	ctx, cancel := context.WithTimeout(context.Background(), 200*time.Millisecond)
	defer cancel()
	_, _ = c.Head(ctx) // a node that is about to start does not answer
}
