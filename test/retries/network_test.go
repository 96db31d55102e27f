//go:build retries && linux

package retries

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"carbonledger/node/api"
	"carbonledger/test/process"
	"carbonledger/tx"
)

const (
	// The seller keeps the books filled, and gets the deposits. The callers' orders are the buyer's.
	seller, buyer = "entity-1", "entity-2"
	// midPrice is so high that the daily price limit leaves room for a different price in each intention.
	midPrice tx.Fen = 1_000_00
	// scriptStart is 10:00 on Monday, 3 March 2025 in Beijing.
	scriptStart tx.Instant = 1_740_967_200_000
)

// network is three validators on an open trading day, and a document service. Any goroutine may call the methods that
// take a context.
type network struct {
	*process.Network
	documents string
	day       tx.Day
	keys      map[string][]tx.PrivateKey
	// auditor reads linearizably, and is not behind a proxy.
	auditor *api.Client
}

// instrument returns the code of the vintage that belongs to one caller.
func instrument(caller int) string { return fmt.Sprint("CEA", 24-caller) }

func startNetwork(t *testing.T, instruments int, script bool) *network {
	flags := strings.Fields("--parameter engine.day=ledger --parameter engine.listed=ledger " +
		"--parameter hours.listed=00:00-24:00 --parameter quota.entity=0")
	for i := range instruments {
		flags = append(flags, "--instrument", fmt.Sprintf("%s:%d:%s", instrument(i), 2024-i, midPrice))
	}
	parties := []string{"auditor", "bank", "registry", "region", seller, buyer}
	if script {
		parties = append(parties, "timekeeper")
		flags = append(flags, "--clock", "script", "--start", time.UnixMilli(int64(scriptStart)).Format(time.RFC3339))
	}
	n := &network{
		Network:   process.Start(t, process.Options{Sites: process.ThreeSites(), InitFlags: flags, AnyLeader: true}),
		documents: process.FreeAddress(t),
		keys:      map[string][]tx.PrivateKey{},
	}
	for _, party := range parties {
		n.keys[party] = n.Keys(party)
	}
	addresses := process.Addresses(n.Validators...)
	n.CLI.Spawn("documents", "documents", "serve", "--data", t.TempDir(), "--listen", n.documents, "--api", addresses,
		"--genesis", n.Genesis, "--party", "auditor", "--key", n.KeyFile("auditor"))
	n.auditor = n.connect(addresses, "auditor")
	n.fund(instruments)
	n.day = process.Await(t, "an open trading day", func() (tx.Day, error) {
		head, err := n.auditor.Head(t.Context())
		if err != nil || head.OpenDay == 0 {
			return 0, errors.Join(err, errors.New("no day is open"))
		}
		return head.OpenDay, nil
	})
	process.Until(t, "the document service", func() error { return process.Get("http://" + n.documents + "/healthz") })
	return n
}

func (n *network) connect(addresses, party string) *api.Client {
	client, err := api.NewClient(api.ClientConfig{
		Addresses: strings.Split(addresses, ","), Domain: n.Founding.Hash, Party: party, Key: &n.keys[party][0],
		Linearizable: true,
	})
	if err != nil {
		n.T.Fatal(err)
	}
	n.T.Cleanup(func() { _ = client.Close() })
	return client
}

// fund gives both companies a final allocation of each instrument, which a table can adjust, and the buyer money.
func (n *network) fund(instruments int) {
	const tonnes = 10_000_000
	var issues, moves []tx.Operation
	for i := range instruments {
		for _, company := range []string{seller, buyer} {
			issues = append(issues, tx.Operation{Operation: &tx.Operation_IssueAllowances{IssueAllowances: &tx.IssueAllowances{
				To: company, Instrument: instrument(i), Tonnes: tonnes, Stage: tx.FinalAllocation,
				Document: "final-" + instrument(i), TableSha256: make([]byte, 32),
			}}})
		}
		moves = append(moves, tx.Operation{Operation: &tx.Operation_MoveHolding{MoveHolding: &tx.MoveHolding{
			Instrument: instrument(i), Tonnes: tonnes, To: tx.TradingAvailable,
		}}})
	}
	signers := slices.Concat(n.keys["registry"], n.keys["region"])
	issue, err := tx.NewTransaction(n.Founding.Hash, n.Body("registry", issues...), signers...)
	if err != nil {
		n.T.Fatal(err)
	}
	n.Commit(issue, n.Sign(seller, moves...), n.Sign("bank", process.Deposit(buyer, 10_000_000_000_00)))
}

