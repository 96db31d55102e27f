package state_test

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"carbonledger/state"
	"carbonledger/state/emission"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var simInvariants = []struct {
	name  string
	since uint32 // the first protocol version under which it holds
	check func(*simRun)
}{
	{"cover", simSoundVersion, (*simRun).checkCover},
	{"streams", simSoundVersion, (*simRun).checkStreams},
	{"sums", simSoundVersion, (*simRun).checkSums},
	{"once", simSoundVersion, (*simRun).checkCountedOnce},
	{"stale", simSoundVersion, (*simRun).checkNothingStale},
	{"reads", simSoundVersion, (*simRun).checkReadGrounds},
	{"work", simSoundVersion, (*simRun).checkWork},
	{"preview", simSoundVersion, (*simRun).checkPreview},
	{"settled", simTransferVersion, (*simRun).checkPreAllocationsSettled},
	{"final", simFinalVersion, (*simRun).checkFinal},
	{"authority", simFinalVersion, (*simRun).checkAuthority},
	{"orders", simFinalVersion, (*simRun).checkOrders},
	{"sealed", simSealedVersion, (*simRun).checkSealed},
	{"cap", simCapVersion, (*simRun).checkCap},
}

// checkPreview compares a transaction's booking with what its first signer was shown.
func (r *simRun) checkPreview() {
	if r.predicted == nil {
		return
	}
	// Each signature costs work, so the first signer sees a job begin a step later than it does.
	if p := r.predicted; r.busy && !r.previous.busy && p.first != p.whole && r.receipt.Reason == tx.Accepted {
		if !p.first.Checked || p.first.Rejection != nil {
			r.failf("the first signer reads %s, but the transaction is accepted", verdictOf(p.first.Rejection))
		}
		return
	}
	if difference := r.predicted.compare(r.script.ledger, &r.receipt); difference != "" {
		r.failf("%s", r.script.anonymous(difference))
	}
}

// whyBarred says why a party may not trade an instrument on a side, or returns "".
func (s *simSnapshot) whyBarred(party, code string, side tx.Side) string {
	owes := func(h tx.Holding) bool { return h.Party == party && h.Receivable > 0 }
	compensates := func(o tx.OwnerStanding) bool { return o.Owner == party && o.Owed > 0 }
	switch p := s.party(party); {
	case p.ClosedHeight != 0:
		return "is closed"
	case p.RestrictionAt(simVenueOf(code).role) != tx.Unrestricted:
		return "is restricted"
	case side == tx.Sell && simIsCCER(code) && slices.ContainsFunc(s.standings, compensates):
		return "owes compensation"
	case side == tx.Sell && !simIsCCER(code) && slices.ContainsFunc(s.holdings, owes):
		return "owes units"
	}
	return ""
}

// checkCover: every standing order is covered, and its owner may trade. Orders may take a few blocks to end, but they
// make no trade meanwhile. A bid that waits for keepers is final, whatever happens to its bidder.
func (r *simRun) checkCover() {
	for _, t := range r.trades[len(r.previous.trades):] {
		buyer, seller := r.previous.whyBarred(t.Buy.Party, t.Instrument, tx.Buy), r.previous.whyBarred(t.Sell.Party, t.Instrument, tx.Sell)
		if r.previous.slotEnded(t.Session) {
			buyer = ""
		}
		if why := cmp.Or(buyer, seller); why != "" {
			r.failf("%s sold to %s, although one of them "+why, t.Sell.Party, t.Buy.Party)
		}
	}
	if r.busy {
		if r.busyBlocks++; r.busyBlocks > 5 {
			r.failf("time-driven work is still due after %d blocks", r.busyBlocks)
		}
		return
	}
	r.busyBlocks = 0
	for _, o := range r.orders {
		if why := r.whyBarred(o.Party, o.Instrument, o.Side); why != "" && !r.slotEnded(o.Session) {
			r.failf("order %s stands, although %s "+why, o.Reference, o.Party)
		}
		if simIsCCER(o.Instrument) && slices.ContainsFunc(r.orders, func(other tx.OrderRecord) bool {
			return other.Party == o.Party && other.Instrument == o.Instrument && other.Side != o.Side
		}) {
			r.failf("%s has orders on both sides of %s", o.Party, o.Instrument)
		}
	}
	for _, s := range r.sessions {
		if r.sessionStands(&s) && !s.Auction && r.whyBarred(s.Seller, s.Instrument, tx.Sell) != "" {
			r.failf("session %s stands, although %s "+r.whyBarred(s.Seller, s.Instrument, tx.Sell), s.Session, s.Seller)
		}
	}
	for _, b := range r.boards {
		for _, level := range slices.Concat(b.Buy, b.Sell) {
			var open tx.Tonnes
			for _, p := range level.Oldest {
				o := simFind(r.orders, func(o *tx.OrderRecord) bool { return o.Number == p.Order })
				open += o.Quantity - o.Filled
			}
			if open > level.Tonnes || open < level.Tonnes && level.Orders <= tx.MaxPicks {
				r.failf("the board of %s shows %d t at %d, and its orders have %d t", b.Instrument, level.Tonnes, level.Price, open)
			}
		}
	}
	r.checkLocks()
	r.checkEncumberedCCER()
}

