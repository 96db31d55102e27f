package state_test

import (
	"strings"

	"carbonledger/state/internal/change"
	"carbonledger/tx"
)

// The steps of TestChanges are lines of rule scripts without references. "at DAY MINUTE" moves the clock, "edition"
// publishes one, and "block" begins one. The business is e0's, and the changes happen to e0 and to its verification body.

// businessCase opens one kind of business.
type businessCase struct {
	// before holds the steps that run from the first day on, and opens those that run in one block at 10:00 of DAY.
	// next is the business's next step.
	before, opens, next string
	// inVersion2 follows opens if the change is the activation.
	inVersion2 string
	// afterVersion2 marks business that only later versions have. A rule script shows its activation.
	afterVersion2 bool
	// day is DAY, if that is not the second day.
	day tx.Day
	// changes replace those of changeSteps that would miss the business. moved replaces the step that heirs gives.
	changes, moved stepsByKind
}

type stepsByKind map[change.Kind]string

const firstDay tx.Day = 2027_01_04

const commonSteps = `
	ministry: parameter name=obligation.vintages from=20270104 value=2019-9999:2019-own
	ministry: parameter name=allocation.province.since from=20270104 value=2026
	ministry: parameter name=obligation.deadline.2025 from=20270104 value=2027-01-04
	ministry: parameter name=allocation.verified.2024 from=20270104 value=steel
	e0: add-key key=e0/2 ; add-key key=e0/3
	verifier with=ministry: add-key key=verifier/3`

// byFirm has the keys of e0 that outlive the revocation and satisfy the policy.
const byFirm, byBody = "\ne0 by=e0/2,e0/3: ", "\nverifier by=verifier,verifier/2,verifier/3: "

const oneTonne = "registry with=hubei: issue to=e0 of=CEA24 t=1 doc=one\n"

var changeSteps = stepsByKind{
	change.Restriction:   "registry: restrict party=e0 restriction=use doc=d",
	change.Receivable:    "registry with=hubei: issue to=e0 of=CEA24 t=-1 doc=back",
	change.Freeze:        oneTonne + "court: freeze party=e0 of=CEA24 t=1 doc=change",
	change.Pledge:        oneTonne + byFirm + "pledge pledgee=bank of=CEA24 t=1 doc=change",
	change.TransferByLaw: oneTonne + "registry: by-law kind=succession from=e0 to=e2 of=CEA24 t=1 doc=d",
	change.ForcedSurrender: oneTonne + `verifier: verification of=e0 year=2024 t=5
		hubei: obligation of=e0 year=2024 t=5
		registry with=hubei: force of=e0 year=2024 doc=d`,
	change.KeyRevoked:    byFirm + "revoke-key key=e0",
	change.PolicyChanged: byFirm + "policy operation=PlaceOrder n=2 ; policy operation=Surrender n=2 ; policy operation=FileReport n=2",
	change.Merger:        "registry with=hubei,e1: merge from=e0 to=e1 doc=d",
	change.Closing:       "registry: close party=e0 doc=d",
	change.NewProvince:   "registry with=hubei,hunan: change party=e0 region=hunan doc=d",
	change.NewSector:     "registry with=hubei: change party=e0 sector=cement doc=d",
	change.NewGroup:      "registry: set-group party=e0 group=g doc=d ; set-group party=e1 group=g doc=d",
	change.BodyBanned:    "ministry: ban-body body=verifier kind=verifier term=permanent doc=d",
	change.BodyConflicted: `edition
		registry: account id=e9 role=entity region=hubei uscc=#30 keys=e9
		hubei: set-enrolment of=e9 year=2025 doc=d
		e9: set-facility year=2025 set=started:2025-12-01 ; file-plan year=2025 ; file-evidence year=2025
		hubei: 2x close-finding of=e9 year=2025 finding={n} text=late
		e9: file-report year=2025 declared file=r writer=verifier`,
	change.NewEdition:   "edition step power.year extra 1",
	change.NewParameter: "ministry: parameter name=price.limit.listed from=20270111 value=1/100",
	change.YearClosed: `verifier: verification of=e2 year=2025 t=1
		hunan: obligation of=e2 year=2025 t=1
		registry: close-year year=2025`,
	change.Outage:     "at DAY 615",
	change.Activation: "", // it follows the block that opens the business
}

// heirs rewrite a step so that the party that takes the business over sends it.
var heirs = map[change.Kind]*strings.Replacer{
	change.Merger:      strings.NewReplacer(byFirm, "\ne1: ", "=e0", "=e1"),
	change.NewProvince: strings.NewReplacer("hubei", "hunan"),
}

