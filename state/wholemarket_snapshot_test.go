package state_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"carbonledger/state"
	"carbonledger/state/book"
	"carbonledger/state/emission"
	"carbonledger/state/internal/backlog"
	"carbonledger/state/market"
	"carbonledger/state/rule"
	"carbonledger/tx"

	"github.com/cespare/xxhash/v2"
)

// simSnapshot is what the ledger's records and views show after a block.
type simSnapshot struct {
	head         tx.Head
	blockVersion uint32   // under which the block ran
	breaks       []string // of conservation; checked when a day opens or closes
	lastOpenDay  tx.Day
	busy         bool // later blocks have work to finish
	events       []simEvent
	orderEvents  []tx.OrderEvent // of the block
	work         simWork
	controls     map[*simVenue]simControls // nil unless the block may have changed them

	parties      []tx.Party
	prepared     []tx.Prepared
	holdings     []tx.Holding
	money        []tx.Money
	freezes      []tx.FreezeRecord
	shortfalls   []tx.FreezeShortfall
	pledges      []tx.PledgeRecord
	orders       []tx.OrderRecord // the open ones
	boards       []tx.Board
	trades       []tx.TradeRecord
	sessions     []tx.BiddingSession
	settlements  []tx.DaySettlement
	obligations  []tx.Obligation
	applications []tx.Application
	allocations  []tx.Allocation
	lots         []tx.Lot
	enrolments   []tx.Enrolment
	progress     []tx.EmissionProgress
	findings     []tx.Finding
	tables       []tx.AllocationTable
	points       []tx.BalancePoint
	projects     []tx.Project
	files        []tx.ProjectFile
	standings    []tx.OwnerStanding
	batches      []tx.Holding // of CCER
	products     []tx.Product
	fees         []tx.FeeStatement
	disclosures  []simDisclosure

	corrections       []tx.CorrectionRecord
	details           []tx.ObligationDetail
	obligationCredits []tx.ObligationCredit
	cuts              []tx.AllocationCut
	counters          []simCounter
}

// simPage is larger than any list of a history.
const simPage = 1000

func simList[T any](items []T, _ int, next string, err error) []T {
	if next != "" {
		panic("a list has more than one page")
	}
	return simMust(items, err)
}

// simWrites are the keys that a block wrote.
type simWrites []string

func (w simWrites) in(ranges ...byte) simWrites {
	return simFilter(w, func(key *string) bool { return slices.Contains(ranges, (*key)[0]) })
}

// writtenKeys finds the keys behind the digests of a block's trace. Rules read a record before they write it, except
// for the next ones of a numbered series.
func (r *simRun) writtenKeys(trace state.Trace) (written simWrites) {
	keys := map[uint32]string{}
	add := func(key string) { keys[uint32(xxhash.Sum64String(key))] = key }
	for key := range r.reads {
		add(key)
	}
	day, trades := r.lastOpenDay, int64(0)
	if n := len(r.trades); n > 0 && r.trades[n-1].Day == day {
		trades = r.trades[n-1].Number
	}
	for n := range int64(len(trace.Writes)) {
		add(string(rule.NumberKey(nil, rule.RangeOf[tx.TradeRecord](), day, trades+n+1)))
		add(string(rule.AppendNumbers([]byte{rule.RangeOf[tx.Lot]()}, int64(len(r.lots))+n+1)))
	}
	add(string(rule.AppendNumbers([]byte{rule.RangeOf[tx.Project]()}, int64(len(r.projects))+1)))
	for _, write := range trace.Writes {
		if key, ok := keys[state.KeyDigest(write)]; ok {
			written = append(written, key)
		}
	}
	return written
}

// simRanges lists the key ranges of the records whose names contain one of the words.
func simRanges(records []rule.Record, words ...string) (ranges []byte) {
	for _, record := range records {
		if slices.ContainsFunc(words, func(word string) bool { return strings.Contains(record.Name, word) }) {
			ranges = append(ranges, record.Range)
		}
	}
	return ranges
}

