package consensus

import (
	"context"
	"time"

	"carbonledger/tx"
	"carbonledger/tx/limited"

	"github.com/hashicorp/raft"
)

// shared holds the parts that other parts use, and Node does not. It exists only while newNode runs.
type shared struct {
	stall     *stall
	history   *localHistory
	asker     *asker
	requests  *requestReader
	stages    *stages
	disputes  *disputes
	clock     *networkClock
	refusals  *snapshotRefusals
	bans      *banList
	followers *followers
	pace      *pace
	pool      *pool
}

// newNode builds the parts, layer by layer. A part is given only parts that were built before it, so dependencies
// have no cycle. It opens no file and no stream. The caller releases the node with end.
func newNode(cfg Config, persisted *persistedState, version tx.KnownVersion) *Node {
	n := &Node{cfg: cfg, persisted: persisted}
	s := n.wireFoundations()
	n.wireAgreement(s)
	n.wireRaft(s)
	n.wireLeadership(s)
	n.wireRequests(s)
	n.wireSupervision(s, version)
	s.asker.local = n.responder.answer // a call upwards: a poll of the voters includes this node
	return n
}

func (n *Node) wireFoundations() *shared {
	cfg := &n.cfg
	s := &shared{
		stall: newStall(cfg), clock: newNetworkClock(cfg), followers: new(followers), pace: newPace(),
		refusals: &snapshotRefusals{ours: map[string]*snapshotRefusal{}, peers: map[string]*snapshotRefusal{}},
		bans:     &banList{cfg: cfg, bans: map[string]ban{}, logged: map[string]time.Time{}},
		pool:     newPool(cfg.PoolBytes, new(quotas)),
	}
	s.pool.shut(ErrNoLeader)
	n.life = newLifecycle(cfg)
	n.raft = &raftHandle{cfg: cfg, stall: s.stall, started: make(chan struct{}), halted: make(chan struct{})}
	n.stores = newStores(cfg, n.life.fail)
	n.validators = &validatorSet{cfg: cfg, life: n.life, raft: n.raft, stores: n.stores}
	s.history = &localHistory{cfg: cfg, raft: n.raft, stores: n.stores, persisted: n.persisted}
	s.asker = newAsker(cfg, n.life)
	s.requests = &requestReader{life: n.life, unfinished: limited.Turns{Most: maxUnfinished}}
	s.stages = newStages(cfg, n.life, n.stores)
	s.disputes = newDisputes(cfg, n.stores, n.validators, n.persisted.disputes())
	n.persisted.disputes = s.disputes.book.Save
	return s
}

func (n *Node) wireAgreement(s *shared) {
	cfg := &n.cfg
	n.agreement = &agreement{
		cfg: cfg, life: n.life, stores: n.stores, persisted: n.persisted, validators: n.validators, stages: s.stages,
		disputes: s.disputes, clock: s.clock, refusals: s.refusals,
		peers: map[string]*peer{}, attestations: map[string][]tx.Attestation{}, changed: make(chan struct{}),
		moved: make(chan struct{}), inbox: inbox{arrived: map[string]time.Time{}},
	}
	n.timekeeper = &timekeeper{
		cfg: cfg, raft: n.raft, stores: n.stores, validators: n.validators, stages: s.stages, clock: s.clock,
		agreement: n.agreement,
	}
	n.fitness = &fitness{cfg: cfg, life: n.life, stall: s.stall, agreement: n.agreement}
	n.discovery = &discovery{
		cfg: cfg, life: n.life, raft: n.raft, stores: n.stores, validators: n.validators, asker: s.asker,
		agreement: n.agreement,
	}
	n.rollback = &rollbackCheck{
		cfg: cfg, life: n.life, stores: n.stores, persisted: n.persisted, validators: n.validators, asker: s.asker,
		agreement: n.agreement,
	}
	n.snapshotter = &snapshotter{
		cfg: cfg, life: n.life, raft: n.raft, stores: n.stores, history: s.history, validators: n.validators,
		asker: s.asker, refusals: s.refusals, agreement: n.agreement,
		scrub: snapshotScrub{suspect: make(chan struct{}, 1)},
	}
}

func (n *Node) wireRaft(s *shared) {
	cfg := &n.cfg
	receiver := &snapshotReceiver{
		cfg: cfg, life: n.life, raft: n.raft, stores: n.stores, persisted: n.persisted, history: s.history,
		validators: n.validators, disputes: s.disputes, discovery: n.discovery,
		arriving: limited.Turns{Most: 1},
	}
	n.filter = &messageFilter{
		cfg: cfg, life: n.life, stall: s.stall, raft: n.raft, stores: n.stores, persisted: n.persisted, history: s.history,
		validators: n.validators, asker: s.asker, stages: s.stages, disputes: s.disputes, refusals: s.refusals,
		bans: s.bans, agreement: n.agreement, timekeeper: n.timekeeper, receiver: receiver,
		streams: limited.Turns{Most: maxUnfinished}, toRaft: make(chan raft.RPC), handling: make(chan struct{}, 1),
	}
	n.transport = &transport{
		cfg: cfg, life: n.life, stall: s.stall, raft: n.raft, persisted: n.persisted, history: s.history,
		validators: n.validators, asker: s.asker, refusals: s.refusals, followers: s.followers, agreement: n.agreement,
		snapshotter: n.snapshotter, filter: n.filter,
	}
	n.transport.connect()
	n.log = &watchedLog{
		cfg: cfg, life: n.life, raft: n.raft, persisted: n.persisted, history: s.history, stages: s.stages,
		followers: s.followers, snapshotter: n.snapshotter,
		Log: cfg.Log,
	}
}

