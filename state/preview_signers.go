package state

import (
	"slices"
	"strconv"
	"strings"

	"carbonledger/internal/previewing"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// A preview runs the rules as they are, with stand-ins for the persons who have not signed. It adds one at a time, as
// long as a refusal asks for a signature and the stand-in changes that refusal.

// standIn is a person whose signature a preview assumes.
type standIn struct {
	rule.KeyFacts
	// role is set if any party of that role could sign instead.
	role tx.Role
}

// attempt is one run of a transaction, with the records as it left them.
type attempt struct {
	x        *rule.Tx
	standIns []standIn
	receipt  tx.Receipt
	// approvers have signed the prepared transactions that it carries out.
	approvers []rule.KeyFacts
}

// complete makes attempts with more and more stand-ins, and returns the last one that got further. It stops
// before an attempt whose result the reader may not get.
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

// inPrepared begins the subject of a refused approval.
const inPrepared = "prepared operation "

// bareSubject is a refusal's subject without the number of a prepared operation.
func bareSubject(r *tx.Receipt) string {
	if _, subject, found := strings.Cut(r.Subject, ": "); found && strings.HasPrefix(r.Subject, inPrepared) {
		return subject
	}
	return r.Subject
}

// options yields the sets of stand-ins that might overcome an attempt's refusal, the most likely first. A role can have
// thousands of parties, so each set is made when it is needed.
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
	default: // the rule may refuse the party that stands for a role, such as a body that is banned
		if i := slices.IndexFunc(a.standIns, ofSubject); i >= 0 && a.standIns[i].role != tx.RoleUnspecified {
			role = a.standIns[i].role
			later := p.partiesOf(role)[slices.Index(p.partiesOf(role), subject)+1:]
			offer(slices.DeleteFunc(slices.Clone(a.standIns), ofSubject), role, 1, later...)
		}
	}
}

// standInsOf returns further persons of a party, or nil if it can have no more. If the reader may read the party's
// keys, they have only the rights that one of those has.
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

// usableKeys are a party's keys that can sign now or later.
func (p *preview) usableKeys(party string) (keys []rule.KeyFacts) {
	for _, k := range p.ledger.Party(party).Keys {
		if k.RevokedHeight == 0 && (k.ValidUntil == 0 || k.ValidUntil >= p.ledger.Facts.Time) {
			keys = append(keys, rule.KeyFacts{Person: k.Person, Rights: tx.Right(k.Rights)})
		}
	}
	return keys
}

// partiesOf returns the open accounts that can sign for a role. The reader comes first.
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

// noteMissing adds the stand-ins of one transaction to the signers that the result names. signed are the keys that
// have signed it, or what it approves.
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

// signedBy reports whether one of the keys is a party's, and can do more than view.
func signedBy(keys []rule.KeyFacts, party string) bool {
	return slices.ContainsFunc(keys, func(k rule.KeyFacts) bool { return k.Party == party && k.Rights&^tx.RightView != 0 })
}
