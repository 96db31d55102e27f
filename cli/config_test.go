package cli_test

import (
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli"
	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/genesis"
	"carbonledger/internal/longtest"
	"carbonledger/internal/voterchain"
	"carbonledger/tx"
)

// effective runs config check and returns setting → value and source.
func effective(t *testing.T, args ...string) map[string][2]string {
	t.Helper()
	var said struct {
		Settings []struct{ Setting, Value, From string }
	}
	if err := json.Unmarshal([]byte(clitest.MustRun(t, append([]string{"config", "check", "--json"}, args...)...)), &said); err != nil {
		t.Fatal(err)
	}
	all := map[string][2]string{}
	for _, s := range said.Settings {
		all[s.Setting] = [2]string{s.Value, s.From}
	}
	return all
}

func TestConfigCheckListsTheVariablesOfANode(t *testing.T) {
	t.Setenv("CARBONLEDGER_LOG_LEVEL", "debug")
	t.Setenv("CARBONLEDGER_LOG_FORMAT", "json")
	got := effective(t, clitest.TextFile(t, "log-level = 'warn'\n"))
	for name, value := range map[string]string{"log-level": "debug", "log-format": "json"} {
		if want := [2]string{value, "environment"}; got[name] != want {
			t.Errorf("%s is %q, want %q", name, got[name], want)
		}
	}
}

func TestFlagBeforeEnvironmentBeforeFile(t *testing.T) {
	net := filepath.Join(t.TempDir(), "net")
	clitest.MustRun(t, "init", "--all", "1", "--dir", net)
	data, document := filepath.Join(net, "nodes", "wuhan-1"), filepath.Join(net, "genesis.toml")
	file := clitest.TextFile(t, "party = 'from-file'\ntimeout = '5s'\nca = 'file.pem'\napi = ['a:1', 'b:2']\ndata = '"+data+"'\ngenesis = '"+document+"'\nfrom = 2024-01-02\n")
	t.Setenv("CARBONLEDGER_PARTY", "from-environment")
	t.Setenv("CARBONLEDGER_CA", "environment.pem")
	got := effective(t, file, "--ca", "flag.pem")
	for name, want := range map[string][2]string{
		"ca": {"flag.pem", "flag"}, "party": {"from-environment", "environment"}, "timeout": {"5s", "file"}, "api": {"a:1,b:2", "file"},
		"key": {"", "default"}, "tls": {"false", "default"}, "data": {data, "file"}, "from": {"2024-01-02", "file"},
	} {
		if got[name] != want {
			t.Errorf("%s is %v, want %v", name, got[name], want)
		}
	}
}

