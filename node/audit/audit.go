// Package audit is a node without a vote: it fetches a transparency log, puts
// its blocks together, verifies every signature, re-executes every block from the
// genesis document in a ledger of its own, and compares each entry and the tree
// over all of them. It believes nobody: what it needs is the genesis document and
// the policy, which are public keys.
package audit

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"carbonledger/internal/policytext"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// ProtocolVersion is the newest rule set that this program can re-execute.
const ProtocolVersion = state.ProtocolVersion

// Options of an audit.
type Options struct {
	Founding tx.Founding
	Policy   *proof.Policy
	// Refounding is the newest one of the register, which the auditor accepts; nil where there
	// was none. The log and its policy have the name that it gives them.
	Refounding *tx.Refound
	// Dir is the auditor's directory: it keeps the re-executed ledger and the
	// newest verified checkpoint, so that the next audit goes on from there. One
	// without content, or that is not there yet, begins at the founding. Where none
	// is named nothing is kept but evidence.
	Dir string
	// Save, if not empty, is a directory that gets a copy of the log, in the form
	// in which any web server can serve it.
	Save string
	// AtLeast is a size that the log must have: that of a receipt. The audit waits
	// for a checkpoint of it.
	AtLeast uint64
	// Known are checkpoints that the log must continue, so that a first audit notices a rollback or a fork.
	Known []Known
	// Patience is how long it waits for that, and for what an earlier audit in the
	// directory found already; 0 is ten seconds.
	Patience time.Duration
	// Store is how the auditor's ledger is opened; the zero value is good on disk. Replay is always set.
	Store state.Options
	// Finished, if not nil, gets the audited ledger when everything has passed.
	Finished func(*View) error
	// Progress is told how far the audit is; nil for silence.
	Progress func(entry, size uint64)
	// Hashing is the same for the files of each copy, which are hashed first.
	Hashing func(entry, size uint64)
}

// View is the ledger that an audit has re-executed.
type View = state.View

// Difference is the first thing that is not as it must be.
type Difference struct {
	// Entry of the log, Height of the block, 0 where it is not known.
	Entry, Height uint64
	// Transaction is the position in the block, -1 where the block as a whole
	// differs, and ID its id where it has one.
	Transaction int
	ID          string
	What        string
	// Damaged means that a file differs from what its checkpoint signs, so the history itself may be right.
	Damaged bool
	fork    error
}

// Unwrap returns an error that wraps ErrFork if the difference is a fork, and otherwise nil.
func (d *Difference) Unwrap() error { return d.fork }

// Error names entry, height, transaction and what differs, in one line.
func (d *Difference) Error() string {
	s := fmt.Sprintf("entry %d", d.Entry)
	if d.Height > 0 {
		s += fmt.Sprintf(", height %d", d.Height)
	}
	if d.Transaction >= 0 {
		s += fmt.Sprintf(", transaction %d", d.Transaction)
	}
	if d.ID != "" {
		s += " (" + d.ID + ")"
	}
	return s + ": " + d.What
}

var (
	// ErrNotCounted: the checkpoint does not satisfy the policy.
	ErrNotCounted = errors.New("the checkpoint does not count by the policy")
	// ErrBehind: no log has all that an earlier audit in the directory found. What they
	// have is right: they are slow, or lost entries, or hold them back.
	ErrBehind = errors.New("every log is behind what was verified")
)

// KeepError says why what an audit that passed was to leave is not there: the copy,
// the tables, the directory's checkpoint.
type KeepError struct{ err error }

func (e *KeepError) Error() string { return "the audit passed, but " + e.err.Error() }

// Unwrap is the cause.
func (e *KeepError) Unwrap() error { return e.err }

