package yearplay

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"iter"
	"reflect"
	"slices"
	"strings"

	"carbonledger/cli/scenario"
	"carbonledger/internal/editionfile"
	"carbonledger/internal/emissionsample"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

const (
	// stepSize bounds the transactions of a step, and batchSize the operations of a transaction.
	stepSize  = 500
	batchSize = 100
)

// player signs the year's transactions and yields them in steps. After an error or the consumer's stop it does nothing.
type player struct {
	*Year
	chainID string
	domain  tx.Domain
	yield   func(scenario.Step, error) bool
	step    scenario.Step
	sent    int
	tables  uint32
	stopped bool
}

// StepCount is about how many steps there are.
func (y *Year) StepCount() int { return 40 + 17*(len(y.firms)/stepSize) }

// Steps yields the year's transactions. It can be played once.
func (y *Year) Steps(chainID string, domain tx.Domain) iter.Seq2[scenario.Step, error] {
	return func(yield func(scenario.Step, error) bool) {
		p := &player{Year: y, chainID: chainID, domain: domain, yield: yield, step: scenario.Step{Day: firstDay}}
		for _, play := range []func(){p.enrol, p.fileMonths, p.report, p.verify, p.issue, p.surrender} {
			if !p.stopped {
				play()
			}
		}
		p.flush()
	}
}

func (p *player) check(err error) {
	if err != nil && !p.stopped {
		p.yield(scenario.Step{}, err)
		p.stopped = true
	}
}

func (p *player) flush() {
	if len(p.step.Transactions) > 0 && !p.stopped {
		p.stopped = !p.yield(p.step, nil)
	}
	p.step.Transactions = nil
}

// begin starts a step, so that it follows all that came before. A day that is not 0 moves the clock first.
func (p *player) begin(day tx.Day, what string) {
	p.flush()
	if p.step.What = what; day != 0 {
		p.step.Day = day
		p.send(scenario.Timekeeper, &tx.SetClock{Time: day.Start()})
		p.flush()
	}
}

// send signs messages with all persons of the first party in "registry+province", and of those after it.
func (p *player) send(signers string, messages ...any) {
	var keys []tx.PrivateKey
	for party := range strings.SplitSeq(signers, "+") {
		keys = append(keys, p.keys[party]...)
	}
	party, _, _ := strings.Cut(signers, "+")
	p.sign(party, keys, messages...)
}

func (p *player) sign(party string, keys []tx.PrivateKey, messages ...any) {
	for some := range slices.Chunk(messages, batchSize) {
		if p.stopped {
			return
		}
		p.sent++
		body := &tx.Body{ChainId: p.chainID, Party: party, Reference: fmt.Sprint("e-", p.sent)}
		for _, m := range some {
			value := reflect.ValueOf(m).Elem()
			op, fields := tx.NewOperation(value.Type().Name())
			fields.Set(value)
			body.Operations = append(body.Operations, op)
		}
		raw, err := tx.NewTransaction(p.domain, body, keys...)
		p.check(err)
		if p.step.Transactions = append(p.step.Transactions, raw); len(p.step.Transactions) == stepSize {
			p.flush()
		}
	}
}

// eachProvince calls play with each province and its firms.
func (p *player) eachProvince(play func(province string, firms []*firm)) {
	for _, province := range p.provinces {
		play(province, slices.DeleteFunc(slices.Clone(p.firms), func(f *firm) bool { return f.province != province }))
	}
}

// each returns a message for each firm.
func each(firms []*firm, message func(*firm) any) (all []any) {
	for _, f := range firms {
		all = append(all, message(f))
	}
	return all
}

func (p *player) enrol() {
	set, pages, err := editionfile.Publish(p.edition.Content, "edition-2025")
	p.check(err)
	p.begin(0, "the edition")
	p.send(scenario.Ministry, set)
	for _, page := range pages {
		p.flush()
		p.send(scenario.Ministry, page)
	}
	p.begin(0, "accounts")
	number := 0
	p.send(scenario.Registry, each(p.firms, func(f *firm) any {
		key, err := tx.ProveKey(p.domain, f.id, p.keys[f.id][0])
		p.check(err)
		number++
		return &tx.OpenAccount{
			Id: f.id, Name: fmt.Sprintf("Invented %s firm %d", edition.SectorName(f.plant.Sector), number), Role: tx.KeyEmittingEntity,
			Region: f.province, USCC: tx.PracticeUSCC(number), Sector: f.plant.Sector, Keys: []tx.ProvenKey{key},
		}
	})...)
	p.begin(0, "the list of entities")
	p.eachProvince(func(province string, firms []*firm) {
		p.send(province, each(firms, func(f *firm) any {
			return &tx.SetEnrolment{Entity: f.id, Year: dataYear, City: cityOf(province), Document: "list-2025"}
		})...)
	})
	p.begin(2024_12_16, "facilities and plans")
	plans := map[tx.Sector]*tx.FilePlan{}
	for sector := tx.Power; sector <= tx.Aluminium; sector++ {
		plans[sector] = emissionsample.Plan(dataYear, p.edition.Parameters([]tx.Sector{sector}))
	}
	for _, f := range p.firms {
		p.send(f.id, f.plant.Facility(dataYear), plans[f.plant.Sector])
	}
}

