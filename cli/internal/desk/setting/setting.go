// Package setting explains the ledger's parameters, and reads their values as people type them.
package setting

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Setting is a parameter with its values, or a family of parameters, whose name ends in a dot.
type Setting struct {
	Name             string
	Rule             *rule.Parameter
	Subject, Meaning page.Text
	// Values are in the order of their days.
	Values []tx.ParameterValue
	rank   int
}

// All returns the parameters of a protocol version by subject, with the members of families that have a value.
func All(version uint32, values []tx.ParameterValue) (all []*Setting) {
	var names []string
	for _, p := range rule.Parameters() {
		names = append(names, strings.TrimRightFunc(p.Name, unicode.IsUpper))
	}
	for _, v := range values {
		names = append(names, v.Name)
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		if s := Find(name, version, values); s != nil {
			all = append(all, s)
		}
	}
	slices.SortStableFunc(all, func(a, b *Setting) int { return a.rank - b.rank })
	return all
}

// Find returns nil if a protocol version has no parameter or family of that name.
func Find(name string, version uint32, values []tx.ParameterValue) *Setting {
	s := &Setting{Name: name}
	s.Rule = cmp.Or(rule.ParametersByName[name], rule.ParametersByName[name[:strings.LastIndexByte(name, '.')+1]])
	if s.Rule == nil || s.Rule.Since > version {
		return nil
	}
	for _, v := range values {
		if v.Name == name {
			s.Values = append(s.Values, v)
		}
	}
	covers := func(key string) bool {
		return key == name || strings.HasSuffix(key, ".") && strings.HasPrefix(name, key)
	}
	for _, subject := range subjects {
		for _, m := range subject.meanings {
			if s.rank++; slices.ContainsFunc(strings.Fields(m.names), covers) {
				s.Subject, s.Meaning = subject.name, text(m.zh, m.en)
				return s
			}
		}
	}
	return s
}

// Member is what completes a family's name, such as YEAR. It is empty for a single parameter.
func (s *Setting) Member() string {
	if !strings.HasSuffix(s.Name, ".") {
		return ""
	}
	return strings.TrimPrefix(s.Rule.Name, s.Name)
}

// Setter is the role that may change the parameter.
func (s *Setting) Setter() tx.Role { return s.Rule.SetBy() }

// On returns the value in force on a day, or "".
func (s *Setting) On(day tx.Day) (value string) {
	for _, v := range s.Values {
		if v.From <= day {
			value = v.Value
		}
	}
	return value
}

// ChangesAfter returns the values for later days that differ from the one before.
func (s *Setting) ChangesAfter(day tx.Day) (changes []tx.ParameterValue) {
	for i, v := range s.Values {
		if v.From > day && (i == 0 || v.Value != s.Values[i-1].Value) {
			changes = append(changes, v)
		}
	}
	return changes
}

// HasDefaultFrom reports whether the parameter's default changes on a day.
func (s *Setting) HasDefaultFrom(day tx.Day, version uint32) bool {
	_, later := s.Rule.Defaults(version)
	return slices.ContainsFunc(later, func(v tx.ParameterValue) bool { return v.From == day })
}
