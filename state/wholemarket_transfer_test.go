package state_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// simTransferVersion is the first protocol version in which facilities change hands, and pre-allocations are settled.
const simTransferVersion = 4

// simFacility is what a twin world needs to repeat a facility's year.
type simFacility struct {
	declarer string
	excess   map[uint32]string // the script's argument for each month
}

// sector is that of all the company's facilities: the histories do not mix sectors.
func (y *simYear) sector() tx.Sector {
	for _, s := range y.facilities {
		return s
	}
	return tx.SectorUnspecified
}

func (y *simYear) unsettled() bool { return y.pre && !y.final && y.allocated+y.adjusted > 0 }

// sellFacility passes a random facility to another company.
func (w *simWorld) sellFacility() {
	e := simPick(w, w.enrolments...)
	if ids := slices.Sorted(maps.Keys(w.books.year(e.Entity, e.Year).facilities)); len(ids) > 0 {
		w.passFacility(simKeyOf(&e), simPick(w, ids...), w.firm(e.Entity, simTypedFirm))
	}
}

// mergeInRunningYear merges a company that has begun its years into one of the same sector, which chance seldom does.
func (w *simWorld) mergeInRunningYear() {
	firm := w.firm(simTypedFirm)
	heir := simPick(w, simFilter(w.openFirms(), func(id *string) bool {
		return *id != firm && *id != simTypedFirm && w.party(*id).Sector == w.party(firm).Sector
	})...)
	if heir == "" || w.head.ProtocolVersion < simTransferVersion {
		return
	}
	for _, year := range simDataYears {
		k := simFirmYear{firm, year}
		for _, step := range []string{"", "facilities", "plan", "evidence"} {
			if w.status(k).Next == step {
				w.emissionStep(k, step)
			}
		}
		w.drawTable(k, "pre")
	}
	w.leave(firm, heir, true)
}

// passRunningYears prepares a merger.
func (w *simWorld) passRunningYears(firm, heir string) {
	for _, year := range simDataYears {
		if y := w.books.year(firm, year); !y.reported && heir != simTypedFirm {
			for _, id := range slices.Sorted(maps.Keys(y.facilities)) {
				w.passFacility(simFirmYear{firm, year}, id, heir)
			}
		}
	}
}

func (w *simWorld) passFacility(seller simFirmYear, id, to string) {
	buyer := simFirmYear{to, seller.year}
	from, into := w.books.year(seller.firm, seller.year), w.books.year(to, seller.year)
	if w.head.ProtocolVersion < simTransferVersion || len(into.facilities) > 0 && into.sector() != from.sector() {
		return
	}
	if !into.enrolled {
		w.emissionStep(buyer, "")
	}
	if w.chance(90) {
		w.emissionStep(seller, "findings")
	}
	for _, k := range []simFirmYear{seller, buyer} {
		if w.books.year(k.firm, k.year).reported && w.chance(90) {
			w.send("ministry", "raise-finding %s text=sale", k)
		}
	}
	province := w.province(seller.firm)
	var keys []string
	for _, party := range slices.Compact([]string{to, simPick(w, w.successor(seller.firm), "registry"), w.province(to)}) {
		if party != province {
			keys = append(keys, w.keysOf(party)...)
		}
	}
	w.send(province+" beside="+strings.Join(keys, ","),
		"transfer-facility from=%s to=%s year=%d facility=%s new-id=$ doc=$", seller.firm, to, seller.year, id)
}

// settlementChores take back the pre-allocations that no table will settle.
func (w *simWorld) settlementChores() (all simChores) {
	for _, year := range simDataYears {
		for _, firm := range slices.Concat(simFirms, w.sectorFirms()) {
			y, open := w.books.year(firm, year), w.party(w.successor(firm)).ClosedHeight == 0
			if y.unsettled() && !y.enrolled && open && w.head.ProtocolVersion >= simTransferVersion {
				all.add(firm, fmt.Sprintf("pre-allocation for %d", year), func() {
					w.send("registry with="+w.province(firm),
						"issue to=%s of=%s t=0 stage=final doc=$ reason=unreported", firm, simVintage(year))
				})
			}
		}
	}
	return all
}

// enterTransfer books transfers, and the enrolments that a merger ends.
func (r *simRun) enterTransfer(e simEvent) {
	if o := e.GetTransferFacility(); o != nil {
		from, to := r.books.year(o.From, o.Year), r.books.year(o.To, o.Year)
		to.facilities[o.NewId], to.started[o.NewId] = from.facilities[o.Facility], from.started[o.Facility]
		to.plants[o.NewId], to.outdated = from.plants[o.Facility], "a bought facility"
		for m, tonnes := range from.months {
			if m.facility == o.Facility {
				to.months[simMonth{o.NewId, m.month}] = tonnes
				r.reached["transferred month"]++
			}
		}
		from.remove(o.Facility)
		from.traded, to.traded = true, true
	}
	if o := e.GetMergeAccounts(); o != nil {
		for _, year := range simDataYears {
			if y := r.books.year(o.From, year); y.enrolled && !y.reported {
				y.enrolled = false
				r.reached["merger in a running year"]++
			}
		}
	}
}

