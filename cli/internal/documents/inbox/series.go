package inbox

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/cosigning"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// MaxSeriesBytes bounds the bodies of a request's transactions.
const MaxSeriesBytes = 2 << 20

// Transaction is a transaction with verified signatures.
type Transaction struct {
	ID     tx.ID
	Body   *tx.Body
	Signed tx.Transaction
	// Dry has signatures for a dry run, by those signers who gave one.
	Dry []tx.Signature
}

// Series is one or more transactions with the same party and signers. They are booked in order.
type Series []Transaction

// ReadSeries decodes transactions and verifies their signatures, if they have any.
// It returns those of a later release too, for display, with the error cosigning.ErrLater.
func ReadSeries(d tx.Domain, parts []cosigning.Part) (Series, error) {
	verifier := tx.NewVerifier(d)
	return ReadSeriesWith(parts, func(p cosigning.Part) (Transaction, error) { return ReadTransaction(verifier, p) })
}

// ReadSeriesWith is ReadSeries with a reader that wraps ReadTransaction.
func ReadSeriesWith(parts []cosigning.Part, read func(cosigning.Part) (Transaction, error)) (Series, error) {
	if len(parts) == 0 || len(parts) > cosigning.MaxParts {
		return nil, fmt.Errorf("a request has 1 to %d transactions, not %d", cosigning.MaxParts, len(parts))
	}
	var s Series
	size := 0
	for i, p := range parts {
		t, err := read(p)
		if err != nil { // not wrapped: it is no rejection by the ledger
			return nil, fmt.Errorf("transaction %d is damaged or belongs to another network: %v", i+1, err)
		}
		if slices.ContainsFunc(s, func(other Transaction) bool { return other.Body.Reference == t.Body.Reference }) {
			return nil, fmt.Errorf("transaction %d repeats the reference %s: leave it out", i+1, t.Body.Reference)
		}
		s = append(s, t)
		sameDry := sameKeys(t.Dry, s[0].Dry) || s.CheckKnown() != nil // those of a later release are left out
		if t.Body.Party != s.Sender() || !sameKeys(t.Signed.Signatures, s[0].Signed.Signatures) || !sameDry {
			return nil, fmt.Errorf("transaction %d has another party or other signers than the first: send it separately", i+1)
		}
		if size += len(t.Signed.Body); size > MaxSeriesBytes {
			return nil, fmt.Errorf("a request has at most %d MiB of transactions: divide it", MaxSeriesBytes>>20)
		}
	}
	return s, s.CheckKnown()
}

// CheckKnown returns cosigning.ErrLater unless this program can show all of the series.
func (s Series) CheckKnown() error {
	if slices.ContainsFunc(s, func(t Transaction) bool { return !tx.KnownOperations(t.Body.Operations...) }) {
		return cosigning.ErrLater
	}
	return nil
}

// ReadTransaction decodes and verifies one transaction of a series.
func ReadTransaction(v *tx.Verifier, p cosigning.Part) (t Transaction, err error) {
	if d := cosigning.ReadLater(v.Domain(), p.Signed); d != nil {
		return Transaction{ID: d.ID(v.Domain()), Body: &d.Body, Signed: d.Transaction}, nil
	}
	var dry tx.Transaction
	d, err := tx.DecodeUnsigned(p.Signed)
	if err := errors.Join(err, dry.Unmarshal(p.DryRun)); err != nil {
		return t, err
	}
	t.Body, t.Signed = &d.Body, d.Transaction
	if len(t.Signed.Signatures) > 0 {
		if _, err := v.Verify(p.Signed); err != nil {
			return t, err
		}
	}
	if t.Dry = onlyBy(dry.Signatures, t.Signed.Signatures); len(t.Dry) > 0 {
		raw, err := t.encode(t.Dry)
		if err == nil {
			_, err = v.EnterDry(raw)
		}
		if err != nil {
			return t, err
		}
	}
	t.ID, err = tx.BodyID(v.Domain(), t.Body)
	return t, err
}

func (t *Transaction) encode(signatures []tx.Signature) ([]byte, error) {
	return (&tx.Transaction{Body: t.Signed.Body, Signatures: signatures}).Marshal()
}

// HasKey reports whether one of the signatures is by the key.
func HasKey(signatures []tx.Signature, key tx.PublicKey) bool {
	return slices.ContainsFunc(signatures, func(s tx.Signature) bool { return s.Key.Equal(&key) })
}

