package scenario

import (
	"crypto/sha256"
	"fmt"
	"iter"
	"math/rand/v2"
	"strings"

	"carbonledger/cli/internal/samplefile"
	"carbonledger/cli/position"
	"carbonledger/tx"
)

// Step is what is submitted together, in order.
type Step struct {
	// Year is the plan that it belongs to, Day whose business it is; 0 before the first.
	Year         *Plan
	Day          tx.Day
	What         string
	Transactions [][]byte
	// Files has the contents of the files that the transactions name, by hexadecimal SHA-256. Steps share the map, so it
	// must not be read while the next step is made.
	Files map[string][]byte
	// Count is how many steps a batch joins.
	Count int
	// close is the index of the transaction that closes a clock day.
	close int
}

// author signs the transactions of plans, one year after the other, for one chain.
type author struct {
	p      *Plan
	chain  string
	domain tx.Domain
	keys   map[string][]tx.PrivateKey
	files  samplefile.Set
	// money of each entity as the plan moves it; deposited is all of it.
	money     []int64
	deposited int64
	// registered and tradable units of each entity by instrument: what stands in
	// its registry holding and in its trading holding.
	registered, tradable [][]tx.Tonnes
	next                 int // of the trades
	order                int // number of the next order
	// today is the day on which the author signs now.
	today tx.Day
	now   tx.Instant

	// ledgerMatches is that of the plan. The rest is used only with it.
	ledgerMatches bool
	random        *rand.Rand
	dayOrders     int64          // order numbers of the open day
	rested        map[int]tx.Day // when an entity last placed orders that lapse
	postponed     [][]byte       // the previous day's close
}

func newAuthor(p *Plan, chainID string, domain tx.Domain) *author {
	a := &author{p: p, chain: chainID, domain: domain, keys: map[string][]tx.PrivateKey{}, money: make([]int64, len(p.Entities)), today: p.eve()}
	a.files = samplefile.Set{}
	for range p.Entities {
		a.registered = append(a.registered, make([]tx.Tonnes, len(p.File.Instruments)))
		a.tradable = append(a.tradable, make([]tx.Tonnes, len(p.File.Instruments)))
	}
	return a
}

// Steps signs the years up to p for the chain with this id and genesis hash. Steps must
// be submitted in order; each may be submitted again.
func (p *Plan) Steps(chainID string, domain tx.Domain) iter.Seq2[Step, error] {
	years := p.years()
	return func(yield func(Step, error) bool) {
		a := newAuthor(years[0], chainID, domain)
		a.ledgerMatches, a.random, a.rested = p.LedgerMatches, rand.New(rand.NewPCG(p.Seed, 0)), map[int]tx.Day{}
		makers := []func() (Step, error){a.bringForward, a.institutions, a.accounts, a.pages}
		for n, year := range years {
			for i := range year.Days {
				makers = append(makers, func() (Step, error) { return a.day(i) })
			}
			if n+1 < len(years) {
				makers = append(makers, func() (Step, error) { return a.announce(years[n+1]) })
			}
			if year.over() {
				makers = append(makers, a.closeYear)
			}
			if n+1 < len(years) {
				makers = append(makers, func() (Step, error) { return a.begin(years[n+1]) })
			}
		}
		for _, f := range makers {
			s, err := f()
			s.Year, s.Files = a.p, a.files
			if !yield(s, err) || err != nil {
				return
			}
		}
	}
}

// Count of the steps.
func (p *Plan) Count() int {
	n := 4
	for i, year := range p.years() {
		if n += len(year.Days); year.over() {
			n++
		}
		if i > 0 {
			n += 2
		}
	}
	return n
}

// over says whether the obligation year is over when the year is.
func (p *Plan) over() bool { return p.File.Invented.SurrenderFrom != 0 }

// announce sets what the next year needs before it begins: its holidays.
func (a *author) announce(next *Plan) (Step, error) {
	s := Step{Day: a.today, What: "the calendar of the next year"}
	o := &tx.SetCalendar{Year: tx.Year(next.File.Calendar.Year), Closed: next.ClosedDays()}
	for _, d := range next.File.Calendar.WorkingWeekends {
		o.Working = append(o.Working, d.Day())
	}
	return s, a.sign(&s, Ministry, next.name("calendar"), []tx.Operation{{Operation: &tx.Operation_SetCalendar{SetCalendar: o}}})
}

