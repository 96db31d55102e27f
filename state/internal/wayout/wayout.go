// Package wayout declares what can be done about an operation that turns out to be wrong. The declarations are shown
// to signers and in the manual. They do not affect execution.
package wayout

import (
	"slices"
	"strings"
)

// Way is one way out of a mistake.
type Way struct {
	// Kind is withdraw, amend, correct or final.
	Kind string
	// By names the operations that do it. A final way has none.
	By []string
	// English and Chinese say until when it is possible, or what stays. They may be empty.
	English, Chinese string
	// The way exists in protocol versions from since on and, unless before is 0, below before.
	since, before uint32
}

// Ways are an operation's ways out, in the order in which they become relevant.
type Ways []Way

// Final declares that no operation undoes the effect.
var Final = Ways{{Kind: "final"}}

// Withdraw declares that the sender can take the operation back before it has effect. Spaces separate the operations.
func Withdraw(by string) Ways { return Ways{{Kind: "withdraw", By: strings.Split(by, " ")}} }

// Amend declares that what the operation set can be changed, moved or cancelled for the future.
func Amend(by string) Ways { return Ways{{Kind: "amend", By: strings.Split(by, " ")}} }

// Correct declares that a later entry can change an effect that has occurred.
func Correct(by string) Ways { return Ways{{Kind: "correct", By: strings.Split(by, " ")}} }

// Note adds a clause that says until when the last way is possible, or what stays.
func (w Ways) Note(english, chinese string) Ways {
	return w.withLast(func(last *Way) { last.English, last.Chinese = english, chinese })
}

// Since limits the last way to a protocol version and later ones. An operation that is new itself needs no Since.
func (w Ways) Since(version uint32) Ways { return w.withLast(func(last *Way) { last.since = version }) }

// Before limits the last way to earlier protocol versions.
func (w Ways) Before(version uint32) Ways {
	return w.withLast(func(last *Way) { last.before = version })
}

// Or adds further ways.
func (w Ways) Or(more Ways) Ways { return slices.Concat(w, more) }

func (w Ways) withLast(change func(*Way)) Ways {
	w = slices.Clone(w)
	change(&w[len(w)-1])
	return w
}

// In returns the ways of a protocol version, whose operations has reports. Without any, the operation is final.
func (w Ways) In(version uint32, has func(operation string) bool) (open Ways) {
	for _, way := range w {
		by := slices.DeleteFunc(slices.Clone(way.By), func(operation string) bool { return !has(operation) })
		if version < way.since || way.before != 0 && version >= way.before || len(by) == 0 && len(way.By) > 0 {
			continue
		}
		way.By = by
		open = append(open, way)
	}
	if len(open) == 0 {
		return slices.Clone(Final)
	}
	return open
}
