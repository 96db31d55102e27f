package state_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

var (
	simFirms       = []string{"e0", "e1", "e2", "e3", "e4", simTypedFirm}
	simBodies      = []string{"b1", "b2", "b3"}
	simCities      = map[string]string{"hubei": "wuhan", "hunan": "changsha"}
	simDelegates   = append([]string{"wuhan", "changsha"}, simBodies...)
	simYears       = []tx.Year{2024, 2025, 2026}
	simDataYears   = simYears[1:] // with an edition; the results of 2024 are typed
	simInstruments = []string{"CEA24", "CEA25", "CEA26"}
)

const (
	// simTypedFirm is never enrolled.
	simTypedFirm = "e5"
	// simSupplier is a company that no change hits. It provides the units that others lack.
	simSupplier = "supplier"
	simDays     = 12 // trading days of a history
	// Trading runs from simOpen to simClose, and all sessions have the same slot.
	simOpen, simSlot, simSlotEnd, simClose tx.Minute = 13 * 60, 13*60 + 30, 14 * 60, 15 * 60
	// simLatest is the end of the longest hours.
	simLatest tx.Minute = 16 * 60
)

// simWorld generates the steps of a run.
type simWorld struct {
	*simRun
	random *rand.Rand
	// sealing makes the choices of keepers and their bidders; nil in a history without them.
	sealing *rand.Rand
	// capping makes the choices about caps and the companies of all sectors.
	capping *rand.Rand
	// careful is set while nobody makes mistakes or prepares transactions: in the setup, and for the closing driver.
	careful bool
	nextDay tx.Day
	outside bool // an outside exchange matches today
	serial  int
}

func simPick[T any](w *simWorld, all ...T) (one T) {
	if len(all) > 0 {
		one = all[w.random.IntN(len(all))]
	}
	return one
}

func (w *simWorld) chance(percent int) bool { return !w.careful && w.random.IntN(100) < percent }

// generate plays a seed's history. Every third seed begins on version 2, and activates the later ones in turn.
// Every fourth has a wall clock, because only that knows outages. It needs a block for every ten minutes, so it does
// the business of all years within a month. Every second has keepers. Every sixth begins on version 4.
func (r *simRun) generate(seed uint64) {
	w := &simWorld{simRun: r, random: rand.New(rand.NewPCG(seed, 0)), careful: true}
	version, activation, wall := r.version, -1, seed%4 == 0
	if seed%3 == 0 && version > 2 {
		version, activation = 2, 1+w.random.IntN(simDays/2)
	}
	w.capping = rand.New(rand.NewPCG(seed, 2))
	if seed%6 == 2 && version >= simCapVersion {
		version = simCapVersion - 1
		activation = 1 + w.capping.IntN(3)
	}
	if seed%2 == 0 {
		w.sealing = rand.New(rand.NewPCG(seed, 1))
	}
	days, clock := []tx.Day{2026_01_05}, ""
	if wall {
		days[0], clock = 2027_01_04, " wall"
	}
	for i := range simDays {
		gap := 1
		if i%2 == 1 && !wall {
			gap = 146 + w.random.IntN(7)
		}
		days = append(days, simBusinessDay(days[i], gap))
	}
	w.play(simStep{command: fmt.Sprintf("found version=%d start=%d carry hours lawful%s", version, days[0], clock)})
	w.setUp(days)
	for i := range w.steps {
		w.steps[i].setup = true
	}
	w.careful = false
	crowded := -1
	if seed%4 == 1 && version >= simFinalVersion {
		crowded = 1 + w.random.IntN(simDays/2)
	}
	for i, day := range days[:simDays] {
		w.nextDay = days[i+1]
		// Version 3 lasts three days, so that the CCER book trades under it.
		activates := i == activation && version < r.version
		w.prepareExchange(day)
		w.prepareVenues(day)
		w.nameKeepers(day)
		w.withCaps(func() { w.planCaps(day) })
		if i == crowded {
			w.setParameters(day, "bidding.fund=0")
		}
		w.openDay(day, i != crowded && w.chance(25) || activates && seed%2 == 1)
		w.playHours(day, i == crowded)
		if activates && version == 3 && seed%9 != 0 { // credits and supplements are then open at the activation
			w.correctClosedYear()
			w.earnCredit()
		}
		if activates && version == simCapVersion-1 {
			w.announceAuction(2025)
		}
		if activates {
			version, activation = version+1, activation+3
			w.activate(day, version)
		} else {
			w.afterHours(day)
		}
		w.closeDay()
		w.withCaps(func() {
			w.pressOnCap()
			w.useSectors()
			w.useSectors()
		})
		if i == simDays-3 && seed%3 == 2 {
			w.correctClosedYear()
		}
		if i > 1 && w.chance(30) {
			firm := w.firm()
			w.leave(firm, w.firm(firm), w.chance(65))
		}
		if i == 1+int(seed%5) && seed%3 == 1 {
			w.mergeInRunningYear()
		}
	}
	w.dateGovernors()
}

