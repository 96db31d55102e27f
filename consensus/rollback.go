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

// rollbackCheck runs before Raft starts. It stops a voter whose data directory holds less than the voter once attested,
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

// run fetches this node's last attestation from its peers, and returns ErrLostMemory if the data directory holds less
// than one of them shows. It retries until as many peers have answered as make a majority of voters, counting this node
// if it is a voter, or until ctx ends.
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
		last := ""
		refused := 0
		for _, v := range known {
			if v.Name == rc.cfg.Name || answered[v.Name] || len(answered) >= need {
				continue
			}
			signed, missing, err := rc.fetchOwnAttestation(ctx, v.Name)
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

// lostData compares had, which a voter once signed, with has, the present state of its data directory. It describes the
// loss, or returns "" if there is none.
//
// A shorter log is legitimate only if the voter has since entered a later term, whose leader may have truncated it: the
// term is synced before the log changes. starts lists the directory's recent starts, and may be nil. It exposes a copy
// that was restarted until its start count caught up with the original's, because their random run numbers differ.
func lostData(had, has *tx.Stored, starts []startRecord) string {
	copied := len(starts) > 0 && had.Start >= starts[0].Boot && !slices.Contains(starts, startRecord{had.Start, had.Run})
	switch {
	case had.Start > has.Start || copied || had.Start == has.Start && had.Run != has.Run:
		return fmt.Sprintf("has its signature of start number %d, this is number %d: "+
			"the data directory was rolled back or copied", had.Start, has.Start)
	case endsBefore(has, had.EntryTerm, had.Entry) && had.Office >= has.Term:
		return fmt.Sprintf("has its signature of entry %d of term %d, its log ends at entry %d of term %d",
			had.Entry, had.EntryTerm, has.Entry, has.EntryTerm)
	}
	return ""
}

// waitReason explains to the operator why the rollback check has not finished. missing is the number of answers still
// needed, refused is how many of the voters do not admit this node, and last describes the last failed request.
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

// departureAdvice returns advice to append while a new node waits for voters at startup, or "" if this node is a voter.
// A new node knows only the voters of genesis, of the latest forced recovery or of a signed validator-set update, and
// those may have left permanently.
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

// rejoinAdvice tells the operator of a removed validator how to join the network again.
const rejoinAdvice = "to rejoin, make a new data directory under a new name (\"carbonledger init node\") and have it admitted"

// notAdmitted reports whether err means that a peer refused the connection because its ledger does not list this node.
func notAdmitted(err error) bool {
	var refusal interface{ NotAdmitted() bool }
	return errors.As(err, &refusal) && refusal.NotAdmitted()
}

// fetchOwnAttestation sends this node's current attestation to a peer, and returns the tx.Stored from the earlier
// attestation that the peer has kept. missing is the peer's reason if it declines to answer.
//
// If the peer has none, as when it has never seen this node, the result is the current state, which shows no loss. An
// attestation that this node did not sign is treated the same way: otherwise one Byzantine peer could bar every voter.
func (rc *rollbackCheck) fetchOwnAttestation(ctx context.Context, peer string) (signed tx.Stored, missing string, err error) {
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

// lostKey is the stable-store key that marks a data directory as rolled back. Its value describes the loss.
var lostKey = []byte("carbonledger/lost")

// markLost durably records that this data directory must never vote again, and returns ErrLostMemory. The mark is
// needed because the start that detected the rollback has raised the start count, so the next one might pass the check.
func (rc *rollbackCheck) markLost(loss string) error {
	return errors.Join(rc.lostError(loss), rc.cfg.Log.Set(lostKey, []byte(loss)))
}

// lostError returns ErrLostMemory with a description of the loss and the steps to rejoin under a new identity.
func (rc *rollbackCheck) lostError(loss string) error {
	return fmt.Errorf("consensus: %s: %w: %s. It must not vote again under this identity: run \"carbonledger init node\" "+
		"with an empty data directory and a new name, and have the ministry admit the new public line as a non-voter "+
		"(carbonledger validator set --voter=false), then as a voter once it has caught up", rc.cfg.Name, ErrLostMemory, loss)
}
