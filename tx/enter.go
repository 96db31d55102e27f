package tx

import (
	"slices"
)

// Glimpse holds the network, sender and signing keys that a transaction claims. It is read without verifying signatures
// or decoding operations, so that rejecting an unauthenticated client is cheap.
type Glimpse struct {
	ChainID, Party string
	Signers        []PublicKey
}

// Glance reads the claimed network, sender and signing keys of a transaction, as a cheap pre-check. It verifies
// nothing. Its error is a *Rejection.
func Glance(raw []byte) (Glimpse, error) {
	var t Transaction
	var head BodyHead
	if len(raw) > MaxTransactionBytes {
		return Glimpse{}, &Rejection{Reason: TooLarge, Have: MaxTransactionBytes, Want: int64(len(raw))}
	}
	if t.Unmarshal(raw) != nil || head.Unmarshal(t.Body) != nil {
		return Glimpse{}, &Rejection{Reason: Malformed}
	}
	g := Glimpse{ChainID: head.ChainId, Party: head.Party, Signers: make([]PublicKey, len(t.Signatures))}
	for i := range t.Signatures {
		g.Signers[i] = t.Signatures[i].Key
	}
	return g, nil
}

const (
	// enterChunkBytes bounds the total size of the client transactions that Verifier.Enter decodes at a time.
	enterChunkBytes = 256 << 10
	// maxKeysPerOperation bounds the key proofs in one operation that a client submits. No party can have more keys.
	maxKeysPerOperation = 64
)

// Recall looks up each encoded transaction in the cache of recently verified ones. The result has the length of raws,
// with a zero Verified for each miss.
func (v *Verifier) Recall(raws [][]byte) []Verified {
	known := make([]Verified, len(raws))
	for i, raw := range raws {
		known[i], _ = v.recall(raw, true)
	}
	return known
}

// Enter verifies transactions from untrusted clients, cheapest checks first: the transactions' own signatures, then the
// caller's admission check may(i) and the encoding of each, and last the signatures nested in operations. It stops at
// the first failure, and returns that transaction's index in at, with a *Rejection or the error from may.
func (v *Verifier) Enter(raws [][]byte, may func(i int) error) (all []Verified, at int, err error) {
	for from := 0; from < len(raws); {
		to, size := from+1, len(raws[from])
		for to < len(raws) && size+len(raws[to]) <= enterChunkBytes {
			size += len(raws[to])
			to++
		}
		some, at, err := v.enter(transactionTag, raws[from:to], func(i int) error { return may(from + i) })
		if err != nil {
			return nil, from + at, err
		}
		all, from = append(all, some...), to
	}
	return all, 0, nil
}

// EnterDry is like Enter, but verifies a single dry run: a transaction that NewDryRun signed for simulation only.
func (v *Verifier) EnterDry(raw []byte) (Verified, error) {
	all, _, err := v.enter(dryTag, [][]byte{raw}, func(int) error { return nil })
	if err != nil {
		return Verified{}, err
	}
	return all[0], nil
}

func (v *Verifier) enter(tag string, raws [][]byte, may func(i int) error) ([]Verified, int, error) {
	size := 0
	for _, raw := range raws {
		size += len(raw)
	}
	if size > largeRequestBytes {
		v.batcher.large <- struct{}{}
		defer func() { <-v.batcher.large }()
	}
	claims := make([]claim, 0, len(raws))
	for i, raw := range raws {
		var t Transaction
		if len(raw) > MaxTransactionBytes || t.Unmarshal(raw) != nil {
			_, err := Decode(raw) // for the precise rejection
			return nil, i, err
		}
		own := message(tag, v.domain, t.Body)
		for _, s := range t.Signatures {
			claims = append(claims, claim{i, 0, s.Key, own, s.Signature, BadSignature})
		}
	}
	if c := v.firstInvalid(claims); c != nil {
		return nil, c.transaction, c.rejection()
	}
	all, nested := make([]Verified, len(raws)), claims[:0]
	for i, raw := range raws {
		if err := may(i); err != nil {
			return nil, i, err
		}
		d, err := Decode(raw)
		if err != nil {
			return nil, i, err
		}
		all[i] = Verified{d: d, raw: raw, id: bodyID(v.domain, d.Transaction.Body)}
		for k := range d.Transaction.Signatures {
			all[i].count(&d.Transaction.Signatures[k].Key)
		}
		for op := range d.Body.Operations {
			before := len(nested)
			nested = v.nested(nested, i, op, d.Body.Party, &d.Body.Operations[op])
			if n := len(nested) - before; n > maxKeysPerOperation && d.Body.Operations[op].GetPrepare() == nil {
				return nil, i, &Rejection{Reason: TooManyKeys, Operation: uint32(op), Have: maxKeysPerOperation, Want: int64(n)}
			}
		}
	}
	if c := v.firstInvalid(nested); c != nil {
		return nil, c.transaction, c.rejection()
	}
	for k := range nested {
		all[nested[k].transaction].count(&nested[k].key)
	}
	for i := range all {
		if tag == transactionTag { // a cached dry run would later be accepted as a real transaction
			v.remember(all[i])
		}
	}
	return all, 0, nil
}

func (c *claim) rejection() *Rejection {
	return &Rejection{Reason: c.reason, Operation: uint32(c.operation), Subject: c.key.String()}
}

// firstInvalid verifies the claims and returns the first with an invalid signature, or nil if all are valid.
func (v *Verifier) firstInvalid(claims []claim) *claim {
	if i := slices.Index(v.checkTogether(claims), false); i >= 0 {
		return &claims[i]
	}
	return nil
}