// playHours plays a day from its opening until after the slot of its sessions.
func (w *simWorld) playHours(day tx.Day, crowded bool) {
	phase := func() {
		w.useExchange(4)
		w.act(16)
		for range 2 {
			w.govern()
			w.useOrders()
		}
	}
	if w.head.OpenDay == 0 { // both markets are late
		w.reconcileSome(50)
	}
	phase()
	w.reconcileSome(40)
	w.keep()
	w.moveClock(day, simSlot, w.chance(15))
	w.sealBids()
	phase()
	if crowded {
		w.crowd(day)
	}
	w.moveClock(day, simSlotEnd, w.chance(30))
	w.disturbWait()
	w.act(4)
	w.keep()
	for range 3 {
		w.correctCompliance()
	}
	w.correctReporting()
}

// activate lets a protocol version begin at midnight. Only an outside exchange can leave its day open until then.
func (w *simWorld) activate(day tx.Day, next uint32) {
	w.send("ministry", "version n=%d known=n1:%[1]d from=%d", next, day.Next())
	if !w.outside {
		return
	}
	if next == simFinalVersion {
		w.spoilSales()
	}
	w.moveClock(day.Next(), 1, true)
	w.act(8)
}

func simBusinessDay(from tx.Day, gap int) tx.Day {
	day := (from.Start() + tx.Instant(gap)*rule.DayLength).Day()
	for rule.Weekend(day) {
		day = day.Next()
	}
	return day
}

func (w *simWorld) setUp(days []tx.Day) {
	for _, province := range []string{"hubei", "hunan"} {
		w.send("ministry", "account id=%s role=city region=%s keys=%[1]s,%[1]s/2", simCities[province], province)
		w.send(province, "add-key key=%s/3", province)
	}
	for _, body := range simBodies {
		w.send("ministry", "account id=%s role=verifier keys=%[1]s,%[1]s/2,%[1]s/3", body)
	}
	w.send("registry", "account id=e3 role=entity region=hubei uscc=#30 sector=aluminium keys=e3")
	w.send("registry", "account id=e4 role=entity region=hunan uscc=#31 sector=aluminium keys=e4")
	w.send("registry", "account id=%s role=entity region=hunan uscc=#32 keys=%[1]s", simTypedFirm)
	w.send("registry", "account id=%s role=entity region=hubei uscc=#33 keys=%[1]s", simSupplier)
	w.send("registry with=ministry", "create-instrument instrument=CEA26 vintage=2026 price=9000 from=%d", days[1])
	w.send("exchange", "parameter name=price.reference.CEA25 value=90.00 from=%d", days[0])
	w.setParameters(days[0], "allocation.pre.power=2025-2026:50/100", "allocation.verified.2024=none", "bidding.fund=0")
	w.setParameters(days[0], "carryover.until="+days[simDays].String(), "carryover.duties.since=2026")
	for i, year := range simYears {
		w.setParameters(days[0], fmt.Sprintf("obligation.deadline.%d=%s", year, days[2+4*i]))
		w.allocate(simSupplier, year, "final", 40_000_000)
		w.release(simSupplier, simVintage(year), 40_000_000)
		w.send(simSupplier, "move of=%s t=20000000 to=trading", simVintage(year))
	}
	for _, year := range simDataYears {
		w.play(simStep{command: fmt.Sprintf("edition %d", year)})
	}
	for _, firm := range simFirms {
		w.allocate(firm, 2024, "final", 600_000)
		w.release(firm, "CEA24", 600_000)
		w.send(firm, "move of=CEA24 t=400000 to=trading")
		w.send("bank", "deposit to=%s fen=%d", firm, simPick(w, 1_000_000, 5_000_000_000, 5_000_000_000))
		w.typeResult(simFirmYear{firm, 2024}, 100_000)
	}
	w.setUpCCER()
	if refused := simFind(w.steps, func(s *simStep) bool { return s.refused }); refused.refused {
		w.script.t.Fatalf("the setup was refused: %s", refused.input)
	}
}