func TestConfigurationFileIsFound(t *testing.T) {
	t.Chdir(t.TempDir())
	if got := effective(t); got["party"][1] != "default" {
		t.Errorf("without a file the party is %v", got["party"])
	}
	if err := os.WriteFile(cli.DefaultConfig, []byte("party = 'here'"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := effective(t); got["party"] != [2]string{"here", "file"} {
		t.Errorf("the party is %v", got["party"])
	}
	t.Setenv(cli.ConfigVariable, clitest.TextFile(t, "party = 'named'"))
	if got := effective(t); got["party"] != [2]string{"named", "file"} {
		t.Errorf("the party is %v", got["party"])
	}
	if got := effective(t, "--config", clitest.TextFile(t, "party = 'flag'")); got["party"] != [2]string{"flag", "file"} {
		t.Errorf("the party is %v", got["party"])
	}
	t.Setenv(cli.ConfigVariable, filepath.Join(t.TempDir(), "none.toml"))
	clitest.MustFail(t, exit.BadUsage, "no such file", "version")
}

func TestConfigurationRefuses(t *testing.T) {
	for content, want := range map[string]string{
		"party = 'a'\n\npatry = 'b'\n":          ":3: patry: there is no flag of this name: did you mean party?",
		"min_free_disk = '1GB'\n":               "did you mean min-free-disk?",
		"party = 'a\n":                          ":1:",
		"[node]\ndata = 'x'\n":                  ":1: node: there is no flag of this name",
		"config = 'other.toml'\n":               ":1: config: there is no flag of this name",
		"timeout = 1.5\n":                       ":1: timeout: use a string",
		"timeout = 'soon'\n":                    ":1: ",
		"# c\njson = 'perhaps'\n":               ":2: ",
		"party = ['a', 'b']\n":                  ":1: party: takes one value",
		"api = [['a'], ['b']]\n":                ":1: api: use a list of strings",
		"party = 'a'\nparty = 'b'\n":            ":2",
		"tonnes = 'many'\n":                     ":1: ",
		"nonsense = 1\nparty = 'a'\nmore = 2\n": ":3: more: there is no flag",
	} {
		file := clitest.TextFile(t, content)
		r := clitest.Run("config", "check", file)
		if r.Code != exit.BadUsage || !strings.Contains(r.Err, file+want) && !strings.Contains(r.Err, want) {
			t.Errorf("%q: exit code %d, message %q; want %q", content, r.Code, r.Err, want)
		}
	}
	t.Setenv("CARBONLEDGER_TIMEOUT", "soon")
	clitest.MustFail(t, exit.BadUsage, "CARBONLEDGER_TIMEOUT", "version")
}

// TestConfigCheckReadsTheGenesisDocument that the file names.
func TestConfigCheckReadsTheGenesisDocument(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "net")
	clitest.MustRun(t, "init", "--all", "1", "--dir", dir)
	file := clitest.TextFile(t, "genesis = '"+filepath.Join(dir, "genesis.toml")+"'\n")
	if out := clitest.MustRun(t, "config", "check", file); !strings.Contains(out, "genesis hash") || !strings.Contains(out, "validators") {
		t.Errorf("config check prints\n%s", out)
	}
	bad := clitest.TextFile(t, "chain_id = 'x'\nclock = 'sun'\n")
	clitest.MustFail(t, exit.Failed, ":1: protocol_version", "config", "check", "--genesis", bad)
	clitest.MustFail(t, exit.Failed, ":1: protocol_version", "config", "check", clitest.TextFile(t, "genesis = '"+bad+"'\n"))
	clitest.MustFail(t, exit.Failed, "no such file", "config", "check", "--genesis", filepath.Join(dir, "none"))
}

// TestConfigCheckFindsWhatKeepsANodeFromStarting, and "node" refuses the same
// settings as wrong usage.
func TestConfigCheckFindsWhatKeepsANodeFromStarting(t *testing.T) {
	longtest.Slow(t)
	net := filepath.Join(t.TempDir(), "net")
	clitest.MustRun(t, "init", "--all", "1", "--dir", net)
	good := "data = '" + filepath.Join(net, "nodes", "wuhan-1") + "'\ngenesis = '" + filepath.Join(net, "genesis.toml") + "'\n"
	clitest.MustRun(t, "config", "check", clitest.TextFile(t, good))
	clitest.MustRun(t, "config", "check", clitest.TextFile(t, "profile = 'loopback'\n"))
	clitest.MustRun(t, "config", "check", clitest.TextFile(t, good+"api-listen = '0.0.0.0:7999'\nmetrics-listen = '0.0.0.0:7998'\n"))
	clitest.MustRun(t, "config", "check", clitest.TextFile(t, good+"p2p-listen = ['/ip4/0.0.0.0/tcp/7001', '/ip6/::/tcp/7001']\n"))
	clitest.MustRun(t, "config", "check",
		clitest.TextFile(t, good+"p2p-listen = ['/ip4/127.0.0.1/tcp/0', '/ip6zone/lo/ip6/::1/tcp/7001/']\n"))
	for settings, want := range map[string]string{
		"profile = 'wam'":                                            "use wan or loopback",
		"api-listen = 'nonsense'":                                    "--api-listen",
		"metrics-listen = '1:2:3'":                                   "--metrics-listen",
		"metrics-listen = '127.0.0.1:port'":                          "--metrics-listen",
		"archive = 'http://192.0.2.1'\narchive-token-file = 'token'": "unencrypted",
		"tls-cert = 'cert.pem'":                                      "belong together",
		"backup = 'https://192.0.2.1/backup'":                        "neither a directory nor a bucket",
		"log-level = 'loud'":                                         "use debug, info, warn or error",
		"log-format = 'xml'":                                         "use text or json",
		"min-free-disk = 'much'":                                     "min-free-disk",
	} {
		file := clitest.TextFile(t, good+settings+"\n")
		clitest.MustFail(t, exit.BadUsage, want, "config", "check", file)
		clitest.MustFail(t, exit.BadUsage, want, "config", "check", clitest.TextFile(t, settings+"\n"))
		clitest.MustFail(t, exit.BadUsage, want, "node", "--config", file)
	}
	for settings, want := range map[string]string{
		good + "p2p-listen = '127.0.0.1:7001'":                    "write it like /ip4/",
		good + "p2p-listen = '/ip4/127.0.0.1/udp/7001'":           "only TCP",
		good + "p2p-listen = '/ip6/::ffff:127.0.0.1/tcp/7001'":    "no suitable address",
		good + "drill-bug = true":                                 "needs a practice network",
		good + "introduce = '/none.introduction'":                 "/none.introduction",
		"data = '/nonexistent'":                                   "/nonexistent is not a validator's data directory",
		"data = '" + filepath.Join(net, "nodes", "wuhan-1") + "'": "genesis.toml: no such file",
		good + "tls-cert = '/none.pem'\ntls-key = '/none.pem'\n":  "/none.pem",
	} {
		clitest.MustFail(t, exit.Failed, want, "config", "check", clitest.TextFile(t, settings+"\n"))
	}
	if r := clitest.Run("config", "check", clitest.TextFile(t, "profile = 'wan'\n")); !strings.Contains(r.Err, "no data directory") {
		t.Errorf("without a data directory, the check says: %s", r.Err)
	}
	for _, name := range []string{"CARBONLEDGER_LOG_LEVEL", "CARBONLEDGER_LOG_FORMAT", "CARBONLEDGER_MAX_RAFT_LOG"} {
		t.Run(name, func(t *testing.T) {
			t.Setenv(name, "wrong")
			clitest.MustFail(t, exit.BadUsage, name, "config", "check", clitest.TextFile(t, good))
		})
	}
	t.Setenv("CARBONLEDGER_PROFILE", "moon")
	clitest.MustFail(t, exit.BadUsage, "use wan or loopback", "config", "check")
}

// A wrong passphrase-file gets only a warning, because the systemd unit overrides the setting.
func TestConfigCheckWarnsOfAnUnusablePassphraseFile(t *testing.T) {
	net := filepath.Join(t.TempDir(), "net")
	passphrase := clitest.TextFile(t, "right and long\n")
	clitest.MustRun(t, "init", "--all", "1", "--dir", net)
	data, _ := clitest.InitNode(t, "beijing-2", "beijing")
	settings := "data = '" + data + "'\ngenesis = '" + filepath.Join(net, "genesis.toml") + "'\n"
	for file, warns := range map[string]bool{passphrase: false, "/none.passphrase": true, clitest.TextFile(t, ""): true} {
		r := clitest.Run("config", "check", clitest.TextFile(t, settings+"passphrase-file = '"+file+"'\n"))
		if r.Code != exit.Done || strings.Contains(r.Err, "warning: passphrase-file") != warns {
			t.Errorf("%s: want a warning: %t; exit code %d: %s", file, warns, r.Code, r.Err)
		}
	}
}

// introducedNode is the only validator of a network. Its configuration names an introduction.
type introducedNode struct {
	data, config, introduction string
	founding                   tx.Founding
}

func newIntroducedNode(t *testing.T, hasLog bool) introducedNode {
	t.Helper()
	net := filepath.Join(t.TempDir(), "net")
	clitest.MustRun(t, "init", "--all", "1", "--dir", net)
	text, err := os.ReadFile(filepath.Join(net, "genesis.toml"))
	if err != nil {
		t.Fatal(err)
	}
	if !hasLog {
		text = regexp.MustCompile(`(?m)^\[log\]\n(.+\n)*`).ReplaceAll(text, nil)
	}
	document := clitest.TextFile(t, string(text))
	d, err := genesis.Read(document)
	if err != nil {
		t.Fatal(err)
	}
	n := introducedNode{
		data:         filepath.Join(net, "nodes", "wuhan-1"),
		introduction: filepath.Join(net, "introduction.toml"),
		founding:     d.Founding(),
	}
	n.config = clitest.TextFile(t, "data = '"+n.data+"'\ngenesis = '"+document+"'\nintroduce = '"+n.introduction+"'\n")
	return n
}

// introduce writes an unsigned introduction of the first validators.
func (n introducedNode) introduce(t *testing.T, network tx.Domain) {
	t.Helper()
	introduction := genesis.NewIntroduction(network)
	introduction.Add(n.founding.Validators)
	if err := introduction.Write(n.introduction); err != nil {
		t.Fatal(err)
	}
}

func TestConfigCheckVerifiesTheIntroduction(t *testing.T) {
	n := newIntroducedNode(t, true)
	n.introduce(t, tx.Domain{1})
	clitest.MustFail(t, exit.Failed, "use that of this network", "config", "check", n.config)
	clitest.MustFail(t, exit.Failed, "/none.introduction", "config", "check", n.config, "--introduce", "/none.introduction")
	n.introduce(t, n.founding.Hash)
	clitest.MustFail(t, exit.Failed, "signed by 0 of the 1", "config", "check", n.config)
}

// The voters of genesis no longer count once the data directory knows others, with or without a log.
func TestConfigCheckRefusesAnOutdatedIntroduction(t *testing.T) {
	for _, hasLog := range []bool{true, false} {
		n := newIntroducedNode(t, hasLog)
		n.introduce(t, n.founding.Hash)
		clitest.MustRun(t, "introduction", "sign", n.introduction, "--data", n.data, "--yes")
		if r := clitest.Run("config", "check", n.config); r.Code != exit.Done || !strings.Contains(r.Err, "validators.json") {
			t.Errorf("the check should pass and say which voters it used; exit code %d: %s", r.Code, r.Err)
		}

		first := voterchain.Beginning(&n.founding, nil)
		later := first
		later.Height, later.Size, later.Validators = 5, 6, newIntroducedNode(t, hasLog).founding.Validators
		origin := cmp.Or(n.founding.LogOrigin, n.founding.Hash.String())
		roster, err := json.Marshal(voterchain.NewRoster(origin, []voterchain.Period{first, later}))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(n.data, "validators.json"), roster, 0o600); err != nil {
			t.Fatal(err)
		}
		clitest.MustFail(t, exit.Failed, "signed by 0 of the 1", "config", "check", n.config)
	}
}

