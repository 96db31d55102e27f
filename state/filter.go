package state

import (
	"slices"
	"sync"

	"carbonledger/state/rule"
)

// Every list reads its records through reader.eachFrom, which leaves out those that the reader may not see. A list
// therefore needs no check of its own, and one that shows more must say so with public, alsoFor or unfiltered.

// Only restricts all later lists to the records of the parties for which whose returns true. Totals and pages count
// only those records. Public lists are not filtered.
func (r *reader) Only(whose func(party string) bool) { r.partyFilter = whose }

// AlsoInstruments widens the filter set by Only: lists also include any party's records, such as orders, trades and
// freezes, whose instrument accept approves. For an alert about a whole market, the instrument is "" for allowances and
// "CCER.*" for CCER.
func (v *View) AlsoInstruments(accept func(instrument string) bool) { v.instruments = accept }

// public returns a reader without the filter set by Only, for a list that everybody may read in full.
func (r *reader) public() *reader { return r.unfiltered() }

// unfiltered returns a reader of every party's records, for a computation over the whole ledger. The caller must
// make sure that its result reveals nothing confidential.
func (r *reader) unfiltered() *reader {
	whole := *r
	whole.partyFilter = nil
	return &whole
}

// alsoFor returns a reader that also sees the records of the parties that more accepts.
func (r *reader) alsoFor(more func(party string) bool) *reader {
	wider := *r
	if whose := r.partyFilter; whose != nil {
		wider.partyFilter = func(party string) bool { return whose(party) || more(party) }
	}
	return &wider
}

// shows reports whether the reader may see something about at least one of these parties.
func (r *reader) shows(parties ...string) bool {
	return r.partyFilter == nil || slices.ContainsFunc(parties, r.partyFilter)
}

// showsIn reports whether the reader may see an item about this instrument and these parties: either AlsoInstruments
// accepts the instrument, or Only accepts one of the parties.
func (r *reader) showsIn(instrument string, parties ...string) bool {
	return r.instruments != nil && r.instruments(instrument) || r.shows(parties...)
}

// showsRecord reports whether the reader may see a record. If a filter is set, a record that names no party is hidden.
func (r *reader) showsRecord(key, value []byte) bool {
	if r.partyFilter == nil {
		return true
	}
	if declared := &recordsByRange()[key[0]]; declared.Parties != nil || r.instruments != nil && declared.Message != nil {
		m := declared.Message()
		rule.Decode(value, m)
		if named, ok := m.(interface{ GetInstrument() string }); ok && r.showsIn(named.GetInstrument()) {
			return true
		}
		if declared.Parties != nil {
			return r.shows(declared.Parties(m)...)
		}
	}
	owner, owned := rule.PartyOf(string(key))
	return owned && r.shows(owner)
}

var recordsByRange = sync.OnceValue(func() *[256]rule.Record {
	var all [256]rule.Record
	for _, r := range rule.Records() {
		all[r.Range] = r
	}
	return &all
})
