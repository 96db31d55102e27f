package formula

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"carbonledger/state/internal/slots"
)

// Step computes the value of Name. Steps with one name are alternatives: the first that applies wins.
type Step struct {
	Name string
	When *Formula // nil means always
	Is   *Formula
}

// Run gives the step's name its value, and reports whether it did. The step is skipped if the name has a value, if
// When is false or missing, or if Is is missing. Any other failure is an error.
func (s Step) Run(names Record, table Table) (applied bool, err error) {
	return Evaluator{Table: table}.Run(s, names)
}

// Run is Step.Run.
func (ev Evaluator) Run(s Step, names Record) (applied bool, err error) {
	in := &scope{names, ev}
	if ev.Meter.Add(nodeWork); in.get(slots.KeyOf(s.Name)) != nil {
		return false, nil
	}
	applies, err := s.When.holds(in)
	if applies {
		var v operand
		if v, err = in.eval(s.Is.root); err == nil {
			in.set(s.Name, v)
			return true, nil
		}
	}
	if errors.Is(err, ErrMissing) {
		return false, nil
	}
	return false, err
}

// Rule checks values.
type Rule struct {
	When  *Formula // nil means always
	Holds *Formula
}

// Check evaluates the rule. It is not run if When is false or either part is missing. It is broken if Holds is
// false, and also on an error, so that a zero divisor cannot switch a check off.
func (r Rule) Check(names Record, table Table) (ran, broken bool) {
	return Evaluator{Table: table}.Check(r, names)
}

// Check is Rule.Check.
func (ev Evaluator) Check(r Rule, names Record) (ran, broken bool) {
	in := &scope{names, ev}
	holds, err := r.When.holds(in)
	if err == nil && !holds {
		return false, false
	}
	if err == nil {
		holds, err = r.Holds.holds(in)
	}
	if errors.Is(err, ErrMissing) {
		return false, false
	}
	return true, !holds
}

// holds evaluates a condition. It is false on an error, and true if there is no condition.
func (f *Formula) holds(s *scope) (bool, error) {
	if f == nil {
		return true, nil
	}
	holds, err := s.truth(f.root, "a condition")
	return holds && err == nil, err
}

// Names declares the names that a formula may use. The entry of a record declares its fields, that of a list the
// fields of its items, and that of any other value is nil.
type Names map[string]Names

// Compile parses a formula and checks that it uses only declared names: a misspelt name would be missing
// permanently. An empty source gives a nil formula, which is valid only as a When.
func (declared Names) Compile(source string) (*Formula, error) {
	if source == "" {
		return nil, nil
	}
	f, err := Parse(source)
	if err == nil {
		err = declared.check(f.root)
	}
	if err != nil {
		return nil, err
	}
	return f, nil
}

// Step compiles a step. It does not declare the step's name.
func (declared Names) Step(name, when, is string) (Step, error) {
	if !IsName(name) {
		return Step{}, errors.New("a name is a lower-case letter, then lower-case letters, digits and underscores")
	}
	r, err := declared.Rule(when, is)
	return Step{Name: name, When: r.When, Is: r.Holds}, err
}

// Rule compiles a rule.
func (declared Names) Rule(when, holds string) (r Rule, err error) {
	if holds == "" {
		return r, errors.New("the formula is empty")
	}
	if r.When, err = declared.Compile(when); err != nil {
		return r, fmt.Errorf("when: %w", err)
	}
	r.Holds, err = declared.Compile(holds)
	return r, err
}

// IsName reports whether a formula can refer to a value by this name.
func IsName(s string) bool {
	return s != "" && isLower(s[0]) && skip(s, 0, isNamePart) == len(s) && !slices.Contains(keywords, s)
}

func (declared Names) resolve(path *node) (Names, error) {
	inner, ok := declared[path.name]
	if !ok {
		return nil, syntaxError(path.from, "unknown name "+path.name)
	}
	if path.field != "" {
		if inner, ok = inner[path.field]; !ok {
			return nil, syntaxError(path.from, "unknown name "+path.name+"."+path.field)
		}
	}
	return inner, nil
}

func (declared Names) check(n *node) error {
	if n.kind == pathNode {
		_, err := declared.resolve(n)
		return err
	}
	if n.kind == callNode && n.name == "total" {
		item, err := declared.resolve(n.args[0])
		if err != nil {
			return err
		}
		return item.check(n.args[1])
	}
	for _, arg := range n.args {
		if err := declared.check(arg); err != nil {
			return err
		}
	}
	return nil
}

// Substitute returns the formula for people to read: each name, and each call of count, total and table, is
// replaced by its value. Whatever has no value stays as it is written.
func (f *Formula) Substitute(names Record, table Table) string {
	return Evaluator{Table: table}.Substitute(f, names)
}

// Substitute is Formula.Substitute.
func (ev Evaluator) Substitute(f *Formula, names Record) string {
	var out strings.Builder
	s, done := &scope{names, ev}, 0
	var walk func(n *node)
	walk = func(n *node) {
		ev.Meter.Add(nodeWork)
		if n.kind != pathNode && (n.kind != callNode || !slices.Contains([]string{"has", "count", "total", "table"}, n.name)) {
			for _, arg := range n.args {
				walk(arg)
			}
			return
		}
		v, err := s.eval(n)
		text := ev.Format(v.compact())
		if err != nil || text == "" || n.kind == callNode && n.name == "has" {
			return
		}
		if _, isText := v.boxed.(string); isText {
			text = "'" + text + "'"
		} else if strings.ContainsAny(text, "-/") {
			text = "(" + text + ")"
		}
		out.WriteString(f.source[done:n.from] + text)
		done = n.to
	}
	walk(f.root)
	return out.String() + f.source[done:]
}
