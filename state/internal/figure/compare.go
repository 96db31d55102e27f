package figure

import (
	"cmp"
	"reflect"
	"slices"
	"strconv"

	"carbonledger/internal/correcting"
	"carbonledger/internal/previewing"
	"carbonledger/state/emission"
	"carbonledger/state/internal/merger"
	"carbonledger/state/internal/places"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Change is a record before and after. An empty value means that the record does not exist.
type Change struct {
	Key           string
	Before, After []byte
}

// Viewer shows one reader its part of the records.
type Viewer struct {
	Reader previewing.Reader
	// Ledger has the present relations between parties.
	Ledger *rule.Tx
	// Disclosed are the parties whose confidential records the reader was found to read, with repetitions.
	Disclosed []string
}

// Reads reports whether the reader may know all that a rule can learn from a record.
func (v *Viewer) Reads(key string, value []byte) bool {
	switch Of(key).record.Name {
	case "balance point":
		var p tx.BalancePoint
		rule.Decode(value, &p)
		firms, confidential := emission.ConfidentialBalance(v.Ledger, p.Year, p.Sector)
		return !confidential ||
			slices.ContainsFunc(firms, func(firm string) bool { return v.ReadsWhole(emissionData, firm) })
	case "sold and undelivered units":
		if seller, _ := rule.CutKey(key[1:]); seller == "" {
			return true // auctions, whose results are public; every issue reads this
		}
	case "open things of a party":
		if kind := places.Kind(keyPart(key, "kind")); kind == places.Projects || kind == places.Reports {
			return true // they count public records
		}
	}
	return Of(key).appended || !OfSweep(key) && v.admits(audience{method: Of(key).method}, Change{Key: key, After: value})
}

// admits reports whether the reader belongs to the audience of something in a record.
func (v *Viewer) admits(a audience, c Change) bool {
	if a.method == public {
		return true
	}
	parties, instrument := subjectsOf(c)
	for _, party := range parties {
		whole, part := v.Reader.Reads(cmp.Or(a.method, everything), party, instrument)
		if whole && (a.method != "" || v.ReadsAll()) || part && a.partial || v.isDelegate(a.method, c.Key, party) {
			v.Disclosed = append(v.Disclosed, party)
			return true
		}
	}
	return false
}

// ReadsAll reports whether the reader may read every record.
func (v *Viewer) ReadsAll() bool { return v.ReadsWhole(everything, "") }

// ReadsWhole reports whether the reader gets all that a method answers about a party.
func (v *Viewer) ReadsWhole(method, party string) bool {
	whole, _ := v.Reader.Reads(method, party, "")
	return whole
}

// isDelegate reports whether the reader works on the emission data of a company's year, as its verification body does.
func (v *Viewer) isDelegate(method, key, company string) bool {
	if method != emissionData || v.Reader.Party() == "" {
		return false
	}
	year, _ := strconv.Atoi(keyPart(key, "year"))
	return v.ReadsWhole(method, v.Reader.Party()) && emission.IsDelegate(v.Ledger, tx.Year(year), company, v.Reader.Party())
}

// subjectsOf returns the parties that a record is about, and its instrument. The party "" stands for none.
func subjectsOf(c Change) (parties []string, instrument string) {
	declared, value := &Of(c.Key).record, c.After
	if len(value) == 0 {
		value = c.Before
	}
	parties = []string{keyPart(c.Key, "party", "entity", "applicant", "region")}
	instrument = keyPart(c.Key, "instrument", "batch")
	if declared.Message == nil || len(value) == 0 {
		return parties, instrument
	}
	m := declared.Message()
	named, hasInstrument := m.(interface{ GetInstrument() string })
	if hasInstrument || declared.Parties != nil {
		rule.Decode(value, m)
	}
	if hasInstrument {
		instrument = named.GetInstrument()
	}
	if declared.Parties != nil {
		parties = declared.Parties(m)
	}
	return parties, instrument
}

// Figures returns the figures that differ between two values of a record, as far as the reader may read them.
func (v *Viewer) Figures(c Change) (all []previewing.Figure) {
	k := Of(c.Key)
	if k.list == nil {
		return nil
	}
	list := func(value []byte) []entry {
		s := sheet{key: c.Key, ledger: v.Ledger, facts: v.Ledger.Facts, newest: c.After, audience: audience{method: k.method}}
		k.list(&s, value)
		return s.entries
	}
	admitted := map[audience]bool{}
	add := func(e entry, before, after string) {
		if _, asked := admitted[e.audience]; !asked {
			admitted[e.audience] = v.admits(e.audience, c)
		}
		if admitted[e.audience] {
			all = append(all, previewing.Figure{
				Kind: k.name, Name: e.name, Party: e.party, Subject: e.subject, Label: e.english, LabelChinese: e.chinese,
				Unit: e.unit, Before: before, After: after,
			})
		}
	}
	gone := list(c.Before)
	for _, e := range list(c.After) {
		i := slices.IndexFunc(gone, func(o entry) bool {
			return o.name == e.name && o.subject == e.subject && o.english == e.english
		})
		switch {
		case i < 0 && !e.zero:
			add(e, "", e.value)
		case i >= 0 && gone[i].value != e.value:
			add(e, gone[i].value, e.value)
		}
		if i >= 0 {
			gone = slices.Delete(gone, i, i+1)
		}
	}
	for _, e := range gone {
		if !e.zero {
			add(e, e.value, "")
		}
	}
	return all
}

// Record returns a change as a whole record, if answers have those of its kind and the reader may read it.
func (v *Viewer) Record(c Change) (r previewing.Record, ok bool) {
	k := Of(c.Key)
	if !k.whole || len(c.After) == 0 {
		return r, false
	}
	m := k.record.Message()
	r = previewing.Record{Type: "carbonledger.tx.v1." + reflect.TypeOf(m).Elem().Name(), Before: c.Before, After: c.After}
	correction, is := m.(*tx.CorrectionRecord)
	if !is {
		return r, v.admits(audience{method: k.method}, c)
	}
	rule.Decode(c.After, correction)
	correction.Number = 0 // it would count other parties' confidential corrections
	ok = correcting.Disclose(correction, func(method, party string) bool {
		if v.ReadsWhole(method, party) || method == holdings &&
			slices.Contains(merger.Origins(v.Ledger, v.Reader.Party()), party) {
			v.Disclosed = append(v.Disclosed, party)
			return true
		}
		return false
	})
	r.After = rule.Encode(nil, correction)
	return r, ok
}
