package cli_test

import (
	"encoding/csv"
	"encoding/json"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli"
	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"

	"github.com/spf13/cobra"
)

// These tests compare whole outputs of cli.Run, which is all that the program's main function calls.

const byteOrderMark = "\xef\xbb\xbf"

// csvCommands returns all commands at or below cmd that have --csv.
func csvCommands(cmd *cobra.Command) (all []*cobra.Command) {
	if cmd.Flag("csv") != nil {
		all = append(all, cmd)
	}
	for _, child := range cmd.Commands() {
		all = append(all, csvCommands(child)...)
	}
	return all
}

// exampleLine returns a command line with a value for each required argument and flag.
func exampleLine(t *testing.T, cmd *cobra.Command, values map[string]string) []string {
	t.Helper()
	line := strings.Fields(cmd.CommandPath())[1:]
	for _, name := range strings.Fields(cmd.Use)[1:] {
		if strings.HasPrefix(name, "[") {
			continue
		}
		if values[name] == "" {
			t.Fatalf("no example for the argument %s: add one to this test", name)
		}
		line = append(line, values[name])
	}
	for name, value := range values {
		if f := cmd.Flag(strings.ToLower(name)); f != nil && f.Annotations[cobra.BashCompOneRequiredFlag] != nil {
			line = append(line, "--"+f.Name, value)
		}
	}
	return line
}

func TestEveryCSVCommand(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	s := clitest.Traded(t)
	edition := filepath.Join(t.TempDir(), "edition")
	clitest.MustRun(t, "emission", "edition", "export", edition)
	s.Does("ministry", "emission", "edition", "publish", "--year", "2025", "--document", "E-1")
	s.Does("region", "emission", "enrol", "entity-1", "--year", "2025", "--document", "L-1")
	values := map[string]string{
		"YEAR": "2025", "DAY": "2024-01-02", "INSTRUMENT": "CEA22", "COMPANY": "entity-1", "EDITION": edition, "PROJECT": "000001",
	}
	// Each line has a command, a colon, and the header that release e3f1a5c printed for it.
	released := map[string]string{}
	for line := range strings.Lines(readText(t, "testdata/csv-headers-e3f1a5c.txt")) {
		command, header, _ := strings.Cut(strings.TrimSpace(line), ": ")
		released[command] = header
	}
	columnName := regexp.MustCompile(`^[a-z][a-z0-9_]*$`)
	for _, cmd := range csvCommands(cli.Commands()) {
		name := strings.TrimPrefix(cmd.CommandPath(), "carbonledger ")
		oldHeader := released[name]
		delete(released, name)
		t.Run(name, func(t *testing.T) {
			line := slices.Clip(s.As("auditor", exampleLine(t, cmd, values)...))
			out := clitest.MustRun(t, append(line, "--csv")...)
			rows, err := csv.NewReader(strings.NewReader(out)).ReadAll()
			if err != nil || len(rows) == 0 || strings.Contains(out, "\r") || !strings.HasSuffix(out, "\n") {
				t.Fatalf("--csv prints %q: %v", out, err)
			}
			if slices.ContainsFunc(rows[0], func(column string) bool { return !columnName.MatchString(column) }) {
				t.Errorf("the header is %q", rows[0])
			}
			if header := strings.Join(rows[0], ","); oldHeader != "" && !strings.HasPrefix(header+",", oldHeader+",") {
				t.Errorf("the header is %q, want it to begin with %q", header, oldHeader)
			}
			if marked := clitest.MustRun(t, append(line, "--csv", "--bom")...); marked != byteOrderMark+out {
				t.Errorf("--csv --bom prints %q, want a byte order mark and %q", marked, out)
			}
			if asJSON := clitest.MustRun(t, append(line, "--json")...); !json.Valid([]byte(asJSON)) {
				t.Errorf("--json prints %q", asJSON)
			}
			clitest.MustFail(t, exit.BadUsage, "add --csv", append(line, "--bom")...)
			clitest.MustFail(t, exit.BadUsage, "--json or --csv", append(line, "--csv", "--json")...)
		})
	}
	for name := range released {
		t.Errorf("%s has lost --csv", name)
	}
}

func TestCSVCells(t *testing.T) {
	t.Parallel()
	s := clitest.NewSolo(t)
	for batch, project := range map[string]string{"A": "914200000000000030", "B": `青岚, "一期"`, "C": "=1+1", "D": "'x"} {
		s.Does("ccer-registry", "ccer", "register", batch, "--project", project, "--to", "entity-1", "--tonnes", "1,200", "--document", "R-"+batch)
	}
	// Release e3f1a5c printed the same bytes, without the last column.
	const want = `batch,project,tonnes,cancelled,document,old,origin
A,914200000000000030,1200,0,R-A,false,typed
B,"青岚, ""一期""",1200,0,R-B,false,typed
C,'=1+1,1200,0,R-C,false,typed
D,''x,1200,0,R-D,false,typed
`
	if got := clitest.MustRun(t, s.As("auditor", "query", "reductions", "--csv")...); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// TestPrintedFiles checks that redirecting standard output gives the same file as --out.
func TestPrintedFiles(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	s := clitest.Traded(t)
	deposit := s.Signs("bank", "deposit", "--to", "entity-1", "--yuan", "3")
	clitest.MustRun(t, "submit", deposit, "--api", s.Address)
	for _, words := range [][]string{
		{"receipt", "get", deposit},
		{"prove", "holding", "entity-1", "CEA22", "--at", "2024-01-02"},
		{"statement", "entity-1", "--to", "2024-01-02"},
	} {
		line, file := s.As("auditor", words...), filepath.Join(t.TempDir(), "file")
		printed := clitest.MustRun(t, line...)
		clitest.MustRun(t, append(line, "--out", file)...)
		if written := readText(t, file); printed != written {
			t.Errorf("%v prints\n%s\nbut writes\n%s", words, printed, written)
		}
	}
}

// TestUnitRefusesEscapedNames checks that no unit is printed whose paths would be changed on their way to standard output.
func TestUnitRefusesEscapedNames(t *testing.T) {
	t.Parallel()
	config := filepath.Join(clitest.NewOffline(t).Dir, "wuhan-1.toml")
	if runtime.GOOS != "windows" {
		if unit := clitest.MustRun(t, "config", "unit", config, "--program", "/opt/碳/carbonledger"); !strings.Contains(unit, "=/opt/碳/carbonledger ") {
			t.Errorf("the unit lacks its program:\n%s", unit)
		}
	}
	for _, name := range []string{"a\u200bb", "a\rb", "\xcc\xbc\xff"} {
		clitest.MustFail(t, exit.BadUsage, "a unit cannot name", "config", "unit", config, "--program", "/opt/"+name)
	}
}
