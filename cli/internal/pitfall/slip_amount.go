package pitfall

import (
	"cmp"

	"carbonledger/tx"
)

// These sizes are assumptions. They are the references of last resort.
const (
	largeAuction tx.Tonnes = 20_000_000
	largeEmitter tx.Tonnes = 50_000_000
	largeBatch   tx.Tonnes = 500_000
	largeDeposit tx.Fen    = 100_000_000_00
	// An account below smallBalance says nothing about its owner's size. A deposit below smallDeposit is not checked.
	smallBalance tx.Fen = 100_000_00
	smallDeposit tx.Fen = 10_000_000_00
)

var (
	ofEmissions     = tolerance{unusual: 2, gross: 5, negligible: 10_000}
	ofParts         = tolerance{unusual: 2, gross: 5, negligible: 10_000, onlyAbove: true}
	ofAuctions      = tolerance{unusual: 4, gross: 8}
	ofBatches       = tolerance{unusual: 4, gross: 8, negligible: 10_000, onlyAbove: true}
	ofFirstBatches  = tolerance{unusual: 2, gross: 20, onlyAbove: true}
	ofCancellations = tolerance{unusual: 10, gross: 100, negligible: 50_000, onlyAbove: true}
	// A pre-allocation is about half of a year's emissions, and can be less.
	ofPreAllocations = tolerance{unusual: 5, gross: 12, negligible: 10_000}
)

func (f *slipFinder) checkAmounts(op *tx.Operation) {
	switch o := op.Operation.(type) {
	case *tx.Operation_AnnounceAuction:
		f.auctionTonnes(o.AnnounceAuction.Session, o.AnnounceAuction.Tonnes)
	case *tx.Operation_AmendAuction:
		f.auctionTonnes(o.AmendAuction.Session, o.AmendAuction.Tonnes)
	case *tx.Operation_AmendBidding:
		if a := o.AmendBidding; a.Tonnes > 0 {
			f.compare(offered(a.Session, a.Tonnes), ofAuctions, offeredIn(f.session(a.Session)))
		}
	case *tx.Operation_RecordVerification:
		f.emitted(o.RecordVerification.Entity, o.RecordVerification.Year, o.RecordVerification.Tonnes)
	case *tx.Operation_CorrectEmissions:
		f.emitted(o.CorrectEmissions.Entity, o.CorrectEmissions.Year, o.CorrectEmissions.Tonnes)
	case *tx.Operation_SetObligation:
		s := o.SetObligation
		value := inTonnes(s.Tonnes, textf("Obligation of %s for %d", "%s的%d年度应清缴量", s.Entity, s.Year))
		if s.Tonnes > 0 || !f.onlyReports(s.Entity, s.Year) {
			f.typedResult(value, s.Entity, s.Year)
		}
	case *tx.Operation_IssueAllowances:
		f.allocated(o.IssueAllowances)
	case *tx.Operation_Deposit:
		f.deposit(o.Deposit.Party, o.Deposit.Amount)
	case *tx.Operation_CorrectPayment:
		if c := o.CorrectPayment; !c.Withdrawal && c.Amount > c.Recorded {
			f.deposit(c.Party, c.Amount)
		}
	case *tx.Operation_CancelVoluntarily:
		f.cancelled(o.CancelVoluntarily.Instrument, o.CancelVoluntarily.Tonnes, tx.VoluntaryBenefit)
	case *tx.Operation_RegisterReduction:
		f.registered(o.RegisterReduction)
	case *tx.Operation_CancelCCER:
		f.cancelled(o.CancelCCER.Batch, o.CancelCCER.Tonnes, o.CancelCCER.Kind)
	case *tx.Operation_RetireCCER:
		f.cancelled(o.RetireCCER.Batch, o.RetireCCER.Tonnes, o.RetireCCER.Kind)
	}
}

func offered(session string, tonnes tx.Tonnes) figure {
	return inTonnes(tonnes, textf("Quantity of %s", "%s的数量", session))
}

func offeredIn(s tx.BiddingSession) figure {
	return inTonnes(s.Tonnes, textf("the recorded quantity of %s", "%s已登记数量", s.Session))
}

func (f *slipFinder) auctionTonnes(session string, tonnes tx.Tonnes) {
	var earlier []figure
	for _, s := range f.sessions() {
		if s.Auction && s.State != tx.SessionCancelled {
			earlier = append(earlier, offeredIn(s))
		}
	}
	if len(earlier) > 0 {
		f.compare(offered(session, tonnes), ofAuctions, earlier...)
	} else {
		f.compare(offered(session, tonnes), ofParts, inTonnes(largeAuction, Text{EN: "a large auction", ZH: "大型拍卖规模"}))
	}
}

// verified returns a firm's emissions of a year and of the two before, newest first.
func (f *slipFinder) verified(entity string, year tx.Year) (all []figure) {
	for y := year; y > max(0, year-3); y-- {
		if v := find(f.verifications(y), func(v tx.Verification) bool { return v.Entity == entity }); v.Tonnes > 0 {
			all = append(all, inTonnes(v.Tonnes, textf("its verified emissions of %d", "其%d年度核查排放量", y)))
		}
	}
	return all
}

