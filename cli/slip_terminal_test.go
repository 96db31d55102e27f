//go:build unix

package cli_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli"
	"carbonledger/cli/clitest"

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
