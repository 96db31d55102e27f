package audit_test

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"testing"

	"carbonledger/node/audit"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// ccerLedger has a script clock, and a batch "wind" that e0 holds.
type ccerLedger struct {
	history
	t      *testing.T
	ledger *state.Ledger
	fs     vfs.FS
	// dir keeps the state of the audit that resumes.
	dir  string
	sent int
}

func newCCERLedger(t *testing.T, version uint32, parameters map[string]string) *ccerLedger {
	l := &ccerLedger{history: history{f: founding()}, t: t, fs: vfs.NewMem(), dir: t.TempDir()}
	l.f.ProtocolVersion, l.f.ScriptClock = version, true
	for _, p := range []tx.OpenAccount{
		{Id: "clock", Role: tx.Timekeeper}, {Id: "court", Role: tx.Court}, {Id: "exchange", Role: tx.Exchange},
		{Id: "ccer-registry", Role: tx.CCERRegistry}, {Id: "ccer-exchange", Role: tx.CCERExchange},
		{Id: "verifier", Role: tx.VerificationBody},
	} {
		p.Name, p.Keys = p.Id, []tx.ProvenKey{{Key: key(p.Id).Public()}, {Key: key(p.Id + "/2").Public()}}
		l.f.Parties = append(l.f.Parties, p)
	}
	for name, value := range parameters {
		l.f.Parameters = append(l.f.Parameters, tx.SetParameter{Name: name, Value: value, From: l.f.Start.Day()})
	}
	var err error
	l.ledger, err = state.Open("ledger", l.f, tx.NewVerifier(l.f.Hash), state.Options{FS: l.fs})
	must(t, err)
	t.Cleanup(func() { must(t, l.ledger.Close()) })
	l.does("ccer-registry", &tx.RegisterReduction{Batch: "wind", Project: "Wind", To: "e0", Tonnes: 10_000, Document: "d"})
	return l
}

func operationOf(message any) tx.Operation {
	value := reflect.ValueOf(message).Elem()
	operation, empty := tx.NewOperation(value.Type().Name())
	reflect.Indirect(empty).Set(value)
	return operation
}

// send books one operation in a block of its own. Without persons, the party's two sign.
func (l *ccerLedger) send(party string, message any, persons ...string) tx.Receipt {
	l.t.Helper()
	if l.sent++; persons == nil {
		persons = []string{party, party + "/2"}
	}
	extend(l.t, l.ledger, [][]byte{l.signBy(l.t, party, fmt.Sprint("r", l.sent), operationOf(message), persons...)})
	l.read(l.t, l.ledger)
	record, err := tx.DecodeRecord(l.entries[len(l.entries)-1])
	must(l.t, err)
	if record.Receipt == nil {
		l.t.Fatalf("%T has no receipt", message)
	}
	return *record.Receipt
}

func (l *ccerLedger) does(party string, message any, persons ...string) tx.Receipt {
	l.t.Helper()
	r := l.send(party, message, persons...)
	if r.Reason != tx.Accepted {
		l.t.Fatalf("%T: %s (%s)", message, r.Reason, r.Subject)
	}
	return r
}

// want audits the ledger from its start, and from where the last call ended. Both must report these figures.
func (l *ccerLedger) want(trades []audit.CCERTrades, fees []audit.FeeTotals, corrections []audit.CorrectionTotals) {
	l.t.Helper()
	l.note = l.checkpoint("n1", "n2")
	for _, dir := range []string{l.t.TempDir(), l.dir} {
		r, err := audit.Run(l.t.Context(), []audit.Log{&l.history}, audit.Options{Founding: l.f, Policy: policy(l.t), Dir: dir})
		must(l.t, err)
		if !slices.Equal(r.CCERTrading, trades) || !slices.Equal(r.Fees, fees) || !slices.Equal(r.Corrections, corrections) {
			l.t.Errorf("from entry %d:\n got %+v %+v %+v\nwant %+v %+v %+v",
				r.Resumed, r.CCERTrading, r.Fees, r.Corrections, trades, fees, corrections)
		}
	}
}

var tradeSigners = []string{"ccer-exchange", "e0", "e1"}

func windTrade(tonnes tx.Tonnes, price tx.Fen) *tx.TradeCCER {
	return &tx.TradeCCER{Batch: "wind", Seller: "e0", Buyer: "e1", Tonnes: tonnes, Price: price}
}

