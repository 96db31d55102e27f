package cli_test

import (
	"encoding/csv"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/pagetest"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// bookedAfterTheClose has three state roots: the close of 4 March, that of 5 March, which a jump of the clock books on
// Saturday 8 March, and that of 10 March. Nothing is booked on 6, 7 and 9 March.
func bookedAfterTheClose(t *testing.T) *clitest.Solo {
	t.Helper()
	flags := []string{"--start", "2025-03-03T16:00:00+08:00"}
	for _, p := range strings.Fields("engine.day=ledger engine.listed=ledger price.reference.CEA23=70.00") {
		flags = append(flags, "--parameter", p)
	}
	s := clitest.NewSolo(t, flags...)
	does := func(party, line string) { s.Does(party, strings.Fields(line)...) }
	clock := func(at string) { does("timekeeper", "clock set 2025-03-"+at+"+08:00") }
	trade := func() {
		does("entity-1", "order place CEA23 sell 100 --price 70.00")
		does("entity-2", "order take CEA23 buy 100 --up-to 70.00")
	}
	reconcile := func(day, money string) {
		does("exchange", "day state "+day+" --trades 1 --tonnes 100 --yuan 7,000 --tradable CEA22=0 --tradable CEA23=5,000")
		does("bank", "day state "+day+" --money "+money)
		does("registry", "day reconcile "+day)
	}
	keys := filepath.Join(s.Dir, "keys")
	for _, vintage := range []string{"CEA22", "CEA23"} {
		does("registry", "issue --stage final --to entity-1 --tonnes 9,000 --instrument "+vintage+" --document "+vintage+
			" --table "+s.Genesis+" --cosign "+filepath.Join(keys, "region.key")+" --cosign "+filepath.Join(keys, "region-2.key"))
	}
	does("bank", "deposit --to entity-2 --yuan 1,000,000")
	does("entity-1", "holding move --instrument CEA23 --tonnes 5,000 --to trading")
	clock("04T10:00:00")
	trade()
	clock("04T15:00:00")
	reconcile("2025-03-04", "1,000,000")
	clock("04T16:30:00")
	does("bank", "withdraw --from entity-2 --yuan 400,000")
	does("ccer-registry", "ccer register B-1 --project Wind --to entity-2 --tonnes 50 --document R-1")
	clock("04T23:59:59.999")
	does("bank", "deposit --to entity-1 --yuan 1")
	does("entity-1", "transfer --to entity-2 --instrument CEA22 --tonnes 30")
	clock("05T00:00:00")
	does("bank", "deposit --to entity-1 --yuan 20")
	does("ccer-registry", "ccer register B-2 --project Sun --to entity-2 --tonnes 9 --document R-2")
	clock("05T10:00:00")
	trade()
	does("court", "freeze F-1 --holder entity-1 --instrument CEA22 --tonnes 100")
	clock("08T09:00:00")
	reconcile("2025-03-05", "600,021")
	does("bank", "withdraw --from entity-1 --yuan 300")
	clock("10T10:00:00")
	trade()
	clock("10T15:00:00")
	does("bank", "deposit --to entity-2 --yuan 5")
	return s
}

func statementFile(s *clitest.Solo, reader, party string, flags ...string) (file, notes string) {
	s.T.Helper()
	file = filepath.Join(s.T.TempDir(), "statement")
	r := clitest.Run(s.As(reader, append([]string{"statement", party, "--out", file}, flags...)...)...)
	if r.Code != exit.Done {
		s.T.Fatalf("%+v", r)
	}
	return file, r.Err
}

// queriedAt has the balances other than 0 that the ledger reports for the end of a day.
func queriedAt(s *clitest.Solo, party, day string) map[string]string {
	s.T.Helper()
	all := map[string]string{}
	for _, list := range []string{"money", "holdings", "ccer"} {
		r := clitest.Run(s.As("auditor", "query", list, party, "--at", day, "--csv")...)
		rows, err := csv.NewReader(strings.NewReader(r.Out)).ReadAll()
		if err != nil || r.Code != exit.Done {
			s.T.Fatalf("%v: %+v", err, r)
		}
		for _, row := range rows[1:] {
			if list == "money" {
				all["money"] = row[1]
			} else {
				all[row[1]] = row[2]
			}
		}
	}
	return withoutZeros(all)
}

// provenAt has the closing balances other than 0 of "statement verify --to".
func provenAt(s *clitest.Solo, file, day string) map[string]string {
	s.T.Helper()
	var said struct {
		Balances []struct {
			Instrument string
			Closing    json.RawMessage
		}
	}
	out := clitest.MustRun(s.T, verifyStatement(s, file, "--to", day, "--json")...)
	noErrors(s.T, json.Unmarshal([]byte(out), &said))
	all := map[string]string{}
	for _, b := range said.Balances {
		all[b.Instrument] = strings.Trim(string(b.Closing), `"`)
	}
	return withoutZeros(all)
}

func withoutZeros(all map[string]string) map[string]string {
	maps.DeleteFunc(all, func(_, amount string) bool { return amount == "0" || amount == "0.00" })
	return all
}

func TestVerifiedDayEndEqualsTheLedger(t *testing.T) {
	longtest.Slow(t)
	s := bookedAfterTheClose(t)
	const tooEarly, tooLate = "fetch it again without --from", "cannot prove that nothing else was booked"
	for _, c := range []struct {
		flags       string
		first, last tx.Day // the days that the file proves
	}{
		{"", 20250303, 20250309},
		{"--annex=false", 20250303, 20250309},
		{"--to 2025-03-04", 20250303, 20250303},
		{"--to 2025-03-09", 20250303, 20250307}, // the close of 5 March
		{"--from 2025-03-05", 20250304, 20250309},
	} {
		for _, party := range []string{"entity-1", "entity-2"} {
			for _, reader := range []string{party, "auditor"} {
				file, _ := statementFile(s, reader, party, strings.Fields(c.flags)...)
				for day := tx.Day(20250303); day <= 20250311; day++ {
					switch {
					case day < c.first:
						clitest.MustFail(t, exit.Failed, tooEarly, verifyStatement(s, file, "--to", day.String())...)
					case day > c.last:
						clitest.MustFail(t, exit.Failed, tooLate, verifyStatement(s, file, "--to", day.String())...)
					default:
						got := provenAt(s, file, day.String())
						want := queriedAt(s, party, day.String())
						if !maps.Equal(got, want) || len(want) == 0 {
							t.Errorf("%s for %s, %q, %s: proven %v, queried %v", party, reader, c.flags, day, got, want)
						}
					}
				}
			}
		}
	}

	// This file starts at the close of 5 March, whose settlement is in its opening balances, and was booked on 8 March.
	for _, reader := range []string{"entity-1", "auditor"} {
		file, _ := statementFile(s, reader, "entity-1", "--from", "2025-03-09")
		for _, day := range []string{"2025-03-05", "2025-03-06", "2025-03-07"} {
			clitest.MustFail(t, exit.Failed, tooEarly, verifyStatement(s, file, "--to", day)...)
		}
		got := provenAt(s, file, "2025-03-08")
		if want := queriedAt(s, "entity-1", "2025-03-08"); !maps.Equal(got, want) {
			t.Errorf("%s: proven %v, queried %v", reader, got, want)
		}
	}
	empty, _ := statementFile(s, "entity-1", "entity-1", "--from", "2025-03-09", "--to", "2025-03-09")
	clitest.MustFail(t, exit.Failed, tooLate, verifyStatement(s, empty, "--to", "2025-03-09")...)
	partial, _ := statementFile(s, "entity-1", "entity-1", "--from", "2025-03-05", "--annex=false")
	clitest.MustFail(t, exit.Failed, "has no annex", verifyStatement(s, partial, "--to", "2025-03-08")...)
	clitest.MustFail(t, exit.BadUsage, "was founded on 2025-03-03", verifyStatement(s, partial, "--to", "2025-03-02")...)
	clitest.MustFail(t, exit.BadUsage, "use a day such as", verifyStatement(s, partial, "--to", "17")...)
}

func TestEvidenceNamesItsMoment(t *testing.T) {
	s := bookedAfterTheClose(t)
	const atClose = "the close of 2025-03-04 (height 8, 2025-03-04 15:00:00 UTC+8)"
	file, notes := statementFile(s, "entity-2", "entity-2", "--to", "2025-03-04")
	wantWords(t, notes, atClose, "lacks the movements after it up to the end of 2025-03-04 (3, the first at 2025-03-04T16:30",
		"statement verify FILE --to 2025-03-04")
	wantWords(t, clitest.MustRun(t, "show", file), atClose, "not included: later bookings")
	wantWords(t, clitest.MustRun(t, verifyStatement(s, file)...),
		"to time 2025-03-04T15:00:00.000+08:00", "not included later bookings", "7,000.00 993,000.00")
	page := clitest.MustRun(t, verifyStatement(s, file, "--format", "html")...)
	if wantWords(t, page, "至该日收市", "15:00:00"); strings.Contains(page, "日终") {
		t.Errorf("the page calls the close the end of the day:\n%s", page)
	}
	// Nothing of entity-2 moved after the close that was booked on 8 March.
	_, notes = statementFile(s, "entity-2", "entity-2", "--to", "2025-03-09")
	if wantWords(t, notes, "2025-03-08 09:00:00 UTC+8"); strings.Contains(notes, "warning") {
		t.Errorf("a warning without a later movement: %s", notes)
	}

	// A company's proof has an extract without a time. An auditor's has the whole entry.
	for reader, want := range map[string]string{
		"entity-1": "ledger time normally 15:00 UTC+8; exact time not in the file",
		"auditor":  "ledger time 2025-03-04T15:00:00.000+08:00",
	} {
		held := filepath.Join(t.TempDir(), "proof")
		clitest.MustRun(t, s.As(reader, "prove", "holding", "entity-1", "CEA22", "--at", "2025-03-04", "--out", held)...)
		wantWords(t, clitest.MustRun(t, "prove", "verify", held, "--genesis", s.Genesis), want, "not included later bookings")
		wantWords(t, clitest.MustRun(t, "show", held), "as of the close of 2025-03-04", "15:00")
	}

	report := filepath.Join(t.TempDir(), "report.html")
	clitest.MustRun(t, "audit", s.Publish(), "--genesis", s.Genesis, "--report", report)
	content, err := os.ReadFile(report)
	noErrors(t, err)
	wantWords(t, pagetest.ShownIn(t, string(content)), "2025-03-08T09:00:00")
}

func TestDayEndInEveryFormat(t *testing.T) {
	s := bookedAfterTheClose(t)
	file, _ := statementFile(s, "entity-2", "entity-2")
	upTo := func(file string, flags ...string) []string {
		return verifyStatement(s, file, append(flags, "--to", "2025-03-04")...)
	}
	shown := map[string]string{}
	for _, format := range []string{"text", "csv", "html"} {
		r := clitest.Run(upTo(file, "--format", format)...)
		shown[format] = r.Out + r.Err
	}
	book := filepath.Join(t.TempDir(), "statement.xlsx")
	clitest.MustRun(t, upTo(file, "--format", "xlsx", "--out", book)...)
	opened, err := excelize.OpenFile(book)
	noErrors(t, err)
	for _, sheet := range opened.GetSheetList() {
		rows, err := opened.GetRows(sheet)
		noErrors(t, err)
		for _, row := range rows {
			shown["xlsx"] += strings.Join(row, " ") + "\n"
		}
	}
	for format, out := range shown {
		wantWords(t, strings.ReplaceAll(out, ",", ""), "up to the end of 2025-03-04 (24:00 UTC", "593000", "B-1")
		if strings.Contains(out, "B-2") {
			t.Errorf("%s shows a booking of the next day:\n%s", format, out)
		}
	}

	content, err := os.ReadFile(file)
	noErrors(t, err)
	for want, damage := range map[string]func(f *proof.StatementFile, last int){
		"do not lead to the head": func(f *proof.StatementFile, last int) { f.Entries[last].Puts[5]++ },
		"the file holds those":    func(f *proof.StatementFile, last int) { f.Entries = f.Entries[:last] },
	} {
		f, err := proof.ParseStatement(content)
		noErrors(t, err)
		damage(f, len(f.Entries)-1)
		damaged, err := f.Encode()
		noErrors(t, err)
		clitest.MustFail(t, exit.Failed, want, upTo(clitest.TextFile(t, string(damaged)))...)
	}
}

// The entry after a root shows how long the state lasted, but one that sets the clock does not show when it began.
func TestNextClockIsNotTheRootsTime(t *testing.T) {
	s := clitest.NewSolo(t)
	s.Does("auditor", "take-state-root")
	s.Does("timekeeper", "clock", "set", "2024-01-03T09:00:00+08:00")
	file, _ := statementFile(s, "auditor", "auditor")
	if out := clitest.MustRun(t, verifyStatement(s, file)...); strings.Contains(out, "2024-01-03") {
		t.Errorf("the statement has the time of the next entry:\n%s", out)
	}
	held := filepath.Join(t.TempDir(), "proof")
	clitest.MustRun(t, s.As("auditor", "prove", "holding", "entity-1", "CEA22", "--out", held)...)
	wantWords(t, clitest.MustRun(t, "prove", "verify", held, "--genesis", s.Genesis), "exact time not in the file")
}

// A requested root has no day, so only the entries show how far a statement reaches.
func TestRejectedClockProvesNoDay(t *testing.T) {
	s := clitest.NewSolo(t)
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "5")
	s.Does("timekeeper", "clock", "set", "2024-01-03T09:00:00+08:00")
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "2")
	rejected := clitest.Run("submit", s.Signs("entity-1", "clock", "set", "2030-01-01T09:00:00+08:00"), "--api", s.Address)
	s.Does("auditor", "take-state-root")
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	file := fetchStatement(s)
	wantWords(t, clitest.MustRun(t, verifyStatement(s, file)...), "SetClock", "to time not before 2024-01-03 09:00:00 UTC+8")
	if got := provenAt(s, file, "2024-01-02"); got["money"] != "5.00" || rejected.Code == exit.Done {
		t.Errorf("proven %v after %+v", got, rejected)
	}
	clitest.MustFail(t, exit.Failed, "cannot prove that nothing else", verifyStatement(s, file, "--to", "2024-01-03")...)
}

func TestLateCloseIsNotCalledTheUsualOne(t *testing.T) {
	s := clitest.NewSolo(t, "--start", "2025-03-03T09:00:00+08:00")
	s.Does("exchange", "day", "open", "2025-03-03")
	s.Does("timekeeper", "clock", "set", "2025-03-04T09:00:00+08:00")
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "4,000")
	s.Does("exchange", "day", "close", "2025-03-03")
	s.Does("timekeeper", "clock", "set", "2025-03-04T10:00:00+08:00")
	file, notes := statementFile(s, "entity-1", "entity-1", "--to", "2025-03-04")
	for _, shown := range []string{notes, clitest.MustRun(t, "show", file), clitest.MustRun(t, verifyStatement(s, file)...)} {
		wantWords(t, shown, "not before 2025-03-04 09:00:00 UTC+8")
	}
	clitest.MustFail(t, exit.BadUsage, "use a day", verifyStatement(s, file, "--to", "")...)
}
