package node

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"carbonledger/internal/bug"
	"carbonledger/internal/cut"
	"carbonledger/internal/warning"
	"carbonledger/tx"
	"carbonledger/tx/durable"
)

const (
	// cautionAfterCut is how long the leader test-executes every block after a forced recovery that dropped blocks,
	// counted from the expiry of the recovery transaction. Clients may resubmit the dropped transactions, including one
	// that panics, and validators that joined since have no panic report of their own to warn them.
	cautionAfterCut = 30 * 24 * time.Hour
	// bugLogEvery is the minimum interval between log lines about panics in the leader's trial execution. It keeps a
	// client that repeats a transaction from filling the log.
	bugLogEvery = 10 * time.Second
)

// bugState is what a node knows about panics during the execution of blocks.
type bugState struct {
	// reported is set while the data directory contains the report of a panic.
	reported     atomic.Bool
	cautiousTill time.Time

	mu     sync.Mutex
	logged time.Time
}

func (n *Node) bugFile() string { return filepath.Join(n.config.Data, bug.File) }

// loadBugState initializes n.bugs from a panic report in the data directory, and from a forced recovery that dropped
// blocks. It must run before consensus starts.
func (n *Node) loadBugState() {
	n.checkBugFile()
	if n.refounding == nil {
		return
	}
	if t, err := tx.Decode(n.refounding.Raw); err == nil {
		if _, drops := cut.Of(&t.Body); drops {
			n.bugs.cautiousTill = time.UnixMilli(int64(t.Body.Expiry)).Add(cautionAfterCut)
		}
	}
}

// checkBugFile refreshes n.bugs.reported, because an operator may add or remove the panic report at any time.
func (n *Node) checkBugFile() {
	_, err := os.Stat(n.bugFile())
	n.bugs.reported.Store(err == nil)
}

func (n *Node) bugKnown() bool {
	return n.bugs.reported.Load() || time.Now().Before(n.bugs.cautiousTill)
}

// notePanic writes the panic report in cause to the data directory. The report of a committed block replaces an earlier
// report. That of the leader's trial execution, whose block was never proposed, does not.
func (n *Node) notePanic(cause error) {
	r, ok := errors.AsType[*bug.Report](cause)
	if !ok {
		return
	}
	n.bugs.mu.Lock()
	defer n.bugs.mu.Unlock()
	if r.KeptOut {
		if time.Since(n.bugs.logged) < bugLogEvery {
			return
		}
		n.bugs.logged = time.Now()
		n.log.Error("kept a block that panics off the ledger: follow "+bug.Runbook, "error", r)
		if n.bugs.reported.Load() {
			return
		}
	}
	if err := durable.Replace(n.bugFile(), r.Encode(n.config.Version), 0o600); err != nil {
		n.log.Error("cannot write the report of a panic", "error", err, "stack", r.Stack)
	}
	n.checkBugFile()
}

// bugRemedy returns the error, with instructions, with which the node stops after a committed block has panicked. It
// does not wrap r, because the report is already written to its file.
func (n *Node) bugRemedy(r *bug.Report) error {
	return fmt.Errorf("node: %s; this is a bug, and nothing acknowledged is lost: keep %s, and follow %s",
		r.Error(), n.bugFile(), bug.Runbook)
}

// bugWarnings returns a critical warning while the data directory holds a panic report. The warning names no
// transaction, because anybody can read the status.
func (n *Node) bugWarnings() []warning.Warning {
	if !n.bugs.reported.Load() {
		return nil
	}
	return []warning.Warning{{
		Kind: warning.KindPanic, Subject: n.Name(), Critical: true,
		Text:   "a rule has panicked on " + n.Name(),
		Remedy: "read " + bug.File + " in the data directory of " + n.Name() + ", and follow " + bug.Runbook,
	}}
}