// enterStage books a stage of an allocation. A successor's final one settles for the origins that have no result.
func (r *simRun) enterStage(k simFirmYear, stage tx.Stage) {
	y := r.books.year(k.firm, k.year)
	y.pre, y.final = y.pre || stage == tx.PreAllocation, y.final || stage == tx.FinalAllocation
	if !y.final || r.blockVersion < simTransferVersion {
		return
	}
	for _, firm := range simFirms {
		origin := r.books.year(firm, k.year)
		ended := origin.listed && !origin.enrolled && !origin.hasResult
		for heir := r.party(firm).Successor; heir != ""; heir = r.party(heir).Successor {
			if heir == k.firm && origin.unsettled() && ended {
				origin.settle()
			}
		}
	}
}

func (y *simYear) settle() { y.allocated, y.adjusted, y.final = 0, 0, true }

// checkPreAllocationsSettled: no year closes while a pre-allocation has no final allocation, and no merger drops a facility.
func (r *simRun) checkPreAllocationsSettled() {
	for _, e := range r.events {
		for k, y := range r.books.years {
			if e.GetCloseYear().GetYear() == k.year && y.unsettled() && r.party(r.successor(k.firm)).ClosedHeight == 0 {
				r.failf("%d closed with the pre-allocation of %s", k.year, k.firm)
			}
			wasEnrolled := slices.ContainsFunc(r.previous.enrolments, func(e tx.Enrolment) bool {
				return simKeyOf(&e) == k && !e.Ended
			})
			if e.GetMergeAccounts().GetFrom() == k.firm && wasEnrolled && !y.enrolled && len(y.facilities) > 0 {
				r.failf("%s merged, and nobody reports its facilities for %d", k.firm, k.year)
			}
		}
	}
}

// compareWithTwin repeats the years of the companies that bought, sold or merged, in a world where each facility stays
// with the company that declared it. The benchmarks and balance points are the same, and so must the allocations be.
func (r *simRun) compareWithTwin(t *testing.T) {
	var touched []simFirmYear
	for _, e := range r.enrolments {
		y, holder := r.books.year(e.Entity, e.Year), r.successor(e.Entity)
		// The allocation of a closed account does not follow later benchmarks.
		if y.enrolled && (y.traded || holder != e.Entity) && r.party(holder).ClosedHeight == 0 {
			touched = append(touched, simKeyOf(&e))
		}
	}
	if r.only != "" || len(touched) == 0 {
		return
	}
	r.checking = "twin"
	twin := runSimulation(t, simOptions{version: r.version, only: "sums"}, func(twin *simRun) {
		w := &simWorld{simRun: twin, random: rand.New(rand.NewPCG(0, 0)), careful: true}
		w.setUpTwin(r)
		for _, k := range touched {
			y, kept := r.books.year(k.firm, k.year), tx.Tonnes(0)
			for _, declarer := range simFirms {
				kept += w.repeatYear(k, y, declarer)
			}
			if got := y.allocated + y.adjusted; got != kept {
				r.failf("%s is allocated %d t for %d, and its facilities %d t in the twin world", k.firm, got, k.year, kept)
			}
			r.reached["comparison with a twin"]++
		}
	})
	if twin.failure != nil {
		panic(twin.failure)
	}
}

func (w *simWorld) setUpTwin(of *simRun) {
	w.play(simStep{command: fmt.Sprintf("found version=%d start=20270104 carry", of.version)})
	w.send("registry with=ministry", "create-instrument instrument=CEA26 vintage=2026 price=9000 from=20270105")
	w.send("ministry", "account id=b3 role=verifier keys=b3,b3/2,b3/3")
	for _, year := range simDataYears {
		w.play(simStep{command: fmt.Sprintf("edition %d", year), input: of.books.editions[year]})
	}
	for _, p := range of.points {
		w.send("ministry", "fix-balance year=%d sector=aluminium given point=%s doc=$", p.Year, p.Point)
	}
}

// repeatYear lets a new company report those of a year's facilities that one company declared, and returns its allocation.
func (w *simWorld) repeatYear(of simFirmYear, y *simYear, declarer string) tx.Tonnes {
	ids := simFilter(slices.Sorted(maps.Keys(y.facilities)), func(id *string) bool { return y.plants[*id].declarer == declarer })
	if len(ids) == 0 {
		return 0
	}
	k, sector := simFirmYear{fmt.Sprint("twin", len(w.parties)), of.year}, edition.SectorName(y.sector())
	w.send("registry", "account id=%s role=entity region=hubei uscc=#%d sector=%s keys=%[1]s", k.firm, 100+len(w.parties), sector)
	w.send("hubei", "set-enrolment %s doc=$ ; commission-body %[1]s body=b3 doc=$", k)
	for _, id := range ids {
		w.file(k, "set-facility facility=%s sector=%s set=started:%d-%d-01", id, sector, k.year, y.started[id])
	}
	w.emissionStep(k, "plan")
	for _, id := range ids {
		for month := y.started[id]; month <= 12; month++ {
			w.file(k, "file-evidence facility=%s month=%d sector=%s %s", id, month, sector, y.plants[id].excess[month])
		}
	}
	for i := 0; i < 10 && !allocated(w.status(k).Next); i++ {
		w.emissionStep(k, w.status(k).Next)
	}
	return w.books.year(k.firm, k.year).allocated
}

func TestTwinCatchesOneTonne(t *testing.T) {
	longtest.Slow(t)
	longtest.Sequential(t)
	r := runSimulation(t, simOptions{version: state.ProtocolVersion}, func(r *simRun) {
		r.generate(1)
		r.finish()
		for _, y := range r.books.years {
			y.adjusted++
		}
		r.compareWithTwin(t)
	})
	if r.failure == nil || !strings.Contains(r.failure.text, "in the twin world") {
		t.Errorf("an allocation that is 1 t too high gives %v", r.failure)
	}
}