func (p *player) fileMonths() {
	rates := p.newRates()
	for month := uint32(1); month <= 12; month++ {
		p.begin(edition.MonthEnd(dataYear, month).Next()+14, fmt.Sprint("evidence of month ", month))
		for i, f := range p.firms {
			o := f.plant.Month(dataYear, month)
			f.add(&rates, o)
			if i == careless && month == 3 {
				o.Readings[slices.IndexFunc(o.Readings, func(r tx.Reading) bool { return r.Field == "heat" })].Value = "1200"
			}
			p.send(f.id, o)
		}
		if month == 3 {
			f := p.firms[careless]
			corrected := f.plant.Month(dataYear, month)
			corrected.Finding = 1
			p.begin(0, "a finding")
			p.send(f.id, corrected)
			p.flush()
			p.send(cityOf(f.province), &tx.CloseFinding{Entity: f.id, Year: dataYear, Finding: 1, Text: "The heat belonged to another unit."})
		}
		if month == 6 {
			p.preAllocate()
		}
	}
}

func (p *player) preAllocate() {
	p.begin(0, "typed emissions of 2024")
	report := emissionsample.File("verification-2024.txt")
	p.send("body-1", each(p.firms, func(f *firm) any {
		return &tx.RecordVerification{Entity: f.id, Year: dataYear - 1, Tonnes: f.lastYear, ReportSha256: report.Sha256}
	})...)
	p.begin(0, "pre-allocation")
	p.playTables(tx.PreAllocation, "pre-2025", func(f *firm) tx.AllocationRow {
		return tx.AllocationRow{Verified: f.lastYear, Approved: f.preAllocation(), Tonnes: f.preAllocation()}
	})
}

// playTables draws up and issues a stage's tables. The registry signs the hash of the expected rows, so the ledger
// refuses if it has computed any row differently.
func (p *player) playTables(stage tx.Stage, document string, expected func(*firm) tx.AllocationRow) {
	p.eachProvince(func(province string, firms []*firm) {
		for some := range slices.Chunk(firms, batchSize) {
			p.tables++
			draw := &tx.DrawTable{Year: dataYear, Stage: stage, Document: document}
			table := tx.AllocationTable{Year: dataYear, Number: p.tables, Region: province, Stage: stage, Document: document, Edition: 1}
			for _, f := range some {
				row := expected(f)
				row.Entry.Entity = f.id
				draw.Entries, table.Rows = append(draw.Entries, row.Entry), append(table.Rows, row)
			}
			raw, err := table.Marshal()
			p.check(err)
			hash := sha256.Sum256(raw)
			p.send(province, draw)
			p.send(scenario.Registry+"+"+province, &tx.IssueTable{Year: dataYear, Table: p.tables, TableSha256: hash[:]})
		}
	})
}

func (p *player) report() {
	p.begin(2026_03_16, "annual reports")
	for _, f := range p.firms {
		p.send(f.id, f.plant.Report(dataYear))
	}
}

func (p *player) bodyOf(province string) string {
	if i := slices.Index(p.provinces, province); i < len(p.provinces)-1 {
		return fmt.Sprint("body-", 1+i%3)
	}
	return bannedBody
}

func verification(f *firm, corrections ...tx.ValueCorrection) *tx.SubmitVerification {
	return &tx.SubmitVerification{Entity: f.id, Year: dataYear, Corrections: corrections, File: emissionsample.File(f.id + "-verification.txt")}
}

func (p *player) commission(province, body string, firms []*firm, verify func(*firm) any) {
	p.send(province, each(firms, func(f *firm) any {
		return &tx.CommissionBody{Entity: f.id, Year: dataYear, Body: body, Document: "commission-" + body}
	})...)
	for some := range slices.Chunk(firms, batchSize/2) { // a whole batch comes close to the work limit
		p.send(body, each(some, verify)...)
	}
}

