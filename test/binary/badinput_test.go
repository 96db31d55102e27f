//go:build unix

package binary

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"math"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"carbonledger/node/api"
	"carbonledger/test/process"
	"carbonledger/tx"
)

// TestBadInput: every wrong thing that a client can send gets a clear no that
// names it, and leaves nothing behind.
func TestBadInput(t *testing.T) {
	t.Parallel()
	n := process.Start(t, three())
	n.Does("registry", issue(n, "--to", "entity-1", "--instrument", "CEA22", "--tonnes", "100", "--document", "doc-1")...)
	n.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1,000.00")
	n.Subtest("files", func(t *testing.T) { badFiles(t, n) })
	n.Subtest("operations", func(t *testing.T) { badOperations(t, n) })
	n.Subtest("keys", func(t *testing.T) { revokedKey(t, n) })
	n.Subtest("one person", func(t *testing.T) { onePerson(t, n) })
	n.Subtest("requests", func(t *testing.T) { badRequests(t, n) })
	n.Subtest("noise", func(t *testing.T) { noiseAtPorts(t, n) })

	// What was refused changed nothing, and every replica refused alike.
	height := n.AwaitSame().Height
	n.As("auditor", "query", "holdings").Want(0, "entity-1  CEA22       100 ", "1 of 1 holdings")
	n.As("auditor", "query", "money").Want(0, "entity-1  1,000.00", "entity-2  0.00", "2 of 2")
	process.Run(t, "query", "conservation", "--api", n.Validators[1].API).Want(0, "CEA22")
	n.AwaitAudited(height, n.Validators)
	n.Audit(n.Validators).Want(0, "passed")
}

// badFiles are found out before anything is sent; the message names the file.
func badFiles(t *testing.T, n *process.Network) {
	good := signedFile(n, "bank", "deposit", "--to", "entity-1", "--yuan", "5")
	raw, err := os.ReadFile(good)
	if err != nil {
		t.Fatal(err)
	}
	noise := make([]byte, 4000)
	if _, err := rand.Read(noise); err != nil {
		t.Fatal(err)
	}
	other := process.Found(t, founded(one(), "--chain-id", "elsewhere"))
	foreign := signedFile(other, "bank", "deposit", "--to", "entity-1", "--yuan", "5")
	foreignRaw, err := os.ReadFile(foreign)
	if err != nil {
		t.Fatal(err)
	}
	signature := append([]byte{}, raw...)
	signature[len(signature)-1] ^= 1
	for _, c := range []struct {
		name    string
		content []byte
		says    string
	}{
		{"signature", signature, "BAD_SIGNATURE"},
		{"chain", foreignRaw, "on chain test with genesis " + n.Founding.Hash.String()},
		{"twice", append(append([]byte{}, raw...), raw...), "MALFORMED"},
		{"cut", raw[:len(raw)-1], "MALFORMED"},
		{"noise", noise, "MALFORMED"},
		{"empty", nil, "NO_OPERATIONS"},
		{"large", make([]byte, tx.MaxTransactionBytes+1), "have 60000, want 60001"},
	} {
		file := filepath.Join(t.TempDir(), c.name+".tx")
		if err := os.WriteFile(file, c.content, 0o644); err != nil {
			t.Fatal(err)
		}
		// The good one beside it is not sent either.
		n.As("bank", "submit", good, file).Want(2, "nothing was sent: "+file, c.says)
	}
	n.As("bank", "receipt", good).Want(4, "no block up to height ")
	// A command for one network at the nodes of another.
	asOther := n.PartyArgs(n.Validators, "bank", "deposit", "--to", "entity-1", "--yuan", "5", "--yes")
	for i, w := range asOther {
		if w == n.Genesis {
			asOther[i] = other.Genesis
		}
	}
	process.Run(t, asOther...).Want(1, "the node serves chain test with genesis "+n.Founding.Hash.String(), "of chain elsewhere with genesis "+other.Founding.Hash.String(), "use the network's own document")
}