// begin goes on with the next year: with its instrument, and the deadline of its obligation.
func (a *author) begin(next *Plan) (Step, error) {
	a.p, a.next = next, 0
	for i := range a.registered {
		a.registered[i], a.tradable[i] = append(a.registered[i], 0), append(a.tradable[i], 0)
	}
	s := Step{Day: a.today, What: "the deadline of the next obligation"}
	return s, a.deadline(&s)
}

// deadline sets the last day to surrender for the obligation year.
func (a *author) deadline(s *Step) error {
	o := a.p.File.obligation()
	return a.sign(s, Ministry, a.p.name("deadline"), a.parameter(fmt.Sprintf("obligation.deadline.%d", o.Year), a.today, o.Deadline.Day().String()))
}

func (a *author) parameter(name string, from tx.Day, value string) []tx.Operation {
	return []tx.Operation{{Operation: &tx.Operation_SetParameter{SetParameter: &tx.SetParameter{Name: name, From: from, Value: value}}}}
}

// weights sets those of the composite, with the own vintage or without it.
func (a *author) weights(s *Step, from tx.Day, own bool) error {
	var all []string
	for k, code := range a.p.File.Instruments {
		if own || k != a.p.own {
			all = append(all, fmt.Sprintf("%s:%d", code, a.p.File.Invented.Weights[code]))
		}
	}
	return a.sign(s, Exchange, "weights-"+from.String(), a.parameter("composite.weights", from, strings.Join(all, " ")))
}

// Deposit is a small transaction for a ledger on which the year is over: the bank
// pays one yuan to an entity, for the n-th time.
func (p *Plan) Deposit(chainID string, domain tx.Domain, n int) (Step, error) {
	a := newAuthor(p, chainID, domain)
	s := Step{What: "a deposit"}
	return s, a.sign(&s, Bank, fmt.Sprintf("after-the-year-%d", n), []tx.Operation{
		{Operation: &tx.Operation_Deposit{Deposit: &tx.Deposit{Party: p.Entities[0].ID, Amount: 100}}}})
}

func (a *author) keysOf(party string) ([]tx.PrivateKey, error) {
	k, ok := a.keys[party]
	if ok {
		return k, nil
	}
	k, err := a.p.Keys(party)
	a.keys[party] = k
	if err != nil {
		err = fmt.Errorf("scenario: the keys of %s: %w", party, err)
	}
	return k, err
}

// sign adds a transaction to a step, signed by all persons of the parties.
func (a *author) sign(s *Step, party, reference string, operations []tx.Operation, cosigners ...string) error {
	var keys []tx.PrivateKey
	for _, who := range append([]string{party}, cosigners...) {
		k, err := a.keysOf(who)
		if err != nil {
			return err
		}
		keys = append(keys, k...)
	}
	_, err := a.signBy(s, party, reference, operations, keys)
	return err
}

// signBy adds a transaction that these keys sign, and returns its id.
func (a *author) signBy(s *Step, party, reference string, operations []tx.Operation, keys []tx.PrivateKey) (tx.ID, error) {
	raw, err := tx.NewTransaction(a.domain, &tx.Body{ChainId: a.chain, Party: party, Reference: reference, Operations: operations}, keys...)
	if err != nil {
		return tx.ID{}, fmt.Errorf("scenario: %s of %s: %w", reference, party, err)
	}
	s.Transactions = append(s.Transactions, raw)
	return tx.TransactionID(a.domain, raw)
}

// signMany cuts operations into transactions that are not too large.
func (a *author) signMany(s *Step, party, reference string, operations []tx.Operation, cosigners ...string) error {
	for n := 1; len(operations) > 0; n++ {
		k, size := 0, 0
		for k < len(operations) && size+operations[k].Size()+8 < tx.MaxTransactionBytes-1000 {
			size += operations[k].Size() + 8
			k++
		}
		if err := a.sign(s, party, fmt.Sprintf("%s-%d", reference, n), operations[:k], cosigners...); err != nil {
			return err
		}
		operations = operations[k:]
	}
	return nil
}

