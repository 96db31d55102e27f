package consensus

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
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
func (vs *validatorSet) introduced() []tx.Validator {
	if p := vs.strangers.Load(); p != nil {
		return *p
	}
	return nil
}

// electors are the voters as far as this node knows: those of an introduction, which is
// newer than its own ledger, else those of the ledger.
func (vs *validatorSet) electors() []tx.Validator {
	all := vs.introduced()
	if len(all) == 0 {
		return vs.voters()
	}
	return votersOf(all)
}

// known is a validator by its name, as it is introduced, else as the ledger lists it.
func (vs *validatorSet) known(name string) (tx.Validator, bool) {
	for _, v := range vs.introduced() {
		if v.Name == name {
			return v, true
		}
	}
	return vs.validator(name)
}

// setIntroduced takes over a list of validators and tells the network.
func (vs *validatorSet) setIntroduced(all []tx.Validator) {
	vs.listing.Lock()
	defer vs.listing.Unlock()
	vs.strangers.Store(&all)
	vs.tellValidators()
}

// list takes over the ledger's list of validators. Whoever is not in it any more
// leaves, and stays as well known as one that is introduced while Raft's configuration
// has it.
func (vs *validatorSet) list(all []tx.Validator) {
	vs.listing.Lock()
	defer vs.listing.Unlock()
	if old := vs.listed.Load(); old != nil {
		vs.former, vs.leaving = unlisted(append(vs.former, *old...), all), unlisted(append(vs.leaving, *old...), all)
		vs.noteDelisted(*old, all)
	}
	vs.listed.Store(&all)
	vs.tellValidators()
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
func (vs *validatorSet) recallFormer() error {
	lists, err := vs.recentLists()
	if err != nil {
		return fmt.Errorf("consensus: read the recent lists of validators: %w", err)
	}
	vs.listing.Lock()
	defer vs.listing.Unlock()
	vs.former = unlisted(slices.Concat(lists...), vs.all())
	vs.noteDelisted(slices.Concat(lists...), vs.all())
	return nil
}

// noteDelisted tells a validator that was removed from one that is not admitted yet. Callers hold listing.
func (vs *validatorSet) noteDelisted(earlier, now []tx.Validator) {
	self := func(v tx.Validator) bool { return server(v).ID == vs.cfg.serverID() }
	vs.delisted.Store(!slices.ContainsFunc(now, self) && (vs.delisted.Load() || slices.ContainsFunc(earlier, self)))
}

// dismiss admits the former validators that Raft's configuration has, and no others. A configuration that a new
// leader takes back can bring one in again.
func (vs *validatorSet) dismiss() {
	r := vs.raft.running()
	if r == nil {
		return
	}
	vs.listing.Lock()
	defer vs.listing.Unlock()
	servers := r.GetConfiguration().Configuration().Servers
	leaving := slices.DeleteFunc(slices.Clone(vs.former), func(v tx.Validator) bool {
		return !slices.ContainsFunc(servers, func(s raft.Server) bool { return s.ID == server(v).ID })
	})
	if !slices.EqualFunc(leaving, vs.leaving, func(a, b tx.Validator) bool { return a.Equal(&b) }) {
		vs.leaving = leaving
		vs.tellValidators()
	}
}

// tellValidators gives the network the ledger's list and who is introduced
// beside it, or leaves. Callers hold listing.
func (vs *validatorSet) tellValidators() {
	listed := slices.Clone(vs.all())
	fresh := unlisted(vs.leaving, vs.introduced())
	for _, v := range vs.introduced() {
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
	vs.cfg.OnValidators(listed, fresh)
}

// knowing is who this node asks at its start: the chain's newer list, the file's while its own
// ledger does not name it, else the ledger's.
func (vs *validatorSet) knowing() []tx.Validator {
	if newer := vs.followChain(); newer != nil {
		return newer
	}
	if _, listed := vs.validator(vs.cfg.Name); !listed && len(vs.introduced()) > 0 {
		return vs.introduced()
	}
	return vs.all()
}

// discovery learns the current validators while the local ledger's list is too old to follow the leader.
type discovery struct {
	cfg        *Config
	life       *lifecycle
	raft       *raftHandle
	stores     *stores
	validators *validatorSet
	asker      *asker
	agreement  *agreement

	// acquainting is set while a search runs.
	acquainting atomic.Bool
	// unsigned asks for a search, because too few known voters had signed a snapshot.
	unsigned atomic.Bool
	// unverified is the height of the last such snapshot.
	unverified atomic.Uint64
	// outdated is advice for the operator if a minority of voters lists unknown validators; otherwise nil or empty.
	outdated atomic.Pointer[string]
}

// acquaint asks the voters for the validators that they list, while this node hears no
// leader, or is sent a snapshot that others have signed, and takes those that a majority of
// them lists alike. Once it is as far as the others, its own ledger lists them all.
func (d *discovery) acquaint(serving func() bool) {
	leader := d.raft.leader()
	_, listed := d.validators.validator(leader)
	switch {
	case leader != "" && listed && d.raft.hears() && !d.unsigned.Load():
		if len(d.validators.introduced()) > 0 && serving() && d.agreement.level() {
			d.validators.setIntroduced(nil)
		}
		return
	case leader != "" && d.raft.hears() && !d.unsigned.Load() || d.acquainting.Swap(true):
		return
	}
	d.unsigned.Store(false)
	begun := d.life.run(func(ctx context.Context) {
		defer d.acquainting.Store(false)
		if d.validators.followChain() != nil {
			d.outdated.Store(nil)
			return
		}
		found, outdated := d.askAround(ctx)
		d.outdated.Store(&outdated)
		if len(found) > 0 {
			d.validators.setIntroduced(found)
		}
	})
	if !begun {
		d.acquainting.Store(false)
	}
}

// hears says whether this node leads, or heard the leader within two leases.
func (rh *raftHandle) hears() bool {
	r := rh.running()
	return r != nil && (r.State() == raft.Leader || time.Since(r.LastContact()) <= 2*rh.cfg.Timing.Lease)
}

// whoLeft is what to add while this node waits for voters: one that is new knows
// those of genesis, of the newest refounding or of an introduction, who may have left for good.
func (rc *rollbackCheck) whoLeft() string {
	switch {
	case rc.validators.isVoter():
		return ""
	case len(rc.validators.introduced()) > 0:
		return "; if that one is permanently lost, give this node the ledger before it starts: see \"carbonledger rebuild\""
	}
	return "; where validators have left the network, their successors contact this node once it is admitted with its right address; " +
		"if \"query voters\" shows an unverified change, start with --introduce or use \"carbonledger rebuild\""
}

// whoLeads is what to add where no leader is heard: too few know better who could be.
func (d *discovery) whoLeads() string {
	if p := d.outdated.Load(); p != nil {
		return *p
	}
	return ""
}

// askAround returns the validators that a majority of the voters lists alike, if this
// node's ledger, at a lower height, lacks one of them; and what an operator must hear
// where such are listed, but by too few.
func (d *discovery) askAround(ctx context.Context) (found []tx.Validator, outdated string) {
	own := d.stores.ledger().Head().Height
	voters := d.validators.voters()
	if r := d.cfg.Refounding; r != nil && own <= r.Kept.Height {
		voters = votersOf(r.Validators) // the ledger here lists those that were lost
	}
	type vote struct {
		validator tx.Validator
		count     int
	}
	var votes []vote
	for s, a := range poll(ctx, servers(voters), d.asker.asking(ctx, question{Validators: true})) {
		if a.Height <= own || string(s.Address) == d.cfg.Name {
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
	listed, news := d.validators.all(), false
	for _, o := range votes {
		known := slices.ContainsFunc(listed, func(w tx.Validator) bool { return w.Equal(&o.validator) })
		switch {
		case o.count > len(voters)/2:
			found = append(found, o.validator)
			if !known {
				d.cfg.Logger.Info("consensus: introduced", "validator", o.validator.Name, "by", o.count, "of", len(voters))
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

// snapshotUnverified records that too few known voters had signed a snapshot. The voters may have changed since.
func (d *discovery) snapshotUnverified(height uint64) {
	d.unverified.Store(height)
	d.unsigned.Store(true)
}
