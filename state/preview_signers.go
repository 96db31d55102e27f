package state

import (
	"slices"
	"strconv"
	"strings"

	"carbonledger/internal/previewing"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// A preview runs the unmodified rules, with stand-ins for the persons who have not signed. It adds stand-ins one at a
// time, for as long as the rejection asks for a signature and the new stand-in changes the rejection.

// standIn is a person whose signature a preview assumes.
type standIn struct {
	rule.KeyFacts
	// role is set if any party with that role could sign instead of this one.
	role tx.Role
}

// attempt is one trial execution of a transaction in a preview. x holds its uncommitted writes.
type attempt struct {
	x        *rule.Tx
	standIns []standIn
	receipt  tx.Receipt
	// approvers are the keys that have already signed the prepared transactions that the attempt carries out.
	approvers []rule.KeyFacts
}

// complete calls run with more and more stand-ins (assumed signers), and returns the last attempt that changed the
// outcome. If withholds reports that an attempt's result is confidential, complete sets p.withheld and stops.
func (p *preview) complete(run func([]standIn) *attempt, withholds func(*attempt) bool) *attempt {
	a := run(nil)
	p.withheld = withholds(a)
	for progress := true; progress && !p.stopped(); {
		progress = false
		p.options(a, func(standIns []standIn) (another bool) {
			next := run(standIns)
			if !p.exhausted && refusalOf(&next.receipt) == refusalOf(&a.receipt) {
				return true
			}
			p.withheld = withholds(next)
			if p.stopped() {
				a.standIns = standIns // the refusal that asked for them was not confidential
			} else {
				a, progress = next, true
			}
			return false
		})
	}
	return a
}

func refusalOf(r *tx.Receipt) tx.Rejection {
	return tx.Rejection{Reason: r.Reason, Operation: r.Operation, Subject: r.Subject, Have: r.Have, Want: r.Want}
}

// inPrepared is the prefix of a rejection's Subject when an approval fails in one of the prepared operations.
const inPrepared = "prepared operation "

// bareSubject returns a receipt's Subject without the prefix "prepared operation N: ".
func bareSubject(r *tx.Receipt) string {
	if _, subject, found := strings.Cut(r.Subject, ": "); found && strings.HasPrefix(r.Subject, inPrepared) {
		return subject
	}
	return r.Subject
}

// options yields the sets of stand-ins (assumed signers) that might overcome an attempt's rejection, the most likely
// first. A role can have thousands of parties, so the sets are built lazily.
func (p *preview) options(a *attempt, yield func([]standIn) bool) {
	wanted := true
	offer := func(earlier []standIn, role tx.Role, persons int, parties ...string) {
		for i := 0; i < len(parties) && wanted; i++ {
			if more := p.standInsOf(parties[i], role, persons, earlier); more != nil {
				wanted = yield(slices.Concat(earlier, more))
			}
		}
	}
	subject := strings.TrimPrefix(bareSubject(&a.receipt), "key limit: a signer of ")
	role := tx.Role(tx.Role_value[subject])
	_, isParty := p.ledger.Account(subject)
	ofSubject := func(s standIn) bool { return s.Party == subject }
	switch reason := a.receipt.Reason; {
	case reason == tx.MissingCosignature && role != tx.RoleUnspecified:
		offer(a.standIns, role, 1, p.partiesOf(role)...)
	case isParty && (reason == tx.NotSignedByParty || reason == tx.MissingCosignature || reason == tx.MissingSecondPerson):
		offer(a.standIns, 0, 1, subject)
	case reason == tx.MissingSecondPerson || reason == tx.SamePerson || reason == tx.MissingRight:
		present := []string{p.sender} // the refusal does not say whose person is missing
		for _, k := range a.x.Others {
			if !slices.Contains(present, k.Party) {
				present = append(present, k.Party)
			}
		}
		offer(a.standIns, 0, 1, present...)
		if reason == tx.MissingRight { // the registry can grant a right that no signer has
			for _, party := range p.partiesOf(tx.Registry) {
				registry, _ := p.ledger.Account(party)
				offer(a.standIns, tx.Registry, p.ledger.Strictest(&registry), party)
			}
		}
	default: // the rule may refuse the party chosen for a role, such as a banned verification body
		if i := slices.IndexFunc(a.standIns, ofSubject); i >= 0 && a.standIns[i].role != tx.RoleUnspecified {
			role = a.standIns[i].role
			later := p.partiesOf(role)[slices.Index(p.partiesOf(role), subject)+1:]
			offer(slices.DeleteFunc(slices.Clone(a.standIns), ofSubject), role, 1, later...)
		}
	}
}

// standInsOf returns the given number of new stand-ins (assumed signers) for a party, to add to earlier. It returns nil
// if the party is unknown, closed or has the most persons allowed. If the reader may read the party's keys, the
// stand-ins have only the rights that those keys have.
func (p *preview) standInsOf(party string, role tx.Role, persons int, earlier []standIn) (more []standIn) {
	have, rights := 0, ^tx.Right(0)
	for _, s := range earlier {
		if s.Party == party {
			have, role = have+1, s.role
		}
	}
	a, exists := p.ledger.Account(party)
	if !exists || a.Closed || have >= rule.MaxPersons {
		return nil
	}
	if p.viewer.ReadsWhole("GetParty", party) {
		if !a.Role.Institution() {
			p.viewer.Disclosed = append(p.viewer.Disclosed, party)
		}
		rights = 0
		for _, k := range p.usableKeys(party) {
			rights |= k.Rights
		}
	}
	for i := range persons {
		key := rule.KeyFacts{Party: party, Person: "\x00" + strconv.Itoa(have+i), Rights: rights}
		more = append(more, standIn{key, role})
	}
	return more
}

// usableKeys returns a party's keys that are neither revoked nor expired.
func (p *preview) usableKeys(party string) (keys []rule.KeyFacts) {
	for _, k := range p.ledger.Party(party).Keys {
		if k.RevokedHeight == 0 && (k.ValidUntil == 0 || k.ValidUntil >= p.ledger.Facts.Time) {
			keys = append(keys, rule.KeyFacts{Person: k.Person, Rights: tx.Right(k.Rights)})
		}
	}
	return keys
}

// partiesOf returns the IDs of the open accounts with a role. The reader's party comes first if it is among them.
func (p *preview) partiesOf(role tx.Role) []string {
	if _, searched := p.byRole[role]; !searched {
		p.byRole[role] = nil
		p.v.Source().Public().Scan([]byte{rule.RangeParty}, nil, func(value []byte) bool {
			var a tx.Party
			rule.Decode(value, &a)
			switch {
			case a.Role != role || a.ClosedHeight != 0:
			case a.Id == p.viewer.Reader.Party():
				p.byRole[role] = slices.Insert(p.byRole[role], 0, a.Id)
			default:
				p.byRole[role] = append(p.byRole[role], a.Id)
			}
			return true
		})
	}
	return p.byRole[role]
}

// noteMissing adds the stand-ins that one transaction needed to the result's list of missing signers. signed are the
// keys that have signed the transaction, or a prepared transaction that it approves.
func (p *preview) noteMissing(standIns []standIn, signed []rule.KeyFacts) {
	persons := map[string]uint32{}
	for _, s := range standIns {
		persons[s.Party]++
		missing := previewing.Signer{Party: s.Party}
		if s.role != tx.RoleUnspecified && !signedBy(signed, s.Party) {
			missing = previewing.Signer{Role: s.role}
		}
		i := slices.IndexFunc(p.Missing, func(m previewing.Signer) bool {
			return m.Party == missing.Party && m.Role == missing.Role
		})
		if i < 0 {
			i, p.Missing = len(p.Missing), append(p.Missing, missing)
		}
		if m := &p.Missing[i]; p.viewer.ReadsWhole("GetParty", s.Party) {
			m.Persons = max(m.Persons, persons[s.Party])
			m.TooFewPersons = m.Party != "" && p.personsLeft(s.Party, signed) < int(m.Persons)
		}
	}
}

// personsLeft counts the persons of a party who can do more than view, and have not signed.
func (p *preview) personsLeft(party string, signed []rule.KeyFacts) int {
	left := map[string]bool{}
	for _, k := range p.usableKeys(party) {
		has := func(s rule.KeyFacts) bool { return s.Party == party && s.Person == k.Person }
		if k.Rights&^tx.RightView != 0 && !slices.ContainsFunc(signed, has) {
			left[k.Person] = true
		}
	}
	return len(left)
}

// signedBy reports whether keys includes a key of the party that has more than the right to view.
func signedBy(keys []rule.KeyFacts, party string) bool {
	return slices.ContainsFunc(keys, func(k rule.KeyFacts) bool { return k.Party == party && k.Rights&^tx.RightView != 0 })
}
