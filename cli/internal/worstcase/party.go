package worstcase

import (
	"fmt"
	"slices"
	"strings"

	"carbonledger/internal/driver"
	"carbonledger/state"
	"carbonledger/state/party"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// longestText has 64 characters, nearly all of four bytes. Two of them differ only at their ends.
func longestText(i int) string {
	return fmt.Sprintf("%s%04d", strings.Repeat("𠀀", rule.MaxDocument-4), i)
}

// longestID is an identifier of 24 characters.
func longestID(i int) string { return fmt.Sprintf("n%023d", i) }

// namedKeys are the keys of count persons with the longest names, numbered from first.
func (w *World) namedKeys(scheme tx.KeyScheme, id string, first, count int) (all []tx.ProvenKey) {
	for i := range count {
		all = append(all, w.proven(id, keyIn(scheme, id, first+i)))
		all[i].Person = longestText(first + i)
	}
	return all
}

// growParty adds persons to a party's first two until it has so many, and returns the keys of all.
func (w *World) growParty(scheme tx.KeyScheme, id string, total int) []tx.PrivateKey {
	all, added := w.Keys(id), w.namedKeys(scheme, id, persons, total-persons)
	by := id
	if id != "ministry" { // it agrees to the third person of a body
		by += "+ministry"
	}
	w.Each(by, len(added), func(i int) any { return &tx.AddKey{Key: added[i]} })
	for i := range added {
		all = append(all, keyIn(scheme, id, persons+i))
	}
	return all
}

// setAllPolicies gives a party the most policies: as many as version 2 has operations.
func (w *World) setAllPolicies(id string) {
	rules := slices.DeleteFunc(state.Rules(), func(r state.Rule) bool { return r.Since > 2 })
	w.Each(id, len(rules), func(i int) any { return &tx.SetPolicy{Operation: rules[i].Operation, Persons: 1} })
}

const largePartyCount = 40

// largeParties has an auditor, and the firms large0, large1 and so on with room for only one more key. e0 has every
// key and policy that it can have, and all its persons sign.
var largeParties = &Stage{Build: func(w *World) {
	w.Do("ministry", w.Account("auditor", tx.Auditor))
	w.Each("registry", largePartyCount, func(i int) any {
		a := w.Account(name("large", i), tx.KeyEmittingEntity)
		a.Keys = w.namedKeys(tx.Ed25519, a.Id, 0, party.MaxKeys-1)
		return a
	})
	w.setAllPolicies("e0")
	w.Keyring["e0"] = w.growParty(tx.Ed25519, "e0", party.MaxKeys)
}}

// recoverMinistry replaces half of the keys that the ministry can have. ministryRecoverers sign it.
func (w *World) recoverMinistry(round int) *tx.RecoverKeys {
	const half = party.MaxKeys / 2
	return &tx.RecoverKeys{Party: "ministry", Keys: w.namedKeys(tx.SM2, "ministry", half*(1+round), half), Document: "d"}
}

const ministryRecoverers = "registry+exchange+auditor"

var ministryInRecovery = &Stage{On: largeParties, Build: func(w *World) {
	w.growParty(tx.Ed25519, "ministry", party.MaxKeys/2)
	w.Do(ministryRecoverers, w.recoverMinistry(0))
}}

func init() {
	for variant, scheme := range []tx.KeyScheme{tx.Ed25519, tx.SM2} {
		add("OpenAccount/"+[]string{"Ed25519", "SM2"}[variant], nil, func(w *World) Input {
			return many("registry", plenty, func(i int) any {
				a := w.Account(name("a", i), tx.KeyEmittingEntity)
				for len(a.Keys) < party.MaxKeys {
					a.Keys = append(a.Keys, w.proven(a.Id, keyIn(scheme, a.Id, len(a.Keys))))
				}
				return a
			})
		})
	}
	add("AddKey", nil, func(w *World) Input {
		w.setAllPolicies("e0")
		keys := w.namedKeys(tx.SM2, "e0", persons, party.MaxKeys-persons)
		return many("e0", len(keys), func(i int) any { return &tx.AddKey{Key: keys[i]} })
	})
	add("RevokeKey", largeParties, func(w *World) Input {
		delete(w.Keyring, "e0")
		return many("e0", party.MaxKeys-persons, func(i int) any { return &tx.RevokeKey{Key: Key("e0", persons+i).Public()} })
	})
	add("SetPolicy", largeParties, func(*World) Input {
		return repeated("e0", 200, &tx.SetPolicy{Operation: "Transfer", Persons: rule.MaxPersons})
	})
	add("SetKeyLimit", largeParties, func(*World) Input {
		return many("e0", 200, func(i int) any {
			return &tx.SetKeyLimit{Key: Key("e0", i%party.MaxKeys).Public(), Tonnes: tx.Tonnes(200e6 + i), Amount: 1e12, DayTonnes: 250e6, DayAmount: 1e12}
		})
	})
	add("SetKeyRights", largeParties, func(*World) Input {
		return many("e0", 200, func(i int) any { // each removes a right, so that the persons are counted
			removed := tx.RightTrade << (i / party.MaxKeys % 2)
			return &tx.SetKeyRights{Key: Key("e0", i%party.MaxKeys).Public(), Rights: uint32(tx.AllRights &^ removed)}
		})
	})
	add("RecoverKeys/firm", largeParties, func(w *World) Input {
		return many("registry+ministry", largePartyCount, func(i int) any {
			id := name("large", i)
			return &tx.RecoverKeys{Party: id, Keys: w.namedKeys(tx.SM2, id, 0, 1), Document: "d"}
		})
	})
	add("RecoverKeys/ministry", ministryInRecovery, func(w *World) Input {
		return many(ministryRecoverers, plenty, func(i int) any { return w.recoverMinistry(1 + i) })
	})
	add("StopRecovery", ministryInRecovery, func(*World) Input { return one("ministry", &tx.StopRecovery{}) })
	add("RestrictAccount", funded, func(*World) Input {
		return many("registry", firmCount, func(i int) any {
			return &tx.RestrictAccount{Party: name("f", i), Restriction: tx.NoUse, Document: "d"}
		})
	})
	add("RestrictAccount/large", largeParties, func(*World) Input {
		return many("registry", largePartyCount, func(i int) any {
			return &tx.RestrictAccount{Party: name("large", i), Restriction: tx.NoUse, Document: "d"}
		})
	})
	add("SetGroup", funded, func(*World) Input {
		return many("registry", firmCount, func(i int) any { return &tx.SetGroup{Party: name("f", i), Group: "g", Document: "d"} })
	})
}

// fullPreparation repeats an operation until a prepared transaction is nearly full.
func fullPreparation(message any) *tx.Prepare {
	const bytes = 49_800
	each := (&tx.Prepare{Operations: []tx.Operation{driver.Operation(message)}}).Size()
	return &tx.Prepare{Operations: operations(bytes/each, func(int) any { return message })}
}

// prepareAlone has a party's first person prepare, and returns the prepared transaction's id.
func (w *World) prepareAlone(id string, p *tx.Prepare) []byte {
	all := w.Keys(id)
	w.Keyring[id] = all[:1]
	defer func() { w.Keyring[id] = all }()
	return w.Do(id, p).Id
}

// fullPreparations are prepared transactions of e0 with the most operations. Their last operation needs a third person.
func (w *World) fullPreparations() (ids [][]byte) {
	w.growParty(tx.Ed25519, "e0", 3)
	w.Do("e0", &tx.SetPolicy{Operation: "MoveHolding", Persons: 3})
	p := fullPreparation(&tx.Transfer{})
	p.Operations = append(p.Operations, driver.Operation(&tx.MoveHolding{}))
	for range 12 {
		ids = append(ids, w.prepareAlone("e0", p))
	}
	return ids
}

func init() {
	prepare := func(message any) Input {
		in := one("e0", fullPreparation(message))
		in.Alone = true
		return in
	}
	add("Prepare", nil, func(w *World) Input {
		w.setAllPolicies("e0")
		return prepare(&tx.Transfer{})
	})
	// Each signature hashes the whole body.
	add("Prepare/signers", largeParties, func(*World) Input { return prepare(&tx.Pledge{Condition: longestText(0)}) })
	add("Prepare/SM2-signers", nil, func(w *World) Input {
		w.Keyring["e0"] = w.growParty(tx.SM2, "e0", party.MaxKeys)
		return prepare(&tx.Pledge{Condition: longestText(0)})
	})
	add("Approve/waiting", nil, func(w *World) Input {
		ids := w.fullPreparations()
		return many("e0", len(ids), func(i int) any { return &tx.Approve{Prepared: ids[i]} })
	})
	add("Approve/last", funded, func(w *World) Input {
		move := &tx.MoveHolding{Instrument: "CEA22", Tonnes: 1, To: tx.TradingAvailable}
		return one("e0", &tx.Approve{Prepared: w.prepareAlone("e0", fullPreparation(move))})
	})
	add("WithdrawPrepared", nil, func(w *World) Input {
		ids := w.fullPreparations()
		return many("e0", len(ids), func(i int) any { return &tx.WithdrawPrepared{Prepared: ids[i]} })
	})
}