func (w *simWorld) act(times int) {
	for range times {
		switch n := w.random.IntN(100); {
		case n < 3:
			w.mistakeInMarket()
		case n < 32 && w.head.OpenDay != 0:
			w.trade()
		case n < 50:
			w.advance(w.emissionChores)
		case n < 57:
			w.disturbEmissions()
		case n < 63:
			w.advance(w.ccerChores)
		case n < 69:
			w.useCCER()
		case n < 74:
			w.advance(w.complianceChores)
		case n < 78:
			w.useCompliance()
		case n < 87:
			w.advance(w.accountChores)
		case n < 95:
			w.changeUnits()
		default:
			w.changeParty()
		}
	}
}

// advance takes a few steps in one open matter.
func (w *simWorld) advance(list func() simChores) {
	name := simPick(w, list()...).name
	for range 1 + w.random.IntN(6) {
		chore := simFind(list(), func(c *simChore) bool { return c.name == name })
		if chore.do == nil {
			return
		}
		if chore.do(); w.receipt.Reason != tx.Accepted {
			return
		}
	}
}

func (w *simWorld) openFirms() []string {
	return simFilter(simFirms, func(id *string) bool { return w.party(*id).ClosedHeight == 0 })
}

// firm picks an open company other than the given ones.
func (w *simWorld) firm(except ...string) string {
	return simPick(w, simFilter(w.openFirms(), func(id *string) bool { return !slices.Contains(except, *id) })...)
}

// keysOf names a party's valid keys, oldest first.
func (r *simRun) keysOf(party string) (names []string) {
	for _, k := range r.party(party).Keys {
		if k.RevokedHeight == 0 {
			names = append(names, strings.TrimPrefix(r.script.names[k.Key.String()], "key:"))
		}
	}
	return names
}

// send plays a transaction. The sender is a party and the script's flags. "$" stands for a new name.
func (w *simWorld) send(sender, format string, args ...any) bool {
	text := fmt.Sprintf(format, args...)
	return w.sendComposed(sender, func(*simRun) string { return text })
}

// sendComposed is send for operations whose figures come from the ledger.
func (w *simWorld) sendComposed(sender string, operations func(*simRun) string) bool {
	return w.play(w.newStep(sender, operations)) || w.repeatUnderHigherCap(sender, operations)
}

func (w *simWorld) newStep(sender string, operations func(*simRun) string) simStep {
	w.serial++
	words, name := strings.Fields(sender), fmt.Sprint("t", w.serial)
	party := words[0]
	return simStep{command: "block", compose: func(r *simRun) string {
		head := slices.Concat([]string{party, name}, words[1:])
		keys := strings.Join(r.keysOf(party), ",")
		if keys != party && keys != "" && !slices.Contains(institutions, party) && !strings.Contains(sender, "by=") {
			head = append(head, "by="+keys)
		}
		return strings.Join(head, " ") + ": " + strings.ReplaceAll(operations(r), "$", name)
	}}
}

// propose is send, except that one person sometimes only prepares the operation.
func (w *simWorld) propose(party, format string, args ...any) {
	if keys := w.keysOf(party); len(keys) > 1 && w.chance(20) {
		party, format = party+" by="+keys[0], "prepare ["+format+"]"
	}
	w.send(party, format, args...)
}

// setParameters sends settings of the form NAME=VALUE.
func (w *simWorld) setParameters(from tx.Day, settings ...string) {
	var operations []string
	for _, setting := range settings {
		name, value, _ := strings.Cut(setting, "=")
		operations = append(operations, fmt.Sprintf("parameter name=%s value=%s from=%d", name, value, from))
	}
	w.send("ministry", "%s", strings.Join(operations, " ; "))
}

func (w *simWorld) moveClock(day tx.Day, minute tx.Minute, outage bool) {
	at := time.UnixMilli(int64(day.At(minute))).UTC().Add(8 * time.Hour).Format("2006-01-02T15:04:05")
	switch {
	case w.head.Chain.ScriptClock:
		w.send("timekeeper", "clock day=%d minute=%d", day, minute)
	case outage:
		w.play(simStep{command: "catch-up at=" + at})
	default:
		w.play(simStep{command: "idle at=" + at})
	}
}
