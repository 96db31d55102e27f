//go:build unix

package binary

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"carbonledger/internal/longtest"
	"carbonledger/test/process"
)

// awaitMetric waits for a line of a metrics page.
func awaitMetric(t *testing.T, address, pattern string) {
	t.Helper()
	process.Until(t, pattern, func() error {
		r, err := http.Get("http://" + address + "/metrics")
		if err != nil {
			return err
		}
		defer r.Body.Close()
		page, err := io.ReadAll(r.Body)
		if !regexp.MustCompile("(?m)^" + pattern + "$").Match(page) {
			return errors.Join(err, errors.New("the page lacks it"))
		}
		return nil
	})
}

func awaitCritical(t *testing.T, address, kind string) {
	t.Helper()
	awaitMetric(t, address, `carbonledger_warnings\{.*kind="`+kind+`".*severity="critical"\} 1`)
}

// addDatedKey gives a party a key that ends in some days, and returns its file.
func addDatedKey(n *process.Network, party, name, rights string, days int) string {
	file := filepath.Join(n.T.TempDir(), name+".key")
	n.CLI.Run("keys", "new", file, "--work-factor", "2").Must()
	proven := n.CLI.Run("keys", "prove", file, "--party", party, "--genesis", n.Genesis).Must().Text()
	n.Does(party, "key", "add", proven, "--person", name, "--rights", rights,
		"--until", time.Now().AddDate(0, 0, days).Format(time.DateOnly))
	return file
}

func TestEndDatesAreReported(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	o := one()
	o.Env = []string{"CARBONLEDGER_PASSPHRASE=" + process.Passphrase}
	n := process.Found(t, o)
	v := n.Validators[0]
	cert, key := certificateUntil(t, time.Now().AddDate(0, 0, 10))
	tls := []string{"--tls-cert", cert, "--tls-key", key}
	v.Flags = tls
	n.Start(v)
	n.As("auditor", "status", "--check").Want(1, "a certificate in the TLS chain of wuhan-1 expires at", "--ignore certificate_expiry")
	awaitCritical(t, v.Metrics, "certificate_expiry")

	viewer := []string{"--genesis", n.Genesis, "--party", "auditor", "--key", addDatedKey(n, "auditor", "Services", "view", 10)}
	spare := n.As("auditor", "status", "--check", "--ignore", "certificate_expiry")
	if !strings.Contains(spare.Stdout, "a key of auditor expires at") || strings.Contains(spare.Stderr, "key_expiry") {
		t.Errorf("a key that governance does not need must warn, and not fail the check: %s", spare.Output())
	}
	awaitMetric(t, v.Metrics, `carbonledger_warnings\{.*kind="key_expiry".*severity="critical"\} 0`)

	backup, documents, site := process.FreeAddress(t), process.FreeAddress(t), process.FreeAddress(t)
	n.CLI.Spawn("backup", append([]string{
		"archive", "http://" + v.HTTP, "--follow", "1s", "--to", t.TempDir(), "--policy", n.Path("policy.txt"), "--backup-metrics-listen", backup,
	}, viewer...)...).AwaitLog("the key of the backup expires at")
	awaitCritical(t, backup, "key_expiry")
	awaitMetric(t, backup, `carbonledger_expiry_timestamp_seconds\{kind="key_expiry"\} [1-9].*`)
	n.CLI.Spawn("documents", append(append([]string{
		"documents", "serve", "--data", t.TempDir(), "--listen", process.FreeAddress(t), "--metrics", documents, "--api", v.API,
	}, viewer...), tls...)...).AwaitLog("the key of the document service expires at", "chain of the document service expires at")
	awaitCritical(t, documents, "key_expiry")
	awaitCritical(t, documents, "certificate_expiry")
	n.CLI.Spawn("site", append([]string{
		"web", "--api", v.API, "--listen", process.FreeAddress(t), "--site-metrics-listen", site,
	}, tls...)...).AwaitLog("chain of the public site expires at")
	awaitCritical(t, site, "certificate_expiry")

	renewed, renewedKey := certificate(t)
	if err := errors.Join(os.Rename(renewed, cert), os.Rename(renewedKey, key)); err != nil {
		t.Fatal(err)
	}
	awaitMetric(t, v.Metrics, `carbonledger_warnings\{.*kind="certificate_expiry".*severity="critical"\} 0`)

	first := addDatedKey(n, "auditor", "Li", "prepare,approve", 5)
	second := addDatedKey(n, "auditor", "Wang", "prepare,approve", 5)
	n.CLI.Run("key", "revoke", n.CLI.Run("keys", "show", n.KeyFile("auditor")).Must().Text(), "--yes",
		"--api", v.API, "--genesis", n.Genesis, "--party", "auditor", "--key", first, "--cosign", second).Must()
	n.As("ministry", "status", "--strict").Want(1, "some or all of what the auditor must sign", "--ignore key_expiry")
	awaitCritical(t, v.Metrics, "key_expiry")
}

func TestExpiringKeyDoesNotStopARestart(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := process.Start(t, process.Options{
		Sites: process.ThreeSites(), Env: []string{"CARBONLEDGER_PASSPHRASE=" + process.Passphrase},
	})
	addDatedKey(n, "exchange", "Clerk", "prepare,approve", 10)
	n.Does("exchange", "key", "revoke", n.CLI.Run("keys", "show", n.KeyFile("exchange-2")).Must().Text())
	n.AwaitSame()
	n.As("auditor", "status", "--wait", "--check").Want(0, "critical: a key of exchange expires", "Any one site may fail")
	n.As("auditor", "status", "--strict").Want(1, "--ignore key_expiry")
}

func TestConfigCheckReadsTheWholeChain(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		leaf, issuer, code int // days until each ends
		text               string
	}{
		{100, 100, 0, ""},
		{10, 100, 0, "expires at"},
		{100, 30, 0, "expires at"},
		{-10, 100, 1, "expired at"},
		{100, -10, 1, "expired at"},
	} {
		cert, key := certificateUntil(t, time.Now().AddDate(0, 0, c.leaf))
		issuer, _ := certificateUntil(t, time.Now().AddDate(0, 0, c.issuer))
		first, err1 := os.ReadFile(cert)
		second, err2 := os.ReadFile(issuer)
		config := filepath.Join(t.TempDir(), "web.toml")
		err := errors.Join(err1, err2, os.WriteFile(cert, append(first, second...), 0o600),
			os.WriteFile(config, fmt.Appendf(nil, "tls-cert = %q\ntls-key = %q\n", cert, key), 0o600))
		if err != nil {
			t.Fatal(err)
		}
		if r := process.Run(t, "config", "check", config).Want(c.code, c.text); c.text == "" && r.Stderr != "" {
			t.Errorf("%+v: %s", c, r.Stderr)
		}
	}
}