var (
	simClockRanges  = append(simRanges(rule.Records(), "outage"), rule.RangeFacts)
	simPageRanges   = simRanges(emission.Subject.Records, "edition page")
	simBoardRanges  = append(simRanges(market.Subject.Records, "level", "suspen"), rule.RangeOf[tx.OrderRecord]())
	simGroundRanges = []byte{rule.RangeOf[tx.Party](), rule.RangeOf[tx.Enrolment](), rule.RangeOf[tx.BodyBan]()}
	simStatusRanges = append(simRanges(emission.Subject.Records, ""), rule.RangeOf[tx.Party](), rule.RangeOf[tx.Allocation]())

	simAllocationRanges = []byte{rule.RangeOf[tx.Allocation](), rule.RangeOf[tx.AllocationCut]()}
)

// updateList reads the written records of one range again, and drops those that read does not keep. It makes a new
// list, because the previous snapshot shares the old one.
func updateList[T any](r *simRun, list *[]T, written simWrites, read func(key string) (item T, keep bool)) {
	if len(written) == 0 {
		return
	}
	keys, all := r.keys[written[0][0]], slices.Clone(*list)
	for _, key := range written {
		i, known := slices.BinarySearch(keys, key)
		if known {
			keys, all = slices.Delete(keys, i, i+1), slices.Delete(all, i, i+1)
		}
		if item, keep := read(key); keep {
			keys, all = slices.Insert(keys, i, key), slices.Insert(all, i, item)
		}
	}
	r.keys[written[0][0]], *list = keys, all
}

func updateRecords[M any, P interface {
	*M
	rule.Message
}](r *simRun, x *rule.Tx, written simWrites, list *[]M) {
	updateList(r, list, written.in(rule.RangeOf[M]()), func(key string) (M, bool) {
		cell, m := rule.Read[M, P](x, []byte(key))
		return *m, cell.Exists()
	})
}

func (r *simRun) view(read func(*state.View)) {
	v := simMust(r.script.ledger.View())
	defer func() { r.script.must(v.Close()) }()
	read(v)
}

func (r *simRun) observeGenesis() {
	var written simWrites
	for _, p := range r.script.f.Parties {
		written = append(written, string(rule.KeyOf1(nil, rule.RangeOf[tx.Party](), p.Id)))
	}
	for _, o := range r.script.f.Parameters {
		r.authorities.set("exchange", o)
	}
	r.observe(written)
}

// observe brings the snapshot up to date. To save time, it repeats only the queries that the written keys can affect.
func (r *simRun) observe(written simWrites) {
	head := r.script.ledger.Head()
	newPhase := head.OpenDay != r.head.OpenDay || r.head.ProtocolVersion != r.blockVersion
	r.blockVersion, r.head = r.head.ProtocolVersion, head
	r.lastOpenDay = max(r.lastOpenDay, head.OpenDay)
	r.view(func(v *state.View) {
		x := v.Source().Tx
		updateRecords(r, x, written, &r.parties)
		updateRecords(r, x, written, &r.prepared)
		updateRecords(r, x, written, &r.freezes)
		updateRecords(r, x, written, &r.shortfalls)
		updateRecords(r, x, written, &r.pledges)
		updateRecords(r, x, written, &r.trades)
		updateRecords(r, x, written, &r.sessions)
		r.observeApplications(v)
		updateRecords(r, x, written, &r.settlements)
		updateRecords(r, x, written, &r.obligations)
		updateRecords(r, x, written, &r.applications)
		updateRecords(r, x, written, &r.allocations)
		updateRecords(r, x, written, &r.lots)
		updateRecords(r, x, written, &r.enrolments)
		updateRecords(r, x, written, &r.findings)
		updateRecords(r, x, written, &r.tables)
		updateRecords(r, x, written, &r.points)
		updateRecords(r, x, written, &r.projects)
		updateRecords(r, x, written, &r.files)
		r.followMergers()
		updateRecords(r, x, written, &r.standings)
		updateRecords(r, x, written, &r.corrections)
		updateRecords(r, x, written, &r.details)
		updateRecords(r, x, written, &r.obligationCredits)
		updateRecords(r, x, written, &r.cuts)
		updateRecords(r, x, written, &r.products)
		updateRecords(r, x, written, &r.fees)
		r.observeOrderEvents(v.Source(), written)

		updateList(r, &r.orders, written.in(rule.RangeOf[tx.OrderRecord]()), func(key string) (tx.OrderRecord, bool) {
			_, o := rule.Read[tx.OrderRecord](x, []byte(key))
			return *o, o.State == tx.OrderOpen
		})
		settled := simFind(r.settlements, func(s *tx.DaySettlement) bool { return s.Day == r.lastOpenDay }).Day
		r.busy = backlog.Any(x) || head.OpenDay == 0 && settled != r.lastOpenDay
		r.observeBalances(x, written)
		r.observeCounters(v, newPhase || written.in(simAllocationRanges...) != nil)
		if newPhase || written.in(simBoardRanges...) != nil {
			r.boards = nil
			for _, code := range simInstruments {
				board, _, err := v.Board(code)
				r.boards = append(r.boards, simMust(board, err))
			}
		}
		if r.controls = nil; newPhase || head.Time != r.previous.head.Time || written.in(simControlRanges...) != nil {
			r.observeControls(v)
		}
		r.observeStatus(x, written.in(simStatusRanges...), newPhase)
		if r.breaks = nil; newPhase {
			r.breaks = simMust(v.Conservation()).Breaks
		}
		r.disclosures = r.probeReaders(v, x, newPhase || written.in(simGroundRanges...) != nil)
	})
}

