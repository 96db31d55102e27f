package cli_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// movingAccount has entity-1 sell twice on 4 March with a fee, and receive money on 3 and 5 March. Nothing happens to
// it on 6 March.
func movingAccount(t *testing.T) *clitest.Solo {
	t.Helper()
	flags := []string{"--start", "2025-03-03T16:00:00+08:00"}
	for _, p := range strings.Fields("engine.day=ledger engine.listed=ledger price.reference.CEA23=70.00 fee.allowance.sell=1/100") {
		flags = append(flags, "--parameter", p)
	}
	s := clitest.NewSolo(t, flags...)
	does := func(party, line string) { s.Does(party, strings.Fields(line)...) }
	keys := filepath.Join(s.Dir, "keys")
	does("registry", "issue --stage final --to entity-1 --instrument CEA23 --tonnes 9,000 --document =A1 --table "+s.Genesis+
		" --cosign "+filepath.Join(keys, "region.key")+" --cosign "+filepath.Join(keys, "region-2.key"))
	does("bank", "deposit --to entity-1 --yuan 7")
	does("bank", "deposit --to entity-2 --yuan 900,000")
	does("entity-1", "holding move --instrument CEA23 --tonnes 9,000 --to trading")
	does("timekeeper", "clock set 2025-03-04T10:00:00+08:00")
	does("entity-1", "order place CEA23 sell 100 --price 70.10")
	does("entity-2", "order take CEA23 buy 100 --up-to 70.10")
	does("entity-1", "order place CEA23 sell 1,100 --price 70.20")
	does("entity-2", "order take CEA23 buy 1,100 --up-to 70.20")
	does("timekeeper", "clock set 2025-03-04T16:00:00+08:00")
	does("timekeeper", "clock set 2025-03-05T08:00:00+08:00")
	does("bank", "deposit --to entity-1 --yuan 3")
	does("registry", "take-state-root")
	does("timekeeper", "clock set 2025-03-06T08:00:00+08:00")
	does("registry", "take-state-root")
	does("bank", "deposit --to entity-2 --yuan 1")
	return s
}

// fetchStatement returns the file of entity-1's statement.
func fetchStatement(s *clitest.Solo, flags ...string) string {
	s.T.Helper()
	file := filepath.Join(s.T.TempDir(), "statement")
	clitest.MustRun(s.T, s.As("entity-1", append([]string{"statement", "entity-1", "--out", file}, flags...)...)...)
	return file
}

func verifyStatement(s *clitest.Solo, file string, flags ...string) []string {
	return append([]string{"statement", "verify", file, "--genesis", s.Genesis}, flags...)
}

func wantWords(t *testing.T, out string, want ...string) {
	t.Helper()
	for _, words := range want {
		if !strings.Contains(strings.Join(strings.Fields(out), " "), words) {
			t.Errorf("%q is not in:\n%s", words, out)
		}
	}
}

