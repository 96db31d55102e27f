package consensus

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"carbonledger/tx"
)

// rollbackCheck runs before Raft starts. It stops a voter whose data directory has less than the voter once signed for,
// because such a voter could vote twice in a term, or elect a leader that lacks committed entries.
type rollbackCheck struct {
	cfg        *Config
	life       *lifecycle
	stores     *stores
	memory     *memory
	validators *validatorSet
	asker      *asker
	agreement  *agreement
}

// recall asks the peers what they have seen of this voter until so many
// answered that the ones asked and this node make a majority, and compares it
// with what this node's log holds.
func (rc *rollbackCheck) recall(ctx context.Context) error {
	term, index, err := lastEntry(rc.cfg.Log, rc.cfg.Snapshots)
	if err != nil {
		return err
	}
	if applied := rc.stores.ledger().AppliedIndex(); applied > index {
		return rc.lostMemory(fmt.Sprintf("its Raft log ends at entry %d, its state has executed entry %d", index, applied))
	}
	rc.memory.wrote(term, index, term) // the leader of the current term may not have it
	rc.memory.executed(rc.stores.ledger().AppliedIndex())
	if err := rc.agreement.attest(); err != nil {
		return err
	}
	if what, err := rc.cfg.Log.Get(lostKey); err == nil {
		return rc.lostMemory(string(what))
	} else if !absent(err) {
		return fmt.Errorf("consensus: read whether this directory lost what it acknowledged: %w", err)
	}
	answered := map[string]bool{}
	for {
		known := rc.validators.knowing()
		maps.DeleteFunc(answered, func(name string, _ bool) bool { _, listed := named(known, name); return !listed })
		voters := len(votersOf(known))
		need := voters/2 + 1
		if self, _ := named(known, rc.cfg.Name); self.Voter && rc.validators.isVoter() {
			need--
		}
		last, refused := "", 0
		for _, v := range known {
			if v.Name == rc.cfg.Name || answered[v.Name] || len(answered) >= need {
				continue
			}
			said, missing, err := rc.askForMemory(ctx, v.Name)
			if err != nil || missing != "" {
				rc.cfg.Logger.Debug("consensus: peer not reachable yet", "peer", v.Name, "error", err, "answer", missing)
				if last = v.Name + " " + missing; err != nil {
					last = err.Error()
				}
				if v.Voter && notAdmitted(err) {
					refused++
				}
				continue
			}
			own := rc.memory.mine()
			if what := lost(&said, &own, rc.memory.starts); what != "" {
				return rc.lostForGood(v.Name + " " + what)
			}
			rc.memory.executed(said.Executed)
			answered[v.Name] = true
		}
		if len(answered) >= need {
			return rc.memory.admitted()
		}
		rc.life.setProblem(rc.notYet(need-len(answered), refused, voters, last))
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(200 * time.Millisecond):
		}
	}
}

// lost says in words what a voter has lost of what it once signed to have; empty for
// nothing. Its log may end before only if it has entered a later term since, whose
// leader had another end: both are synced in order. starts are its own: a copy that was
// started several times counts as far as the directory that it was made of, but not by
// the same starts.
func lost(had, has *tx.Stored, starts []start) string {
	copied := len(starts) > 0 && had.Start >= starts[0].Boot && !slices.Contains(starts, start{had.Start, had.Run})
	switch {
	case had.Start > has.Start || copied || had.Start == has.Start && had.Run != has.Run:
		return fmt.Sprintf("has its signature of start number %d, this is number %d: the data directory was rolled back or copied", had.Start, has.Start)
	case before(has, had.EntryTerm, had.Entry) && had.Office >= has.Term:
		return fmt.Sprintf("has its signature of entry %d of term %d, its log ends at entry %d of term %d", had.Entry, had.EntryTerm, has.Entry, has.EntryTerm)
	}
	return ""
}

// notYet says why this node does not take part yet: so many validators are missing, and so
// many voters refused it.
func (rc *rollbackCheck) notYet(missing, refused, voters int, last string) string {
	switch self, listed := rc.validators.validator(rc.cfg.Name); {
	case refused > 0 && listed && string(self.NodeKey) != string(rc.cfg.Key.Public().Key):
		return `has a new node key: peers refuse it until the ministry sets its new line ("carbonledger validator set")`
	case refused > voters/2 && !listed:
		return fmt.Sprintf("is not admitted: %d of %d voters refuse it until the ministry lists it (\"carbonledger validator set\")%s", refused, voters, rc.whoLeft())
	}
	validators := "validators"
	if missing == 1 {
		validators = "validator"
	}
	return fmt.Sprintf("waits for %d more %s before it takes part: %s%s", missing, validators, last, rc.whoLeft())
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

// afterRemoval is what a removed validator's operator does.
const afterRemoval = "to rejoin, make a new data directory under a new name (\"carbonledger init node\") and have it admitted"

// notAdmitted says whether a peer refused this node because its ledger does not list it.
func notAdmitted(err error) bool {
	var refusal interface{ NotAdmitted() bool }
	return errors.As(err, &refusal) && refusal.NotAdmitted()
}

// askForMemory asks a peer for the last report that it has of this node, and shows it
// this start. A report counts only under our own signature: one liar could bar every
// voter otherwise. Nothing is what an honest peer answers that never heard of us.
func (rc *rollbackCheck) askForMemory(ctx context.Context, peer string) (said tx.Stored, missing string, err error) {
	own := rc.agreement.attested()
	said = own.Stored
	var a answer
	if err := rc.asker.ask(ctx, peer, question{Seen: string(rc.cfg.serverID()), Report: &own}, &a); err != nil || a.Missing != "" {
		return said, a.Missing, err
	}
	if a.Seen == nil {
		return said, "", nil
	}
	self, listed := rc.validators.validator(rc.cfg.Name) // just after a rotation, the local ledger still has the previous node key
	if a.Seen.Validator != rc.cfg.Name ||
		!tx.VerifyAttestation(rc.cfg.Founding.Hash, a.Seen, rc.cfg.Key.Public().Key) && (!listed || !rc.validators.signed(self, a.Seen)) {
		rc.cfg.Logger.Error("consensus: peer returned a report that this node did not sign; the peer is faulty", "peer", peer)
		return said, "", nil
	}
	return a.Seen.Stored, "", nil
}

var lostKey = []byte("carbonledger/lost")

// lostForGood notes, synced, that this directory must never vote again: the start
// that found it out has counted itself, so that the next one could pass for whole.
func (rc *rollbackCheck) lostForGood(what string) error {
	return errors.Join(rc.lostMemory(what), rc.cfg.Log.Set(lostKey, []byte(what)))
}

func (rc *rollbackCheck) lostMemory(what string) error {
	return fmt.Errorf("consensus: %s: %w: %s. It must not vote again under this identity: run \"carbonledger init node\" "+
		"with an empty data directory and a new name, and have the ministry admit the new public line as a non-voter "+
		"(carbonledger validator set --voter=false), then as a voter once it has caught up", rc.cfg.Name, ErrLostMemory, what)
}