// yearly compares tonnes with a firm's emissions, or else with its allocations, or else with the largest firms.
func (f *slipFinder) yearly(value figure, entity string, year tx.Year, t tolerance) bool {
	references := f.verified(entity, year)
	if len(references) == 0 {
		for _, l := range f.instruments() {
			if l.Vintage == year || l.Vintage == year-1 {
				a := f.allocation(entity, l.Instrument)
				name := textf("its allocation of %s", "其%s分配量", l.Instrument)
				references = append(references, inTonnes(cmp.Or(a.FinalTonnes, a.PreTonnes), name))
			}
		}
		t.unusual = max(t.unusual, 3) // twice a pre-allocation is ordinary
	}
	if !anyPresent(references) {
		return f.compare(value, ofParts, inTonnes(largeEmitter, Text{EN: "a very large company's emissions", ZH: "特大型单位年排放量"}))
	}
	return f.compare(value, t, references...)
}

func (f *slipFinder) emitted(entity string, year tx.Year, tonnes tx.Tonnes) {
	f.typedResult(inTonnes(tonnes, textf("Emissions of %s in %d", "%s的%d年度排放量", entity, year)), entity, year)
}

func (f *slipFinder) allocated(o *tx.IssueAllowances) {
	entity, year := cmp.Or(o.Beneficiary, o.To), f.listing(o.Instrument).Vintage
	value := inTonnes(max(o.Tonnes, -o.Tonnes), textf("Allocation to %s of %s", "%s的%s分配量", entity, o.Instrument))
	if o.Stage == tx.Adjustment {
		f.repeatedAdjustment(o)
	}
	if o.Stage == tx.FinalAllocation {
		f.yearly(value, entity, year, ofEmissions)
	} else if !f.yearly(value, entity, year, ofParts) && o.Stage == tx.PreAllocation {
		f.yearly(value, entity, year, ofPreAllocations)
	}
}

// registered compares a manually entered batch with the others of its project, or else with a large one.
func (f *slipFinder) registered(o *tx.RegisterReduction) {
	if float64(o.Tonnes) < ofBatches.negligible {
		return
	}
	value := offered(o.Batch, o.Tonnes)
	var earlier []figure
	for _, b := range f.products() {
		if b.ProjectName == o.Project {
			earlier = append(earlier, inTonnes(b.Issued, textf("the project's batch %s", "该项目批次%s", b.Batch)))
		}
	}
	if len(earlier) > 0 {
		f.compare(value, ofBatches, earlier...)
	} else {
		f.compare(value, ofFirstBatches, inTonnes(largeBatch, Text{EN: "a large batch", ZH: "大型批次规模"}))
	}
}

// deposit compares with the balance, and with what a year's emissions cost. Any firm may need a large deposit.
func (f *slipFinder) deposit(party string, fen tx.Fen) {
	if fen < smallDeposit {
		return
	}
	var references []figure
	if balance := f.balance(party); balance >= smallBalance {
		references = append(references, inYuan(balance, Text{EN: "its balance", ZH: "其资金余额"}))
	}
	if emitted := f.verified(party, f.year()); len(emitted) > 0 {
		var price tx.Fen
		for _, l := range f.instruments() {
			price = max(price, l.PreviousClose)
		}
		if cost, fits := tx.Amount(tx.Tonnes(emitted[0].number), price); fits {
			references = append(references, inYuan(cost, Text{EN: "the market value of its yearly emissions", ZH: "其年排放量的市值"}))
		}
	}
	value, t := inYuan(fen, textf("Deposit for %s", "%s的入金", party)), tolerance{unusual: 10, gross: never, onlyAbove: true}
	if fen >= largeDeposit {
		t.gross = 100
	}
	if fen >= 10*largeDeposit {
		t.gross, references = 10, append(references, inYuan(largeDeposit, Text{EN: "a large deposit", ZH: "大额入金"}))
	}
	f.compare(value, t, references...)
}

// cancelled compares with the sender's earlier cancellations and its emissions. An obligation or an order, not habit,
// decides the size of an offset or a compensation.
func (f *slipFinder) cancelled(what string, tonnes tx.Tonnes, kind tx.CancellationKind) {
	if float64(tonnes) < ofCancellations.negligible || kind == tx.Compensation {
		return
	}
	value := inTonnes(tonnes, textf("Cancellation of %s", "%s的注销量", what))
	if f.compare(value, ofParts, f.verified(f.sender, f.year())...) || kind == tx.NationalOffset {
		return
	}
	var largest tx.Tonnes
	for _, c := range f.cancellations(f.sender) {
		largest = max(largest, c.Tonnes)
	}
	for _, a := range f.voluntaryCancellations() {
		if a.Applicant == f.sender {
			largest = max(largest, a.Tonnes)
		}
	}
	f.compare(value, ofCancellations, inTonnes(largest, Text{EN: "the holder's largest so far", ZH: "其此前最大注销量"}))
}
