// Package driver founds a ledger, signs transactions and executes blocks in one process, without consensus. Tests,
// benchmarks and demonstrations use it, so it must not import "testing". Its keys are not secret.
//
// A caller makes a genesis document with Founding and AddParty, opens it with state.Open, signs with a Signer, and
// executes with Apply. Like all shared libraries, the package imports no layer above tx.
package driver

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"reflect"
	"strings"

	"carbonledger/tx"
)

// Key derives an Ed25519 key from a name, so that a run can be repeated byte for byte.
func Key(name string) tx.PrivateKey {
	seed := sha256.Sum256([]byte(name))
	key, _ := tx.NewPrivateKey(tx.Ed25519, seed[:]) // any 32 bytes are a valid seed
	return key
}

// Validator describes a validator that nobody connects to.
func Validator(name string, voter bool, node, cosign tx.PrivateKey) tx.Validator {
	incarnation, tlsKey := sha256.Sum256([]byte("incarnation of "+name)), sha256.Sum256([]byte("TLS key of "+name))
	return tx.Validator{
		Name: name, Site: "Wuhan", Address: "/ip4/127.0.0.1/tcp/1", Voter: voter, IncarnationSha256: incarnation[:],
		TlsKeySha256: tlsKey[:], NodeKey: node.Public().Key, CosignKey: cosign.Public().Key,
	}
}

// Founding is a genesis document with a script clock, and without parties or instruments. The node key of its one
// validator, "n1", is Key("node/n1").
func Founding(chain string, version uint32, start tx.Day) tx.Founding {
	return tx.Founding{
		ChainID: chain, LogOrigin: "log.test/" + chain, Hash: sha256.Sum256([]byte(chain)), ProtocolVersion: version,
		ScriptClock: true, Start: start.Start(),
		Validators: []tx.Validator{Validator("n1", true, Key("node/n1"), Key("cosign/n1"))},
	}
}

// AddParty adds an account to a genesis document. It supplies a missing name, and an emitting entity's missing USCC.
func AddParty(f *tx.Founding, a tx.OpenAccount, keys ...tx.PrivateKey) {
	a.Name = cmp.Or(a.Name, a.Id)
	if a.Role == tx.KeyEmittingEntity {
		a.USCC = cmp.Or(a.USCC, tx.PracticeUSCC(len(f.Parties)))
	}
	for _, key := range keys {
		a.Keys = append(a.Keys, tx.ProvenKey{Key: key.Public()})
	}
	f.Parties = append(f.Parties, a)
}

// Operation wraps an operation's message, such as a *tx.Deposit. It returns a tx.Operation unchanged.
func Operation(message any) tx.Operation {
	if o, ok := message.(tx.Operation); ok {
		return o
	}
	o, fields := tx.NewOperation(reflect.TypeOf(message).Elem().Name())
	fields.Set(reflect.ValueOf(message).Elem())
	return o
}

// Signer signs for the parties of a ledger. Use NewSigner to make one.
// In its methods, by names the sender, followed by the parties that sign with it, as in "registry+hubei".
type Signer struct {
	Founding tx.Founding
	// Keyring caches the keys that sign for each party. Set an entry to sign with other keys.
	Keyring map[string][]tx.PrivateKey
	// Sent counts the signed transactions, and numbers their references.
	Sent    int
	persons func(party string) []tx.PrivateKey
	check   func(error)
}

// NewSigner signs with the keys that persons derives for a party. check must return only if its error is nil.
func NewSigner(f tx.Founding, persons func(party string) []tx.PrivateKey, check func(error)) Signer {
	return Signer{Founding: f, Keyring: map[string][]tx.PrivateKey{}, persons: persons, check: check}
}

// Keys returns the keys of all parties in by.
func (s *Signer) Keys(by string) (all []tx.PrivateKey) {
	for party := range strings.SplitSeq(by, "+") {
		if s.Keyring[party] == nil {
			s.Keyring[party] = s.persons(party)
		}
		all = append(all, s.Keyring[party]...)
	}
	return all
}

// Sign makes a transaction of operations' messages, signed by all parties in by.
func (s *Signer) Sign(by string, messages ...any) []byte {
	var operations []tx.Operation
	for _, m := range messages {
		operations = append(operations, Operation(m))
	}
	return s.SignWith(by, operations, s.Keys(by))
}

// SignWith signs with the given keys. All references have one length, so that equal transactions are equal work.
func (s *Signer) SignWith(by string, operations []tx.Operation, keys []tx.PrivateKey) []byte {
	s.Sent++
	party, _, _ := strings.Cut(by, "+")
	reference := fmt.Sprintf("%07d", s.Sent)
	body := &tx.Body{ChainId: s.Founding.ChainID, Party: party, Reference: reference, Operations: operations}
	raw, err := tx.NewTransaction(s.Founding.Hash, body, keys...)
	s.check(err)
	return raw
}

// entry matches state.Entry.
type entry interface {
	~struct {
		Index uint64
		Block []byte
	}
}

// Ledger is a *state.Ledger, whose Apply takes state.Entry and returns state.Applied. Go infers the type parameters.
type Ledger[Entry entry, Applied any] interface {
	Head() tx.Head
	AppliedIndex() uint64
	Apply([]Entry) ([]Applied, error)
}

// Apply executes b as a ledger's next block. It stamps b with ledger time, and links it to the head.
func Apply[Entry entry, Applied any](l Ledger[Entry, Applied], b tx.Block) (none Applied, err error) {
	head := l.Head()
	b.Stamp, b.AppliedHeight, b.AppliedHash = head.Time, head.Height, head.Hash
	encoded, err := b.Marshal()
	if err != nil {
		return none, err
	}
	applied, err := l.Apply([]Entry{{Index: l.AppliedIndex() + 1, Block: encoded}})
	if err != nil {
		return none, err
	}
	return applied[0], nil
}
