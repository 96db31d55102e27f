package rule

import (
	"slices"

	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/meter"
	"carbonledger/tx"
)

// Covers lists the operations for which a policy on the named one binds a party of a role in a protocol version.
func Covers(operation string, role tx.Role, version uint32) (all []string) {
	named := InVersion(operation, version)
	if named == nil {
		return nil
	}
	for _, r := range tableOfRules {
		if r == named || version >= effect.Since && r.Since <= version && (r.Effects&named.Effects).Binding(role) != 0 {
			all = append(all, r.Operation)
		}
	}
	return all
}

// personsByEffect is the most persons that a parameter or a party's policy requires for any of the effects.
func (x *Tx) personsByEffect(effects effect.Set, a *Account) (n int) {
	if effects = effects.Binding(a.Role); effects == 0 || x.Version < effect.Since {
		return 0
	}
	for _, r := range tableOfRules {
		if r.Effects&effects == 0 || r.Since > x.Version {
			continue
		}
		// A block reads each of these few records from the store at most once, so only the access is charged.
		x.Meter.Add(priceAccess)
		if x.at(KeyOf1(x.Key(), RangeParameter, r.personsParameter)).Exists() {
			n = max(n, x.personsByParameter(r))
		}
	}
	x.Meter.Add(priceLookUp * meter.Work(len(a.Policies)))
	for _, p := range a.Policies {
		if int(p.Persons) > n && Named[p.Operation].Effects&effects != 0 {
			n = int(p.Persons)
		}
	}
	return n
}

// guarded raises the persons who change a party's keys and policies from n to what it needs through an effect or for a
// cosignature. Before version 3 nobody checked that the party has so many, so all its persons are always enough.
func (x *Tx) guarded(n int, effects effect.Set, a *Account) int {
	if x.Version < effect.Since {
		return n
	}
	if a.Role.HoldsCCER() { // it cosigns its trades
		effects |= effect.Trade
	}
	need := x.personsByEffect(effects, a)
	for _, p := range a.Policies {
		if p.Operation != "Approve" {
			need = max(need, int(p.Persons))
		}
	}
	if need <= n {
		return n
	}
	return max(n, x.countPersons(x.Party(a.Id).Keys, need))
}

// OrderSignedBy checks a signed order against its trader's policies and key limits, from protocol version 3 on. Further
// persons sign the order itself, or the transaction that registers it. maker is the order's first key.
func (x *Tx) OrderSignedBy(trader *Account, maker KeyFacts) *tx.Rejection {
	if x.Version < effect.Since {
		return nil
	}
	keys := []KeyFacts{maker}
	for _, s := range x.running.GetRegisterOrder().Order.Cosignatures {
		switch k, ok := x.KeyOwner(&s.Key); {
		case !ok || k.Party != trader.Id:
			return About(tx.OrderKeyUnknown, s.Key.String())
		case k.Revoked != 0:
			return About(tx.OrderKeyRevoked, s.Key.String())
		case k.Rights&tx.RightApprove == 0 || !k.Valid(x.Facts.Time):
			return About(tx.OrderKeyRight, s.Key.String())
		default:
			keys = append(keys, k)
		}
	}
	return x.agreesWith(trader, For(x.running), slices.Concat(keys, x.cosigners(trader.Id, tx.RightApprove)), tx.RightTrade)
}