// TestConfigCheckDoubtsAStartFarFromNow where time comes from the wall.
func TestConfigCheckDoubtsAStartFarFromNow(t *testing.T) {
	check := func(flags ...string) string {
		dir := filepath.Join(t.TempDir(), "net")
		clitest.MustRun(t, append([]string{"init", "--all", "1", "--dir", dir}, flags...)...)
		r := clitest.Run("config", "check", "--genesis", filepath.Join(dir, "genesis.toml"))
		if r.Code != exit.Done {
			t.Errorf("exit code %d: %s", r.Code, r.Err)
		}
		return r.Err
	}
	const start = "2024-01-01T00:00:00+08:00"
	if said := check("--start", start); !strings.Contains(said, "more than a day from now") {
		t.Errorf("of %s it says %q", start, said)
	}
	for _, flags := range [][]string{nil, {"--start", start, "--clock", "script"}} {
		if said := check(flags...); said != "" {
			t.Errorf("with %q it says %q", flags, said)
		}
	}
}

// TestAFlagOfTheSameNameIsNotSet: init genesis has a --party of another kind,
// which the party that asks must not fill in.
func TestAFlagOfTheSameNameIsNotSet(t *testing.T) {
	t.Setenv("CARBONLEDGER_PARTY", "registry")
	_, line := clitest.InitNode(t, "wuhan-1", "Wuhan")
	r := clitest.Run("init", "genesis", strings.TrimSpace(line), "--chain-id", "x", "--out", filepath.Join(t.TempDir(), "genesis.toml"))
	if strings.Contains(r.Err, "--party \"registry\"") {
		t.Errorf("the party of the environment became a party of the document: %s", r.Err)
	}
}

