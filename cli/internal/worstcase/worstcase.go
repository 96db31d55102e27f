// Package worstcase is the catalogue of the most expensive input of every operation. Its test checks the work that
// the ledger counts for them, and "carbonledger bench --work" measures their CPU time.
//
// A file for each rule module registers its cases with add. One operation runs alone with
//
//	CARBONLEDGER_FULL_TESTS=1 go test ./cli/internal/worstcase -v -run 'TestWorstCases/Deposit'
package worstcase

import (
	"strings"

	"carbonledger/tx"
)

// Stage is a state that several cases share. It is built once, and each case gets a copy.
type Stage struct {
	// On is the stage that this one continues; nil is the genesis document of Founding.
	On *Stage
	// Found changes the genesis document. Only a stage without On can have it.
	Found func(*tx.Founding)
	Build func(*World)
}

// Case is an expensive input of one operation.
type Case struct {
	// Name is the operation's name in the rule table. An operation with several cases adds "/variant".
	Name string
	// On is the state in which Build starts; nil is the genesis document of Founding.
	On *Stage
	// Build makes the operation as expensive as it can, and returns its instances.
	Build func(*World) Input
}

// Operation is the name of the case's operation.
func (c *Case) Operation() string {
	name, _, _ := strings.Cut(c.Name, "/")
	return name
}

// Input is a series of operations that the ledger accepts in this order. The first is the most expensive.
type Input struct {
	// By names the sender and the parties that sign with it, as in World.Do.
	By string
	// Count is how many instances the state allows.
	Count int
	// Nth returns an instance's message, such as a *tx.Deposit. It has no effect on the ledger.
	Nth func(i int) any
	// Alone is set for an operation that cannot share a transaction.
	Alone bool
	// Refounding is set for an operation that needs the block of a forced recovery.
	Refounding bool
}

// plenty is the Count of an input that only the size of a transaction bounds.
const plenty = tx.MaxOperations

// one is an input that the state allows once.
func one(by string, message any) Input { return repeated(by, 1, message) }

// repeated is an input whose instances are all the same.
func repeated(by string, count int, message any) Input {
	return many(by, count, func(int) any { return message })
}

// many is an input of count instances.
func many(by string, count int, nth func(i int) any) Input {
	return Input{By: by, Count: count, Nth: nth}
}

var cases []*Case

// add registers a case.
func add(name string, on *Stage, build func(*World) Input) {
	cases = append(cases, &Case{Name: name, On: on, Build: build})
}

// Cases lists the catalogue.
func Cases() []*Case { return cases }
