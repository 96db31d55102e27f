//go:build upgrade && unix

package upgrade

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"carbonledger/node/api"
	"carbonledger/test/process"
	"carbonledger/tx"
)

// network has three validators, and was founded by the earlier release.
type network struct {
	*process.Network
	// receipts are those of the loads so far.
	receipts []tx.Receipt
}

// TestUpgrade takes a network from the earlier release to the next protocol version, one validator at a time and
// under load. On the way each program leads validators of the other, and is sent everything that the version adds.
func TestUpgrade(t *testing.T) {
	n := &network{Network: process.Start(t, process.Options{
		Sites: process.ThreeSites(), Program: oldProgram,
		InitFlags: []string{
			"--clock", "script", "--start", "2024-01-02T09:00:00+08:00", "--instrument", "CEA22:2022:79.42",
			"--parameter", "obligation.deadline.2023=2024-12-31", "--parameter", "root.minutes=0",
		},
	})}
	current := process.Program()
	n.CLI.Dir, n.CLI.Program = n.Dir, current
	n.openBusiness()
	first := n.Leader()
	second, third := n.Others(first)[0], n.Others(first)[1]

	t.Log("the earlier release leads")
	n.underLoad(func() { n.replace(second, current) })
	n.sendProbes(second, first)
	n.checkClients(second)
	n.As("ministry", "protocol", "set", fmt.Sprint(oldVersion+1), "--from", "2024-01-03", "--yes").Want(1, first.Name, third.Name)

	t.Log("this build leads")
	n.underLoad(func() {
		n.replace(third, current)
		n.MoveLeader()
	})
	n.sendProbes(n.Leader(), first)
	n.audit(oldProgram)

	t.Log("a validator goes back to the earlier release, and forward again")
	n.underLoad(func() {
		follower := n.Others(first, n.Leader())[0]
		n.replace(follower, oldProgram)
		n.replace(follower, current)
		n.replace(first, current)
	})
	n.checkClients(n.Validators...)
	n.checkLists()

	t.Log("the next version begins without one validator, which stops until it is upgraded")
	behind := n.Others(n.Leader())[0]
	n.replace(behind, oldProgram)
	n.underLoad(func() { n.activate(behind) })
	n.checkClients(n.Validators...)
	n.checkFollowers()
	n.checkSite()
	n.checkDesk()
	n.finishBusiness()
	n.checkDeposits()
	n.audit(current)
}

// replace restarts a validator with another program.
func (n *network) replace(v *process.Validator, program string) {
	n.Stop(v)
	v.Program = program
	n.Start(v)
}

// activate takes the ledger to the next protocol version and the next day. The validator behind lacks the version, and
// is upgraded after it has stopped.
func (n *network) activate(behind *process.Validator) {
	const version = oldVersion + 1
	current := process.Program()
	day := n.AwaitStatus(n.Leader(), "answers", func(*api.StatusResponse) bool { return true }).Head.Time.Day().Next()
	n.Does("ministry", "protocol", "set", fmt.Sprint(version), "--from", day.String(), "--without", behind.Name).
		Want(0, "replace release "+oldCommit)
	n.does(current, "timekeeper", fmt.Sprintf("clock set %sT09:00:00+08:00", day))
	n.AwaitExit(behind).Want(1, "newer than this program") // the load supplies the block that stops it
	behind.Program = current
	n.Start(behind)
	n.does(current, "registry", "account group entity-1 --group Qinglan --document G-1")
	for _, v := range n.Validators {
		n.AwaitStatus(v, "follows the new version", func(s *api.StatusResponse) bool { return s.Head.ProtocolVersion == version })
	}
}

// with makes a program the client until the returned function is called.
func (n *network) with(program string) (restore func()) {
	before := n.CLI.Program
	n.CLI.Program = program
	return func() { n.CLI.Program = before }
}

// does runs a party's operation with a program.
func (n *network) does(program, party, command string) {
	n.T.Helper()
	defer n.with(program)()
	n.Does(party, strings.Fields(command)...)
}

// audit re-executes the whole published log with a program.
func (n *network) audit(program string) {
	n.T.Helper()
	defer n.with(program)()
	n.AwaitAudited(n.AwaitSame().Height, n.Validators[:1])
}

func (n *network) must(err error) {
	n.T.Helper()
	if err != nil {
		n.T.Fatal(err)
	}
}

// sendProbes sends every probe to a validator of each program.
func (n *network) sendProbes(newer, older *process.Validator) {
	n.AwaitSame()
	olderLeads := n.Leader() == older
	clients := map[*process.Validator]*api.Client{newer: n.Client("", newer), older: n.Client("", older)}
	for _, p := range n.probes() {
		for v, c := range clients {
			// A transaction behind a key's addition skips the leader's pre-check, and so reaches a block.
			proven, err := tx.ProveKey(n.Founding.Hash, p.party, n.Keys(p.party)[0])
			n.must(err)
			opener := n.Sign(p.party, tx.Operation{Operation: &tx.Operation_AddKey{AddKey: &tx.AddKey{Key: proven}}})
			for _, request := range [][][]byte{{n.Sign(p.party, p.operation)}, {opener, n.Sign(p.party, p.operation)}} {
				reason := n.lastReason(c, request)
				// The earlier release cannot decode the transaction, whether it receives it or leads.
				undecodable := p.want == tx.OperationNotInVersion && (reason == tx.UnknownOperation || reason == tx.Malformed)
				if reason != p.want && !(undecodable && (v == older || olderLeads)) {
					n.Leader()
					n.T.Errorf("%s through %s: %s, want %s", p.name, v.Name, reason, p.want)
				}
			}
		}
	}
	n.does(oldProgram, "bank", "deposit --to entity-2 --yuan 1")
	n.AwaitSame()
}