// checkEncumberedCCER: a party owns what it has locked, and what its pledges and freezes name.
func (r *simRun) checkEncumberedCCER() {
	for _, h := range r.batches {
		var pledged, frozen tx.Tonnes
		for _, p := range r.pledges {
			if p.Pledgor == h.Party && p.Instrument == h.Instrument && !p.Released {
				pledged += p.Tonnes
			}
		}
		for _, f := range r.freezes {
			if f.Party == h.Party && f.Instrument == h.Instrument {
				frozen += f.Tonnes
			}
		}
		if h.Pledged != pledged || h.Frozen != frozen || h.Locked+pledged+frozen > h.Tonnes {
			r.failf("pledges name %d t and freezes %d t, but the holding is %v", pledged, frozen, &h)
		}
	}
}

// checkLocks compares locked units and money with the claims on them. Only a sale can lack its units, and then its
// proceeds cover nothing.
func (r *simRun) checkLocks() {
	type holding struct{ party, code string }
	offered, sold := map[holding]tx.Tonnes{}, map[holding]tx.Tonnes{}
	bid, bought, proceeds := map[string]tx.Fen{}, map[string]tx.Fen{}, map[string]tx.Fen{}
	for _, o := range r.orders {
		if rest := o.Quantity - o.Filled; o.Side == tx.Sell {
			offered[holding{o.Party, o.Instrument}] += rest
		} else {
			amount := tx.Fen(rest) * o.LimitPrice
			bid[o.Party] += amount + r.fee(o.Day, o.Instrument, o.Session, tx.Buy, amount)
		}
	}
	for _, s := range r.sessions {
		if !s.Auction && (s.State == tx.SessionFunded || s.State == tx.SessionOpen) {
			offered[holding{s.Seller, s.Instrument}] += s.Tonnes
		}
	}
	for _, t := range simFilter(r.trades, func(t *tx.TradeRecord) bool { return t.State == tx.TradeRecorded }) {
		k := holding{t.Sell.Party, t.Instrument}
		bought[t.Buy.Party] += t.Amount + t.BuyFee
		if sold[k] += t.Tonnes; sold[k] <= r.holding(k.party, k.code).Locked {
			proceeds[k.party] += t.Amount - t.SellFee
		}
	}
	for _, h := range slices.Concat(r.holdings, r.batches) {
		k := holding{h.Party, h.Instrument}
		if claims := offered[k] + sold[k]; h.Locked > claims || h.Locked < claims && offered[k] > 0 {
			r.failf("%s offers %d t and has sold %d t of %s, but %d t are locked", k.party, offered[k], sold[k], k.code, h.Locked)
		}
	}
	for _, m := range r.money {
		switch claims, means := bid[m.Party]+bought[m.Party], m.Amount+proceeds[m.Party]; {
		case m.Locked != claims:
			r.failf("%s needs %d fen for orders and purchases, but %d are locked", m.Party, claims, m.Locked)
		case bid[m.Party] > 0 && claims > means:
			r.failf("%s needs %d fen for orders and purchases, but can pay only %d", m.Party, claims, means)
		}
	}
}

