package consensus

import (
	"context"

	"carbonledger/tx"
)

// newNode builds the parts and connects them. It opens nothing, and the caller ends the node with end.
func newNode(cfg Config, memory *memory, knows tx.KnownVersion) *Node {
	n := &Node{
		cfg: cfg, memory: memory, knows: knows, agreement: newAgreement(),
		membershipTurn: make(chan struct{}, 1),
		started:        make(chan struct{}), halted: make(chan struct{}), done: make(chan struct{}), reporting: map[string]context.CancelFunc{},
	}
	n.gate, n.clock = newGate(n), newNetworkClock(&n.cfg)
	n.pace, n.handover = newPace(), &handover{n: n, turn: make(chan struct{}, 1)}
	n.failover, n.reads, n.askStreams = newFailover(n), newCurrentReads(n), newAskStreams(n)
	n.requests.Most, n.streams.Most, n.arriving.Most = maxUnfinished, maxUnfinished, 1
	n.ctx, n.cancel = context.WithCancel(context.Background())
	n.initStages()
	n.stall.active, n.stall.yield = context.WithCancel(context.Background())
	n.scrub.suspect = make(chan struct{}, 1)
	n.refusals.ours, n.refusals.peers = map[string]*snapshotRefusal{}, map[string]*snapshotRefusal{}
	n.pool = newPool(cfg.PoolBytes, &n.quotas)
	n.pool.shut(ErrNoLeader)
	n.arbiter = newArbiter(n, memory.disputes())
	n.stores = newStores(&n.cfg, n.fail)
	n.transport = newTransport(n)
	n.fsm = &fsm{n: n}
	n.log = &watchedLog{Log: cfg.Log, n: n}
	return n
}
