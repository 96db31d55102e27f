package migrate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"carbonledger/cli/position"
	"carbonledger/state"
	"carbonledger/tx"
)

// Plan is what a new network starts with.
type Plan struct {
	Founding tx.Founding
	Position position.Position
	// Notes list everything that was not carried, or was carried in another form.
	Notes []string

	old     *Ledger
	parties map[string]*tx.Party
}

// Convert plans a network that continues an old ledger. network has what is new: chain id, start, validators and
// log. moreKeys, by party, are added with all rights, each as another person.
func Convert(old *Ledger, network tx.Founding, moreKeys map[string][]tx.PublicKey) (*Plan, error) {
	if open := old.OpenBusiness(); open != nil {
		return nil, fmt.Errorf("the old ledger has open business: %s", strings.Join(open, "; "))
	}
	if network.ChainID == old.ChainID {
		return nil, fmt.Errorf("the old network has the chain id %s: choose another, so that people can tell them apart", old.ChainID)
	}
	if network.Start < old.Time {
		return nil, fmt.Errorf("the start, %s, is before the old ledger's last block at %s: choose a later one", network.Start, old.Time)
	}
	p := &Plan{Founding: network, old: old, parties: map[string]*tx.Party{}, Notes: old.Unbooked()}
	for i := range old.Parties {
		p.parties[old.Parties[i].Id] = &old.Parties[i]
	}
	f := &p.Founding
	f.ProtocolVersion, f.ScriptClock, f.FreeTransfers, f.ClosedDays = state.ProtocolVersion, old.ScriptClock, old.FreeTransfers, old.ClosedDays
	for _, i := range old.Instruments {
		f.Instruments = append(f.Instruments, i.Instrument)
	}
	p.parameters()
	if err := p.accounts(moreKeys); err != nil {
		return nil, err
	}
	p.units()
	p.claims()
	p.duties()
	p.market()
	if old.Prepared > 0 {
		p.note("%d prepared transactions were never approved and are not carried", old.Prepared)
	}
	if problems := p.Position.Problems(); problems != nil {
		return nil, fmt.Errorf("the position does not add up: %s", strings.Join(problems, "; "))
	}
	return p, nil
}

func (p *Plan) note(format string, a ...any) { p.Notes = append(p.Notes, fmt.Sprintf(format, a...)) }

func (p *Plan) isOpen(party string) bool {
	return p.parties[party] != nil && p.parties[party].ClosedHeight == 0
}

func (p *Plan) parameters() {
	for _, v := range p.old.Parameters {
		names := []string{v.Name}
		switch v.Name {
		case "log.witnesses":
			p.note("parameter log.witnesses is not carried: set it once the witnesses know the new log")
			continue
		case "carryover.base":
			names = []string{"carryover.base.power", "carryover.base.steel", "carryover.base.cement", "carryover.base.aluminium"}
			p.note("parameter carryover.base is carried once for each sector")
		}
		for _, name := range names {
			if err := cmp.Or(state.CheckParameter(&p.Founding, name, v.Value)); err != nil {
				p.note("parameter %s from %s is not carried: %v", name, v.From, err)
				continue
			}
			p.Founding.Parameters = append(p.Founding.Parameters, tx.SetParameter{Name: name, From: v.From, Value: v.Value})
		}
	}
}

func (p *Plan) accounts(moreKeys map[string][]tx.PublicKey) error {
	for _, id := range slices.Sorted(maps.Keys(moreKeys)) {
		if !p.isOpen(id) {
			return fmt.Errorf("a key is added for %q, which has no open account", id)
		}
	}
	// A genesis document lists a region before its entities.
	parties := slices.Clone(p.old.Parties)
	slices.SortStableFunc(parties, func(a, b tx.Party) int { return cmp.Compare(a.Role, b.Role) })
	var single []string
	for i := range parties {
		old := &parties[i]
		if old.ClosedHeight != 0 {
			p.note("account %s is closed and is not carried", old.Id)
			continue
		}
		account, persons := p.account(old), map[string]bool{}
		for _, key := range moreKeys[old.Id] {
			account.Keys = append(account.Keys, tx.ProvenKey{Key: key})
			p.note("account %s gets the added key %s, with all rights", old.Id, &key)
		}
		for _, k := range account.Keys {
			if k.ValidUntil == 0 || k.ValidUntil >= p.Founding.Start {
				persons[cmp.Or(k.Person, k.Key.String())] = true
			}
		}
		if old.Role.Institution() && len(persons) < 2 {
			single = append(single, old.Id)
		}
		p.Founding.Parties = append(p.Founding.Parties, account)
		p.settings(old)
	}
	if single != nil {
		return fmt.Errorf("an institution now needs two persons, and these have one: %s; give each a second key with --add-key PARTY=KEY",
			strings.Join(single, ", "))
	}
	return nil
}

func (p *Plan) account(old *tx.Party) tx.OpenAccount {
	a := tx.OpenAccount{Id: old.Id, Role: old.Role, Name: old.Name, Region: old.Region, USCC: old.USCC, Sector: old.Sector}
	if old.Role != tx.KeyEmittingEntity && old.Region != "" {
		a.Region = ""
		p.note("account %s is not an entity, so its region %s is not carried", old.Id, old.Region)
	}
	for _, k := range old.Keys {
		if k.RevokedHeight != 0 {
			continue
		}
		key := tx.ProvenKey{Key: k.Key, ValidFrom: k.ValidFrom, ValidUntil: k.ValidUntil}
		if tx.Right(k.Rights) != tx.AllRights {
			key.Rights = k.Rights
		}
		if k.Person != k.Key.String() {
			key.Person = k.Person
		}
		a.Keys = append(a.Keys, key)
	}
	return a
}

func (p *Plan) settings(old *tx.Party) {
	s := tx.AccountSettings{Party: old.Id, Contact: old.Contact, Restriction: old.Restriction}
	for _, policy := range old.Policies {
		if policy.Operation == "BookOffset" {
			p.note("the policy of %s for BookOffset is not carried: the operation no longer exists", old.Id)
		} else {
			s.Policies = append(s.Policies, policy)
		}
	}
	if s.Contact != "" || s.Restriction != tx.Unrestricted || s.Policies != nil {
		p.Founding.Accounts = append(p.Founding.Accounts, s)
	}
}