type auditor struct {
	o        Options
	kept     bool // the directory, for the next audit
	ledger   *state.Ledger
	report   *Report
	rejected map[tx.Reason]uint64
	// verified is the checkpoint of the earlier audit, and known are those of Options.Known.
	verified proof.Checkpoint
	known    []head
	// unread are the errors of the logs that gave a checkpoint, but not their files.
	unread []error
	// end is the newest block that was executed and compared.
	end tx.Head
	// feedStart is the size of the market feed before this run.
	feedStart uint64
	// records of the block that is being put together, and blocks that wait for
	// execution with their records.
	records []*tx.OutcomeRecord
	entries [][]byte
	waiting []block
	// blockBytes is a lower bound of the encoded size of the block that records belong to.
	blockBytes int
	// joined is the height of the newest block that was put together.
	joined   uint64
	verifier *tx.Verifier
}

// block of the log: its number, its bytes for execution, and its entries.
type block struct {
	height  uint64
	first   uint64
	raw     []byte
	entries [][]byte
	records []*tx.OutcomeRecord
	// signatures that its transactions carry, those of orders too.
	signatures uint64
}

// LedgerDir is the re-executed ledger's store in the auditor's directory.
const LedgerDir = "ledger"

// Run audits the first of the logs that has the most, and compares the
// checkpoints of the others with it; another one takes its place where it cannot be
// read. Its error is a *Difference for the first thing that is wrong, wraps
// ErrNotCounted, ErrBehind or tx.ErrLaterRelease, is a *DamageError for a file that a copy lacks,
// a *ReadError where no log can be read, a *KeepError, or a failure of this machine.
func Run(ctx context.Context, logs []Log, o Options) (report *Report, err error) {
	if o.Save != "" {
		if err := writable(o.Save); err != nil {
			return nil, err
		}
	}
	kept := o.Dir != ""
	if kept {
		err = os.MkdirAll(o.Dir, 0o700)
	} else if o.Dir, err = os.MkdirTemp("", "carbonledger-audit-"); err == nil {
		defer func() {
			if report == nil || report.Evidence == "" {
				err = errors.Join(err, os.RemoveAll(o.Dir))
			}
		}()
	}
	if err != nil {
		return nil, fmt.Errorf("audit: make a directory for the ledger: %w", err)
	}
	defer func() {
		if errors.Is(err, state.ErrVersion) {
			err = fmt.Errorf("%w; the rest is not checked: %w", err, tx.ErrLaterRelease)
		}
		if kept && state.Damaged(err) {
			err = fmt.Errorf("%w; once the disk is repaired, remove %s: the next audit rebuilds it", err, filepath.Join(o.Dir, LedgerDir))
		}
	}()
	verifier := tx.NewVerifier(o.Founding.Hash)
	store := o.Store
	store.Replay = true
	ledger, err := state.Open(filepath.Join(o.Dir, LedgerDir), o.Founding, verifier, store)
	if err != nil {
		return nil, err
	}
	a := &auditor{o: o, kept: kept, ledger: ledger, verifier: verifier, rejected: map[tx.Reason]uint64{}, report: &Report{
		ChainID: o.Founding.ChainID, GenesisHash: o.Founding.Hash.String(), ScriptClock: o.Founding.ScriptClock,
	}}
	a.end = ledger.Head()
	err = a.run(ctx, logs)
	a.finish()
	unchanged := ledger.Head().Height == a.report.Height && a.report.Root == fmt.Sprintf("%x", a.verified.Root)
	if errors.As(err, new(*Difference)) && !unchanged {
		// What was executed of a wrong history is no beginning for the next audit.
		return a.report, errors.Join(err, ledger.Close(), os.RemoveAll(filepath.Join(o.Dir, LedgerDir)))
	}
	if kept {
		err = errors.Join(err, ledger.Flush())
	}
	return a.report, errors.Join(err, ledger.Close())
}

// checkpointFile keeps the newest verified checkpoint in the auditor's directory.
const checkpointFile = "checkpoint"

