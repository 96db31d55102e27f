package state_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"carbonledger/state"
	"carbonledger/tx"
)

// simCapVersion is the first protocol version with caps and ten sectors.
const simCapVersion = 5

func simCapName(year tx.Year) string { return fmt.Sprint("allocation.cap.", year) }

// setting returns today's value of a parameter of allocation, as the ministry has sent it.
func (r *simRun) setting(name string) string {
	var newest tx.SetParameter
	for _, o := range r.books.settings {
		if o.Name == name && newest.From <= o.From && o.From <= r.head.Day {
			newest = o
		}
	}
	return newest.Value
}

func (r *simRun) capOf(year tx.Year) (tonnes tx.Tonnes, capped bool) {
	value := cmp.Or(r.setting(simCapName(year)), "none")
	if value == "none" {
		return 0, false
	}
	return tx.Tonnes(whole(value)), true
}

// usedParts adds up a vintage's records. What an auction has sold comes from its trades.
func (s *simSnapshot) usedParts(year tx.Year) (allocated, auctioned tx.Tonnes) {
	code := simVintage(year)
	for _, a := range s.allocations {
		switch {
		case a.Instrument != code:
		case a.Final:
			allocated += max(0, a.FinalTonnes+a.Adjusted)
		default:
			allocated += max(0, a.PreTonnes+a.Adjusted)
		}
	}
	for _, c := range s.cuts {
		if c.Year == year {
			allocated -= c.Withheld
		}
	}
	for i := range s.sessions {
		if b := &s.sessions[i]; b.Auction && b.Instrument == code {
			auctioned += s.auctioned(b)
		}
	}
	return allocated, auctioned
}

func (s *simSnapshot) auctioned(b *tx.BiddingSession) (tonnes tx.Tonnes) {
	if !b.Concluded {
		return b.Tonnes
	}
	for i := range s.trades {
		if s.trades[i].Session == b.Session {
			tonnes += s.trades[i].Tonnes
		}
	}
	return tonnes
}

func (s *simSnapshot) used(year tx.Year) tx.Tonnes {
	allocated, auctioned := s.usedParts(year)
	return allocated + auctioned
}

// simCounter is what the ledger says of a vintage.
type simCounter struct {
	tx.VintageCap
	// net is the year's allocated_net, if hasNet.
	net    tx.Tonnes
	hasNet bool
}

// observeCounters finds none while the ledger does not count. The year's sum reads all allocations, so it is asked
// only if they may have changed.
func (r *simRun) observeCounters(v *state.View, allocationsChanged bool) {
	r.counters = nil
	for _, year := range simYears {
		standing := simMust(v.VintageCap(year))
		if standing == nil {
			return
		}
		c := simCounter{VintageCap: *standing}
		if allocationsChanged {
			sum, found, err := v.YearObligation(year)
			r.script.must(err)
			c.net = sum.AllocatedNet
			c.hasNet = found
		}
		r.counters = append(r.counters, c)
	}
}

// checkCap: the counters equal the records, no block raises a vintage to above its cap, and the cap refuses nothing
// else.
func (r *simRun) checkCap() {
	if r.blockVersion < simCapVersion {
		return
	}
	if r.counters == nil && len(r.events) > 0 {
		r.failf("the ledger has no count of what the vintages have used")
	}
	for _, c := range r.counters {
		want := tx.VintageCap{Vintage: c.Vintage}
		want.AllocatedNet, want.Auctioned = r.usedParts(c.Vintage)
		want.Used = want.AllocatedNet + want.Auctioned
		want.Cap, want.Capped = r.capOf(c.Vintage)
		want.Left = max(0, want.Cap-want.Used)
		if c.VintageCap != want {
			r.failf("the counter is %v, and the records give %v", &c.VintageCap, &want)
		}
		if c.hasNet && c.net != want.AllocatedNet {
			r.failf("allocated_net of %d is %d t, and the records give %d t", c.Vintage, c.net, want.AllocatedNet)
		}
		if before := r.previous.used(c.Vintage); want.Capped && want.Used > max(before, want.Cap) {
			r.failf("vintage %d rose from %d t to %d t, above its cap of %d t", c.Vintage, before, want.Used, want.Cap)
		}
	}
	if r.refusedByCap() {
		r.checkCapRefusal()
	}
	r.checkRepetition()
	r.checkReportingSectors()
}

func (r *simRun) refusedByCap() bool {
	return r.refused != nil && r.receipt.Reason == tx.OverVintageCap
}

// refusedVintage is the one that the newest receipt names.
func (r *simRun) refusedVintage() tx.Year {
	return tx.Year(whole(strings.TrimPrefix(r.receipt.Subject, "vintage ")))
}

func (r *simRun) checkCapRefusal() {
	year := r.refusedVintage()
	total, capped := r.capOf(year)
	used := r.used(year)
	rise := r.mostRise(r.refused, year)
	switch name := r.refused.Name(); {
	case !capped || rise <= 0 || used+rise <= total:
		r.failf(name+" was refused, although it adds %d t to %d t under a cap of %d t", rise, used, total)
	case r.receipt.Have != int64(max(0, total-used)) || r.receipt.Want > int64(rise):
		r.failf(name+" adds %d t to %d t under a cap of %d t, but gets %v", rise, used, total, r.receipt.Rejection())
	}
}

