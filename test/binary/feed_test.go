//go:build unix

package binary

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/test/process"
	"carbonledger/tx"
)

// feedClient keeps an order book from the feed alone.
type feedClient struct {
	last uint64
	book map[bookLevel]tx.Tonnes
}

type bookLevel struct {
	side  tx.Side
	price tx.Fen
}

var errSwitch = errors.New("switch to another node")

// read follows the feed from where it stopped, until an event makes stop true.
func (f *feedClient) read(ctx context.Context, c *api.Client, stop func(*tx.MarketEvent) bool) error {
	err := marketdata.Follow(ctx, c, &marketdata.MarketFeedRequest{After: f.last}, func(e *tx.MarketEvent) error {
		if f.last++; e.Number != f.last {
			return fmt.Errorf("got event %d, want %d", e.Number, f.last)
		}
		if level := (bookLevel{e.Side, e.Price}); e.Kind == tx.FeedOrder && e.LevelTonnes > 0 {
			f.book[level] = e.LevelTonnes
		} else if e.Kind == tx.FeedOrder {
			delete(f.book, level)
		}
		if stop(e) {
			return errSwitch
		}
		return nil
	})
	if errors.Is(err, errSwitch) {
		return nil
	}
	return err
}

// A client that moves between three replicas at random, while they are killed in turn, gets every event once, and
// its book equals the board of each replica.
func TestFeedAcrossReplicas(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, three(), "--clock", "script", "--start", "2025-03-03T10:00:00+08:00", "--instrument", "CEA23:2023:70.00",
		"--parameter", "engine.day=ledger", "--parameter", "engine.listed=ledger")
	n.startAll()
	n.does("registry", strings.Fields("issue --to entity-1 --instrument CEA23 --tonnes 500,000 --document D")...)
	n.does("entity-1", strings.Fields("holding move --instrument CEA23 --tonnes 500,000 --to trading")...)
	n.does("bank", strings.Fields("deposit --to entity-2 --yuan 50,000,000")...)
	ctx, cancel := context.WithTimeout(t.Context(), 10*process.Patience)
	defer cancel()
	random, f, switches := rand.New(rand.NewPCG(35, 4)), &feedClient{book: map[bookLevel]tx.Tonnes{}}, 0
	for round := range 2 * len(n.nodes) {
		// The client's first choice dies under its open stream, and it must fail over by itself.
		victim, before := n.nodes[round%len(n.nodes)], f.last
		failover, ended := n.client(append([]*validator{victim}, n.others(victim)...)...), make(chan error, 1)
		streaming := make(chan struct{})
		go func() {
			ended <- f.read(ctx, failover, func(e *tx.MarketEvent) bool {
				if e.Number == before+1 {
					close(streaming)
				}
				return e.Kind == tx.FeedTrade
			})
		}()
		n.placeRandomOrders(random, fmt.Sprint("a", round))
		select {
		case <-streaming:
		case err := <-ended:
			t.Fatalf("the feed ended early: %v", err)
		}
		n.kill(victim)
		n.does("entity-2", "order", "take", "CEA23", "buy", strconv.Itoa(1+random.IntN(300)), "--up-to", "71", "--partial")
		if err := <-ended; err != nil {
			t.Fatal(err)
		}
		n.start(victim)
		n.awaitServing(victim)
		height := n.placeRandomOrders(random, fmt.Sprint("b", round))
		// Now it switches by choice, after a few events each time.
		for newest := n.board(victim, height).Feed; f.last < newest; switches++ {
			until := min(newest, f.last+1+random.Uint64N(4))
			if err := f.read(ctx, n.client(n.nodes[random.IntN(len(n.nodes))]), func(e *tx.MarketEvent) bool { return e.Number == until }); err != nil {
				t.Fatal(err)
			}
		}
		for _, v := range n.nodes {
			board, book := n.board(v, height), map[bookLevel]tx.Tonnes{}
			for side, levels := range map[tx.Side][]tx.PriceLevel{tx.Buy: board.Buy, tx.Sell: board.Sell} {
				for _, level := range levels {
					book[bookLevel{side, level.Price}] = level.Tonnes
				}
			}
			if board.Feed != f.last || len(book) == 0 || !maps.Equal(book, f.book) {
				t.Fatalf("%s at event %d has %v; the client at event %d has %v", v.name, board.Feed, book, f.last, f.book)
			}
		}
	}
	t.Logf("%d events, %d switches by choice", f.last, switches)
}

// placeRandomOrders places orders at five prices on each side, withdraws some, and returns the height.
func (n *network) placeRandomOrders(random *rand.Rand, name string) uint64 {
	n.t.Helper()
	var raws [][]byte
	for party, side := range map[string]tx.Side{"entity-1": tx.Sell, "entity-2": tx.Buy} {
		body := &tx.Body{ChainId: "script-test", Party: party, Reference: name}
		for i := range 6 {
			o := &tx.PlaceOrder{
				Reference: fmt.Sprint(name, "-", i), Day: 2025_03_03, Instrument: "CEA23", Side: side,
				Price: map[tx.Side]tx.Fen{tx.Sell: 7001, tx.Buy: 6995}[side] + tx.Fen(random.IntN(5)), Tonnes: tx.Tonnes(1 + random.IntN(99)),
			}
			body.Operations = append(body.Operations, tx.Operation{Operation: &tx.Operation_PlaceOrder{PlaceOrder: o}})
		}
		withdraw := &tx.WithdrawOrder{Reference: fmt.Sprint(name, "-", random.IntN(6))}
		body.Operations = append(body.Operations, tx.Operation{Operation: &tx.Operation_WithdrawOrder{WithdrawOrder: withdraw}})
		raw, err := tx.NewTransaction(n.domain, body, n.privateKey(party))
		if err != nil {
			n.t.Fatal(err)
		}
		raws = append(raws, raw)
	}
	receipts, err := n.client(n.nodes...).Submit(n.t.Context(), raws)
	if err != nil || receipts[0].Reason != tx.Accepted || receipts[1].Reason != tx.Accepted {
		n.t.Fatalf("place orders: %v, %v", receipts, err)
	}
	return receipts[1].Height
}

func (n *network) board(v *validator, height uint64) tx.Board {
	n.t.Helper()
	market := marketdata.NewMarketDataClient(n.client(v).Conn())
	return process.Await(n.t, "the board of "+v.name, func() (*marketdata.GetBoardResponse, error) {
		return market.GetBoard(n.t.Context(), &marketdata.GetBoardRequest{Instrument: "CEA23", MinHeight: height})
	}).Board
}
