//go:build foreign

package foreign

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"carbonledger/node/api"
	"carbonledger/test/process"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// deployment is a registry as docs/operators/production.md sets it up, with its clients' own records.
type deployment struct {
	live
	s3      *s3
	prefix  string
	runbook *manualPage

	validators        []*machine
	documents, backup *machine
	// office holds the institutions' keys and the genesis document, and nothing else that could establish trust.
	office *machine

	mu sync.Mutex
	// receipts are the bank's since the last recovery. A recovery moves each to kept or lost.
	receipts, kept, lost []tx.Receipt
	// validProofs and voidProofs are receipt files. notices each have a file, a signature request and a read.
	validProofs, voidProofs, notices []string
	recoveries                       int
}

func deploy(t *testing.T, s *s3, runbook *manualPage) *deployment {
	n := process.Found(t, process.Options{Sites: process.ThreeSites(), Env: append(s.env(), passphrase, "CARBONLEDGER_WORK_FACTOR=4")})
	d := &deployment{live: live{n}, s3: s, prefix: filepath.Base(t.Name()), runbook: runbook}
	for _, v := range n.Validators {
		m := d.newValidatorMachine(v.Name, v.Site) // its port for peers is the one in the genesis document
		m.must(errors.Join(os.Remove(m.data()), os.Rename(v.Dir, m.data())))
		d.validators = append(d.validators, m)
	}
	for _, m := range d.validators {
		m.start(validatorUnit)
	}
	d.office = newMachine(t, "office", "", n.Genesis)
	d.office.env = append(d.office.env, passphrase, "CARBONLEDGER_TLS=true") // as for any address but loopback
	d.office.copy(n.Genesis, d.office.work("genesis.toml"))
	for _, party := range []string{"ministry", "registry", "auditor", "bank"} {
		for _, person := range []string{party, party + "-2"} {
			d.office.copy(n.KeyFile(person), d.office.work(person+".key"))
		}
	}
	d.office.copy(n.KeyFile("entity-1"), d.office.work("entity-1.key"))
	d.validators[0].shell("carbonledger status --wait --config /etc/carbonledger/node.toml --api 127.0.0.1:7071")
	d.addKey("auditor", "backup.key", "--rights", "view")
	d.addKey("registry", "documents.key", "--rights", "view")
	d.replaceServiceMachines()
	d.documents.start(documentsUnit)
	d.backup.start(backupUnit)
	return d
}

// newValidatorMachine has the saved files of a validator, and an empty data directory.
func (d *deployment) newValidatorMachine(name, site string) *machine {
	m := newMachine(d.T, name, site, d.Genesis)
	m.write(m.etc("passphrase"), "the passphrase of "+name)
	m.write(m.etc("environment"), strings.Join(d.s3.env(), "\n"))
	m.configure("node.toml", map[string]any{
		"api-listen": m.api(), "http-listen": m.http(), "metrics-listen": process.Loopback(m.port + 3), "api": []string{m.api()},
		"backup": d.s3.address(d.prefix), "profile": "loopback", "lease": "1s", "min-free-disk": 64,
	})
	return m
}

// replaceServiceMachines gives the document service and the backup new machines with their saved files.
func (d *deployment) replaceServiceMachines() {
	d.documents, d.backup = newMachine(d.T, "documents", "", d.Genesis), newMachine(d.T, "backup", "", d.Genesis)
	for _, m := range []*machine{d.documents, d.backup} {
		m.copy(d.office.work(m.name+".key"), m.etc(m.name+".key"))
		m.write(m.etc(m.name+"-passphrase"), process.Passphrase)
		m.write(m.etc("export.token"), strings.Repeat("s", 32))
	}
	d.backup.copy(d.Path("policy.txt"), d.backup.etc("policy.txt"))
	d.configureServices()
}

