package node

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"carbonledger/consensus"
	"carbonledger/internal/warning"
	"carbonledger/node/api"
	"carbonledger/node/publish"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// openHTTP binds the port of the JSON API and the transparency log, if Config.HTTPListen is set.
func (n *Node) openHTTP() (err error) {
	if n.config.HTTPListen != "" {
		n.httpListener, err = listen("--http-listen", n.config.HTTPListen, n.certificate, "h2", "http/1.1")
	}
	return err
}

// startPublisher starts cosigning and publishing the transparency log. It does nothing if the network has no log, or if
// a forced recovery has retired this node.
func (n *Node) startPublisher(founding *tx.Founding) (err error) {
	if n.superseded.Load() != nil {
		return nil
	}
	f := n.refounding.At(*founding)
	if f.LogOrigin == "" {
		if n.config.Archive != "" {
			return fmt.Errorf("node: leave out --archive: %w", warning.ErrNoLog)
		}
		return nil
	}
	timing := publish.DefaultTiming
	if n.config.Profile == "loopback" {
		timing = publish.LoopbackTiming
	}
	n.publisher, err = publish.Start(publish.Config{
		Name: n.dir.Name(), Origin: f.LogOrigin, Keeper: n.chain,
		Signer: n.dir.Signer(), Checkpoint: n.dir.Checkpoint(), Evidence: n.dir.Evidence(), StateDir: n.dir.State(),
		Archive: n.config.Archive, ReadArchive: newArchives(&n.config).read,
		Network: n.host, Ledger: n.consensus.Ledger, Agreed: n.consensus.AgreedHeight,
		Leads:  n.consensus.Leads,
		Fail:   n.fail,
		Unfit:  n.consensus.SetUnfit,
		Timing: timing, Now: time.Now, Logger: n.log,
	})
	return err
}

// prepareHTTP creates the HTTP server for the JSON API, the health checks and, if there is one, the transparency log.
func (n *Node) prepareHTTP() {
	if n.httpListener == nil {
		return
	}
	var log http.Handler
	if n.publisher != nil {
		log = n.publisher.Handler(n.api.ReadEntries)
	}
	n.http = n.api.HTTPServer(log)
	n.http.Handler = n.healthRoutes(n.http.Handler)
}

func (n *Node) serveHTTP() {
	if n.http == nil {
		return
	}
	if err := n.http.Serve(n.api.LimitListener(n.httpListener)); !errors.Is(err, http.ErrServerClosed) {
		n.log.Error("node: the HTTP server stopped", "error", err)
	}
}

// stopLog stops the HTTP server and the publisher of the transparency log. Call it before shutting down consensus.
func (n *Node) stopLog() (err error) {
	if n.http != nil {
		err = n.http.Close()
	}
	if n.publisher != nil {
		n.publisher.Stop()
	}
	return err
}

// HTTPAddress returns the host:port of the JSON API and the transparency log, or "" if they are not served.
func (n *Node) HTTPAddress() string {
	if n.httpListener == nil {
		return ""
	}
	return n.httpListener.Addr().String()
}

func (n *Node) logStatus() (s api.LogStatus) {
	if n.publisher == nil {
		return s
	}
	p := n.publisher.Status()
	s = api.LogStatus{
		Size_: p.Size, Cosigned: p.Cosigned, Problem: p.Problem, Scrubbed: p.Scrubbed, Repaired: p.Repaired,
		EntriesFrom: p.EntriesFrom, Archive: p.Archive, ArchiveProblem: p.ArchiveProblem,
		ComparedHeight: p.Compared.Height, ComparedAlike: p.Compared.Alike, ComparedDiffering: p.Compared.Differing,
	}
	if !p.At.IsZero() {
		s.Published = tx.Instant(p.At.UnixMilli())
	}
	if !p.Passed.IsZero() {
		s.Passed = tx.Instant(p.Passed.UnixMilli())
	}
	return s
}

// awaitCheckpoint waits until a published checkpoint covers size entries of the transparency log. If that takes
// unusually long, it polls the validators, so that its error can tell whether they know of a fault.
func (n *Node) awaitCheckpoint(ctx context.Context, size uint64) error {
	usual := 2 * publish.DefaultTiming.Interval
	if deadline, ok := ctx.Deadline(); ok {
		usual = min(usual, time.Until(deadline)/2)
	}
	due, cancel := context.WithTimeout(ctx, usual)
	defer cancel()
	var warnings []warning.Warning
	if n.publisher.Wait(due, size) != nil && n.surveying.TryLock() {
		warnings = n.consensus.Health(ctx, consensus.Survey).All
		n.surveying.Unlock()
	}
	err := n.publisher.Wait(ctx, size)
	if err != nil && warning.Has(warnings, warning.KindNoReceipts) { // the warning's own text is only for operators
		return fmt.Errorf("the validators publish no checkpoints now: ask again when their operators have repaired that (%w)", err)
	}
	return err
}

// Proof returns the transparency log's entry at index, with a Merkle proof of its inclusion in the newest checkpoint.
// It waits for a checkpoint that covers the entry.
func (b *backend) Proof(ctx context.Context, index uint64) (*proof.Receipt, error) {
	p := b.n.publisher
	if p == nil {
		return nil, warning.ErrNoLog
	}
	// The current voters sign extracts, so the checkpoint must be theirs too.
	if err := b.n.awaitCheckpoint(ctx, max(index+1, b.n.chain.Chain().Last().Size)); err != nil {
		return nil, fmt.Errorf("no checkpoint covers the entry %d yet: %w", index, err)
	}
	// Take the checkpoint first, so that the view is sure to contain all entries that it covers.
	c, signed := p.Newest()
	v, err := b.n.consensus.Ledger().View()
	if err != nil {
		return nil, err
	}
	r := &proof.Receipt{Index: index, Checkpoint: signed}
	r.Path, err = proof.Inclusion(index, c.Size, v.Nodes)
	return r, errors.Join(err, v.Entries(index, index+1, func(_ uint64, entry []byte) error {
		r.Record = append(r.Record, entry...)
		return nil
	}), v.Close())
}
