//go:build production && linux

package production

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/status"
	"carbonledger/node/api"
	"carbonledger/test/process"
	"carbonledger/tx"
)

func TestMain(m *testing.M) { os.Exit(process.Main(m)) }

const softHSM = "/usr/lib/softhsm/libsofthsm2.so"

// network is five validators and the founding institutions. Each has a token of its own.
type network struct {
	*process.Network
	// backupMetrics is the address of the backup's metrics.
	backupMetrics string
	// documents is the address of the document service, and documentsMetrics that of its metrics.
	documents, documentsMetrics string
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func (n *network) write(name, content string) {
	n.T.Helper()
	if err := os.WriteFile(n.Path(name), []byte(content), 0o600); err != nil {
		n.T.Fatal(err)
	}
}

// tool runs another program in the network's directory.
func (n *network) tool(name string) process.Runner {
	r := n.CLI
	r.Program = name
	return r
}

func (n *network) run(name string, args ...string) {
	n.T.Helper()
	n.tool(name).Run(args...).Must()
}

func (n *network) command(args ...string) string {
	n.T.Helper()
	return n.CLI.Run(args...).Must().Text()
}

// try runs a command line with the configuration of a party or validator.
func (n *network) try(who, line string) process.Result {
	n.T.Helper()
	return n.CLI.Run(append(strings.Fields(line), "--config", who+".toml")...)
}

// as is try for a command that must succeed.
func (n *network) as(who, line string) string {
	n.T.Helper()
	return n.try(who, line).Must().Text()
}

// publicStatus asks anonymously, because the node keys are in tokens.
func publicStatus(v *process.Validator) (*api.StatusResponse, error) {
	ctx, cancel := context.WithTimeout(context.Background(), process.Patience)
	defer cancel()
	return status.Of(ctx, api.ClientConfig{Addresses: []string{v.API}})
}

// awaitHealthy waits until every validator is ready and the network could lose any site.
func (n *network) awaitHealthy(t *testing.T) {
	t.Helper()
	for _, v := range n.Validators {
		n.awaitText(t, v.Name, "status --wait --check --api "+v.API, "survivable sites")
	}
}

// token creates a token with keys that cannot be extracted, and returns the start of its owner's configuration.
func (n *network) token(t *testing.T, name string, keys ...string) string {
	t.Helper()
	n.write(name+".pin", "123456\n")
	n.run("softhsm2-util", "--init-token", "--free", "--label", name+"-hsm", "--pin", "123456", "--so-pin", "654321")
	for i, key := range keys {
		n.generateKey(t, name, key, 10+i)
	}
	return fmt.Sprintf("genesis = 'genesis.toml'\napi = '%s'\ntimeout = '2m'\nsigner = '%s --module %s --token %s-hsm --pin-file %s'\n",
		process.Addresses(n.Validators...), n.Path("carbonledger-pkcs11"), softHSM, name, n.Path(name+".pin"))
}

func (n *network) generateKey(t *testing.T, owner, label string, id int) {
	t.Helper()
	n.run("pkcs11-tool", "--module", softHSM, "--token-label", owner+"-hsm", "--login", "--pin", "123456",
		"--keypairgen", "--key-type", "EC:edwards25519", "--usage-sign", "--label", label, "--id", fmt.Sprint(id))
}

func newNetwork(t *testing.T) *network {
	dir := t.TempDir()
	t.Cleanup(func() { process.AwaitNone(t, dir) }) // no signer outlives its caller
	const passphrase = "only for the TLS keys"
	n := &network{backupMetrics: process.FreeAddress(t), Network: process.New(t, dir, process.Options{
		Env:        []string{"SOFTHSM2_CONF=" + filepath.Join(dir, "softhsm2.conf"), "CARBONLEDGER_PASSPHRASE=" + passphrase},
		Passphrase: passphrase, Status: publicStatus,
	})}
	n.CLI.Dir = dir
	build := exec.Command("go", "build", "-C", "../../cmd/carbonledger-pkcs11", "-o", dir)
	build.Env = append(os.Environ(), "CGO_ENABLED=1")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build the signer: %v\n%s", err, out)
	}
	n.write("softhsm2.conf", "directories.tokendir = "+t.TempDir()+"\n")
	for _, name := range []string{"wuhan-1", "wuhan-2", "shanghai-1", "shanghai-2", "beijing-1"} {
		site, _, _ := strings.Cut(name, "-")
		n.Add(&process.Validator{
			Name: name, Site: site, Dir: n.Path(name), Config: n.Path(name + ".toml"), PeerPort: process.Ports(t, 1),
			API: process.FreeAddress(t), Metrics: process.FreeAddress(t), HTTP: process.FreeAddress(t),
		})
	}
	genesis := strings.Fields("init genesis --chain-id script-production --clock script --start 2025-03-03T13:00:00+08:00 " +
		"--instrument CEA23:2023:70.00 --parameter engine.day=ledger --parameter engine.listed=ledger " +
		"--parameter obligation.deadline.2023=2025-12-31 --log-origin production.test/log")
	hash := n.CLI.Run(slices.Concat(genesis, n.createValidators(t), n.createParties(t))...).Must().Field("genesis hash")
	for _, v := range n.Validators {
		n.as(v.Name, "init join genesis.toml --genesis-hash "+hash)
	}
	n.Start(n.Validators...)
	n.awaitHealthy(t)
	n.startBackup(t)
	n.startDocuments(t)
	return n
}

