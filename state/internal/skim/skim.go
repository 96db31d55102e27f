// Package skim decodes only those parts of a stored month or plan that computations read. All texts of a result share one
// allocation. Like rule.Decode, it is for bytes that the ledger encoded, and panics if they are malformed.
package skim

import "carbonledger/tx"

// Field numbers of tx.Evidence, tx.QualityPlan and tx.PlanItem.
const (
	evidenceFacility        = 3
	evidenceMonth           = 4
	evidenceReadings        = 6
	evidenceComputed        = 7
	evidenceEdition         = 10
	evidenceFacilityVersion = 11
	evidenceRevision        = 12

	planItems = 4

	itemParameter = 1
	itemRank      = 3
	itemMethod    = 4
)

// Evidence returns the facility and month, the filed and computed values, and the edition, facility version and revision that they
// rest on. It returns nil for nil.
func Evidence(encoded []byte) *tx.Evidence {
	if encoded == nil {
		return nil
	}
	all, readings, computed := message(encoded), 0, 0
	for m := all; m != ""; {
		switch field, _, _ := m.next(); field {
		case evidenceReadings:
			readings++
		case evidenceComputed:
			computed++
		}
	}
	e := &tx.Evidence{Readings: make([]tx.Reading, 0, readings), Computed: make([]tx.FiledValue, 0, computed)}
	for m := all; m != ""; {
		switch field, n, inner := m.next(); field {
		case evidenceReadings:
			v := inner.value()
			e.Readings = append(e.Readings, tx.Reading{Field: v.Field, Value: v.Value})
		case evidenceComputed:
			e.Computed = append(e.Computed, inner.value())
		case evidenceFacility:
			e.Facility = string(inner)
		case evidenceMonth:
			e.Month = uint32(n)
		case evidenceEdition:
			e.Edition = uint32(n)
		case evidenceFacilityVersion:
			e.FacilityVersion = uint32(n)
		case evidenceRevision:
			e.Revision = uint32(n)
		}
	}
	return e
}

// PlanItems returns the parameter, rank and method of each item of a tx.QualityPlan.
func PlanItems(encoded []byte) []tx.PlanItem {
	all, count := message(encoded), 0
	for m := all; m != ""; {
		if field, _, _ := m.next(); field == planItems {
			count++
		}
	}
	items := make([]tx.PlanItem, 0, count)
	for m := all; m != ""; {
		if field, _, inner := m.next(); field == planItems {
			items = append(items, inner.planItem())
		}
	}
	return items
}

// message is the unread rest of a protobuf message.
type message string

// value reads a tx.FiledValue, or the same two fields at the start of a tx.Reading.
func (m message) value() (v tx.FiledValue) {
	for m != "" {
		switch field, _, text := m.next(); field {
		case 1:
			v.Field = string(text)
		case 2:
			v.Value = string(text)
		default:
			return v
		}
	}
	return v
}

func (m message) planItem() (item tx.PlanItem) {
	for m != "" {
		switch field, n, text := m.next(); field {
		case itemParameter:
			item.Parameter = string(text)
		case itemRank:
			item.Rank = uint32(n)
		case itemMethod:
			item.Method = string(text)
		}
	}
	return item
}

// next reads a field that holds an integer n or the bytes inner.
func (m *message) next() (field, n uint64, inner message) {
	const varint, lengthDelimited = 0, 2
	tag := m.varint()
	switch n = m.varint(); tag & 7 {
	case varint:
	case lengthDelimited:
		inner, *m = (*m)[:n], (*m)[n:]
	default:
		panic("state: a record has a field of an unknown wire type")
	}
	return tag >> 3, n, inner
}

func (m *message) varint() (n uint64) {
	for i := 0; ; i++ {
		b := (*m)[i]
		if n |= uint64(b&0x7f) << (7 * i); b < 0x80 {
			*m = (*m)[i+1:]
			return n
		}
	}
}
