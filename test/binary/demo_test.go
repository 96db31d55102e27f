//go:build unix

package binary

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/pelletier/go-toml/v2"

	"carbonledger/cli/local"
	"carbonledger/test/process"
)

// smallScenario is another year than 2024, with other instruments and numbers.
func smallScenario(t *testing.T) string {
	t.Helper()
	file, err := filepath.Abs("../../cli/scenario/testdata/small.toml")
	if err != nil {
		t.Fatal(err)
	}
	return file
}

// longLease is the setting for validators that the program starts itself. With their own lease, a busy machine deposes
// one leader after the other.
var longLease = "CARBONLEDGER_LEASE=" + process.LongLease.String()

// playTimeout bounds a command that starts a cluster and plays a whole scenario. Patience is meant for one step.
const playTimeout = 5 * process.Patience

// player runs a demo, or a validator of one.
func player(t *testing.T) process.Runner {
	return process.Runner{T: t, Env: []string{longLease}, Timeout: playTimeout}
}

// TestDemoOfAnotherYear: a scenario file with other numbers plays, loses a site
// and no transaction, and passes its audit; a figure that does not come out is
// named.
func TestDemoOfAnotherYear(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "demo")
	r := player(t).Run("demo", "--scenario", smallScenario(t), "--seed", "5", "--data", dir, "--json").Want(0).JSON()
	for name, want := range map[string]any{
		"figures": 21.0, "figures_equal": 21.0, "transactions_lost": 0.0, "audit": "passed", "engine": "ledger",
		// 48 entities, of which one is not allocated twice. In 2030 all goes through the provinces.
		"issues": 95.0, "issues_to_provinces": 95.0, "days_reconciled": 39.0, "trades_not_settled": 0.0,
		"applications_on_behalf": 1.0, "forced_surrenders": 1.0, "ccer_cancellations": 0.0,
		"pledges": 1.0, "pledges_not_released": 0.0, "freezes": 1.0, "freezes_not_lifted": 0.0,
	} {
		if r[name] != want {
			t.Errorf("%s is %v, want %v", name, r[name], want)
		}
	}
	for _, name := range []string{"applications_approved", "prepared_and_approved"} {
		if n, _ := r[name].(float64); n < 1 {
			t.Errorf("%s is %v, want some", name, r[name])
		}
	}
	if r["site_lost"] == nil {
		t.Error("no site was lost")
	}
	if pids := process.In(t, dir); len(pids) > 0 {
		t.Errorf("processes %v are left behind", pids)
	}
	process.Run(t, "demo", "--engine", "both").Want(2, "use ledger or exchange")
	process.Run(t, "demo", "--data", dir).Want(2, dir+" is not empty")

	content, err := os.ReadFile(smallScenario(t))
	if err != nil {
		t.Fatal(err)
	}
	other := filepath.Join(t.TempDir(), "other.toml")
	write := func(from, to string) {
		if err := os.WriteFile(other, bytes.Replace(content, []byte(from), []byte(to), 1), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write(`trading_days = "39"`, `trading_days = "40"`)
	out := player(t).Run("demo", "--scenario", other, "--engine", "exchange").Want(1, "1 of 21 figures differ").Stdout
	for line := range strings.Lines(out) {
		if strings.Contains(line, "  trading days ") && !strings.HasSuffix(strings.TrimSpace(line), "no") {
			t.Errorf("the row that differs says %q", line)
		}
	}
	write(`volume_tonnes = "5.3e6"`, `volume_tonnes = "9.9e6"`)
	process.Run(t, "demo", "--scenario", other).Want(1, "cannot be played", "the year's volume")
	process.Run(t, "demo", "--scenario", filepath.Join(t.TempDir(), "none.toml")).Want(1, "none.toml")
}

// kept is a demo that stays.
type kept struct {
	*process.Process
	dir string
}

func awaitKeptDemo(t *testing.T) *kept {
	t.Helper()
	return keepDemo(t, "Bring a validator back", "--scenario", smallScenario(t))
}

// keepDemo starts a demo that stays, and waits until it prints a text.
func keepDemo(t *testing.T, text string, flags ...string) *kept {
	t.Helper()
	k := &kept{dir: filepath.Join(t.TempDir(), "demo")}
	t.Cleanup(func() {
		process.AwaitNone(t, k.dir) // its validators outlive it briefly
		logs, _ := filepath.Glob(filepath.Join(k.dir, "*.log"))
		for _, file := range logs {
			if log, err := os.ReadFile(file); err != nil || local.Crash(log) != "" {
				t.Errorf("%s has a panic or a race (%v):\n%s", file, err, local.Crash(log))
			}
		}
	})
	k.Process = player(t).Spawn("demo", append([]string{"demo", "--keep", "--data", k.dir}, flags...)...)
	k.AwaitLog(text)
	return k
}

// at runs a command of a visitor as a party.
func (k *kept) at(t *testing.T, party string, args ...string) process.Result {
	t.Helper()
	return process.Run(t, append(args, "--config", filepath.Join(k.dir, "visitor.toml"), "--party", party, "--key", filepath.Join(k.dir, "keys", party+".key"))...)
}

// cutFromPage clicks on the power of a city, which no page of another site can do.
func cutFromPage(t *testing.T, said string) {
	t.Helper()
	site := regexp.MustCompile(`watch it in a browser: (http://\S+)`).FindStringSubmatch(said)
	if site == nil {
		t.Fatalf("no site:\n%s", said)
	}
	click := func(host, from string) int {
		t.Helper()
		r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, site[1]+"cities/Beijing", http.NoBody)
		if err != nil {
			t.Fatal(err)
		}
		if host != "" {
			r.Host = host
		}
		r.Header.Set("Sec-Fetch-Site", from)
		out, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer out.Body.Close()
		return out.StatusCode
	}
	if a, b := click("", "cross-site"), click("evil.example:80", "same-origin"); a != http.StatusForbidden || b != http.StatusForbidden {
		t.Errorf("another site cuts the power: %d, %d", a, b)
	}
	for _, light := range []string{"✕", "●"} {
		if code := click("", "same-origin"); code != http.StatusOK {
			t.Fatalf("a click answers %d", code)
		}
		process.Await(t, "Beijing shows "+light, func() (bool, error) {
			out, err := http.Get(site[1] + "en/")
			if err != nil {
				return false, err
			}
			defer out.Body.Close()
			b, err := io.ReadAll(out.Body)
			if _, beijing, _ := strings.Cut(string(b), "<b>Beijing</b>"); err == nil && !strings.Contains(strings.SplitN(beijing, "</form>", 2)[0], light) {
				err = errors.New(beijing)
			}
			return err == nil, err
		})
	}
}

