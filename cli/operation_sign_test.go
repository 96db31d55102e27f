package cli_test

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/localnet"
	"carbonledger/cli/position"
	"carbonledger/cli/sentence"
	"carbonledger/node/datadir"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

// TestVerbsSignWhatTheySay: one verb for each operation.
func TestVerbsSignWhatTheySay(t *testing.T) {
	o := clitest.NewOffline(t)
	key, err := tx.NewPrivateKey(tx.SM2, append(make([]byte, 31), 7))
	if err != nil {
		t.Fatal(err)
	}
	proven, err := tx.ProveKey(o.Domain, "plant", key)
	if err != nil {
		t.Fatal(err)
	}
	own, err := tx.ProveKey(o.Domain, "registry", key)
	if err != nil {
		t.Fatal(err)
	}
	_, line := clitest.InitNode(t, "beijing-9", "Beijing")
	validator, err := datadir.ParseLine(strings.TrimSpace(line))
	if err != nil {
		t.Fatal(err)
	}
	granted := proven
	granted.Rights, granted.Person = uint32(tx.RightPrepare|tx.RightView), "Li Wei"
	table := sha256.Sum256([]byte("table"))
	voter := validator
	voter.Voter = true
	registryKey, err := keyfile.ReadPublic(localnet.PartyKeyPath(o.Dir, "registry"))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		party string
		args  []string
		want  tx.Operation
		says  string
	}{
		{"registry", []string{"issue", "--stage", "final", "--to", "plant", "--instrument", "CEA23", "--tonnes", "1_200", "--document", "HB-17", "--table", clitest.TextFile(t, "table")},
			tx.Operation{Operation: &tx.Operation_IssueAllowances{IssueAllowances: &tx.IssueAllowances{To: "plant", Instrument: "CEA23", Tonnes: 1200, Document: "HB-17", Stage: tx.FinalAllocation, TableSha256: table[:]}}},
			"its final allocation of CEA23, 1,200 t (one thousand two hundred tonnes) in all"},
		{"entity-1", []string{"transfer", "--to", "entity-2", "--instrument", "CEA22", "--tonnes", "1"},
			tx.Operation{Operation: &tx.Operation_Transfer{Transfer: &tx.Transfer{To: "entity-2", Instrument: "CEA22", Tonnes: 1}}},
			"transfer 1 t (one tonne) of CEA22 from entity-1 to entity-2, without a payment"},
		{"bank", []string{"deposit", "--to", "plant", "--yuan", "1,250,000.5"},
			tx.Operation{Operation: &tx.Operation_Deposit{Deposit: &tx.Deposit{Party: "plant", Amount: 125000050}}},
			"record a deposit of 1,250,000.50 yuan (one million two hundred fifty thousand yuan and fifty fen) into the account of plant"},
		{"bank", []string{"withdraw", "--from", "plant", "--yuan", "0.07"},
			tx.Operation{Operation: &tx.Operation_Withdraw{Withdraw: &tx.Withdraw{Party: "plant", Amount: 7}}},
			"record a withdrawal of 0.07 yuan (zero yuan and seven fen) from the account of plant"},
		{"registry", []string{"account", "open", "plant", "--role", "entity", "--name", "Hubei 电厂", "--region", "region", "--uscc", tx.PracticeUSCC(9), "--sector", "cement", "--proven", clitest.ProvenWord(&proven) + "/prepare,view/Li Wei"},
			tx.Operation{Operation: &tx.Operation_OpenAccount{OpenAccount: &tx.OpenAccount{Id: "plant", Role: tx.KeyEmittingEntity, Name: "Hubei 电厂", Region: "region", USCC: tx.PracticeUSCC(9), Sector: tx.Cement, Keys: []tx.ProvenKey{granted}}}},
			"with the rights prepare,view, of the person \"Li Wei\""},
		{"registry", []string{"key", "add", clitest.ProvenWord(&own)},
			tx.Operation{Operation: &tx.Operation_AddKey{AddKey: &tx.AddKey{Key: own}}}, "let the key sm2:"},
		{"registry", []string{"key", "revoke", registryKey.String()},
			tx.Operation{Operation: &tx.Operation_RevokeKey{RevokeKey: &tx.RevokeKey{Key: registryKey}}}, "revoke the key ed25519:"},
		{"registry", []string{"key", "revoke", localnet.PartyKeyPath(o.Dir, "registry")},
			tx.Operation{Operation: &tx.Operation_RevokeKey{RevokeKey: &tx.RevokeKey{Key: registryKey}}}, "at once and for ever"},
		{"ministry", []string{"parameter", "set", "obligation.deadline.2023", "2024-12-31", "--from", "2024-01-02"},
			tx.Operation{Operation: &tx.Operation_SetParameter{SetParameter: &tx.SetParameter{Name: "obligation.deadline.2023", Value: "2024-12-31", From: 20240102}}},
			"set the parameter obligation.deadline.2023 to \"2024-12-31\" from 2024-01-02 on"},
		{"timekeeper", []string{"clock", "set", "2024-01-02T09:30:00+08:00"},
			tx.Operation{Operation: &tx.Operation_SetClock{SetClock: &tx.SetClock{Time: tx.Day(20240102).Start() + 9*3600_000 + 1800_000}}},
			"set the ledger's clock to 2024-01-02T09:30:00.000+08:00"},
		{"timekeeper", []string{"clock", "set", "2024-01-02"},
			tx.Operation{Operation: &tx.Operation_SetClock{SetClock: &tx.SetClock{Time: tx.Day(20240102).Start()}}}, "2024-01-02T00:00:00.000+08:00"},
		{"exchange", []string{"day", "open", "2024-01-02"}, tx.Operation{Operation: &tx.Operation_OpenDay{OpenDay: &tx.OpenDay{Day: 20240102}}}, "open the trading day 2024-01-02"},
		{"exchange", []string{"day", "close", "2024-01-02"}, tx.Operation{Operation: &tx.Operation_CloseDay{CloseDay: &tx.CloseDay{Day: 20240102}}}, "close the trading day 2024-01-02"},
		{"region", []string{"obligation", "set", "--entity", "plant", "--year", "2023", "--tonnes", "85000"},
			tx.Operation{Operation: &tx.Operation_SetObligation{SetObligation: &tx.SetObligation{Entity: "plant", Year: 2023, Tonnes: 85000}}},
			"set the obligation of plant for 2023 to 85,000 t"},
		{"registry", []string{"year", "close", "2023"}, tx.Operation{Operation: &tx.Operation_CloseYear{CloseYear: &tx.CloseYear{Year: 2023}}}, "close the obligation year 2023"},
		{"ministry", append([]string{"validator", "set", "--voter"}, strings.Fields(line)...),
			tx.Operation{Operation: &tx.Operation_SetValidator{SetValidator: &tx.SetValidator{Validator: voter}}}, "admit or change the validator beijing-9 at Beijing, with a vote"},
		{"ministry", []string{"validator", "set", "@" + clitest.TextFile(t, line)},
			tx.Operation{Operation: &tx.Operation_SetValidator{SetValidator: &tx.SetValidator{Validator: validator}}}, "without a vote"},
		{"ministry", []string{"validator", "remove", "wuhan-1"}, tx.Operation{Operation: &tx.Operation_RemoveValidator{RemoveValidator: &tx.RemoveValidator{Name: "wuhan-1"}}}, "remove the validator wuhan-1"},
		{"ministry", []string{"protocol", "set", "1"}, tx.Operation{Operation: &tx.Operation_SetProtocolVersion{SetProtocolVersion: &tx.SetProtocolVersion{Version: 1}}}, "protocol version 1"},
	} {
		body := o.Body(c.party, append(c.args, "--reference", "R-1")...)
		want := tx.Body{ChainId: "script-test", Party: c.party, Reference: "R-1", Salt: body.Salt, Operations: []tx.Operation{c.want}}
		if !body.Equal(&want) {
			t.Errorf("%v signs\n%v\nwant\n%v", c.args, body, &want)
		}
		if said := strings.Join(sentence.Words.Describe(&c.want, c.party), "\n"); !strings.Contains(said, c.says) {
			t.Errorf("%v says %q, want %q", c.args, said, c.says)
		}
	}
}

