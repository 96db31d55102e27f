package recovery

import (
	"fmt"
	"strconv"
	"strings"

	"carbonledger/internal/policytext"
	"carbonledger/node/audit"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// history is a source of a plan, and the tree with which it claims to end.
type history struct {
	Shown
	end proof.Checkpoint
	// refoundings is how many precede its log.
	refoundings int
}

// historiesOf reads the checkpoints of sources without verifying them. A network without a log has none.
func historiesOf(f *tx.Founding, shown []Shown) (all []history, err error) {
	if f.LogOrigin == "" {
		return nil, nil
	}
	for _, s := range shown {
		h := history{Shown: s}
		if h.end, err = policytext.Claimed(s.Note); err != nil {
			return nil, uncounted(h)
		}
		if suffix, ok := strings.CutPrefix(h.end.Origin, f.LogOrigin+"/"); ok {
			number, _ := strconv.Atoi(suffix)
			h.refoundings = max(number-1, 0)
		}
		all = append(all, h)
	}
	return all, nil
}

func uncounted(h history) error {
	cause := ""
	if h.refoundings > 0 {
		cause = fmt.Sprintf(" (if it follows another refounding %d, the log has forked)", h.refoundings)
	}
	return fmt.Errorf("recovery: the checkpoint of %s was not cosigned by any past set of voters%s: "+
		"leave it out, or find out whose it is", h.Name, cause)
}

func forked(name string, signed history) error {
	return fmt.Errorf("recovery: %w: %s has another history than %s, which voters signed at size %d: "+
		"keep both for the auditors, and leave out the one that is wrong", audit.ErrFork, name, signed.Name, signed.end.Size)
}

// oneHistory compares each checkpoint that lies beyond the chosen directory with that directory and with the other
// checkpoints. The other directories may end with blocks that were never committed, so their ends are not compared.
func oneHistory(chosen *Found, signed []history) error {
	own := history{Shown: Shown{Name: chosen.Path}, end: chosen.end()}
	all := append([]history{own}, signed...)
	for _, long := range signed {
		if long.end.Size <= chosen.LogSize {
			continue
		}
		for _, short := range all {
			if short.end.Size == long.end.Size && short.end.Root != long.end.Root {
				return forked(short.Name, long)
			}
			if short.end.Size >= long.end.Size || long.BeginsWith == nil {
				continue
			}
			if err := long.BeginsWith(long.end, short.end); err != nil {
				return fmt.Errorf("recovery: compare %s with %s: %w; to plan without one of them, leave it out", short.Name, long.Name, err)
			}
		}
	}
	return nil
}