// configureServices names the current validators in the settings of the document service and the backup.
func (d *deployment) configureServices() {
	var logs []string
	for _, m := range d.validators {
		logs = append(logs, "https://"+m.http())
	}
	d.documents.write(d.documents.etc("documents-environment"), strings.Join(d.s3.env(), "\n"))
	d.documents.configure("documents.toml", map[string]any{
		"api": d.addresses(), "tls": true, "listen": d.documents.api(), "documents": []string{d.documentsURL()}, "metrics": nil,
		"backup": d.s3.address(d.prefix), "export-token-file": d.documents.etc("export.token"),
	})
	d.backup.write(d.backup.etc("environment"), strings.Join(append(d.s3.env(), "LOGS="+strings.Join(logs, " ")), "\n"))
	d.backup.configure("backup.toml", map[string]any{
		"to": nil, "private-to": []string{d.s3.address(d.prefix)}, "follow": "500ms", "backup-metrics-listen": nil,
		"documents": []string{d.documentsURL()}, "export-token-file": d.backup.etc("export.token"),
	})
}

func (d *deployment) restartServices() {
	d.configureServices()
	d.documents.systemctl("restart " + documentsUnit)
	d.backup.systemctl("restart " + backupUnit)
}

func (d *deployment) documentsURL() string { return "http://" + d.documents.api() }

func (d *deployment) addresses() (all []string) {
	for _, m := range d.validators {
		all = append(all, m.api())
	}
	return all
}

// offline runs a command at the office, with the genesis document.
func (d *deployment) offline(args ...string) process.Result {
	d.T.Helper()
	return process.Runner{T: d.T, Dir: d.office.work(""), Env: d.office.env}.Run(append(args, "--genesis", "genesis.toml")...)
}

// as runs a party's command at the office, with the current addresses unless it names its own.
func (d *deployment) as(party string, args ...string) process.Result {
	d.T.Helper()
	if !slices.Contains(args, "--api") {
		args = append(args, "--api", strings.Join(d.addresses(), ","))
	}
	return d.offline(append(args, "--documents", d.documentsURL(), "--party", party, "--key", party+".key")...)
}

// does has two persons of a party sign an operation, which the ledger must accept.
func (d *deployment) does(party string, args ...string) process.Result {
	d.T.Helper()
	return d.offline(append(args, "--api", strings.Join(d.addresses(), ","), "--party", party, "--key", party+".key",
		"--cosign", party+"-2.key", "--yes")...).Must()
}

func (d *deployment) addKey(party, file string, flags ...string) {
	d.T.Helper()
	d.offline("keys", "new", file).Must()
	proven := d.offline("keys", "prove", file, "--party", party).Must().Text()
	d.does(party, append([]string{"key", "add", proven, "--person", file}, flags...)...)
}

// client returns a client of the bank for the current validators.
func (d *deployment) client() *api.Client {
	var at []*process.Validator
	for _, address := range d.addresses() {
		at = append(at, &process.Validator{API: address})
	}
	return d.Client("bank", at...)
}

// pay submits deposits, and records their receipts. Any goroutine may call it.
func (d *deployment) pay(ctx context.Context, c *api.Client, bank []tx.PrivateKey, count int) error {
	all, err := d.signDeposits(count, bank)
	if err != nil {
		return err
	}
	receipts, err := c.Submit(ctx, all)
	if err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.receipts = append(d.receipts, receipts...)
	return nil
}

// mustPay is pay for the test's goroutine. It returns the newest receipt.
func (d *deployment) mustPay(count int) tx.Receipt {
	d.T.Helper()
	c, bank := d.client(), d.Keys("bank")
	process.Until(d.T, "deposits", func() error { return d.pay(d.T.Context(), c, bank, count) })
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.receipts[len(d.receipts)-1]
}

