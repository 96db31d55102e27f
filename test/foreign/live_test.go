//go:build foreign

package foreign

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"testing"

	"carbonledger/test/process"
	"carbonledger/tx"
)

func TestMain(m *testing.M) { os.Exit(process.Main(m)) }

// passphrase lets commands make and open new keys.
const passphrase = "CARBONLEDGER_PASSPHRASE=" + process.Passphrase

// scriptClock are the flags of a network whose log grows only by what the test submits. On a wall clock, every idle
// minute adds an entry.
func scriptClock(more ...string) []string { return append([]string{"--clock", "script"}, more...) }

// live is a network of real validators, with helpers for the log that they publish.
type live struct{ *process.Network }

// startLive starts a network, and returns when every validator has published a checkpoint.
func startLive(t *testing.T, o process.Options) live {
	t.Helper()
	l := live{process.Start(t, o)}
	l.awaitEntry(0)
	return l
}

// run runs the program once, which must succeed, and returns its standard output.
func (l live) run(args ...string) string {
	l.T.Helper()
	return l.CLI.Run(args...).Must().Stdout
}

// audit audits a copy of the log.
func (l live) audit(copied string) process.Result {
	l.T.Helper()
	return l.CLI.Run("audit", copied, "--genesis", l.Genesis, "--policy", l.Path("policy.txt"))
}

// signDeposits returns count new transactions. Any goroutine may call it.
func (l live) signDeposits(count int, bank []tx.PrivateKey) (all [][]byte, err error) {
	for range count {
		raw, err := tx.NewTransaction(l.Founding.Hash, l.Body("bank", process.Deposit("entity-1", 1)), bank...)
		if err != nil {
			return nil, err
		}
		all = append(all, raw)
	}
	return all, nil
}

// deposits commits count transactions, and returns the receipt of the last entry among them.
func (l live) deposits(count int) (last tx.Receipt) {
	l.T.Helper()
	const batch = 512
	for bank := l.Keys("bank"); count > 0; count -= batch {
		all, err := l.signDeposits(min(count, batch), bank)
		if err != nil {
			l.T.Fatal(err)
		}
		for _, r := range l.Commit(all...) {
			if r.Index > last.Index {
				last = r
			}
		}
	}
	return last
}

// publish is deposits, but returns only when every active validator has published them.
func (l live) publish(count int) tx.Receipt {
	l.T.Helper()
	last := l.deposits(count)
	l.awaitEntry(last.Index)
	return last
}

// awaitEntry waits until the checkpoint of every active validator covers an entry.
func (l live) awaitEntry(index uint64) {
	l.T.Helper()
	for _, v := range l.Active() {
		process.Until(l.T, fmt.Sprintf("%s publishes entry %d", v.Name, index), func() error {
			if note := checkpointOf(v); sizeOf(note) <= index {
				return fmt.Errorf("its checkpoint is %q", note)
			}
			return nil
		})
	}
}

// awaitStatusText waits until the status command prints a text for one of the validators.
func (l live) awaitStatusText(text string, among ...*process.Validator) {
	l.T.Helper()
	process.Until(l.T, fmt.Sprintf("status prints %q", text), func() (err error) {
		for _, v := range among {
			r := l.CLI.Run("status", "--api", v.API, "--data", v.Dir, "--genesis", l.Genesis)
			if r.Code == 0 && strings.Contains(r.Output(), text) {
				return nil
			}
			err = fmt.Errorf("exit code %d\n%s", r.Code, r.Output())
		}
		return err
	})
}

// saveReceipt writes the receipt file of one of the bank's transactions.
func (l live) saveReceipt(of tx.Receipt, file string) {
	l.T.Helper()
	l.As("bank", "receipt", "get", fmt.Sprintf("%x", of.Id), "--out", file).Must()
}

func logURL(v *process.Validator) string { return "http://" + v.HTTP }

// checkpointOf returns what a validator serves, or nothing.
func checkpointOf(v *process.Validator) string {
	r, err := (&http.Client{Timeout: process.Patience}).Get(logURL(v) + "/checkpoint")
	if err != nil {
		return ""
	}
	defer r.Body.Close()
	b, err := io.ReadAll(r.Body)
	if err != nil || r.StatusCode != http.StatusOK {
		return ""
	}
	return string(b)
}

// sizeOf returns the size of a checkpoint, or 0 for none.
func sizeOf(checkpoint string) uint64 {
	lines := bufio.NewScanner(strings.NewReader(checkpoint))
	lines.Scan()
	lines.Scan()
	n, _ := strconv.ParseUint(lines.Text(), 10, 64)
	return n
}

func (l live) read(name string) string {
	l.T.Helper()
	b, err := os.ReadFile(l.Path(name))
	if err != nil {
		l.T.Fatal(err)
	}
	return string(b)
}

// vkey is the log's key, from the policy that init wrote.
func (l live) vkey() string {
	_, rest, _ := strings.Cut(l.read("policy.txt"), "\nlog ")
	vkey, _, _ := strings.Cut(rest, "\n")
	return vkey
}

func (l live) token() string { return strings.TrimSpace(l.read("keys/auditor.token")) }

// fsck checks this network's log, or a copy of it, with the auditor's token.
func (l live) fsck(url string) error {
	l.T.Helper()
	return fsck(l.T, url, l.vkeyFile(), "", l.token())
}

func (l live) vkeyFile() string {
	writeToolFile(l.T, l.Path("log.pub"), []byte(l.vkey()+"\n"))
	return l.Path("log.pub")
}
