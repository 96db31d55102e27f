package export

import (
	"fmt"
	"slices"
	"strings"

	"carbonledger/tx"
)

// transaction that left a record, in the log's order.
type transaction struct {
	// RegistrationNumber is the index in the transparency log.
	RegistrationNumber ordinal    `parquet:"registration_number"`
	Time               tx.Instant `parquet:"time,timestamp(millisecond:utc)"` // CSV: RFC 3339 in UTC+8
	Party              string     `parquet:"party,dict"`
	Name               string     `parquet:"name,dict"`
	// What was asked for, in words.
	What     string `parquet:"what"`
	Accepted bool   `parquet:"accepted"`
	// Reason's name, ACCEPTED where it was.
	Reason  string `parquet:"reason,dict"`
	Subject string `parquet:"subject"`
	// Have and Want are 0 where the reason has no numbers.
	Have int64 `parquet:"have"`
	Want int64 `parquet:"want"`
	// FailedOperation, from 0. None where it was accepted; meaningless where the
	// reason is not an operation's.
	FailedOperation *ordinal `parquet:"failed_operation,optional"`
	Reference       string   `parquet:"reference"`
	// Operations by name, joined with "+"; neighbours that are the same are counted.
	Operations string  `parquet:"operations,dict"`
	Height     ordinal `parquet:"height"`
	// Position among the block's records, from 0.
	Position ordinal `parquet:"position"`
	ID       string  `parquet:"id"`
	// Keys that signed, joined with "+".
	Keys string `parquet:"keys,dict"`
}

// transactions writes the log's entries that have a receipt. A bare block and the
// founding leave none.
func (e *export) transactions() error {
	return writeTable(e, "transactions", e.v.Head().Transactions, func(take func(transaction) error) error {
		return e.v.Entries(0, e.v.LogSize(), func(index uint64, entry []byte) error {
			r, err := tx.DecodeRecord(entry)
			if err != nil {
				return fmt.Errorf("log entry %d: %w", index, err)
			}
			if r.Receipt == nil {
				return nil
			}
			t, err := e.transaction(r)
			if err != nil {
				return fmt.Errorf("log entry %d: %w", index, err)
			}
			if uint64(t.RegistrationNumber) != index {
				return fmt.Errorf("log entry %d: its receipt says %d", index, t.RegistrationNumber)
			}
			e.sampledTransactions.see(fmt.Sprint(index), t)
			return take(t)
		})
	})
}

func (e *export) transaction(r *tx.OutcomeRecord) (transaction, error) {
	d, err := tx.Decode(r.Transaction)
	if err != nil {
		return transaction{}, err
	}
	var keys []string
	for i := range d.Transaction.Signatures {
		keys = append(keys, d.Transaction.Signatures[i].Key.String())
	}
	all, err := r.Done(&d.Body)
	if err != nil {
		return transaction{}, err
	}
	var done []*tx.Operation // what an approval carried out stands in its place
	for _, one := range all {
		if !one.CarriesOut {
			done = append(done, one.Operation)
		}
	}
	o := r.Receipt
	t := transaction{
		RegistrationNumber: ordinal(o.Index), Height: ordinal(o.Height), Position: ordinal(o.Position), Time: o.Time, ID: fmt.Sprintf("%x", o.Id),
		Party: o.Party, Name: e.named[o.Party].Name, What: e.inWords(done, o.Party), Reference: o.Reference, Operations: OperationNames(d.Body.Operations),
		Accepted: o.Reason == tx.Accepted, Reason: o.Reason.String(), Subject: o.Subject, Have: o.Have, Want: o.Want, Keys: strings.Join(keys, "+"),
	}
	if !t.Accepted {
		t.FailedOperation = new(ordinal(o.Operation))
	}
	e.lookAtTransaction(o, &t, done)
	return t, nil
}

// inWords says what operations ask for: the first one, and how many more there are.
// Orders come with the trade that they are for, which says more.
func (e *export) inWords(operations []*tx.Operation, party string) string {
	if e.o.Words == nil || len(operations) == 0 {
		return ""
	}
	first := max(0, slices.IndexFunc(operations, func(o *tx.Operation) bool { return o.GetRegisterOrder() == nil }))
	text := e.o.Words(operations[first], party)
	if more := len(operations) - 1; more > 0 {
		text += fmt.Sprintf(" (and %d more)", more)
	}
	return text
}

// OperationNames are joined; a transaction may have 2,000 that are the same.
func OperationNames(all []tx.Operation) string {
	var names []string
	for i := 0; i < len(all); {
		name, first := all[i].Name(), i
		for i < len(all) && all[i].Name() == name {
			i++
		}
		if n := i - first; n > 1 {
			name = fmt.Sprintf("%s×%d", name, n)
		}
		names = append(names, name)
	}
	return strings.Join(names, "+")
}
