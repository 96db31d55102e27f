package book

import (
	"cmp"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

const (
	rangeProjectCount byte = 0x4f
	rangeProduct      byte = 0x57
	rangeSerial       byte = 0x58
	// RangeBeneficiary indexes serial ranges by beneficiary. A value is the key of the range.
	RangeBeneficiary byte = 0x59
	rangeStanding    byte = 0x5b
)

var serialRecords = []rule.Record{
	{Range: rangeProjectCount, Name: "highest number of a CCER project", Numbers: "project"},
	{Range: rangeProduct, Name: "CCER product", Key: "batch", Message: rule.A[tx.Product]},
	{Range: rangeSerial, Name: "serial range", Key: "batch number", Past: rule.KeptAndProven, Message: rule.A[tx.SerialRange]},
	{Range: RangeBeneficiary, Name: "serial range by beneficiary", Key: "beneficiary batch number", Value: "key of the range"},
	{Range: rangeStanding, Name: "standing of a project owner", Key: "party", Owner: "party", Message: rule.A[tx.OwnerStanding]},
}

// ProjectCount is the highest project number in use, on this ledger or in a product of its opening position.
func ProjectCount(x *rule.Tx) *rule.Cell { return x.At(append(x.Key(), rangeProjectCount)) }

// ProductNamed returns a product. A typed batch has such a record only once it has a price.
func ProductNamed(x *rule.Tx, batch string) (*rule.Cell, *tx.Product) {
	return rule.Read[tx.Product](x, rule.KeyOf1(x.Key(), rangeProduct, batch))
}

// SerialKey is the key of the range that ends with a serial number.
func SerialKey(batch string, last int64) []byte {
	return rule.AppendNumbers(rule.KeyOf2(nil, rangeSerial, batch, ""), last)
}

// StandingOf returns a project owner's bans and debts.
func StandingOf(x *rule.Tx, party string) (*rule.Cell, *tx.OwnerStanding) {
	c, s := rule.Read[tx.OwnerStanding](x, rule.KeyOf1(x.Key(), rangeStanding, party))
	s.Owner = party
	return c, s
}

// CheckNoCompensation refuses a party that owes compensation for false credits.
func CheckNoCompensation(x *rule.Tx, party string) *tx.Rejection {
	if x.Version < 2 {
		return nil
	}
	if _, s := StandingOf(x, party); s.Owed > 0 {
		return rule.About(tx.CompensationOwed, party)
	}
	return nil
}

// putSerials gives a cancellation the next numbers of its batch. s has what the holder stated about it.
func putSerials(x *rule.Tx, k *tx.Cancellation, batch *tx.Reduction, s tx.SerialRange) {
	s.Batch, s.ProjectName, s.First, s.Last = k.Batch, batch.Project, k.FirstSerial, k.FirstSerial-1+int64(k.Tonnes)
	s.Cancellation, s.Owner, s.Kind, s.Day, s.Obligation = k.Cancellation, k.Owner, k.Kind, k.Day, k.Booked
	s.Beneficiary = cmp.Or(s.Beneficiary, k.Owner)
	_, product := ProductNamed(x, k.Batch)
	for _, issue := range product.Issues {
		if issue.First <= s.Last && s.First <= issue.Last {
			s.Issues = append(s.Issues, issue)
		}
	}
	key := SerialKey(k.Batch, s.Last)
	x.SetMessage(x.At(key), &s)
	x.Set(x.At(rule.KeyOf2(x.Key(), RangeBeneficiary, s.Beneficiary, string(key[1:]))), key)
}
