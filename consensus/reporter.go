package consensus

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"carbonledger/tx"
)

// maxReportBytes bounds what a peer can make this node read for one report.
const maxReportBytes = 16 << 10

// reporter runs the report streams: it sends this replica's attestations to every peer, and reads theirs.
type reporter struct {
	cfg *Config
	// version is this node's signed statement of the newest protocol version that it supports. Every report carries it.
	version    tx.KnownVersion
	life       *lifecycle
	raft       *raftHandle
	validators *validatorSet
	stages     *stages
	disputes   *disputes
	clock      *networkClock
	agreement  *agreement
	fitness    *fitness
	transport  *transport
	arbiter    *arbiter

	// senders holds, by peer name, the function that stops the goroutine that sends reports to that peer. Only
	// followValidators uses it.
	senders map[string]context.CancelFunc
}

// followValidators starts a goroutine that sends reports to each peer on the ledger's list that has none yet, and stops
// the goroutines of removed peers.
func (rp *reporter) followValidators() {
	keep := map[string]bool{}
	for _, v := range rp.validators.all() {
		keep[v.Name] = true
		if v.Name == rp.cfg.Name || rp.senders[v.Name] != nil {
			continue
		}
		ctx, cancel := context.WithCancel(rp.life.ctx)
		rp.senders[v.Name] = cancel
		rp.life.run(func(context.Context) { rp.reportTo(ctx, v.Name) }) // refused only during shutdown
	}
	for name, cancel := range rp.senders {
		if !keep[name] {
			cancel()
			delete(rp.senders, name)
		}
	}
}

// reportTo sends reports to the named peer until ctx ends, and reconnects after a failure. It sends none while this
// node cannot sign.
func (rp *reporter) reportTo(ctx context.Context, name string) {
	for ctx.Err() == nil {
		if !rp.agreement.signerDown() {
			conn, err := rp.cfg.dial(ctx, name, reportStream)
			rp.agreement.setRefuses(name, notAdmitted(err))
			if err == nil {
				rp.reportOver(ctx, conn)
				conn.Close()
			}
		}
		rp.agreement.awaitReconnect(ctx, name, rp.cfg.Timing.Lease/4)
	}
}

// reportOver sends a report on conn whenever this replica's height rises, and otherwise four times per lease. It
// returns when a write fails, this node cannot sign, or ctx ends.
func (rp *reporter) reportOver(ctx context.Context, conn net.Conn) {
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	defer stop()
	// The peer sends nothing, so this read only detects a closed stream. A peer that was paused for long closes it, and
	// writes would not notice until the peer's window is full, a minute later.
	rp.life.run(func(context.Context) { _, _ = conn.Read(make([]byte, 1)); conn.Close() })
	to := bufio.NewWriter(conn)
	every := rp.cfg.Timing.Lease / 4
	tick := time.NewTimer(every)
	defer tick.Stop()
	for moved := true; ; {
		if !moved {
			// Align the timers of all peers, because a wake-up costs more than a report.
			now := time.Now()
			tick.Reset(every - now.Sub(now.Truncate(every)))
			// Attest again: the log may have grown since the head was signed.
			if err := rp.agreement.attest(); err != nil && !errors.Is(err, tx.ErrSigner) {
				rp.life.fail(err)
				return
			}
		}
		if rp.agreement.signerDown() {
			return
		}
		own := rp.agreement.attested()
		_ = conn.SetWriteDeadline(time.Now().Add(4 * rp.cfg.Timing.Lease))
		report := tx.PeerReport{
			Attestation: own, Clock: rp.cfg.Now().UnixMilli(), Unfit: rp.fitness.unfitToLead(),
			Sync: int64(rp.stages.syncs.median()), Leader: rp.raft.leader(), Known: rp.version,
			Disputed: rp.disputes.withholdsReceipts(),
		}
		if now, state := rp.clock.read(); state == clockEstablished {
			report.NetworkTime = now.UnixMilli()
		}
		raw, err := report.Marshal()
		if err != nil {
			panic(fmt.Sprintf("consensus: encode a report: %v", err))
		}
		writeList(to, [][]byte{raw})
		if to.Flush() != nil {
			return
		}
		if moved = rp.awaitNewHead(ctx, own.Height, tick.C); ctx.Err() != nil {
			return
		}
	}
}

// awaitNewHead blocks until this replica has attested a height above the given one, and returns true. It returns false
// if tick fires or ctx ends first.
func (rp *reporter) awaitNewHead(ctx context.Context, height uint64, tick <-chan time.Time) bool {
	for {
		at, changed := rp.agreement.watchHeight()
		if at > height {
			return true
		}
		select {
		case <-ctx.Done():
			return false
		case <-tick:
			return false
		case <-changed:
		}
	}
}

// serveReports reads a peer's reports from an incoming stream and passes them to the agreement, until the stream fails,
// carries a malformed report, or is idle for eight leases.
func (rp *reporter) serveReports(conn net.Conn) {
	defer conn.Close()
	limited := &io.LimitedReader{R: conn}
	from := bufio.NewReader(limited)
	name := conn.RemoteAddr().String()
	next := func() bool {
		limited.N = maxReportBytes
		_ = conn.SetReadDeadline(time.Now().Add(8 * rp.cfg.Timing.Lease))
		var r tx.PeerReport
		if list, err := readList(from); err != nil || len(list) != 1 || r.Unmarshal(list[0]) != nil {
			return false
		}
		rp.agreement.receiveReport(name, r)
		return true
	}
	if !next() {
		return
	}
	rp.agreement.addStreams(name, 1)
	defer rp.agreement.addStreams(name, -1)
	defer rp.agreement.verifyDeferred()
	rp.arbiter.connected(name)
	if rp.raft.running() != nil {
		rp.transport.prepareStreams()
	}
	for next() {
	}
}