// TestDemoKept: the network that stays answers and takes transactions; when the
// leader's site is killed it goes on, and what was killed catches up; Ctrl-C
// ends everything.
func TestDemoKept(t *testing.T) {
	t.Parallel()
	k := awaitKeptDemo(t)
	k.at(t, "kee-01", "query", "holdings", "kee-01").Want(0, "CEA30")
	k.at(t, "kee-01", "query", "tape", "2031-03-20").Want(0, "CEA29") // only matching on the ledger fills the tape
	k.at(t, "north", "query", "applications", "kee-01").Want(0, "approved")
	k.wantFiles(t, "firms/kee-01/2030", "verification")
	k.wantMovements(t, "opening", "purchase", "allocation", "release", "surrender", "forced_surrender")
	said := k.Log()
	for line := range strings.Lines(said) {
		if strings.Contains(line, " audit http://") {
			// Another register could go on from here.
			register := filepath.Join(t.TempDir(), "register")
			process.Runner{T: t, Dir: k.dir}.Shell(strings.TrimSpace(line)+" --position "+register).Want(0, "passed", "SCRIPT CLOCK")
			process.Run(t, "opening", "check", register).Want(0, "as of     2032-01-01")
		}
	}
	cutFromPage(t, said)
	// Leadership may be returning to the primary site.
	leader := process.Await(t, "a leader while any site may fail", func() (string, error) {
		r := k.at(t, "auditor", "status", "--check")
		if err := r.Err(); err != nil {
			return "", err
		}
		return r.Field("leader"), nil
	})
	site, _, _ := strings.Cut(leader, "-")
	lost := process.In(t, filepath.Join(k.dir, "nodes", site+"-"))
	if len(lost) == 0 {
		t.Fatalf("no process of %s runs", site)
	}
	for _, pid := range lost {
		if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
			t.Fatal(err)
		}
	}
	receipt := k.at(t, "bank", "deposit", "--to", "kee-01", "--yuan", "1.00", "--cosign", filepath.Join(k.dir, "keys", "bank-2.key"), "--yes", "--json").Want(0).JSON()
	for i := range lost {
		name := site + "-" + strconv.Itoa(i+1)
		player(t).Spawn(name, "node", "--config", filepath.Join(k.dir, name+".toml"))
		api := configured(t, filepath.Join(k.dir, name+".toml"), "api-listen")
		process.Until(t, name+" catches up", func() error {
			return process.Run(t, "receipt", receipt["id"].(string), "--api", api, "--timeout", "1s").Err()
		})
	}
	k.Signal(syscall.SIGINT)
	k.AwaitExit().Want(0)
	for _, name := range []string{"wuhan-1", "shanghai-1", "beijing-1"} {
		if !strings.HasPrefix(name, site) && len(process.In(t, filepath.Join(k.dir, "nodes", name))) > 0 {
			t.Errorf("%s is left behind", name)
		}
	}
}

// configured is a value of a configuration file.
func configured(t *testing.T, path, name string) string {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]string{}
	if err := toml.Unmarshal(content, &all); err != nil {
		t.Fatal(err)
	}
	return all[name]
}

// TestDemoKilled: no signal that ends the parent leaves a child behind.
func TestDemoKilled(t *testing.T) {
	t.Parallel()
	for _, s := range []syscall.Signal{syscall.SIGKILL, syscall.SIGTERM} {
		k := awaitKeptDemo(t)
		if n := len(process.In(t, k.dir)); n != 7 {
			t.Errorf("%d processes run, want the demo, five validators and the document service", n)
		}
		k.Signal(s)
		k.AwaitExit()
		process.AwaitNone(t, k.dir)
	}
}
