package receipt

import (
	"bytes"
	"fmt"

	"carbonledger/cli/amount"
	"carbonledger/cli/certificate"
	"carbonledger/cli/exit"
	"carbonledger/cli/output"
	"carbonledger/cli/terminal"
	"carbonledger/internal/textfile"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// proofKinds are the files with proofs by how they begin, and what says what they
// claim. None is checked here: that takes a policy, and is the work of "verify".
var proofKinds = []struct {
	begins, what, verify string
	most                 int64
	says                 func(file []byte) (output.Lines, error)
}{
	{"c2sp.org/tlog-proof@", "a receipt: the proof of an outcome", "receipt verify", proof.MaxReceiptBytes, receiptSays},
	{"carbonledger/state-proof@", "a proof of what was held", "prove verify", proof.MaxStateReceiptBytes, stateProofSays},
	{"{", "a statement: every transaction that touched an account", "statement verify", proof.MaxStatementFileBytes, statementSays},
	{"<!DOCTYPE html>", "a certificate", "receipt verify", certificate.MaxBytes, func([]byte) (output.Lines, error) { return output.Lines{"open it in a browser"}, nil }},
}

// showProof shows what a file with a proof claims; ok is false for any other file, which
// begins with the bytes given.
func showProof(path string, begin []byte) (r output.Record, ok bool, err error) {
	begin = textfile.Start(begin)
	for _, k := range proofKinds {
		if !bytes.HasPrefix(begin, []byte(k.begins)) {
			continue
		}
		file, err := textfile.ReadFile(path, k.most)
		if err != nil {
			return r, true, err
		}
		says, err := k.says(textfile.Tidy(file))
		if err != nil {
			return r, true, fmt.Errorf("%s begins as %s, and is damaged or needs a later release: %w",
				path, k.what, exit.NotRejected(err))
		}
		r.Title = "file"
		r.Add("file", path)
		r.Add("holds", k.what)
		r.Add("proof", fmt.Sprintf("not checked: carbonledger %s %s --policy FILE", k.verify, terminal.ShellLine([]string{path})))
		r.Add("says", says)
		return r, true, nil
	}
	return r, false, nil
}

func receiptSays(file []byte) (output.Lines, error) {
	r, err := proof.ParseReceipt(file)
	if err != nil {
		return nil, err
	}
	if len(r.Record) == 0 {
		return output.Lines{"its transaction is in a file of its own (--leaf)"}, nil
	}
	record, e, err := decodeRecord(r.Record)
	if err != nil {
		return nil, err
	}
	later := proof.IsLater(r.Record)
	said := output.Lines{withoutReceipt(record, later)}
	if record.Receipt != nil {
		said, err = inSentences(record, e)
	}
	if later {
		said = append(said, laterNote)
	}
	return said, err
}

// decodeRecord decodes what a file has in a record's place, without verifying it. e is nil for a whole record.
func decodeRecord(b []byte) (record *tx.OutcomeRecord, e *tx.Extract, err error) {
	if !proof.IsExtract(b) {
		record, err = tx.ReadRecord(b)
		return record, nil, err
	}
	if e, err = proof.DecodeExtract(b); err != nil {
		return nil, nil, err
	}
	return e.Record(), e, nil
}

func stateProofSays(file []byte) (output.Lines, error) {
	s, err := proof.ParseStateReceipt(file)
	if err != nil {
		return nil, err
	}
	root, err := momentOf(file)
	if err != nil {
		return nil, err
	}
	value, _, err := proof.VerifyState(proof.Hash(root.Root), s.Proof, s.Key)
	if err != nil {
		return nil, err
	}
	text, err := held(root.StateRoot, s.Key, value)
	said := output.Lines{text, "as of " + root.String(), "not included: " + laterBookings}
	if laterRecord(proof.Put{Key: s.Key, Value: value}) {
		said = append(said, laterNote)
	}
	return said, err
}

func statementSays(file []byte) (output.Lines, error) {
	s, err := proof.ParseStatement(file)
	if err != nil {
		return nil, err
	}
	text := fmt.Sprintf("%s transactions touched %s", amount.Grouped(int64(len(s.Entries))), s.Party)
	if from, to, err := statementEnds(s); err == nil { // else its check says what is wrong
		text += fmt.Sprintf(" from %s to %s", from, &to)
	}
	return output.Lines{text, "not included: " + laterBookings}, nil
}