// lastReason submits a request and returns the answer to its last transaction.
func (n *network) lastReason(c *api.Client, request [][]byte) tx.Reason {
	ctx, cancel := context.WithTimeout(n.T.Context(), process.Patience)
	defer cancel()
	receipts, err := c.Submit(ctx, request)
	if refusal, ok := errors.AsType[*tx.Rejection](err); ok {
		return refusal.Reason
	}
	n.must(err)
	return receipts[len(receipts)-1].Reason
}

// openBusiness leaves a partly filled order, an undecided offset and an open obligation.
func (n *network) openBusiness() {
	n.must(os.WriteFile(n.Path("report"), []byte("report"), 0o600))
	const order = "order sign --instrument CEA22 --tonnes 2000 --limit 80 --day 2024-01-02 --reference O-1"
	for _, step := range [][2]string{
		{"registry", "issue --stage final --to entity-1 --instrument CEA22 --tonnes 10000 --document D-1 --table report " +
			"--cosign keys/region.key --cosign keys/region-2.key"},
		{"bank", "deposit --to entity-2 --yuan 500000"},
		{"verifier", "verification record --entity entity-2 --year 2023 --tonnes 100 --report report"},
		{"region", "obligation set --entity entity-2 --year 2023 --tonnes 100"},
		{"ccer-registry", "ccer register B-1 --project Wind --to entity-2 --tonnes 50 --document R-1"},
		{"entity-2", "offset apply --batch B-1 --tonnes 5 --year 2023 --application A-1"},
		{"entity-1", "holding move --instrument CEA22 --tonnes 2000 --to trading"},
		{"exchange", "day open 2024-01-02"},
		{"timekeeper", "clock set 2024-01-02T09:30:00+08:00"},
		{"entity-1", order + " --side sell --out sell.order"},
		{"entity-2", order + " --side buy --out buy.order"},
		{"exchange", "order register sell.order"},
		{"exchange", "order register buy.order"},
		{"exchange", "trade record --instrument CEA22 --price 80.00 --tonnes 1500 --buy entity-2/O-1 --sell entity-1/O-1"},
	} {
		n.does(oldProgram, step[0], step[1])
	}
}

// finishBusiness ends under the newest version what openBusiness began, partly with the commands of the earlier release.
func (n *network) finishBusiness() {
	n.does(oldProgram, "entity-1", "order withdraw O-1")
	n.does(process.Program(), "exchange", "day close 2024-01-02")
	n.does(process.Program(), "region", "application decide entity-2/A-1 --approve")
	n.does(oldProgram, "entity-2", "holding move --instrument CEA22 --tonnes 95 --to registry")
	n.does(process.Program(), "entity-2", "surrender --instrument CEA22 --tonnes 95 --year 2023 --application A-2")
	n.does(oldProgram, "region", "application decide entity-2/A-2 --approve")
	for query, want := range map[string]string{
		"obligations 2023":  `"due":100,"surrendered":95,"offset":5,"submitted":0,"short":0,"state":"complete"`,
		"holdings entity-1": `"tonnes":8500,"registry":8000,"trading":500,"locked":0`,
		"holdings entity-2": `"tonnes":1405,"registry":0,"trading":1405,"locked":0`,
		"money entity-2":    `"yuan":"380002.00","locked_yuan":"0.00"`,
	} {
		n.AwaitSame()
		n.As("auditor", strings.Fields("query --json "+query)...).Want(0, want)
	}
}

// underLoad submits deposits for entity-1 before, during and after a step.
func (n *network) underLoad(step func()) {
	load := n.StartLoad()
	load.AwaitReceipts(1)
	step()
	load.AwaitReceipts(1)
	n.receipts = append(n.receipts, load.WantKept()...)
}

// checkDeposits finds every receipt on the ledger, and every deposit once in the balance.
func (n *network) checkDeposits() {
	n.WantReceipts(n.receipts)
	money, err := n.Client("auditor").ListMoney(n.T.Context(), &api.ListMoneyRequest{Party: "entity-1"})
	const proceeds = 1500 * 80_00
	if n.must(err); money.Money[0].Amount != proceeds+tx.Fen(len(n.receipts)) {
		n.T.Errorf("entity-1 has %s after %d deposits of one fen", money.Money[0].Amount, len(n.receipts))
	}
	n.T.Logf("%d deposits, none lost", len(n.receipts))
}