// badOperations are refused by the ledger, with numbers and height.
func badOperations(t *testing.T, n *process.Network) {
	transfer := func(party string, words ...string) process.Result {
		return n.As(party, append([]string{"transfer", "--to", "entity-2", "--instrument", "CEA22", "--tonnes", "1", "--yes"}, words...)...)
	}
	transfer("entity-1", "--tonnes", "140").Want(3, "rejected at height ", "CEA22 of entity-1: there were 100 t, asked for 140 t: short by 40 t")
	n.As("bank", "withdraw", "--from", "entity-1", "--yuan", "1,000.01", "--yes").Want(3, "rejected at height ", "INSUFFICIENT_MONEY", "short by 0.01 yuan")
	transfer("entity-1", "--expiry", "2020-01-01T00:00:00+08:00").Want(3, "EXPIRED", "it expired after 2020-01-01")
	transfer("entity-1", "--instrument", "CEA99").Want(3, "UNKNOWN_INSTRUMENT", "CEA99")
	transfer("entity-1", "--to", "nobody").Want(3, "UNKNOWN_COUNTERPARTY", "nobody")
	n.As("bank", issue(n, "--to", "entity-1", "--instrument", "CEA22", "--tonnes", "1", "--document", "d", "--yes")...).Want(3, "WRONG_ROLE")
	n.As("registry", issue(n, "--to", "entity-1", "--instrument", "CEA22", "--tonnes", "9223372036854775807", "--document", "all",
		"--confirm-unusual", "9223372036854775807", "--yes")...).Want(3, "ALLOCATION_OVER_MOST")
	const greatest = "92,233,720,368,547,758.07"
	n.As("bank", "deposit", "--to", "entity-1", "--yuan", greatest, "--confirm-unusual", greatest, "--yes").Want(3, "AMOUNT_OVERFLOW")

	// A party that the ledger does not know, and another party's key.
	for party, says := range map[string]string{"nobody": "UNKNOWN_PARTY", "entity-2": "NOT_SIGNED_BY_PARTY"} {
		words := n.PartyArgs(n.Validators, "entity-1", "deposit", "--to", "entity-1", "--yuan", "1", "--yes")
		for i, w := range words {
			if w == "--party" {
				words[i+1] = party
			}
		}
		process.Run(t, words...).Want(3, says, party)
	}

	// A reference is used once: the first transaction is named.
	first := transfer("entity-1", "--reference", "r-1", "--to", "entity-1").Want(3, "SAME_PARTY").Field("transaction")
	transfer("entity-1", "--reference", "r-1").Want(3, "REFERENCE_REUSED", "the reference belongs to transaction "+first)
}

// revokedKey: from the block of its revocation on a key does nothing.
func revokedKey(t *testing.T, n *process.Network) {
	secret, second := secretFile(t), filepath.Join(t.TempDir(), "second.key")
	n.As("exchange", "key", "revoke", n.KeyFile("exchange"), "--yes").Want(3, "TOO_FEW_PERSONS")
	process.Run(t, "keys", "new", second, "--scheme", "sm2", "--passphrase-file", secret, "--work-factor", "10").Must()
	proven := process.Run(t, "keys", "prove", second, "--genesis", n.Genesis, "--party", "exchange", "--passphrase-file", secret).Must()
	n.Does("exchange", "key", "add", proven.Text())
	n.As("exchange", "key", "add", proven.Text(), "--yes").Want(3, "KEY_IN_USE")
	old := n.Keys("exchange")[0].Public().String()
	n.Does("exchange", "key", "revoke", old)
	n.As("exchange", "day", "open", "2030-01-02", "--yes").Want(3, "KEY_REVOKED", old+" of exchange")
	n.As("exchange", "query", "block", "1").Want(1, "key")
}

// onePerson: whoever has one key of the ministry, or of its bank, makes nothing out of nothing
// and stops no validator; and two persons move to no version that the programs lack.
func onePerson(t *testing.T, n *process.Network) {
	alone := func(party string, args ...string) process.Result {
		return process.Run(t, append(args, "--yes", "--api", process.Addresses(n.Validators...), "--genesis", n.Genesis, "--party", party, "--key", n.KeyFile(party))...)
	}
	const missing = "MISSING_SECOND_PERSON"
	alone("bank", "deposit", "--to", "entity-1", "--yuan", "10,000,000,000.00", "--confirm-unusual", "10,000,000,000").Want(3, missing)
	alone("ministry", "parameter", "set", "offset.share", "99/100", "--from", "2099-01-01").Want(3, missing)
	alone("ministry", "validator", "remove", n.Validators[2].Name).Want(3, missing)
	alone("registry", "key", "recover", "ministry", "--document", "D", "--proven", proven(n, "ministry"), "--cosign", n.KeyFile("registry-2"), "--cosign", n.KeyFile("ministry")).
		Want(3, "MISSING_COSIGNATURE", "operation 1: exchange")
	n.As("ministry", "protocol", "set", "7", "--from", "2099-01-01", "--yes").Want(1, "do not know protocol version 7", n.Validators[0].Name+" (knows 6)")
	// Who goes around the command is refused by the ledger.
	raw, err := tx.NewTransaction(n.Founding.Hash, &tx.Body{ChainId: n.Founding.ChainID, Party: "ministry", Reference: "v2", Operations: []tx.Operation{
		{Operation: &tx.Operation_SetProtocolVersion{SetProtocolVersion: &tx.SetProtocolVersion{Version: 7, From: 20990101}}},
	}}, n.Keys("ministry")...)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), process.Patience)
	defer cancel()
	receipts, err := n.Client("").Submit(ctx, [][]byte{raw})
	if err != nil || receipts[0].Reason != tx.VersionNotKnown {
		t.Errorf("an unknown version: %v, %v", receipts, err)
	}
}

// proven is a new key with its proof for a party.
func proven(n *process.Network, party string) string {
	secret, key := secretFile(n.T), filepath.Join(n.T.TempDir(), "new.key")
	process.Run(n.T, "keys", "new", key, "--passphrase-file", secret, "--work-factor", "10").Must()
	return process.Run(n.T, "keys", "prove", key, "--genesis", n.Genesis, "--party", party, "--passphrase-file", secret).Must().Text()
}