func TestExternalCCERTradesInEveryVersion(t *testing.T) {
	for version := uint32(1); version <= state.ProtocolVersion; version++ {
		t.Run(fmt.Sprint(version), func(t *testing.T) {
			l := newCCERLedger(t, version, nil)
			l.want(nil, nil, nil)
			l.does("clock", &tx.SetClock{Time: tx.Day(20240131).At(600)})
			l.does("ccer-exchange", windTrade(10, 8000), tradeSigners...)
			if r := l.send("ccer-exchange", windTrade(1_000_000, 8000), tradeSigners...); r.Reason == tx.Accepted {
				t.Fatal("the seller has sold more than it holds")
			}
			first := audit.CCERTrades{Year: 2024, Status: "external", Trades: 1, Tonnes: 10, Amount: 80_000}
			l.want([]audit.CCERTrades{first}, nil, nil)

			// A prepared trade counts once it is carried out, and in that year.
			l.does("clock", &tx.SetClock{Time: tx.Day(20241231).Start()})
			prepared := l.does("ccer-exchange", &tx.Prepare{Operations: []tx.Operation{operationOf(windTrade(5, 9000))}}, tradeSigners...)
			l.want([]audit.CCERTrades{first}, nil, nil)
			l.does("clock", &tx.SetClock{Time: tx.Day(20250102).At(600)})
			l.does("ccer-exchange", &tx.Approve{Prepared: prepared.Id}, "ccer-exchange/2", "e0", "e1")
			second := audit.CCERTrades{Year: 2025, Status: "external", Trades: 1, Tonnes: 5, Amount: 45_000}
			l.want([]audit.CCERTrades{first, second}, nil, nil)

			// The ledger moves no money for these trades, so it accepts any price.
			l.does("ccer-exchange", windTrade(2, math.MaxInt64), tradeSigners...)
			second.Trades, second.Tonnes, second.Amount = 2, 7, math.MaxInt64
			l.want([]audit.CCERTrades{first, second}, nil, nil)
		})
	}
}

func TestCCERMarketFeesAndCorrections(t *testing.T) {
	for version := uint32(3); version <= state.ProtocolVersion; version++ {
		t.Run(fmt.Sprint(version), func(t *testing.T) { playCCERMarket(t, version) })
	}
}

func playCCERMarket(t *testing.T, version uint32) {
	l := newCCERLedger(t, version, map[string]string{
		"engine.day": "ledger", "engine.ccer": "ledger", "fee.ccer.buy": "1/1000", "fee.ccer.sell": "2/1000",
	})
	l.does("ccer-exchange", &tx.SetCCERPrice{Batch: "wind", Price: 8000, Document: "d"})
	l.does("bank", &tx.Deposit{Party: "e1", Amount: 100_000_000})
	deposit := fmt.Sprint("r", l.sent)
	match := func(day tx.Day, tonnes tx.Tonnes) {
		name := fmt.Sprint("o", l.sent)
		l.does("e0", &tx.PlaceOrder{Reference: name, Day: day, Instrument: "wind", Side: tx.Sell, Price: 8000, Tonnes: tonnes})
		l.does("e1", &tx.TakeBest{Reference: name, Day: day, Instrument: "wind", Side: tx.Buy, Price: 8000, Tonnes: tonnes})
	}
	row := func(status string, trades int64, tonnes tx.Tonnes) audit.CCERTrades {
		return audit.CCERTrades{Year: 2024, Status: status, Trades: trades, Tonnes: tonnes, Amount: 8000 * tx.Fen(tonnes)}
	}
	fees := func(net, vat tx.Fen) []audit.FeeTotals {
		return []audit.FeeTotals{{Year: 2024, Market: "ccer", Payee: "ccer-exchange", Net: net, VAT: vat, Gross: net + vat}}
	}

	day := tx.Day(20240131)
	l.does("clock", &tx.SetClock{Time: day.At(600)})
	match(day, 106)
	l.want([]audit.CCERTrades{row("pending", 1, 106)}, nil, nil)

	// The fees on 8,480 yuan are 8.48 and 16.96 yuan, including 6% VAT.
	l.does("clock", &tx.SetClock{Time: day.At(1000)})
	l.does("exchange", &tx.StateTotals{Day: day, Tradable: []tx.InstrumentTotal{{Instrument: "CEA22"}}})
	l.does("bank", &tx.StateTotals{Day: day, Money: 100_000_000})
	l.does("registry", &tx.Reconcile{Day: day})
	if version >= 4 {
		l.does("ccer-exchange", &tx.StateTotals{Day: day, Trades: 1, Tonnes: 106, Amount: 848_000})
		l.does("ccer-registry", &tx.Reconcile{Day: day})
	}
	day = day.Next()
	l.does("clock", &tx.SetClock{Time: day.At(600)})
	l.want([]audit.CCERTrades{row("settled", 1, 106)}, fees(2400, 144), nil)

	// The court leaves the seller enough for the first of two trades. From version 4 on, it takes no sold units.
	match(day, 212)
	match(day, 50)
	l.does("ccer-exchange", &tx.RecordCCERTrade{
		Batch: "wind", Seller: "e0", Buyer: "e1", Tonnes: 7, Price: 8000, Method: tx.Listed,
	}, tradeSigners...)
	l.does("court", &tx.Freeze{Party: "e0", Instrument: "wind", Tonnes: 10_000 - 106 - 7 - 212, Document: "F"})
	l.does("clock", &tx.SetClock{Time: day.Next().Start()})
	l.does("bank", &tx.CorrectPayment{Original: deposit, Party: "e1", Recorded: 100_000_000, Amount: 90_000_000, Document: "C", Reason: "typo"})
	trades, paid := []audit.CCERTrades{row("external", 1, 7), row("failed", 1, 50), row("settled", 2, 318)}, fees(7200, 432)
	if version >= 4 {
		trades, paid = []audit.CCERTrades{row("external", 1, 7), row("settled", 3, 368)}, fees(8332, 500)
	}
	l.want(trades, paid, []audit.CorrectionTotals{{Year: 2024, Kind: "deposit", Count: 1}})
}

