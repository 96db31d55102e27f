package export

import (
	"fmt"
	"slices"
	"strings"

	"carbonledger/internal/movement"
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
	// Signers include those of what an approval carried out.
	Signers string `parquet:"signers,dict"`
}

// logged is a log entry with a transaction.
type logged struct {
	record  *tx.OutcomeRecord
	decoded *tx.Decoded
	done    []tx.Done
}

// eachTransaction calls take with the log's entries that have a receipt. A bare block and the founding leave none.
func (e *export) eachTransaction(take func(*logged) error) error {
	return e.v.Entries(0, e.v.LogSize(), func(index uint64, entry []byte) error {
		t, err := decodeLogged(index, entry)
		if err == nil && t != nil {
			err = take(t)
			e.advance(1)
		}
		if err != nil {
			return fmt.Errorf("log entry %d: %w", index, err)
		}
		return e.ctx.Err()
	})
}

// decodeLogged returns nil for an entry without a transaction.
func decodeLogged(index uint64, entry []byte) (*logged, error) {
	record, err := tx.DecodeRecord(entry)
	if err != nil || record.Receipt == nil {
		return nil, err
	}
	if record.Receipt.Index != index {
		return nil, fmt.Errorf("its receipt says %d", record.Receipt.Index)
	}
	decoded := new(tx.Decoded) // execution has checked its form
	if err := decoded.Transaction.Unmarshal(record.Transaction); err != nil {
		return nil, err
	}
	if err := decoded.Body.Unmarshal(decoded.Transaction.Body); err != nil {
		return nil, err
	}
	done, err := record.Done(&decoded.Body)
	return &logged{record, decoded, done}, err
}

// signers names the parties and persons who signed a record's transaction, and what it carried out.
func (e *export) signers(record *tx.OutcomeRecord) (string, error) {
	signers, err := e.v.Signers(record)
	return movement.Names(signers), err
}

// keys are those that signed the transaction itself, joined with "+".
func (l *logged) keys() string {
	var keys []string
	for _, s := range l.decoded.Transaction.Signatures {
		keys = append(keys, s.Key.String())
	}
	return strings.Join(keys, "+")
}

// ownSigners is signers without those of what the transaction carried out. The same keys sign again and again.
func (e *export) ownSigners(l *logged) (names string, err error) {
	keys := l.keys()
	names, known := e.signersByKeys[keys]
	if !known {
		own := *l.record
		own.CarriedOut = nil
		names, err = e.signers(&own)
		e.signersByKeys[keys] = names
	}
	return names, err
}

func (e *export) transactions() error {
	return writeTable(e, "transactions", e.v.Head().Transactions, func(take func(transaction) error) error {
		return e.eachTransaction(func(l *logged) error {
			t, err := e.transaction(l)
			if err != nil {
				return err
			}
			e.sampledTransactions.see(fmt.Sprint(t.RegistrationNumber), t)
			return take(t)
		})
	})
}

func (e *export) transaction(l *logged) (transaction, error) {
	signers, err := e.ownSigners(l)
	if err == nil && len(l.record.CarriedOut) > 0 {
		signers, err = e.signers(l.record)
	}
	if err != nil {
		return transaction{}, err
	}
	d, o := l.decoded, l.record.Receipt
	var done []*tx.Operation // what an approval carried out stands in its place
	for _, one := range l.done {
		if !one.CarriesOut {
			done = append(done, one.Operation)
		}
	}
	notFrozen, err := e.notFrozen(o, done)
	if err != nil {
		return transaction{}, err
	}
	t := transaction{
		RegistrationNumber: ordinal(o.Index), Height: ordinal(o.Height), Position: ordinal(o.Position), Time: o.Time,
		ID: fmt.Sprintf("%x", o.Id), Party: o.Party, Name: e.partyAt(o.Party, o.Height).Name,
		What: e.inWords(done, o.Party) + notFrozen, Reference: o.Reference, Operations: OperationNames(d.Body.Operations),
		Accepted: o.Reason == tx.Accepted, Reason: o.Reason.String(), Subject: o.Subject, Have: o.Have, Want: o.Want,
		Keys: l.keys(), Signers: signers,
	}
	if !t.Accepted {
		t.FailedOperation = new(ordinal(o.Operation))
	}
	e.lookAtTransaction(o, &t, done, notFrozen)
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