// badRequests go around the client's own checks.
func badRequests(t *testing.T, n *process.Network) {
	bank, c := n.Keys("bank"), n.Client("")
	submit := func(raws ...[]byte) ([]tx.Receipt, error) {
		ctx, cancel := context.WithTimeout(context.Background(), process.Patience)
		defer cancel()
		return c.Submit(ctx, raws)
	}
	body := func(reference string, amount tx.Fen) *tx.Body {
		return &tx.Body{ChainId: "test", Party: "bank", Reference: reference, Operations: []tx.Operation{
			{Operation: &tx.Operation_Deposit{Deposit: &tx.Deposit{Party: "entity-1", Amount: amount}}},
		}}
	}
	sign := func(b *tx.Body) []byte {
		raw, err := tx.NewTransaction(n.Founding.Hash, b, bank...)
		if err != nil {
			t.Fatal(err)
		}
		return raw
	}

	// Refused by the ledger, with a receipt.
	half := body("half", 700)
	half.Operations = append(half.Operations, body("", -1).Operations...)
	for raw, want := range map[string]tx.Reason{
		string(sign(body("negative", -5))):         tx.AmountNotPositive,
		string(sign(body("zero", 0))):              tx.AmountNotPositive,
		string(sign(body("most", math.MaxInt64))):  tx.AmountOverflow,
		string(sign(body("least", math.MinInt64))): tx.AmountNotPositive,
		string(sign(half)):                         tx.AmountNotPositive,
	} {
		receipts, err := submit([]byte(raw))
		if err != nil || receipts[0].Reason != want {
			t.Errorf("want %s, got %v, %v", want, receipts, err)
		}
	}

	// Refused at the gate: no block takes them, nor what came in the same request.
	otherChain := body("chain", 1)
	otherChain.ChainId = "elsewhere"
	good, unsigned := sign(body("good", 1)), sign(body("unsigned", 1))
	unsigned[len(unsigned)-1] ^= 1
	b, err := body("unknown", 1).Marshal()
	if err != nil {
		t.Fatal(err)
	}
	// Field 5 of a body is an operation; this one has a field 2000 that no version knows.
	unknown, err := tx.SignBody(n.Founding.Hash, append(b, 5<<3|2, 3, 0x82, 0x7d, 0), nil, bank...)
	if err != nil {
		t.Fatal(err)
	}
	for _, bad := range []struct {
		raw  []byte
		want tx.Reason
	}{
		{unsigned, tx.BadSignature},
		{unknown, tx.UnknownOperation},
		{sign(otherChain), tx.WrongChain},
		{append(append([]byte{}, good...), good...), tx.Malformed},
		{[]byte(strings.Repeat("noise", 100)), tx.Malformed},
		{make([]byte, tx.MaxTransactionBytes+1), tx.TooLarge},
	} {
		_, err := submit(good, bad.raw)
		var no *tx.Rejection
		if !errors.As(err, &no) || no.Reason != bad.want || !errors.Is(err, api.ErrWithoutEffect) {
			t.Errorf("want %s, without effect; got %v", bad.want, err)
		}
	}
	for _, c := range []struct {
		raws [][]byte
		says string
	}{
		{nil, "none given"},
		{copies([]byte("x"), 20_001), "at most 20000 in one request"},
		{append(copies(make([]byte, tx.MaxTransactionBytes), 100), good), "send fewer transactions in one request"},
	} {
		if _, err := submit(c.raws...); !errors.Is(err, api.ErrWithoutEffect) || !strings.Contains(err.Error(), c.says) {
			t.Errorf("a request of %d transactions: %v, want %q", len(c.raws), err, c.says)
		}
	}
	id, err := tx.TransactionID(n.Founding.Hash, good)
	if err != nil {
		t.Fatal(err)
	}
	process.Run(t, "receipt", hex.EncodeToString(id[:]), "--api", n.Validators[0].API).Want(4, "no block up to height ")
}

func copies(b []byte, count int) [][]byte {
	all := make([][]byte, count)
	for i := range all {
		all[i] = b
	}
	return all
}

// noiseAtPorts: strangers that speak no protocol of ours disturb nobody.
func noiseAtPorts(t *testing.T, n *process.Network) {
	noise := make([]byte, 64<<10)
	if _, err := rand.Read(noise); err != nil {
		t.Fatal(err)
	}
	v := n.Validators[0]
	for _, address := range []string{v.API, v.Metrics, process.Loopback(v.PeerPort)} {
		conn, err := net.DialTimeout("tcp", address, process.Patience)
		if err != nil {
			t.Fatal(err)
		}
		_ = conn.SetDeadline(time.Now().Add(process.Patience))
		// The other side may hang up on the way.
		_, _ = conn.Write(noise)
		_ = conn.Close()
	}
	n.Does("bank", "deposit", "--to", "entity-2", "--yuan", "1")
	n.Does("bank", "withdraw", "--from", "entity-2", "--yuan", "1")
	n.AwaitServing(v)
}
