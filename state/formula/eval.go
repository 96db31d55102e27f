package formula

import (
	"errors"
	"fmt"
	"math/big"
	"strconv"
	"strings"
	"time"

	"carbonledger/state/internal/meter"
	"carbonledger/state/internal/slots"
)

// Value is a *big.Rat, a string, a bool, a Record or a []Record. A day is a string such as 2026-03-12. Numbers are
// shared between records and results, so they must not be modified.
type Value = any

// Record holds values by name. A name without an entry is missing.
type Record map[string]Value

// Table holds the factors that the function table looks up, by id.
type Table map[string]*big.Rat

// ErrMissing is the outcome of a formula that needs a name without a value.
var ErrMissing = errors.New("a value is missing")

// Eval evaluates the formula. The error is ErrMissing, or says why the formula failed without quoting any value.
func (f *Formula) Eval(names Record, table Table) (Value, error) {
	s := &scope{names, Evaluator{Table: table}}
	v, err := s.eval(f.root)
	return v.value(), err
}

// scope is the state of one evaluation.
type scope struct {
	names Record
	Evaluator
}

func (s *scope) get(k slots.Key) Value {
	if s.Slots != nil {
		return s.Slots.At(k)
	}
	return s.names[k.Name()]
}

func (s *scope) set(name string, v operand) {
	if s.Slots != nil {
		s.Slots.Set(name, v.compact())
	} else {
		s.names[name] = v.value()
	}
}

func typeError(operator string) error { return fmt.Errorf("wrong type of value for %s", operator) }

var errTooLarge = fmt.Errorf("a number needs more than %d bits", maxBits)

func (s *scope) eval(n *node) (v operand, err error) {
	s.Meter.Add(nodeWork)
	switch n.kind {
	case literalNode:
		v = n.value
	case pathNode:
		v.boxed, err = s.lookUp(n)
		v = operandOf(v.boxed)
	case callNode:
		v, err = s.call(n)
	case notNode, logicNode:
		v.boxed, err = s.logic(n)
	case compareNode:
		v.boxed, err = s.compare(n)
	case memberNode:
		v.boxed, err = s.member(n)
	case negateNode:
		if v, err = s.number(n.args[0], "-"); err == nil {
			s.Meter.Add(compareWork)
			v = v.negated()
		}
	case arithmeticNode:
		v, err = s.arithmetic(n)
	}
	if err != nil {
		return operand{}, err
	}
	switch boxed := v.boxed.(type) {
	case string:
		s.Meter.Add(textByteWork * meter.Work(len(boxed)))
	case *big.Rat:
		if !v.small.Valid() && !fits(boxed) {
			return operand{}, errTooLarge
		}
	}
	return v, nil
}

func (s *scope) logic(n *node) (bool, error) {
	if n.kind == notNode {
		v, err := s.truth(n.args[0], "not")
		return !v, err
	}
	left, err := s.truth(n.args[0], n.name)
	if err != nil || left == (n.name == "or") {
		return left, err
	}
	return s.truth(n.args[1], n.name)
}

// arithmetic evaluates both operands before it checks their types.
func (s *scope) arithmetic(n *node) (operand, error) {
	a, err := s.eval(n.args[0])
	if err != nil {
		return operand{}, err
	}
	b, err := s.eval(n.args[1])
	if err != nil {
		return operand{}, err
	}
	if !a.isNumber() || !b.isNumber() {
		return operand{}, typeError(n.name)
	}
	s.charge(a, b)
	return arithmetic(n.name[0], a, b)
}

func (s *scope) lookUp(n *node) (Value, error) {
	v := s.get(n.key)
	if v != nil && n.field != "" {
		switch record := v.(type) {
		case Record:
			v = record[n.field]
		case *slots.Record:
			v = record.Get(n.field)
		default:
			return nil, fmt.Errorf("%s is not a record", n.name)
		}
	}
	if v == nil {
		return nil, ErrMissing
	}
	return v, nil
}

func (s *scope) truth(n *node, operator string) (bool, error) {
	v, err := s.eval(n)
	truth, ok := v.boxed.(bool)
	if err == nil && !ok {
		err = typeError(operator)
	}
	return truth, err
}

func (s *scope) number(n *node, operator string) (operand, error) {
	v, err := s.eval(n)
	if err == nil && !v.isNumber() {
		err = typeError(operator)
	}
	return v, err
}

// order compares two values of one type. Truth values are only equal or unequal.
func (s *scope) order(operator string, left, right operand) (int, error) {
	if left.isNumber() && right.isNumber() {
		if (!left.isInt() || !right.isInt()) && left.sign() == right.sign() {
			s.chargeCompare(left, right)
		}
		return left.compare(right), nil
	}
	switch a := left.boxed.(type) {
	case string:
		if b, ok := right.boxed.(string); ok {
			return strings.Compare(a, b), nil
		}
	case bool:
		if b, ok := right.boxed.(bool); ok && (operator == "==" || operator == "!=") {
			if a == b {
				return 0, nil
			}
			return 1, nil
		}
	}
	return 0, typeError(operator)
}

