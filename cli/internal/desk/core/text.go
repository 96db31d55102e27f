package core

import (
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/page"
)

// TypedReference returns a reference that a person has entered, and "" for one that a desk or a command has generated.
func TypedReference(reference string) string {
	if strings.HasPrefix(reference, "desk-") || strings.HasPrefix(reference, "cli-") {
		return ""
	}
	return reference
}

// Aside puts a text in brackets, unless it is empty.
func (v *Visit) Aside(s string) string {
	if s == "" {
		return ""
	}
	return v.T("（%v）", " (%v)", s)
}

// JoinSet joins the parts that are not empty.
func JoinSet(separator string, parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), separator)
}

// JoinNames joins the non-empty names with a middle dot.
func JoinNames(names ...string) string { return JoinSet(" · ", names...) }

func (v *Visit) JoinSentences(all ...string) string { return strings.Join(all, v.T("", " ")) }

// Count formats a number of things. The text one is the English singular.
func (v *Visit) Count(n int, zh, one, many string) string {
	if n == 1 && v.Language == page.English {
		return one
	}
	return v.T(zh, many, n)
}

// AppendNew appends an item unless the list already contains it.
func AppendNew[T comparable](all []T, one T) []T {
	if slices.Contains(all, one) {
		return all
	}
	return append(all, one)
}

// Find returns the first match, or the zero value.
func Find[T any](all []T, matches func(T) bool) (found T) {
	if i := slices.IndexFunc(all, matches); i >= 0 {
		return all[i]
	}
	return found
}

func text(zh, en string) page.Text { return page.Text{ZH: zh, EN: en} }
