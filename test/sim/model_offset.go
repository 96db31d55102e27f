package sim

import (
	"carbonledger/tx"
)

var offsetAnswers = []answer{
	to((*model).applyOffset),
}

func (m *model) applyOffset(o *tx.Offset) verdict {
	me := m.body.Party
	b, known := m.batches[o.Batch]
	if !known {
		return refuse(tx.UnknownBatch)
	}
	if v := positive(int64(o.Tonnes)); v != fine {
		return v
	}
	if v := m.applies(o.Application); v != fine {
		return v
	}
	at, n := yearly{me, o.Year}, int64(o.Tonnes)
	d := m.obligations[at]
	due := d.due > 0
	limit, held := m.shareOf("offset.share", d.due)-d.offset-d.offsetSubmitted, m.ccer[of{me, o.Batch}]
	if most := min(limit, d.left(), held); o.OrRest && most > 0 {
		n = min(n, most)
	}
	switch {
	case !due:
		return refuse(tx.NoObligation)
	case b.old && m.today() > m.date("ccer.old.until", m.today()):
		return refuse(tx.ReductionTooOld)
	case n > limit:
		return refuse(tx.OffsetOverLimit, limit, n)
	case n > d.left():
		return refuse(tx.SurrenderOverDue, d.left(), n)
	case n > held:
		return refuse(tx.InsufficientHolding, held, n)
	}
	set(m, m.ccer, of{me, o.Batch}, held-n)
	d.submitted, d.offsetSubmitted = d.submitted+n, d.offsetSubmitted+n
	m.nowOwes(at, d)
	set(m, m.applications, of{me, o.Application}, application{
		kind: tx.OffsetApplication, batch: o.Batch, beneficiary: me, tonnes: n, year: o.Year, decider: m.parties[me].region, on: m.today(),
	})
	return fine
}

// offsetEnds cancels the CCER of an application and counts them, or returns them.
func (m *model) offsetEnds(name of, a application, approved bool) {
	a.decided = true
	set(m, m.applications, name, a)
	m.due(a, func(d *duty) {
		d.submitted, d.offsetSubmitted = d.submitted-a.tonnes, d.offsetSubmitted-a.tonnes
		if approved {
			m.handIn(yearly{a.beneficiary, a.year}, d, a.tonnes, a.on)
			d.offset = d.offset + a.tonnes
		}
	})
	if !approved {
		at := of{name.party, a.batch}
		set(m, m.ccer, at, m.ccer[at]+a.tonnes)
	}
}