func (p *player) verify() {
	// The verifier's correction of the objector's January, and what it adds.
	first := p.firms[objector]
	january, rates := first.plant.Month(dataYear, 1), p.newRates()
	filed, raised := &firm{plant: first.plant}, &firm{plant: first.plant}
	filed.add(&rates, january)
	coal := &january.Readings[slices.IndexFunc(january.Readings, func(r tx.Reading) bool { return r.Field == "fuels.bituminous.amount" })]
	coal.Value = product(rat(coal.Value), rat("1.02")).FloatString(2)
	raised.add(&rates, january)

	p.begin(2026_05_18, "verification")
	p.eachProvince(func(province string, firms []*firm) {
		p.commission(province, p.bodyOf(province), firms, func(f *firm) any {
			if f != first {
				return verification(f)
			}
			return verification(f, tx.ValueCorrection{Facility: f.plant.ID, Month: 1, Field: coal.Field, Value: coal.Value, Reason: "The belt scale had no valid calibration."})
		})
	})
	p.begin(2026_06_01, "a body is banned")
	p.eachProvince(func(province string, firms []*firm) {
		if p.bodyOf(province) != bannedBody {
			return
		}
		p.send(province, &tx.EvaluateBody{
			Body: bannedBody, Kind: tx.VerifyingBody, Year: dataYear, Grade: tx.GradeInadequate, Remark: "It visited no site.", Document: "evaluation-2025",
		})
		p.send(scenario.Ministry, &tx.BanBody{Body: bannedBody, Kind: tx.VerifyingBody, Term: tx.BanFiveYears, Document: "ban-2026-1"})
		p.commission(province, "body-1", firms, func(f *firm) any { return verification(f) })
	})
	p.begin(2026_06_22, "confirmation")
	confirm := func(f *firm, tonnes tx.Tonnes) any {
		return &tx.ConfirmVerification{Entity: f.id, Year: dataYear, Tonnes: tonnes, Document: "result-2025"}
	}
	p.eachProvince(func(province string, firms []*firm) {
		p.send(province, each(firms, func(f *firm) any {
			if f == first {
				return confirm(f, f.emitted+raised.emitted-filed.emitted)
			}
			return confirm(f, f.emitted)
		})...)
	})
	p.begin(2026_06_25, "an objection")
	p.send(first.id, &tx.FileObjection{Year: dataYear, Text: "The scale was calibrated.", Files: []tx.FileDigest{emissionsample.File("calibration.txt")}})
	p.send(first.province,
		&tx.DecideObjection{Entity: first.id, Year: dataYear, Upheld: true, Text: "The certificate is valid.", Document: "objection-1"})
	p.send(p.bodyOf(first.province), verification(first))
	p.send(first.province, confirm(first, first.emitted))
}

func (p *player) issue() {
	p.allocate()
	p.begin(2026_09_14, "balance points")
	for sector := tx.Steel; sector <= tx.Aluminium; sector++ {
		p.send(scenario.Ministry, &tx.FixBalance{Year: dataYear, Sector: sector, Point: p.points[sector], Document: "balance-2025"})
	}
	p.begin(0, "final allocation")
	p.playTables(tx.FinalAllocation, "final-2025", func(f *firm) tx.AllocationRow {
		verifications := 1 + count(f == p.firms[objector] || p.bodyOf(f.province) == bannedBody)
		return tx.AllocationRow{Verified: f.emitted, Verification: uint32(verifications), Approved: f.allocated, Tonnes: f.allocated}
	})
	p.begin(0, "release to the firms")
	p.eachProvince(func(province string, firms []*firm) {
		p.send(scenario.Registry+"+"+province, each(firms, func(f *firm) any {
			return &tx.TransferByLaw{Kind: tx.Release, From: province, To: f.id, Instrument: instrument, Tonnes: f.allocated, Document: "final-2025"}
		})...)
	})
}

// surrender lets free transfers stand in for the market: firms with a surplus cover those with a deficit.
func (p *player) surrender() {
	p.begin(2026_11_16, "transfers")
	for _, f := range p.firms {
		f.surrendered = min(f.allocated, f.emitted)
	}
	buyers := slices.Delete(slices.Clone(p.firms), debtor, debtor+1)
	for _, seller := range p.firms {
		for surplus := seller.allocated - seller.emitted; surplus > 0 && len(buyers) > 0; {
			buyer := buyers[0]
			tonnes := min(surplus, buyer.emitted-buyer.surrendered)
			if tonnes == 0 {
				buyers = buyers[1:]
				continue
			}
			p.send(seller.id, &tx.Transfer{To: buyer.id, Instrument: instrument, Tonnes: tonnes})
			surplus, buyer.surrendered = surplus-tonnes, buyer.surrendered+tonnes
		}
	}
	p.begin(2026_12_14, "surrender")
	for _, f := range p.firms {
		p.send(f.id, &tx.Surrender{Instrument: instrument, Tonnes: f.surrendered, Year: dataYear, Application: "S-2025"})
	}
	p.begin(0, "approval of the surrenders")
	p.eachProvince(func(province string, firms []*firm) {
		p.send(province, each(firms, func(f *firm) any {
			return &tx.DecideApplication{
				Applicant: f.id, Application: "S-2025", Approved: true, Kind: tx.SurrenderApplication, Instrument: instrument,
				Tonnes: f.surrendered, Beneficiary: f.id, Year: dataYear,
			}
		})...)
	})
	p.begin(2027_01_11, "a fine")
	f := p.firms[debtor]
	if f.surrendered == f.emitted {
		p.check(errors.New("yearplay: the firm that is to be fined has no deficit"))
	}
	p.send(scenario.Registry, &tx.CloseYear{Year: dataYear})
	p.send(f.province, &tx.RecordEnforcement{
		Entity: f.id, Year: dataYear, Offence: tx.LateSurrender, Fine: tx.Fen(f.emitted-f.surrendered) * 5 * 70_00,
		Order: "Surrender the missing allowances.", Due: 2027_03_31, Document: "fine-2027-1",
	})
}
