package emission_test

import (
	"crypto/sha256"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"carbonledger/internal/driver"
	"carbonledger/state"
	"carbonledger/tx"
)

// ledger drives a real ledger with signed transactions. Its main firm is "firm", of the province "province".
type ledger struct {
	*state.Ledger
	driver.Signer
	t testing.TB
}

var someHash = make([]byte, sha256.Size)

func persons(party string) []tx.PrivateKey {
	return []tx.PrivateKey{driver.Key(party + "0"), driver.Key(party + "1"), driver.Key(party + "2")}
}

func newLedger(t testing.TB, start tx.Day, sectors ...tx.Sector) *ledger {
	f := driver.Founding("emission", state.ProtocolVersion, start)
	l := &ledger{t: t, Signer: driver.NewSigner(f, persons, func(err error) { must(t, err) })}
	l.Founding.Instruments = []tx.Instrument{
		{Code: "CEA23", Vintage: 2023}, {Code: "CEA25", Vintage: 2025}, {Code: "CEA26", Vintage: 2026}, {Code: "CEA27", Vintage: 2027},
	}
	firm := tx.OpenAccount{Id: "firm", Role: tx.KeyEmittingEntity, Region: "province", USCC: tx.PracticeUSCC(1)}
	if len(sectors) > 0 {
		firm.Sector, firm.MoreSectors = sectors[0], sectors[1:]
	}
	for _, o := range []tx.OpenAccount{
		{Id: "ministry", Role: tx.Ministry}, {Id: "registry", Role: tx.Registry}, {Id: "timekeeper", Role: tx.Timekeeper},
		{Id: "province", Role: tx.RegionDepartment}, {Id: "body", Role: tx.VerificationBody}, {Id: "ccer", Role: tx.CCERRegistry}, firm,
		{Id: "first", Role: tx.KeyEmittingEntity, Region: "province", USCC: tx.PracticeUSCC(9001)},
		{Id: "second", Role: tx.KeyEmittingEntity, Region: "province", USCC: tx.PracticeUSCC(9002)},
		{Id: "city", Role: tx.CityDepartment, Region: "province"}, {Id: "other-city", Role: tx.CityDepartment, Region: "province"},
	} {
		driver.AddParty(&l.Founding, o, persons(o.Id)...)
	}
	var err error
	l.Ledger, err = state.Open("ledger", l.Founding, tx.NewVerifier(l.Founding.Hash),
		state.Options{FS: vfs.NewMem(), CheckConservation: true})
	must(t, err)
	t.Cleanup(func() { must(t, l.Close()) })
	return l
}

// send executes one transaction in a block of its own.
func (l *ledger) send(signers string, messages ...any) tx.Receipt {
	l.t.Helper()
	applied, err := driver.Apply(l.Ledger, tx.Block{Proposer: "n1", Transactions: [][]byte{l.Sign(signers, messages...)}})
	must(l.t, err)
	return applied.Receipts[0]
}

func (l *ledger) accept(signers string, messages ...any) {
	l.t.Helper()
	if r := l.send(signers, messages...); r.Reason != tx.Accepted {
		l.t.Fatalf("%T of %s: %v", messages[r.Operation], signers, r.Rejection())
	}
}

func read[T any](l *ledger, query func(*state.View) (T, error)) T {
	l.t.Helper()
	v, err := l.View()
	must(l.t, err)
	defer func() { must(l.t, v.Close()) }()
	answer, err := query(v)
	must(l.t, err)
	return answer
}

func (l *ledger) position() tx.OpeningPage {
	return read(l, func(v *state.View) (tx.OpeningPage, error) {
		_, page, err := v.Position()
		return page, err
	})
}

// held is what the firm holds of all vintages.
func (l *ledger) held() (sum int64) {
	for _, h := range l.position().Holdings {
		if h.Party == "firm" {
			sum += int64(h.Tonnes)
		}
	}
	return sum
}

func trueUp(t *testing.T, c *call) map[string]any {
	l, out := newLedger(t, 2024_06_03), map[string]any{}
	if arrears := c.tonnes(t, "arrears"); arrears > 0 {
		l.bringArrears("firm", arrears)
	}
	for i, name := range []string{"pre", "final"} {
		before := l.held()
		if tonnes := c.tonnes(t, name); tonnes != 0 {
			l.accept("registry+province", &tx.IssueAllowances{
				To: "firm", Instrument: "CEA23", Tonnes: tonnes, Stage: tx.PreAllocation + tx.Stage(i), Document: name, TableSha256: someHash,
			})
		}
		out[name+"_issued"] = l.held() - before
	}
	out["waiting"] = 0
	for _, d := range l.position().Deductions {
		if d.Year > 2023 {
			out["waiting"] = int64(d.Tonnes)
		}
	}
	return out
}

func (l *ledger) oblige(due tx.Tonnes) {
	l.accept("body", &tx.RecordVerification{Entity: "firm", Year: 2025, Tonnes: due, ReportSha256: someHash})
	l.accept("province", &tx.SetObligation{Entity: "firm", Year: 2025, Tonnes: due})
}

func release(t *testing.T, c *call) map[string]any {
	l := newLedger(t, 2026_06_03)
	l.accept("registry+province", &tx.IssueAllowances{
		To: "province", Beneficiary: "firm", Instrument: "CEA25", Tonnes: c.tonnes(t, "issued"), Stage: tx.FinalAllocation,
		Document: "d", TableSha256: someHash,
	})
	l.oblige(c.tonnes(t, "due"))
	l.accept("registry+province", &tx.ForceSurrender{Entity: "firm", Year: 2025, Document: "f"})
	o := l.position().Obligations[0]
	return map[string]any{"surrendered": int64(o.Surrendered), "released": l.held(), "missing": int64(o.Due - o.Surrendered)}
}

// offsetLimit offers CCER for the whole obligation, and reads the limit from the refusal.
func offsetLimit(t *testing.T, c *call) map[string]any {
	l, due := newLedger(t, 2026_06_03), c.tonnes(t, "due")
	l.oblige(due)
	l.accept("ccer", &tx.RegisterReduction{Batch: "b", Project: "wind", To: "firm", Tonnes: due, Document: "d"})
	r := l.send("firm", &tx.Offset{Batch: "b", Tonnes: due, Year: 2025, Application: "a"})
	if r.Reason != tx.OffsetOverLimit {
		t.Fatalf("an offset of the whole obligation: %s", r.Reason)
	}
	return map[string]any{"limit": r.Have}
}

// bringArrears opens the ledger with a deduction from the allocation of 2023.
func (l *ledger) bringArrears(entity string, arrears tx.Tonnes) {
	page, err := (&tx.OpeningPage{Deductions: []tx.OpeningDeduction{{Entity: entity, Year: 2023, Tonnes: arrears}}}).Marshal()
	must(l.t, err)
	hash := sha256.Sum256(page)
	l.accept("registry+ministry", &tx.BringForward{AsOf: 2024_05_31, PageSha256: [][]byte{hash[:]}})
	l.accept("registry", &tx.BringForwardPage{Page: page})
}
