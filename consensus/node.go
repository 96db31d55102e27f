package consensus

import (
	"context"
	"errors"
	"fmt"
	"net"

	"carbonledger/state"
	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

// Node is one validator's part in consensus. It builds, starts and stops the parts that do the work, which DESIGN.md
// describes. No part refers back to Node.
type Node struct {
	cfg       Config
	listeners []net.Listener

	// Foundations.
	life       *lifecycle
	raft       *raftHandle
	stores     *stores
	persisted  *persistedState
	validators *validatorSet

	// Agreement, and what builds on the peers' reports.
	agreement   *agreement
	timekeeper  *timekeeper
	fitness     *fitness
	discovery   *discovery
	rollback    *rollbackCheck
	snapshotter *snapshotter

	// Raft's messages and its log.
	filter    *messageFilter
	transport *transport
	log       *watchedLog

	// Leadership.
	handover   *handover
	succession *succession
	watchdog   *watchdog
	failover   *failover

	// Requests.
	proposer   *proposer
	membership *membership
	submitter  *submitter
	reads      *currentReads

	// Execution and supervision.
	arbiter   *arbiter
	reporter  *reporter
	fsm       *fsm
	health    *healthMonitor
	responder *responder
}

// Start opens the ledger and starts the node. It returns as soon as the ledger can be read, and joins consensus in the
// background. If the node may not join, for example because its peers' records show that it has lost data, Done is
// closed and Err returns the reason.
func Start(cfg Config) (*Node, error) {
	if err := cfg.setDefaults(); err != nil {
		return nil, err
	}
	if cfg.Network == nil {
		return nil, errors.New("consensus: no network is given")
	}
	version, err := tx.NewKnownVersion(cfg.Founding.Hash, cfg.Name, state.ProtocolVersion, cfg.Key)
	if err != nil {
		return nil, err
	}
	persisted, err := loadPersistedState(cfg.Log)
	if err != nil {
		return nil, err
	}
	n := newNode(cfg, persisted, version)
	if err := n.stores.openLive(); err != nil {
		return nil, errors.Join(err, n.end())
	}
	if err := n.start(); err != nil {
		return nil, errors.Join(err, n.end(), n.stores.close())
	}
	return n, nil
}

// start restores the newest snapshot if the opened ledger is behind it, loads the validators, and starts to serve
// peers.
func (n *Node) start() error {
	cfg := &n.cfg
	if err := errors.Join(restoreAtStart(n.stores, cfg.Snapshots), joinLog(cfg.Log, cfg.Snapshots)); err != nil {
		return err
	}
	if cfg.Superseded != "" {
		n.life.supersede(cfg.Superseded)
	}
	n.fsm.reloadValidators()
	if n.validators.listed.Load() == nil { // the list of validators could not be read
		return n.life.failure()
	}
	if r := cfg.Refounding; r != nil && n.stores.ledger().Head().Height <= r.Kept.Height {
		n.validators.setIntroduced(r.Validators)
	}
	if cfg.Introduce != nil {
		all, err := cfg.Introduce(n.validators.currentVoters())
		if err != nil {
			return err
		}
		n.validators.setIntroduced(all)
	}
	if n.life.superseded.Load() != nil {
		n.agreement.attestAndWake()
		return nil
	}
	if err := errors.Join(n.validators.loadFormer(), n.listen()); err != nil {
		return err
	}
	n.agreement.attestAndWake()
	n.life.run(n.arbiter.run)
	n.life.run(n.startRaft)
	return nil
}

// end stops the node's goroutines and waits for them, and closes the listeners and the transport. It stops neither Raft
// nor the stores.
func (n *Node) end() error {
	n.life.stop()
	for _, l := range n.listeners {
		_ = l.Close()
	}
	n.life.work.Wait()
	n.transport.closeOutgoing()
	return n.transport.Close()
}

// listen accepts each kind of stream that peers open, and serves every stream on its own goroutine.
func (n *Node) listen() error {
	serve := func(name string, handle func(net.Conn)) error {
		l, err := n.cfg.Network.Listen(name)
		if err != nil {
			return fmt.Errorf("consensus: listen for %s: %w", name, err)
		}
		n.listeners = append(n.listeners, l)
		n.life.run(func(ctx context.Context) {
			for {
				conn, err := l.Accept()
				if err != nil {
					return
				}
				begun := n.life.run(func(ctx context.Context) {
					stop := context.AfterFunc(ctx, func() { conn.Close() })
					defer stop()
					defer n.failover.opened(conn.RemoteAddr().String())()
					handle(conn)
				})
				if !begun {
					conn.Close()
				}
			}
		})
		return nil
	}
	return errors.Join(
		serve(raftStream, func(c net.Conn) { n.filter.serveRaft(n.life.ctx, c) }),
		serve(appendStream, func(c net.Conn) { n.filter.serveAppends(n.life.ctx, c) }),
		serve(submitStream, func(c net.Conn) { n.submitter.serveSubmit(n.life.ctx, c) }),
		serve(forwardStream, func(c net.Conn) { n.submitter.serveForwards(n.life.ctx, c) }),
		serve(reportStream, n.reporter.serveReports),
		serve(askStream, n.responder.answerQuestions),
	)
}

// startRaft checks with the peers that this node has lost no data, and then starts Raft and the background loops. The
// check comes first, because a voter that has forgotten a vote or an entry must not take part in an election.
func (n *Node) startRaft(ctx context.Context) {
	if err := n.rollback.run(ctx); err != nil {
		if ctx.Err() == nil {
			n.life.fail(err)
		}
		return
	}
	n.life.setProblem("")
	if err := n.bootstrap(); err != nil {
		n.life.fail(err)
		return
	}
	_, snapshotIndex, err := newestSnapshot(n.cfg.Snapshots)
	if err != nil {
		n.life.fail(err)
		return
	}
	n.fsm.lastIndex = snapshotIndex
	// Raft reads each of the newest entries several times, and each read would copy a block.
	cachedLog, err := raft.NewLogCache(2*maxInFlight, n.log)
	if err != nil {
		n.life.fail(err)
		return
	}
	r, err := raft.NewRaft(n.cfg.raftConfig(), n.fsm, cachedLog, n.log, n.cfg.Snapshots, n.transport)
	if err != nil {
		n.life.fail(fmt.Errorf("consensus: start Raft: %w", err))
		return
	}
	r.RegisterObserver(raft.NewObserver(nil, false, n.raft.leaderChanges.observe))
	n.raft.Raft = r
	// Replay before the filter lets peers' messages in, so that none can replace an entry that was executed before a
	// crash.
	n.filter.replay(ctx)
	close(n.raft.started)
	n.transport.prepareStreams()
	n.life.run(n.proposer.run)
	n.life.run(n.upkeep)
	n.life.run(n.arbiter.saveUnconfirmed)
	n.life.run(n.watchdog.run)
	n.life.run(n.failover.run)
	n.life.run(n.snapshotter.scrubSnapshots)
}

// bootstrap writes the initial Raft configuration into an empty log, identically on every voter of the genesis
// document. It does nothing on other nodes, which the leader adds once the ledger lists them.
func (n *Node) bootstrap() error {
	existing, err := raft.HasExistingState(n.cfg.Log, n.cfg.Log, n.cfg.Snapshots)
	if err != nil {
		return fmt.Errorf("consensus: look for an existing log: %w", err)
	}
	me := n.cfg.serverID()
	var servers []raft.Server
	founder := false
	for _, v := range n.cfg.Founding.Validators {
		s := server(v)
		servers = append(servers, s)
		founder = founder || s.ID == me && s.Suffrage == raft.Voter
	}
	if existing || !founder {
		return nil
	}
	if !n.stores.ledger().IndexKnown() {
		// If all founding voters had rebuilt ledgers, they would start a second Raft log, whose first blocks would be
		// mistaken for those already executed.
		return n.rollback.lostError("its Raft log is empty, its state was rebuilt from an archive")
	}
	err = raft.BootstrapCluster(n.cfg.raftConfig(), n.cfg.Log, n.cfg.Log, n.cfg.Snapshots, n.transport, raft.Configuration{Servers: servers})
	if err != nil {
		return fmt.Errorf("consensus: bootstrap the cluster: %w", err)
	}
	return nil
}

// Shutdown hands over leadership, refuses further requests and stops the node. ctx limits only the handover. The
// ledger's last writes need not reach the disk, because the Raft log replays them.
func (n *Node) Shutdown(ctx context.Context) error {
	if n.raft.leads() && n.life.failure() == nil && ctx.Err() == nil {
		n.succession.leave(ctx)
	}
	n.proposer.stopProposing()
	n.life.fail(ErrStopping)
	// The goroutines that wait for Raft must end while it still runs: Raft never answers the futures that are queued
	// when it shuts down.
	errs := []error{n.end()}
	if r := n.raft.running(); r != nil {
		errs = append(errs, r.Shutdown().Error())
	}
	errs = append(errs, n.persisted.save(), n.stores.close())
	return errors.Join(errs...)
}