// checkSums: obligations add up to the confirmed emissions, and issued units to the computed rows. Both hold for each
// company together with those that merged into it. Version 3 books the correction of a closed year elsewhere, so that
// counts only in the sum of all years.
func (r *simRun) checkSums() {
	r.checkSupplements()
	r.checkFees()
	if len(r.breaks) > 0 {
		r.failf("the supply does not add up: %v", r.breaks)
	}
	type sums struct {
		due, confirmed, issued, computed tx.Tonnes
		elsewhere                        tx.Tonnes // charged for other years, less what was refunded
		corrected                        bool      // after the close
	}
	all := map[simFirmYear]*sums{}
	of := func(firm string, year tx.Year) *sums {
		k := simFirmYear{r.successor(firm), year}
		if all[k] == nil {
			all[k] = new(sums)
		}
		return all[k]
	}
	for k, y := range r.books.years {
		s := of(k.firm, k.year)
		s.confirmed, s.computed = s.confirmed+y.due, s.computed+y.allocated+y.adjusted
		s.elsewhere += y.creditedDeduction
		s.computed -= max(0, y.allocated+y.adjusted) * tx.Tonnes(y.cut.Percent) / 100
	}
	for _, d := range r.details {
		s := of(d.Entity, d.Year)
		s.elsewhere += d.SurrenderedToCredit + d.OffsetToCredit - d.Credited - d.Returned
		for _, carried := range simFilter(d.Supplements, func(s *tx.Supplement) bool { return s.Year != d.Year }) {
			s.due, s.elsewhere = s.due-carried.Tonnes, s.elsewhere+carried.Tonnes
		}
	}
	for _, c := range r.obligationCredits {
		of(c.Entity, simYears[0]).elsewhere -= c.Tonnes
	}
	for _, c := range simFilter(r.corrections, func(c *tx.CorrectionRecord) bool { return c.BookedYear > c.Year }) {
		of(c.Party, c.Year).corrected = true
	}
	for _, o := range r.obligations {
		if of(o.Entity, o.Year).due += o.Due; o.Due > 0 && o.Region != r.party(o.Entity).Region {
			r.failf("the obligation of %s for %d stayed in %s", o.Entity, o.Year, o.Region)
		}
	}
	for _, lot := range r.lots {
		if lot.Stage != tx.StageUnspecified {
			of(cmp.Or(lot.Beneficiary, lot.To), simYearOf(lot.Instrument)).issued += lot.Tonnes
		} else if slices.ContainsFunc(r.corrections, func(c tx.CorrectionRecord) bool { return c.Document == lot.Document }) {
			// It replaces a surrender of an unknown vintage. The lots of a carry-over that is exchanged back add up to 0.
			of(cmp.Or(lot.Beneficiary, lot.To), simYearOf(lot.Instrument)).elsewhere -= lot.Tonnes
		}
	}
	for _, a := range r.allocations {
		of(a.Entity, simYearOf(a.Instrument)).issued += a.SetOff
	}
	for _, p := range r.parties {
		var excess tx.Tonnes
		for year := simYears[0]; year <= r.head.Day.Year(); year++ {
			s := cmp.Or(all[simFirmYear{p.Id, year}], new(sums))
			switch excess += s.due + s.elsewhere - s.confirmed - (s.issued - s.computed); {
			case s.corrected:
			case s.due != s.confirmed:
				r.failf("%s owes %d t for %d, but %d t were confirmed", p.Id, s.due, year, s.confirmed)
			case s.issued != s.computed:
				r.failf("%s was allocated %d t for %d, but its rows have %d t", p.Id, s.issued, year, s.computed)
			}
		}
		if excess != 0 {
			r.failf("over all years, %s was charged %d t more than its results and rows give", p.Id, excess)
		}
	}
}

// checkCountedOnce: each facility-month is counted once, and each CCER facility-period credited once.
func (r *simRun) checkCountedOnce() {
	r.checkMonthsCovered()
	for _, e := range r.events {
		if o := e.GetSubmitVerification(); o != nil {
			months, want := r.books.year(o.Entity, o.Year).months, 0.0
			for _, tonnes := range months {
				want += tonnes
			}
			// The edition rounds each month.
			if got := r.status(simFirmYear{o.Entity, o.Year}).Verified; math.Abs(float64(got)-want) > float64(2*len(months)) {
				r.failf("%s is verified at %d t for %d, but its months have %.0f t", o.Entity, got, o.Year, want)
			}
		}
		if o := e.GetFixBalance(); o != nil && !o.Given {
			point := simFind(r.points, func(p *tx.BalancePoint) bool { return p.Year == o.Year && p.Sector == o.Sector })
			if want := len(r.averaged(o)); int(point.Lines) != want {
				r.failf("the balance point of %d rests on %d facilities of %d", o.Year, point.Lines, want)
			}
		}
		if o := e.GetCorrectProject(); o.GetReport() != 0 {
			r.checkSettled(r.project(o.Project))
		}
		if o := e.GetReviewFile(); o != nil && o.Tonnes > 0 {
			r.checkCredit(r.file(o.Project, o.Report))
		}
	}
}

// averaged lists the owner of each facility that belongs in a balance point.
func (r *simRun) averaged(o *tx.FixBalance) (owners []simFirmYear) {
	for _, firm := range simFirms {
		y := r.books.year(firm, o.Year)
		for _, sector := range y.facilities {
			if y.enrolled && sector == o.Sector {
				owners = append(owners, simFirmYear{firm, o.Year})
			}
		}
	}
	return owners
}

