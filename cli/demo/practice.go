package demo

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"carbonledger/cli/ccerdemo"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/resend"
	"carbonledger/cli/internal/samplefile"
	"carbonledger/cli/scenario"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// practice continues the ledger after the played years, for visitors at the desks: a new vintage, a few invented firms
// with an open obligation, and a trading day that stays open until a visitor ends it.
type practice struct {
	*demo
	mu sync.Mutex
	// done counts the steps of the setup that have succeeded, so that another attempt resumes after a power cut.
	done int
	// texts are the files that its records name.
	texts samplefile.Set

	province, instrument string
	year                 tx.Year
	price                tx.Fen
	// began is the first trading day.
	began tx.Day

	// hasEditions is set if the program has the accounting rules of the practice's data years.
	hasEditions  bool
	qualityPlans map[tx.Year]*tx.FilePlan

	ccer   *ccerdemo.Practice
	stages [ccerdemo.PracticeStages][]scenario.Step
}

// setupStep can be repeated if it was interrupted.
type setupStep func(context.Context) error

// practiceFirm is an invented firm. One without emissions is enrolled, and files them on the ledger.
type practiceFirm struct {
	id, name                    string
	emitted, allocated, applied tx.Tonnes
}

const (
	shortFirm, longFirm, filingFirm = "practice-short", "practice-long", "practice-filing"
	reportingFirm, queriedFirm      = "practice-reporting", "practice-queried"
	practiceTrader, practiceCity    = "practice-trader", "practice-city"
	// marketMaker keeps orders in the book.
	marketMaker = "practice-maker"
)

var practiceFirms = []practiceFirm{
	{shortFirm, "示例东湖热电 (East Lake Power)", 85_000, 80_000, 0},
	{longFirm, "示例江北能源 (Northbank Energy)", 600_000, 720_000, 0},
	{filingFirm, "示例青山发电 (Green Hill Power)", 0, 0, 0},
	{marketMaker, "示例长河电力 (Long River Power)", 2_000_000, 2_400_000, 2_000_000},
	{"practice-a", "示例南岭热电 (South Ridge Power)", 310_000, 315_000, 310_000},
	{"practice-b", "示例云溪能源 (Cloud Creek Energy)", 128_400, 120_000, 120_000},
	{reportingFirm, "示例金桥发电 (Gold Bridge Power)", 0, 0, 0},
	{queriedFirm, "示例白沙热电 (White Sand Power)", 0, 0, 0},
}

// Times of a practice day, in minutes after midnight. At 13:00 every trade method is open.
const practiceOpens, practiceCloses tx.Minute = 13 * 60, 15 * 60

// prepare sets the practice up, once.
func (p *practice) prepare(ctx context.Context) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	steps := slices.Concat([]setupStep{p.closeDay}, p.projectSteps(), []setupStep{
		p.createVintage, p.openDay, p.noteFirstDay, p.openAccounts, p.addThirdVerifier, p.allocate, p.fund, p.apply, p.publishNotices, p.quote,
	}, p.emissionSteps())
	for ; p.done < len(steps); p.done++ {
		if err := steps[p.done](ctx); err != nil {
			return err
		}
	}
	return nil
}

// nextDay is what a visitor's "Skip to the next trading day" does.
func (p *practice) nextDay(ctx context.Context) (height uint64, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, step := range []setupStep{p.closeDay, p.openDay, p.quote} {
		if err := step(ctx); err != nil {
			return 0, err
		}
	}
	return p.client.MinHeight(), nil
}

func (p *practice) noteFirstDay(ctx context.Context) error {
	head, _, err := p.market(ctx)
	if err == nil {
		p.began = head.Day
	}
	return err
}

// keys returns a party's keys: one for a firm or trader, and two or three for an institution.
func (p *practice) keys(party string) ([]tx.PrivateKey, error) {
	keys, err := p.keysOfYears(party)
	switch {
	case err != nil:
		return nil, err
	case party == practiceTrader || slices.ContainsFunc(practiceFirms, func(f practiceFirm) bool { return f.id == party }):
		return keys[:1], nil
	case party == scenario.Verifier:
		third, err := p.plan.Keys(party + "/3")
		if err != nil {
			return nil, err
		}
		return append(keys, third[0]), nil
	}
	return keys, nil
}

