package consensus

import (
	"time"

	"carbonledger/tx"
)

// peer is what this node knows of another validator.
type peer struct {
	name    string
	heard   time.Time
	height  uint64
	unfit   bool
	sync    time.Duration
	leader  string
	waiting []tx.Attestation
	// wall and kept are the origins of its machine's clock and of its network time; kept is zero if it has none.
	wall, kept time.Time
	// said is its last report, known the rules that its program knows.
	said  tx.Attestation
	known tx.KnownVersion
	// key has signed said.
	key []byte
	// matched is the greatest height at which its running hash is ours. agreed follows it unless the peer is in a dispute.
	matched, agreed uint64
	disputed        bool
	// differs is a height at which it is not; 0 while none is known.
	differs uint64
	// backlog is the height here when it last came back: it has caught up once it has executed that.
	backlog uint64
	// streams counts its open streams that have delivered a report.
	streams int
	// returned is closed, and reset to nil, when another such stream opens.
	returned chan struct{}
	// refuses: it does not admit this node.
	refuses bool
}

// peerView is a consistent copy of what the agreement knows. Other parts read it without the agreement's lock.
type peerView struct {
	peers map[string]peer
	// height is this replica's attested height, and reached the greatest height that a majority may have reached.
	height, reached uint64
	// changed is closed when the agreement next changes.
	changed <-chan struct{}
}

// peer returns a validator's record, which is empty if it has sent no report.
func (v peerView) peer(name string) *peer { return new(v.peers[name]) }

func (a *agreement) view() peerView {
	a.mu.Lock()
	defer a.mu.Unlock()
	v := peerView{peers: map[string]peer{}, height: a.own.Height, reached: a.reached(), changed: a.changed}
	for name, p := range a.peers {
		v.peers[name] = *p
	}
	return v
}

// lookUp returns a copy of one validator's record.
func (a *agreement) lookUp(name string) peer {
	a.mu.Lock()
	defer a.mu.Unlock()
	return *a.peer(name)
}

// setRefuses records whether a peer refused this node's last attempt to connect as not admitted.
func (a *agreement) setRefuses(name string, refuses bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.peer(name).refuses = refuses
}