// simSameSite undoes the spellings that the generator uses for one facility.
var simSameSite = strings.NewReplacer("S", "s", "Ｓ", "s", " ", "", "-0", "", "第", "")

func (r *simRun) checkCredit(newest *tx.ProjectFile) {
	p := r.project(newest.Project)
	if r.blockVersion >= 3 && newest.From > p.Design.CreditingFrom && !slices.ContainsFunc(r.files, func(f tx.ProjectFile) bool {
		return f.State == tx.FileRegistered && f.Report != 0 && f.Until.Next() == newest.From &&
			simSameSite.Replace(r.project(f.Project).Design.Facility) == simSameSite.Replace(p.Design.Facility)
	}) {
		r.failf("%s is credited, but the day before it is not accounted for", newest.Name())
	}
	var credited, gain tx.Tonnes
	corrected := false
	for i := range r.files {
		f := &r.files[i]
		if f.Report == 0 || f.State != tx.FileRegistered {
			continue
		}
		sameSite := simSameSite.Replace(r.project(f.Project).Design.Facility) == simSameSite.Replace(p.Design.Facility)
		if f != newest && sameSite && f.Tonnes > 0 && f.From <= newest.Until && newest.From <= f.Until {
			r.failf("%s and %s credit %q for the same period", f.Name(), newest.Name(), p.Design.Facility)
		}
		if f.Project == p.Number {
			corrected = corrected || len(f.CorrectedYears) > 0
			credited, gain = credited+f.Tonnes, gain+r.books.gains[simReport{f.Project, f.From}]
		}
	}
	// Orders that exceed a corrected project's earnings leave it with nothing, not with less.
	net, ordered := p.Issued-p.Excess, p.Ordered-p.Excess
	if net < credited || net > credited && (!corrected || net > credited+ordered) || credited > gain {
		r.failf("project %s has %d t, for reports of %d t and a net gain of %d t", p.Number, p.Issued, credited, gain)
	}
}

// checkNothingStale: nothing is confirmed, averaged or issued from a stale result or on the word of an unfit body, and
// the status shows a stale result.
func (r *simRun) checkNothingStale() {
	r.checkCorrectedPoints()
	final := func(use string, k simFirmYear) {
		if why := r.whyStale(k); why != "" {
			r.failf("the result of %s for %d was "+use+" despite "+why, k.firm, k.year)
		}
	}
	fit := func(e simEvent, body, writer string) {
		if r.books.banned[body] {
			r.failf(e.Name()+" relies on %s, which is banned", body)
		}
		if body == writer {
			r.failf(e.Name()+" relies on %s, which wrote the report", body)
		}
	}
	for _, e := range r.events {
		switch e.Name() {
		case "SubmitVerification":
			o := e.GetSubmitVerification()
			fit(e, e.sender, r.books.year(o.Entity, o.Year).writer)
		case "ConfirmVerification":
			o := e.GetConfirmVerification()
			y := r.books.year(o.Entity, o.Year)
			fit(e, y.verifier, y.writer)
			final("confirmed", simFirmYear{o.Entity, o.Year})
		case "FixBalance":
			if o := e.GetFixBalance(); !o.Given {
				for _, k := range r.averaged(o) {
					final("averaged", k)
				}
			}
		case "IssueTable":
			table := r.table(e.GetIssueTable())
			for _, row := range table.Rows {
				if table.Stage != tx.PreAllocation {
					final("allocated", simFirmYear{row.Entry.Entity, table.Year})
				} else if r.books.year(row.Entry.Entity, table.Year-1).enrolled && row.Tonnes != 0 { // 0 t: it has sold all
					final("used for a pre-allocation", simFirmYear{row.Entry.Entity, table.Year - 1})
				}
			}
		case "AttestFile", "RecordVerification":
			fit(e, e.sender, "")
		case "ReviewFile":
			if f := r.file(e.GetReviewFile().Project, e.GetReviewFile().Report); f.State == tx.FileRegistered {
				fit(e, f.Body, "")
			}
		}
	}
	for _, p := range r.progress {
		if allocated(p.Next) || p.Next == "allocation" || p.Next == "adjustment" {
			final("shown as final", simKeyOf(&p.Enrolment))
		}
		if e := p.Enrolment; allocated(p.Next) && r.books.year(e.Entity, e.Year).newBenchmark {
			r.failf("the allocation of %s for %d is shown as done despite a new benchmark", e.Entity, e.Year)
		}
	}
}