func TestConfigCheckKnowsTheDocumentService(t *testing.T) {
	longtest.Slow(t)
	net := filepath.Join(t.TempDir(), "net")
	clitest.MustRun(t, "init", "--all", "1", "--dir", net)
	if got := effective(t, filepath.Join(net, "documents.toml")); got["documents"][0] != "http://"+got["listen"][0] {
		t.Errorf("clients use %v, and the service listens on %v", got["documents"], got["listen"])
	}
	const identity, bucket = "party = 'auditor'\nkey = 'a.key'\n", "s3://127.0.0.1:9/documents?region=r"
	const good = identity + "data = 'documents'\n"
	file := clitest.TextFile(t, good+"store = 'files'\nmirror = '"+bucket+"'\nquota = '1GiB'\n")
	if got := effective(t, file); got["store"][0] != filepath.Join(filepath.Dir(file), "files") || got["mirror"][0] != bucket {
		t.Errorf("the stores are %v and %v", got["store"], got["mirror"])
	}
	validator := "data = '" + filepath.Join(net, "nodes", "wuhan-1") + "'\ngenesis = '" + filepath.Join(net, "genesis.toml") + "'\n"
	clitest.MustRun(t, "config", "check", clitest.TextFile(t, validator+"listen = '0.0.0.0:8080'\n")) // with the public site
	for settings, want := range map[string]string{
		good + "listen = '0.0.0.0:7095'":         "--tls-cert",
		good + "min-copies = 2":                  "--mirror",
		good + "max-file = 200":                  "with a unit",
		good + "withhold = ['abc']":              "not a SHA-256",
		good + "store = 'a'\nmirror = './a'":     "the store itself",
		good + "store = 'a'\ntls-cert = 'a.pem'": "tls-key",
		identity + validator + "store = 'a'":     "a validator's directory",
	} {
		clitest.MustFail(t, exit.BadUsage, want, "config", "check", clitest.TextFile(t, settings+"\n"))
	}
	clitest.MustFail(t, exit.Failed, "none.pem", "config", "check",
		clitest.TextFile(t, good+"store = 'a'\ntls-cert = 'none.pem'\ntls-key = 'none.key'\n"))
	t.Setenv("CARBONLEDGER_MIN_COPIES", "3")
	clitest.MustFail(t, exit.BadUsage, "--min-copies 3", "config", "check", file)
}
