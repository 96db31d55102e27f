package cli_test

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/cookiejar"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli"
	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/terminal"
)

// firstPage runs the command, opens the address that it prints, and stops it.
func firstPage(t *testing.T, args ...string) string {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	printed, out := io.Pipe()
	root, ended := cli.Commands(), make(chan error, 1)
	root.SetArgs(append(args, "--json", "--timeout", "2m"))
	root.SetOut(&terminal.Writer{To: out}) // as in cli.Run
	go func() {
		err := root.ExecuteContext(ctx)
		out.CloseWithError(err)
		ended <- err
	}()
	defer func() {
		if stop(); <-ended != nil {
			t.Error("the desk does not stop cleanly")
		}
	}()
	var started struct{ Address string }
	if err := json.NewDecoder(printed).Decode(&started); err != nil {
		t.Fatal(err)
	}
	jar, _ := cookiejar.New(nil)
	answer, err := (&http.Client{Jar: jar}).Get(started.Address + "?language=en")
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	page, err := io.ReadAll(answer.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(page)
}

func TestDeskCommand(t *testing.T) {
	s := clitest.NewSolo(t)
	asFirm := s.As("entity-1", "desk", "--pending", t.TempDir(), "--policy", filepath.Join(s.Dir, "policy.txt"))
	if page := firstPage(t, asFirm...); !strings.Contains(page, "<h1>Entity 1</h1>") {
		t.Errorf("not the firm's home page:\n%s", page)
	}
	backup := s.Publish()
	page := firstPage(t, "desk", "--api", s.Address, "--data", filepath.Join(s.Dir, "nodes", "wuhan-1"), "--genesis",
		s.Genesis, "--backup", backup)
	if !strings.Contains(page, "Wuhan must not fail now") || !strings.Contains(page, backup) {
		t.Errorf("not the operator's page:\n%s", page)
	}
	clitest.MustFail(t, exit.BadUsage, "give --party ID and --key FILE", "desk", "--party", "entity-1")
	clitest.MustFail(t, exit.Failed, "listen tcp",
		append(asFirm, "--port", s.Address[strings.LastIndex(s.Address, ":")+1:])...)
}