func (a *auditor) run(ctx context.Context, logs []Log) (err error) {
	if err := a.sameLog(); err != nil {
		return err
	}
	earlier, err := a.earlier()
	if err != nil {
		return err
	}
	if updated, err := a.o.Policy.Updated(earlier.note); err == nil && earlier.Origin == a.o.Policy.Origin() {
		a.o.Policy = updated // keys that an earlier audit saw replaced cannot extend the log
	}
	if a.report.Resumed, a.feedStart, err = a.size(); err != nil {
		return err
	}
	a.report.Since = max(1, min(a.report.Resumed, earlier.Size))
	a.verified, earlier.log = earlier.Checkpoint, ownLog{name: "the log of the earlier audit"}
	if err := a.openKnown(); err != nil {
		return err
	}
	least := slices.MaxFunc(append(a.known, earlier), bySize).Size
	heads, err := a.heads(ctx, logs, max(a.o.AtLeast, a.report.Resumed, least))
	if err != nil {
		return err
	}
	defer func() { // also after a fork, for which a proof may be the only evidence against a validator
		if unread := a.addDoubleSigning(fetchProofs(ctx, heads)); unread != nil {
			err = errors.Join(err, fmt.Errorf("audit: check the proofs of double signing: %w", unread))
		}
	}()
	if err := a.hashCopies(ctx, heads); err != nil {
		return err
	}
	if err := a.compareKept(ctx, heads, earlier); err != nil {
		return err
	}
	best, err := a.follow(ctx, heads)
	if err != nil {
		return err
	}
	if err := a.conclude(ctx, heads, best, earlier); err != nil {
		return err
	}
	return a.keep(ctx, heads[best])
}

// earlier is the newest checkpoint that an audit in the directory verified, of size 0
// for none. It counted then; the policy may be of later voters since, so that the log's
// own signature is enough.
func (a *auditor) earlier() (h head, err error) {
	path := filepath.Join(a.o.Dir, checkpointFile)
	if h.note, err = readFile(path); errors.Is(err, fs.ErrNotExist) {
		return h, nil
	}
	if err == nil {
		h.Checkpoint, h.cosigned, err = a.o.Policy.Open(h.note)
	}
	if old, bad := policytext.Claimed(h.note); err != nil && bad == nil && proof.Succeeds(a.o.Policy.Origin(), old.Origin) {
		return head{Checkpoint: old, note: h.note}, nil // from before the refounding, with other keys
	}
	if err != nil && !errors.Is(err, proof.ErrLacking) {
		return h, fmt.Errorf("audit: the checkpoint of the earlier audit in %s: %w", path, err)
	}
	return h, nil
}

// follow executes what the best log has, or the next best where it cannot be read, and
// says which it was.
func (a *auditor) follow(ctx context.Context, heads []head) (best int, err error) {
	for {
		if best = bestOf(heads); best < 0 {
			return best, oneLine(a.unread)
		}
		h := &heads[best]
		a.report.Log, a.report.Checkpoint, a.report.Cosigned = h.log.Name(), h.note, h.cosigned
		since, _, err := a.size()
		if err != nil {
			return best, err
		}
		a.report.ReadFrom = 0
		if !isCopy(h.log) && a.report.Resumed > 1 {
			a.report.ReadFrom = a.report.Resumed
		}
		// Of a log that holds the founding alone, that entry is read.
		if h.Size <= since && since > 1 {
			return best, nil
		}
		err = a.execute(ctx, h.log, since, h.Size)
		var unread *ReadError
		var d *Difference
		switch {
		case errors.As(err, &d):
			d.blame(ctx, h)
			return best, errors.Join(err, a.evidence(heads))
		case !errors.As(err, &unread) || ctx.Err() != nil:
			return best, err
		}
		a.giveUp(h, err)
		a.records, a.entries, a.waiting = nil, nil, nil
	}
}

// evidence keeps the signed checkpoints beside what is said to be wrong: whoever
// signed two histories, or a wrong one, cannot deny it.
func (a *auditor) evidence(heads []head) error {
	dir := filepath.Join(a.o.Dir, "evidence")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	for i := range heads {
		if heads[i].note == nil {
			continue
		}
		if err := replacePrivate(filepath.Join(dir, fmt.Sprintf("checkpoint-%d-%d", heads[i].Size, i)), heads[i].note); err != nil {
			return err
		}
	}
	a.report.Evidence = dir
	return nil
}

