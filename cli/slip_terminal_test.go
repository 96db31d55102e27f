//go:build unix

package cli_test

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli"
	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"

	"github.com/creack/pty"
)

func TestUnusualValueIsTypedAgainAtTerminal(t *testing.T) {
	n := clitest.NewSolo(t)
	const line = "emission fix-balance --given --document M --year 2024 --sector aluminium --point 15.6 --out"
	for answers, signs := range map[string]bool{"y\ny\n": false, "1.56\ny\n": false, "15.6\nn\n": false, "15.6\ny\n": true} {
		keyboard, tty, err := pty.Open()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _, _ = keyboard.Close(), tty.Close() })
		if _, err := keyboard.WriteString(answers); err != nil {
			t.Fatal(err)
		}
		var shown strings.Builder
		file := filepath.Join(t.TempDir(), "signed.tx")
		code := cli.Run(n.As("ministry", append(strings.Fields(line), file)...), tty, &shown, &shown)
		if _, err := os.Stat(file); (code == 0) != signs || (err == nil) != signs {
			t.Errorf("answers %q: exit code %d, file: %v\n%s", answers, code, err, &shown)
		}
	}
}

func TestYesStopsForAGrossValueOnlyAtATerminalOrOnRequest(t *testing.T) {
	n := clitest.NewSolo(t)
	keyboard, tty, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = keyboard.Close(), tty.Close() })
	go func() { _, _ = io.Copy(io.Discard, keyboard) }()
	setting := "--config " + clitest.TextFile(t, "stop-unusual = true\n")
	for _, test := range []struct {
		terminal, flags string
		code            int
	}{
		{"", "", exit.Done},
		{"stdin", "", exit.Done},
		{"stderr", "", exit.BadUsage},
		{"stderr", "--confirm-unusual 15.6", exit.Done},
		{"", "--stop-unusual", exit.BadUsage},
		{"", setting, exit.BadUsage},
		{"", setting + " --confirm-unusual 15.6", exit.Done},
	} {
		var shown strings.Builder
		in, errOut := io.Reader(strings.NewReader("")), io.Writer(&shown)
		switch test.terminal {
		case "stdin":
			in = tty
		case "stderr":
			errOut = tty
		}
		file := filepath.Join(t.TempDir(), "signed.tx")
		line := "emission fix-balance --given --document M --year 2024 --sector aluminium --point 15.6 --yes " + test.flags
		code := cli.Run(n.As("ministry", append(strings.Fields(line), "--out", file)...), in, io.Discard, errOut)
		_, err := os.Stat(file)
		warned := test.terminal == "stderr" || strings.Contains(shown.String(), "15.6 is 9.75 times")
		if code != test.code || (err == nil) != (code == exit.Done) || !warned {
			t.Errorf("%+v: exit code %d, file: %v\n%s", test, code, err, &shown)
		}
	}
}