func TestCorrectionsWithTwoRecordsCountOnce(t *testing.T) {
	l := newCCERLedger(t, 3, map[string]string{"engine.day": "ledger", "engine.bidding": "ledger"})
	report := make([]byte, 32)
	l.does("verifier", &tx.RecordVerification{Entity: "e0", Year: 2023, Tonnes: 1000, ReportSha256: report})
	l.does("hubei", &tx.SetObligation{Entity: "e0", Year: 2023, Tonnes: 1000})
	withProvince := []string{"registry", "registry/2", "hubei", "hubei/2"}
	l.does("registry", &tx.IssueAllowances{
		Stage: tx.FinalAllocation, To: "hubei", Beneficiary: "e1", Instrument: "CEA22", Tonnes: 200_000,
		Document: "A", TableSha256: report,
	}, withProvince...)
	l.does("registry", &tx.TransferByLaw{Kind: tx.Release, From: "hubei", To: "e1", Instrument: "CEA22", Tonnes: 200_000, Document: "R"},
		withProvince...)
	for _, number := range []string{"S-1", "S-2"} {
		l.does("e1", &tx.SurrenderOnBehalf{Beneficiary: "e0", Instrument: "CEA22", Tonnes: 200, Year: 2023, Application: number})
		l.does("hubei", &tx.DecideApplication{
			Applicant: "e1", Application: number, Approved: true, Kind: tx.OnBehalfApplication, Instrument: "CEA22", Tonnes: 200,
			Beneficiary: "e0", Year: 2023,
		})
		l.does("hubei", &tx.ReverseSurrender{Applicant: "e1", Application: number, Document: number, Reason: "slip"},
			"hubei", "hubei/2", "e1")
	}
	l.does("e1", &tx.MoveHolding{Instrument: "CEA22", Tonnes: 100_000, To: tx.TradingAvailable})
	l.does("e1", &tx.ApplyBidding{Session: "D", Instrument: "CEA22", Tonnes: 100_000, Mode: tx.UniformPrice})
	l.does("exchange", &tx.ScheduleBidding{Session: "D", Day: 20240226, From: 13 * 60, Until: 14 * 60})
	l.does("exchange", &tx.CancelBidding{Session: "D", Document: "C", Reason: "slip"}, "exchange", "exchange/2", "e1")
	l.want(nil, nil, []audit.CorrectionTotals{{Year: 2024, Kind: "session", Count: 1, Public: 1}, {Year: 2024, Kind: "surrender", Count: 2}})
}

func TestCorrectionsBeforeAndAfterTheClose(t *testing.T) {
	l := newCCERLedger(t, 3, map[string]string{"obligation.deadline.2023": "2024-01-02"})
	report := make([]byte, 32)
	correct := func(tonnes tx.Tonnes) {
		o := &tx.CorrectEmissions{Entity: "e0", Year: 2023, Tonnes: tonnes, ReportSha256: report, Document: fmt.Sprint(tonnes), Reason: "wrong"}
		l.does("hubei", o, "hubei", "hubei/2", "verifier", "verifier/2")
	}
	l.does("verifier", &tx.RecordVerification{Entity: "e0", Year: 2023, Tonnes: 1000, ReportSha256: report})
	l.does("hubei", &tx.SetObligation{Entity: "e0", Year: 2023, Tonnes: 1000})
	correct(1100)
	l.does("clock", &tx.SetClock{Time: tx.Day(20240103).Start()})
	l.does("registry", &tx.CloseYear{Year: 2023})
	correct(1200)
	l.want(nil, nil, []audit.CorrectionTotals{{Year: 2024, Kind: "emissions", Count: 2, Public: 2, ForClosedYear: 1}})
}