// size of the auditor's own log, and of its market feed.
func (a *auditor) size() (entries, events uint64, err error) {
	v, err := a.ledger.View()
	if err != nil {
		return 0, 0, fmt.Errorf("audit: %w", err)
	}
	defer v.Close()
	_, events, err = v.MarketEvents(0, 0)
	return v.LogSize(), events, err
}

// conclude compares the auditor's own tree with every checkpoint, of which the one
// of the best log was audited, and adds up the accounts.
func (a *auditor) conclude(ctx context.Context, heads []head, best int, earlier head) error {
	v, err := a.ledger.View()
	if err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	defer v.Close()
	check := func(c head) error {
		if c.Size == 0 || c.Size > v.LogSize() {
			what := fmt.Sprintf("%s signed size %d, re-execution ends at %d", c.log.Name(), c.Size, v.LogSize())
			return &Difference{Entry: v.LogSize(), Transaction: -1, What: what}
		}
		root, err := proof.Root(c.Size, v.Nodes)
		if err != nil {
			return fmt.Errorf("audit: %w", err)
		}
		if root != c.Root {
			return misfit(v, c, heads[best], root)
		}
		return nil
	}
	for i := range heads {
		if heads[i].unread && heads[i].Size > v.LogSize() {
			continue // nobody gives its entries
		}
		if err := check(heads[i]); err != nil {
			return errors.Join(err, a.evidence(heads))
		}
		if i != best && !(heads[i].unread && isCopy(heads[i].log)) {
			a.report.Compared = append(a.report.Compared, heads[i].log.Name())
		}
	}
	for _, k := range append(a.known, earlier) {
		if k.Size == 0 {
			continue
		}
		if err := check(k); err != nil {
			return errors.Join(err, a.evidence(append(heads, k)))
		}
	}
	c, err := v.Conservation()
	if err != nil {
		return fmt.Errorf("audit: add up the accounts: %w", err)
	}
	a.report.Conservation = &c
	if len(c.Breaks) > 0 {
		d := &Difference{Entry: v.LogSize() - 1, Height: c.Height, Transaction: -1, What: "the accounts do not add up: " + c.Breaks[0]}
		return errors.Join(d, a.evidence(heads))
	}
	if a.report.Epochs, err = epochs(v); err == nil {
		err = errors.Join(a.report.addYears(v), a.report.addSealed(v, a.feedStart))
	}
	if err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	if size := heads[best].Size; size < v.LogSize() {
		return fmt.Errorf("audit: %w: %d of %d entries: ask other logs, or again in a moment; one that stays so lost entries, or holds them back", ErrBehind, size, v.LogSize())
	}
	if a.report.Refoundings, err = v.Refoundings(); err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	if n := len(a.report.Refoundings); a.o.Refounding != nil && (n == 0 || !a.report.Refoundings[n-1].Refound.Equal(a.o.Refounding)) {
		return &Difference{Entry: v.LogSize() - 1, Transaction: -1, What: fmt.Sprintf("the log has not the refounding %d that was given", a.o.Refounding.Number)}
	}
	if a.o.Finished != nil {
		if err := a.o.Finished(v); err != nil {
			return &KeepError{err}
		}
	}
	return nil
}

func (a *auditor) finish() {
	a.report.Height, a.report.Hash, a.report.Time = a.end.Height, fmt.Sprintf("%x", a.end.Hash), a.end.Time
	a.report.EffectsHeight = max(a.end.Height, 1) - 1
	if v, err := a.ledger.View(); err == nil {
		// The ledger may have executed more than was compared.
		if size, err := v.SizeAt(a.end.Height); err == nil {
			a.report.Size = size
			if root, err := proof.Root(size, v.Nodes); err == nil {
				a.report.Root = fmt.Sprintf("%x", root)
			}
		}
		_ = v.Close()
	}
	for _, reason := range tx.Reasons() {
		if n := a.rejected[reason]; n > 0 {
			a.report.Rejected = append(a.report.Rejected, ReasonCount{reason.String(), n})
		}
	}
}