// mostRise returns what an operation would add to a vintage. It is exact except after mergers, where the allocations
// of a company's origins can offset its own.
func (r *simRun) mostRise(op *tx.Operation, year tx.Year) (rise tx.Tonnes) {
	change := func(firm string, gross tx.Tonnes, percent uint32) {
		y := r.books.year(firm, year)
		before := y.allocated + y.adjusted
		if r.party(firm).Successor != "" || len(r.origins(firm)) > 0 {
			rise += max(0, min(0, gross)-min(0, before))
		}
		rise += simAfterCut(gross, percent) - simAfterCut(before, y.cut.Percent)
	}
	switch op.Name() {
	case "AnnounceAuction":
		return op.GetAnnounceAuction().Tonnes
	case "AmendAuction":
		return op.GetAmendAuction().Tonnes - r.session(op.GetAmendAuction().Session).Tonnes
	case "RescheduleAuction":
		return r.session(op.GetRescheduleAuction().Session).Tonnes
	case "IssueAllowances":
		o := op.GetIssueAllowances()
		firm := cmp.Or(o.Beneficiary, o.To)
		y := r.books.year(firm, year)
		gross := o.Tonnes + y.adjusted
		if o.Stage == tx.Adjustment {
			gross += y.allocated
		}
		change(firm, gross, y.cut.Percent)
	case "IssueTable":
		table := r.table(op.GetIssueTable())
		for _, row := range table.Rows {
			y := r.books.year(row.Entry.Entity, year)
			gross := row.Approved
			if table.Stage != tx.Adjustment {
				gross += y.adjusted
			}
			change(row.Entry.Entity, gross, y.cut.Percent)
		}
	case "CutAllocation":
		o := op.GetCutAllocation()
		y := r.books.year(o.Entity, year)
		change(o.Entity, y.allocated+y.adjusted, o.Percent)
	case "CloseEnforcement":
		o := op.GetCloseEnforcement()
		y := r.books.year(o.Entity, year)
		change(o.Entity, y.allocated+y.adjusted, 0)
	}
	return rise
}

func simAfterCut(gross tx.Tonnes, percent uint32) tx.Tonnes {
	return max(0, gross) - max(0, gross)*tx.Tonnes(percent)/100
}

// origins lists the accounts that have merged into a party, directly or not.
func (s *simSnapshot) origins(id string) (all []string) {
	for i := range s.parties {
		if p := &s.parties[i]; p.Successor == id {
			all = slices.Concat(all, []string{p.Id}, s.origins(p.Id))
		}
	}
	return all
}

// checkRepetition checks that an operation that the cap refused is accepted once the cap is raised, and then uses the
// amount that the refusal named.
func (r *simRun) checkRepetition() {
	n := len(r.steps)
	if n < 3 || !r.steps[n-1].repeats || !r.steps[n-3].refused || r.steps[n-2].refused {
		return
	}
	if !strings.Contains(r.steps[n-2].input, "allocation.cap.") { // shrinking has removed the step
		return
	}
	if r.refused != nil {
		r.failf("after the cap was raised, "+r.refused.Name()+" gets %v", r.receipt.Rejection())
	}
	exhausted := func(c simCounter) bool {
		return c.Capped && c.Used == c.Cap && c.Used > r.previous.used(c.Vintage)
	}
	if !slices.ContainsFunc(r.counters, exhausted) {
		r.failf("the cap was raised by what its refusal named, but the counters are %v", r.counters)
	}
}

// repeatUnderHigherCap follows a refusal by the cap. The rules of an open day stand, so there the refusal does too.
func (w *simWorld) repeatUnderHigherCap(sender string, operations func(*simRun) string) bool {
	if !w.refusedByCap() || w.head.OpenDay != 0 || w.busy {
		return false
	}
	year := w.refusedVintage()
	w.setCap(w.head.Day, year, fmt.Sprint(w.used(year)+tx.Tonnes(w.receipt.Want)))
	step := w.newStep(sender, operations)
	step.repeats = true
	return w.play(step)
}

func (w *simWorld) setCap(from tx.Day, year tx.Year, value string) {
	w.setParameters(from, simCapName(year)+"="+value)
}

// withCaps plays steps of version 5. They have their own random numbers, so that earlier versions keep their histories.
func (w *simWorld) withCaps(play func()) {
	if w.version < simCapVersion {
		return
	}
	others := w.random
	w.random = w.capping
	play()
	w.random = others
}

// planCaps sets, lowers, raises and removes the caps of a coming day.
func (w *simWorld) planCaps(day tx.Day) {
	for _, year := range simYears {
		switch _, capped := w.capOf(year); {
		case w.head.ProtocolVersion < simCapVersion:
		case w.chance(35):
			room := simPick[tx.Tonnes](w, -100_000, 0, 30_000, 199_999, 200_000, 500_000)
			w.setCap(day, year, fmt.Sprint(w.used(year)+room))
		case capped && w.chance(75):
			w.setCap(day, year, "none")
		}
	}
}

