package edition

import (
	"math/big"

	"carbonledger/state/formula"
	"carbonledger/state/internal/meter"
)

// Prices of what formula.Evaluator does not count. They are part of protocol version 3.
const (
	// contentByteWork is for decoding an edition, encoding it again, and checking its texts.
	contentByteWork meter.Work = 35
	// nameWork is for entering a name into a map.
	nameWork meter.Work = 250
	// recordWork is for a new record or item, and valueWork for each level of the path of a value that is set in it.
	recordWork meter.Work = 1_000
	valueWork  meter.Work = 550
	// fieldWork is for each field of a form when a record is supplied and its required values are checked.
	fieldWork   meter.Work = 150
	flattenWork meter.Work = 500
	// originWork is for collecting what is known of a measured value, and flagWork for reporting a broken rule.
	originWork meter.Work = 4_000
	flagWork   meter.Work = 2_500
	// scanWork and copyWork are for each element of a list that is searched or copied.
	scanWork meter.Work = 10
	copyWork meter.Work = 50
	// lineWork is for each facility in each of the two passes of a balance point, searchWork for a step of its search.
	lineWork   meter.Work = 1_500
	searchWork meter.Work = 40_000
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

// evaluatorOf evaluates with the values of a record.
func (e *Edition) evaluatorOf(r *record) formula.Evaluator {
	return formula.Evaluator{Table: e.table, Meter: e.meter, Slots: r.values}
}

// unmetered is evaluatorOf for what is only displayed.
func (e *Edition) unmetered(r *record) formula.Evaluator {
	return formula.Evaluator{Table: e.table, Slots: r.values}
}

func (e *Edition) parseNumber(text string) (*big.Rat, bool) {
	e.evaluator().Parsing(text)
	return formula.ParseNumber(text)
}
