package ccerdemo

import (
	"iter"
	"maps"

	"carbonledger/cli/scenario"
	"carbonledger/tx"
)

// The parties that have something to do after a Practice.
const (
	PracticeOwner     = "owner-02"
	PracticeBody      = validator
	PracticeRegulator = regulator
	PracticeCentre    = centre
)

// stageDays order the events of a Practice. They are not the ledger's days.
var stageDays = [...]day{day(firstDay), 2024_02_01, 2024_03_01, 2024_04_01}

// PracticeStages is the number of stages of a Practice.
const PracticeStages = len(stageDays)

// Practice adds three projects after any scenario: one with credits, one that waits for the registry's reviews, and
// one that waits for its body's opinion.
type Practice struct {
	*Play
	// Project has the credits, which are those of Year.
	Project tx.ProjectNumber
	Year    tx.Year
}

// NewPractice follows a Sample, or opens the authorities itself if sample is nil. next is the first free project number.
// The other parameters are those of Sample.
func NewPractice(sample *Play, region string, keys func(string) ([]tx.PrivateKey, error), today tx.Day, next tx.ProjectNumber,
) (*Practice, error) {
	p, err := beside(region, keys)
	if err != nil {
		return nil, err
	}
	if sample == nil {
		p.setUp(today.Next())
	} else {
		p.keys, p.signed = maps.Clone(sample.keys), sample.signed
	}
	year := today.Year() - 2            // which leaves a later year to report
	p.creditedFrom, p.soldMWh = year, 0 // the ledger does not subtract certificates in every year
	published, registered, issued := stageDays[1], stageDays[2], stageDays[3]
	row := projectRow{Owner: PracticeOwner, Methodology: "CCER-01-002", Comments: published, Applied: registered, Registered: registered}
	p.addProject(row, next)
	p.addReport(row, next, []issueRow{{Day: issued, Report: registered, Year: year, Tonnes: 428_500}})
	row.Owner, row.Registered = "owner-01", 0
	p.addProject(row, next+1)
	p.apply(row.Owner, validator, next+1, 0, tx.Day(issued))
	p.addProject(row, next+2)
	return &Practice{p, next, year}, nil
}

// Stage yields the steps of a stage, once. Each stage needs a later day than the one before, with all comment periods over.
func (p *Practice) Stage(chainID string, domain tx.Domain, stage int) iter.Seq2[scenario.Step, error] {
	return p.Due(chainID, domain, tx.Day(stageDays[stage]))
}
