package consensus

import (
	"context"
	"fmt"
	"slices"
	"time"

	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

// IntroducedStreams are the names of the streams that a validator may open here
// which this node knows by introduction alone: those of blocks and snapshots, and of the questions
// without whose answers it cannot start.
func IntroducedStreams() []string { return []string{raftStream, askStream} }

// A node knows the other validators from its own ledger. That list is too old
// after it was down for long, or, in a new node, is that of genesis: when a
// validator that it lacks leads, it could never learn of it. So validators are
// introduced: by a majority of the voters that the node does know, each asked
// over its own authenticated stream, by the validator chain, or by a file that they signed.

// introduced are validators that the ledger here does not list, or lists with
// other keys.
func (n *Node) introduced() []tx.Validator {
	if p := n.strangers.Load(); p != nil {
		return *p
	}
	return nil
}

// electors are the voters as far as this node knows: those of an introduction, which is
// newer than its own ledger, else those of the ledger.
func (n *Node) electors() []tx.Validator {
	all := n.introduced()
	if len(all) == 0 {
		return n.voters()
	}
	return votersOf(all)
}

// known is a validator by its name, as it is introduced, else as the ledger lists it.
func (n *Node) known(name string) (tx.Validator, bool) {
	for _, v := range n.introduced() {
		if v.Name == name {
			return v, true
		}
	}
	return n.validator(name)
}

// setIntroduced takes over a list of validators and tells the network.
func (n *Node) setIntroduced(all []tx.Validator) {
	n.listing.Lock()
	defer n.listing.Unlock()
	n.strangers.Store(&all)
	n.tellValidators()
}

// list takes over the ledger's list of validators. Whoever is not in it any more
// leaves, and stays as well known as one that is introduced while Raft's configuration
// has it.
func (n *Node) list(all []tx.Validator) {
	n.listing.Lock()
	defer n.listing.Unlock()
	if old := n.validators.Load(); old != nil {
		n.former, n.leaving = unlisted(append(n.former, *old...), all), unlisted(append(n.leaving, *old...), all)
		n.noteDelisted(*old, all)
	}
	n.validators.Store(&all)
	n.tellValidators()
}

// unlisted returns the validators whose name and key are not in the list; of several with one name or key, the last.
func unlisted(validators, list []tx.Validator) (rest []tx.Validator) {
	for i, v := range validators {
		same := func(w tx.Validator) bool { return v.Name == w.Name || string(v.NodeKey) == string(w.NodeKey) }
		if !slices.ContainsFunc(list, same) && !slices.ContainsFunc(validators[i+1:], same) {
			rest = append(rest, v)
		}
	}
	return rest
}

// recallFormer finds, at the start, the validators that the ledger listed recently. If the nodes stopped between a
// removal on the ledger and the one in Raft, no leader can be elected without them.
func (n *Node) recallFormer() error {
	lists, err := n.recentLists()
	if err != nil {
		return fmt.Errorf("consensus: read the recent lists of validators: %w", err)
	}
	n.listing.Lock()
	defer n.listing.Unlock()
	n.former = unlisted(slices.Concat(lists...), n.Validators())
	n.noteDelisted(slices.Concat(lists...), n.Validators())
	return nil
}

// noteDelisted tells a validator that was removed from one that is not admitted yet. Callers hold listing.
func (n *Node) noteDelisted(earlier, now []tx.Validator) {
	self := func(v tx.Validator) bool { return server(v).ID == n.cfg.serverID() }
	n.delisted.Store(!slices.ContainsFunc(now, self) && (n.delisted.Load() || slices.ContainsFunc(earlier, self)))
}

// dismiss admits the former validators that Raft's configuration has, and no others. A configuration that a new
// leader takes back can bring one in again.
func (n *Node) dismiss() {
	r := n.running()
	if r == nil {
		return
	}
	n.listing.Lock()
	defer n.listing.Unlock()
	servers := r.GetConfiguration().Configuration().Servers
	leaving := slices.DeleteFunc(slices.Clone(n.former), func(v tx.Validator) bool {
		return !slices.ContainsFunc(servers, func(s raft.Server) bool { return s.ID == server(v).ID })
	})
	if !slices.EqualFunc(leaving, n.leaving, func(a, b tx.Validator) bool { return a.Equal(&b) }) {
		n.leaving = leaving
		n.tellValidators()
	}
}

// tellValidators gives the network the ledger's list and who is introduced
// beside it, or leaves. Callers hold listing.
func (n *Node) tellValidators() {
	listed := slices.Clone(n.Validators())
	fresh := unlisted(n.leaving, n.introduced())
	for _, v := range n.introduced() {
		// The introduction may be the older of the two: a listed validator keeps all its streams.
		if i := slices.IndexFunc(listed, func(w tx.Validator) bool {
			return w.Name == v.Name && sameDirectory(v, w) && string(v.NodeKey) == string(w.NodeKey)
		}); i >= 0 {
			listed[i].Address = v.Address
		} else {
			fresh = append(fresh, v)
		}
	}
	// An introduced validator takes the place of one that lost its name or key.
	listed = slices.DeleteFunc(listed, func(w tx.Validator) bool {
		return slices.ContainsFunc(fresh, func(v tx.Validator) bool { return v.Name == w.Name || string(v.NodeKey) == string(w.NodeKey) })
	})
	n.cfg.OnValidators(listed, fresh)
}

// knowing is who this node asks at its start: the chain's newer list, the file's while its own
// ledger does not name it, else the ledger's.
func (n *Node) knowing() []tx.Validator {
	if newer := n.followChain(); newer != nil {
		return newer
	}
	if _, listed := n.validator(n.cfg.Name); !listed && len(n.introduced()) > 0 {
		return n.introduced()
	}
	return n.Validators()
}

// acquaint asks the voters for the validators that they list, while this node hears no
// leader, or is sent a snapshot that others have signed, and takes those that a majority of
// them lists alike. Once it is as far as the others, its own ledger lists them all.
func (n *Node) acquaint(ctx context.Context) {
	leader := n.leader()
	_, listed := n.validator(leader)
	switch {
	case leader != "" && listed && n.hears() && !n.unsigned.Load():
		if len(n.introduced()) > 0 && n.Status().Serving && n.level() {
			n.setIntroduced(nil)
		}
		return
	case leader != "" && n.hears() && !n.unsigned.Load() || n.acquainting.Swap(true):
		return
	}
	n.unsigned.Store(false)
	begun := n.run(func(ctx context.Context) {
		defer n.acquainting.Store(false)
		if n.followChain() != nil {
			n.outdated.Store(nil)
			return
		}
		found, outdated := n.askAround(ctx)
		n.outdated.Store(&outdated)
		if len(found) > 0 {
			n.setIntroduced(found)
		}
	})
	if !begun {
		n.acquainting.Store(false)
	}
}

// hears says whether this node leads, or heard the leader within two leases.
func (n *Node) hears() bool {
	r := n.running()
	return r != nil && (r.State() == raft.Leader || time.Since(r.LastContact()) <= 2*n.cfg.Timing.Lease)
}

// whoLeft is what to add while this node waits for voters: one that is new knows
// those of genesis, of the newest refounding or of an introduction, who may have left for good.
func (n *Node) whoLeft() string {
	switch {
	case n.isVoter():
		return ""
	case len(n.introduced()) > 0:
		return "; if that one is permanently lost, give this node the ledger before it starts: see \"carbonledger rebuild\""
	}
	return "; where validators have left the network, their successors contact this node once it is admitted with its right address; " +
		"if \"query voters\" shows an unverified change, start with --introduce or use \"carbonledger rebuild\""
}

// whoLeads is what to add where no leader is heard: too few know better who could be.
func (n *Node) whoLeads() string {
	if p := n.outdated.Load(); p != nil {
		return *p
	}
	return ""
}

// askAround returns the validators that a majority of the voters lists alike, if this
// node's ledger, at a lower height, lacks one of them; and what an operator must hear
// where such are listed, but by too few.
func (n *Node) askAround(ctx context.Context) (found []tx.Validator, outdated string) {
	own := n.Ledger().Head().Height
	voters := n.voters()
	if r := n.cfg.Refounding; r != nil && own <= r.Kept.Height {
		voters = votersOf(r.Validators) // the ledger here lists those that were lost
	}
	type vote struct {
		validator tx.Validator
		count     int
	}
	var votes []vote
	for s, a := range poll(ctx, servers(voters), n.asking(ctx, question{Validators: true})) {
		if a.Height <= own || string(s.Address) == n.cfg.Name {
			continue
		}
		for i, v := range a.Validators {
			if slices.ContainsFunc(a.Validators[:i], func(o tx.Validator) bool { return o.Name == v.Name }) {
				continue // one voice, however often
			}
			at := slices.IndexFunc(votes, func(o vote) bool { return o.validator.Equal(&v) })
			if at < 0 {
				votes, at = append(votes, vote{validator: v}), len(votes)
			}
			votes[at].count++
		}
	}
	listed, news := n.Validators(), false
	for _, o := range votes {
		known := slices.ContainsFunc(listed, func(w tx.Validator) bool { return w.Equal(&o.validator) })
		switch {
		case o.count > len(voters)/2:
			found = append(found, o.validator)
			if !known {
				n.cfg.Logger.Info("consensus: introduced", "validator", o.validator.Name, "by", o.count, "of", len(voters))
				news = true
			}
		case known:
		default:
			outdated = fmt.Sprintf("; %s was admitted according to %d of the %d voters known here, too few to trust: "+
				"stop this node and start it with --introduce (see \"carbonledger introduction\")", o.validator.Name, o.count, len(voters))
		}
	}
	if news {
		return found, ""
	}
	return nil, outdated
}
