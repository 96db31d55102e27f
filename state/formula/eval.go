package formula

import (
	"errors"
	"fmt"
	"math/big"
	"strconv"
	"strings"
	"time"

	"carbonledger/state/internal/meter"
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
	return scope{names, Evaluator{Table: table}}.eval(f.root)
}

type scope struct {
	names Record
	Evaluator
}

func typeError(operator string) error { return fmt.Errorf("wrong type of value for %s", operator) }

func (s scope) eval(n *node) (Value, error) {
	s.Meter.Add(nodeWork)
	v, err := s.compute(n)
	if err != nil {
		return nil, err
	}
	if text, ok := v.(string); ok {
		s.Meter.Add(textByteWork * meter.Work(len(text)))
	}
	if number, ok := v.(*big.Rat); ok && !fits(number) {
		return nil, errTooLarge
	}
	return v, nil
}

var errTooLarge = fmt.Errorf("a number needs more than %d bits", maxBits)

func (s scope) compute(n *node) (Value, error) {
	switch n.kind {
	case literalNode:
		return n.value, nil
	case pathNode:
		return s.lookUp(n)
	case callNode:
		return s.call(n)
	case notNode:
		v, err := s.truth(n.args[0], "not")
		return !v, err
	case logicNode:
		left, err := s.truth(n.args[0], n.name)
		if err != nil || left == (n.name == "or") {
			return left, err
		}
		return s.truth(n.args[1], n.name)
	case compareNode:
		return s.compare(n)
	case memberNode:
		return s.member(n)
	case negateNode:
		x, err := s.numbers(n.args, "-")
		if err != nil {
			return nil, err
		}
		s.Meter.Add(compareWork)
		return new(big.Rat).Neg(x[0]), nil
	}
	x, err := s.numbers(n.args, n.name)
	if err != nil {
		return nil, err
	}
	s.charge(x[0], x[1])
	return arithmetic(n.name, x[0], x[1])
}

func arithmetic(operator string, a, b *big.Rat) (Value, error) {
	switch operator {
	case "+":
		return new(big.Rat).Add(a, b), nil
	case "-":
		return new(big.Rat).Sub(a, b), nil
	case "*":
		return new(big.Rat).Mul(a, b), nil
	}
	if b.Sign() == 0 {
		return nil, errors.New("division by zero")
	}
	return new(big.Rat).Quo(a, b), nil
}

func (s scope) lookUp(n *node) (Value, error) {
	v := s.names[n.name]
	if v != nil && n.field != "" {
		record, ok := v.(Record)
		if !ok {
			return nil, fmt.Errorf("%s is not a record", n.name)
		}
		v = record[n.field]
	}
	if v == nil {
		return nil, ErrMissing
	}
	return v, nil
}

func (s scope) truth(n *node, operator string) (bool, error) {
	v, err := s.eval(n)
	truth, ok := v.(bool)
	if err == nil && !ok {
		err = typeError(operator)
	}
	return truth, err
}

// numbers evaluates all operands before it checks their types.
func (s scope) numbers(args []*node, operator string) ([]*big.Rat, error) {
	numbers, allNumbers := make([]*big.Rat, len(args)), true
	for i, arg := range args {
		v, err := s.eval(arg)
		if err != nil {
			return nil, err
		}
		numbers[i], _ = v.(*big.Rat)
		allNumbers = allNumbers && numbers[i] != nil
	}
	if !allNumbers {
		return nil, typeError(operator)
	}
	return numbers, nil
}

// order compares two values of one type. Truth values are only equal or unequal.
func (s scope) order(operator string, left, right Value) (int, error) {
	switch a := left.(type) {
	case *big.Rat:
		if b, ok := right.(*big.Rat); ok {
			if a.Sign() == b.Sign() && (!a.IsInt() || !b.IsInt()) {
				s.chargeCompare(a, b)
			}
			return compareNumbers(a, b), nil
		}
	case string:
		if b, ok := right.(string); ok {
			return strings.Compare(a, b), nil
		}
	case bool:
		if b, ok := right.(bool); ok && (operator == "==" || operator == "!=") {
			if a == b {
				return 0, nil
			}
			return 1, nil
		}
	}
	return 0, typeError(operator)
}

func (s scope) compare(n *node) (Value, error) {
	left, err := s.eval(n.args[0])
	if err != nil {
		return nil, err
	}
	for i, operator := range n.operators {
		right, err := s.eval(n.args[i+1])
		if err != nil {
			return nil, err
		}
		sign, err := s.order(operator, left, right)
		if err != nil {
			return nil, err
		}
		holds := sign != 0
		if operator != "!=" {
			holds = strings.IndexByte(operator, "<=>"[sign+1]) >= 0
		}
		if !holds {
			return false, nil
		}
		left = right
	}
	return true, nil
}