func (r *simRun) observeBalances(x *rule.Tx, written simWrites) {
	holdings := written.in(book.RangeHolding)
	for _, key := range written.in(book.RangeReceivable) {
		holdings = append(holdings, string([]byte{book.RangeHolding})+key[1:])
	}
	updateList(r, &r.holdings, holdings, func(key string) (tx.Holding, bool) {
		party, code := rule.CutKey(key[1:])
		_, h := book.HoldingOf(x, party, code)
		return tx.Holding{
			Party: party, Instrument: code, Tonnes: h.All(), Receivable: tx.Tonnes(book.Receivable(x, party, code).Number()),
			RegistryAvailable: h.Of[book.RegistryAvailable], TradingAvailable: h.Of[book.TradingAvailable],
			Locked: h.Of[book.Locked], Pending: h.Of[book.Pending], Pledged: h.Of[book.Pledged], Frozen: h.Of[book.Frozen],
		}, true
	})
	updateList(r, &r.money, written.in(book.RangeMoney), func(key string) (tx.Money, bool) {
		m := book.MoneyOf(x, key[1:])
		return tx.Money{Party: key[1:], Amount: m.Balance, Locked: m.Locked, Proceeds: m.Proceeds}, true
	})
	batches := written.in(book.RangeReductionHeld)
	for _, key := range written.in(book.RangeEncumbrance) {
		batches = append(batches, string([]byte{book.RangeReductionHeld})+key[1:])
	}
	updateList(r, &r.batches, batches, func(key string) (tx.Holding, bool) {
		party, batch := rule.CutKey(key[1:])
		owned := tx.Tonnes(x.At([]byte(key)).Number())
		h := book.DecodeBatchHolding(owned, x.At(rule.KeyOf1(nil, book.RangeEncumbrance, key[1:])).Value)
		return tx.Holding{
			Party: party, Instrument: batch, Tonnes: owned, RegistryAvailable: h.Of[book.RegistryAvailable],
			Locked: h.Of[book.Locked], Pledged: h.Of[book.Pledged], Frozen: h.Of[book.Frozen],
		}, true
	})
}

// observeStatus asks for the status of the companies that the keys name. A key that names none, or an account, can
// affect all.
func (r *simRun) observeStatus(x *rule.Tx, written simWrites, all bool) {
	if written == nil && !all {
		return
	}
	named := map[string]bool{}
	for _, key := range written {
		firm := *simFind(simFirms, func(firm *string) bool { return strings.Contains(key, *firm) })
		named[firm], all = true, all || firm == "" || key[0] == rule.RangeOf[tx.Party]()
	}
	var progress []tx.EmissionProgress
	for _, e := range r.enrolments {
		if all || named[e.Entity] {
			progress = append(progress, emission.ProgressOf(x, e.Year, e.Entity))
		} else {
			progress = append(progress, *r.status(simKeyOf(&e)))
		}
	}
	r.progress = progress
}

