package state

import (
	"errors"
	"slices"

	"carbonledger/internal/voterchain"
	"carbonledger/state/governance"
	"carbonledger/state/rule"
)

// PeriodsAfter returns the periods of the validator chain that follow p, oldest first. A period begins at each block
// that wrote the validator set or the log key.
func (v *View) PeriodsAfter(p voterchain.Period) (all []voterchain.Period, err error) {
	heights1, lists, err1 := v.versionsAfter(governance.RangeValidators, p.Height)
	heights2, keys, err2 := v.versionsAfter(governance.RangeLogKey, p.Height)
	if err := errors.Join(err1, err2); err != nil {
		return nil, err
	}
	for _, height := range slices.Compact(slices.Sorted(slices.Values(append(heights1, heights2...)))) {
		if list, ok := lists[height]; ok {
			p.Validators = rule.DecodeValidators(list)
		}
		copy(p.LogKey[:], keys[height])
		end, err := v.blockEnd(height)
		if err != nil {
			return nil, err
		}
		p.Height, p.Size, p.Time = height, end.size, end.time
		all = append(all, p)
	}
	return all, nil
}

// versionsAfter returns the heights above height that wrote the only record of keyRange, newest first, and the value
// that each wrote.
func (v *View) versionsAfter(keyRange byte, height uint64) (heights []uint64, values map[uint64][]byte, err error) {
	key, values := []byte{keyRange}, map[uint64][]byte{}
	stored, err := getFrom(v.store, key)
	if err != nil {
		return nil, nil, err
	}
	for at := v.at.height; ; {
		value, written, ok, err := v.version(key, stored, at)
		if err != nil || !ok || written <= height {
			return heights, values, err
		}
		heights, values[written], at = append(heights, written), value, written-1
	}
}