func TestOrdersAndTheirTrade(t *testing.T) {
	o := clitest.NewOffline(t)
	dir := t.TempDir()
	order := func(party, side, limit, instrument string) string {
		file := filepath.Join(dir, party+side+instrument)
		out := clitest.MustRun(t, o.As(party, "order", "sign", "--side", side, "--instrument", instrument, "--tonnes", "5,000", "--limit", limit,
			"--day", "2024-01-02", "--reference", "B-1", "--out", file, "--yes")...)
		if !strings.Contains(out, file) {
			t.Errorf("order sign prints %q", out)
		}
		return file
	}
	buy := order("entity-1", "buy", "79.50", "CEA22")
	if out := clitest.MustRun(t, "show", buy); !strings.Contains(out, "listed order B-1 to buy up to 5,000 t (five thousand tonnes) of CEA22 for at most 79.50 yuan") {
		t.Errorf("show prints\n%s", out)
	}
	body := o.Body("exchange", "order", "register", buy)
	if order := body.Operations[0].GetRegisterOrder(); order == nil || len(order.Order.Body) == 0 {
		t.Fatalf("signed %v", body)
	}
	said := strings.Join(sentence.Words.Describe(&body.Operations[0], "exchange"), "\n")
	const want = "entity-1: listed order B-1 to buy up to 5,000 t (five thousand tonnes) of CEA22 for at most 79.50 yuan (seventy-nine yuan and fifty fen) a tonne on 2024-01-02"
	if !strings.Contains(said, want) {
		t.Errorf("says\n%s\nwant\n%s", said, want)
	}
	record := []string{"trade", "record", "--instrument", "CEA22", "--price", "79.45", "--tonnes", "3,000", "--buy", "entity-1/B-1", "--sell", "entity-2/B-1"}
	body = o.Body("exchange", record...)
	trade := body.Operations[0].GetRecordTrade()
	if trade == nil || trade.Kind != tx.Listed || trade.Instrument != "CEA22" || trade.Price != 7945 || trade.Tonnes != 3000 || trade.Buy.Party != "entity-1" || trade.Sell.Reference != "B-1" {
		t.Fatalf("signed %v", body)
	}
	said = strings.Join(sentence.Words.Describe(&body.Operations[0], "exchange"), "\n")
	const wantTrade = "record a listed trade: 3,000 t (three thousand tonnes) of CEA22 at 79.45 yuan a tonne, for 238,350.00 yuan (two hundred thirty-eight thousand three hundred fifty yuan)\n" +
		"buyer entity-1: order B-1\nseller entity-2: order B-1"
	if said != wantTrade {
		t.Errorf("says\n%s\nwant\n%s", said, wantTrade)
	}
	if b := o.Body("exchange", append(record, "--kind", "block")...); b.Operations[0].GetRecordTrade().Kind != tx.BlockTrade {
		t.Errorf("signed %v", b)
	}
	// A later --buy or --sell stands in for the first.
	clitest.MustFail(t, exit.BadUsage, "use PARTY/NUMBER", o.As("exchange", append(record, "--buy", "B-1")...)...)
	clitest.MustFail(t, exit.BadUsage, "holds no signed order", o.As("exchange", "order", "register", o.Genesis)...)
	clitest.MustFail(t, exit.BadUsage, "--kind", o.As("exchange", append(record, "--kind", "auction")...)...)
	clitest.MustFail(t, exit.BadUsage, "--side", o.As("entity-1", "order", "sign", "--side", "hold", "--instrument", "CEA22", "--tonnes", "5", "--limit", "1",
		"--day", "2024-01-02", "--reference", "B-1", "--out", filepath.Join(dir, "x"), "--yes")...)
}

