package tx

import "errors"

// DecodeUnsigned is like Decode, but also accepts a transaction that has no signatures yet, such as a recovery plan.
// The ledger itself never accepts such a transaction.
func DecodeUnsigned(raw []byte) (*Decoded, error) {
	d, err := Decode(raw)
	var rejection *Rejection
	if !errors.As(err, &rejection) || rejection.Reason != NoSignature {
		return d, err
	}
	var t Transaction
	if err := t.Unmarshal(raw); err != nil {
		return nil, &Rejection{Reason: Malformed}
	}
	// Decode looks at the form of a signature only, so a placeholder takes it through its remaining checks.
	placeholder, err := NewPrivateKey(Ed25519, make([]byte, 32))
	if err != nil {
		return nil, err
	}
	signed, err := SignBody(Domain{}, t.Body, nil, placeholder)
	if err != nil {
		return nil, err
	}
	if d, err = Decode(signed); err != nil {
		return nil, err
	}
	d.Transaction.Signatures = nil
	return d, nil
}
