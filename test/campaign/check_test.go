//go:build linux

package campaign

import (
	"context"
	"time"

	"carbonledger/node/api"
	"carbonledger/test/process"
	"carbonledger/tx/proof"
)

// check runs "status --check" at the active validators, and returns the sites that it calls survivable.
func (n *network) check() (survivable []string, err error) {
	n.T.Helper()
	r := n.As("auditor", "status", "--check", "--json", "--timeout", "5s")
	if err := r.Err(); err != nil {
		return nil, err
	}
	for _, site := range r.JSON()["network"].(map[string]any)["survivable_sites"].([]any) {
		survivable = append(survivable, site.(string))
	}
	return survivable, nil
}

// hold keeps a fault that takes at least one of five voters away. Some site must not fail then.
func (n *network) hold(length time.Duration) {
	n.T.Helper()
	began := time.Now()
	if len(n.Active()) > 0 {
		if _, err := n.check(); err == nil {
			n.T.Error("the check passes without a voter")
		}
	}
	process.HoldFault(length - time.Since(began))
}

// awaitCheck waits until the check passes, has a payment proven, and returns a site that the check called survivable.
func (n *network) awaitCheck() (site string) {
	n.T.Helper()
	survivable := process.Await(n.T, "the check passes", n.check)
	n.proves()
	return survivable[n.random.IntN(len(survivable))]
}

// proves pays an account that the load does not use, and verifies the receipt's proof.
func (n *network) proves() {
	n.T.Helper()
	c, raw := n.Client("auditor", n.Active()...), n.Sign("bank", process.Deposit("entity-2", 1))
	defer c.Close()
	ctx, cancel := context.WithTimeout(n.T.Context(), process.Patience)
	defer cancel()
	receipts, err := c.Submit(ctx, [][]byte{raw})
	must(n.T, err)
	out, err := c.GetProof(ctx, &api.GetProofRequest{Id: receipts[0].Id})
	must(n.T, err)
	receipt, err := proof.ParseReceipt(out.Receipt)
	must(n.T, err)
	receipt.Record = out.Record
	_, err = receipt.Verify(n.policy.Load())
	must(n.T, err)
}