// persist repeats a call until it succeeds, for as long as an election may take.
func persist[A any](ctx context.Context, call func(context.Context) (A, error)) (A, error) {
	ctx, cancel := context.WithTimeout(ctx, process.Patience)
	defer cancel()
	for {
		answer, err := call(ctx)
		if err == nil || ctx.Err() != nil {
			return answer, err
		}
		process.HoldFault(50 * time.Millisecond)
	}
}

// commit books operations of the test itself.
func (n *network) commit(ctx context.Context, party string, operations ...tx.Operation) error {
	raw, err := tx.NewTransaction(n.Founding.Hash, n.Body(party, operations...), n.keys[party]...)
	if err != nil {
		return err
	}
	receipts, err := persist(ctx, func(ctx context.Context) ([]tx.Receipt, error) {
		return n.auditor.Submit(ctx, [][]byte{raw})
	})
	if err == nil && receipts[0].Reason != tx.Accepted {
		return fmt.Errorf("the test's own transaction of %s: %w", party, receipts[0].Rejection())
	}
	return err
}

// setBook replaces the seller's orders of an instrument with one order, or with none.
func (n *network) setBook(ctx context.Context, instrument string, tonnes tx.Tonnes) error {
	withdraw := &tx.WithdrawAllOrders{Instrument: instrument}
	operations := []tx.Operation{{Operation: &tx.Operation_WithdrawAllOrders{WithdrawAllOrders: withdraw}}}
	if tonnes > 0 {
		operations = append(operations, tx.Operation{Operation: &tx.Operation_PlaceOrder{PlaceOrder: &tx.PlaceOrder{
			Reference: rand.Text(), Day: n.day, Instrument: instrument, Side: tx.Sell, Price: midPrice, Tonnes: tonnes,
		}}})
	}
	return n.commit(ctx, seller, operations...)
}

// runClock advances a script clock at the speed of the wall clock, until ctx ends.
func (n *network) runClock(ctx context.Context) error {
	began := time.Now()
	for range time.Tick(100 * time.Millisecond) {
		set := &tx.SetClock{Time: scriptStart + tx.Instant(time.Since(began).Milliseconds())}
		err := n.commit(ctx, "timekeeper", tx.Operation{Operation: &tx.Operation_SetClock{SetClock: set}})
		if ctx.Err() != nil {
			break
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// height returns a height that includes everything that was booked before the call.
func (n *network) height(ctx context.Context) (uint64, error) {
	answer, err := persist(ctx, func(ctx context.Context) (*api.GetCalendarResponse, error) {
		return n.auditor.GetCalendar(ctx, &api.GetCalendarRequest{Year: n.day.Year()})
	})
	return answer.GetHeight(), err
}

// booking is a caller's transaction that the ledger has accepted.
type booking struct {
	terms
	height    uint64
	reference string
}

// bookings reads what the callers have booked after a height.
func (n *network) bookings(ctx context.Context, after uint64) (map[tx.ID]booking, error) {
	newest, err := n.height(ctx)
	if err != nil {
		return nil, err
	}
	all := map[tx.ID]booking{} // a transaction that was sent again can be in several blocks
	return all, n.auditor.EachBlock(ctx, after+1, newest, false, func(record *tx.BlockRecord) error {
		block, ok := tx.DecodeBlock(record.Block, record.Height)
		if !ok {
			return fmt.Errorf("block %d is malformed", record.Height)
		}
		for _, raw := range block.Transactions {
			if err := n.addBooking(ctx, all, raw, newest); err != nil {
				return err
			}
		}
		return nil
	})
}

func (n *network) addBooking(ctx context.Context, all map[tx.ID]booking, raw []byte, newest uint64) error {
	t, err := tx.Decode(raw)
	if err != nil || !slices.Contains([]string{"bank", "registry", buyer}, t.Body.Party) {
		return err
	}
	id, err := tx.TransactionID(n.Founding.Hash, raw)
	if err != nil {
		return err
	}
	answer, err := n.auditor.GetReceipt(ctx, &api.GetReceiptRequest{Id: id[:], MinHeight: newest})
	if answer.GetAccepted() {
		all[id] = booking{termsOf(&t.Body.Operations[0]), answer.Block, t.Body.Reference}
	}
	return err
}