// position is what the register before knew when the first year began.
func (a *author) position() *position.Position {
	p, f := &position.Position{}, a.p.File
	o := &p.Signed
	o.AsOf, o.CumulativeTonnes, o.CumulativeAmount = a.p.eve(), tx.Tonnes(a.p.baseTonnes), tx.Fen(a.p.baseFen)
	held := make([]tx.Tonnes, len(f.Instruments))
	for i := range a.p.Entities {
		e := &a.p.Entities[i]
		for k, t := range e.Opening {
			if t > 0 {
				held[k] += t
				p.Rows.Holdings = append(p.Rows.Holdings, tx.OpeningHolding{Party: e.ID, Instrument: f.Instruments[k], Tonnes: t})
			}
		}
		report := sha256.Sum256(fmt.Appendf(nil, "verification report of %s for %d", e.ID, a.p.ObligationYear()-1))
		p.Rows.Verifications = append(p.Rows.Verifications, tx.Verification{Entity: e.ID, Year: a.p.ObligationYear() - 1, Tonnes: e.Emitted, ReportSha256: report[:], Verifier: Verifier})
		if e.OpeningMoney > 0 {
			o.Money += e.OpeningMoney
			p.Rows.Money = append(p.Rows.Money, tx.OpeningMoney{Party: e.ID, Amount: e.OpeningMoney})
		}
	}
	for k, code := range f.Instruments {
		if k != a.p.own {
			o.Instruments = append(o.Instruments, tx.InstrumentPosition{Instrument: code, Tonnes: held[k], Close: fenOf(f.trading().PreviousYearClose)})
		}
		if t := a.p.opening[k]; t > 0 {
			p.Rows.Volumes = append(p.Rows.Volumes, tx.Volume{Year: a.p.eve().Year(), Instrument: code, ListedTonnes: tx.Tonnes(t)})
		}
	}
	return p
}

// bringForward opens the books: the ledger's first transaction.
func (a *author) bringForward() (Step, error) {
	s, position := Step{What: "the opening position"}, a.position()
	for i := range a.p.Entities {
		copy(a.registered[i], a.p.Entities[i].Opening)
		a.money[i] = int64(a.p.Entities[i].OpeningMoney)
	}
	a.deposited = int64(position.Signed.Money)
	pages, err := position.Pages()
	if err != nil {
		return s, err
	}
	for _, page := range pages {
		sum := sha256.Sum256(page)
		position.Signed.PageSha256 = append(position.Signed.PageSha256, sum[:])
	}
	return s, a.sign(&s, Registry, "opening", []tx.Operation{{Operation: &tx.Operation_BringForward{BringForward: &position.Signed}}}, Ministry)
}

func (a *author) open(o tx.OpenAccount) (tx.Operation, error) {
	keys, err := a.keysOf(o.Id)
	if err != nil {
		return tx.Operation{}, err
	}
	for i, k := range keys {
		proven, err := tx.ProveKey(a.domain, o.Id, k)
		if err != nil {
			return tx.Operation{}, fmt.Errorf("scenario: prove the key of %s: %w", o.Id, err)
		}
		if len(keys) > 1 {
			proven.Person = fmt.Sprintf("%s, person %d", o.Id, i+1)
		}
		o.Keys = append(o.Keys, proven)
	}
	return tx.Operation{Operation: &tx.Operation_OpenAccount{OpenAccount: &o}}, nil
}

// institutions opens their accounts and sets the parameters.
func (a *author) institutions() (Step, error) {
	s := Step{What: "accounts of institutions"}
	if err := a.openInstitutions(&s); err != nil {
		return s, err
	}
	if err := a.deadline(&s); err != nil {
		return s, err
	}
	if a.ledgerMatches {
		if err := a.useLedgerEngine(&s); err != nil {
			return s, err
		}
	}
	return s, a.weights(&s, a.today, false)
}

