package cli_test

import (
	"fmt"
	"os"
	"strings"
	"syscall"
	"testing"

	"carbonledger/cli"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
)

// screen calls atQuestion while a command waits for its answer.
type screen struct {
	text       string
	atQuestion func()
}

func (s *screen) Write(p []byte) (int, error) {
	s.text += string(p)
	if strings.Contains(string(p), "[y/N]") {
		s.atQuestion()
	}
	return len(p), nil
}

// answers runs a command at a terminal, and returns what it printed.
func (w world) answers(code int, person, line, answer string, atQuestion func()) string {
	w.T.Helper()
	terminal, err := os.OpenFile("/dev/ptmx", os.O_RDWR|syscall.O_NOCTTY, 0)
	w.must(err)
	defer func() { w.must(terminal.Close()) }()
	_, err = terminal.WriteString(answer + "\n") // the command reads the echo
	w.must(err)
	shown := &screen{atQuestion: atQuestion}
	w.equal(cli.Run(w.line(person, line), terminal, shown, shown), code)
	w.shows(shown.text, "[y/N]")
	return shown.text
}

func TestOutdatedSubmissionAsksAtATerminal(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	for _, line := range w.outdatedSubmissions() {
		before := w.Submits
		w.shows(w.answers(exit.Failed, "registry", line, "n", func() {}), outdated)
		w.equal(w.Submits, before)
		w.shows(w.answers(exit.Done, "registry", line, "y", func() {}), outdated)
		w.equal(w.Submits, before+1)
	}
}

func TestLedgerChangesDuringTheQuestion(t *testing.T) {
	longtest.Slow(t)
	w, dir := newWorld(t), t.TempDir()
	const rename = "account change entity-1 --document D-1 --name "
	w.do("registry", rename+"Old --yes --out", dir+"/1.tx")
	lines := append(w.outdatedSubmissions(),
		"inbox sign "+w.do("registry", rename+"Sent --yes --send-to registry").Request,
		"approve --pending "+dir+" "+w.prepares("registry", rename+"Old --yes"),
		"cosign --out "+dir+"/2.tx "+dir+"/1.tx",
		rename+"Own --send-to registry")
	for i, line := range lines {
		before := w.Submits
		meanwhile := func() { w.Does("registry", strings.Fields(fmt.Sprint(rename, "Newer", i))...) }
		w.shows(w.answers(exit.Failed, "registry/registry-2", line, "y", meanwhile), "the ledger changed while")
		w.equal(w.Submits, before+1)
	}

	id := w.do("bank", "deposit --to entity-1 --yuan 9 --yes --send-to bank").Request
	another := func() { w.Does("bank", "deposit", "--to", "entity-1", "--yuan", "7") }
	w.shows(w.answers(exit.Done, "bank/bank-2", "inbox sign "+id, "y", another), "7.00 yuan -> 16.00 yuan")
}