// startLoad pays until stop is called. A deposit without an answer has no receipt, and is not sent again.
func (d *deployment) startLoad() (stop func()) {
	ctx, cancel := context.WithCancel(d.T.Context())
	c, bank := d.client(), d.Keys("bank")
	var running sync.WaitGroup
	running.Go(func() {
		for tick := time.Tick(50 * time.Millisecond); ctx.Err() == nil; <-tick {
			_ = d.pay(ctx, c, bank, 1)
		}
	})
	stop = func() {
		cancel()
		running.Wait()
	}
	d.T.Cleanup(stop)
	return stop
}

// awaitReceipts waits for five more receipts of the load, and returns the last.
func (d *deployment) awaitReceipts() tx.Receipt {
	d.T.Helper()
	d.mu.Lock()
	want := len(d.receipts) + 5
	d.mu.Unlock()
	return process.Await(d.T, "more receipts", func() (tx.Receipt, error) {
		d.mu.Lock()
		defer d.mu.Unlock()
		if len(d.receipts) < want {
			return tx.Receipt{}, fmt.Errorf("%d are missing", want-len(d.receipts))
		}
		return d.receipts[want-1], nil
	})
}

// prove saves the receipt file of one of the bank's transactions at the office.
func (d *deployment) prove(id string) (file string) {
	d.T.Helper()
	file = id + ".tlog-proof"
	d.as("bank", "receipt", "get", id, "--out", file).Must()
	return file
}

// doBusiness saves a receipt, publishes a file, asks for a signature, and has the ministry read a company's data at
// one validator. It returns when the bucket has them all.
func (d *deployment) doBusiness(readAt *machine) {
	d.T.Helper()
	name := fmt.Sprint("notice-", len(d.notices)+1)
	d.notices = append(d.notices, name)
	d.validProofs = append(d.validProofs, d.prove(fmt.Sprintf("%x", d.awaitReceipts().Id)))
	d.office.write(d.office.work(name+".txt"), "The file of "+name)
	d.does("ministry", "notice", "--document", name, "--kind", "general", "--title", name, "--text", name+".txt",
		"--file", name+".txt", "--documents", d.documentsURL(), "--upload", "required")
	d.as("bank", "deposit", "--to", "entity-1", "--yuan", fmt.Sprint(len(d.notices)), "--send-to", "bank",
		"--send-note", "Sign "+name, "--yes").Must()
	d.as("ministry", "query", "holdings", "entity-1", "--api", readAt.api()).Must()
	d.awaitObject("documents/uploads", "The file of "+name)
	d.awaitObject("documents/inbox", "Sign "+name)
	d.awaitObject("reads/"+readAt.name, "ListHoldings")
	d.awaitBackup(d.awaitReceipts().Index + 1)
}

// awaitObject waits until an object below a folder of the backup contains a text.
func (d *deployment) awaitObject(folder, text string) {
	d.T.Helper()
	process.Until(d.T, fmt.Sprintf("the backup has %q in %s", text, folder), func() error {
		if !anyFileContains(filepath.Join(d.s3.dir, "ledger", d.prefix, folder), text) {
			return errors.New(d.backup.units[backupUnit].Tail())
		}
		return nil
	})
}

func anyFileContains(dir, text string) (found bool) {
	_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
		content, _ := os.ReadFile(path)
		found = found || strings.Contains(string(content), text)
		return nil
	})
	return found
}

// backedUp returns the number of entries of the current log that the bucket has.
func (d *deployment) backedUp() uint64 {
	origin := d.Founding.LogOrigin
	if d.recoveries > 0 {
		origin += fmt.Sprint("/", d.recoveries+1)
	}
	note, _ := os.ReadFile(filepath.Join(d.s3.dir, "ledger", d.prefix, "log", proof.CheckpointPath))
	if !strings.HasPrefix(string(note), origin+"\n") {
		return 0
	}
	return sizeOf(string(note))
}

func (d *deployment) awaitBackup(size uint64) {
	d.T.Helper()
	process.Until(d.T, fmt.Sprintf("the backup has %d entries", size), func() error {
		if d.backedUp() < size {
			return errors.New(d.backup.units[backupUnit].Tail())
		}
		return nil
	})
}
