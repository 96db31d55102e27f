package worstcase

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"carbonledger/internal/driver"
	"carbonledger/state"
	"carbonledger/tx"
)

// firstDay is a Tuesday. A script clock starts on it at midnight.
const firstDay tx.Day = 20240102

// Founding is the genesis document of all cases: the newest protocol version, a script clock, a party of each role
// with two persons, and default parameters, except that the registry may issue any amount.
func Founding() tx.Founding {
	f := driver.Founding("worst-case", state.ProtocolVersion, firstDay)
	f.Hash, f.LogOrigin, f.FreeTransfers = sha256.Sum256([]byte("worst case")), "log.invalid/worst-case", true
	f.Validators = []tx.Validator{validator("n1", true)}
	f.Instruments = []tx.Instrument{
		{Code: "CEA21", Vintage: 2021, ReferencePrice: 7000}, {Code: "CEA22", Vintage: 2022, ReferencePrice: 8000},
		{Code: "CEA23", Vintage: 2023, ReferencePrice: 8000}, {Code: "CEA24", Vintage: 2024, ReferencePrice: 9000},
		{Code: "CEA25", Vintage: 2025},
	}
	for _, p := range []struct {
		id   string
		role tx.Role
	}{
		{"ministry", tx.Ministry}, {"registry", tx.Registry}, {"exchange", tx.Exchange}, {"bank", tx.SettlementBank},
		{"timekeeper", tx.Timekeeper}, {"hubei", tx.RegionDepartment}, {"hunan", tx.RegionDepartment}, {"court", tx.Court},
		{"ccer-registry", tx.CCERRegistry}, {"ccer-exchange", tx.CCERExchange}, {"verifier", tx.VerificationBody},
		{"e0", tx.KeyEmittingEntity}, {"e1", tx.KeyEmittingEntity}, {"e2", tx.KeyEmittingEntity},
	} {
		a := tx.OpenAccount{Id: p.id, Role: p.role}
		if p.role == tx.KeyEmittingEntity {
			a.Region = "hubei"
		}
		driver.AddParty(&f, a, firstKeys(p.id)...)
	}
	foundWith(&f, "allocation.unverified", "any")
	return f
}

// foundWith sets a parameter in a genesis document.
func foundWith(f *tx.Founding, name, value string) {
	f.Parameters = slices.DeleteFunc(f.Parameters, func(p tx.SetParameter) bool { return p.Name == name })
	f.Parameters = append(f.Parameters, tx.SetParameter{Name: name, From: f.Start.Day(), Value: value})
}

// persons is how many persons a party starts with. All of them sign.
const persons = 2

// Key is the key of one of a party's persons, who are numbered from 0.
func Key(party string, person int) tx.PrivateKey { return keyIn(tx.Ed25519, party, person) }

func keyIn(scheme tx.KeyScheme, party string, person int) tx.PrivateKey {
	key, err := tx.NewPrivateKey(scheme, digest(fmt.Sprint(scheme, party, "/", person)))
	check(err)
	return key
}

// firstKeys are the keys of the persons that a party starts with.
func firstKeys(party string) []tx.PrivateKey { return []tx.PrivateKey{Key(party, 0), Key(party, 1)} }

func validator(name string, voter bool) tx.Validator {
	return driver.Validator(name, voter, Key("node "+name, 0), Key("node "+name, 1))
}

// digest is the SHA-256 hash of a text.
func digest(text string) []byte {
	sum := sha256.Sum256([]byte(text))
	return sum[:]
}

// name is a prefix and a number, such as "firm7".
func name(prefix string, i int) string { return fmt.Sprint(prefix, i) }

// wide is a text of so many characters with three bytes each.
func wide(characters int) string { return strings.Repeat("碳", characters) }
