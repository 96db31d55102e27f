package cli_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/parse"
	"carbonledger/genesis"
	"carbonledger/internal/longtest"
	"carbonledger/internal/rolename"
	"carbonledger/internal/testdata/virtualtime"
	"carbonledger/tx"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// libraryWords matches the usage errors of cobra, pflag and the parsers below them.
var libraryWords = regexp.MustCompile(`arg\(s\)|flag\(s\)|unknown command|unknown flag:|unknown shorthand|Unknown help|` +
	`invalid argument|needs an argument|bad flag syntax|flags in the group|strconv\.|encoding/hex|parse error on line`)

// mistakes returns arguments that are refused before the command starts.
func mistakes(cmd *cobra.Command) [][]string {
	all := [][]string{{"--bogus"}, {"--timeout"}}
	var accepted []string
	for count := range 5 {
		args := slices.Repeat([]string{"x"}, count)
		switch {
		case cmd.ValidateArgs(args) != nil:
			all = append(all, args)
		case accepted == nil:
			accepted = args
		}
	}
	if cmd.ValidateRequiredFlags() != nil || cmd.ValidateFlagGroups() != nil {
		all = append(all, accepted)
	}
	tried := map[string]bool{}
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if kind := f.Value.Type(); !tried[kind] && f.Value.Set(`x"x`) != nil {
			tried[kind] = true
			all = append(all, []string{"--" + f.Name + `=x"x`})
		}
	})
	return all
}

func TestNoUsageErrorIsInTheLibrarysWords(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for path, cmd := range listedCommands() {
		for _, args := range mistakes(cmd) {
			line := append(strings.Fields(path), args...)
			r := clitest.Run(line...)
			if r.Code != exit.BadUsage || libraryWords.MatchString(r.Err) || !strings.Contains(r.Err, cmd.CommandPath()+" --help") {
				t.Errorf("%q: exit code %d: %s", line, r.Code, r.Err)
			}
		}
	}
}

func TestUsageErrorsNameTheRemedy(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"keys new":            "keys new needs the argument FILE\nUsage: carbonledger keys new FILE [flags]\n",
		"order place CEA23":   "order place needs the arguments buy|sell TONNES\n",
		"receipt get":         "receipt get needs the argument ID|FILE\n",
		"keys new a b":        `keys new does not expect the argument "b"`,
		"completion bash x":   `completion bash does not expect the argument "x"`,
		"completion bsh":      `did you mean "completion bash"`,
		"completoin bash":     `did you mean "completion"`,
		"help completion bsh": `did you mean "completion bash"`,
		"hlep":                `did you mean "help"`,
		"issue":               "issue is missing required flags:\n      --document string ",
		"surender":            `there is no command "surender": did you mean "surrender"?`,
		"query holding":       `query has no command "holding": did you mean "query holdings"`,
		"query holding --csv": `did you mean "query holdings"`,
		"help query holding":  `did you mean "query holdings"`,
		"help surender":       `did you mean "surrender"`,
		"query surrender":     `did you mean "query `,
		"order cancel":        "order has no command \"cancel\"\nCommands:",
		"config check --api http://127.0.0.1:7091": "--api takes the gRPC HOST:PORT",
		"key new":                    `did you mean "keys new"`,
		"holdings":                   `"query holdings"`,
		"init gensis":                `did you mean "init genesis"`,
		"receipt verfy file":         `did you mean "receipt verify"`,
		"emission finding rase":      `did you mean "emission finding raise"`,
		"keys zzz":                   "keys has no command \"zzz\"\nCommands:\n  convert ",
		"init":                       "init needs --all N or a command: address, ",
		"surrender --tons 4":         "unknown flag --tons: did you mean --tonnes?",
		"surrender -party a":         "unknown flag -party: did you mean --party?",
		"account open --province a":  "did you mean --region?",
		"obligation set --company a": "did you mean --entity?",
		"status ---check":            "unknown flag ---check: did you mean --check?",
		"--verison":                  "did you mean --version?",
		"status --watch --check":     "--check and --watch cannot be combined",
		"web --tls-cert a":           "give --tls-cert and --tls-key together",
		"ccer compute CCER-01-002":   "give --table or --value",
		`status --api a"b`:           "must be a comma-separated list",
		"status --timeout":           "--timeout needs a value",
		"status --timeout soon":      `--timeout "soon": must be a duration`,
		"query parties --role boss":  `"boss" is not a role: use ministry, province,`,

		"query instruments --api http://127.0.0.1:7091": "--api takes the gRPC HOST:PORT",
		"status --api 7071":                             "--api takes the gRPC HOST:PORT",
	} {
		clitest.MustFail(t, exit.BadUsage, want, strings.Fields(line)...)
	}
	if r := clitest.Run("query", "holding", "--help"); r.Code != exit.Done || !strings.Contains(r.Err, `"query holdings"`) {
		t.Errorf("help for a misspelt command: exit code %d: %s", r.Code, r.Err)
	}
	if page := clitest.MustRun(t, "completion"); !strings.Contains(page, "powershell") {
		t.Errorf("completion without a shell does not list them: %s", page)
	}
}

