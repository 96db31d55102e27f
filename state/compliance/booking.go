package compliance

import (
	"slices"
	"strings"

	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/merger"
	"carbonledger/state/internal/supplement"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

const rangeCorrected byte = 0xa8

var correctRecords = []rule.Record{
	{Range: rangeCorrected, Name: "corrected obligation", Key: "year entity", Numbers: "due"},
}

// bookkeeper implements correction.Bookkeeper.
type bookkeeper struct{}

func init() { correction.Books = bookkeeper{} }

// booking is the record of a correction while its consequences are booked.
type booking tx.CorrectionRecord

func (c *booking) note(name string, before, after tx.Tonnes) {
	c.Changes = append(c.Changes, correction.Tonnes(name, before, after))
}

// hideFrom marks the changes from an index on as confidential.
func (c *booking) hideFrom(first int) {
	for i := first; i < len(c.Changes); i++ {
		c.Changes[i].Confidential = true
	}
}

// begin names what is corrected.
func (c *booking) begin(x *rule.Tx, kind string, e *merger.Firm, year tx.Year) {
	c.Kind, c.Party, c.Subject, c.Year = kind, e.Holder.Id, e.Id, year
	switch {
	case !closed(x, year):
	case x.Version < ownYearSince:
		c.BookedYear = openYearAfter(x, year)
	default:
		c.BookedYear = year
	}
}

func (bookkeeper) SetEmissions(x *rule.Tx, v *tx.Verification, r tx.CorrectionRecord) *tx.Rejection {
	c := booking(r)
	e, _ := merger.FirmOf(x, v.Entity, v.Year)
	cell, before := verification(x, v.Year, e.Id)
	x.SetMessage(cell, v)
	c.OriginalHeight = before.Height
	c.Changes = slices.Insert(c.Changes, 0, correction.Tonnes("emissions", before.Tonnes, v.Tonnes))
	return c.setDue(x, &e, v.Year, correctedTo(x, &e, v))
}

// setDue replaces what is due for a firm's own emissions.
func (c *booking) setDue(x *rule.Tx, e *merger.Firm, year tx.Year, tonnes tx.Tonnes) *tx.Rejection {
	c.begin(x, "emissions", e, year)
	restate := c.restate
	if x.Version < ownYearSince {
		restate = c.restateInVersion3
	}
	n := restate(x, e, tonnes)
	c.Public = true
	for i := range c.Changes {
		c.Changes[i].Confidential = c.Changes[i].Confidential || strings.HasPrefix(c.Changes[i].Name, "receivable")
	}
	correction.Record(x, tx.CorrectionRecord(*c))
	return n
}

// setPart stores a firm's own part of an obligation.
func (c *booking) setPart(x *rule.Tx, e *merger.Firm, before, tonnes tx.Tonnes) {
	if c.BookedYear == 0 && e.Merged() {
		x.SetNumber(merger.DueCell(x, c.Year, e.Id), int64(tonnes))
	}
	if c.Document != "" {
		x.SetNumber(correctedDue(x, c.Year, e.Id), int64(tonnes))
	}
	c.note("obligation", before, tonnes)
}

// fixOwnPart stores a debtor's own part of a closed year, before the sum from which it follows changes.
func fixOwnPart(x *rule.Tx, debtor string, year tx.Year) {
	x.SetNumber(correctedDue(x, year, debtor), int64(closedDue(x, debtor, year)))
}

// raise adds a supplementary obligation. Only a correction by document gives more time than the year's deadline.
func (c *booking) raise(x *rule.Tx, holder rule.Account, tonnes tx.Tonnes) (n *tx.Rejection) {
	deadline := supplement.NewDeadline(x)
	if c.BookedYear > c.Year { // only in version 3
		n = charge(x, holder, c.Year, tonnes)
	} else {
		d := dutyOf(x, c.Year, holder)
		late := d.lateAgain(tonnes)
		c.note("arrears", 0, late)
		if ofYear := Deadline(x, c.Year); c.Document != "" && ofYear != 0 && deadline > ofYear && late < tonnes {
			d.detail.Add(tx.Supplement{Year: c.Year, Tonnes: tonnes - late, Open: tonnes - late, Deadline: deadline})
		} else {
			deadline = ofYear
		}
		n = d.addDue(tonnes)
		tonnes -= late
	}
	if c.note("supplement", 0, tonnes); deadline != 0 {
		c.Changes = append(c.Changes, correction.Text("deadline", "", deadline.String()))
	}
	_, before := creditOf(x, holder.Id)
	useCredit(x, holder, 0)
	_, after := creditOf(x, holder.Id)
	c.note("credit", before-after, 0)
	return n
}

// correctedDue is what is due for a firm's own emissions after a correction by document.
func correctedDue(x *rule.Tx, year tx.Year, entity string) *rule.Cell {
	return x.At(rule.YearPartyKey(x.Key(), rangeCorrected, year, entity))
}

func (bookkeeper) Due(x *rule.Tx, entity string, year tx.Year) tx.Tonnes {
	e, _ := merger.FirmOf(x, entity, year)
	return dueFor(x, &e, year)
}

// dueFor returns what was charged for a firm's own emissions of a year, wherever it is booked.
func dueFor(x *rule.Tx, e *merger.Firm, year tx.Year) tx.Tonnes {
	if closed(x, year) {
		return closedDue(x, e.Id, year)
	}
	_, sum := ObligationOf(x, year, e.Holder)
	return merger.Due(x, e.Id, &sum)
}

// closedDue is dueFor in a closed year, whose obligations later mergers did not move.
func closedDue(x *rule.Tx, entity string, year tx.Year) tx.Tonnes {
	if c := correctedDue(x, year, entity); c.Exists() {
		return tx.Tonnes(c.Number())
	}
	_, sum := ObligationOf(x, year, debtorOf(x, entity, year))
	due := merger.Due(x, entity, &sum)
	if sum.Entity != entity {
		return due
	}
	for _, origin := range merger.Origins(x, entity) {
		if part := merger.DueCell(x, year, origin).Number(); part > 0 && debtorOf(x, origin, year).Id != entity {
			due += tx.Tonnes(part)
		}
	}
	return max(0, due)
}

// debtorOf returns the account that has the obligation for a firm's emissions: the firm, or one of its successors.
func debtorOf(x *rule.Tx, entity string, year tx.Year) rule.Account {
	for {
		a, _ := x.Account(entity)
		if _, o := ObligationOf(x, year, a); o.Due > 0 || !a.Closed {
			return a
		}
		if entity = x.Party(entity).Successor; entity == "" {
			return a
		}
	}
}
