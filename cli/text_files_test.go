package cli_test

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
)

const texts = "testdata/texts/"

func readText(t *testing.T, path string) string {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// savedOnWindows returns a text as Notepad and PowerShell save it.
func savedOnWindows(t *testing.T, text string) (all []string) {
	t.Helper()
	for _, e := range []encoding.Encoding{unicode.UTF8BOM, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), simplifiedchinese.GB18030} {
		saved, err := e.NewEncoder().String(strings.ReplaceAll(text, "\n", "\r\n"))
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, saved)
	}
	return all
}

// sameForEveryEncoding runs a command on a file, on its twins and on its Windows forms, in place of the word FILE.
func sameForEveryEncoding(t *testing.T, command, path string, twins ...string) {
	t.Helper()
	file, want := clitest.TextFile(t, ""), ""
	contents := append([]string{readText(t, path)}, savedOnWindows(t, readText(t, path))...)
	contents = append(contents, strings.TrimSpace(contents[0]), strings.ReplaceAll(contents[0], "\n", "  \n")+"\n")
	for _, twin := range twins {
		contents = append(contents, readText(t, twin))
	}
	for i, content := range contents {
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		args := strings.Fields(command)
		for k := range args {
			args[k] = strings.Replace(args[k], "FILE", file, 1)
		}
		if got := clitest.MustRun(t, args...); i == 0 {
			want = got
		} else if got != want {
			t.Errorf("%s, form %d: got\n%swant\n%s", command, i, got, want)
		}
	}
}

func TestTextFilesInAnyEncoding(t *testing.T) {
	longtest.Slow(t)
	sameForEveryEncoding(t, "config check FILE", texts+"config.toml", texts+"config-bom.toml")
	sameForEveryEncoding(t, "receipt verify "+texts+"receipt.tlog-proof --policy FILE", texts+"policy.txt", texts+"policy-crlf.txt")
	for _, command := range []string{"receipt verify FILE --policy " + texts + "policy.txt", "show FILE"} {
		sameForEveryEncoding(t, command, texts+"receipt.tlog-proof", texts+"receipt-crlf.tlog-proof")
	}
	sameForEveryEncoding(t, "keys show FILE", filepath.Join(clitest.NewOffline(t).Dir, "keys", "registry.key"))
}

func TestValidatorLineInUTF16(t *testing.T) {
	o := clitest.NewOffline(t)
	for _, name := range []string{"line.txt", "line-utf16.txt"} {
		v := o.Body("ministry", "validator", "set", "@"+texts+name).Operations[0].GetSetValidator()
		if v.Validator.Name != "wuhan-9" {
			t.Errorf("%s: %v", name, v)
		}
	}
}

func TestTOMLMistakesAreNamed(t *testing.T) {
	clitest.MustFail(t, exit.BadUsage, "config-backslash.toml:3: key", "config", "check", texts+"config-backslash.toml")
	clitest.MustFail(t, exit.BadUsage, "typographic quotation marks", "config", "check", texts+"config-quotes.toml")
	clitest.MustFail(t, exit.BadUsage, "backslash starts an escape", "config", "check", clitest.TextFile(t, `key = "C:\Users\a.key"`))
	var keys strings.Builder
	for i := range 20_000 {
		fmt.Fprintf(&keys, "key%d = 1\n", i)
	}
	many := clitest.TextFile(t, keys.String())
	clitest.MustFail(t, exit.BadUsage, "more than 1000 keys", "config", "check", many)
	clitest.MustFail(t, exit.Failed, "1: key0: there is no such field", "config", "check", "--genesis", many)
	for _, saved := range savedOnWindows(t, "# 创世文件\n"+readText(t, clitest.NewOffline(t).Genesis)) {
		clitest.MustFail(t, exit.Failed, "its exact bytes identify the network", "config", "check", "--genesis", clitest.TextFile(t, saved))
	}
}

func TestPassphraseFileWithBOM(t *testing.T) {
	longtest.Slow(t)
	typed, marked := readText(t, texts+"passphrase.txt"), readText(t, texts+"passphrase-bom.txt")
	o, dir := clitest.NewOffline(t), t.TempDir()
	opens := func(key, passphrase string) {
		t.Helper()
		clitest.MustRun(t, "keys", "prove", key, "--party", "p", "--genesis", o.Genesis, "--passphrase-file", clitest.TextFile(t, passphrase))
	}
	fresh := filepath.Join(dir, "fresh.key")
	clitest.MustRun(t, "keys", "new", fresh, "--passphrase-file", clitest.TextFile(t, marked), "--work-factor", "2")
	for _, passphrase := range append(savedOnWindows(t, typed), typed, marked, strings.TrimSpace(typed)+" \r\n") {
		opens(fresh, passphrase)
	}

	// Earlier releases encrypted with the file's own bytes.
	key, err := tx.GenerateKey(tx.Ed25519, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	for i, passphrase := range append(savedOnWindows(t, typed), marked) {
		old := filepath.Join(dir, fmt.Sprint(i, ".key"))
		if err := keyfile.Write(old, key, strings.TrimRight(passphrase, "\r\n"), keyfile.Options{WorkFactor: 2}); err != nil {
			t.Fatal(err)
		}
		opens(old, passphrase)
	}
}
