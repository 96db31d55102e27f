// Package formula evaluates the formulas that the ministry publishes on the ledger: CCER methodologies, emission
// formulas and validation rules. Numbers are exact fractions, and there are no loops, so every result is
// reproducible and all work is bounded. docs/reference/formulas.md defines the language. Results are part of the
// protocol: a change here needs a new protocol version.
package formula

import (
	"fmt"
	"slices"

	"carbonledger/state/internal/slots"
)

// Limits of the language.
const (
	maxSource = 256 // bytes of a formula
	maxBits   = 512 // of a numerator or denominator
	maxItems  = 100 // of a list
)

// Formula is a parsed formula. It is immutable and safe for concurrent use.
type Formula struct {
	source string
	root   *node
}

// String returns the formula as it was written.
func (f *Formula) String() string { return f.source }

type kind uint8

const (
	literalNode kind = iota
	pathNode         // name, or name.field
	callNode         // name(args)
	negateNode
	notNode
	logicNode      // name is "and" or "or"
	arithmeticNode // name is the operator
	compareNode    // operators[i] compares args[i] with args[i+1]
	memberNode     // name is "in" or "not"; args[1:] are literals
)

type node struct {
	kind        kind
	name, field string
	key         slots.Key // of a path's name
	value       operand
	args        []*node
	operators   []string
	from, to    int // the bytes of a path or call in the source
}

// arity is the least and the greatest number of arguments of each function.
var arity = map[string][2]int{
	"abs": {1, 1}, "min": {2, maxSource}, "max": {2, maxSource}, "down": {1, 1}, "round": {2, 2}, "days": {2, 2},
	"table": {1, maxSource}, "has": {1, 1}, "count": {1, 1}, "total": {2, 2},
}

// Parse parses a formula. An error names the column.
func Parse(source string) (*Formula, error) {
	tokens, err := scan(source)
	if err != nil {
		return nil, err
	}
	p := parser{tokens: tokens}
	root := p.or()
	if p.peek().class != endToken {
		p.fail("expected an operator")
	}
	if p.err != nil {
		return nil, p.err
	}
	return &Formula{source: source, root: root}, nil
}

// parser is a recursive-descent parser. After the first error it sees only the end of the formula.
type parser struct {
	tokens  []token
	at      int
	inTotal bool
	err     error
}

func (p *parser) peek() token { return p.tokens[p.at] }

func (p *parser) fail(format string, args ...any) {
	if p.err == nil {
		p.err = syntaxError(p.peek().at, fmt.Sprintf(format, args...))
	}
	p.at = len(p.tokens) - 1
}

// accept consumes the next token if it is one of the symbols or keywords, and returns it.
func (p *parser) accept(symbols ...string) string {
	t := p.peek()
	if t.class != symbolToken || !slices.Contains(symbols, t.text) {
		return ""
	}
	p.at++
	return t.text
}

func (p *parser) expect(symbol string) {
	if p.accept(symbol) == "" {
		p.fail("expected %s", symbol)
	}
}

// chain parses operands joined by left-associative operators.
func (p *parser) chain(k kind, operand func() *node, operators ...string) *node {
	left := operand()
	for op := p.accept(operators...); op != ""; op = p.accept(operators...) {
		left = &node{kind: k, name: op, args: []*node{left, operand()}}
	}
	return left
}

func (p *parser) or() *node      { return p.chain(logicNode, p.and, "or") }
func (p *parser) and() *node     { return p.chain(logicNode, p.not, "and") }
func (p *parser) sum() *node     { return p.chain(arithmeticNode, p.product, "+", "-") }
func (p *parser) product() *node { return p.chain(arithmeticNode, p.unary, "*", "/") }

func (p *parser) not() *node {
	if p.accept("not") != "" {
		return &node{kind: notNode, args: []*node{p.not()}}
	}
	return p.compare()
}

func (p *parser) compare() *node {
	left := p.sum()
	if word := p.accept("not", "in"); word != "" {
		if word == "not" {
			p.expect("in")
		}
		n := &node{kind: memberNode, name: word, args: []*node{left}}
		p.expect("[")
		for more := true; more; more = p.accept(",") != "" {
			n.args = append(n.args, p.literal("a number or a text"))
		}
		p.expect("]")
		return n
	}
	n := &node{kind: compareNode, args: []*node{left}}
	for {
		op := p.accept("<", "<=", "==", "!=", ">=", ">")
		if op == "" {
			break
		}
		n.operators, n.args = append(n.operators, op), append(n.args, p.sum())
	}
	if len(n.operators) == 0 {
		return left
	}
	return n
}

func (p *parser) unary() *node {
	if p.accept("-") != "" {
		return &node{kind: negateNode, args: []*node{p.unary()}}
	}
	if word := p.accept("yes", "no"); word != "" {
		return &node{value: operandOf(word == "yes")}
	}
	if p.accept("(") != "" {
		n := p.or()
		p.expect(")")
		return n
	}
	if p.peek().class != nameToken {
		return p.literal("a value")
	}
	if next := p.tokens[p.at+1]; next.class == symbolToken && next.text == "(" {
		return p.call()
	}
	return p.path()
}

func (p *parser) literal(expected string) *node {
	t := p.peek()
	switch t.class {
	case numberToken:
		p.at++
		return &node{value: operandOf(decimal(t.text))}
	case textToken:
		p.at++
		return &node{value: operandOf(t.text)}
	}
	p.fail("expected %s", expected)
	return &node{}
}

func (p *parser) name() token {
	t := p.peek()
	if t.class != nameToken {
		p.fail("expected a name")
		return t
	}
	p.at++
	return t
}

func (p *parser) path() *node {
	t := p.name()
	n := &node{kind: pathNode, name: t.text, key: slots.KeyOf(t.text), from: t.at}
	if p.accept(".") != "" {
		t = p.name()
		n.field = t.text
	}
	n.to = t.at + len(t.text)
	return n
}

func (p *parser) call() *node {
	n := &node{kind: callNode, name: p.peek().text, from: p.peek().at}
	bounds, known := arity[n.name]
	if !known {
		p.fail("unknown function %s", n.name)
		return n
	}
	if n.name == "total" {
		if p.inTotal {
			p.fail("total cannot be used inside total")
			return n
		}
		p.inTotal = true
		defer func() { p.inTotal = false }()
	}
	p.at += 2
	if n.name == "has" || n.name == "count" || n.name == "total" {
		n.args = append(n.args, p.path())
	} else {
		n.args = append(n.args, p.or())
	}
	for p.accept(",") != "" {
		n.args = append(n.args, p.or())
	}
	if len(n.args) < bounds[0] || len(n.args) > bounds[1] {
		p.fail("wrong number of arguments for %s", n.name)
	}
	n.to = p.peek().at + 1
	p.expect(")")
	return n
}