// startBackup runs the packaged configuration of the backup, with a key that may only read.
func (n *network) startBackup(t *testing.T) {
	config := must(os.ReadFile("../../packaging/debian/backup.toml"))
	n.write("backup.toml", strings.NewReplacer("/etc/carbonledger/", "", "/var/lib/", "", "127.0.0.1:7082", n.backupMetrics).
		Replace(string(config)))
	n.write("backup-passphrase", "the backup's passphrase")
	n.as("backup", "keys new backup.key --work-factor 2")
	n.as("auditor", "key add "+n.as("backup", "keys prove backup.key")+" --person Backup --rights view --cosign signer:second")
	args := []string{"archive", "--config", "backup.toml"}
	for _, v := range n.Validators {
		args = append(args, "http://"+v.HTTP)
	}
	n.CLI.Spawn("backup", args...)
}

// createValidators returns their arguments for "init genesis". All validators need the log's key, so it is generated
// outside, imported into each token and deleted.
func (n *network) createValidators(t *testing.T) (args []string) {
	n.run("openssl", "genpkey", "-algorithm", "ed25519", "-out", "log.pem")
	var logKey string
	for _, v := range n.Validators {
		n.write(v.Name+".toml", n.token(t, v.Name, "node", "cosign")+fmt.Sprintf(
			"data = '%s'\napi-listen = '%s'\nmetrics-listen = '%s'\nhttp-listen = '%s'\nmin-free-disk = 64\nsigner-timeout = '5s'\n",
			v.Name, v.API, v.Metrics, v.HTTP))
		n.run("softhsm2-util", "--import", "log.pem", "--token", v.Name+"-hsm", "--pin", "123456", "--label", "log", "--id", "99")
		n.write(v.Name+".line", n.as(v.Name, fmt.Sprintf(
			"init node --dir %s --name %[1]s --site %s --p2p /ip4/127.0.0.1/tcp/%d --work-factor 2", v.Name, v.Site, v.PeerPort)))
		logKey = n.as(v.Name, "init log-key signer:log --dir "+v.Name)
		args = append(args, "@"+v.Name+".line")
	}
	if err := os.Remove(n.Path("log.pem")); err != nil {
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
	n.write(id+".toml", config)
	var public []string
	for _, key := range keys {
		public = append(public, n.as(id, "keys show signer:"+key))
	}
	return []string{"--party", fmt.Sprintf("%s:%s:%[1]s:%[3]s", id, role, strings.Join(public, ","))}
}
