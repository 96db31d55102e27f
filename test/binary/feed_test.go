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

// startMarket starts three validators with an open day, on which entity-1 can sell and entity-2 can buy.
func startMarket(t *testing.T) *process.Network {
	t.Helper()
	n := process.Start(t, founded(three(), "--clock", "script", "--start", "2025-03-03T10:00:00+08:00", "--instrument", "CEA23:2023:70.00",
		"--parameter", "engine.day=ledger", "--parameter", "engine.listed=ledger"))
	n.Does("registry", issue(n, strings.Fields("--to entity-1 --instrument CEA23 --tonnes 500,000 --document D")...)...)
	n.Does("entity-1", strings.Fields("holding move --instrument CEA23 --tonnes 500,000 --to trading")...)
	n.Does("bank", strings.Fields("deposit --to entity-2 --yuan 50,000,000")...)
	return n
}

// A client that moves between three replicas at random, while they are killed in turn, gets every event once, and
// its book equals the board of each replica.
func TestFeedAcrossReplicas(t *testing.T) {
	t.Parallel()
	n := startMarket(t)
	ctx, cancel := context.WithTimeout(t.Context(), 10*process.Patience)
	defer cancel()
	random, f, switches := rand.New(rand.NewPCG(35, 4)), &feedClient{book: map[bookLevel]tx.Tonnes{}}, 0
	for round := range 2 * len(n.Validators) {
		// The client's first choice dies under its open stream, and it must fail over by itself.
		victim, before := n.Validators[round%len(n.Validators)], f.last
		failover, ended := n.Client("", append([]*process.Validator{victim}, n.Others(victim)...)...), make(chan error, 1)
		streaming := make(chan struct{})
		go func() {
			ended <- f.read(ctx, failover, func(e *tx.MarketEvent) bool {
				if e.Number == before+1 {
					close(streaming)
				}
				return e.Kind == tx.FeedTrade
			})
		}()
		placeRandomOrders(n, random, fmt.Sprint("a", round))
		select {
		case <-streaming:
		case err := <-ended:
			t.Fatalf("the feed ended early: %v", err)
		}
		n.Kill(victim)
		n.AwaitServing()
		n.AwaitSame() // the command reads the orders from any of them
		n.Does("entity-2", "order", "take", "CEA23", "buy", strconv.Itoa(1+random.IntN(300)), "--up-to", "71", "--partial")
		if err := <-ended; err != nil {
			t.Fatal(err)
		}
		n.Start(victim)
		height := placeRandomOrders(n, random, fmt.Sprint("b", round))
		// Now it switches by choice, after a few events each time.
		for newest := boardOf(n, victim, height).Feed; f.last < newest; switches++ {
			until := min(newest, f.last+1+random.Uint64N(4))
			if err := f.read(ctx, n.Client("", n.Validators[random.IntN(len(n.Validators))]), func(e *tx.MarketEvent) bool { return e.Number == until }); err != nil {
				t.Fatal(err)
			}
		}
		for _, v := range n.Validators {
			board, book := boardOf(n, v, height), map[bookLevel]tx.Tonnes{}
			for side, levels := range map[tx.Side][]tx.PriceLevel{tx.Buy: board.Buy, tx.Sell: board.Sell} {
				for _, level := range levels {
					book[bookLevel{side, level.Price}] = level.Tonnes
				}
			}
			if board.Feed != f.last || len(book) == 0 || !maps.Equal(book, f.book) {
				t.Fatalf("%s at event %d has %v; the client at event %d has %v", v.Name, board.Feed, book, f.last, f.book)
			}
		}
	}
	t.Logf("%d events, %d switches by choice", f.last, switches)
}

// placeRandomOrders places orders at five prices on each side, withdraws some, and returns the height.
func placeRandomOrders(n *process.Network, random *rand.Rand, name string) uint64 {
	n.T.Helper()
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
		raw, err := tx.NewTransaction(n.Founding.Hash, body, n.Keys(party)[0])
		if err != nil {
			n.T.Fatal(err)
		}
		raws = append(raws, raw)
	}
	return n.Commit(raws...)[1].Height
}

func boardOf(n *process.Network, v *process.Validator, height uint64) tx.Board {
	n.T.Helper()
	market := marketdata.NewMarketDataClient(n.Client("", v).Conn())
	return process.Await(n.T, "the board of "+v.Name, func() (*marketdata.GetBoardResponse, error) {
		return market.GetBoard(n.T.Context(), &marketdata.GetBoardRequest{Instrument: "CEA23", MinHeight: height})
	}).Board
}
