//go:build unix

package cli_test

import (
	"io"
	"strings"
	"testing"

	"carbonledger/cli"

	"github.com/creack/pty"
)

func TestHelpAtTerminalOmitsGlobalFlags(t *testing.T) {
	screen, tty, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	defer screen.Close()
	shown := make(chan []byte)
	go func() {
		b, _ := io.ReadAll(screen) // ends with an error when tty is closed
		shown <- b
	}()
	code := cli.Run([]string{"surrender", "--help"}, nil, tty, tty)
	if err := tty.Close(); err != nil {
		t.Fatal(err)
	}
	page := string(<-shown)
	if code != 0 || !strings.Contains(page, "--tonnes") || !strings.Contains(page, "carbonledger help flags") || strings.Contains(page, "--insecure") {
		t.Errorf("exit code %d, and the page\n%s", code, page)
	}
}
