// Package cosigning is the form in which transactions travel between their signers, in a file or through the inbox.
// Besides the signatures it carries those for a dry run, so that each signer learns whether the ledger would accept
// the transactions or needs more signers.
package cosigning

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	"carbonledger/internal/textfile"
	"carbonledger/tx"
)

// Part is one transaction. Both fields are an encoded tx.Transaction. That of DryRun has no body.
type Part struct {
	Signed []byte `json:"signed"`
	DryRun []byte `json:"dry_run"`
}

// NewPart encodes a transaction and its signatures for a dry run.
func NewPart(t tx.Transaction, dry []tx.Signature) (Part, error) {
	signed, e1 := t.Marshal()
	dryRun, e2 := (&tx.Transaction{Signatures: dry}).Marshal()
	return Part{signed, dryRun}, errors.Join(e1, e2)
}

type file struct {
	Format       string `json:"format"`
	Transactions []Part `json:"transactions"`
}

const (
	format = "carbonledger-signature-request/1"
	// MaxParts is how many transactions travel together. The largest verification has about 150 small ones.
	MaxParts = 300
	// MaxFileBytes bounds a request file.
	MaxFileBytes = 200 * tx.MaxTransactionBytes
)

// Encode returns a request file.
func Encode(parts []Part) ([]byte, error) {
	content, err := json.MarshalIndent(file{format, parts}, "", "  ")
	return append(content, '\n'), err
}

// Decode reads a request file, or a file with one binary transaction. It verifies nothing.
func Decode(content []byte) ([]Part, error) {
	if len(content) == 0 {
		return nil, errors.New("the file is empty")
	}
	if len(content) > MaxFileBytes {
		return nil, errors.New("the file is too large")
	}
	// A transaction whose body has 123 bytes begins with a line feed and a brace, but is no valid JSON.
	text := bytes.TrimSpace(textfile.DecodeIfText(content))
	if _, err := tx.DecodeUnsigned(content); err == nil || !json.Valid(text) && !bytes.Contains(text, []byte(format)) {
		return []Part{{Signed: content}}, nil
	}
	var f file
	if err := json.Unmarshal(text, &f); err != nil {
		return nil, fmt.Errorf("invalid JSON: %w: get the original request file again", err)
	}
	if f.Format != format || len(f.Transactions) == 0 || len(f.Transactions) > MaxParts {
		return nil, fmt.Errorf("expected the format %s with 1 to %d transactions", format, MaxParts)
	}
	return f.Transactions, nil
}

// LacksSigners reports whether further signatures can overcome a rejection.
func LacksSigners(no *tx.Rejection) bool {
	return no.Reason == tx.MissingSecondPerson || no.Reason == tx.MissingCosignature || no.Reason == tx.NotSignedByParty ||
		no.Reason == tx.SamePerson && no.Have < no.Want
}