func (s scope) member(n *node) (Value, error) {
	left, err := s.eval(n.args[0])
	if err != nil {
		return nil, err
	}
	found := false
	for _, literal := range n.args[1:] {
		v, err := s.eval(literal)
		if err != nil {
			return nil, err
		}
		sign, err := s.order("in", left, v)
		if err != nil {
			return nil, err
		}
		found = found || sign == 0
	}
	return found == (n.name == "in"), nil
}

func (s scope) call(n *node) (Value, error) {
	switch n.name {
	case "has":
		_, err := s.lookUp(n.args[0])
		if errors.Is(err, ErrMissing) {
			return false, nil
		}
		return true, err
	case "count", "total":
		return s.overList(n)
	case "days", "table":
		args := make([]Value, len(n.args))
		for i, arg := range n.args {
			var err error
			if args[i], err = s.eval(arg); err != nil {
				return nil, err
			}
		}
		if n.name == "days" {
			s.Meter.Add(fractionWork)
			return days(args[0], args[1])
		}
		return s.factor(args)
	}
	x, err := s.numbers(n.args, n.name)
	if err != nil {
		return nil, err
	}
	if n.name == "round" || n.name == "down" {
		s.charge(x[0], x[len(x)-1])
	}
	for _, v := range x {
		s.chargeCompare(v, v)
	}
	return numeric(n.name, x)
}

func numeric(function string, x []*big.Rat) (Value, error) {
	switch function {
	case "abs":
		return new(big.Rat).Abs(x[0]), nil
	case "down":
		return new(big.Rat).SetInt(new(big.Int).Div(x[0].Num(), x[0].Denom())), nil
	case "round":
		if !x[1].IsInt() || x[1].Sign() < 0 || x[1].Num().Cmp(big.NewInt(12)) > 0 {
			return nil, errors.New("round takes 0 to 12 decimals")
		}
		return round(x[0], int(x[1].Num().Int64())), nil
	}
	best := x[0]
	for _, v := range x[1:] {
		if v.Cmp(best) < 0 == (function == "min") {
			best = v
		}
	}
	return best, nil
}

func (s scope) overList(n *node) (Value, error) {
	v, err := s.lookUp(n.args[0])
	if err != nil {
		return nil, err
	}
	items, ok := v.([]Record)
	switch {
	case !ok:
		return nil, typeError(n.name)
	case len(items) > maxItems:
		return nil, fmt.Errorf("a list has more than %d items", maxItems)
	case n.name == "count":
		return big.NewRat(int64(len(items)), 1), nil
	}
	sum := new(big.Rat)
	for _, item := range items {
		x, err := scope{item, s.Evaluator}.numbers(n.args[1:], n.name)
		if err != nil {
			return nil, err
		}
		if s.charge(sum, x[0]); !fits(sum.Add(sum, x[0])) {
			return nil, errTooLarge
		}
	}
	return sum, nil
}

func (s scope) factor(parts []Value) (Value, error) {
	var id strings.Builder
	for _, part := range parts {
		if text, ok := part.(string); ok {
			id.WriteString(text)
		} else if n, ok := part.(*big.Rat); ok && n.IsInt() && n.Sign() >= 0 {
			id.WriteString(s.Format(n))
		} else {
			return nil, typeError("table")
		}
	}
	factor := s.Table[id.String()]
	if factor == nil {
		return nil, errors.New("the table has no such factor")
	}
	return factor, nil
}

func days(from, to Value) (Value, error) {
	a, okA := dayNumber(from)
	b, okB := dayNumber(to)
	if !okA || !okB {
		return nil, errors.New("days takes two days such as 2026-03-12")
	}
	return big.NewRat(b-a, 1), nil
}

// dayNumber returns the days since 1970 of a day written as 2026-03-12.
func dayNumber(v Value) (int64, bool) {
	s, _ := v.(string)
	if len(s) != len("2026-03-12") || s[4] != '-' || s[7] != '-' || !allDigits(s[:4]+s[5:7]+s[8:]) {
		return 0, false
	}
	year, _ := strconv.Atoi(s[:4])
	month, _ := strconv.Atoi(s[5:7])
	day, _ := strconv.Atoi(s[8:])
	t := time.Date(year, time.Month(month), day, 0, 0, 0, 0, time.UTC)
	return t.Unix() / (24 * 60 * 60), year >= 1000 && int(t.Month()) == month && t.Day() == day
}