// compareWithViews makes sure that the updates have missed nothing.
func (r *simRun) compareWithViews(v *state.View) {
	var progress []tx.EmissionProgress
	for _, year := range simDataYears {
		progress = append(progress, simList(v.EmissionProgress(year, "", "", "", simPage))...)
	}
	var trades []tx.TradeRecord
	for _, s := range r.settlements {
		trades = append(trades, simList(v.Trades(s.Day, "", simPage))...)
	}
	holdings := simList(v.Holdings("", "", "", simPage))
	if r.script.f.ProtocolVersion < 3 { // which lists no receivable in a vintage that the company never held
		held := func(h *tx.Holding) bool { return h.Tonnes > 0 }
		r.holdings, holdings = simFilter(r.holdings, held), simFilter(holdings, held)
	}
	for _, pair := range [][2]any{
		{r.progress, progress}, {r.trades, trades},
		{r.holdings, holdings},
		{r.money, simList(v.Money("", "", simPage))},
		{r.lots, simList(v.Lots("", "", "", simPage))},
		{r.projects, simList(v.CCER().Projects(nil, "", simPage))},
	} {
		if !reflect.DeepEqual(pair[0], pair[1]) {
			r.script.t.Errorf("the snapshot has\n%v\nand the view has\n%v", pair[0], pair[1])
		}
	}
}

// sessionStands leaves out a session of the outside exchange whose day is over: it has lapsed, but no field says so.
func (s *simSnapshot) sessionStands(b *tx.BiddingSession) bool {
	return !b.Concluded && (b.State != tx.SessionStateUnspecified || b.Day == 0 || b.Day == s.head.OpenDay)
}

func (s *simSnapshot) party(id string) *tx.Party {
	return simFind(s.parties, func(p *tx.Party) bool { return p.Id == id })
}

// successor returns the account that has replaced a party after all mergers.
func (s *simSnapshot) successor(id string) string {
	if next := s.party(id).Successor; next != "" {
		return s.successor(next)
	}
	return id
}

func (s *simSnapshot) province(id string) string { return s.party(s.successor(id)).Region }

func (s *simSnapshot) holding(party, code string) *tx.Holding {
	all := s.holdings
	if simIsCCER(code) {
		all = s.batches
	}
	return simFind(all, func(h *tx.Holding) bool { return h.Party == party && h.Instrument == code })
}

func (s *simSnapshot) moneyOf(party string) *tx.Money {
	return simFind(s.money, func(m *tx.Money) bool { return m.Party == party })
}

func (s *simSnapshot) session(name string) *tx.BiddingSession {
	return simFind(s.sessions, func(b *tx.BiddingSession) bool { return b.Session == name })
}

func (s *simSnapshot) project(number tx.ProjectNumber) *tx.Project {
	return simFind(s.projects, func(p *tx.Project) bool { return p.Number == number })
}

func (s *simSnapshot) file(project tx.ProjectNumber, report uint32) *tx.ProjectFile {
	return simFind(s.files, func(f *tx.ProjectFile) bool { return f.Project == project && f.Report == report })
}

func (s *simSnapshot) table(o *tx.IssueTable) *tx.AllocationTable {
	return simFind(s.tables, func(t *tx.AllocationTable) bool { return t.Year == o.Year && t.Number == o.Table })
}

// simFirmYear names a company's data year.
type simFirmYear struct {
	firm string
	year tx.Year
}

func (k simFirmYear) String() string { return fmt.Sprintf("of=%s year=%d", k.firm, k.year) }

func simKeyOf(e *tx.Enrolment) simFirmYear { return simFirmYear{e.Entity, e.Year} }

func simVintage(year tx.Year) string { return fmt.Sprintf("CEA%d", year%100) }

func (s *simSnapshot) status(k simFirmYear) *tx.EmissionProgress {
	return simFind(s.progress, func(p *tx.EmissionProgress) bool { return simKeyOf(&p.Enrolment) == k })
}

func (s *simSnapshot) openFindings(k simFirmYear) []tx.Finding {
	return simFilter(s.findings, func(f *tx.Finding) bool { return f.Closed == 0 && f.Entity == k.firm && f.Year == k.year })
}
