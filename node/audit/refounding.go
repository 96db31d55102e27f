package audit

import (
	"errors"
	"fmt"

	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// refounds says whether a block holds an accepted refounding and nothing else.
func refounds(records []*tx.OutcomeRecord) bool {
	if len(records) != 1 || records[0].Receipt == nil || records[0].Receipt.Reason != tx.Accepted {
		return false
	}
	t, err := tx.Decode(records[0].Transaction)
	return err == nil && t.Body.Operations[0].GetRefound() != nil // which is alone, or refused
}

// sameLog compares what the auditor takes for given. Where the register went on by a
// refounding, what was verified here before may be more than was kept: that is no lie of
// today's log, and no beginning for this audit.
func (a *auditor) sameLog() (err error) {
	if a.o.Policy, err = a.o.Policy.RequireConsent().Accept(a.o.Refounding); err != nil {
		return err
	}
	name, of := a.o.Founding.LogOrigin, "the genesis document"
	r := a.o.Refounding
	if r != nil {
		name, of = r.LogOrigin, "the refounding"
	}
	if name == "" || name != a.o.Policy.Origin() {
		remedy := "check --genesis and --policy"
		if proof.Succeeds(a.o.Policy.Origin(), name) {
			remedy = `accept the newest forced recovery with its file (--refounding; "carbonledger query refoundings --out FILE")`
		} else if proof.Succeeds(name, a.o.Policy.Origin()) {
			remedy = `give the policy of the new log (--policy; "carbonledger query policy")`
		}
		return fmt.Errorf("audit: %s names the log %q, the policy %q: %s", of, name, a.o.Policy.Origin(), remedy)
	}
	v, err := a.ledger.View()
	if err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	defer v.Close()
	known, err := v.Refoundings()
	if err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	if r != nil && r.Number > 0 && len(known) >= int(r.Number) && !known[r.Number-1].Refound.Equal(r) {
		return fmt.Errorf("audit: the ledger has forked: the refounding %d (%s) that was verified in %s is not the one given (%s): keep the directory as evidence, and audit into a new one",
			r.Number, known[r.Number-1].Refound.Document, a.o.Dir, r.Document)
	}
	if r == nil || len(known) >= int(r.Number) || v.Head().Height <= r.Kept.Height {
		return nil
	}
	return fmt.Errorf("audit: height %d was verified in %s, and refounding %d kept height %d: what came after that does not count any more; keep the directory as evidence, and audit into a new one",
		v.Head().Height, a.o.Dir, r.Number, r.Kept.Height)
}

var errBeyondKept = errors.New("has more than the refounding kept")

// beyondKept is the error for a copy of the log with entries that a refounding dropped.
func beyondKept(place, origin string) error {
	return fmt.Errorf("audit: the copy in %s %w, after which the log is %s: keep it as evidence, and give another place",
		place, errBeyondKept, origin)
}
