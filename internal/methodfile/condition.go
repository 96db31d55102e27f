package methodfile

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"carbonledger/tx"
)

var fieldName = regexp.MustCompile(`^[a-z][a-z0-9_]*$`)

type condition struct {
	Reason, Text   string
	YearCountsZero bool `json:"year_counts_zero"`

	Any         []condition
	Field       string
	Is          *bool
	In          []string
	NotIn       []string `json:"not_in"`
	Over, Below json.Number
	AtLeast     json.Number `json:"at_least"`
	AtMost      json.Number `json:"at_most"`
	AtMostField string      `json:"at_most_field"`
}

// formula translates a condition, and declares its facts in o. It is empty for a condition with only a text. An
// alternative of "any" is false, not missing, where its fact is absent.
func (c *condition) formula(o *tx.PublishMethodology, yearly, alternative bool) (string, error) {
	tests, kind, err := c.tests()
	switch {
	case err != nil:
		return "", err
	case len(c.Any) > 0 && (alternative || c.Field != "" || len(tests) > 0):
		return "", errors.New(`"any" cannot be nested, or have a field of its own`)
	case len(c.Any) > 0:
		for i := range c.Any {
			test, err := c.Any[i].formula(o, yearly, true)
			if err != nil {
				return "", err
			}
			tests = append(tests, test)
		}
		return strings.Join(tests, " or "), nil
	case c.Field == "" && len(tests) == 0 && !alternative:
		return "", nil
	case !fieldName.MatchString(c.Field) || len(tests) == 0:
		return "", errors.New(`give a "field" in lower case, and is, in, not_in, over, below, at_least, at_most or at_most_field`)
	}
	for _, name := range []string{c.Field, c.AtMostField} {
		if name != "" {
			declareFact(o, name, kind, yearly)
			if alternative {
				tests = slices.Insert(tests, 0, "has("+name+")")
			}
		}
	}
	return strings.Join(tests, " and "), nil
}

// tests returns the comparisons of the field, and the type that they need.
func (c *condition) tests() (all []string, kind tx.InputType, err error) {
	kinds := map[tx.InputType]bool{}
	add := func(k tx.InputType, test string) { all, kind, kinds[k] = append(all, test), k, true }
	if c.Is != nil {
		add(tx.TruthType, map[bool]string{false: "not "}[*c.Is]+c.Field)
	}
	for i, texts := range [][]string{c.In, c.NotIn} {
		if strings.Contains(strings.Join(texts, ""), "'") {
			return nil, 0, errors.New("a text cannot contain a single quote")
		}
		if len(texts) > 0 {
			add(tx.TextType, fmt.Sprintf("%s %s ['%s']", c.Field, [...]string{"in", "not in"}[i], strings.Join(texts, "', '")))
		}
	}
	for _, bound := range [][2]string{
		{">", c.Over.String()}, {"<", c.Below.String()}, {">=", c.AtLeast.String()}, {"<=", c.AtMost.String()}, {"<=", c.AtMostField},
	} {
		if bound[1] != "" {
			add(tx.NumberType, c.Field+" "+bound[0]+" "+bound[1])
		}
	}
	if len(kinds) > 1 {
		return nil, 0, fmt.Errorf("%s is compared with values of different types", c.Field)
	}
	return all, kind, nil
}

func declareFact(o *tx.PublishMethodology, name string, kind tx.InputType, yearly bool) {
	i := slices.IndexFunc(o.Inputs, func(in tx.MethodologyInput) bool { return in.List == "" && in.Name == name })
	if i < 0 {
		i, o.Inputs = len(o.Inputs), append(o.Inputs, tx.MethodologyInput{Name: name, Source: tx.FactInput, Type: kind})
	}
	if yearly && o.Inputs[i].Source == tx.FactInput {
		o.Inputs[i].Source = tx.YearFactInput
	}
}
