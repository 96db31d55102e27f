package holding

import (
	"bytes"
	"slices"

	"carbonledger/state/internal/correction"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Rules cannot read old transactions, because a validator may have archived them. So a transaction's payments are listed
// in the state. Several share a page, which keeps a full batch within the limit of work.

const (
	rangePayments     byte = 0xb6
	rangeFirstPayment byte = 0xb7
)

var paymentRecords = []rule.Record{
	{Range: rangePayments, Name: "page of a transaction's payments", Key: "height number bank reference",
		Value: "the number of earlier pages; for each payment its right and booked amounts, d or w, party 0"},
	{Range: rangeFirstPayment, Name: "first payment after version 2", Numbers: "height"},
}

// These are kinds of correction records. Pages store their first letters.
const kindDeposit, kindWithdrawal = "deposit", "withdrawal"

const pageHeadBytes, amountsBytes, fullPageBytes = 8, 16, 256

// payment is a deposit or a withdrawal, at an offset in a page.
type payment struct {
	page   *rule.Cell
	offset int
	// The amounts differ while a correction has left money outstanding.
	right, booked int64
}

func (p payment) outstanding() tx.Fen { return tx.Fen(max(p.right-p.booked, p.booked-p.right)) }

func (p payment) put(x *rule.Tx) {
	old := p.page.Value
	x.Set(p.page, slices.Concat(old[:p.offset], rule.AppendNumbers(nil, p.right, p.booked), old[p.offset+amountsBytes:]))
}

// paymentList names a transaction of the sender. Page 0 has its newest payments, and full pages are numbered from 1.
type paymentList struct {
	height    uint64
	reference string
}

// page needs no read for the running block, because the key begins with the height.
func (l paymentList) page(x *rule.Tx, number int64) *rule.Cell {
	key := rule.AppendNumbers(append(x.Key(), rangePayments), int64(l.height), number)
	key = append(append(append(key, x.Asker.Id...), 0), l.reference...)
	if l.height == x.Height {
		return x.Fresh(key)
	}
	return x.At(key)
}

func (l paymentList) add(x *rule.Tx, kind, party string, p payment) {
	if x.Chain.ProtocolVersion < correction.Since && !firstPayment(x).Exists() {
		x.SetNumber(firstPayment(x), int64(x.Height))
	}
	newest := l.page(x, 0)
	value := slices.Clip(newest.Value)
	if value == nil {
		value = rule.AppendNumbers(nil, 0)
	} else if len(value) >= fullPageBytes {
		full := rule.Number(value[:pageHeadBytes]) + 1
		x.Set(l.page(x, full), value)
		value = rule.AppendNumbers(nil, full)
	}
	value = append(rule.AppendNumbers(value, p.right, p.booked), kind[0])
	x.Set(newest, append(append(value, party...), 0))
}

// of returns a party's payments of one kind, oldest first.
func (l paymentList) of(x *rule.Tx, kind, party string) (all []payment) {
	newest := l.page(x, 0)
	if !newest.Exists() {
		return nil
	}
	pages, wanted := rule.Number(newest.Value[:pageHeadBytes])+1, kind[:1]+party
	for n := int64(1); n <= pages; n++ {
		c := x.At([]byte(l.page(x, n%pages).Key)) // charged in the running block too
		for offset := pageHeadBytes; offset < len(c.Value); {
			name, _, _ := bytes.Cut(c.Value[offset+amountsBytes:], []byte{0})
			if string(name) == wanted {
				p := payment{page: c, offset: offset}
				rule.Numbers(c.Value[offset:offset+amountsBytes], &p.right, &p.booked)
				all = append(all, p)
			}
			offset += amountsBytes + len(name) + 1
		}
	}
	return all
}

// notePayment lists a payment of the running transaction.
func notePayment(x *rule.Tx, kind, party string, amount tx.Fen) {
	if x.Version >= correction.Since {
		paymentList{x.Height, x.Verified.Body().Reference}.add(x, kind, party, payment{right: int64(amount), booked: int64(amount)})
	}
}

func firstPayment(x *rule.Tx) *rule.Cell { return x.At(append(x.Key(), rangeFirstPayment)) }

// unrecorded reports whether a block can have payments that are not listed.
func unrecorded(x *rule.Tx, height uint64) bool {
	first := firstPayment(x)
	return x.Chain.ProtocolVersion < correction.Since && (!first.Exists() || int64(height) < first.Number())
}
