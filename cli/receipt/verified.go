package receipt

import (
	"bytes"
	"fmt"
	"strings"

	"carbonledger/tx"
)

// inFile is what is wrong with a file, under its name.
func inFile(path string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", path, err)
}

// Unreadable is why a file cannot be read as what it should be.
func Unreadable(what, path string, err error) error {
	return fmt.Errorf("%s is not a %s, or it is damaged, or it needs a later release: %w", path, what, err)
}

// foundedBy compares the founding's record, if it is one, with the genesis document.
func foundedBy(r *tx.OutcomeRecord, genesis tx.Domain) error {
	if r.Height == 0 && !bytes.Equal(r.PreviousHash, genesis[:]) {
		return fmt.Errorf("the network was founded by the genesis document of hash %x, this one has %s", r.PreviousHash, genesis)
	}
	return nil
}

// withoutReceipt says what a record without a transaction is.
func withoutReceipt(r *tx.OutcomeRecord, later bool) string {
	if r.Work != nil {
		return fmt.Sprintf("work that fell due at %s: %s", r.Work.Time, strings.Join(dueWork(r.Work), ", "))
	}
	if r.Head == nil && r.StateRoot != nil {
		return fmt.Sprintf("an extract with a state root: %s", &moment{StateRoot: *r.StateRoot})
	}
	if later {
		return fmt.Sprintf("an entry of block %d without a transaction", r.Height)
	}
	if r.Head == nil {
		return fmt.Sprintf("the founding by the genesis document of hash %x", r.PreviousHash)
	}
	return "a block without transactions"
}

// dueWork names the steps of time-driven work, such as "settle day 2025-01-02".
func dueWork(w *tx.DueWork) (steps []string) {
	for _, s := range w.Steps {
		kind := strings.ToLower(strings.TrimPrefix(s.Kind.String(), "WORK_KIND_"))
		if _, known := tx.WorkKind_name[int32(s.Kind)]; !known {
			kind = "work of a later release"
		}
		steps = append(steps, strings.ReplaceAll(kind, "_", " ")+" "+s.Day.String())
	}
	return steps
}
