package signer

import "errors"

// ErrFatal matches the answer "fatal": the program must not be started again automatically.
var ErrFatal = errors.New("gave up")

// ErrUnavailable matches a failure that may pass by itself: the answer "error", an exit, a timeout or an interruption.
// It does not match a mistake, such as a missing program or key.
var ErrUnavailable = errors.New("the signer is unavailable")

// unavailable makes an error match ErrUnavailable, and keeps its text.
type unavailable struct{ error }

func (unavailable) Is(target error) bool { return target == ErrUnavailable }
