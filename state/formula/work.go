package formula

import (
	"carbonledger/state/internal/meter"
	"carbonledger/state/internal/slots"
)

// Prices. They are part of protocol version 3.
const (
	nodeWork meter.Work = 100
	// textByteWork is for comparing or joining a text.
	textByteWork meter.Work = 1
	// compareWork is for comparing two fractions or changing a sign.
	compareWork     meter.Work = 350
	compareWordWork meter.Work = 60
	// An operation on numbers is dominated by reducing its result, which is close to linear up to maxBits.
	integerWork  meter.Work = 1_500
	fractionWork meter.Work = 1_600
	wordWork     meter.Work = 550
	// Texts of at most shortNumber bytes are converted in machine words.
	shortNumber                = 18
	convertWork     meter.Work = 350
	longNumberWork  meter.Work = 85 // for each byte
	formatWork      meter.Work = 500
	formulaWork     meter.Work = 500
	formulaByteWork meter.Work = 30
	tokenWork       meter.Work = 900
)

// Evaluator does what the functions and methods of the same names do, and counts their work. A nil Meter counts nothing.
type Evaluator struct {
	Table Table
	Meter *meter.Meter
	// Slots, if not nil, replaces the names that the methods are given. Besides any Value, it may hold a
	// fraction.Small, a *slots.Record or a []*slots.Record. It is for package edition only.
	Slots *slots.Record
}

// charge counts an operation on a and b. Their lengths are in 64-bit words on every platform.
func (ev Evaluator) charge(a, b operand) {
	if ev.Meter == nil {
		return
	}
	work := fractionWork
	if a.isInt() && b.isInt() {
		work = integerWork
	}
	ev.Meter.Add(work + wordWork*meter.Work((a.bitLength()+b.bitLength())/64))
}

// chargeCompare counts a comparison of a and b.
func (ev Evaluator) chargeCompare(a, b operand) {
	ev.Meter.Add(compareWork + compareWordWork*meter.Work((a.bitLength()+b.bitLength())/64))
}

// Parsing counts a call of ParseNumber or ParseFiled.
func (ev Evaluator) Parsing(text string) {
	work := convertWork
	if len(text) > shortNumber {
		work += longNumberWork * meter.Work(min(len(text), 2*maxNumberText))
	}
	ev.Meter.Add(work)
}

// Compiling counts the compilation of formulas.
func (ev Evaluator) Compiling(sources ...string) {
	for _, source := range sources {
		if source == "" || len(source) > maxSource || ev.Meter == nil {
			continue
		}
		work := formulaWork + formulaByteWork*meter.Work(len(source))
		for i := range len(source) {
			if source[i] != ' ' && (i == 0 || !isNamePart(source[i]) || !isNamePart(source[i-1])) {
				work += tokenWork
			}
		}
		ev.Meter.Add(work)
	}
}

// Format is the function Format.
func (ev Evaluator) Format(v Value) string {
	if n := operandOf(v); n.isNumber() {
		if n.isInt() {
			ev.Meter.Add(formatWork + wordWork*meter.Work(n.bitLength()/64))
		} else {
			ev.charge(n, n)
		}
	}
	return Format(v)
}
