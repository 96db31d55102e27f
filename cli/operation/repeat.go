package operation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/pending"
	"carbonledger/cli/terminal"
	"carbonledger/internal/previewing"
	"carbonledger/internal/protection"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// A request books once because every command that signs follows one rule. It first finds an earlier attempt, among the
// pending files and on the ledger (findEarlier). It forgets its own attempt last, after it has reported the outcome
// (conclude). ADR 014 has the reasons.

// attempt is what a command knows about its request, beyond its transactions.
type attempt struct {
	// digest identifies the command line.
	digest string
	// sameTerms replaces the comparison of operations if the command completes its operation from the order book.
	// With loose set, any operation that the command could have made is the same.
	sameTerms func(earlier *tx.Operation, loose bool) bool
	// obstacle stops a new request, but not a repetition: the first attempt may have caused it.
	obstacle error
	// doubt is set if the reference belongs to a transaction that may be this request.
	doubt error
	// searched is set once the pending files were compared with the request.
	searched bool
	// answered is set while the last transaction that was sent has a known and reported outcome.
	answered bool
}

func (s *Signing) store(cmd *cobra.Command, f *tx.Founding) pending.Store {
	if s.requesting() {
		return requestStore(f)
	}
	return pending.Store{Dir: s.pending, Suffix: FileSuffix, Domain: f.Hash, PerUser: !cmd.Flags().Changed("pending")}
}

// requestStore has what went to the inbox. Those files lack signatures, so they stay where "submit" does not find them.
func requestStore(f *tx.Founding) pending.Store {
	dir, _ := pending.UserDir() // without it, the files go to the working directory
	return pending.Store{Dir: cmp.Or(dir, "."), Suffix: ".request", Domain: f.Hash}
}

// pendingFiles returns the party's files that this command may resume. Without a reference, it cannot resume a request
// that has one.
func (s *Signing) pendingFiles(cmd *cobra.Command, f *tx.Founding) ([]*pending.File, error) {
	if s.out != "" || s.dryRun {
		return nil, nil
	}
	files, err := s.store(cmd, f).List()
	if err != nil && !s.requesting() { // the inbox needs no directory
		return nil, fmt.Errorf("look for pending transactions (see --pending): %w", err)
	}
	return slices.DeleteFunc(files, func(file *pending.File) bool {
		return file.Body.Party != s.Flags.Party || s.reference == "" && !previewing.IsRandom(file.Body.Reference)
	}), nil
}

// findEarlier replaces the body of each transaction that has an earlier attempt by that attempt's.
func (s *Signing) findEarlier(cmd *cobra.Command, f *tx.Founding, all []signed) error {
	files, err := s.pendingFiles(cmd, f)
	if err != nil {
		return err
	}
	if s.bid != nil && len(files) > 0 { // only the key recognizes a sealed bid
		if _, err := s.Flags.OpenKey(cmd, s.Flags.Key); err != nil {
			return err
		}
	}
	s.searched = true
	mayBeUsed := s.reference != "" && s.out == ""
	for i := range all {
		t := &all[i]
		if err := s.resumePending(cmd, t, files); err != nil {
			return err
		}
		if t.again || !mayBeUsed {
			continue
		}
		// A failure is ignored, because the answer to the submission names the first transaction too.
		patience := hintTimeout
		if s.obstacle != nil || s.requesting() { // there will be no submission
			patience = s.Flags.Timeout
		}
		first, _ := s.firstUnder(cmd, f, t.body.Reference, patience)
		if first != nil {
			s.resumeRecorded(cmd, f, t, first)
		}
		mayBeUsed = t.again
	}
	if !all[0].again {
		return s.obstacle
	}
	return nil
}

// resumePending takes over the pending file that has the same request as a transaction, if there is one.
func (s *Signing) resumePending(cmd *cobra.Command, t *signed, files []*pending.File) error {
	for _, file := range files {
		if !s.repeats(cmd, file.Body, t.body, file.Command == "" || file.Command == s.digest) {
			continue
		}
		if !file.Hold() && s.reference == "" { // a running command has an equal request of its own
			continue
		}
		recent, err := s.isRecent(cmd, file)
		if !recent {
			file.Release()
			if s.preliminary || onlyEndsOrders(t.body) { // doing these twice does no harm
				continue
			}
			return s.tooOld(file)
		}
		t.kept = file
		s.resume(cmd, t, file.Body)
		notify(cmd, "This was signed before, and no receipt came: it is sent again, and booked once. "+
			"For another one like it give a new --reference.")
		return err
	}
	return nil
}

func (s *Signing) resume(cmd *cobra.Command, t *signed, earlier *tx.Body) {
	t.body = earlier
	t.again = true
	_, s.bidTerms = s.unsealed(cmd, earlier)
}

func onlyEndsOrders(b *tx.Body) bool {
	_, ends := protection.EndsOrdersOf(&b.Operations[0], b.Party)
	return ends && len(b.Operations) == 1
}

// recentByWallClock reports whether a file was written today in Beijing. With a reference, any file is recent.
func (s *Signing) recentByWallClock(file *pending.File) bool {
	return s.reference != "" || tx.Instant(file.Written.UnixMilli()).Day() == tx.Instant(time.Now().UnixMilli()).Day()
}

