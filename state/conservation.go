package state

import (
	"fmt"
	"iter"
	"strings"

	"carbonledger/state/book"
	"carbonledger/state/compliance"
	"carbonledger/state/internal/vintagecap"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Conservation sums all accounts at the view's height, and lists in Breaks any violation of these equations:
//
//   - for each instrument: brought forward + issued = held + clawed back + surrendered + cancelled + carried over;
//   - for CCER: registered = held + submitted + cancelled;
//   - for money: brought forward + deposited = held + withdrawn;
//   - the tonnes that obligations count as surrendered = the tonnes that were surrendered from holdings.
func (v *View) Conservation() (tx.Conservation, error) {
	c := tx.Conservation{Height: v.at.height}
	broken := func(format string, args ...any) { c.Breaks = append(c.Breaks, fmt.Sprintf(format, args...)) }
	sums := map[string]*book.Holding{}
	var err error
	for key, value := range v.unfiltered().each([]byte{book.RangeHolding}, &err) {
		party, code := rule.CutKey(string(key))
		if sums[code] == nil {
			sums[code] = new(book.Holding)
		}
		h := book.DecodeHolding(value)
		for i, n := range h.Of {
			if n < 0 {
				broken("%s has %d t of %s in sub-balance %d", party, n, code, i)
			}
			sums[code].Of[i] += n
		}
	}
	var surrendered tx.Tonnes
	for _, i := range v.at.chain.Instruments {
		b, getErr := v.get(rule.KeyOf1(nil, book.RangeSupply, i.Code))
		if getErr != nil {
			return c, getErr
		}
		s, h := book.DecodeSupply(b), book.Holding{}
		if sums[i.Code] != nil {
			h = *sums[i.Code]
		}
		c.Instruments = append(c.Instruments, tx.Supply{
			Instrument: i.Code, BroughtForward: tx.Tonnes(s.BroughtForward), Issued: tx.Tonnes(s.Issued), Held: h.All(),
			ClawedBack: tx.Tonnes(s.ClawedBack), Surrendered: tx.Tonnes(s.Surrendered), Cancelled: tx.Tonnes(s.Cancelled), CarriedOver: tx.Tonnes(s.CarriedOver),
			RegistryAvailable: h.Of[book.RegistryAvailable], TradingAvailable: h.Of[book.TradingAvailable], Locked: h.Of[book.Locked],
			Pending: h.Of[book.Pending], Pledged: h.Of[book.Pledged], Frozen: h.Of[book.Frozen],
		})
		if came, there := s.BroughtForward+s.Issued, int64(h.All())+s.ClawedBack+s.Surrendered+s.Cancelled+s.CarriedOver; came != there {
			broken("%s: %d t came, %d t are held or went", i.Code, came, there)
		}
		if s.Tradable != int64(h.Of[book.TradingAvailable]) {
			broken("%s: %d t stand in trading holdings, the ledger counts %d t", i.Code, h.Of[book.TradingAvailable], s.Tradable)
		}
		surrendered += tx.Tonnes(s.Surrendered)
	}
	if complianceErr := v.conserveCompliance(surrendered, broken); complianceErr != nil {
		return c, complianceErr
	}
	offsets, applicationErr := v.conserveApplications(sums, broken)
	if applicationErr != nil {
		return c, applicationErr
	}
	if encumberedErr := v.conserveEncumbered(broken); encumberedErr != nil {
		return c, encumberedErr
	}
	if regionErr := v.conserveRegions(broken); regionErr != nil {
		return c, regionErr
	}
	if capErr := v.conserveCaps(&c, broken); capErr != nil {
		return c, capErr
	}
	if ccerErr := v.conserveCCER(&c, offsets, broken); ccerErr != nil {
		return c, ccerErr
	}
	if moneyErr := v.conserveMoney(&c); moneyErr != nil {
		return c, moneyErr
	}
	return c, err
}

// conserveCompliance checks that the tonnes surrendered from holdings equal the totals in the obligations and by
// vintage, and that the offsets equal the booked CCER cancellations. It calls broken for each mismatch. Surrenders and
// offsets from the opening position are excluded, because they left no holding on this ledger.
func (v *View) conserveCompliance(surrendered tx.Tonnes, broken func(string, ...any)) (err error) {
	var counted, offset, byVintage, booked, submitted, waiting, before tx.Tonnes
	for _, value := range v.unfiltered().each([]byte{rule.RangeOf[tx.Obligation]()}, &err) {
		var o tx.Obligation
		rule.Decode(value, &o)
		counted, offset, submitted, before = counted+o.Surrendered-o.SurrenderedBefore, offset+o.Offset-o.OffsetBefore, submitted+o.Submitted, before+o.SurrenderedBefore
	}
	for _, value := range v.unfiltered().each([]byte{rule.RangeOf[tx.ObligationDetail]()}, &err) {
		var d tx.ObligationDetail
		rule.Decode(value, &d)
		counted, offset = counted-d.Credited-d.Returned+d.SurrenderedToCredit, offset+d.OffsetToCredit
	}
	for _, value := range v.unfiltered().each([]byte{compliance.RangeYear}, &err) {
		y := compliance.DecodeYearFacts(value)
		byVintage, waiting = byVintage+tx.Tonnes(y.OwnVintage+y.Older), waiting+tx.Tonnes(y.Submitted)
	}
	for _, value := range v.unfiltered().each([]byte{rule.RangeOf[tx.Cancellation]()}, &err) {
		var k tx.Cancellation
		if rule.Decode(value, &k); k.Booked != 0 {
			booked += k.Tonnes
		}
	}
	if byVintage -= before; surrendered != counted || surrendered != byVintage {
		broken("%d t left the holdings as surrendered, the obligations count %d t, the vintages %d t", surrendered, counted, byVintage)
	}
	if offset != booked {
		broken("the obligations count %d t of offsets, the CCER cancellations booked come to %d t", offset, booked)
	}
	if submitted != waiting {
		broken("the obligations count %d t in applications, the years %d t", submitted, waiting)
	}
	return err
}

// conserveApplications checks that the pending tonnes in holdings equal the tonnes of undecided applications. sums has
// the total holding of each instrument. It returns the undecided offset applications.
func (v *View) conserveApplications(sums map[string]*book.Holding, broken func(string, ...any),
) (offsets []tx.Application, err error) {
	open := map[string]tx.Tonnes{}
	var surrenders, submitted tx.Tonnes
	var a tx.Application // one message for all records saves an allocation for each
	for _, value := range v.unfiltered().each([]byte{rule.RangeOf[tx.Application]()}, &err) {
		a.Reset()
		if rule.Decode(value, &a); a.State != tx.ApplicationSubmitted {
			continue
		}
		open[a.Instrument] += a.Tonnes // an offset names no instrument
		if a.Kind == tx.OffsetApplication {
			offsets = append(offsets, a)
		}
		if a.Kind == tx.SurrenderApplication || a.Kind == tx.OnBehalfApplication || a.Kind == tx.OffsetApplication {
			surrenders += a.Tonnes
		}
	}
	for _, value := range v.unfiltered().each([]byte{compliance.RangeYear}, &err) {
		submitted += tx.Tonnes(compliance.DecodeYearFacts(value).Submitted)
	}
	for _, i := range v.at.chain.Instruments {
		if h := sums[i.Code]; h != nil && h.Of[book.Pending] != open[i.Code] {
			broken("%s: %d t are pending, undecided applications come to %d t", i.Code, h.Of[book.Pending], open[i.Code])
		}
	}
	if surrenders != submitted {
		broken("undecided surrenders come to %d t, the years count %d t", surrenders, submitted)
	}
	return offsets, err
}

// conserveEncumbered checks that each holder's pledged and frozen tonnes equal the sums of its open pledges and
// freezes.
func (v *View) conserveEncumbered(broken func(string, ...any)) (err error) {
	type claims struct{ pledged, frozen tx.Tonnes }
	open := map[string]claims{}
	for _, value := range v.unfiltered().each([]byte{rule.RangeOf[tx.PledgeRecord]()}, &err) {
		var r tx.PledgeRecord
		if rule.Decode(value, &r); !r.Released {
			c := open[r.Pledgor+"\x00"+r.Instrument]
			c.pledged += r.Tonnes
			open[r.Pledgor+"\x00"+r.Instrument] = c
		}
	}
	for _, value := range v.unfiltered().each([]byte{rule.RangeOf[tx.FreezeRecord]()}, &err) {
		var r tx.FreezeRecord
		rule.Decode(value, &r)
		c := open[r.Party+"\x00"+r.Instrument]
		c.frozen += r.Tonnes
		open[r.Party+"\x00"+r.Instrument] = c
	}
	compare := func(key []byte, h book.Holding) {
		c := open[string(key)]
		if h.Of[book.Pledged] != c.pledged || h.Of[book.Frozen] != c.frozen {
			party, code := rule.CutKey(string(key))
			broken("%s has %d t of %s pledged and %d t frozen, its open pledges and freezes come to %d t and %d t", party, h.Of[book.Pledged], code, h.Of[book.Frozen], c.pledged, c.frozen)
		}
	}
	for key, value := range v.unfiltered().each([]byte{book.RangeHolding}, &err) {
		compare(key, book.DecodeHolding(value))
	}
	for key, value := range v.unfiltered().each([]byte{book.RangeEncumbrance}, &err) {
		owned, getErr := v.get(rule.KeyOf1(nil, book.RangeReductionHeld, string(key)))
		if getErr != nil {
			return getErr
		}
		h := book.DecodeBatchHolding(tx.Tonnes(rule.Number(owned)), value)
		if compare(key, h); h.Of[book.RegistryAvailable] < 0 {
			party, batch := rule.CutKey(string(key))
			broken("%s has encumbered %d t more of %s than it holds", party, -h.Of[book.RegistryAvailable], batch)
		}
	}
	return err
}

// conserveRegions checks that each province's account has at least the allowances that it holds for its companies.
func (v *View) conserveRegions(broken func(string, ...any)) (err error) {
	type place struct{ region, instrument string }
	var all []place
	sums := map[place]tx.Tonnes{}
	for _, value := range v.unfiltered().each([]byte{rule.RangeOf[tx.Allocation]()}, &err) {
		var a tx.Allocation
		if rule.Decode(value, &a); a.AtRegion == 0 {
			continue
		}
		e, _, partyErr := v.Party(a.Entity)
		if partyErr != nil {
			return partyErr
		}
		of := place{e.Region, a.Instrument}
		if sums[of] == 0 {
			all = append(all, of)
		}
		sums[of] += a.AtRegion
	}
	for _, of := range all {
		b, getErr := v.get(rule.KeyOf2(nil, book.RangeHolding, of.region, of.instrument))
		if getErr != nil {
			return getErr
		}
		if h := book.DecodeHolding(b); h.Of[book.RegistryAvailable] < sums[of] {
			broken("%s has %d t of %s, and holds %d t for entities", of.region, h.Of[book.RegistryAvailable], of.instrument, sums[of])
		}
	}
	return err
}

// conserveCaps sets the cap of each vintage in c, and checks the cap's counters of used tonnes against the records.
func (v *View) conserveCaps(c *tx.Conservation, broken func(string, ...any)) (err error) {
	defer rule.Recover(&err)
	x := v.rules()
	for n, i := range v.at.chain.Instruments {
		c.Instruments[n].Cap = vintagecap.Of(x, i.Vintage)
	}
	scan := func(prefix []byte) iter.Seq2[[]byte, []byte] { return v.unfiltered().each(prefix, &err) }
	vintagecap.Compare(x, scan, broken)
	return err
}

// conserveCCER checks that registered CCER = held + in offset applications + cancelled, in total and for each batch. It
// sets c.Reductions.
func (v *View) conserveCCER(c *tx.Conservation, offsets []tx.Application, broken func(string, ...any)) error {
	b, err := v.get([]byte{book.RangeReductionSupply})
	if err != nil {
		return err
	}
	s := book.DecodeReductionSupply(b)
	r := tx.ReductionSupply{
		Registered: tx.Tonnes(s.Registered), Cancelled: tx.Tonnes(s.Cancelled), NationalOffset: tx.Tonnes(s.National),
	}
	held := map[string]tx.Tonnes{}
	for key, value := range v.unfiltered().each([]byte{book.RangeReductionHeld}, &err) {
		party, batch := rule.CutKey(string(key))
		n := tx.Tonnes(rule.Number(value))
		if n < 0 {
			broken("%s holds %d t of the batch %s", party, n, batch)
		}
		held[batch], r.Held = held[batch]+n, r.Held+n
	}
	for _, a := range offsets {
		held[a.Batch], r.Submitted = held[a.Batch]+a.Tonnes, r.Submitted+a.Tonnes
	}
	for key, value := range v.unfiltered().each([]byte{rule.RangeOf[tx.Reduction]()}, &err) {
		var batch tx.Reduction
		if rule.Decode(value, &batch); batch.Tonnes != held[string(key)]+batch.Cancelled {
			broken("batch %s: %d t registered, %d t are held or cancelled", key, batch.Tonnes, held[string(key)]+batch.Cancelled)
		}
	}
	if r.Registered != r.Held+r.Submitted+r.Cancelled {
		broken("CCER: %d t registered, %d t held, %d t in applications, %d t cancelled", r.Registered, r.Held, r.Submitted, r.Cancelled)
	}
	c.Reductions = r
	return err
}

func (v *View) conserveMoney(c *tx.Conservation) error {
	b, err := v.get([]byte{book.RangeMoneySupply})
	if err != nil {
		return err
	}
	s := book.DecodeMoneySupply(b)
	c.Money = tx.MoneySupply{BroughtForward: tx.Fen(s.BroughtForward), Deposited: tx.Fen(s.Deposited), Withdrawn: tx.Fen(s.Withdrawn)}
	for key, value := range v.unfiltered().each([]byte{book.RangeMoney}, &err) {
		var m book.Money
		m.Read(value)
		if m.Balance < 0 || m.Locked < 0 || m.Proceeds < 0 {
			c.Breaks = append(c.Breaks, fmt.Sprintf("%s has %d, %d and %d fen", key, m.Balance, m.Locked, m.Proceeds))
		}
		c.Money.Held += m.Balance
	}
	if came, there := s.BroughtForward+s.Deposited, int64(c.Money.Held)+s.Withdrawn; came != there {
		c.Breaks = append(c.Breaks, fmt.Sprintf("money: %d fen came, %d fen are held or withdrawn", came, there))
	}
	return err
}

// mustConserve panics if Conservation finds a violation. It implements Options.CheckConservation, for tests.
func (l *Ledger) mustConserve() error {
	v, err := l.View()
	if err != nil {
		return err
	}
	defer v.Close()
	c, err := v.Conservation()
	if err == nil && len(c.Breaks) > 0 {
		panic(fmt.Sprintf("state: block %d breaks the books: %s", c.Height, strings.Join(c.Breaks, "; ")))
	}
	return err
}
