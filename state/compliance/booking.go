package compliance

import (
	"slices"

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

// begin names what is corrected.
func (c *booking) begin(x *rule.Tx, kind string, e *merger.Firm, year tx.Year) {
	c.Kind, c.Party, c.Subject, c.Year = kind, e.Holder.Id, e.Id, year
	if closed(x, year) {
		c.BookedYear = openYearAfter(x, year)
	}
}

func (bookkeeper) SetEmissions(x *rule.Tx, v *tx.Verification, r tx.CorrectionRecord) *tx.Rejection {
	c := booking(r)
	e, _ := merger.FirmOf(x, v.Entity, v.Year)
	cell, before := verification(x, v.Year, e.Id)
	x.SetMessage(cell, v)
	c.OriginalHeight = before.Height
	c.Changes = slices.Insert(c.Changes, 0, correction.Tonnes("emissions", before.Tonnes, v.Tonnes))
	return c.setDue(x, &e, v.Year, v.Tonnes)
}

// setDue replaces what is due for a firm's own emissions.
func (c *booking) setDue(x *rule.Tx, e *merger.Firm, year tx.Year, tonnes tx.Tonnes) (n *tx.Rejection) {
	c.begin(x, "emissions", e, year)
	before, debtor := dueFor(x, e, year), debtorOf(x, e.Id, year)
	if c.BookedYear != 0 {
		// The debtor's own part is fixed first, because lapsing arrears change the sum from which it follows.
		x.SetNumber(correctedDue(x, year, debtor.Id), int64(closedDue(x, debtor.Id, year)))
	} else if e.Merged() {
		x.SetNumber(merger.DueCell(x, year, e.Id), int64(tonnes))
	}
	if c.Document != "" {
		x.SetNumber(correctedDue(x, year, e.Id), int64(tonnes))
	}
	c.note("obligation", before, tonnes)
	if tonnes > before {
		n = c.raise(x, e.Holder, tonnes-before)
	} else if tonnes < before {
		n = c.lower(x, e.Holder, debtor, before-tonnes)
	}
	c.Public = true
	correction.Record(x, tx.CorrectionRecord(*c))
	return n
}

// raise adds a supplementary obligation. Only a correction by document gives more time than the year's deadline.
func (c *booking) raise(x *rule.Tx, holder rule.Account, tonnes tx.Tonnes) (n *tx.Rejection) {
	deadline := supplement.NewDeadline(x)
	if c.BookedYear != 0 {
		n = charge(x, holder, c.Year, tonnes)
	} else {
		d := dutyOf(x, c.Year, holder)
		if ofYear := Deadline(x, c.Year); c.Document != "" && ofYear != 0 && deadline > ofYear {
			d.detail.Add(tx.Supplement{Year: c.Year, Tonnes: tonnes, Open: tonnes, Deadline: deadline})
		} else {
			deadline = ofYear
		}
		n = d.addDue(tonnes)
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

// lower first ends what is still owed for the year, and refunds the rest. The debtor has the year's obligation.
func (c *booking) lower(x *rule.Tx, holder, debtor rule.Account, tonnes tx.Tonnes) *tx.Rejection {
	cancelled, n := cancelSupplements(x, holder, c.Year, tonnes)
	if n != nil {
		return n
	}
	d := dutyOf(x, c.Year, debtor)
	owed := d.missing() - d.detail.Open()
	lapsed := min(tonnes-cancelled, owed)
	surplus := tonnes - cancelled - lapsed
	returned := d.giveBackSurplus(holder.Id, surplus)
	if c.BookedYear != 0 {
		c.note("arrears", owed, owed-lapsed)
	} else {
		d.uncover(surplus - returned)
		d.detail.Refund(surplus)
		d.Forced = max(0, d.Forced-surplus)
		lapsed += surplus
	}
	d.detail.Save()
	if n := d.addDue(-lapsed); n != nil {
		return n
	}
	useCredit(x, holder, surplus-returned)
	c.note("supplement", cancelled, 0)
	c.note("returned", 0, returned)
	c.note("credit", 0, surplus-returned)
	return nil
}

// correctedDue is what is due for a firm's own emissions after a correction by document.
func correctedDue(x *rule.Tx, year tx.Year, entity string) *rule.Cell {
	return x.At(rule.YearPartyKey(x.Key(), rangeCorrected, year, entity))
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