// isRecent also compares ledger time. If that fails, it reports true with the error.
func (s *Signing) isRecent(cmd *cobra.Command, file *pending.File) (recent bool, err error) {
	recent = s.recentByWallClock(file)
	if !recent || s.reference != "" {
		return recent, nil
	}
	err = s.Flags.Ask(cmd, access.Named, func(ctx context.Context, c *api.Client) error {
		head, err := c.Head(ctx)
		if err != nil {
			return err
		}
		day := file.Day
		if day == 0 {
			out, _ := c.GetReceipt(ctx, &api.GetReceiptRequest{Id: file.ID[:]}) // the key may not read it
			if receipt := out.GetReceipt(); receipt != nil {
				day = receipt.Time.Day()
			}
		}
		recent = day == 0 || day == head.Day
		return nil
	})
	return recent, err
}

// tooOld stops a request that may be a repetition, or a new one with the same terms.
func (s *Signing) tooOld(file *pending.File) error {
	settle := "this settles it:\n  " + terminal.ShellLine(submitLine(s.Flags, []string{file.Path}, "--again"))
	if s.requesting() {
		settle = `find it with "inbox list", and run "inbox show" on it. If it is not there, remove the file`
	}
	return fmt.Errorf("nothing was signed: %s has an equal request of an earlier day, without a receipt. "+
		"If you mean a new one, give a --reference. If you mean that one, %s", file.Path, settle)
}

// keep puts a transaction on disk before it is sent: whatever happens then, it can be found and sent again.
func (s *Signing) keep(cmd *cobra.Command, f *tx.Founding, t *signed) (err error) {
	if t.kept != nil || t.recorded != nil {
		return nil
	}
	note := pending.Note{Day: s.head(cmd, f).GetDay(), Command: s.digest}
	if t.kept, err = s.store(cmd, f).Keep(t.id, t.raw, note); err != nil {
		return fmt.Errorf("keep the signed transaction until its receipt arrives (see --pending): %w", err)
	}
	return nil
}

// conclude forgets a request's transactions if its outcome is known and reported. Otherwise it leaves them for the next
// attempt, and makes sure that the exit code does not deny a booking.
func (s *Signing) conclude(cmd *cobra.Command, all []signed, err error) error {
	var files []*pending.File
	for _, t := range all {
		if t.kept != nil {
			files = append(files, t.kept)
			defer t.kept.Release()
		}
	}
	code := exit.CodeOf(err)
	mayBeBooked := slices.ContainsFunc(all, func(t signed) bool { return t.again && !t.reported })
	switch {
	case s.dryRun:
		return err
	case err == nil || s.answered:
	case code == exit.BadUsage || code == exit.Later:
		return err
	case code == exit.Unknown || mayBeBooked:
		return s.unsettled(err, files)
	case s.doubt != nil:
		err = errors.Join(s.doubt, err)
	}
	forget(cmd, files)
	return err
}

func forget(cmd *cobra.Command, files []*pending.File) {
	for _, file := range files {
		if err := file.Forget(); err != nil {
			notify(cmd, "carbonledger: %v", err)
		}
	}
}

// unsettled is the error of a request that may be booked.
func (s *Signing) unsettled(cause error, files []*pending.File) error {
	if len(files) == 0 || s.requesting() {
		return exit.With(exit.Unknown, fmt.Errorf("the request may have taken effect, and repeating the command is safe: %w", cause))
	}
	var paths []string
	for _, file := range files {
		paths = append(paths, file.Path)
	}
	return unknown(s.Flags, cause, paths, "--again")
}

// guard wraps a command for the cases that findEarlier cannot see, because the command has no operations to compare: it
// failed while it read the ledger, or found its work done there. It knows their pending files by the command line.
func (s *Signing) guard(run func(*cobra.Command, []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		s.digest = s.digestOf(cmd, args)
		err := run(cmd, args)
		failedEarly := err != nil && exit.CodeOf(err) == exit.Failed && !s.searched
		finished := err == nil && pending.Continues(cmd)
		if !failedEarly && !finished {
			return err
		}
		f, _ := s.Flags.Founding() // without it, no file is of this network
		files, _ := s.pendingFiles(cmd, &f)
		files = slices.DeleteFunc(files, func(file *pending.File) bool {
			return file.Command != s.digest || failedEarly && !s.recentByWallClock(file) || !file.Hold()
		})
		if finished {
			forget(cmd, files)
			return nil
		}
		if len(files) == 0 {
			return err
		}
		for _, file := range files {
			file.Release()
		}
		return s.unsettled(err, files)
	}
}

// unreported is the error of a command that has taken effect, and could not print that.
func unreported(err error) error {
	if err == nil {
		return nil
	}
	return exit.With(exit.Unknown, fmt.Errorf("it has taken effect, but the result could not be printed: %w", err))
}

// surviveClosedPipe turns a write to a closed pipe into an error, so that the command can still choose its exit code.
func surviveClosedPipe() { signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) }
