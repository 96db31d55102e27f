package export_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/driver"
	"carbonledger/node/export"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// clockMarket is a ledger of protocol version 3 that matches orders itself. Each key has a person: ID-A or ID-B.
func clockMarket(t *testing.T) (*market, tx.Day) {
	m := &market{t: t, f: founding(), fs: vfs.NewMem()}
	m.f.ProtocolVersion, m.f.ScriptClock = 3, true
	driver.AddParty(&m.f, tx.OpenAccount{Id: "clock", Role: tx.Timekeeper}, key("clock"), key("clock/2"))
	driver.AddParty(&m.f, tx.OpenAccount{Id: "hunan", Role: tx.RegionDepartment}, key("hunan"), key("hunan/2"))
	for _, p := range m.f.Parties {
		p.Keys[0].Person, p.Keys[1].Person = p.Id+"-A", p.Id+"-B"
	}
	m.f.Parameters = nil
	for name, value := range map[string]string{"engine.day": "ledger", "engine.listed": "ledger", "fee.allowance.buy": "53/5000"} {
		m.f.Parameters = append(m.f.Parameters, tx.SetParameter{Name: name, Value: value, From: secondDay})
	}
	m.open()
	m.ask("registry", "issue", &tx.IssueAllowances{
		To: "hubei", Beneficiary: "e0", Instrument: "CEA22", Tonnes: 1000, Document: "A-1", Stage: tx.FinalAllocation,
		TableSha256: make([]byte, 32),
	})
	m.ask("registry", "release", &tx.TransferByLaw{Kind: tx.Release, From: "hubei", To: "e0", Instrument: "CEA22", Tonnes: 1000, Document: "R-1"})
	m.ask("e0", "move", &tx.MoveHolding{Instrument: "CEA22", Tonnes: 1000, To: tx.TradingAvailable})
	m.ask("bank", "money", &tx.Deposit{Party: "-e1", Amount: 10_000_000})
	day := (secondDay.Start() + 28*24*3_600_000).Day()
	m.block(0)
	m.does("clock", &tx.SetClock{Time: day.At(600)})
	return m, day
}

// does executes a transaction in a block of its own.
func (m *market) does(party string, operations ...any) {
	m.t.Helper()
	m.ask(party, fmt.Sprint("r", m.accepted), operations...)
	m.block(0)
}

// signs executes a transaction that one key signs, and returns its ID.
func (m *market) signs(party, keyName string, messages ...any) []byte {
	m.t.Helper()
	body := &tx.Body{ChainId: m.f.ChainID, Party: party, Reference: fmt.Sprint("r", m.accepted)}
	for _, message := range messages {
		body.Operations = append(body.Operations, driver.Operation(message))
	}
	raw, err := tx.NewTransaction(m.f.Hash, body, key(keyName))
	must(m.t, err)
	id, err := tx.TransactionID(m.f.Hash, raw)
	must(m.t, err)
	m.raws = append(m.raws, raw)
	m.block(0)
	return id[:]
}

func (m *market) sells(day tx.Day, reference string) {
	m.t.Helper()
	m.does("e0", &tx.PlaceOrder{Reference: "s" + reference, Day: day, Instrument: "CEA22", Side: tx.Sell, Price: 8000, Tonnes: 100})
	m.does("-e1", &tx.TakeBest{Reference: "b" + reference, Day: day, Instrument: "CEA22", Side: tx.Buy, Price: 8000, Tonnes: 100})
}

func (m *market) exported() string {
	m.t.Helper()
	dir := m.t.TempDir()
	_, err := export.Write(m.t.Context(), m.view(), dir, export.Options{CSV: true, Parquet: true})
	must(m.t, err)
	return dir
}

