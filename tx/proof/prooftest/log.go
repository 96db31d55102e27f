// Package prooftest provides a small in-memory transparency log for tests. Every entry added to it has a receipt that
// the log's policy accepts.
package prooftest

import (
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"testing"

	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// Log is an in-memory transparency log with two cosigners. Its policy requires both.
type Log struct {
	t       *testing.T
	Origin  string
	Records [][]byte
	// Script marks the receipts of new transactions as coming from a network with a script clock (simulated time).
	Script bool
}

// Domain is the genesis hash of the test log's network.
var Domain = tx.Domain(sha256.Sum256([]byte("a genesis document")))

// New returns a log that contains only the genesis record.
func New(t *testing.T) *Log {
	l := &Log{t: t, Origin: "register.example/chain"}
	l.Add(tx.FoundingRecord(Domain))
	return l
}

func secretOf(name string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(name))
	return ed25519.NewKeyFromSeed(seed[:])
}

// Add appends r to the log and returns its index.
func (l *Log) Add(r *tx.OutcomeRecord) uint64 {
	l.t.Helper()
	raw, err := r.Marshal()
	if err != nil {
		l.t.Fatal(err)
	}
	l.Records = append(l.Records, raw)
	return uint64(len(l.Records) - 1)
}

// Book appends a block with one transaction, in which party sends operations, and returns the record's index. outcome
// is the transaction's receipt, whose identifying fields Book fills in.
func (l *Log) Book(party string, outcome tx.Receipt, operations ...tx.Operation) uint64 {
	l.t.Helper()
	return l.BookCarried(party, outcome, nil, operations...)
}

// Approve appends a transaction in which party prepares the operations, and a second one that approves and carries them
// out. It returns the index of the second.
func (l *Log) Approve(party string, prepared ...tx.Operation) uint64 {
	l.t.Helper()
	index := l.Book(party, tx.Receipt{}, tx.Operation{Operation: &tx.Operation_Prepare{Prepare: &tx.Prepare{Operations: prepared}}})
	r, err := tx.DecodeRecord(l.Records[index])
	if err != nil {
		l.t.Fatal(err)
	}
	d, err := tx.Decode(r.Transaction)
	if err != nil {
		l.t.Fatal(err)
	}
	carried := []tx.CarriedOut{{Index: index, Body: d.Transaction.Body}}
	return l.BookCarried(party, tx.Receipt{}, carried, tx.Operation{Operation: &tx.Operation_Approve{Approve: &tx.Approve{Prepared: r.Receipt.Id}}})
}

// BookCarried is like Book, and also records the prepared transactions that the transaction carried out.
func (l *Log) BookCarried(party string, outcome tx.Receipt, carried []tx.CarriedOut, operations ...tx.Operation) uint64 {
	l.t.Helper()
	secret := sha256.Sum256([]byte(party))
	key, err := tx.NewPrivateKey(tx.Ed25519, secret[:])
	if err != nil {
		l.t.Fatal(err)
	}
	index := uint64(len(l.Records))
	if outcome.Reference == "" {
		outcome.Reference = fmt.Sprintf("r-%d", index)
	}
	raw, err := tx.NewTransaction(Domain, &tx.Body{ChainId: "cets-test", Party: party, Reference: outcome.Reference, Operations: operations}, key)
	if err != nil {
		l.t.Fatal(err)
	}
	id, err := tx.TransactionID(Domain, raw)
	if err != nil {
		l.t.Fatal(err)
	}
	outcome.Id, outcome.Height, outcome.Party, outcome.ScriptClock, outcome.Index = id[:], index, party, l.Script, index
	outcome.Time = tx.Instant(1_735_606_800_000 + int64(index))
	return l.Add(&tx.OutcomeRecord{
		Height: index, PreviousHash: id[:], Head: &tx.BlockHead{Proposer: "wuhan-1", Stamp: outcome.Time, AppliedHash: id[:]}, Transaction: raw, Receipt: &outcome,
		CarriedOut: carried, Records: 1,
	})
}

func (l *Log) nodes(level uint, first uint64, count int) ([]proof.Hash, error) {
	if level != 0 {
		return nil, errors.New("the log is small")
	}
	var all []proof.Hash
	for _, r := range l.Records[first : first+uint64(count)] {
		all = append(all, proof.LeafHash(r))
	}
	return all, nil
}

// Receipt returns the encoded receipt for the entry at index, under a checkpoint of the log's current size.
func (l *Log) Receipt(index uint64) []byte {
	l.t.Helper()
	size := uint64(len(l.Records))
	root, err := proof.Root(size, l.nodes)
	if err != nil {
		l.t.Fatal(err)
	}
	path, err := proof.Inclusion(index, size, l.nodes)
	if err != nil {
		l.t.Fatal(err)
	}
	c := proof.Checkpoint{Origin: l.Origin, Size: size, Root: root}
	own, err := c.SignOrigin(secretOf(l.Origin))
	if err != nil {
		l.t.Fatal(err)
	}
	lines := [][]byte{own}
	for i, v := range []string{"wuhan-1", "shanghai-1"} {
		line, err := c.Cosign(proof.CosignerName(l.Origin, v), secretOf(v), uint64(1_735_606_900+i))
		if err != nil {
			l.t.Fatal(err)
		}
		lines = append(lines, line)
	}
	r := proof.Receipt{Index: index, Path: path, Checkpoint: c.Note(lines...), Record: l.Records[index]}
	return r.Encode()
}

// PolicyText returns the text of a policy that trusts this log and requires both of its cosigners.
func (l *Log) PolicyText() string {
	public := func(name string) ed25519.PublicKey { return secretOf(name).Public().(ed25519.PublicKey) }
	names := []string{"wuhan-1", "shanghai-1"}
	var keys []string
	for _, n := range names {
		keys = append(keys, proof.CosignerVKey(proof.CosignerName(l.Origin, n), public(n)))
	}
	return proof.WritePolicy(proof.OriginVKey(l.Origin, public(l.Origin)), names, keys, 2)
}

// Policy returns the parsed form of PolicyText.
func (l *Log) Policy() *proof.Policy {
	l.t.Helper()
	p, err := proof.ParsePolicy(l.PolicyText())
	if err != nil {
		l.t.Fatal(err)
	}
	return p
}
