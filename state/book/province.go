package book

import (
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// ParameterVerified, followed by a year, names the sectors that get exactly their verified emissions.
const ParameterVerified = "allocation.verified."

// AsVerified says that all of an entity's sectors get exactly their verified emissions of a year. They
// stay in the province's account, and are surrendered from there. A sector that only reports does not count.
func AsVerified(x *rule.Tx, year tx.Year, of []tx.Sector) bool {
	s := x.Parameter(ParameterVerified+rule.YearName(year), x.Facts.Day())
	if s == "" {
		return false
	}
	sectors, ok := rule.ParseSectors(s)
	if !ok {
		panic("state: the sectors of " + rule.YearName(year) + " do not parse")
	}
	return x.Coverage().AllIn(sectors, of, year)
}

// StaysAtProvince reports whether an entity's units of a vintage must be surrendered from the province's account.
// Protocol version 1 does not enforce this.
func StaysAtProvince(x *rule.Tx, e *rule.Account, vintage tx.Year) bool {
	return x.Version >= 2 && AsVerified(x, vintage, e.Sectors)
}
