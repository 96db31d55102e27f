//go:build unix

package binary

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"carbonledger/test/process"

	"github.com/pelletier/go-toml/v2"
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

// TestDemoOfAnotherYear: a scenario file with other numbers plays, loses a site
// and no transaction, and passes its audit; a figure that does not come out is
// named.
func TestDemoOfAnotherYear(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "demo")
	r := command(t, "demo", "--scenario", smallScenario(t), "--seed", "5", "--data", dir, "--json").want(t, 0).parsed(t)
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
	command(t, "demo", "--engine", "both").want(t, 2, "use ledger or exchange")
	command(t, "demo", "--data", dir).want(t, 2, dir+" is not empty")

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
	out := command(t, "demo", "--scenario", other, "--engine", "exchange").want(t, 1, "1 of 21 figures differ").out
	for line := range strings.Lines(out) {
		if strings.Contains(line, "  trading days ") && !strings.HasSuffix(strings.TrimSpace(line), "no") {
			t.Errorf("the row that differs says %q", line)
		}
	}
	write(`volume_tonnes = "5.3e6"`, `volume_tonnes = "9.9e6"`)
	command(t, "demo", "--scenario", other).want(t, 1, "cannot be played", "the year's volume")
	command(t, "demo", "--scenario", filepath.Join(t.TempDir(), "none.toml")).want(t, 1, "none.toml")
}

// kept is a demo that stays.
type kept struct {
	dir     string
	process *exec.Cmd
	out     *os.File
}

func awaitKeptDemo(t *testing.T) *kept {
	t.Helper()
	k := &kept{dir: filepath.Join(t.TempDir(), "demo")}
	var err error
	if k.out, err = os.Create(filepath.Join(t.TempDir(), "out")); err != nil {
		t.Fatal(err)
	}
	k.process = exec.Command(program, "demo", "--keep", "--scenario", smallScenario(t), "--data", k.dir)
	k.process.Stdout, k.process.Stderr = k.out, k.out
	if err := k.process.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = k.process.Process.Kill()
		_ = k.process.Wait()
		_ = k.out.Close()
	})
	process.Await(t, "the demo stays", func() (string, error) {
		said, err := os.ReadFile(k.out.Name())
		if err == nil && !strings.Contains(string(said), "Bring a validator back") {
			err = errors.New(string(said))
		}
		return string(said), err
	})
	return k
}

// at runs a command of a visitor as a party.
func (k *kept) at(t *testing.T, party string, args ...string) result {
	t.Helper()
	return command(t, append(args, "--config", filepath.Join(k.dir, "visitor.toml"), "--party", party, "--key", filepath.Join(k.dir, "keys", party+".key"))...)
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
	k.at(t, "kee-01", "query", "holdings", "kee-01").want(t, 0, "CEA30")
	k.at(t, "kee-01", "query", "tape", "2031-03-20").want(t, 0, "CEA29") // only matching on the ledger fills the tape
	k.at(t, "north", "query", "applications", "kee-01").want(t, 0, "approved")
	said, err := os.ReadFile(k.out.Name())
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(said)) {
		if strings.Contains(line, " audit http://") {
			// Another register could go on from here.
			register := filepath.Join(t.TempDir(), "register")
			shell(t, k.dir, strings.TrimSpace(line)+" --position "+register).want(t, 0, "passed", "SCRIPT CLOCK")
			command(t, "opening", "check", register).want(t, 0, "as of     2032-01-01")
		}
	}
	cutFromPage(t, string(said))
	leader := k.at(t, "auditor", "status").want(t, 0).field(t, "leader")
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
	receipt := k.at(t, "bank", "deposit", "--to", "kee-01", "--yuan", "1.00", "--cosign", filepath.Join(k.dir, "keys", "bank-2.key"), "--yes", "--json").want(t, 0).parsed(t)
	for i := range lost {
		name := site + "-" + strconv.Itoa(i+1)
		c := exec.Command(program, "node", "--config", filepath.Join(k.dir, name+".toml"))
		if err := c.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Process.Kill(); _ = c.Wait() })
		api := configured(t, filepath.Join(k.dir, name+".toml"), "api-listen")
		process.Await(t, name+" catches up", func() (bool, error) {
			r := command(t, "receipt", receipt["id"].(string), "--api", api, "--timeout", "1s")
			if r.code != 0 {
				return false, errors.New(r.errOut)
			}
			return true, nil
		})
	}
	if err := k.process.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	if err := k.process.Wait(); err != nil {
		t.Errorf("the demo ended with %v after Ctrl-C", err)
	}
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
		if n := len(process.In(t, k.dir)); n != 6 {
			t.Errorf("%d processes run, want the demo and five validators", n)
		}
		if err := k.process.Process.Signal(s); err != nil {
			t.Fatal(err)
		}
		done := make(chan error, 1)
		go func() { done <- k.process.Wait() }()
		select {
		case <-done:
		case <-time.After(process.Patience):
			t.Fatalf("the demo has not ended %s after %v", process.Patience, s)
		}
		process.AwaitNone(t, k.dir)
	}
}
