package operation

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"syscall"

	"carbonledger/cli/exit"
	"carbonledger/cli/internal/pending"
	"carbonledger/node/api"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"

	"github.com/spf13/cobra"
)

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
	case err == nil || s.answered: // the user has the outcome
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
		err := fmt.Errorf("the request may have taken effect, and repeating the command is safe: %w", cause)
		return exit.With(exit.Unknown, err)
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
		finished := err == nil && pending.LeftOut(cmd) > 0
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
			return cmp.Or(s.doubtAfterFailure(cmd, &f, err), err)
		}
		for _, file := range files {
			file.Release()
		}
		return s.unsettled(err, files)
	}
}

// doubtAfterFailure looks for an earlier run whose booking may have caused a failure. A table leaves out what is booked.
func (s *Signing) doubtAfterFailure(cmd *cobra.Command, f *tx.Founding, cause error) error {
	cannotAsk := api.IsUnavailable(cause) || errors.Is(cause, keyfile.ErrPassphrase)
	if s.reference == "" || s.out != "" || s.dryRun || tableKind(cmd) != nil || cannotAsk {
		return nil
	}
	for _, reference := range []string{s.reference, s.reference + "-1"} {
		if id, _ := s.firstUnder(cmd, f, reference, hintTimeout); id != nil {
			return s.doubtOf(cmd, id, cause)
		}
	}
	return nil
}

// unreported is the error of a command that has taken effect, and could not print that.
func unreported(err error) error {
	if err == nil {
		return nil
	}
	return exit.With(exit.Unknown, fmt.Errorf("it has taken effect, but the result could not be printed: %w", err))
}

// surviveClosedPipe turns a write to a closed pipe into an error, so that the command can still choose its exit code.
func surviveClosedPipe() { signal.Notify(closedPipe, syscall.SIGPIPE) }

// closedPipe is shared, because a subscription outlasts its command.
var closedPipe = make(chan os.Signal, 1)
