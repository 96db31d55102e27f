//go:build unix

package canary

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"

	"carbonledger/cli/localnet"
	"carbonledger/genesis"
	"carbonledger/node/api"
	"carbonledger/test/process"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

// The firms, and the two regions.
const (
	canary = "canary"
	// peer is a firm of the canary's region that is in the same batches.
	peer = "peer"
	// partner is the other side of the canary's trades and transfers.
	partner     = "partner"
	region      = "region"
	otherRegion = "region-far"
	// anonymous reads without a key, validator with a node key.
	anonymous = ""
	validator = "wuhan-1"
)

const (
	chainID    = "script-canary"
	instrument = "CEA22"
	firstDay   = tx.Day(20240102)
	// year is the year of the obligations.
	year = tx.Year(2023)
)

// network is a running network and what the steps did on it.
type network struct {
	t       *testing.T
	version uint32
	*process.Network
	domain  tx.Domain
	client  *api.Client
	parties map[string]localnet.Party

	figures []*figure
	sent    []sentTransaction
	// played are the operations that were sent, by name.
	played map[string]bool
	// days on which something was traded.
	days []tx.Day
	// heights are past heights to read at, and probes are dry runs to repeat.
	heights, probes []any
	// documents is the URL of the document service once it runs, and uploads are the files in it.
	documents string
	uploads   []tx.FileDigest

	table  rights
	shared *grpc.ClientConn
	tokens map[string]string
	// previewing makes every role preview each transaction before it is sent.
	previewing bool
	// previewHeights has the height of each preview since atOneHeight began its last attempt.
	previewHeights []uint64
}

type sentTransaction struct {
	party       string
	receipt     tx.Receipt
	raw, dryRun []byte
}

func must(t testing.TB, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// parties returns one party of every role, named after it ("bank", "ccer-registry"), and the firms.
func parties(version uint32) []localnet.Party {
	all := []localnet.Party{{ID: otherRegion, Role: tx.RegionDepartment}}
	for _, number := range slices.Sorted(maps.Keys(tx.Role_name)) {
		if role := tx.Role(number); number != 0 && role != tx.KeyEmittingEntity && role.Since() <= version {
			id := strings.ReplaceAll(strings.ToLower(strings.TrimPrefix(tx.Role_name[number], "ROLE_")), "_", "-")
			all = append(all, localnet.Party{ID: id, Role: role})
		}
	}
	for _, id := range []string{canary, peer, partner, "shell-1", "shell-2"} {
		all = append(all, localnet.Party{ID: id, Role: tx.KeyEmittingEntity, Region: region})
	}
	for i := range all {
		all[i].Name, all[i].USCC = all[i].ID, tx.PracticeUSCC(i)
		if all[i].Role == tx.CityDepartment {
			all[i].Region = region
		}
	}
	return all
}

// start founds a network of a protocol version and runs its validators until the test ends.
func start(t *testing.T, version uint32, validators int) *network {
	n := &network{t: t, version: version, parties: map[string]localnet.Party{}, played: map[string]bool{}}
	n.table, n.tokens = readRights(t), map[string]string{}
	all := parties(version)
	must(t, localnet.NewKeys(all))
	for _, p := range all {
		n.parties[p.ID] = p
	}
	n.Network = process.FoundWith(t, process.Options{Lease: process.LongLease}, localnet.Options{
		Sites: localnet.Sites(validators), ChainID: chainID,
		ScriptClock: true, FreeTransfers: true, Start: firstDay.Start(), Parties: all,
		Instruments: []tx.Instrument{{Code: instrument, Vintage: 2022, ReferencePrice: 80_00}, {Code: "CEA23", Vintage: 2023, ReferencePrice: 80_00}},
		Parameters:  []tx.SetParameter{{Name: "obligation.deadline.2023", From: firstDay, Value: "2024-12-31"}, {Name: "root.minutes", From: firstDay, Value: "0"}},
	})
	text, err := os.ReadFile(n.Genesis)
	must(t, err)
	line := func(v uint32) string { return fmt.Sprintf("protocol_version = %d", v) }
	must(t, os.WriteFile(n.Genesis, []byte(strings.Replace(string(text), line(genesis.NewestVersion), line(version), 1)), 0o600))
	n.ReadGenesis()
	if got := n.Founding.ProtocolVersion; got != version {
		t.Fatalf("the network has protocol version %d, want %d", got, version)
	}
	n.Start(n.Validators...)
	n.domain, n.client = n.Founding.Hash, n.Client("auditor", n.Validators[0])
	return n
}

// token returns a reader's Authorization header, "" for the anonymous reader.
func (n *network) token(reader string, methods ...string) string {
	var key tx.PrivateKey
	var err error
	switch reader {
	case anonymous:
		return ""
	case validator:
		key, err = keyfile.Read(filepath.Join(n.Validators[0].Dir, "node.key"), "")
		must(n.t, err)
	default:
		key = n.parties[reader].Keys[0]
	}
	token, err := tx.NewToken(n.domain, reader, key, tx.Instant(time.Now().Add(time.Hour).UnixMilli()), methods...)
	must(n.t, err)
	return "Bearer " + token
}

// operation wraps a message such as *tx.Deposit.
func operation(message any) tx.Operation {
	value := reflect.ValueOf(message).Elem()
	op, fields := tx.NewOperation(value.Type().Name())
	reflect.Indirect(fields).Set(value)
	return op
}

// send commits one transaction of messages such as *tx.Deposit, which must be accepted. All persons of the sender
// sign, and those of further parties after it: "registry+region".
func (n *network) send(signers string, messages ...any) tx.Receipt {
	n.t.Helper()
	r := n.try(signers, messages...)
	if no := r.Rejection(); no != nil {
		n.t.Errorf("%s, operation %d (%T): %v", signers, r.Operation, messages[r.Operation], no)
	}
	return r
}

// try is send for a transaction that may be refused.
func (n *network) try(signers string, messages ...any) tx.Receipt {
	n.t.Helper()
	var keys []tx.PrivateKey
	for party := range strings.SplitSeq(signers, "+") {
		keys = append(keys, n.parties[party].Keys...)
	}
	party, _, _ := strings.Cut(signers, "+")
	return n.commit(party, keys, messages...)
}

func (n *network) commit(party string, keys []tx.PrivateKey, messages ...any) tx.Receipt {
	n.t.Helper()
	body := tx.Body{ChainId: chainID, Party: party, Reference: fmt.Sprint("r-", len(n.sent))}
	for _, m := range messages {
		op := operation(m)
		body.Operations, n.played[op.Name()] = append(body.Operations, op), true
	}
	if n.previewing {
		n.previewAsEveryRole(body, keys)
	}
	dry := body
	dry.Reference += "-dry"
	raw, err := tx.NewTransaction(n.domain, &body, keys...)
	dryRun, dryErr := tx.NewDryRun(n.domain, &dry, keys...)
	must(n.t, err, dryErr)
	ctx, cancel := context.WithTimeout(n.t.Context(), process.Patience)
	defer cancel()
	receipts, err := n.client.Submit(ctx, [][]byte{raw})
	must(n.t, err)
	n.sent = append(n.sent, sentTransaction{party, receipts[0], raw, dryRun})
	return receipts[0]
}

// setClock moves ledger time to an hour of a day.
func (n *network) setClock(day tx.Day, hour int) {
	n.t.Helper()
	n.send("timekeeper", &tx.SetClock{Time: day.Start() + tx.Instant(time.Duration(hour)*time.Hour/time.Millisecond)})
}
