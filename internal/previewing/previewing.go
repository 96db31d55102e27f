// Package previewing has the types with which the API asks the ledger for a preview. The fields are those of
// proto/carbonledger/api/preview/v1/preview.proto, which explains them.
package previewing

import (
	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

// MaxParts is how many transactions one preview takes.
const MaxParts = 300

// Reader says what the caller may read, in terms of the API's methods.
type Reader interface {
	// Party is empty for an anonymous caller.
	Party() string
	// Reads reports whether the caller gets all that a method answers about a party's record, or only the part that
	// the method shows of other parties. The instrument may be empty. An empty party asks about all parties.
	Reads(method, party, instrument string) (whole, part bool)
}

// Part is one transaction.
type Part struct{ DryRun, Signed []byte }

// Result is the outcome of a preview.
type Result struct {
	// Checked is false if the ledger gives no verdict.
	Checked, Booked bool
	// Note says why nothing was checked, or what the verdict does not cover.
	Note bilingual.Text
	// Rejection is nil if all parts are accepted.
	Rejection    *tx.Receipt
	RejectedPart int
	AsSigned     tx.Receipt
	AsSignedPart int
	Missing      []Signer
	Orders       []tx.ReceiptOrder

	Changes, Outdated []Figure
	Since             uint64
	Records           []Record
	Omitted           int

	// Disclosed are the parties about whose confidential records the result tells something, for the read log.
	Disclosed []string
}

// Signer is a party, or any party of a role, that must still sign.
type Signer struct {
	Party         string
	Role          tx.Role
	Persons       uint32
	TooFewPersons bool
}

// Figure is one value of a record, before and after.
type Figure struct {
	Kind, Name, Party, Subject string
	Label, LabelChinese        string
	Unit, Before, After        string
}

// Record is a whole record, before and after.
type Record struct {
	Type          string
	Before, After []byte
}
