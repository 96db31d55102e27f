// Package exit says how a command ends: its exit code, and the error in one line.
package exit

import (
	"context"
	"errors"
	"fmt"

	"carbonledger/node/api"
	"carbonledger/tx"
	"carbonledger/tx/durable"

	"github.com/spf13/cobra"
)

// Exit codes. Programs rely on them: docs/reference/exit-codes.md.
const (
	Done     = 0
	Failed   = 1 // and surely without effect
	BadUsage = 2
	Rejected = 3 // by the ledger
	Unknown  = 4 // the outcome; the message says how to learn it
	Later    = 5 // only a later release can read or check all of it
)

// exitError is an error with the exit code that it asks for.
type exitError struct {
	code int
	err  error
}

func (e exitError) Error() string { return e.err.Error() }

func (e exitError) Unwrap() error { return e.err }

// With makes an error end the program with the code.
func With(code int, err error) error { return exitError{code, err} }

// Usage marks an error of the command line.
func Usage(err error) error { return exitError{BadUsage, err} }

// CodeOf is the exit code of an error, also of one that asks for none.
func CodeOf(err error) int {
	var e exitError
	var r *tx.Rejection
	switch {
	case errors.Is(err, tx.ErrLaterRelease):
		return Later
	case errors.As(err, &e):
		return e.code
	case errors.Is(err, api.ErrUnknownOutcome):
		return Unknown
	case errors.As(err, &r):
		return Rejected
	}
	return Failed
}

// Ended is the error of a command on a log. Where kept names a directory, what was done
// before Ctrl-C is there, and nobody else may work in it.
func Ended(cmd *cobra.Command, kept string, err error) error {
	switch {
	case err == nil || errors.As(err, new(exitError)):
	case cmd.Context().Err() != nil && errors.Is(err, context.Canceled) && kept != "":
		return errors.New("stopped: run the same command again to resume")
	case cmd.Context().Err() != nil && errors.Is(err, context.Canceled):
		return errors.New("stopped: nothing is kept")
	case kept != "" && durable.InUse(err):
		return fmt.Errorf("%s is in use by another process: give each its own directory", kept)
	}
	return err
}

// NotRejected is an error that has a reason, but is not the ledger's: the exit code
// of a rejection is only for what the ledger rejected.
func NotRejected(err error) error { return errors.New(err.Error()) }
