// Package writers counts the emission reports that a body wrote in a province and year. Such a body is not
// independent there (Interim Regulations, Art. 13).
package writers

import (
	"carbonledger/state/book"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Range holds the counts. Package emission declares it.
const Range byte = 0x6d

// Cell is the count under a book.BodyKey.
func Cell(x *rule.Tx, year tx.Year, region, bodyKey string) *rule.Cell {
	return x.At(rule.YearPartyKey(x.Key(), Range, year, region+"\x00"+bodyKey))
}

// Wrote reports whether a body wrote a report, also before its account had a credit code.
func Wrote(x *rule.Tx, year tx.Year, region, body string) bool {
	return Cell(x, year, region, book.BodyKey(x, body)).Number() > 0 || Cell(x, year, region, body).Number() > 0
}
