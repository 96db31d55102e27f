package node

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"carbonledger/consensus"
	"carbonledger/node/api"
	_ "carbonledger/node/api/modules" // served beside the Ledger service
	"carbonledger/node/readlog"
	"carbonledger/state"
	"carbonledger/tx"
)

// backend adapts a Node to the api.Backend interface.
type backend struct{ n *Node }

func (b *backend) Submit(ctx context.Context, raws [][]byte) ([]tx.Receipt, error) {
	out, err := b.SubmitDetailed(ctx, raws)
	return out.GetReceipts(), err
}

func (b *backend) SubmitDetailed(ctx context.Context, raws [][]byte) (*api.SubmitResponse, error) {
	answers, err := b.n.consensus.SubmitDetailed(ctx, raws)
	var later *consensus.Later
	switch {
	case err == nil:
		out := &api.SubmitResponse{Receipts: make([]tx.Receipt, len(answers)), Bookings: make([]api.Booking, len(answers))}
		for i := range answers {
			out.Receipts[i], out.Bookings[i] = answers[i].Receipt, api.Booking(answers[i].Booking)
		}
		return out, nil
	case errors.Is(err, consensus.ErrUnknownOutcome):
		return nil, fmt.Errorf("%w (%w)", api.ErrUnknownOutcome, err)
	case errors.Is(err, consensus.ErrOverloaded), errors.Is(err, consensus.ErrDiskFull), errors.Is(err, tx.ErrSigner),
		errors.As(err, &later):
		return nil, fmt.Errorf("%w (%w)", api.ErrOverloaded, err)
	case errors.Is(err, consensus.ErrNoLeader), errors.Is(err, consensus.ErrOneSite), errors.Is(err, consensus.ErrStopping), errors.Is(err, consensus.ErrSuperseded):
		return nil, fmt.Errorf("%w (%w)", api.ErrWithoutEffect, err)
	}
	return nil, err
}

// View waits until minHeight is applied, and returns a read-only view of the ledger. If a snapshot restore has closed
// the ledger, it retries with the new one.
func (b *backend) View(ctx context.Context, minHeight uint64) (api.View, error) {
	if err := b.WaitHeight(ctx, minHeight); err != nil {
		return nil, err
	}
	for {
		v, err := b.n.consensus.Ledger().View()
		switch {
		case err == nil:
			return v, nil
		case !errors.Is(err, state.ErrClosed):
			return nil, err
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-b.n.consensus.Done():
			return nil, consensus.ErrStopping
		case <-time.After(10 * time.Millisecond):
		}
	}
}

func (b *backend) WaitHeight(ctx context.Context, height uint64) error {
	return b.n.consensus.WaitHeight(ctx, height)
}

func (b *backend) WaitSites(ctx context.Context, height uint64) error {
	return b.n.consensus.WaitSites(ctx, height)
}

func (b *backend) WaitCurrent(ctx context.Context) error { return b.n.consensus.WaitCurrent(ctx) }

func (b *backend) Height() uint64 { return b.n.consensus.Ledger().Head().Height }

// Lease returns the leader lease, which tells the API how soon the node notices that it is cut off.
func (b *backend) Lease() time.Duration {
	timing, _ := b.n.config.timing() // checked when the node started
	return timing.Lease
}

func (b *backend) Note(r api.Read) error { return b.n.reads.Note(readlog.Read(r)) }

func (b *backend) Reads(from, to tx.Day, cursor string, take func(api.Read) bool) (string, error) {
	return b.n.reads.Reads(from, to, cursor, func(r readlog.Read) bool { return take(api.Read(r)) })
}

func (b *backend) ReadBreaks() []string { return b.n.reads.Breaks() }

func (b *backend) ReadGaps(from, to tx.Day) []string { return b.n.reads.Gaps(from, to) }

func (b *backend) HasReportFrom(v tx.Validator) bool { return b.n.consensus.HasReportFrom(v) }

func (b *backend) Attestations() []tx.Attestation { return b.n.consensus.Attestations() }

func (b *backend) Status() api.StatusResponse { return b.status(context.Background(), consensus.Local) }

func (b *backend) Summary() api.StatusResponse {
	return api.StatusResponse{Serving: b.n.consensus.Status().Serving, Head: b.n.consensus.Ledger().Head()}
}

func (b *backend) Probe(ctx context.Context) api.StatusResponse {
	return b.status(ctx, consensus.Probe)
}

func (b *backend) status(ctx context.Context, depth consensus.Depth) api.StatusResponse {
	s := b.n.consensus.Health(ctx, depth)
	head := b.n.consensus.Ledger().Head()
	newest := head.Height
	for _, p := range s.Peers {
		newest = max(newest, p.Height)
	}
	r := api.StatusResponse{
		Head: head, Node: s.Name, Site: s.Site, Voter: s.Voter, Role: s.Role, Leader: s.Leader, Term: s.Term,
		LastLogIndex: s.LastLogIndex, CommitIndex: s.CommitIndex, AppliedIndex: s.AppliedIndex,
		Serving: s.Serving, Problem: s.Problem, SurvivableSites: s.SurvivableSites, CriticalSites: s.CriticalSites, SitesAcknowledged: s.SitesAcknowledged, MembershipPending: s.Pending,
		Pool: uint64(s.Pool), LogBytes: s.LogBytes, Version: b.n.config.Version, Known: s.Known,
	}
	if free, err := freeDisk(b.n.dir.Path()); err == nil {
		r.DiskFreeBytes = int64(free)
	}
	r.Log = b.n.logStatus()
	r.Drills = b.n.drills()
	r.Warnings, r.Advisories = apiWarnings(s.All)
	if alarm := b.n.forkAlarm(); alarm != "" {
		r.Problem = strings.TrimSuffix(alarm+"; "+r.Problem, "; ")
	}
	for _, p := range s.Peers {
		r.Peers = append(r.Peers, api.PeerStatus{
			Name: p.Name, Site: p.Site, Voter: p.Voter, Reachable: p.Reachable, Height: p.Height, Lag: newest - p.Height, Agrees: p.Agrees, Known: p.Known,
		})
	}
	return r
}