// simDisclosure says that a view showed a reader data of these parties. Emission data have a year.
type simDisclosure struct {
	view, reader string
	year         tx.Year
	parties      []string
}

// probeReaders asks for every delegate's right if it may have changed. Every ninth block, it reads one party's lists.
func (r *simRun) probeReaders(v *state.View, x *rule.Tx, groundsChanged bool) (all []simDisclosure) {
	show := func(view, reader string, year tx.Year, parties ...string) {
		all = append(all, simDisclosure{view, reader, year, parties})
	}
	for _, e := range r.enrolments {
		for _, reader := range simDelegates {
			if groundsChanged && emission.IsDelegate(x, e.Year, e.Entity, reader) {
				show("filings", reader, e.Year, e.Entity)
			}
		}
	}
	if r.head.Height%9 != 0 {
		return all
	}
	readers := slices.Concat(simFirms, simDelegates)
	reader := readers[r.head.Height/9%uint64(len(readers))]
	v.Only(func(party string) bool { return party == reader })
	for _, year := range simDataYears {
		for _, f := range simList(v.Findings(year, "", reader, false, "", simPage)) {
			show("findings", reader, year, f.Entity)
		}
	}
	for _, p := range simList(v.Pledges("", "", simPage)) {
		show("pledges", reader, 0, p.Pledgor, p.Pledgee)
	}
	for _, t := range simList(v.Trades(r.head.Day, "", simPage)) {
		show("trades", reader, 0, t.Buy.Party, t.Sell.Party)
	}
	offers, _, err := v.Offers("", false, 0, simPage)
	for _, offer := range simMust(offers, err) {
		if o := simFind(r.orders, func(o *tx.OrderRecord) bool { return o.Number == offer.Order }); o.To != "" {
			show("addressed offers", reader, 0, o.Party, o.To)
		}
	}
	return all
}

// checkReadGrounds checks that a party reads another's data only while it is entitled to.
func (r *simRun) checkReadGrounds() {
	for _, d := range r.disclosures {
		ground := slices.ContainsFunc(d.parties, func(p string) bool { return p == d.reader || r.successor(p) == d.reader })
		if firm := d.parties[0]; !ground && d.year != 0 {
			y := r.books.year(firm, d.year)
			city := y.city == d.reader && r.party(d.reader).Region == r.province(firm)
			body := y.body == d.reader && !r.books.banned[d.reader]
			ground = y.enrolled && (city || body)
		}
		if !ground {
			r.failf("%s reads the "+d.view+" of %v without a ground", d.reader, d.parties)
		}
	}
}

// simWork is a block's work in units: as the engine charged it, and as measured at the store.
type simWork struct{ charged, measured int64 }

// measureWork prices a block's signatures and its traffic with the store, without the engine's meter. It cannot see
// computation, which "bench --work" measures.
func (r *simRun) measureWork(block *tx.Block, applied *state.Applied, writes int) simWork {
	const ( // thousandths of a unit
		transaction, signature = 20_000, 40_000
		read, readByte, write  = 4_000, 6, 3_000
		account, access        = 1_000, 150
	)
	keyRange := rule.PublicKeyKey(nil, new(tx.PublicKey))[0]
	work, settled := write*writes, len(r.settlements) > len(r.previous.settlements)
	for key, size := range r.reads {
		switch {
		case settled && rule.Chosen(key[0]): // the state root after a close is not charged: see docs/reference/limits.md
		case size > 0 && slices.Contains(simPageRanges, key[0]): // nor is filling the cache of editions
		case key[0] == rule.RangeParameter && size == 0 && strings.HasPrefix(key[1:], "persons."):
			work += access // these few keys stay in memory
		case key[0] == rule.RangeOf[tx.Party](), key[0] == keyRange: // a flat price, because they are usually cached
			work += account
		default:
			work += read + readByte*size
		}
	}
	for _, raw := range block.Transactions {
		var t tx.Transaction
		r.script.must(t.Unmarshal(raw))
		work += transaction + signature*len(t.Signatures)
	}
	return simWork{charged: applied.Work, measured: int64(work / 1000)}
}

// checkWork: no operation costs more work than it was charged for.
func (r *simRun) checkWork() {
	// Nobody pays for the block's own records: the clock, the outage and the state root.
	const perBlock = 30
	if r.work.measured > r.work.charged+perBlock {
		r.failf("a block cost %d units of work, and %d were charged", r.work.measured, r.work.charged)
	}
	if r.work.charged > state.MaxBlockWork {
		r.failf("a block used %d units of work, which is over the limit", r.work.charged)
	}
}