func (s *scope) compare(n *node) (bool, error) {
	left, err := s.eval(n.args[0])
	if err != nil {
		return false, err
	}
	for i, operator := range n.operators {
		right, err := s.eval(n.args[i+1])
		if err != nil {
			return false, err
		}
		sign, err := s.order(operator, left, right)
		if err != nil {
			return false, err
		}
		holds := sign != 0
		if operator != "!=" {
			symbol := "<=>"[sign+1]
			holds = operator[0] == symbol || operator[len(operator)-1] == symbol
		}
		if !holds {
			return false, nil
		}
		left = right
	}
	return true, nil
}

func (s *scope) member(n *node) (bool, error) {
	left, err := s.eval(n.args[0])
	if err != nil {
		return false, err
	}
	found := false
	for _, literal := range n.args[1:] {
		v, err := s.eval(literal)
		if err != nil {
			return false, err
		}
		sign, err := s.order("in", left, v)
		if err != nil {
			return false, err
		}
		found = found || sign == 0
	}
	return found == (n.name == "in"), nil
}

// call evaluates all arguments before it checks their types.
func (s *scope) call(n *node) (operand, error) {
	switch n.name {
	case "has":
		_, err := s.lookUp(n.args[0])
		if errors.Is(err, ErrMissing) {
			return operand{boxed: false}, nil
		}
		return operand{boxed: true}, err
	case "count", "total":
		return s.overList(n)
	}
	args, allNumbers := make([]operand, 0, 4), true
	for _, arg := range n.args {
		v, err := s.eval(arg)
		if err != nil {
			return operand{}, err
		}
		args, allNumbers = append(args, v), allNumbers && v.isNumber()
	}
	switch {
	case n.name == "days":
		s.Meter.Add(fractionWork)
		return days(args[0].boxed, args[1].boxed)
	case n.name == "table":
		return s.factor(args)
	case !allNumbers:
		return operand{}, typeError(n.name)
	case n.name == "round" || n.name == "down":
		s.charge(args[0], args[len(args)-1])
	}
	for _, v := range args {
		s.chargeCompare(v, v)
	}
	return numeric(n.name, args)
}

func numeric(function string, x []operand) (operand, error) {
	switch function {
	case "abs":
		if x[0].sign() < 0 {
			return x[0].negated(), nil
		}
		return x[0], nil
	case "down":
		n := x[0].rat()
		return operandOf(new(big.Rat).SetInt(new(big.Int).Div(n.Num(), n.Denom()))), nil
	case "round":
		decimals, whole := x[1].small.Int64()
		if !whole || decimals < 0 || decimals > 12 {
			return operand{}, errors.New("round takes 0 to 12 decimals")
		}
		return x[0].rounded(int(decimals)), nil
	}
	best := x[0]
	for _, v := range x[1:] {
		if v.compare(best) < 0 == (function == "min") {
			best = v
		}
	}
	return best, nil
}

func (s *scope) overList(n *node) (operand, error) {
	v, err := s.lookUp(n.args[0])
	if err != nil {
		return operand{}, err
	}
	records, isRecords := v.([]Record)
	slotted, isSlotted := v.([]*slots.Record)
	count := len(records) + len(slotted)
	switch {
	case !isRecords && !isSlotted:
		return operand{}, typeError(n.name)
	case count > maxItems:
		return operand{}, fmt.Errorf("a list has more than %d items", maxItems)
	case n.name == "count":
		return integer(int64(count)), nil
	}
	outer, sum := *s, integer(0)
	defer func() { *s = outer }()
	for i := range count {
		if isSlotted {
			s.Slots = slotted[i]
		} else {
			s.names, s.Slots = records[i], nil
		}
		x, err := s.number(n.args[1], n.name)
		if err != nil {
			return operand{}, err
		}
		s.charge(sum, x)
		if sum, err = arithmetic('+', sum, x); err != nil {
			return operand{}, err
		}
	}
	return sum, nil
}

func (s *scope) factor(parts []operand) (operand, error) {
	id := make([]byte, 0, 64)
	for _, part := range parts {
		if text, ok := part.boxed.(string); ok {
			id = append(id, text...)
		} else if part.isNumber() && part.isInt() && part.sign() >= 0 {
			id = append(id, s.Format(part.compact())...)
		} else {
			return operand{}, typeError("table")
		}
	}
	factor := s.Table[string(id)]
	if factor == nil {
		return operand{}, errors.New("the table has no such factor")
	}
	return operandOf(factor), nil
}

func days(from, to Value) (operand, error) {
	a, okA := dayNumber(from)
	b, okB := dayNumber(to)
	if !okA || !okB {
		return operand{}, errors.New("days takes two days such as 2026-03-12")
	}
	return integer(b - a), nil
}

// dayNumber returns the days since 1970 of a day written as 2026-03-12.
func dayNumber(v Value) (int64, bool) {
	s, _ := v.(string)
	if len(s) != len("2026-03-12") || s[4] != '-' || s[7] != '-' || !allDigits(s[:4]) || !allDigits(s[5:7]) || !allDigits(s[8:]) {
		return 0, false
	}
	year, _ := strconv.Atoi(s[:4])
	month, _ := strconv.Atoi(s[5:7])
	day, _ := strconv.Atoi(s[8:])
	t := time.Date(year, time.Month(month), day, 0, 0, 0, 0, time.UTC)
	return t.Unix() / (24 * 60 * 60), year >= 1000 && int(t.Month()) == month && t.Day() == day
}
