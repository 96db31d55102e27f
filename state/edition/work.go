package edition

import (
	"math/big"

	"carbonledger/state/formula"
	"carbonledger/state/internal/meter"
)

// Prices of what formula.Evaluator does not count. They are part of protocol version 3.
const (
	// contentByteWork is for decoding an edition, encoding it again, and checking its texts.
	contentByteWork meter.Work = 25
	// nameWork is for entering a name into a map.
	nameWork meter.Work = 180
	// recordWork is for a new record or item, and valueWork for each level of the path of a value that is set in it.
	recordWork meter.Work = 1_000
	valueWork  meter.Work = 400
	// fieldWork is for each field of a form when a record is supplied and its required values are checked.
	fieldWork   meter.Work = 100
	flattenWork meter.Work = 500
	// originWork is for collecting what is known of a measured value, and flagWork for reporting a broken rule.
	originWork meter.Work = 2_000
	flagWork   meter.Work = 1_000
	// scanWork and copyWork are for each element of a list that is searched or copied.
	scanWork meter.Work = 10
	copyWork meter.Work = 50
	// lineWork is for each facility and each step of the search for a balance point.
	lineWork meter.Work = 2_600
)

// Metered returns the edition with a meter that counts its work.
func (e *Edition) Metered(m *meter.Meter) *Edition {
	metered := *e
	metered.meter = m
	return &metered
}

func (e *Edition) charge(price meter.Work, n int) { e.meter.Add(price * meter.Work(n)) }

func (e *Edition) evaluator() formula.Evaluator {
	return formula.Evaluator{Table: e.table, Meter: e.meter}
}

func (e *Edition) parseNumber(text string) (*big.Rat, bool) {
	e.evaluator().Parsing(text)
	return formula.ParseNumber(text)
}