const (
	withMarket = `
		ministry: parameter name=engine.day value=ledger from=DAY ; parameter name=engine.listed value=ledger from=DAY
		ministry: parameter name=engine.block value=ledger from=DAY ; parameter name=engine.bidding value=ledger from=DAY
		ministry: parameter name=bidding.fund value=0 from=DAY ; parameter name=order.listed.below value=200000 from=DAY
		bank: deposit to=e2 fen=9000000000`
	withUnits = withMarket + `
		registry with=hubei: issue to=e0 of=CEA24 t=100000 doc=a
		e0: move of=CEA24 t=100000 to=trading`
	sellAll      = "\ne0: place-order reference=o day=DAY of=CEA24 side=sell price=8000 t=100000"
	takeAll      = "\ne2: take-orders reference=o day=DAY of=CEA24 side=buy picks=1:8000:100000"
	applyToSell  = "\ne0: apply-bidding session=s of=CEA24 t=100000 mode=uniform"
	scheduleSale = "\nexchange: schedule-bidding session=s day=DAY from=600 until=630"

	// The verification body is the auction's only keeper.
	keptAuction = withMarket + `
		ministry: parameter name=bidding.keepers value=ministry_verifier from=DAY
		ministry with=registry: announce-auction session=s of=CEA25 t=100000 reserve=1 day=DAY from=600 until=601 doc=d
		block
		verifier by=verifier/3: publish-slot-key session=s`
	revealKey = "\nverifier by=verifier: reveal-slot-key session=s\nblock"

	withObligation = `
		verifier: verification of=e0 year=2025 t=10
		hubei: obligation of=e0 year=2025 t=10
		registry with=hubei: issue to=e0 of=CEA25 t=10 doc=a`

	enrolledFirm = "edition\nhubei: set-enrolment of=e0 year=2025 doc=d"
	fileMonth    = "\ne0: set-facility year=2025 set=started:2025-12-01 ; file-plan year=2025 ; file-evidence year=2025"
	closeFinding = "\nhubei: 2x close-finding of=e0 year=2025 finding={n} text=late"
	fileReport   = byFirm + "file-report year=2025 declared file=r"
	commissioned = enrolledFirm + fileMonth + closeFinding + fileReport +
		"\nhubei: close-finding of=e0 year=2025 finding=3 text=late ; commission-body of=e0 year=2025 body=verifier doc=d"
	verifyReport  = byBody + "submit-verification of=e0 year=2025 file=v"
	confirmResult = "\nhubei: confirm-verification of=e0 year=2025 t=200091 doc=d"
	wroteReport   = "hubei: correct-writer of=e0 year=2025 writer=verifier doc=d"

	withMethodology = `
		ministry: parameter name=ccer.comment.days from=20270104 value=1
		ministry: account id=regulator role=market-regulator keys=regulator,regulator/2
		ministry: account id=b1 role=verifier keys=b1,b2,b3 ; publish-methodology like=CCER-07-001 field=01
		regulator with=ministry: approve-body body=b1 field=01 doc=d ; approve-body body=verifier field=01 doc=d
		ccer-registry with=ministry: add-key key=ccer-registry/3`
	projectApplied = withMethodology + `
		e0: publish-project methodology=CCER-07-001 facility=f
		at 20270106 0
		b1 by=b1,b2,b3: attest-file project=1
		e0: apply-file project=1`
	reviewProject = `
		ccer-registry by=ccer-registry: review-file project=1 review=1 doc=d
		ccer-registry by=ccer-registry/2: review-file project=1 review=2 doc=d
		ccer-registry by=ccer-registry/3: review-file project=1 review=3 doc=d`
	reportApplied = projectApplied + reviewProject + `
		e0: publish-report project=1 from=20250101 until=20250101 body=verifier years=2025/tonnes:50
		at 20270108 0` + byBody + `attest-file project=1 report=1
		e0: apply-file project=1 report=1`
	reviewReport = `
		ccer-registry by=ccer-registry: review-file project=1 report=1 review=1 doc=d
		ccer-registry by=ccer-registry/2: review-file project=1 report=1 review=2 doc=d
		ccer-registry by=ccer-registry/3: review-file project=1 report=1 review=3 t=50 doc=d`
)

var freezeLocked = stepsByKind{change.Freeze: "court: freeze party=e0 of=CEA24 t=1 doc=d"}