func (n *Node) wireLeadership(s *shared) {
	cfg := &n.cfg
	n.handover = &handover{
		cfg: cfg, life: n.life, raft: n.raft, validators: n.validators, asker: s.asker, followers: s.followers,
		pace: s.pace, transport: n.transport,
		turn: make(chan struct{}, 1),
	}
	n.succession = &succession{
		cfg: cfg, raft: n.raft, validators: n.validators, stages: s.stages, followers: s.followers,
		agreement: n.agreement, timekeeper: n.timekeeper, fitness: n.fitness, bans: s.bans, handover: n.handover,
	}
	n.watchdog = &watchdog{
		cfg: cfg, life: n.life, stall: s.stall, raft: n.raft, stages: s.stages, agreement: n.agreement,
		fitness: n.fitness, handover: n.handover,
	}
	n.failover = &failover{
		cfg: cfg, life: n.life, raft: n.raft, validators: n.validators, asker: s.asker, agreement: n.agreement,
		fitness: n.fitness, filter: n.filter,
		started: time.Now(), reset: make(chan struct{}, 1), streams: map[string]int{},
	}
}

func (n *Node) wireRequests(s *shared) {
	cfg := &n.cfg
	n.proposer = &proposer{
		cfg: cfg, life: n.life, raft: n.raft, stores: n.stores, history: s.history, validators: n.validators,
		stages: s.stages, pace: s.pace, pool: s.pool, agreement: n.agreement, timekeeper: n.timekeeper,
		transport: n.transport, handover: n.handover,
	}
	admission := &admission{cfg: cfg, stores: n.stores, stages: s.stages, quotas: s.pool.quotas}
	n.membership = &membership{
		cfg: cfg, life: n.life, raft: n.raft, stores: n.stores, validators: n.validators, asker: s.asker,
		followers: s.followers, agreement: n.agreement, bans: s.bans, transport: n.transport, handover: n.handover,
		turn: make(chan struct{}, 1),
	}
	n.submitter = &submitter{
		cfg: cfg, life: n.life, stall: s.stall, raft: n.raft, stores: n.stores, validators: n.validators,
		requests: s.requests, quotas: s.pool.quotas, pool: s.pool, agreement: n.agreement, timekeeper: n.timekeeper,
		fitness: n.fitness, transport: n.transport, admission: admission, membership: n.membership,
	}
	n.reads = &currentReads{
		cfg: cfg, life: n.life, raft: n.raft, stores: n.stores, history: s.history, asker: s.asker,
		agreement:  n.agreement,
		unanswered: limited.Turns{Most: maxUnfinished / 2}, running: make(chan struct{}, 1),
	}
}

func (n *Node) wireSupervision(s *shared, version tx.KnownVersion) {
	cfg := &n.cfg
	n.arbiter = &arbiter{
		cfg: cfg, life: n.life, raft: n.raft, stores: n.stores, persisted: n.persisted, history: s.history,
		validators: n.validators, asker: s.asker, disputes: s.disputes, agreement: n.agreement, filter: n.filter,
		handover: n.handover, proposer: n.proposer,
		exchanges: limited.Turns{Most: 3}, proofsSent: map[string][]string{},
	}
	n.reporter = &reporter{
		cfg: cfg, version: version, life: n.life, raft: n.raft, validators: n.validators, stages: s.stages,
		disputes: s.disputes, clock: s.clock, agreement: n.agreement, fitness: n.fitness, transport: n.transport,
		arbiter: n.arbiter,
		senders: map[string]context.CancelFunc{},
	}
	n.fsm = &fsm{
		cfg: cfg, life: n.life, raft: n.raft, stores: n.stores, persisted: n.persisted, validators: n.validators,
		stages: s.stages, disputes: s.disputes, agreement: n.agreement, snapshotter: n.snapshotter,
		transport: n.transport, reporter: n.reporter,
	}
	n.health = &healthMonitor{
		cfg: cfg, version: version, life: n.life, stall: s.stall, raft: n.raft, stores: n.stores, persisted: n.persisted,
		validators: n.validators, asker: s.asker, disputes: s.disputes, clock: s.clock, pool: s.pool,
		agreement: n.agreement, timekeeper: n.timekeeper, fitness: n.fitness, discovery: n.discovery,
		snapshotter: n.snapshotter, bans: s.bans, filter: n.filter, proposer: n.proposer, arbiter: n.arbiter,
	}
	n.responder = &responder{
		cfg: cfg, life: n.life, stores: n.stores, persisted: n.persisted, history: s.history, validators: n.validators,
		requests: s.requests, refusals: s.refusals, agreement: n.agreement, snapshotter: n.snapshotter, bans: s.bans,
		watchdog: n.watchdog, failover: n.failover, reads: n.reads, arbiter: n.arbiter, health: n.health,
	}
}
