package cli_test

import (
	"os"
	"strings"
	"syscall"
	"testing"

	"carbonledger/cli"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
)

func TestOutdatedSubmissionAsksAtATerminal(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	typing := func(answer, line string) int {
		terminal, err := os.OpenFile("/dev/ptmx", os.O_RDWR|syscall.O_NOCTTY, 0)
		if err != nil {
			t.Skip(err)
		}
		defer func() { w.must(terminal.Close()) }()
		_, err = terminal.WriteString(answer + "\n") // the command reads the echo
		w.must(err)
		var shown strings.Builder
		code := cli.Run(w.line("registry", line), terminal, &shown, &shown)
		w.shows(shown.String(), outdated, "[y/N]")
		return code
	}
	for _, line := range w.outdatedSubmissions() {
		before := w.Submits
		w.equal(typing("n", line), exit.Failed)
		w.equal(w.Submits, before)
		w.equal(typing("y", line), exit.Done)
		w.equal(w.Submits, before+1)
	}
}