func TestStatementShowsMovements(t *testing.T) {
	s := movingAccount(t)
	file := fetchStatement(s)
	wantWords(t, clitest.MustRun(t, verifyStatement(s, file)...), "annex verified",
		"yuan 0.00 83,397.70 0.00 83,397.70", "CEA23 t 0 9,000 1,200 7,800",
		"sale entity-2 CEA23 -100 6,939.90 70.10 70.10 8,900 6,946.90 - entity-1/",
		"sale entity-2 CEA23 -1,100 76,447.80 70.20 772.20 7,800 83,394.70 - entity-1/")

	verified := clitest.MustRun(t, verifyStatement(s, file, "--format", "csv")...)
	for _, words := range []string{"query movements --csv", "query movements --csv --all --limit 1", "statement entity-1 --format csv"} {
		if listed := clitest.MustRun(t, s.As("entity-1", strings.Fields(words)...)...); !strings.HasPrefix(listed, csvOf(verified)) {
			t.Errorf("%s differs from the verified statement:\n%s\n%s", words, listed, verified)
		}
	}
	wantWords(t, verified, "'=A1")
	tables := filepath.Join(t.TempDir(), "tables")
	clitest.MustRun(t, "audit", s.Publish(), "--genesis", s.Genesis, "--export", tables)
	exported, err := os.ReadFile(filepath.Join(tables, "movements.csv"))
	noErrors(t, err)
	listed := clitest.MustRun(t, s.As("auditor", "query", "movements", "--csv")...)
	if !strings.HasPrefix(listed, strings.ReplaceAll(string(exported[len("\ufeff"):]), "\r", "")) {
		t.Errorf("the export differs from the query:\n%s\n%s", exported, listed)
	}

	book := filepath.Join(t.TempDir(), "statement.xlsx")
	clitest.MustRun(t, verifyStatement(s, file, "--format", "xlsx", "--out", book)...)
	opened, err := excelize.OpenFile(book)
	noErrors(t, err)
	rows, err := opened.GetRows("明细 movements")
	if noErrors(t, err); len(rows) != 6 || !slices.Contains(rows[1], "=A1") || rows[4][7] != "76447.8" {
		t.Errorf("the workbook has %q", rows)
	}
	wantWords(t, clitest.MustRun(t, verifyStatement(s, file, "--format", "html")...), "卖出", "76,447.80", "proves nothing")
	clitest.MustFail(t, exit.BadUsage, "name it with --out", verifyStatement(s, file, "--format", "xlsx")...)
	wantWords(t, clitest.MustRun(t, s.As("entity-1", "statement", "entity-1", "--from", "2025-03-05", "--format", "text")...),
		"not checked", "yuan 83,394.70 3.00 0.00 83,397.70", "CEA23 t 7,800 0 0 7,800")
}

// csvOf cuts off the notes that follow a list.
func csvOf(out string) string {
	table, _, _ := strings.Cut(out, "\nverdict")
	return table
}

func TestStatementOfAPeriod(t *testing.T) {
	s := movingAccount(t)
	wantWords(t, clitest.MustRun(t, verifyStatement(s, fetchStatement(s, "--from", "2025-03-05"))...),
		"yuan 83,394.70 3.00 0.00 83,397.70", "CEA23 t 7,800 0 0 7,800")
	quiet := fetchStatement(s, "--from", tx.Tonnes(s.Height()-1).String())
	wantWords(t, clitest.MustRun(t, verifyStatement(s, quiet)...), "entries 0", "yuan 83,397.70 0.00 0.00 83,397.70")

	// Without annexes, as earlier releases wrote it, nothing is shown that the entries do not prove.
	wantWords(t, clitest.MustRun(t, verifyStatement(s, fetchStatement(s, "--annex=false", "--from", "2025-03-05"))...),
		"annex none: opening balances", "yuan not proven not proven not proven 83,397.70", "deposit bank - - 3.00")
	wantWords(t, clitest.MustRun(t, verifyStatement(s, fetchStatement(s, "--annex=false"))...),
		"annex none: single trades", "settlement - - - 83,387.70", "settlement - CEA23 -1,200", "yuan 0.00 83,397.70 0.00 83,397.70")
}