// pressOnCap tries, between two trading days, one of the rarer operations that raise a vintage which has no room.
func (w *simWorld) pressOnCap() {
	if w.head.ProtocolVersion < simCapVersion {
		return
	}
	exhaust := func(year tx.Year) {
		w.setCap(w.head.Day, year, fmt.Sprint(w.used(year)-simPick[tx.Tonnes](w, 0, 0, 1000)))
	}
	missed := simPick(w, simFilter(w.sessions, func(s *tx.BiddingSession) bool {
		return s.Auction && s.State == tx.SessionNotHeld && w.nextDay <= simBusinessDay(s.Day, 10)
	})...)
	if missed.Auction {
		exhaust(simYearOf(missed.Instrument))
		w.send("ministry with=registry", "reschedule-auction session=%s %s doc=$", missed.Session, simSlotOn(w.nextDay))
	}
	k := simFirmYear{w.firm(), simPick(w, simYears...)}
	switch w.random.IntN(4) {
	case 0:
		session := w.announceAuction(k.year)
		exhaust(k.year)
		for _, tonnes := range []tx.Tonnes{150_000, 250_000} {
			w.send("ministry with=registry", "amend-auction session=%s t=%d doc=$ reason=slip", session, tonnes)
		}
		if w.chance(40) {
			w.send("ministry with=registry", "cancel-auction session=%s doc=$ reason=slip", session)
		}
	case 1:
		w.cutAndLift(simFirmYear{k.firm, 2024}, exhaust)
	case 2:
		exhaust(2024)
		w.allocate(k.firm, 2024, "adjustment", -500)
		w.allocate(k.firm, 2024, "adjustment", 2000)
	default:
		exhaust(k.year)
		w.announceAuction(k.year)
	}
}

// announceAuction returns the name of an auction on the next trading day.
func (w *simWorld) announceAuction(year tx.Year) string {
	w.setParameters(w.nextDay, "engine.day=ledger", "engine.bidding=ledger")
	w.send("ministry with=registry", "announce-auction session=$ of=%s t=200000 reserve=8800 %s doc=$",
		simVintage(year), simSlotOn(w.nextDay))
	return w.receipt.Reference
}

// cutAndLift cuts an allocation, lets others use the room, and then lowers the cut or revokes its decision.
func (w *simWorld) cutAndLift(k simFirmYear, exhaust func(tx.Year)) {
	const cut = "cut-allocation %s percent=%d decision=%s doc=$ reason=refused"
	province := w.province(k.firm)
	if !w.send(province, "record-enforcement of=%s year=2023 offence=false-data fine=1 due=20300101 doc=$", k.firm) {
		return
	}
	decision := w.receipt.Reference
	if !w.send(province, cut, k, 60, decision) {
		return
	}
	exhaust(k.year)
	if w.chance(60) {
		w.send(province, cut, k, simPick(w, 0, 50), decision)
	}
	w.send(province, "close-enforcement of=%s decision=%s day=%d revoked doc=$", k.firm, decision, w.head.Day)
}

// removeCaps lets the closing driver issue what is left to issue.
func (w *simWorld) removeCaps() {
	for _, year := range simYears {
		if _, capped := w.capOf(year); capped {
			w.setCap(w.head.Day.Next(), year, "none")
		}
	}
}

// noteCaps is noteCoverage for caps.
func (r *simRun) noteCaps(note func(string, bool)) {
	for _, name := range strings.Fields(simRaising) {
		note(name+" "+tx.OverVintageCap.String(), false) // eventsOf counts refusals
		accepted := len(r.events) > 0 && r.events[0].Name() == name
		if name != "IssueTable" { // tables are issued during the day
			note(name+" under a raised cap", accepted && r.steps[len(r.steps)-1].repeats)
		}
	}
	open := func(s tx.BiddingSession) bool { return s.Auction && !s.Concluded }
	activated := r.blockVersion < simCapVersion && r.head.ProtocolVersion >= simCapVersion
	note("activation with an open auction", activated && slices.ContainsFunc(r.sessions, open))
	for i, c := range r.counters {
		if i >= len(r.previous.counters) {
			break
		}
		before := r.previous.counters[i]
		over := before.Capped && before.Used > before.Cap
		note("cap set", c.Capped && !before.Capped)
		note("cap raised", c.Capped && before.Capped && c.Cap > before.Cap)
		note("cap removed", !c.Capped && before.Capped)
		note("cap lowered below what is used", c.Capped && c.Cap < min(before.Cap, c.Used))
		note("vintage lowered above its cap", over && c.Used < before.Used && c.Used > c.Cap)
		note("vintage raised below its cap", c.Capped && c.Used > before.Used && c.Left > 0)
		for _, e := range r.events {
			note("merger under an exhausted cap", c.Capped && c.Left == 0 && e.GetMergeAccounts() != nil)
		}
	}
}

// simRaising are the operations that can raise what is used of a vintage.
const simRaising = "IssueAllowances IssueTable CutAllocation CloseEnforcement AnnounceAuction AmendAuction RescheduleAuction"