func (a *author) openInstitutions(s *Step) error {
	var operations []tx.Operation
	add := func(id, name string, role tx.Role) error {
		op, err := a.open(tx.OpenAccount{Id: id, Name: name, Role: role})
		operations = append(operations, op)
		return err
	}
	for _, r := range a.p.File.Invented.Regions {
		if err := add(r.ID, r.Name, tx.RegionDepartment); err != nil {
			return err
		}
	}
	for _, i := range []struct {
		id, name string
		role     tx.Role
	}{
		{Exchange, "交易机构 (Exchange)", tx.Exchange}, {Bank, "结算银行 (Settlement bank)", tx.SettlementBank},
		{Auditor, "审计人 (Auditor)", tx.Auditor}, {Verifier, "示例核查机构 (Verification body)", tx.VerificationBody},
		{Court, "人民法院 (Court)", tx.Court}, {CCERRegistry, "自愿减排注册登记机构 (CCER registry)", tx.CCERRegistry},
		{CCERExchange, "自愿减排交易机构 (CCER exchange)", tx.CCERExchange},
	} {
		if err := add(i.id, i.name, i.role); err != nil {
			return err
		}
	}
	return a.signMany(s, Ministry, "institutions", operations)
}

// accounts opens those of the entities.
func (a *author) accounts() (Step, error) {
	s := Step{What: "accounts of entities"}
	return s, a.openEntities(&s, "accounts", a.p.Entities, 0)
}

// newcomersReference differs from the reference of the other accounts, which only the first year opens.
func (p *Plan) newcomersReference() string {
	if p.before == nil {
		return "new-accounts"
	}
	return "accounts"
}

// openEntities opens accounts, with the credit codes behind the first ones.
func (a *author) openEntities(s *Step, reference string, all []Entity, first int) error {
	var operations []tx.Operation
	for i := range all {
		e := &all[i]
		k, err := a.p.key(e.ID, e.Scheme)
		if err != nil {
			return err
		}
		a.keys[e.ID] = []tx.PrivateKey{k}
		op, err := a.open(tx.OpenAccount{Id: e.ID, Name: e.Name, Region: e.Region, Role: tx.KeyEmittingEntity, USCC: tx.PracticeUSCC(first + i + 1), Sector: e.Sector})
		if err != nil {
			return err
		}
		if !e.MayTrade {
			op.GetOpenAccount().Keys[0].Rights = uint32(tx.RightPrepare | tx.RightView)
		}
		operations = append(operations, op)
	}
	return a.signMany(s, Registry, a.p.name(reference), operations)
}

func (a *author) pages() (Step, error) {
	s := Step{What: "the opening position's pages"}
	pages, err := a.position().Pages()
	if err != nil {
		return s, err
	}
	for n, page := range pages {
		op := tx.Operation{Operation: &tx.Operation_BringForwardPage{BringForwardPage: &tx.BringForwardPage{Page: page}}}
		if err := a.sign(&s, Registry, fmt.Sprintf("page-%d", n+1), []tx.Operation{op}); err != nil {
			return s, err
		}
	}
	return s, nil
}

func (a *author) clock(s *Step, to tx.Instant) error {
	a.today, a.now = to.Day(), to
	return a.sign(s, Timekeeper, fmt.Sprintf("clock-%d", to), []tx.Operation{{Operation: &tx.Operation_SetClock{SetClock: &tx.SetClock{Time: to}}}})
}

// closeYear makes the obligations final, on the first day of the next year.
func (a *author) closeYear() (Step, error) {
	day := tx.Day((a.p.File.Calendar.Year+1)*10000 + 101)
	s := Step{Day: day, What: "the close of the obligation year"}
	if err := a.clock(&s, at(day, 9, 0)); err != nil {
		return s, err
	}
	year := tx.Year(a.p.File.obligation().Year)
	return s, a.sign(&s, Registry, fmt.Sprintf("close-%d", year), []tx.Operation{{Operation: &tx.Operation_CloseYear{CloseYear: &tx.CloseYear{Year: year}}}})
}
