//go:build unix

package process

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"carbonledger/node/api"
	"carbonledger/tx"
)

// KeyFile returns the path of a founding party's key. An institution's second person is "PARTY-2".
func (n *Network) KeyFile(party string) string { return n.Path("keys", party+".key") }

// Keys returns the private keys of a founding party's one or two persons.
func (n *Network) Keys(party string) (keys []tx.PrivateKey) {
	n.T.Helper()
	for i, file := range []string{n.KeyFile(party), n.KeyFile(party + "-2")} {
		if i == 0 || exists(file) {
			key, err := readKey(file, n.options.Passphrase)
			n.must(err)
			keys = append(keys, key)
		}
	}
	return keys
}

// PartyArgs completes a party's command with the validators' addresses, the genesis document and its key. With --yes,
// and without --prepare, an institution's second person cosigns.
func (n *Network) PartyArgs(at []*Validator, party string, args ...string) []string {
	args = slices.Clone(args)
	if second := n.KeyFile(party + "-2"); exists(second) && slices.Contains(args, "--yes") && !slices.Contains(args, "--prepare") {
		args = append(args, "--cosign", second)
	}
	return append(args, "--api", Addresses(at...), "--genesis", n.Genesis, "--party", party, "--key", n.KeyFile(party))
}

// As runs a party's command against the active validators.
func (n *Network) As(party string, args ...string) Result {
	n.T.Helper()
	return n.AsAt(n.Active(), party, args...)
}

// AsAt runs a party's command against the given validators.
func (n *Network) AsAt(at []*Validator, party string, args ...string) Result {
	n.T.Helper()
	return n.CLI.Run(n.PartyArgs(at, party, args...)...)
}

// Does runs a party's operation with --yes, and ends the test unless the ledger accepts it.
func (n *Network) Does(party string, args ...string) Result {
	n.T.Helper()
	return n.As(party, append(slices.Clone(args), "--yes")...).Must()
}

// Audit audits the logs of validators with the policy and the token that init wrote. Later flags override them.
// A failed audit is never retried.
func (n *Network) Audit(of []*Validator, flags ...string) Result {
	n.T.Helper()
	args := []string{"audit", "--genesis", n.Genesis, "--policy", n.Path("policy.txt"), "--token-file", n.Path("keys", "auditor.token")}
	for _, v := range of {
		args = append(args, "http://"+v.HTTP)
	}
	r := n.CLI.Run(append(args, flags...)...)
	r.final = true
	return r
}

// AwaitAudited waits until the validators have published the log up to a height, and it passes the audit.
func (n *Network) AwaitAudited(height uint64, of []*Validator, flags ...string) {
	n.T.Helper()
	passed := false
	defer func() {
		if !passed { // also if a lost precondition ended the wait
			n.T.Errorf("no audit of height %d passed", height)
		}
	}()
	Until(n.T, fmt.Sprint("an audit of height ", height), func() error {
		r := n.Audit(of, append(slices.Clone(flags), "--json")...)
		if err := r.Err(); err != nil {
			return err
		}
		if audited := uint64(r.JSON()["height"].(float64)); audited < height {
			return fmt.Errorf("the log ends at height %d", audited)
		}
		return nil
	})
	passed = true
}

// Client returns a client that reads as a founding party, or anonymously if party is empty. It asks the given
// validators, by default all, and is closed when the test ends.
func (n *Network) Client(party string, at ...*Validator) *api.Client {
	n.T.Helper()
	if len(at) == 0 {
		at = n.Validators
	}
	config := api.ClientConfig{Addresses: strings.Split(Addresses(at...), ","), Domain: n.Founding.Hash, Refounding: n.Refounding}
	if party != "" {
		config.Party, config.Key = party, &n.Keys(party)[0]
	}
	client, err := api.NewClient(config)
	n.must(err)
	n.T.Cleanup(func() { _ = client.Close() })
	return client
}

// Body returns the body of a transaction with a new reference. Any goroutine may call it.
func (n *Network) Body(party string, operations ...tx.Operation) *tx.Body {
	return &tx.Body{ChainId: n.Founding.ChainID, Party: party, Reference: fmt.Sprint("harness-", n.references.Add(1)), Operations: operations}
}

// Sign returns a transaction with a new reference, signed by all persons of a founding party.
func (n *Network) Sign(party string, operations ...tx.Operation) []byte {
	n.T.Helper()
	raw, err := tx.NewTransaction(n.Founding.Hash, n.Body(party, operations...), n.Keys(party)...)
	n.must(err)
	return raw
}

// Commit submits transactions to the active validators, and ends the test unless the ledger accepts them all.
func (n *Network) Commit(transactions ...[]byte) []tx.Receipt {
	n.T.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), Patience)
	defer cancel()
	client := n.Client("", n.Active()...)
	defer client.Close()
	receipts, err := client.Submit(ctx, transactions)
	if err != nil {
		fail(n.T, "submit: %v", err)
		n.T.FailNow()
	}
	for _, r := range receipts {
		if r.Reason != tx.Accepted {
			n.T.Fatalf("the ledger rejects a transaction: %v", r.Rejection())
		}
	}
	return receipts
}

// Deposit returns the operation by which the bank pays fen into a party's account.
func Deposit(party string, fen tx.Fen) tx.Operation {
	return tx.Operation{Operation: &tx.Operation_Deposit{Deposit: &tx.Deposit{Party: party, Amount: fen}}}
}
