//go:build unix

package binary

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"carbonledger/consensus"
	"carbonledger/node/api"
	"carbonledger/node/datadir"
	"carbonledger/p2p"
	"carbonledger/state"
	"carbonledger/test/process"
)

// newLiar speaks to the Raft of other validators with the key of one that does not run.
type liar struct {
	*raft.NetworkTransport
	header raft.RPCHeader
}

// streams are a host's to Raft.
type streams struct {
	net.Listener
	host *p2p.Host
}

func (s streams) Dial(to raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return s.host.Dial(ctx, string(to), consensus.IntroducedStreams()[0])
}

func newLiar(n *process.Network, v *process.Validator) *liar {
	n.T.Helper()
	must := func(err error) {
		n.T.Helper()
		if err != nil {
			n.T.Fatal(err)
		}
	}
	d, err := datadir.Open(v.Dir, process.Passphrase)
	must(err)
	host, err := p2p.New(p2p.Config{Name: v.Name, Key: d.NodeKey(), Network: n.Founding.Hash, Version: state.ProtocolVersion, Logger: slog.New(slog.DiscardHandler)})
	must(err)
	var peers []p2p.Peer
	for _, f := range n.Founding.Validators {
		peers = append(peers, p2p.Peer{Name: f.Name, Key: f.NodeKey, Address: f.Address})
	}
	host.SetPeers(peers)
	l, err := host.Listen(consensus.IntroducedStreams()[0])
	must(err)
	incarnation := d.Incarnation()
	id := sha256.Sum256(incarnation[:])
	all := &liar{
		raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{Stream: streams{l, host}, MaxRPCsInFlight: 1, Timeout: process.Patience, Logger: hclog.NewNullLogger()}),
		raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: fmt.Appendf(nil, "%s#%x", v.Name, id[:8]), Addr: []byte(v.Name)},
	}
	n.T.Cleanup(func() {
		if err := errors.Join(all.Close(), host.Close(), d.Close()); err != nil {
			n.T.Error(err)
		}
	})
	return all
}

// lies to one validator, whose status it has seen.
func (l *liar) lies(t *testing.T, name string, seen *api.StatusResponse) {
	t.Helper()
	to, term := raft.ServerAddress(name), seen.Term+farTerm
	for what, err := range map[string]error{
		"entries": l.AppendEntries("", to, &raft.AppendEntriesRequest{
			RPCHeader: l.header, Term: term, PrevLogEntry: seen.LastLogIndex - 1, PrevLogTerm: seen.Term, LeaderCommitIndex: seen.LastLogIndex,
			Entries: []*raft.Log{{Index: seen.LastLogIndex, Term: term, Type: raft.LogCommand, Data: []byte("instead")}},
		}, &raft.AppendEntriesResponse{}),
		"a vote": l.RequestVote("", to, &raft.RequestVoteRequest{
			RPCHeader: l.header, Term: math.MaxUint64, LastLogIndex: math.MaxUint64, LastLogTerm: math.MaxUint64, LeadershipTransfer: true,
		}, &raft.RequestVoteResponse{}),
		"an election": l.TimeoutNow("", to, &raft.TimeoutNowRequest{RPCHeader: l.header}, &raft.TimeoutNowResponse{}),
		"a snapshot": l.InstallSnapshot("", to, &raft.InstallSnapshotRequest{
			RPCHeader: l.header, SnapshotVersion: 1, Term: term, LastLogIndex: seen.LastLogIndex + 9, LastLogTerm: term, Size: 7,
			Configuration: raft.EncodeConfiguration(raft.Configuration{}), ConfigurationIndex: 1,
		}, &raft.InstallSnapshotResponse{}, strings.NewReader("garbage")),
	} {
		if err == nil {
			t.Errorf("%s takes %s", name, what)
		} else if what == "entries" && !strings.Contains(err.Error(), "has no vote here") {
			t.Errorf("%s does not say why it takes no entries: %v", name, err) // perhaps it heard nothing
		}
	}
}

// farTerm is further than elections on a busy machine go during the test.
const farTerm = 500

// TestLiarIsNotHeard: who has a validator's key and no vote changes nothing, and undoes no
// receipt, with its own program in the place of ours.
func TestLiarIsNotHeard(t *testing.T) {
	t.Parallel()
	n := process.Start(t, three())
	founders := n.Validators
	v := n.Admit("chengdu-1", "Chengdu")
	deposit := n.Sign("bank", process.Deposit("entity-1", 1))
	first, height := n.Commit(deposit)[0], n.AwaitSame().Height
	liar, terms := newLiar(n, v), map[string]uint64{}
	for _, f := range founders {
		seen, err := f.Status()
		if err != nil {
			t.Fatal(err)
		}
		terms[f.Name] = seen.Term
		liar.lies(t, f.Name, seen)
	}
	unchanged := func() {
		t.Helper()
		for _, f := range founders {
			s := n.AwaitStatus(f, "serves what it had", func(s *api.StatusResponse) bool { return s.Serving && s.Head.Height >= height })
			if s.Head.Height != height || s.Term >= terms[f.Name]+farTerm {
				t.Errorf("%s is at height %d in term %d, was at %d in %d", f.Name, s.Head.Height, s.Term, height, terms[f.Name])
			}
		}
	}
	unchanged()
	n.Kill(founders...)
	n.Start(founders...)
	unchanged()
	if again := n.Commit(deposit)[0]; !again.Equal(&first) {
		t.Errorf("the receipt was %v, now it is %v", first, again)
	}
	n.AsAt(founders, "bank", "deposit", "--to", "entity-1", "--yuan", "1", "--yes").Must()
}
