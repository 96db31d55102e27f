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
	// cautionAfterCut is how long after the expiry of a plan that dropped blocks their transactions are expected back.
	// Validators that join have no report of their own.
	cautionAfterCut = 30 * 24 * time.Hour
	// bugLogEvery keeps a client that repeats a transaction from filling the log.
	bugLogEvery = 10 * time.Second
)

// bugState is what a node knows of panics in execution.
type bugState struct {
	// reported is set while the data directory has a report.
	reported     atomic.Bool
	cautiousTill time.Time

	mu     sync.Mutex
	logged time.Time
}

func (n *Node) bugFile() string { return filepath.Join(n.config.Data, bug.File) }

// loadBugState runs before consensus starts.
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

// checkBugFile notices when an operator has added or removed a report.
func (n *Node) checkBugFile() {
	_, err := os.Stat(n.bugFile())
	n.bugs.reported.Store(err == nil)
}

func (n *Node) bugKnown() bool {
	return n.bugs.reported.Load() || time.Now().Before(n.bugs.cautiousTill)
}

// notePanic writes the report. One of a committed block replaces an earlier one; one of a trial does not.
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

// bugRemedy completes the error with which a poisoned block stops the node. The report is written, so it is not wrapped.
func (n *Node) bugRemedy(r *bug.Report) error {
	return fmt.Errorf("node: %s; this is a bug, and nothing acknowledged is lost: keep %s, and follow %s",
		r.Error(), n.bugFile(), bug.Runbook)
}

// bugWarnings name no transaction, because anybody can read the status.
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