// TestOpening: the ministry's signature covers pages that hold every row.
func TestOpening(t *testing.T) {
	o := clitest.NewOffline(t)
	p := position.Position{Signed: tx.BringForward{AsOf: 20231231, CumulativeTonnes: 441_000_000, CumulativeAmount: 2_490_000_000_000}}
	held := [2]tx.Tonnes{}
	for i := range 3000 {
		p.Rows.Holdings = append(p.Rows.Holdings, tx.OpeningHolding{Party: fmt.Sprintf("entity-%d", i), Instrument: fmt.Sprintf("CEA%d", 22+i%2), Tonnes: tx.Tonnes(i + 1)})
		held[i%2] += tx.Tonnes(i + 1)
		if i%3 == 0 {
			p.Rows.Money = append(p.Rows.Money, tx.OpeningMoney{Party: fmt.Sprintf("entity-%d", i), Amount: 1250})
			p.Signed.Money += 1250
		}
	}
	p.Signed.Instruments = []tx.InstrumentPosition{{Instrument: "CEA22", Tonnes: held[0]}, {Instrument: "CEA23", Tonnes: held[1], Close: 7942}}
	register := filepath.Join(t.TempDir(), "register")
	if err := p.Write(register); err != nil {
		t.Fatal(err)
	}
	forward := []string{"opening", "bring-forward", register, "--reference", "O"}
	opening := o.Body("registry", forward...).Operations[0].GetBringForward()
	signed := *opening
	if signed.PageSha256 = nil; !signed.Equal(&p.Signed) {
		t.Errorf("signed %v, want %v", &signed, &p.Signed)
	}
	// The ministry signs elsewhere.
	dir := t.TempDir()
	one, two := filepath.Join(dir, "one.tx"), filepath.Join(dir, "two.tx")
	clitest.MustRun(t, o.As("registry", append(forward, "--yes", "--out", one)...)...)
	out := clitest.MustRun(t, "cosign", one, "--out", two, "--genesis", o.Genesis, "--key", localnet.PartyKeyPath(o.Dir, "ministry"), "--yes")
	raw, err := os.ReadFile(two)
	if err != nil {
		t.Fatal(err)
	}
	v, err := tx.NewVerifier(o.Domain).Verify(raw)
	if err != nil || len(v.Signers()) != 3 || !strings.Contains(out, v.ID().String()) {
		t.Errorf("cosigned: %v, %v; printed %s", v.Signers(), err, out)
	}
	clitest.MustFail(t, exit.BadUsage, "two signatures by one key", "cosign", two, "--out", filepath.Join(dir, "three.tx"), "--genesis", o.Genesis, "--key", localnet.PartyKeyPath(o.Dir, "ministry"), "--yes")
	// The same with --cosign gives the same id.
	three := filepath.Join(dir, "both.tx")
	if out := clitest.MustRun(t, o.As("registry", append(forward, "--yes", "--out", three, "--cosign", localnet.PartyKeyPath(o.Dir, "ministry"))...)...); !strings.Contains(out, v.ID().String()) {
		t.Errorf("--cosign prints %s, want %s", out, v.ID())
	}

	pages := filepath.Join(dir, "page.tx")
	clitest.MustRun(t, o.As("registry", "opening", "page", register, "--yes", "--out", pages, "--reference", "P")...)
	rows := 0
	for i, sum := range opening.PageSha256 {
		raw, err := os.ReadFile(fmt.Sprintf("%s.%d", pages, i+1))
		if err != nil {
			t.Fatal(err)
		}
		v, err := tx.NewVerifier(o.Domain).Verify(raw)
		if err != nil || v.Body().Reference != fmt.Sprintf("P-%d", i+1) {
			t.Fatalf("page %d: %v, %v", i+1, v.Body(), err)
		}
		page := v.Body().Operations[0].GetBringForwardPage().Page
		if got := sha256.Sum256(page); string(got[:]) != string(sum) {
			t.Errorf("page %d is not the one that was signed", i+1)
		}
		decoded, ok := tx.DecodeOpeningPage(page)
		if !ok {
			t.Fatalf("page %d is damaged", i+1)
		}
		rows += len(decoded.Holdings) + len(decoded.Money)
	}
	if len(opening.PageSha256) < 2 || rows != 4000 {
		t.Errorf("%d pages hold %d rows, want several with 4000", len(opening.PageSha256), rows)
	}
	if b := o.Body("registry", "opening", "page", register, "--page", "2"); len(b.Operations) != 1 {
		t.Errorf("--page 2 signs %v", b)
	}
	clitest.MustFail(t, exit.BadUsage, "--page 99", o.As("registry", "opening", "page", register, "--page", "99", "--yes")...)

	// What does not add up is not signed, and all of it is listed.
	if out := clitest.MustRun(t, "opening", "check", register); !strings.Contains(out, "problems  0") {
		t.Errorf("the check says %s", out)
	}
	p.Rows.Money[0].Amount++
	p.Rows.Holdings[0].Trading = 5
	wrong := filepath.Join(t.TempDir(), "wrong")
	if err := p.Write(wrong); err != nil {
		t.Fatal(err)
	}
	clitest.MustFail(t, exit.BadUsage, "does not add up", o.As("registry", "opening", "bring-forward", wrong, "--yes")...)
	clitest.MustFail(t, exit.Failed, "2 problems", "opening", "check", wrong)
}

