// Package placeholder fills the templates of sentences. rule.Rule.Says describes their syntax.
package placeholder

import "regexp"

var optionalOrField = regexp.MustCompile(`(?s)\[.*?\]|\{.*?\}`)

// Fill replaces each {field}, and drops each [optional part] with an unset field. It reports whether all other fields
// are set.
func Fill(template string, field func(string) (value string, set bool)) (filled string, complete bool) {
	complete = true
	filled = optionalOrField.ReplaceAllStringFunc(template, func(part string) string {
		inner := part[1 : len(part)-1]
		if part[0] == '{' {
			value, set := field(inner)
			complete = complete && set
			return value
		} else if optional, set := Fill(inner, field); set {
			return optional
		}
		return ""
	})
	return filled, complete
}
