//go:build upgrade && unix

package upgrade

import (
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"carbonledger/test/process"
	"carbonledger/tx"
)

const firm = "entity-2"

// entries are two transactions that touch the firm, between three state roots.
type entries struct {
	// single concerns only the firm, and batch another one too.
	single, batch string
	// The roots are of these heights.
	before, between, after uint64
}

func (n *network) commit(party string, operations ...tx.Operation) tx.Receipt {
	return n.Commit(n.Sign(party, operations...))[0]
}

// takeRoot returns the height of a new state root, which the next block records.
func (n *network) takeRoot() uint64 {
	r := n.commit("auditor", tx.Operation{Operation: &tx.Operation_TakeStateRoot{TakeStateRoot: &tx.TakeStateRoot{}}})
	n.commit("timekeeper", tx.Operation{Operation: &tx.Operation_SetClock{SetClock: &tx.SetClock{Time: r.Time + 1000}}})
	return r.Height
}

// addEntries changes no balance.
func (n *network) addEntries() (e entries) {
	inAndOut := func(parties ...string) string {
		var operations []tx.Operation
		for _, p := range parties {
			operations = append(operations, process.Deposit(p, 1), tx.Operation{Operation: &tx.Operation_Withdraw{Withdraw: &tx.Withdraw{Party: p, Amount: 1}}})
		}
		return hex.EncodeToString(n.commit("bank", operations...).Id)
	}
	e.before, e.single = n.takeRoot(), inAndOut(firm)
	e.between, e.batch = n.takeRoot(), inAndOut(firm, "entity-1")
	inAndOut("entity-1", firm) // so that a statement has several extracts
	e.after = n.takeRoot()
	n.AwaitSame()
	return e
}

// company is the firm with one program, and the validators that it asks.
type company struct {
	n       *network
	program string
	at      []*process.Validator
}

func (c company) run(format string, a ...any) process.Result {
	c.n.T.Helper()
	defer c.n.with(c.program)()
	return c.n.AsAt(c.at, firm, strings.Fields(fmt.Sprintf(format, a...))...)
}

// fetch saves a file, and verifies it with the same program. It returns the result of the first command that fails.
func (c company) fetch(format string, a ...any) process.Result {
	c.n.T.Helper()
	file := filepath.Join(c.n.T.TempDir(), "fetched")
	r := c.run(format+" --out "+file, a...)
	if r.Code != 0 {
		if _, err := os.Stat(file); err == nil {
			c.n.T.Errorf("%s: failed, and left a file", r.Line)
		}
		return r
	}
	return c.run("%s verify %s --policy policy.txt", strings.Fields(format)[0], file)
}

// checkClients uses this build and the earlier release as a company's client of validators of this build.
func (n *network) checkClients(at ...*process.Validator) {
	e := n.addEntries()
	for _, program := range []string{process.Program(), oldProgram} {
		c := company{n, program, at}
		c.checkSingle(e)
		c.checkProofs(e)
		c.checkBatch(e)
	}
	if len(at) == len(n.Validators) {
		n.checkEvidence(e)
	}
}

// checkSingle submits transactions that change no balance in the end, and reads one that concerns only the firm.
func (c company) checkSingle(e entries) {
	for _, to := range []string{"trading", "registry"} {
		c.n.does(c.program, "entity-1", "holding move --instrument CEA22 --tonnes 1 --to "+to)
	}
	c.n.AwaitSame()
	c.run("query transaction %s", e.single).Want(0, firm)
	c.fetch("receipt get %s", e.single).Want(0, firm)
}

func (c company) checkProofs(e entries) {
	c.fetch("prove obligation %s 2023 --at %d", firm, e.between).Want(0, firm)
	c.fetch("statement %s --from %d --to %d", firm, e.before+1, e.between).Want(0, firm)
}

// checkBatch reads a transaction that also concerns another firm.
func (c company) checkBatch(e entries) {
	for _, r := range []process.Result{
		c.run("query transaction %s", e.batch),
		c.fetch("receipt get %s", e.batch),
		c.fetch("statement %s --from %d --to %d", firm, e.between+1, e.after),
	} {
		if r.Want(0); strings.Contains(r.Output(), "entity-1") {
			c.n.T.Errorf("%s shows the other firm:\n%s", r.Line, r.Output())
		}
	}
}

var listWithCSV = regexp.MustCompile(`(?m)^carbonledger query (\S+) --csv$`)

// checkLists compares every --csv list of the earlier release with that of this build, byte for byte. Lines may only have gained
// columns at their end.
func (n *network) checkLists() {
	surface, err := os.ReadFile(filepath.Join("..", "compat", "testdata", oldCommit, "surface", "cli.txt"))
	n.must(err)
	lists := listWithCSV.FindAllStringSubmatch(string(surface), -1)
	if len(lists) == 0 {
		n.T.Fatalf("release %s has no list", oldCommit)
	}
	arguments := map[string]string{
		"obligations": "2023", "regions": "2023", "risks": "2023", "verifications": "2023", "volumes": "2024", "trades": "2024-01-02",
		"groups": "2023", "book": "CEA22", "candles": "CEA22", "movements": firm,
	}
	n.AwaitSame()
	for _, list := range lists {
		output := func(program string) []string {
			defer n.with(program)()
			return strings.SplitAfter(n.As("auditor", strings.Fields("query "+list[1]+" --csv "+arguments[list[1]])...).Must().Stdout, "\n")
		}
		if want, have := output(oldProgram), output(process.Program()); !slices.EqualFunc(want, have, sameOrWider) {
			n.T.Errorf("query %s --csv:\nhave %q\nwant %q", list[1], have, want)
		}
	}
}

func sameOrWider(old, current string) bool {
	cells := strings.TrimRight(old, "\r\n")
	rest, ok := strings.CutPrefix(current, cells)
	return old == current || ok && strings.HasPrefix(rest, ",") && rest[len(strings.TrimRight(rest, "\r\n")):] == old[len(cells):]
}
