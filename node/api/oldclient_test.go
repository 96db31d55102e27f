package api

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"carbonledger/internal/voterchain"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// What a client gets in place of a log entry.
const gotWhole, gotExtract, gotRefusal = "whole", "extract", "refusal"

func formOf(t *testing.T, isExtract bool, err error) string {
	t.Helper()
	switch info := infoOf(err); {
	case info != nil && info.Reason == reasonClientTooOld && strings.Contains(err.Error(), "install a release newer than 4f746d7"):
		return gotRefusal
	case err != nil:
		t.Fatal(err)
	case isExtract:
		return gotExtract
	}
	return gotWhole
}

// entryForms asks, as e00, for entries of every kind by every method that can return an extract.
func entryForms(t *testing.T, s *solo, c LedgerClient) map[string]string {
	token, err := tx.NewToken(s.domain(), "e00", keyOf("e00"), tx.Instant(time.Now().Add(time.Hour).UnixMilli()))
	if err != nil {
		t.Fatal(err)
	}
	ctx := metadata.AppendToOutgoingContext(t.Context(), metadataToken, "Bearer "+token)
	forms, count := map[string]string{}, 0
	send := func(party string, operations ...tx.Operation) []byte {
		count++
		receipts, err := s.Submit(ctx, [][]byte{s.sign(t, party, fmt.Sprint("form-", count), operations...)})
		if err != nil {
			t.Fatal(err)
		}
		return receipts[0].Id
	}
	entry := func(name string, id []byte) {
		transaction, err := c.GetTransaction(ctx, &GetTransactionRequest{Id: id})
		forms["transaction of "+name] = formOf(t, err == nil && len(transaction.Transaction) == 0, err)
		receipt, err := c.GetProof(ctx, &GetProofRequest{Id: id})
		forms["proof of "+name] = formOf(t, err == nil && proof.IsExtract(receipt.Record), err)
		statement, err := c.ListStatement(ctx, &ListStatementRequest{Party: "e00"})
		forms["statement with "+name] = formOf(t, err == nil && proof.IsExtract(statement.Entries[len(statement.Entries)-1].Record), err)
	}
	entry("a deposit", send("bank", deposit("e00", 5)))
	entry("a batch", send("bank", deposit("e00", 5), deposit("e01", 7)))

	clock := func(at tx.Instant) tx.Operation {
		return tx.Operation{Operation: &tx.Operation_SetClock{SetClock: &tx.SetClock{Time: at}}}
	}
	root := func(name, party string, operations ...tx.Operation) {
		send("timekeeper", clock(s.ledger.Head().Time+tx.Instant(time.Hour.Milliseconds()))) // roots are an hour apart
		s.must(t, "auditor", fmt.Sprint("root-", count), tx.Operation{Operation: &tx.Operation_TakeStateRoot{TakeStateRoot: &tx.TakeStateRoot{}}})
		send(party, operations...)
		forms["root in "+name] = rootForm(ctx, t, c)
	}
	root("a public operation", "timekeeper", clock(s.ledger.Head().Time.Day().Next().Start()))
	root("a refused public operation", "timekeeper", clock(today.Start()-1))
	root("its deposit", "bank", deposit("e00", 5))
	root("its own refusal", "e00", transfer("e01", "CEA22", 1))
	root("a batch", "bank", deposit("e00", 5), deposit("e01", 7))
	root("another firm's deposit", "bank", deposit("e01", 7))
	root("a refusal that names it", "bank", deposit("e00", -1))
	return forms
}

func rootForm(ctx context.Context, t *testing.T, c LedgerClient) string {
	out, err := c.GetStateProof(ctx, &GetStateProofRequest{Party: "e00"})
	if err != nil {
		return formOf(t, false, err)
	}
	file, err := proof.ParseStateReceipt(out.File)
	return formOf(t, err == nil && proof.IsExtract(file.Receipt.Record), err)
}

