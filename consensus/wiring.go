package consensus

import (
	"context"
	"time"

	"carbonledger/tx"
	"carbonledger/tx/limited"

	"github.com/hashicorp/raft"
)

// newNode builds the parts and connects them. It opens nothing, and the caller ends the node with end.
func newNode(config Config, memory *memory, knows tx.KnownVersion) *Node {
	n := &Node{cfg: config, memory: memory, knows: knows, quotas: new(quotas), pace: newPace(), followers: new(followers)}
	cfg := &n.cfg
	n.clock = newNetworkClock(cfg)
	n.refusals = &snapshotRefusals{ours: map[string]*snapshotRefusal{}, peers: map[string]*snapshotRefusal{}}
	n.pool = newPool(cfg.PoolBytes, n.quotas)
	n.pool.shut(ErrNoLeader)
	n.life = newLifecycle(cfg)
	n.stall = newStall(cfg)
	n.stores = newStores(cfg, n.life.fail)
	n.asker = newAsker(cfg, n.life)
	n.raft = &raftHandle{cfg: cfg, stall: n.stall, started: make(chan struct{}), halted: make(chan struct{})}
	n.history = &localHistory{cfg: cfg, raft: n.raft, stores: n.stores, memory: n.memory}
	n.validators = &validatorSet{cfg: cfg, life: n.life, raft: n.raft, stores: n.stores}
	n.requests = &requestReader{life: n.life, unfinished: limited.Turns{Most: maxUnfinished}}
	n.stages = &stages{cfg: cfg, life: n.life, stores: n.stores}
	n.stages.define()
	n.disputes = newDisputes(cfg, n.stores, n.validators, memory.disputes())
	n.agreement = &agreement{
		cfg: cfg, life: n.life, stores: n.stores, memory: n.memory, validators: n.validators, stages: n.stages,
		disputes: n.disputes, clock: n.clock, refusals: n.refusals,
		peers: map[string]*peer{}, attestations: map[string][]tx.Attestation{}, changed: make(chan struct{}),
		moved: make(chan struct{}), inbox: inbox{arrived: map[string]time.Time{}},
	}
	n.timekeeper = &timekeeper{
		cfg: cfg, raft: n.raft, stores: n.stores, validators: n.validators, stages: n.stages, clock: n.clock,
		agreement: n.agreement,
	}
	n.fitness = &fitness{cfg: cfg, life: n.life, stall: n.stall, agreement: n.agreement}
	n.discovery = &discovery{
		cfg: cfg, life: n.life, raft: n.raft, stores: n.stores, validators: n.validators, asker: n.asker,
		agreement: n.agreement,
	}
	n.rollback = &rollbackCheck{
		cfg: cfg, life: n.life, stores: n.stores, memory: n.memory, validators: n.validators, asker: n.asker,
		agreement: n.agreement,
	}
	n.snapshotter = &snapshotter{
		cfg: cfg, life: n.life, raft: n.raft, stores: n.stores, history: n.history, validators: n.validators,
		asker: n.asker, refusals: n.refusals, agreement: n.agreement,
		scrub: snapshotScrub{suspect: make(chan struct{}, 1)},
	}
	n.receiver = &snapshotReceiver{
		cfg: cfg, life: n.life, raft: n.raft, stores: n.stores, memory: n.memory, history: n.history,
		validators: n.validators, disputes: n.disputes, discovery: n.discovery,
		arriving: limited.Turns{Most: 1},
	}
	n.gate = &gate{
		cfg: cfg, life: n.life, stall: n.stall, raft: n.raft, stores: n.stores, memory: n.memory, history: n.history,
		validators: n.validators, asker: n.asker, stages: n.stages, disputes: n.disputes, refusals: n.refusals,
		agreement: n.agreement, timekeeper: n.timekeeper, receiver: n.receiver,
		streams: limited.Turns{Most: maxUnfinished}, passed: make(chan raft.RPC), handling: make(chan struct{}, 1),
		bans: map[string]ban{}, logged: map[string]time.Time{},
	}
	n.transport = &transport{
		cfg: cfg, life: n.life, stall: n.stall, raft: n.raft, memory: n.memory, history: n.history,
		validators: n.validators, asker: n.asker, refusals: n.refusals, followers: n.followers, agreement: n.agreement,
		snapshotter: n.snapshotter, gate: n.gate,
	}
	n.log = &watchedLog{
		cfg: cfg, life: n.life, raft: n.raft, memory: n.memory, history: n.history, stages: n.stages,
		followers: n.followers, snapshotter: n.snapshotter,
		Log: cfg.Log,
	}
	n.handover = &handover{
		cfg: cfg, life: n.life, raft: n.raft, validators: n.validators, asker: n.asker, followers: n.followers,
		pace: n.pace, transport: n.transport,
		turn: make(chan struct{}, 1),
	}
	n.succession = &succession{
		cfg: cfg, raft: n.raft, validators: n.validators, stages: n.stages, followers: n.followers,
		agreement: n.agreement, timekeeper: n.timekeeper, fitness: n.fitness, gate: n.gate, handover: n.handover,
	}
	n.watchdog = &watchdog{
		cfg: cfg, life: n.life, stall: n.stall, raft: n.raft, stages: n.stages, agreement: n.agreement,
		fitness: n.fitness, handover: n.handover,
	}
	n.failover = &failover{
		cfg: cfg, life: n.life, raft: n.raft, validators: n.validators, asker: n.asker, agreement: n.agreement,
		fitness: n.fitness, gate: n.gate,
		started: time.Now(), reset: make(chan struct{}, 1), streams: map[string]int{},
	}
	n.reads = &currentReads{
		cfg: cfg, life: n.life, raft: n.raft, stores: n.stores, history: n.history, asker: n.asker,
		agreement:  n.agreement,
		unanswered: limited.Turns{Most: maxUnfinished / 2}, running: make(chan struct{}, 1),
	}
	n.proposer = &proposer{
		cfg: cfg, life: n.life, raft: n.raft, stores: n.stores, history: n.history, validators: n.validators,
		stages: n.stages, clock: n.clock, pace: n.pace, pool: n.pool, agreement: n.agreement, timekeeper: n.timekeeper,
		transport: n.transport, handover: n.handover,
	}
	n.admission = &admission{cfg: cfg, stores: n.stores, stages: n.stages, quotas: n.quotas}
	n.membership = &membership{
		cfg: cfg, life: n.life, raft: n.raft, stores: n.stores, validators: n.validators, asker: n.asker,
		followers: n.followers, agreement: n.agreement, gate: n.gate, transport: n.transport, handover: n.handover,
		turn: make(chan struct{}, 1),
	}
	n.submitter = &submitter{
		cfg: cfg, life: n.life, stall: n.stall, raft: n.raft, stores: n.stores, validators: n.validators,
		requests: n.requests, clock: n.clock, quotas: n.quotas, pool: n.pool, agreement: n.agreement,
		timekeeper: n.timekeeper, fitness: n.fitness, transport: n.transport, admission: n.admission,
		membership: n.membership,
	}
	n.arbiter = &arbiter{
		cfg: cfg, life: n.life, raft: n.raft, stores: n.stores, memory: n.memory, history: n.history,
		validators: n.validators, asker: n.asker, disputes: n.disputes, agreement: n.agreement, gate: n.gate,
		handover: n.handover, proposer: n.proposer,
		exchanges: limited.Turns{Most: 3}, told: map[string][]string{},
	}
	n.reporter = &reporter{
		cfg: cfg, knows: n.knows, life: n.life, raft: n.raft, validators: n.validators, stages: n.stages,
		disputes: n.disputes, clock: n.clock, agreement: n.agreement, fitness: n.fitness, transport: n.transport,
		arbiter:   n.arbiter,
		reporting: map[string]context.CancelFunc{},
	}
	n.fsm = &fsm{
		cfg: cfg, life: n.life, raft: n.raft, stores: n.stores, memory: n.memory, validators: n.validators,
		stages: n.stages, disputes: n.disputes, agreement: n.agreement, snapshotter: n.snapshotter,
		transport: n.transport, reporter: n.reporter,
	}
	n.health = &healthMonitor{
		cfg: cfg, knows: n.knows, life: n.life, stall: n.stall, raft: n.raft, stores: n.stores, memory: n.memory,
		validators: n.validators, asker: n.asker, disputes: n.disputes, clock: n.clock, pool: n.pool,
		agreement: n.agreement, timekeeper: n.timekeeper, fitness: n.fitness, discovery: n.discovery,
		snapshotter: n.snapshotter, gate: n.gate, proposer: n.proposer, arbiter: n.arbiter,
	}
	n.responder = &responder{
		cfg: cfg, life: n.life, stores: n.stores, memory: n.memory, history: n.history, validators: n.validators,
		requests: n.requests, refusals: n.refusals, agreement: n.agreement, snapshotter: n.snapshotter, gate: n.gate,
		watchdog: n.watchdog, failover: n.failover, reads: n.reads, arbiter: n.arbiter, health: n.health,
	}
	// end of parts
	n.asker.local = n.responder.answer
	n.transport.connect()
	return n
}