func TestChangedLineFailsVerification(t *testing.T) {
	s := movingAccount(t)
	parse := func(file string) *proof.StatementFile {
		content, err := os.ReadFile(file)
		noErrors(t, err)
		parsed, err := proof.ParseStatement(content)
		noErrors(t, err)
		return parsed
	}
	whole, later := fetchStatement(s), parse(fetchStatement(s, "--from", "2025-03-05"))
	inAnnex := func(change func(*tx.Annex, []tx.SettledTrade)) func(*proof.StatementFile) {
		return func(f *proof.StatementFile) {
			var signed tx.SignedExtract
			var e tx.Extract
			noErrors(t, signed.Unmarshal(f.Annexes[0]), e.Unmarshal(signed.Extract))
			settlement := slices.IndexFunc(e.Annex.Entries, func(e tx.AnnexEntry) bool { return len(e.Trades) > 0 })
			change(e.Annex, e.Annex.Entries[settlement].Trades)
			var err, signedErr error
			signed.Extract, err = e.Marshal()
			f.Annexes[0], signedErr = signed.Marshal()
			noErrors(t, err, signedErr)
		}
	}
	for what, c := range map[string]struct {
		change func(*proof.StatementFile)
		want   string
	}{
		"price":        {inAnnex(func(_ *tx.Annex, t []tx.SettledTrade) { t[0].Trade.Price++ }), "invalid"},
		"counterparty": {inAnnex(func(_ *tx.Annex, t []tx.SettledTrade) { t[0].Trade.Buy.Party = "bank" }), "invalid"},
		"person":       {inAnnex(func(_ *tx.Annex, t []tx.SettledTrade) { t[0].Signers[0].Person = "x" }), "invalid"},
		"opening":      {inAnnex(func(a *tx.Annex, _ []tx.SettledTrade) { a.Opening = []tx.Balance{{Amount: 1}} }), "invalid"},
		"balance":      {func(f *proof.StatementFile) { f.Entries[1].Puts[len(f.Entries[1].Puts)-17]++ }, "do not lead to the head"},
		"other period": {func(f *proof.StatementFile) { f.Annexes = later.Annexes }, "belongs to another statement"},
		"annex twice":  {func(f *proof.StatementFile) { f.Annexes = append(f.Annexes, f.Annexes[0]) }, "out of order"},
		"as a record":  {func(f *proof.StatementFile) { f.Entries[0].Record = f.Annexes[0] }, "in the place of a record"},
	} {
		t.Run(what, func(t *testing.T) {
			f := parse(whole)
			c.change(f)
			content, err := f.Encode()
			noErrors(t, err)
			clitest.MustFail(t, exit.Failed, c.want, verifyStatement(s, clitest.TextFile(t, string(content)))...)
		})
	}
}

func TestQueryMovements(t *testing.T) {
	s := movingAccount(t)
	list := func(reader, flags string) (rows []string) {
		var out struct {
			Movements []struct{ Kind, Account, Signers string }
		}
		words := s.As(reader, strings.Fields("query movements --json --all "+flags)...)
		noErrors(t, json.Unmarshal([]byte(clitest.MustRun(t, words...)), &out))
		for _, m := range out.Movements {
			rows = append(rows, m.Account+":"+m.Kind)
			if reader != "auditor" && strings.Contains(strings.ReplaceAll(m.Signers, reader+"/", ""), "/") {
				t.Errorf("%s reads another party's persons: %s", reader, m.Signers)
			}
		}
		return rows
	}
	for flags, want := range map[string]string{
		"--from 2025-03-04 --to 2025-03-04 --limit 3": "entity-1:sale entity-1:sale entity-2:purchase entity-2:purchase exchange:fees",
		"--kind deposit --from 2025-03-05":            "entity-1:deposit entity-2:deposit",
		"entity-1 --instrument CEA23 --to 2025-03-03": "entity-1:allocation",
		"--from 2030-01-01":                           "",
		"--to 2020-01-01":                             "",
	} {
		if got := strings.Join(list("auditor", flags), " "); got != want {
			t.Errorf("%s lists %q, want %q", flags, got, want)
		}
	}
	if got := list("entity-2", ""); len(got) != 4 {
		t.Errorf("entity-2 reads %q", got)
	}
	wantWords(t, clitest.MustRun(t, s.As("auditor", "query", "movements", "--kind", "allocation")...), "registry/", "region/")
	clitest.MustFail(t, exit.Failed, "no instrument or batch", s.As("auditor", "query", "movements", "--instrument", "cea23")...)
	clitest.MustFail(t, exit.Failed, "may not read", s.As("entity-2", "query", "movements", "entity-1")...)
	clitest.MustFail(t, exit.Failed, "is unknown", s.As("auditor", "query", "movements", "--kind", "buy")...)
}
