package recovery

import (
	"fmt"

	"carbonledger/tx/proof"
)

// history is a source of a plan, and the tree with which it ends.
type history struct {
	Shown
	end proof.Checkpoint
}

func forked(name string, signed history) error {
	return fmt.Errorf("recovery: the log has forked: %s has another history than %s, which voters signed at size %d: "+
		"keep both for the auditors, and leave out the one that is wrong", name, signed.Name, signed.end.Size)
}

// oneHistory compares each checkpoint that lies beyond the chosen directory with that directory and with the other
// checkpoints. The other directories may end with blocks that were never committed, so their ends are not compared.
func oneHistory(chosen *Found, signed []history) error {
	own := history{Shown{Name: chosen.Path}, proof.Checkpoint{Size: chosen.LogSize}}
	copy(own.end.Root[:], chosen.Root)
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
