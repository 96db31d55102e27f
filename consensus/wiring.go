package consensus

import (
	"context"
	"time"

	"carbonledger/tx"
	"carbonledger/tx/limited"
)

// newNode builds the parts and connects them. It opens nothing, and the caller ends the node with end.
func newNode(config Config, memory *memory, knows tx.KnownVersion) *Node {
	n := &Node{cfg: config, memory: memory, knows: knows, quotas: new(quotas), pace: newPace()}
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
	// end of parts
	n.asker.local = n.answer
	n.membershipTurn = make(chan struct{}, 1)
	n.reporting = map[string]context.CancelFunc{}
	n.streams.Most = maxUnfinished
	n.gate = newGate(n)
	n.handover = &handover{n: n, turn: make(chan struct{}, 1)}
	n.failover = newFailover(n)
	n.reads = newCurrentReads(n)
	n.arbiter = &arbiter{n: n, exchanges: limited.Turns{Most: 3}, told: map[string][]string{}}
	n.transport = newTransport(n)
	n.fsm = &fsm{n: n}
	n.log = &watchedLog{Log: cfg.Log, n: n}
	return n
}