func TestExtractsGoOnlyToClientsThatMayReadThem(t *testing.T) {
	// The clients of e3f1a5c and 4f746d7 send gRPC's own user agent, and name their codec.
	released := func(t *testing.T, address string) LedgerClient { return NewLedgerClient(dial(t, address, ourCodec())) }
	current := func(t *testing.T, address string) LedgerClient {
		return newClient(t, ClientConfig{Addresses: []string{address}}).nodes[0].ledger
	}
	foreign := func(t *testing.T, address string) LedgerClient {
		return NewLedgerClient(dial(t, address, ourCodec(), grpc.WithUserAgent("grpc-java-netty/1.70")))
	}
	for _, c := range []struct {
		name    string
		client  func(*testing.T, string) LedgerClient
		version uint32
		config  Config
		// secret is the form of an entry that the party may not read. The others are those of a root's entry that holds
		// the party's own transaction, or a public one.
		secret, ownRoot, publicRoot string
	}{
		{"this release", current, 1, Config{}, gotExtract, gotExtract, gotWhole},
		{"this release under version 2", current, 2, Config{}, gotExtract, gotExtract, gotExtract},
		{"an earlier release", released, 1, Config{}, gotRefusal, gotWhole, gotWhole},
		{"an earlier release, by the operator's choice", released, 1, Config{ExtractsForOldClients: true}, gotExtract, gotWhole, gotWhole},
		{"an earlier release under version 2", released, 2, Config{}, gotExtract, gotExtract, gotExtract},
		{"an earlier release under version 3", released, 3, Config{}, gotExtract, gotExtract, gotExtract},
		{"a generated client", foreign, 1, Config{}, gotExtract, gotWhole, gotWhole},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newSolo(t, 2)
			s.activate(t, c.version)
			forms := entryForms(t, s, c.client(t, start(t, s, c.config).Address()))
			for want, names := range map[*string][]string{
				new(gotWhole): {"transaction of a deposit", "proof of a deposit", "statement with a deposit"},
				&c.publicRoot: {"root in a public operation"},
				&c.ownRoot:    {"root in its deposit", "root in its own refusal"},
				&c.secret: {
					"transaction of a batch", "proof of a batch", "statement with a batch", "root in a batch",
					"root in another firm's deposit", "root in a refused public operation", "root in a refusal that names it",
				},
			} {
				for _, name := range names {
					if forms[name] != *want {
						t.Errorf("%s: %s, want %s", name, forms[name], *want)
					}
				}
			}
		})
	}
}

// activate takes the ledger to a protocol version, one version each day.
func (s *solo) activate(t *testing.T, version uint32) {
	for next := s.ledger.Head().ProtocolVersion + 1; next <= version; next++ {
		known, err := tx.NewKnownVersion(s.domain(), "n1", next, keyOf("node/n1"))
		if err != nil {
			t.Fatal(err)
		}
		day, reference := s.ledger.Head().Time.Day().Next(), fmt.Sprint("version-", next)
		set := &tx.SetProtocolVersion{Version: next, From: day, Known: []tx.KnownVersion{known}}
		s.must(t, "ministry", reference, tx.Operation{Operation: &tx.Operation_SetProtocolVersion{SetProtocolVersion: set}})
		s.must(t, "timekeeper", reference, tx.Operation{Operation: &tx.Operation_SetClock{SetClock: &tx.SetClock{Time: day.Start()}}})
	}
}

// Release 0e068f1e fails "status --check" on every warning, and does not read advisories.
func TestKeyExpiryDoesNotFailAnEarlierCheck(t *testing.T) {
	for agent, want := range map[string]string{
		userAgent + " grpc-go/1.80.0":         "[stalled] [key_expiry]",
		userAgent + " " + voterchain.ReadsAll: "[key_expiry stalled] []",
		"grpc-java-netty/1.70":                "[key_expiry stalled] []",
	} {
		s := newSolo(t, 2)
		s.status.Warnings = []Warning{{Kind: "key_expiry", Critical: true}, {Kind: "stalled"}}
		server := &Server{backend: s}
		r := server.status(metadata.NewIncomingContext(t.Context(), metadata.Pairs("user-agent", agent)), true)
		kinds := func(all []Warning) (kinds []string) {
			for _, w := range all {
				kinds = append(kinds, w.Kind)
			}
			return kinds
		}
		if have := fmt.Sprint(kinds(r.Warnings), kinds(r.Advisories)); have != want {
			t.Errorf("%s gets the warnings and advisories %s, want %s", agent, have, want)
		}
	}
}
