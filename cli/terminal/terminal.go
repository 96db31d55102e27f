// Package terminal is what a person at a terminal sees beside answers: text in which
// nothing moves the cursor, a bar that shows how far something is, and lines to copy.
package terminal

import (
	"io"
	"os"

	"golang.org/x/term"
)

// Of is the terminal on which a command's output appears, nil for none.
func Of(out io.Writer) *os.File {
	shown, ok := out.(*Writer)
	if !ok {
		return nil
	}
	f, ok := shown.To.(*os.File)
	if !ok || !term.IsTerminal(int(f.Fd())) {
		return nil
	}
	return f
}

// Width is what every line fits into.
const Width = 80