// wantRows compares some columns of a table. A filter "COLUMN=A,B" before the columns selects rows.
func wantRows(t *testing.T, dir, table, columns string, want ...string) {
	t.Helper()
	names := strings.Fields(columns)
	filter, values, filtered := strings.Cut(names[0], "=")
	if filtered {
		names = names[1:]
	}
	var got []string
	for _, row := range readCSV(t, dir, table) {
		if filtered && !slices.Contains(strings.Split(values, ","), row[filter]) {
			continue
		}
		var cells []string
		for _, name := range names {
			cell, there := row[name]
			if !there {
				t.Fatalf("%s has no column %s", table, name)
			}
			cells = append(cells, cell)
		}
		got = append(got, strings.Join(cells, "|"))
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s has\n%s\nwant\n%s", table, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestOperationsCountOnlyWhatWasDone(t *testing.T) {
	m, _ := clockMarket(t)
	deposit := func(fen tx.Fen) tx.Operation { return driver.Operation(&tx.Deposit{Party: "e0", Amount: fen}) }
	m.ask("bank", "no", &tx.Deposit{Party: "e0", Amount: 700}, &tx.Deposit{Party: "nobody", Amount: 800})
	m.block(0)
	m.signs("bank", "bank", &tx.Prepare{Operations: []tx.Operation{deposit(900)}})
	prepared := m.signs("bank", "bank", &tx.Prepare{Operations: []tx.Operation{deposit(101), deposit(202)}})
	m.signs("bank", "bank/2", &tx.Approve{Prepared: prepared})

	dir := m.exported()
	wantRows(t, dir, "operations", "party=bank position operation accepted subject yuan",
		"1|Deposit|true|-e1|100000.00", "1|Deposit|false|e0|", "2|Deposit|false|nobody|", "1|Prepare|true|bank|", "1|Prepare|true|bank|",
		"1|Approve|true|bank|", "1.1|Deposit|true|e0|1.01", "1.2|Deposit|true|e0|2.02")
	wantRows(t, dir, "operations", "position=1.2 signers", "bank/bank-A; bank/bank-B")
	wantRows(t, dir, "operations", "subject=nobody fields", `{"amount_yuan":"8.00","party":"nobody"}`)
	wantRows(t, dir, "operations", "operation=Prepare signers fields",
		`bank/bank-A|{"operations":[{"fields":{"amount_yuan":"9.00","party":"e0"},"operation":"Deposit"}]}`,
		`bank/bank-A|{"operations":[{"fields":{"amount_yuan":"1.01","party":"e0"},"operation":"Deposit"},`+
			`{"fields":{"amount_yuan":"2.02","party":"e0"},"operation":"Deposit"}]}`)
	wantRows(t, dir, "operations", "party=registry subject counterparty instrument tonnes document",
		"e0|hubei|CEA22|1000|A-1", "hubei|e0|CEA22|1000|R-1")
	wantRows(t, dir, "keys", "party=bank key person", key("bank").Public().String()+"|bank-A", key("bank/2").Public().String()+"|bank-B")

	type row struct {
		Yuan *int64 `parquet:"yuan,decimal(2:18)"`
	}
	var sum int64
	for _, r := range readParquet[row](t, dir, "operations") {
		if r.Yuan != nil {
			sum += *r.Yuan
		}
	}
	if sum != 10_000_303 {
		t.Errorf("the column yuan adds up to %d fen", sum)
	}
}

func TestEachApprovalHasItsOwnSigners(t *testing.T) {
	m, _ := clockMarket(t)
	third, err := tx.ProveKey(m.f.Hash, "bank", key("bank/3"))
	must(t, err)
	third.Person = "bank-C"
	m.cosigner = "registry"
	m.does("bank", &tx.AddKey{Key: third})
	var approvals []any
	for _, preparer := range []string{"bank", "bank/3"} {
		id := m.signs("bank", preparer, &tx.Prepare{Operations: []tx.Operation{driver.Operation(&tx.Deposit{Party: "e0", Amount: 1})}})
		approvals = append(approvals, &tx.Approve{Prepared: id})
	}
	m.signs("bank", "bank/2", approvals...)
	wantRows(t, m.exported(), "operations", "position=1.1,2.1 signers", "bank/bank-A; bank/bank-B", "bank/bank-C; bank/bank-B")
}

func TestOperationsShowSignedOrders(t *testing.T) {
	dir := trading(t).exported()
	wantRows(t, dir, "operations", "operation=RegisterOrder subject instrument tonnes price_yuan",
		"e0|CEA22|900|80.05", "-e1|CEA22|900|80.10", "e0|CEA21|300|70.00", "-e1|CEA21|250|70.00")
	rows := readCSV(t, dir, "operations")
	order := rows[slices.IndexFunc(rows, func(r map[string]string) bool { return r["operation"] == "RegisterOrder" })]["fields"]
	for _, want := range []string{`"day":"2024-01-02"`, `"limit_price_yuan":"80.05"`, `"quantity_tonnes":900`, key("e0").Public().String()} {
		if !strings.Contains(order, want) {
			t.Errorf("%s lacks %s", order, want)
		}
	}
}

// All changes here have the ledger time of the trades around them, except for the last.
func TestTradesShowAccountsAsTheyWere(t *testing.T) {
	m, day := clockMarket(t)
	m.sells(day, "1")
	m.does("registry", &tx.SetGroup{Party: "e0", Group: "G", Document: "G-1"}, &tx.SetGroup{Party: "-e1", Group: "G", Document: "G-2"})
	m.sells(day, "2")
	m.does("registry", &tx.ChangeAccount{Party: "e0", Name: "Renamed", Document: "N-1"})
	m.does("registry", &tx.SetGroup{Party: "-e1", Document: "G-3"})
	m.sells(day, "3")
	m.does("clock", &tx.SetClock{Time: day.At(1000)})
	m.cosigner = "hubei+hunan"
	m.does("registry", &tx.ChangeAccount{Party: "e0", Region: "hunan", Document: "N-2"})

	dir := m.exported()
	wantRows(t, dir, "trades", "seller_name seller_province seller_group buyer_group",
		"test e0|test hubei||", "test e0|test hubei|G|G", "Renamed|test hubei|G|")
	wantRows(t, dir, "parties", "party=e0,-e1 name province group", "test -e1|test hubei|", "Renamed|hunan|G")
	wantRows(t, dir, "transactions", "party=e0 name", "test e0", "test e0", "test e0", "Renamed")
	wantRows(t, dir, "alerts", "kind party counterparty trade tonnes", "group|-e1|e0|2|100")
	wantRows(t, dir, "exceptions", "party=-e1 kind", "account changed or restricted", "surveillance alert")
	wantRows(t, dir, "exceptions", "kind=correction what") // a release is routine
	wantRows(t, dir, "allocations", "day party name stage tonnes issued_to", "2024-01-02|e0|test e0|final|1000|hubei")
	wantRows(t, dir, "fees", "party bought_yuan net_yuan vat_yuan gross_yuan", "-e1|24000.00|240.00|14.40|254.40")
}

func TestRecordedTradesShowAccountsAsTheyWere(t *testing.T) {
	m := trading(t)
	m.does("registry", &tx.ChangeAccount{Party: "e0", Name: "Renamed", Document: "N-1"})
	m.does("exchange", &tx.OrderBody{Party: "-e1", Reference: "b3", Instrument: "CEA21", Side: tx.Buy, LimitPrice: 7000, Quantity: 1})
	m.does("exchange", &tx.RecordTrade{
		Kind: tx.Listed, Instrument: "CEA21", Price: 7000, Tonnes: 1, Buy: tx.OrderName{Party: "-e1", Reference: "b3"},
		Sell: tx.OrderName{Party: "e0", Reference: "s2"},
	})
	wantRows(t, m.exported(), "trades", "day=2024-01-03 seller_name", "test e0", "Renamed")
}

func TestReplacedStatementStaysVisible(t *testing.T) {
	m, day := clockMarket(t)
	m.does("clock", &tx.SetClock{Time: day.At(1000)})
	m.does("bank", &tx.StateTotals{Day: day, Money: 314_159_00})
	m.does("bank", &tx.StateTotals{Day: day, Money: 100_000_00})
	m.does("exchange", &tx.StateTotals{Day: day, Tradable: []tx.InstrumentTotal{{Instrument: "CEA21"}, {Instrument: "CEA22", Tonnes: 1001}}})

	dir := m.exported()
	wantRows(t, dir, "reconciliations", "figure instrument stated ledger stated_yuan ledger_yuan differs",
		"money||||314159.00|100000.00|true", "money||||100000.00|100000.00|false", "trades||0|0|||false", "tonnes||0|0|||false",
		"amount||||0.00|0.00|false", "tradable|CEA21|0|0|||false", "tradable|CEA22|1001|1000|||true")
	wantRows(t, dir, "exceptions", "party=bank,exchange kind what",
		"stated total differs|money: stated 314159.00 yuan, ledger 100000.00 yuan",
		"stated total differs|tradable CEA22: stated 1,001, ledger 1,000")
}

// Queries name these tables, and fail if a file is absent.
func TestTablesWithoutRowsHaveFiles(t *testing.T) {
	m, _ := clockMarket(t)
	dir := m.exported()
	for _, table := range []string{"reconciliations", "alerts", "fees", "verifier_values"} {
		wantRows(t, dir, table, "party")
		if rows := readParquet[struct{}](t, dir, table); len(rows) != 0 {
			t.Errorf("%s has %d rows", table, len(rows))
		}
	}
}

func TestCorrectionsHaveNumbersAndSigners(t *testing.T) {
	m, _ := clockMarket(t)
	m.does("bank", &tx.CorrectPayment{Original: "money", Party: "-e1", Recorded: 10_000_000, Amount: 1_000_050, Document: "V", Reason: "typo"})
	wantRows(t, m.exported(), "corrections", "before after unit before_yuan after_yuan before_tonnes signers",
		"10000000|1000050|fen|100000.00|10000.50||bank/bank-A; bank/bank-B; hubei/hubei-A; hubei/hubei-B")
}