func TestBadValueInTheEnvironment(t *testing.T) {
	t.Setenv("CARBONLEDGER_TIMEOUT", "soon")
	clitest.MustFail(t, exit.BadUsage, `CARBONLEDGER_TIMEOUT: --timeout "soon": must be a duration`, "status")
}

func TestVersionFlag(t *testing.T) {
	t.Parallel()
	for _, more := range [][]string{nil, {"--json"}} {
		want := clitest.MustRun(t, append([]string{"version"}, more...)...)
		if got := clitest.MustRun(t, append(more, "--version")...); got != want {
			t.Errorf("--version prints %q, want %q", got, want)
		}
	}
}

func TestWrongPortIsExplained(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for _, http2 := range []bool{false, true} {
		server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, `{"message":"not \"gRPC\""}`, http.StatusUnsupportedMediaType)
		}))
		server.Config.Protocols = new(http.Protocols)
		server.Config.Protocols.SetHTTP1(true)
		server.Config.Protocols.SetUnencryptedHTTP2(http2)
		server.Start()
		defer server.Close()
		for _, command := range []string{"query instruments", "status"} {
			r := clitest.Run(append(strings.Fields(command), "--api", server.Listener.Addr().String())...)
			said := r.Out + r.Err
			if r.Code != exit.Failed || !strings.Contains(said, "--api takes the gRPC HOST:PORT") || strings.Contains(said, `\"`) {
				t.Errorf("%s, HTTP/2 %t: exit code %d: %s", command, http2, r.Code, said)
			}
		}
	}
	clitest.MustFail(t, exit.Failed, "not reachable: connection refused\nCheck that the node runs",
		"query", "instruments", "--api", "127.0.0.1:1")
	r := clitest.Run("status", "--api", "127.0.0.1:1,http://127.0.0.1:1")
	if !strings.Contains(r.Out, "http://127.0.0.1:1: this is a URL") {
		t.Errorf("a URL in a list: %+v", r)
	}
}

func TestBadAddressInAListGetsAWarning(t *testing.T) {
	t.Parallel()
	for _, bad := range []string{
		"http://127.0.0.1:7091", " 127.0.0.1:7072", "7072", "", "wuhan-2=7072", "a:7072;b:7073", "a:7072，b:7073",
		"a:7072;wuhan-3=b:7073",
	} {
		r := clitest.Run("config", "check", "--api", "127.0.0.1:7071,"+bad)
		if r.Code != exit.Done || !strings.Contains(r.Err, fmt.Sprintf("warning: --api has %q (from the flag)", bad)) {
			t.Errorf("%q: exit code %d: %s", bad, r.Code, r.Err)
		}
	}
	const valid = "[::1]:7071,node 1=10.0.0.1:7071,ledger.example"
	if r := clitest.Run("config", "check", "--api", valid); r.Err != "" || !strings.Contains(r.Out, valid) {
		t.Errorf("valid addresses: %+v", r)
	}
	clitest.MustFail(t, exit.BadUsage, "with an ASCII comma", "config", "check", "--api", "a:7072，b:7073")
}

func TestTakingOnAClosedDayNamesTheNextStep(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	m.fails("entity-2", "order take CEA23 buy 10 --up-to 80.00 --day 2024-01-06", exit.Failed, `"query books"`)
}

func TestRolesByTheManualsWords(t *testing.T) {
	t.Parallel()
	virtualtime.Test(t, func(t *testing.T) {
		for word, want := range map[string]tx.Role{
			"company": tx.KeyEmittingEntity, "entity": tx.KeyEmittingEntity, "Province": tx.RegionDepartment,
			"verification body": tx.VerificationBody, "verification-body": tx.VerificationBody, "结算银行": tx.SettlementBank,
		} {
			if got, err := parse.Role(word); got != want {
				t.Errorf("%s is read as %v, %v", word, got, err)
			}
		}
		for want := range rolename.Of {
			got, err := parse.Role(genesis.RoleName(want))
			if got != want {
				t.Errorf("the genesis document's name of %v is read as %v, %v", want, got, err)
			}
		}
		for _, word := range strings.Split(strings.Replace(parse.Roles, " or ", ", ", 1), ", ") {
			clitest.MustFail(t, exit.Failed, "not reachable", "query", "parties", "--role", word, "--api", "127.0.0.1:1")
		}
	})
}