func TestSigningRefuses(t *testing.T) {
	o := clitest.NewOffline(t)
	dir := t.TempDir()
	out := filepath.Join(dir, "x.tx")
	deposit := []string{"deposit", "--to", "entity-1", "--yuan", "5", "--out", out}
	clitest.MustFail(t, exit.BadUsage, "there is no terminal to ask on", o.As("bank", deposit...)...)
	clitest.MustFail(t, exit.BadUsage, "--expiry", o.As("bank", append(deposit, "--yes", "--expiry", "later")...)...)
	clitest.MustFail(t, exit.BadUsage, "BAD_REFERENCE", o.As("bank", append(deposit, "--yes", "--reference", "a b")...)...)
	clitest.MustFail(t, exit.BadUsage, "--dry-run", o.As("bank", append(deposit, "--yes", "--dry-run")...)...)
	clitest.MustFail(t, exit.Failed, "no such file", o.As("nobody", append(deposit, "--yes")...)...)
	clitest.MustFail(t, exit.BadUsage, "--yuan", o.As("bank", "deposit", "--to", "entity-1", "--yuan", "5.555", "--yes")...)
	clitest.MustFail(t, exit.BadUsage, "is not a key with its proof", o.As("registry", "key", "add", "sm2:12", "--yes")...)
	clitest.MustFail(t, exit.BadUsage, "is not a protocol version", o.As("ministry", "protocol", "set", "0", "--yes")...)
	clitest.MustFail(t, exit.BadUsage, "--from", o.As("ministry", "protocol", "set", "2", "--from", "soon", "--yes")...)
	clitest.MustFail(t, exit.BadUsage, "--role", o.As("ministry", "account", "open", "x", "--role", "boss", "--name", "X", "--proven", "y", "--yes")...)
	if _, err := os.Stat(out); !os.IsNotExist(err) {
		t.Errorf("a refusal wrote the file: %v", err)
	}
	clitest.MustRun(t, o.As("bank", append(deposit, "--yes")...)...)
	clitest.MustFail(t, exit.Failed, "exists", o.As("bank", append(deposit, "--yes")...)...)
	// Another network's document does not verify this one's signature.
	other := clitest.NewOffline(t)
	clitest.MustFail(t, exit.Failed, "BAD_SIGNATURE", "show", out, "--genesis", other.Genesis)
	clitest.MustFail(t, exit.BadUsage, "BAD_SIGNATURE", "cosign", out, "--out", out+"2", "--genesis", other.Genesis, "--key", localnet.PartyKeyPath(other.Dir, "bank"), "--yes")
	if r := clitest.Run("show", out); r.Code != exit.Done || !strings.Contains(r.Out, "not verified") {
		t.Errorf("show without a genesis document: %+v", r)
	}
	clitest.MustFail(t, exit.Failed, "neither a transaction, an order nor a proof", "show", o.Genesis)
}

// TestReferencesDiffer: a verb that is called twice asks for two things.
func TestReferencesDiffer(t *testing.T) {
	o := clitest.NewOffline(t)
	deposit := []string{"deposit", "--to", "entity-1", "--yuan", "5"}
	if a, b := o.Body("bank", deposit...), o.Body("bank", deposit...); a.Reference == b.Reference || len(a.Reference) > tx.MaxReferenceBytes {
		t.Errorf("references %q and %q", a.Reference, b.Reference)
	}
}