// send books messages for the first party, signed by up to two people of each party. The same messages are the
// same transaction, so a step that was interrupted can be repeated.
func (p *practice) send(ctx context.Context, parties []string, messages ...any) error {
	body := &tx.Body{ChainId: p.net.Document.ChainID, Party: parties[0]}
	for _, m := range messages {
		body.Operations = append(body.Operations, form.Wrap(m))
	}
	content, err := body.Marshal()
	if err != nil {
		return err
	}
	body.Reference = fmt.Sprintf("practice-%.10x", sha256.Sum256(content))
	var signers []tx.PrivateKey
	for _, party := range parties {
		keys, err := p.keys(party)
		if err != nil {
			return err
		}
		signers = append(signers, keys[:min(2, len(keys))]...)
	}
	raw, err := tx.NewTransaction(p.net.Document.Hash(), body, signers...)
	if err != nil {
		return err
	}
	if err := p.commit(ctx, [][]byte{raw}, p.texts); err != nil {
		return fmt.Errorf("%s: %w", body.Operations[0].Name(), err)
	}
	return nil
}

// commit submits transactions that must be accepted, and uploads the files that they name.
func (p *practice) commit(ctx context.Context, transactions [][]byte, files map[string][]byte) error {
	receipts, err := resend.Submit(ctx, p.client, transactions, submitPatience)
	if err != nil {
		return err
	}
	for _, r := range receipts {
		if no := r.Rejection(); no != nil {
			return fmt.Errorf("%s of %s: %w", r.Reference, r.Party, no)
		}
	}
	return p.files.store(ctx, transactions, files)
}

func by(parties ...string) []string { return parties }

// market returns the head and the instruments, with everything that was sent. Any query waits for that, except the one
// for the head, which therefore comes second.
func (p *practice) market(ctx context.Context) (*tx.Head, []tx.Listing, error) {
	out, err := p.client.ListInstruments(ctx, &api.ListInstrumentsRequest{})
	if err != nil {
		return nil, nil, err
	}
	head, err := p.client.Head(ctx)
	return head, out.Instruments, err
}

// setClock moves the clock, and then once more, because work that has become due runs before the next transaction.
func (p *practice) setClock(ctx context.Context, to tx.Instant) error {
	if err := p.send(ctx, by(scenario.Timekeeper), &tx.SetClock{Time: to}); err != nil {
		return err
	}
	return p.send(ctx, by(scenario.Timekeeper), &tx.SetClock{Time: to + 1})
}

// A large day is settled in the blocks after its close.
const settlementWait, maxSettlementWaits = 50 * time.Millisecond, 1200

// closeDay closes an open day, and does what exchange, bank and registry have to do before the next can open.
func (p *practice) closeDay(ctx context.Context) error {
	head, _, err := p.market(ctx)
	if err != nil {
		return err
	}
	day := head.Day
	if head.OpenDay != 0 {
		day = head.OpenDay
		if err := p.setClock(ctx, max(day.At(practiceCloses), head.Time+1)); err != nil {
			return err
		}
	}
	out, err := p.client.GetSettlement(ctx, &api.GetSettlementRequest{Day: day})
	for waits := 0; api.IsNotFound(err) && head.OpenDay != 0 && waits < maxSettlementWaits; waits++ {
		time.Sleep(settlementWait)
		out, err = p.client.GetSettlement(ctx, &api.GetSettlementRequest{Day: day})
	}
	if api.IsNotFound(err) && head.OpenDay == 0 {
		return nil
	} else if err != nil {
		return err
	}
	return p.reconcile(ctx, &out.Settlement)
}

// reconcile sends the statements and reconciliations that visitors have not.
func (p *practice) reconcile(ctx context.Context, s *tx.DaySettlement) (err error) {
	confirm := func(exchange, registry string, totals *tx.StateTotals) error {
		return errors.Join(p.send(ctx, by(exchange), totals), p.send(ctx, by(registry), &tx.Reconcile{Day: s.Day}))
	}
	if !s.Reconciled && !s.Ccer.GetReconciled() {
		err = p.send(ctx, by(scenario.Bank), &tx.StateTotals{Day: s.Day, Money: s.Money})
	}
	if !s.Reconciled {
		totals := &tx.StateTotals{Day: s.Day, Trades: s.Trades, Tonnes: s.Tonnes, Amount: s.Amount, Tradable: s.Tradable}
		err = errors.Join(err, confirm(scenario.Exchange, scenario.Registry, totals))
	}
	if c := s.Ccer; c.GetMustReconcile() && !c.Reconciled {
		totals := &tx.StateTotals{Day: s.Day, Trades: c.Trades, Tonnes: c.Tonnes, Amount: c.Amount}
		err = errors.Join(err, confirm(scenario.CCERExchange, scenario.CCERRegistry, totals))
	}
	return err
}

