// Package bug describes a panic in the execution of a block, for operators and for whoever corrects the program.
package bug

import (
	"encoding/json"
	"fmt"
	"path"
	"runtime"
	"runtime/debug"
	"strings"
)

const (
	// File is the name of the report in a validator's data directory.
	File = "panic.json"
	// Runbook is the page with the way out.
	Runbook = "docs/operators/poisoned-block.md"
)

// The phases of a block.
const (
	DueWork      = "due work"
	Transactions = "transaction"
	EndOfBlock   = "end of block"
)

// Report is the error of a block that panicked. It is as confidential as the block.
type Report struct {
	Height uint64 `json:"height"`
	// KeptOut is set if the panic happened in the leader's trial, so that the block was never proposed.
	KeptOut     bool         `json:"kept_out"`
	Phase       string       `json:"phase"`
	Transaction *Transaction `json:"transaction,omitempty"`
	Panic       string       `json:"panic"`
	// Source is the file and line that panicked.
	Source          string   `json:"source"`
	LedgerTime      string   `json:"ledger_time"`
	ProtocolVersion uint32   `json:"protocol_version"`
	Program         string   `json:"program"`
	Stack           []string `json:"stack"`
	// Block reproduces the panic on the state of the previous height.
	Block []byte `json:"block"`
}

// Transaction is the one that was being executed.
type Transaction struct {
	// Position in the block and Operation count from 0.
	Position  int    `json:"position"`
	ID        string `json:"id"`
	Party     string `json:"party"`
	Reference string `json:"reference"`
	Operation int    `json:"operation"`
	Rule      string `json:"rule"`
}

// New begins a report. The deferred function that recovered the panic must call it, while the stack is still there.
func New(cause any) *Report {
	stack := strings.ReplaceAll(strings.TrimSpace(string(debug.Stack())), "\t", "    ")
	return &Report{Panic: fmt.Sprint(cause), Source: source(), Stack: strings.Split(stack, "\n")}
}

// source finds the caller of the earliest panic. Deferred functions may have repeated it since.
func source() (at string) {
	callers := make([]uintptr, 128)
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers)])
	for panicked, more := false, true; more; {
		var f runtime.Frame
		switch f, more = frames.Next(); {
		case f.Function == "runtime.gopanic":
			panicked = true
		case panicked && !strings.HasPrefix(strings.TrimPrefix(f.Function, "internal/"), "runtime"):
			panicked, at = false, fmt.Sprintf("%s/%s:%d", path.Base(path.Dir(f.File)), path.Base(f.File), f.Line)
		}
	}
	return at
}

// Error names the block, the transaction and the cause. The remedy depends on the caller.
func (r *Report) Error() string {
	where := "its " + r.Phase
	if t := r.Transaction; t != nil {
		where = fmt.Sprintf("transaction %s (%s by %s)", t.ID, t.Rule, t.Party)
	} else if r.Phase == EndOfBlock {
		where = "its last step"
	}
	return fmt.Sprintf("executing block %d panics in %s: %.300q at %s", r.Height, where, r.Panic, r.Source)
}

// Encode returns the content of the report's file, with the version of the program that panicked.
func (r *Report) Encode(program string) []byte {
	with := *r
	with.Program = program
	b, _ := json.MarshalIndent(&with, "", "  ") // it holds only strings and integers
	return append(b, '\n')
}