var businessCases = map[string]businessCase{
	"resting order": {before: withUnits, opens: sellAll, next: takeAll, changes: freezeLocked},
	"block offer": {
		before: withUnits, opens: "e0: offer-block reference=o day=DAY of=CEA24 side=sell price=8000 t=100000",
		next: "e2: accept-block reference=o day=DAY order=1 of=CEA24 price=8000 t=100000", changes: freezeLocked,
	},
	"bidding application": {before: withMarket, opens: applyToSell, next: scheduleSale},
	"session": {
		before: withUnits + applyToSell + scheduleSale, next: "e2: bid reference=o session=s price=8000 t=1",
		changes: freezeLocked,
	},
	"bid": {
		before: withMarket + `
			bank: deposit to=e0 fen=8000
			ministry with=registry: announce-auction session=s of=CEA25 t=100000 reserve=1 day=DAY from=600 until=630 doc=d`,
		opens: "e0: bid reference=o session=s price=8000 t=1", next: byFirm + "withdraw-order reference=o",
	},
	"bid that waits for keepers": {
		afterVersion2: true, before: keptAuction + "\nbank: deposit to=e0 fen=9000",
		opens: "e0: sealed-bid reference=o session=s price=8000 t=1 max-price=9000\nat DAY 601",
		next:  revealKey + "\nat DAY 1440\nbank: withdraw party=ministry fen=8000",
	},
	"keeper's key": { // for the day after the change, because the keepers of an open day are fixed
		afterVersion2: true, before: strings.ReplaceAll(keptAuction, "DAY", "20270106"),
		next: "at 20270106 600\nat 20270106 601" + revealKey,
		changes: stepsByKind{
			change.KeyRevoked:    "verifier: revoke-key key=verifier/3",
			change.PolicyChanged: "verifier: policy operation=PublishSlotKey n=2",
			change.Restriction:   "registry: restrict party=verifier restriction=use doc=d => UNKNOWN_COUNTERPARTY",
			change.Closing:       "registry: close party=verifier doc=d",
			change.NewParameter:  "ministry: parameter name=bidding.keepers value=ministry_bank from=20270106",
			change.Outage:        "at 20270106 615",
		},
	},
	"unsettled trade": {
		before: withUnits, opens: sellAll + takeAll, next: "at DAY 1440\ne2: move of=CEA24 t=100000 to=registry",
		changes: freezeLocked,
	},
	"pledged or frozen units": {
		opens: `registry with=hubei: issue to=e0 of=CEA24 t=2 doc=a
			e0: pledge pledgee=bank of=CEA24 t=1 doc=p
			court: freeze party=e0 of=CEA24 t=1 doc=f`,
		next: "bank: release-pledge doc=p\ncourt: unfreeze freeze=f t=1",
	},
	"claim of a pledgee": {
		opens: "registry with=hunan: issue to=e2 of=CEA24 t=1 doc=a\ne2: pledge pledgee=e0 of=CEA24 t=1 doc=p",
		next:  byFirm + "release-pledge doc=p",
	},
	"restriction of an account": {
		opens: "registry: restrict party=e0 restriction=trading doc=d", next: "registry: restrict party=e0 restriction=none doc=d",
	},
	"prepared transaction": {
		inVersion2: byFirm + "policy operation=RetireCCER n=3",
		opens: `registry with=hubei: issue to=e0 of=CEA24 t=1 doc=a
			e0: policy operation=CancelVoluntarily n=2
			e0 label=p: prepare [cancel of=CEA24 t=1 app=a purpose=p]`,
		next: "e0 by=e0/2: approve prepared=id:p" + byFirm + "withdraw-application app=a",
		changes: stepsByKind{
			change.Freeze:        freezeLocked[change.Freeze],
			change.Pledge:        strings.TrimPrefix(changeSteps[change.Pledge], oneTonne),
			change.TransferByLaw: strings.TrimPrefix(changeSteps[change.TransferByLaw], oneTonne),
			change.Closing:       changeSteps[change.Receivable] + "\n" + changeSteps[change.Closing],
			change.PolicyChanged: byFirm + "policy operation=CancelVoluntarily n=3",
			change.NewParameter:  "ministry: parameter name=persons.CancelVoluntarily from=DAY value=3",
		},
	},
	"allocation": {
		opens: "registry with=hubei: issue to=e0 of=CEA25 t=10 stage=final doc=a",
		next:  "registry with=hubei: issue to=e0 of=CEA25 t=1 doc=b",
		moved: stepsByKind{change.Merger: "registry with=hubei: issue to=e0 of=CEA25 t=1 doc=b\ne1: move of=CEA25 t=11 to=trading"},
	},
	"application": {
		before: withObligation, opens: "e0: surrender of=CEA25 t=10 year=2025 app=a",
		next: "hubei: decide applicant=e0 app=a approved=yes",
	},
	"obligation": {opens: withObligation, next: "registry with=hubei: force of=e0 year=2025 doc=d"},
	"enrolment": {
		before: enrolledFirm, next: "hubei: raise-finding of=e0 year=2025 text=t",
		moved: stepsByKind{change.NewSector: "e0: set-facility year=2025 sector=cement ; file-plan year=2025 sector=cement"},
	},
	"finding": {before: enrolledFirm + fileMonth, next: closeFinding},
	"filing":  {before: enrolledFirm + fileMonth + closeFinding, next: fileReport},
	"commission": {
		before: commissioned, next: verifyReport,
		moved: stepsByKind{change.NewProvince: verifyReport + heirs[change.NewProvince].Replace(confirmResult)},
	},
	"verification": {before: commissioned + verifyReport, next: confirmResult},
	"objection": {
		before: commissioned + verifyReport + confirmResult + "\nhubei: add-key key=hubei/3 ; add-key key=hubei/4",
		opens:  "e0: file-objection year=2025 text=t",
		next:   "hubei by=hubei/3,hubei/4: decide-objection of=e0 year=2025 upheld text=t doc=d",
		moved:  stepsByKind{change.NewProvince: "hunan: decide-objection of=e0 year=2025 upheld text=t doc=d"},
	},
	"balance point": {
		before: "registry with=hubei: change party=e0 sector=aluminium doc=d\n" + strings.NewReplacer(
			"facility year", "facility sector=aluminium year", "plan year", "plan sector=aluminium year",
			"evidence year", "evidence sector=aluminium year", "file=r", "file=r facilities=u1:capacity:240000",
			"200091", "29701").Replace(commissioned+verifyReport+confirmResult),
		next:    "ministry: fix-balance year=2025 sector=aluminium point=1.5715 doc=d",
		changes: stepsByKind{change.BodyConflicted: wroteReport, change.NewEdition: "edition step aluminium.year extra 1"},
	},
	"allocation table": {
		before: "ministry: parameter name=allocation.pre.power from=20270104 value=2025:50/100\n" +
			"verifier: verification of=e0 year=2024 t=5\n" + commissioned + verifyReport + confirmResult,
		opens: "hubei: draw-table year=2025 stage=pre entries=e0 doc=p ; draw-table year=2025 stage=final entries=e0 doc=f",
		next:  "registry with=hubei: issue-table year=2025 n=1 ; issue-table year=2025 n=2",
		changes: stepsByKind{
			change.BodyConflicted: wroteReport,
			change.NewParameter:   "ministry: parameter name=allocation.pre.power from=DAY value=2025:90/100",
		},
	},
	"CCER project": {day: 2027_01_07, before: projectApplied, next: reviewProject, changes: stepsByKind{
		change.BodyBanned:   "ministry: ban-body body=b1 kind=verifier term=permanent doc=d",
		change.NewParameter: "ministry: parameter name=ccer.built.after from=DAY value=2026-01-01",
	}, moved: stepsByKind{change.Merger: reviewProject + "\ne1: end-project project=1"}},
	"CCER report": {day: 2027_01_09, before: reportApplied, next: reviewReport + " accept=NO_LIMITS", changes: stepsByKind{
		change.NewParameter: "ministry: parameter name=ccer.produced.after from=DAY value=2026-01-01",
	}, moved: stepsByKind{change.Merger: reviewReport + "\ne1: cancel-ccer of=CCER.000001.2025 t=50 kind=event cancellation=c"}},
	"order to compensate": {
		day: 2027_01_09, before: reportApplied + reviewReport,
		opens: "ccer-registry with=hubei: order-compensation project=1 deadline=20270501 t=50 doc=d",
		next:  byFirm + "retire-ccer of=CCER.000001.2025 t=50 kind=compensation cancellation=c",
		changes: stepsByKind{change.Merger: `ccer-registry with=hubei: correct-compensation project=1 t=50 doc=d reason=early
			e0: cancel-ccer of=CCER.000001.2025 t=50 kind=event cancellation=all
			ccer-registry with=hubei: order-compensation project=1 deadline=20270501 t=50 doc=again
			` + changeSteps[change.Merger]},
		moved: stepsByKind{change.Merger: `ccer-registry: register-reduction of=B project=P to=e1 t=50 doc=d
			e1: retire-ccer of=B t=50 kind=compensation cancellation=c`},
	},
	"ban of a CCER owner": {
		day: 2027_01_07, before: projectApplied + reviewProject, opens: "ccer-registry with=hubei: revoke-project project=1 doc=d",
		next: byFirm + "publish-project methodology=CCER-07-001 facility=g => OWNER_BANNED",
	},
}
