package rule

import (
	"slices"

	"carbonledger/state/internal/effect"
	"carbonledger/tx"
)

// SigningPersons returns the distinct persons of the sender who signed with the right to prepare or to approve.
func (x *Tx) SigningPersons() (persons []string) {
	x.chargePersons(x.Own)
	for i := range x.Own {
		if x.Own[i].Rights&Consenting != 0 {
			persons = addOnce(persons, x.Own[i].Person)
		}
	}
	return persons
}

// SignedByOtherThan reports whether a person signed who took no part in an earlier decision. From protocol version 3 on
// that decision can have needed all of the sender's persons, who may then review it themselves.
func (x *Tx) SignedByOtherThan(earlier []string) bool {
	other := func(person string) bool { return !slices.Contains(earlier, person) }
	if x.onePerson() || slices.ContainsFunc(x.SigningPersons(), other) {
		return true
	}
	return x.Version >= effect.Since && !slices.ContainsFunc(x.usableKeys(x.Party(x.Asker.Id).Keys), func(k KeyFacts) bool {
		return k.Rights&Consenting != 0 && other(k.Person)
	})
}

// OnePerson reports whether this is a practice network that does without second persons.
func (x *Tx) OnePerson() bool { return x.onePerson() }

// NeedPersons is for a rule that needs more persons than its row may ask for.
func (x *Tx) NeedPersons(need int) *tx.Rejection {
	if have := len(x.SigningPersons()); have < need && !x.onePerson() {
		return Counted(tx.SamePerson, x.Asker.Id, have, need)
	}
	return nil
}

// WorkingDaysAfter returns the last of so many working days after a day.
func (c *Chain) WorkingDaysAfter(day tx.Day, days int) tx.Day {
	for days > 0 {
		if day = day.Next(); c.WorkingDay(day) {
			days--
		}
	}
	return day
}
