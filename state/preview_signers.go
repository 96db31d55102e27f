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

// complete repeats a refused attempt with more stand-ins, and returns the last one that got further. signers are the
// keys that did sign.
func (p *preview) complete(a *attempt, signers []rule.KeyFacts, run func([]standIn) *attempt) *attempt {
	for progress := true; progress && lacksSigner(&a.receipt) && !p.stopped(); {
		progress = false
		options := p.options(a, signers)
		for i, more := range options {
			next := run(slices.Concat(a.standIns, more))
			if p.stopped() {
				a.standIns = next.standIns // the refusal that asked for them was not confidential
				return a
			}
			unfit := more[0].role != tx.RoleUnspecified && i+1 < len(options) &&
				bareSubject(&next.receipt) == more[0].Party && !lacksSigner(&next.receipt)
			if !unfit && refusalOf(&next.receipt) != refusalOf(&a.receipt) {
				a, progress = next, true
				break
			}
		}
	}
	return a
}

func refusalOf(r *tx.Receipt) tx.Rejection {
	return tx.Rejection{Reason: r.Reason, Operation: r.Operation, Subject: r.Subject, Have: r.Have, Want: r.Want}
}

func lacksSigner(r *tx.Receipt) bool {
	return slices.Contains([]tx.Reason{
		tx.NotSignedByParty, tx.MissingRight, tx.MissingSecondPerson, tx.SamePerson, tx.MissingCosignature,
	}, r.Reason)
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

// options returns the ways in which more stand-ins might overcome a refusal, the most likely first.
func (p *preview) options(a *attempt, signers []rule.KeyFacts) (all [][]standIn) {
	subject := bareSubject(&a.receipt)
	present := []string{p.sender}
	for _, k := range signers {
		present = append(present, k.Party)
	}
	for _, s := range a.standIns {
		present = append(present, s.Party)
	}
	offer := func(role tx.Role, persons int, parties ...string) {
		for _, party := range parties {
			more := p.standInsOf(party, role, persons, a.standIns)
			if more != nil && !slices.ContainsFunc(all, func(o []standIn) bool { return o[0].Party == party }) {
				all = append(all, more)
			}
		}
	}
	role := tx.Role(tx.Role_value[subject])
	switch {
	case a.receipt.Reason == tx.MissingCosignature && role != tx.RoleUnspecified:
		offer(role, 1, p.partiesOf(role)...)
	case a.receipt.Reason == tx.MissingCosignature, slices.Contains(present, subject):
		offer(0, 1, subject)
	default: // the refusal does not say whose person is missing
		offer(0, 1, present...)
	}
	if a.receipt.Reason == tx.MissingRight { // the registry can grant a right that no signer has
		for _, party := range p.partiesOf(tx.Registry) {
			registry, _ := p.ledger.Account(party)
			offer(tx.Registry, p.ledger.Strictest(&registry), party)
		}
	}
	return all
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
	if a, exists := p.ledger.Account(party); !exists || a.Closed || have >= rule.MaxPersons {
		return nil
	}
	if p.readsKeys(party) {
		rights = 0
		for _, k := range p.usableKeys(party) {
			rights |= k.Rights
		}
	}
	for i := range persons {
		more = append(more, standIn{rule.KeyFacts{Party: party, Person: "\x00" + strconv.Itoa(have+i), Rights: rights}, role})
	}
	return more
}

func (p *preview) readsKeys(party string) bool {
	whole, _ := p.viewer.Reader.Reads("GetParty", party, "")
	return whole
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

// partiesOf returns the open accounts that can sign for a role. If the reader has that role, it is the only one.
func (p *preview) partiesOf(role tx.Role) []string {
	if reader, _ := p.ledger.Account(p.viewer.Reader.Party()); reader.Role == role {
		return []string{reader.Id}
	}
	if _, searched := p.byRole[role]; !searched {
		p.byRole[role] = nil
		p.v.Source().Public().Scan([]byte{rule.RangeParty}, nil, func(value []byte) bool {
			var a tx.Party
			rule.Decode(value, &a)
			if a.Role == role && a.ClosedHeight == 0 {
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
		if m := &p.Missing[i]; p.readsKeys(s.Party) {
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
