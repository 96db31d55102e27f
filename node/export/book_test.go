package export_test

import (
	"slices"
	"testing"

	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Bulletins leave out auctions and CCER, and the settlement counts CCER apart. The table has all trades.
func TestTradesOfBothMarketsAndAuctions(t *testing.T) {
	m := &market{t: t, f: founding(), fs: vfs.NewMem()}
	m.f.ProtocolVersion, m.f.ScriptClock = 3, true
	for id, role := range map[string]tx.Role{"clock": tx.Timekeeper, "ccer-registry": tx.CCERRegistry, "ccer-exchange": tx.CCERExchange} {
		keys := []tx.ProvenKey{{Key: key(id).Public()}, {Key: key(id + "/2").Public()}}
		m.f.Parties = append(m.f.Parties, tx.OpenAccount{Id: id, Name: id, Role: role, Keys: keys})
	}
	for name, value := range map[string]string{
		"engine.day": "ledger", "engine.ccer": "ledger", "engine.bidding": "ledger", "fee.ccer.buy": "1/1000", "fee.ccer.sell": "2/1000",
	} {
		m.f.Parameters = append(m.f.Parameters, tx.SetParameter{Name: name, Value: value, From: secondDay})
	}
	day := (secondDay.Start() + 28*24*3_600_000).Day()
	m.open()
	m.ask("ccer-registry", "issue", &tx.RegisterReduction{Batch: "wind", Project: "Wind", To: "e0", Tonnes: 100, Document: "d"})
	m.ask("ccer-exchange", "price", &tx.SetCCERPrice{Batch: "wind", Price: 8000, Document: "d"})
	m.ask("bank", "money", &tx.Deposit{Party: "-e1", Amount: 10_000_000})
	m.cosigner = "registry"
	m.ask("ministry", "auction", &tx.AnnounceAuction{
		Session: "A", Instrument: "CEA22", Tonnes: 100_000, Reserve: 7000, Day: day, From: 600, Until: 630, Document: "d",
	})
	m.ask("clock", "open", &tx.SetClock{Time: day.At(600)})
	m.ask("e0", "sell", &tx.PlaceOrder{Reference: "s", Day: day, Instrument: "wind", Side: tx.Sell, Price: 8000, Tonnes: 100})
	m.ask("-e1", "buy", &tx.TakeBest{Reference: "b", Day: day, Instrument: "wind", Side: tx.Buy, Price: 8000, Tonnes: 100},
		&tx.Bid{Reference: "bid", Session: "A", Price: 7000, Tonnes: 10})
	m.ask("clock", "close", &tx.SetClock{Time: day.Next().Start()})
	m.ask("court", "freeze", &tx.Freeze{Party: "-e1", Instrument: "wind", Tonnes: 30, Document: "F"})
	m.block(0)

	dir, _ := write(t, m.view())
	type row struct {
		Market  string `parquet:"market"`
		State   string `parquet:"state"`
		SellFee int64  `parquet:"sell_fee_yuan,decimal(2:18)"`
		BuyFee  int64  `parquet:"buy_fee_yuan,decimal(2:18)"`
	}
	want := []row{{"ccer", "settled", 1600, 800}, {"auction", "settled", 0, 0}}
	if rows := readParquet[row](t, dir, "trades"); !slices.Equal(rows, want) {
		t.Errorf("the trades are %v, want %v", rows, want)
	}
	type held struct {
		Party  string `parquet:"party"`
		Tonnes int64  `parquet:"tonnes"`
		Frozen int64  `parquet:"frozen"`
	}
	if rows := readParquet[held](t, dir, "ccer_holdings"); !slices.Equal(rows, []held{{"-e1", 100, 30}, {"e0", 0, 0}}) {
		t.Errorf("the holdings are %v", rows)
	}
}
