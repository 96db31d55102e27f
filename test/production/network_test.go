//go:build production && linux

package production

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"carbonledger/cli/local"
	"carbonledger/test/process"
	"carbonledger/tx"
)

var program string

func TestMain(m *testing.M) { os.Exit(process.Main(m, &program)) }

const softHSM = "/usr/lib/softhsm/libsofthsm2.so"

type validator struct {
	name, site              string
	p2p, api, metrics, http int
	process                 *exec.Cmd
}

// network is five validators and the founding institutions. Each has a token of its own.
type network struct {
	dir        string
	validators []*validator
	// backupMetrics is the port of the backup's metrics.
	backupMetrics int
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func address(port int) string { return fmt.Sprint("127.0.0.1:", port) }

func (n *network) path(name string) string { return filepath.Join(n.dir, name) }

func (n *network) write(t *testing.T, name, content string) {
	t.Helper()
	if err := os.WriteFile(n.path(name), []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

// try runs a program in the network's directory. The error holds everything that it printed.
func (n *network) try(name string, args ...string) (string, error) {
	var stderr strings.Builder
	c := exec.Command(name, args...)
	c.Dir, c.Stderr = n.dir, &stderr
	out, err := c.Output()
	if err != nil {
		err = fmt.Errorf("%s %s: %w\n%s%s", filepath.Base(name), strings.Join(args, " "), err, out, &stderr)
	}
	return strings.TrimSpace(string(out)), err
}

func (n *network) run(t *testing.T, name string, args ...string) string {
	t.Helper()
	out, err := n.try(name, args...)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// as runs a command line with the configuration of a party or validator.
func (n *network) as(t *testing.T, who, line string) string {
	t.Helper()
	return n.run(t, program, append(strings.Fields(line), "--config", who+".toml")...)
}

// daemon starts a process that ends with the test at the latest. Its output goes to NAME.log.
func (n *network) daemon(t *testing.T, name string, args ...string) *exec.Cmd {
	t.Helper()
	log := must(os.OpenFile(n.path(name+".log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600))
	defer log.Close()
	c := exec.Command(args[0], args[1:]...)
	c.Dir, c.Stdout, c.Stderr = n.dir, log, log
	c.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = c.Process.Kill(), c.Wait() })
	return c
}

func (n *network) start(t *testing.T, v *validator) {
	v.process = n.daemon(t, v.name, program, "node", "--config", v.name+".toml")
}

func (v *validator) stop(signal os.Signal) error {
	return errors.Join(v.process.Process.Signal(signal), v.process.Wait())
}

// awaitHealthy waits until every validator is ready and the network could lose any site.
func (n *network) awaitHealthy(t *testing.T) {
	t.Helper()
	for _, v := range n.validators {
		n.awaitText(t, v.name, "status --wait --check --api "+address(v.api), "survivable sites")
	}
}

// token creates a token with keys that cannot be extracted, and returns the start of its owner's configuration.
func (n *network) token(t *testing.T, name string, keys ...string) string {
	t.Helper()
	n.write(t, name+".pin", "123456\n")
	n.run(t, "softhsm2-util", "--init-token", "--free", "--label", name+"-hsm", "--pin", "123456", "--so-pin", "654321")
	for i, key := range keys {
		n.generateKey(t, name, key, 10+i)
	}
	var apis []string
	for _, v := range n.validators {
		apis = append(apis, address(v.api))
	}
	return fmt.Sprintf("genesis = 'genesis.toml'\napi = '%s'\ntimeout = '2m'\nsigner = '%s --module %s --token %s-hsm --pin-file %s'\n",
		strings.Join(apis, ","), n.path("carbonledger-pkcs11"), softHSM, name, n.path(name+".pin"))
}

func (n *network) generateKey(t *testing.T, owner, label string, id int) {
	t.Helper()
	n.run(t, "pkcs11-tool", "--module", softHSM, "--token-label", owner+"-hsm", "--login", "--pin", "123456",
		"--keypairgen", "--key-type", "EC:edwards25519", "--usage-sign", "--label", label, "--id", fmt.Sprint(id))
}

func newNetwork(t *testing.T) *network {
	n := &network{dir: t.TempDir()}
	t.Cleanup(func() {
		process.AwaitNone(t, n.dir) // no signer outlives its caller
		for _, log := range must(filepath.Glob(n.path("*.log"))) {
			if t.Failed() {
				t.Logf("%s:\n%s", filepath.Base(log), must(os.ReadFile(log)))
			}
		}
	})
	n.run(t, "go", "build", "-C", must(filepath.Abs("../../cmd/carbonledger-pkcs11")), "-o", n.dir)
	n.write(t, "softhsm2.conf", "directories.tokendir = "+t.TempDir()+"\n")
	t.Setenv("SOFTHSM2_CONF", n.path("softhsm2.conf"))
	t.Setenv("CARBONLEDGER_PASSPHRASE", "only for the TLS keys")
	ports := must(local.FreePorts(21))
	n.backupMetrics = ports[20]
	for i, name := range []string{"wuhan-1", "wuhan-2", "shanghai-1", "shanghai-2", "beijing-1"} {
		site, _, _ := strings.Cut(name, "-")
		n.validators = append(n.validators, &validator{name, site, ports[4*i], ports[4*i+1], ports[4*i+2], ports[4*i+3], nil})
	}
	genesis := strings.Fields("init genesis --chain-id script-production --clock script --start 2025-03-03T13:00:00+08:00 " +
		"--instrument CEA23:2023:70.00 --parameter engine.day=ledger --parameter engine.listed=ledger " +
		"--parameter obligation.deadline.2023=2025-12-31 --log-origin production.test/log")
	n.run(t, program, append(append(genesis, n.createValidators(t)...), n.createParties(t)...)...)
	for _, v := range n.validators {
		n.start(t, v)
	}
	n.awaitHealthy(t)
	n.startBackup(t)
	return n
}

// startBackup runs the packaged configuration of the backup, with a key that may only read.
func (n *network) startBackup(t *testing.T) {
	config := must(os.ReadFile("../../packaging/debian/backup.toml"))
	n.write(t, "backup.toml", strings.NewReplacer("/etc/carbonledger/", "", "/var/lib/", "", "127.0.0.1:7082", address(n.backupMetrics)).
		Replace(string(config)))
	n.write(t, "backup-passphrase", "the backup's passphrase")
	n.as(t, "backup", "keys new backup.key --work-factor 2")
	n.as(t, "auditor", "key add "+n.as(t, "backup", "keys prove backup.key")+" --person Backup --rights view --cosign signer:second")
	args := []string{program, "archive", "--config", "backup.toml"}
	for _, v := range n.validators {
		args = append(args, "http://"+address(v.http))
	}
	n.daemon(t, "backup", args...)
}

// createValidators returns their arguments for "init genesis". All validators need the log's key, so it is generated
// outside, imported into each token and deleted.
func (n *network) createValidators(t *testing.T) (args []string) {
	n.run(t, "openssl", "genpkey", "-algorithm", "ed25519", "-out", "log.pem")
	var logKey string
	for _, v := range n.validators {
		n.write(t, v.name+".toml", n.token(t, v.name, "node", "cosign")+fmt.Sprintf(
			"data = '%s'\napi-listen = '%s'\nmetrics-listen = '%s'\nhttp-listen = '%s'\nmin-free-disk = 64\nsigner-timeout = '5s'\n",
			v.name, address(v.api), address(v.metrics), address(v.http)))
		n.run(t, "softhsm2-util", "--import", "log.pem", "--token", v.name+"-hsm", "--pin", "123456", "--label", "log", "--id", "99")
		n.write(t, v.name+".line", n.as(t, v.name, fmt.Sprintf(
			"init node --dir %s --name %[1]s --site %s --p2p /ip4/127.0.0.1/tcp/%d --work-factor 2", v.name, v.site, v.p2p)))
		logKey = n.as(t, v.name, "keys link log "+v.name+"/origin.key")
		args = append(args, "@"+v.name+".line")
	}
	if err := os.Remove(n.path("log.pem")); err != nil {
		t.Fatal(err)
	}
	return append(args, "--log-key", logKey)
}

// createParties returns their arguments for "init genesis". A company has one key, so --signer alone selects it.
func (n *network) createParties(t *testing.T) (args []string) {
	for _, role := range []string{"ministry", "registry", "exchange", "bank", "region", "auditor", "timekeeper", "verifier"} {
		args = append(args, n.createParty(t, role, role, "first", "second")...)
	}
	return append(append(args, n.createParty(t, "seller", "entity@region@"+tx.PracticeUSCC(1), "trader")...),
		n.createParty(t, "buyer", "entity@region@"+tx.PracticeUSCC(2), "trader")...)
}

func (n *network) createParty(t *testing.T, id, role string, keys ...string) []string {
	config := n.token(t, id, keys...) + "party = '" + id + "'\nyes = true\n"
	if len(keys) > 1 {
		config += "key = 'signer:first'\n"
	}
	n.write(t, id+".toml", config)
	var public []string
	for _, key := range keys {
		public = append(public, n.as(t, id, "keys show signer:"+key))
	}
	return []string{"--party", fmt.Sprintf("%s:%s:%[1]s:%[3]s", id, role, strings.Join(public, ","))}
}
