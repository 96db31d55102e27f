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
	persisted  *persistedState
	validators *validatorSet
	asker      *asker
	agreement  *agreement
}

// run asks the peers what they have seen of this voter until so many
// answered that the ones asked and this node make a majority, and compares it
// with what this node's log holds.
func (rc *rollbackCheck) run(ctx context.Context) error {
	term, index, err := lastEntry(rc.cfg.Log, rc.cfg.Snapshots)
	if err != nil {
		return err
	}
	if applied := rc.stores.ledger().AppliedIndex(); applied > index {
		return rc.lostError(fmt.Sprintf("its Raft log ends at entry %d, its state has executed entry %d", index, applied))
	}
	rc.persisted.noteStored(term, index, term) // the leader of the current term may not have it
	rc.persisted.noteExecuted(rc.stores.ledger().AppliedIndex())
	if err := rc.agreement.attest(); err != nil {
		return err
	}
	if loss, err := rc.cfg.Log.Get(lostKey); err == nil {
		return rc.lostError(string(loss))
	} else if !isNotFound(err) {
		return fmt.Errorf("consensus: read whether this directory lost what it acknowledged: %w", err)
	}
	answered := map[string]bool{}
	for {
		known := rc.validators.startupList()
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
			signed, missing, err := rc.fetchOwnReport(ctx, v.Name)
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
			own := rc.persisted.stored()
			if loss := lostData(&signed, &own, rc.persisted.starts); loss != "" {
				return rc.markLost(v.Name + " " + loss)
			}
			rc.persisted.noteExecuted(signed.Executed)
			answered[v.Name] = true
		}
		if len(answered) >= need {
			return rc.persisted.confirmStart()
		}
		rc.life.setProblem(rc.waitReason(need-len(answered), refused, voters, last))
		if !pause(ctx, 200*time.Millisecond) {
			return ctx.Err()
		}
	}
}

// lostData says in words what a voter has lost of what it once signed to have; empty for
// nothing. Its log may end before only if it has entered a later term since, whose
// leader had another end: both are synced in order. starts are its own: a copy that was
// started several times counts as far as the directory that it was made of, but not by
// the same starts.
func lostData(had, has *tx.Stored, starts []startRecord) string {
	copied := len(starts) > 0 && had.Start >= starts[0].Boot && !slices.Contains(starts, startRecord{had.Start, had.Run})
	switch {
	case had.Start > has.Start || copied || had.Start == has.Start && had.Run != has.Run:
		return fmt.Sprintf("has its signature of start number %d, this is number %d: the data directory was rolled back or copied", had.Start, has.Start)
	case endsBefore(has, had.EntryTerm, had.Entry) && had.Office >= has.Term:
		return fmt.Sprintf("has its signature of entry %d of term %d, its log ends at entry %d of term %d", had.Entry, had.EntryTerm, has.Entry, has.EntryTerm)
	}
	return ""
}

// waitReason says why this node does not take part yet: so many validators are missing, and so
// many voters refused it.
func (rc *rollbackCheck) waitReason(missing, refused, voters int, last string) string {
	switch self, listed := rc.validators.find(rc.cfg.Name); {
	case refused > 0 && listed && string(self.NodeKey) != string(rc.cfg.Key.Public().Key):
		return `has a new node key: peers refuse it until the ministry sets its new line ("carbonledger validator set")`
	case refused > voters/2 && !listed:
		return fmt.Sprintf("is not admitted: %d of %d voters refuse it until the ministry lists it (\"carbonledger validator set\")%s",
			refused, voters, rc.departureAdvice())
	}
	validators := "validators"
	if missing == 1 {
		validators = "validator"
	}
	return fmt.Sprintf("waits for %d more %s before it takes part: %s%s", missing, validators, last, rc.departureAdvice())
}

// departureAdvice is what to add while this node waits for voters: one that is new knows
// those of genesis, of the newest refounding or of an introduction, who may have left for good.
func (rc *rollbackCheck) departureAdvice() string {
	switch {
	case rc.validators.isVoter():
		return ""
	case len(rc.validators.introduced()) > 0:
		return "; if that one is permanently lost, give this node the ledger before it starts: see \"carbonledger rebuild\""
	}
	return "; where validators have left the network, their successors contact this node once it is admitted with its right address; " +
		"if \"query voters\" shows an unverified change, start with --introduce or use \"carbonledger rebuild\""
}

// rejoinAdvice is what a removed validator's operator does.
const rejoinAdvice = "to rejoin, make a new data directory under a new name (\"carbonledger init node\") and have it admitted"

// notAdmitted says whether a peer refused this node because its ledger does not list it.
func notAdmitted(err error) bool {
	var refusal interface{ NotAdmitted() bool }
	return errors.As(err, &refusal) && refusal.NotAdmitted()
}

// fetchOwnReport asks a peer for the last report that it has of this node, and shows it
// this start. A report counts only under our own signature: one liar could bar every
// voter otherwise. Nothing is what an honest peer answers that never heard of us.
func (rc *rollbackCheck) fetchOwnReport(ctx context.Context, peer string) (signed tx.Stored, missing string, err error) {
	own := rc.agreement.attested()
	signed = own.Stored
	var a answer
	err = rc.asker.ask(ctx, peer, question{Seen: string(rc.cfg.serverID()), Report: &own}, &a)
	if err != nil || a.Missing != "" {
		return signed, a.Missing, err
	}
	if a.Seen == nil {
		return signed, "", nil
	}
	self, listed := rc.validators.find(rc.cfg.Name) // just after a rotation, the local ledger still has the previous node key
	if a.Seen.Validator != rc.cfg.Name ||
		!tx.VerifyAttestation(rc.cfg.Founding.Hash, a.Seen, rc.cfg.Key.Public().Key) &&
			(!listed || !rc.validators.signedBy(self, a.Seen)) {
		rc.cfg.Logger.Error("consensus: peer returned a report that this node did not sign; the peer is faulty", "peer", peer)
		return signed, "", nil
	}
	return a.Seen.Stored, "", nil
}

var lostKey = []byte("carbonledger/lost")

// markLost notes, synced, that this directory must never vote again: the start
// that found it out has counted itself, so that the next one could pass for whole.
func (rc *rollbackCheck) markLost(loss string) error {
	return errors.Join(rc.lostError(loss), rc.cfg.Log.Set(lostKey, []byte(loss)))
}

func (rc *rollbackCheck) lostError(loss string) error {
	return fmt.Errorf("consensus: %s: %w: %s. It must not vote again under this identity: run \"carbonledger init node\" "+
		"with an empty data directory and a new name, and have the ministry admit the new public line as a non-voter "+
		"(carbonledger validator set --voter=false), then as a voter once it has caught up", rc.cfg.Name, ErrLostMemory, loss)
}
