package desk_test

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestShortcutOnWindows needs the programs and the Wine prefix that ".ci/run windows" prepares.
func TestShortcutOnWindows(t *testing.T) {
	programs := os.Getenv("CARBONLEDGER_TEST_WINDOWS")
	if programs == "" {
		t.Skip(`run ".ci/run windows"`)
	}
	n, dir := shortFirm(t), t.TempDir()
	output, err := os.Create(filepath.Join(dir, "output"))
	must(t, err)
	t.Cleanup(func() {
		printed, _ := os.ReadFile(output.Name())
		t.Logf("%s", printed)
		must(t, output.Close())
	})
	wine := func(args ...string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), "wine", args...)
		cmd.Dir, cmd.Stdout, cmd.Stderr = programs, output, output
		return cmd
	}
	opened, browser := filepath.Join(dir, "opened"), filepath.Join(dir, "browser")
	must(t, os.WriteFile(browser, fmt.Appendf(nil, "#!/bin/sh\necho \"$1\" >>'%s'\n", opened), 0o700))
	must(t, wine("reg", "add", `HKCU\Software\Wine\WineBrowser`, "/v", "Browsers", "/d", browser, "/f").Run())
	must(t, wine("reg", "add", `HKCR\.css`, "/v", "Content Type", "/d", "application/x-css", "/f").Run())
	start := func(args ...string) (*exec.Cmd, *person) {
		must(t, os.RemoveAll(opened))
		cmd := wine(append([]string{`.\explorer.exe`, `.\carbonledger.exe`}, args...)...)
		must(t, cmd.Start())
		var address []byte
		await(t, "the browser opens", func() bool {
			address, _ = os.ReadFile(opened)
			return bytes.HasSuffix(address, []byte("\n"))
		})
		return cmd, browse(t, strings.TrimSpace(string(address)))
	}

	running, p := start()
	contains(t, p.get("zh/").text(), "载入网络文件")
	styles, err := http.NewRequest(http.MethodGet, p.origin+"/static/desk.css", nil)
	must(t, err)
	contains(t, p.do(styles).header.Get("Content-Type"), "text/css")
	contains(t, p.importKey(n, "entity-1").text(), "Entity 1", "To do")
	p.sign("en/actions/MoveHolding", move...)
	n.wantMoved(100)

	second, again := start("desk", "--timeout", "2m")
	must(t, second.Wait())
	if again.root != p.root {
		t.Errorf("a second start opens %s, and not the running desk %s", again.root, p.root)
	}
	contains(t, p.post("en/exit").text(), "The desk has stopped")
	must(t, running.Wait())
}
