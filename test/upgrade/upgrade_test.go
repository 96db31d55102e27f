//go:build upgrade && unix

package upgrade

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"

	"carbonledger/node/api"
	"carbonledger/test/process"
	"carbonledger/tx"
)

// TestUpgrade takes a network from the previous release to protocol version 2, one validator at a time and under
// load. On the way each program leads validators of the other, and is sent everything that version 2 adds.
func TestUpgrade(t *testing.T) {
	n := found(t)
	wuhan, shanghai, beijing := n.validators[0], n.validators[1], n.validators[2]
	for _, v := range n.validators {
		n.start(v, oldProgram)
	}
	n.awaitAgreement()
	n.openBusiness()
	load := n.newLoad()

	t.Log("the previous release leads")
	load.during(func() { n.replace(beijing, newProgram) })
	n.sendProbes(beijing, wuhan)

	t.Log("this build leads")
	load.during(func() { n.replace(wuhan, newProgram) })
	n.sendProbes(wuhan, shanghai)
	n.audit(oldProgram)

	t.Log("a validator goes back to the previous release, and forward again")
	load.during(func() {
		n.replace(beijing, oldProgram)
		n.replace(beijing, newProgram)
		n.replace(shanghai, newProgram)
	})
	n.awaitAgreement()

	t.Log("version 2 begins")
	load.during(func() {
		n.does(newProgram, "ministry", "protocol set 2 --from 2024-01-03")
		n.does(newProgram, "timekeeper", "clock set 2024-01-03T09:00:00+08:00")
		n.does(newProgram, "registry", "account group entity-1 --group Qinglan --document G-1")
	})
	if head := n.awaitAgreement(); head.ProtocolVersion != 2 {
		t.Fatalf("the ledger follows version %d", head.ProtocolVersion)
	}
	n.finishBusiness()
	load.check()
	n.audit(newProgram)
}

// replace restarts a validator with another program, and waits until it serves.
func (n *network) replace(v *validator, program string) {
	n.stop(v)
	n.start(v, program)
	c := n.client(v)
	process.Await(n.t, v.name+" serves", func() (*api.StatusResponse, error) { return n.status(v, c) })
}

// sendProbes sends every probe to a validator of each program.
func (n *network) sendProbes(newer, older *validator) {
	n.awaitAgreement()
	clients := map[*validator]*api.Client{newer: n.client(newer), older: n.client(older)}
	for _, p := range n.probes() {
		for v, c := range clients {
			// A transaction behind a key's addition skips the leader's pre-check, and so reaches a block.
			proven, err := tx.ProveKey(n.domain, p.party, n.keys(p.party)[0])
			n.must(err)
			opener := n.sign(p.party, tx.Operation{Operation: &tx.Operation_AddKey{AddKey: &tx.AddKey{Key: proven}}})
			for _, request := range [][][]byte{{n.sign(p.party, p.operation)}, {opener, n.sign(p.party, p.operation)}} {
				reason := n.lastReason(c, request)
				// The previous release cannot decode the transaction, whether it receives it or leads.
				undecodable := p.want == tx.OperationNotInVersion && (reason == tx.UnknownOperation || reason == tx.Malformed)
				if reason != p.want && !(undecodable && (v == older || older.name == "wuhan-1")) {
					n.t.Errorf("%s through %s: %s, want %s", p.name, v.name, reason, p.want)
				}
			}
		}
	}
	n.does(oldProgram, "bank", "deposit --to entity-2 --yuan 1")
	n.awaitAgreement()
}

// lastReason submits a request and returns the answer to its last transaction.
func (n *network) lastReason(c *api.Client, request [][]byte) tx.Reason {
	ctx, cancel := context.WithTimeout(n.t.Context(), process.Patience)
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
	n.must(os.WriteFile(n.path("report"), []byte("report"), 0o600))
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

// finishBusiness ends under version 2 what openBusiness began, partly with the commands of the previous release.
func (n *network) finishBusiness() {
	n.does(oldProgram, "entity-1", "order withdraw O-1")
	n.does(newProgram, "exchange", "day close 2024-01-02")
	n.does(newProgram, "region", "application decide entity-2/A-1 --approve")
	n.does(oldProgram, "entity-2", "holding move --instrument CEA22 --tonnes 95 --to registry")
	n.does(newProgram, "entity-2", "surrender --instrument CEA22 --tonnes 95 --year 2023 --application A-2")
	n.does(oldProgram, "region", "application decide entity-2/A-2 --approve")
	for query, want := range map[string]string{
		"obligations 2023":  `"due":100,"surrendered":95,"offset":5,"submitted":0,"short":0,"state":"complete"`,
		"holdings entity-1": `"tonnes":8500,"registry":8000,"trading":500,"locked":0`,
		"holdings entity-2": `"tonnes":1405,"registry":0,"trading":1405,"locked":0`,
		"money entity-2":    `"yuan":"380002.00","locked_yuan":"0.00"`,
	} {
		args := append([]string{"query", "--json", "--party", "auditor", "--key", "keys/auditor.key", "--min-height",
			fmt.Sprint(n.awaitAgreement().Height)}, strings.Fields(query)...)
		if out := n.run(newProgram, args...); !strings.Contains(out, want) {
			n.t.Errorf("query %s: %s, want %s", query, out, want)
		}
	}
}

// load deposits one fen after the other for entity-1, and keeps every receipt.
type load struct {
	n        *network
	client   *api.Client
	keys     []tx.PrivateKey
	receipts []tx.Receipt
}

func (n *network) newLoad() *load {
	return &load{n: n, client: n.client(n.validators...), keys: n.keys("bank")}
}

// during submits deposits while a step runs, and at least one.
func (l *load) during(step func()) {
	done := make(chan struct{})
	var submitter sync.WaitGroup
	submitter.Go(func() {
		for {
			if err := l.deposit(); err != nil {
				l.n.t.Errorf("a deposit failed: %v", err)
				return
			}
			select {
			case <-done:
				return
			default:
			}
		}
	})
	defer submitter.Wait()
	defer close(done)
	step()
}

func (l *load) deposit() error {
	deposit := tx.Operation{Operation: &tx.Operation_Deposit{Deposit: &tx.Deposit{Party: "entity-1", Amount: 1}}}
	raw, err := tx.NewTransaction(l.n.domain, l.n.body("bank", deposit), l.keys...)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), process.Patience)
	defer cancel()
	receipts, err := l.client.Submit(ctx, [][]byte{raw})
	if err != nil {
		return err
	}
	if receipts[0].Reason != tx.Accepted {
		return fmt.Errorf("refused with %s", receipts[0].Reason)
	}
	l.receipts = append(l.receipts, receipts[0])
	return nil
}

// check finds every receipt on the ledger, and every deposit once in the balance.
func (l *load) check() {
	t := l.n.t
	l.client.SetMinHeight(l.n.awaitAgreement().Height)
	for _, r := range l.receipts {
		stored, err := l.client.GetReceipt(t.Context(), &api.GetReceiptRequest{Id: r.Id})
		if l.n.must(err); !r.Equal(stored.Receipt) {
			t.Fatalf("the receipt %v is now %v", &r, stored.Receipt)
		}
	}
	money, err := l.client.ListMoney(t.Context(), &api.ListMoneyRequest{Party: "entity-1"})
	const proceeds = 1500 * 80_00
	if l.n.must(err); money.Money[0].Amount != proceeds+tx.Fen(len(l.receipts)) {
		t.Errorf("entity-1 has %s after %d deposits of one fen", money.Money[0].Amount, len(l.receipts))
	}
	t.Logf("%d deposits, none lost", len(l.receipts))
}