// openDay moves the clock on from day to day until the market opens.
func (p *practice) openDay(ctx context.Context) error {
	const longestHoliday = 15
	for range longestHoliday {
		head, _, err := p.market(ctx)
		if err != nil || head.OpenDay != 0 {
			return err
		}
		if err := p.setClock(ctx, head.Day.Next().At(practiceOpens)); err != nil {
			return err
		}
	}
	return errors.New("no trading day opens")
}

// createVintage adds the vintage after the newest, and sets the rules under which firms can trade and surrender it.
func (p *practice) createVintage(ctx context.Context) error {
	head, instruments, err := p.market(ctx)
	if err != nil {
		return err
	}
	newest := slices.MaxFunc(instruments, func(a, b tx.Listing) int { return int(a.Vintage - b.Vintage) })
	p.year, p.price = newest.Vintage+1, max(newest.PreviousClose, 1000)
	p.instrument = fmt.Sprintf("CEA%02d", p.year%100)
	from := head.Day.Next()
	set := func(name, value string) any { return &tx.SetParameter{Name: name, From: from, Value: value} }
	parameters := []any{
		set("other.institutions", "on"),
		set(fmt.Sprint("obligation.deadline.", p.year), p.deadline().String()),
		set("allocation.province.since", fmt.Sprint(p.year+1)), // so that the firms get this vintage directly
	}
	for _, part := range []string{"day", "listed", "block", "bidding", "ccer"} {
		parameters = append(parameters, set("engine."+part, engineLedger))
	}
	if err := p.send(ctx, by(scenario.Ministry), parameters...); err != nil {
		return err
	}
	return p.send(ctx, by(scenario.Registry, scenario.Ministry),
		&tx.CreateInstrument{Instrument: p.instrument, Vintage: p.year, Price: p.price, From: from})
}

func (p *practice) deadline() tx.Day { return tx.Day(p.year+1)*10000 + 1231 }

func (p *practice) provenKeys(party string) (all []tx.ProvenKey, _ error) {
	keys, err := p.keys(party)
	if err != nil {
		return nil, err
	}
	for _, key := range keys {
		proven, err := tx.ProveKey(p.net.Document.Hash(), party, key)
		if err != nil {
			return nil, err
		}
		all = append(all, proven)
	}
	return all, nil
}

func (p *practice) open(ctx context.Context, opener string, accounts ...*tx.OpenAccount) (err error) {
	var messages []any
	for _, a := range accounts {
		if a.Keys, err = p.provenKeys(a.Id); err != nil {
			return err
		}
		messages = append(messages, a)
	}
	return p.send(ctx, by(opener), messages...)
}

func (p *practice) openAccounts(ctx context.Context) error {
	const firstCode = 900_000 // beyond those of any scenario's firms
	var accounts []*tx.OpenAccount
	for i, f := range practiceFirms {
		accounts = append(accounts,
			&tx.OpenAccount{Id: f.id, Role: tx.KeyEmittingEntity, Name: f.name, Region: p.province, USCC: tx.PracticeUSCC(firstCode + i)})
	}
	accounts = append(accounts, &tx.OpenAccount{
		Id: practiceTrader, Role: tx.OtherInstitution, Name: "示例远帆碳资产 (Far Sail Carbon)", USCC: tx.PracticeUSCC(firstCode + len(accounts)),
	})
	city := &tx.OpenAccount{Id: practiceCity, Role: tx.CityDepartment, Name: "示例市生态环境局 (Example City)", Region: p.province}
	return errors.Join(p.open(ctx, scenario.Registry, accounts...), p.open(ctx, scenario.Ministry, city))
}

// addThirdVerifier gives the verification body the third person that a verification needs.
func (p *practice) addThirdVerifier(ctx context.Context) error {
	keys, err := p.provenKeys(scenario.Verifier)
	if err != nil {
		return err
	}
	return p.send(ctx, by(scenario.Verifier, scenario.Ministry), &tx.AddKey{Key: keys[2]})
}

// allocate records the firms' emissions, sets their obligations and issues their allowances.
func (p *practice) allocate(ctx context.Context) error {
	hash := sha256.Sum256([]byte("practice"))
	var verified, due, issued []any
	for _, f := range practiceFirms {
		if f.emitted > 0 {
			report := p.texts.Hash("核查报告 Verification report", fmt.Sprintf("%s, %d: %d t", f.id, p.year, f.emitted))
			verified = append(verified,
				&tx.RecordVerification{Entity: f.id, Year: p.year, Tonnes: f.emitted, ReportSha256: report})
			due = append(due, &tx.SetObligation{Entity: f.id, Year: p.year, Tonnes: f.emitted})
			issued = append(issued, &tx.IssueAllowances{
				To: f.id, Instrument: p.instrument, Tonnes: f.allocated, Stage: tx.FinalAllocation,
				Document: "PRACTICE-ALLOCATION", TableSha256: hash[:],
			})
		}
	}
	return errors.Join(p.send(ctx, by(scenario.Verifier), verified...), p.send(ctx, by(p.province), due...),
		p.send(ctx, by(scenario.Registry, p.province), issued...))
}

