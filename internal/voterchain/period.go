package voterchain

import (
	"slices"

	"carbonledger/tx"
)

// Period is the validators and the log key that a block left.
type Period struct {
	// Height is that block's, and Size that of the log after it.
	Height, Size uint64
	// Time is the ledger time of that block.
	Time       tx.Instant
	Validators []tx.Validator
	LogKey     Key
}

// Beginning returns the period that a chain begins with: that of the last refounding, or of genesis if that is nil.
func Beginning(f *tx.Founding, r *tx.Refound) Period {
	p, key := Period{Size: 1, Validators: f.Validators}, f.LogKey
	if r != nil {
		p, key = Period{Height: r.Kept.Height + 1, Size: r.Kept.LogSize + 1, Validators: r.Validators}, r.LogKey
	}
	copy(p.LogKey[:], key)
	return p
}

// Set returns the period's voters and log key.
func (p Period) Set() Set {
	return Set{Size: p.Size, LogKey: p.LogKey, Voters: VotersOf(p.Validators), Signatures: Signatures{}}
}

// NewRoster returns the unsigned roster of the last of a ledger's periods.
func NewRoster(origin string, periods []Period) *Roster {
	last := periods[len(periods)-1]
	r := &Roster{Origin: origin, Size: last.Size, Validators: last.Validators, Signatures: Signatures{}}
	voters := VotersOf(last.Validators)
	for _, p := range periods {
		set := p.Set()
		if r.Chain == nil || !set.SameKeys(r.Chain.Last()) {
			r.Chain = append(r.Chain, set)
		}
		if p.Size < last.Size && slices.Equal(set.Voters, voters) {
			r.Replaces = append(r.Replaces, listHash(p.Validators))
		}
		for _, v := range p.Validators {
			named := func(w tx.Validator) bool { return w.Name == v.Name }
			if !slices.ContainsFunc(last.Validators, named) {
				r.Removed = append(slices.DeleteFunc(r.Removed, named), tx.Validator{Name: v.Name, Site: v.Site, Address: v.Address})
			}
		}
	}
	return r
}
