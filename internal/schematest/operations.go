package schematest

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"carbonledger/tx"
	"carbonledger/tx/proof/prooftest"
)

const (
	party  = "plant"
	remedy = "add its requirements to docs/format.md, to both verifiers and to filler.complete"
)

// Receipt is the receipt file of a transaction with one operation.
type Receipt struct {
	Name    string `json:"-"`
	File    string `json:"file"`
	Policy  string `json:"policy"`
	Genesis string `json:"genesis"` // the hash, in hexadecimal
	// Want is the operation in the form of Result.Value.
	Want map[string]any `json:"-"`
}

// Receipts returns a receipt of every operation in every variant. Go accepts the form and the signatures of each
// transaction. The rules would reject most of them, which a verifier cannot tell.
func Receipts(t *testing.T) (all []Receipt) {
	t.Helper()
	verifier := tx.NewVerifier(prooftest.Domain)
	for _, v := range variants {
		for _, o := range operations(t, v) {
			name, log := fmt.Sprintf("%s, %s", o.Name(), v), prooftest.New(t)
			index := log.Book(party, tx.Receipt{}, *o)
			record, err := tx.DecodeRecord(log.Records[index])
			if err == nil {
				_, err = verifier.Verify(record.Transaction)
			}
			if err != nil {
				t.Fatalf("Go refuses the generated %s (%v): %s", name, err, remedy)
			}
			all = append(all, Receipt{
				Name: name, File: string(log.Receipt(index)), Policy: log.PolicyText(), Genesis: hex.EncodeToString(prooftest.Domain[:]),
				Want: values(reflect.ValueOf(o).Elem()),
			})
		}
	}
	return all
}

// operations returns one well-formed operation of each kind.
func operations(t *testing.T, v variant) (all []*tx.Operation) {
	for _, m := range instances(t, reflect.TypeFor[tx.Operation](), v) {
		o := m.Addr().Interface().(*tx.Operation)
		(&filler{t: t}).complete(o, v)
		all = append(all, o)
	}
	return all
}

// complete sets the fields that cannot have arbitrary values: see sections 2 and 3 of docs/format.md.
func (f *filler) complete(o *tx.Operation, v variant) {
	prove := func(owner string) {
		walk(reflect.ValueOf(o).Elem(), "", func(_ string, at field) {
			if k, ok := at.value.Addr().Interface().(*tx.ProvenKey); ok {
				proven, err := tx.ProveKey(prooftest.Domain, owner, f.key(v))
				if err != nil {
					f.t.Fatal(err)
				}
				k.Key, k.Proof = proven.Key, proven.Proof
			}
		})
	}
	if reference := o.OrderReference(); reference != nil {
		*reference = "O-1"
		walk(reflect.ValueOf(o).Elem(), "", func(_ string, at field) {
			if side, ok := at.value.Addr().Interface().(*tx.Side); ok && *side == tx.SideUnspecified {
				*side = tx.Sell
			}
		})
	}
	id := sha256.Sum256([]byte(v))
	switch o := o.Operation.(type) {
	case *tx.Operation_OpenAccount:
		prove(o.OpenAccount.Id)
	case *tx.Operation_AddKey:
		prove(party)
	case *tx.Operation_RecoverKeys:
		prove(o.RecoverKeys.Party)
	case *tx.Operation_RegisterOrder:
		var body tx.OrderBody
		f.message(reflect.ValueOf(&body).Elem(), v, 0)
		body.Side, body.Kind, body.Reference = tx.Sell, tx.Bidding, "O-1"
		order, err := tx.NewOrder(prooftest.Domain, &body, f.key(v))
		if err != nil {
			f.t.Fatal(err)
		}
		o.RegisterOrder.Order = order
	case *tx.Operation_OfferBlock:
		if v == ordinary {
			o.OfferBlock.Answers = 0
		} else {
			o.OfferBlock.To = ""
		}
	case *tx.Operation_Prepare:
		for i := range o.Prepare.Operations {
			f.complete(&o.Prepare.Operations[i], v)
		}
	case *tx.Operation_Approve:
		o.Approve.Prepared = id[:]
	case *tx.Operation_WithdrawPrepared:
		o.WithdrawPrepared.Prepared = id[:]
	case *tx.Operation_BringForwardPage:
		o.BringForwardPage.Page = id[:]
	}
}

// limitCases returns signed transactions in which one value of an operation is at or beyond a limit.
func limitCases(t *testing.T) (all []Case) {
	verifier, key := tx.NewVerifier(prooftest.Domain), (&filler{t: t}).key(ordinary)
	for _, o := range operations(t, ordinary) {
		body := reflect.ValueOf(&tx.Body{Party: party, Reference: "r-1", Salt: make([]byte, tx.SaltBytes), Operations: []tx.Operation{*o}}).Elem()
		add := func(name string) (accepted bool) {
			raw, err := tx.SignBody(prooftest.Domain, marshal(t, body), nil, key)
			if err != nil {
				t.Fatal(name, err)
			}
			c := Case{Name: name, Hex: hex.EncodeToString(raw), Genesis: hex.EncodeToString(prooftest.Domain[:])}
			if _, err := verifier.Verify(raw); err == nil {
				c.Want = values(body)
			}
			all = append(all, c)
			return c.Want != nil
		}
		if !add(o.Name()) {
			t.Fatalf("Go refuses the generated %s: %s", o.Name(), remedy)
		}
		seen := map[string]bool{} // one item of a list stands for all
		walk(reflect.ValueOf(o).Elem(), "Operation", func(path string, f field) {
			if seen[path] {
				return
			}
			seen[path] = true
			before := reflect.ValueOf(f.value.Interface())
			for _, value := range limits(f) {
				f.value.Set(reflect.ValueOf(value).Convert(f.value.Type()))
				add(fmt.Sprintf("%s = %s", path, describe(value)))
			}
			f.value.Set(before)
		})
	}
	return all
}

// limits returns the values of a field on either side of the limits in section 3 of docs/format.md.
func limits(f field) []any {
	switch {
	case f.Enum != "":
		known := enumValues(f.Enum)
		return []any{-1, 0, known[len(known)-1] + 1}
	case f.value.Kind() == reflect.String:
		all := []any{"", "a\u200bb", "a\nb", "a\xffb"}
		for _, size := range []int{33, 256, 257, 2000, 2001} {
			all = append(all, strings.Repeat("x", size))
		}
		return all
	case f.value.Kind() == reflect.Slice:
		return []any{[]byte{}, make([]byte, 33), make([]byte, 34), make([]byte, 65)}
	case f.Wire == "varint" && f.value.IsZero() && f.value.Kind() != reflect.Bool: // cleared by complete
		return []any{1}
	}
	return nil
}

func describe(value any) string {
	if v := reflect.ValueOf(value); !v.CanInt() && v.Len() > 8 {
		return fmt.Sprint(v.Len(), " bytes")
	}
	return fmt.Sprintf("%#v", value)
}