func (p *practice) fund(ctx context.Context) error {
	const yuan = 100
	return p.send(ctx, by(scenario.Bank), &tx.Deposit{Party: shortFirm, Amount: 1_250_000 * yuan},
		&tx.Deposit{Party: practiceTrader, Amount: 20_000_000 * yuan},
		&tx.Deposit{Party: longFirm, Amount: 500_000 * yuan}, &tx.Deposit{Party: marketMaker, Amount: 50_000_000 * yuan})
}

// apply gives province, registry and exchange some applications, and puts the market maker's surplus up for sale.
func (p *practice) apply(ctx context.Context) (err error) {
	for _, f := range practiceFirms {
		if f.applied == 0 {
			continue
		}
		messages := []any{&tx.Surrender{Instrument: p.instrument, Tonnes: f.applied, Year: p.year, Application: "S-1"}}
		if f.id == marketMaker {
			messages = append(messages,
				&tx.MoveHolding{Instrument: p.instrument, Tonnes: f.allocated - f.applied, To: tx.TradingAvailable},
				&tx.ApplyBidding{Session: fmt.Sprint(p.began.Year(), "-901"), Instrument: p.instrument, Tonnes: 100_000, Mode: tx.UniformPrice})
		} else if f.allocated > f.applied {
			messages = append(messages, &tx.CancelVoluntarily{
				Instrument: p.instrument, Tonnes: 1000, Purpose: "公益注销 (For the public good)", Application: "C-1",
			})
		}
		err = errors.Join(err, p.send(ctx, by(f.id), messages...))
	}
	return err
}

func (p *practice) publishNotices(ctx context.Context) error {
	return errors.Join(
		p.send(ctx, by(scenario.Exchange), &tx.PublishNotice{
			Document: "PRACTICE-1", Kind: tx.TradingNotice,
			Title: fmt.Sprintf("%s上市交易 (%[1]s is now traded)", p.instrument),
			Paragraphs: []string{
				"挂牌协议交易时间为9:30–11:30、13:00–15:00，当日成交于收市后交收。本公告为演示内容。",
				"Listed trading runs from 9:30 to 11:30 and from 13:00 to 15:00. Trades settle after the close. This notice is an example.",
			},
		}),
		p.send(ctx, by(scenario.Ministry), &tx.PublishNotice{
			Document: "PRACTICE-2", Kind: tx.GeneralNotice,
			Title: fmt.Sprintf("%d年度配额清缴期限 (Surrender deadline for %[1]d)", p.year),
			Paragraphs: []string{
				fmt.Sprintf("重点排放单位应于%s前足额清缴%d年度配额。本公告为演示内容。", p.deadline(), p.year),
				fmt.Sprintf("Companies must surrender their allowances for %d by %s. This notice is an example.",
					p.year, p.deadline()),
			},
			Files: []tx.FileDigest{p.texts.Text("surrender-schedule.txt", "配额清缴时间表 Surrender schedule",
				p.instrument+": "+p.deadline().String())},
		}))
}

// quote fills the day's book around the previous close.
func (p *practice) quote(ctx context.Context) error {
	head, instruments, err := p.market(ctx)
	if err != nil {
		return err
	}
	last := instruments[slices.IndexFunc(instruments, func(l tx.Listing) bool { return l.Instrument == p.instrument })].PreviousClose
	for _, side := range []tx.Side{tx.Sell, tx.Buy} {
		var orders []any
		for i, tonnes := range []tx.Tonnes{3_000, 4_000, 10_000} {
			away := tx.Fen(10 + 25*i)
			if side == tx.Buy {
				away = -away
			}
			orders = append(orders, &tx.PlaceOrder{
				Reference: fmt.Sprintf("%d-%d-%d", head.OpenDay, side, i),
				Day:       head.OpenDay, Instrument: p.instrument, Side: side,
				Price: last + away, Tonnes: tonnes,
			})
		}
		// Visitors may have bought all that the market maker had, or have been quicker with an order of their own.
		if err := p.send(ctx, by(marketMaker), orders...); err != nil && !errors.As(err, new(*tx.Rejection)) {
			return err
		}
	}
	return nil
}
