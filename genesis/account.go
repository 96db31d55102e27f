package genesis

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"carbonledger/tx"
)

// Grant restricts one of a party's keys. An omitted field keeps the default: all rights, a person of its own, and no
// time limit.
type Grant struct {
	Key string `toml:"key"`
	// Rights lists the key's rights, separated by commas, such as "approve,view". Empty means all rights.
	Rights string `toml:"rights,omitempty"`
	// Person names the key's holder. Keys of one person count as one signer.
	Person string `toml:"person,omitempty"`
	// ValidFrom and ValidUntil limit when the key may be used. Each is an RFC 3339 time, or empty for no limit.
	ValidFrom  string `toml:"valid_from,omitempty"`
	ValidUntil string `toml:"valid_until,omitempty"`
}

// Account holds the initial settings of a party in the genesis document. Other accounts get such settings through
// transactions.
type Account struct {
	Party string `toml:"party"`
	// Grants restrict keys of the party. Each key must also be in the party's Keys.
	Grants  []Grant `toml:"grants,omitempty"`
	Contact string  `toml:"contact,omitempty"`
	// Restriction is "trading" (the account may place no orders), "use" (nothing leaves the account except to cover its
	// obligation), or empty for none.
	Restriction string `toml:"restriction,omitempty"`
	// Policies set how many of the party's persons must sign each operation.
	Policies []Policy `toml:"policies,omitempty"`
}

// Policy sets how many persons of a party must sign an operation.
type Policy struct {
	Operation string `toml:"operation"`
	Persons   uint32 `toml:"persons"`
}

// restrictions holds the name of each account restriction in a genesis document, indexed by tx.Restriction.
var restrictions = []string{"", "trading", "use"}

func (b *builder) accounts(d *Document, f *tx.Founding) {
	parties := map[string]*tx.OpenAccount{}
	for i := range f.Parties {
		parties[f.Parties[i].Id] = &f.Parties[i]
	}
	for i, a := range d.Accounts {
		at := fmt.Sprintf("accounts[%d].", i)
		b.once(at+"party", "account", a.Party)
		party := parties[a.Party]
		if party == nil {
			b.bad(at+"party", "%q is not among the parties: add it there, or remove this account", a.Party)
			continue
		}
		for _, g := range a.Grants {
			b.grant(at+"grants", party, &g)
		}
		s := tx.AccountSettings{Party: a.Party, Contact: a.Contact, Restriction: tx.Restriction(slices.Index(restrictions, a.Restriction))}
		if s.Restriction < 0 {
			b.bad(at+"restriction", "%q: use trading or use, or leave it out", a.Restriction)
		}
		b.plainText(at+"contact", a.Contact)
		for _, p := range a.Policies {
			b.once(at+"policies", "policy", p.Operation+" of "+a.Party)
			s.Policies = append(s.Policies, tx.Policy{Operation: p.Operation, Persons: p.Persons})
		}
		if s.Contact != "" || s.Restriction != tx.Unrestricted || s.Policies != nil {
			f.Accounts = append(f.Accounts, s)
		}
	}
}

func (b *builder) plainText(field, text string) {
	if strings.ContainsFunc(text, unicode.IsControl) {
		b.bad(field, "%q: use text without control characters", text)
	}
}

func (b *builder) grant(field string, party *tx.OpenAccount, g *Grant) {
	b.once(field, "the grant for", g.Key)
	i := slices.IndexFunc(party.Keys, func(k tx.ProvenKey) bool { return k.Key.String() == g.Key })
	if i < 0 {
		b.bad(field, "%q is not a key of %s: list it in the party's keys too", g.Key, party.Id)
		return
	}
	b.plainText(field, g.Person)
	rights, ok := tx.ParseRights(g.Rights)
	if !ok {
		b.bad(field, "%q: use rights from %s", g.Rights, tx.AllRights)
	}
	instant := func(text string) tx.Instant {
		if text == "" {
			return 0
		}
		t, err := time.Parse(time.RFC3339Nano, text)
		if err != nil || t.UnixMilli() <= 0 {
			b.bad(field, "%q: use a time such as 2024-01-01T00:00:00+08:00", text)
		}
		return tx.Instant(t.UnixMilli())
	}
	k := &party.Keys[i]
	k.Person, k.ValidFrom, k.ValidUntil = g.Person, instant(g.ValidFrom), instant(g.ValidUntil)
	if g.Rights != "" {
		k.Rights = uint32(rights)
	}
}

// writtenAccounts converts the key restrictions and account settings of f to the accounts section of a genesis
// document.
func writtenAccounts(f *tx.Founding) (all []Account) {
	settings := map[string]tx.AccountSettings{}
	for _, s := range f.Accounts {
		settings[s.Party] = s
	}
	for _, p := range f.Parties {
		s, has := settings[p.Id]
		a := Account{Party: p.Id, Contact: s.Contact, Restriction: restrictions[s.Restriction]}
		for _, policy := range s.Policies {
			a.Policies = append(a.Policies, Policy{policy.Operation, policy.Persons})
		}
		for _, k := range p.Keys {
			g := Grant{Key: k.Key.String(), Rights: tx.Right(k.Rights).String(), Person: k.Person}
			if k.ValidFrom != 0 {
				g.ValidFrom = writtenTime(k.ValidFrom)
			}
			if k.ValidUntil != 0 {
				g.ValidUntil = writtenTime(k.ValidUntil)
			}
			if g != (Grant{Key: g.Key}) {
				a.Grants = append(a.Grants, g)
			}
		}
		if has || a.Grants != nil {
			all = append(all, a)
		}
	}
	return all
}

func writtenTime(t tx.Instant) string {
	return time.UnixMilli(int64(t)).In(time.FixedZone("UTC+8", 8*60*60)).Format("2006-01-02T15:04:05.999Z07:00")
}