// onlyBy returns the signatures whose keys also made one of the others.
func onlyBy(signatures, others []tx.Signature) []tx.Signature {
	return slices.DeleteFunc(slices.Clone(signatures), func(s tx.Signature) bool { return !HasKey(others, s.Key) })
}

func sameKeys(a, b []tx.Signature) bool { return len(a) == len(b) && len(onlyBy(a, b)) == len(a) }

// ID identifies the request. It is the ID of its only transaction, or else a hash of all IDs.
func (s Series) ID() tx.ID {
	if len(s) == 1 {
		return s[0].ID
	}
	all := []byte("carbonledger/request/v1\x00")
	for _, t := range s {
		all = append(all, t.ID[:]...)
	}
	return sha256.Sum256(all)
}

// Sender is the party of the transactions.
func (s Series) Sender() string { return s[0].Body.Party }

// SignedBy reports whether a key has signed.
func (s Series) SignedBy(key tx.PublicKey) bool { return HasKey(s[0].Signed.Signatures, key) }

// Sign adds the keys' missing signatures, for booking and for a dry run. After an error the series is unusable.
func (s Series) Sign(d tx.Domain, keys ...tx.PrivateKey) error {
	for _, key := range keys {
		for i := range s {
			t := &s[i]
			if err := t.sign(&t.Signed.Signatures, tx.NewTransaction, d, key); err != nil {
				return err
			}
			if err := t.sign(&t.Dry, tx.NewDryRun, d, key); err != nil {
				return err
			}
		}
	}
	return nil
}

type signFunc func(tx.Domain, *tx.Body, ...tx.PrivateKey) ([]byte, error)

func (t *Transaction) sign(list *[]tx.Signature, sign signFunc, d tx.Domain, key tx.PrivateKey) error {
	if HasKey(*list, key.Public()) {
		return nil
	}
	var own tx.Transaction
	raw, err := sign(d, t.Body, key)
	if err == nil {
		err = own.Unmarshal(raw)
	}
	*list = slices.Concat(*list, own.Signatures)
	return err
}

// Parts encodes the series.
func (s Series) Parts() (parts []cosigning.Part, err error) {
	parts = make([]cosigning.Part, len(s))
	for i, t := range s {
		if parts[i], err = cosigning.NewPart(t.Signed, t.Dry); err != nil {
			return nil, err
		}
	}
	return parts, nil
}

// Without returns a copy without the signatures of a key.
func (s Series) Without(key tx.PublicKey) Series {
	s = slices.Clone(s)
	for i, t := range s {
		rest := slices.DeleteFunc(slices.Clone(t.Signed.Signatures), func(s tx.Signature) bool { return s.Key.Equal(&key) })
		s[i].Signed.Signatures, s[i].Dry = rest, onlyBy(t.Dry, rest)
	}
	return s
}

// PreviewParts encodes the series for a preview, in which the keys sign only for a dry run. The series does not change.
func (s Series) PreviewParts(d tx.Domain, keys ...tx.PrivateKey) (parts []preview.Part, err error) {
	parts = make([]preview.Part, len(s))
	for i, t := range s {
		if parts[i], err = t.previewPart(d, keys); err != nil {
			return nil, err
		}
	}
	return parts, nil
}

func (t Transaction) previewPart(d tx.Domain, keys []tx.PrivateKey) (p preview.Part, err error) {
	if len(t.Signed.Signatures) == 0 && len(keys) > 0 { // the first key may have to salt the body
		p.DryRun, err = tx.NewDryRun(d, t.Body, keys...)
		return p, err
	}
	for _, key := range keys {
		if err := t.sign(&t.Dry, tx.NewDryRun, d, key); err != nil {
			return p, err
		}
	}
	if len(t.Signed.Signatures) > 0 || len(t.Dry) == 0 {
		p.Signed, err = t.Signed.Marshal()
	}
	if err == nil && len(t.Dry) > 0 {
		p.DryRun, err = t.encode(t.Dry)
	}
	return p, err
}

// Files returns the files that the transactions name.
func (s Series) Files() []attachment.File {
	var operations []tx.Operation
	for _, t := range s {
		operations = append(operations, t.Body.Operations...)
	}
	return attachment.Sources{}.Named(s.Sender(), operations)
}

// Openings returns the accounts that the transactions open, or prepare to open.
func (s Series) Openings() (all []*tx.OpenAccount) {
	for _, t := range s {
		for _, outer := range t.Body.Operations {
			for _, op := range slices.Concat([]tx.Operation{outer}, outer.GetPrepare().GetOperations()) {
				if o := op.GetOpenAccount(); o != nil {
					all = append(all, o)
				}
			}
		}
	}
	return all
}
