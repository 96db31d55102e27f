// Package statement reads an account's statement from a ledger: as movements, and as the annexes with which a verifier
// derives the same movements offline.
package statement

import (
	"errors"
	"fmt"
	"slices"

	"carbonledger/internal/movement"
	"carbonledger/internal/readwork"
	"carbonledger/node/internal/extract"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// Ledger is a view of the state.
type Ledger interface {
	extract.Ledger
	Head() tx.Head
	StatementAt(height uint64, party string, after uint64, limit int) (uint64, []proof.StatementEntry, error)
	Entries(from, to uint64, take func(index uint64, entry []byte) error) error
	BalancesAfter(party string, entries uint64) ([]proof.Put, error)
	Signers(record *tx.OutcomeRecord) ([]tx.Signatory, error)
	SettledTrades(party string, record *tx.OutcomeRecord, operations []tx.Done) ([]tx.SettledTrade, error)
}

// entriesAtOnce are read from the history in one step.
const entriesAtOnce = 128

// priceEntryByte is decoding one byte of a log entry into operations.
const priceEntryByte readwork.Work = 50

// Reader reads the entries of one statement in order.
type Reader struct {
	// Account has the balances after the entries that were read, and Number counts those from the first.
	movement.Account
	Number uint64
	// Meter, if set, counts the work of decoding.
	Meter *readwork.Meter

	ledger Ledger
	// own is set for the account itself, which reads only extracts and its own persons.
	own   bool
	until uint64
	ahead []proof.StatementEntry
}

// Open returns a reader of the entries after so many, up to and including number until. With own, it shows only what
// the party itself may read.
func Open(l Ledger, party string, own bool, after, until uint64) (*Reader, error) {
	puts, err := l.BalancesAfter(party, after)
	account := movement.Account{Party: party, Balances: movement.BalancesIn(puts)}
	return &Reader{Account: account, Number: after, ledger: l, own: own, until: until}, err
}

// More reports whether an entry is left.
func (r *Reader) More() bool { return r.Number < r.until }

// Next returns the movements of the next entry.
func (r *Reader) Next() ([]tx.Movement, error) {
	e, _, err := r.next()
	if err != nil {
		return nil, err
	}
	return r.Enter(e), nil
}

func (r *Reader) next() (e *movement.Entry, leaf proof.Hash, err error) {
	if len(r.ahead) == 0 {
		_, r.ahead, err = r.ledger.StatementAt(r.ledger.Head().Height, r.Party, r.Number, int(min(entriesAtOnce, r.until-r.Number)))
		if err != nil {
			return nil, leaf, err
		}
		if len(r.ahead) == 0 {
			return nil, leaf, fmt.Errorf("the statement of %s has no entry %d", r.Party, r.Number+1)
		}
	}
	stored := r.ahead[0]
	r.ahead, r.Number = r.ahead[1:], r.Number+1
	e = &movement.Entry{Index: stored.Index, Annex: &tx.AnnexEntry{}}
	e.Puts, err = proof.DecodePuts(stored.Puts)
	if err != nil || len(movement.BalancesIn(e.Puts)) == 0 {
		return e, stored.Leaf, err
	}
	err = r.ledger.Entries(e.Index, e.Index+1, func(_ uint64, raw []byte) error { return r.complete(e, slices.Clone(raw)) })
	return e, stored.Leaf, err
}

// complete adds an entry's log record, operations and annex.
func (r *Reader) complete(e *movement.Entry, raw []byte) (err error) {
	r.Meter.Add(priceEntryByte * readwork.Work(len(raw)))
	e.Record, err = tx.DecodeRecord(raw)
	if err == nil && e.Record.Receipt != nil {
		e.Operations, err = operationsOf(e.Record)
	}
	if err != nil {
		return fmt.Errorf("log entry %d: %w", e.Index, err)
	}
	signers, signersErr := r.ledger.Signers(e.Record)
	trades, err := r.ledger.SettledTrades(r.Party, e.Record, e.Operations)
	e.Annex = &tx.AnnexEntry{Signers: signers, Trades: trades}
	if err = errors.Join(signersErr, err); err != nil || !r.own {
		return err
	}
	e.Annex.Signers = r.ownSigners(signers)
	for i := range trades {
		trades[i].Signers = r.ownSigners(trades[i].Signers)
	}
	if e.Record.Receipt.GetParty() == r.Party {
		return nil
	}
	shown, err := extract.Make(r.ledger, raw, extract.Request{Index: e.Index, Party: r.Party})
	if shown != nil {
		e.Record, e.Operations = shown.Record(), shown.Done()
	}
	return err
}

func operationsOf(record *tx.OutcomeRecord) ([]tx.Done, error) {
	d, err := tx.Decode(record.Transaction)
	if err != nil {
		return nil, err
	}
	return record.Done(&d.Body)
}

func (r *Reader) ownSigners(all []tx.Signatory) []tx.Signatory {
	return slices.DeleteFunc(slices.Clone(all), func(s tx.Signatory) bool { return s.Party != r.Party })
}

// An annex ends after so many entries, or after the entry with which it reaches so many bytes.
const (
	maxAnnexEntries = 1000
	maxAnnexBytes   = 1 << 20
)

// Annex computes the annex of the entries after so many, up to and including number until. It ends earlier at its
// limits, or when the page of the meter is full. Validators compute it independently and sign it, so its content must
// never change.
func Annex(l Ledger, party string, after, until uint64, meter *readwork.Meter) (*tx.Extract, error) {
	r, err := Open(l, party, true, after, min(until, after+maxAnnexEntries))
	if err != nil {
		return nil, err
	}
	r.Meter = meter
	annex := &tx.Annex{After: after, Opening: r.Balances.List()}
	signed := &tx.Extract{Party: party, Annex: annex}
	for size := 0; r.More(); {
		e, leaf, err := r.next()
		if err != nil {
			return nil, err
		}
		signed.Index, annex.Leaf, annex.Entries = e.Index, leaf[:], append(annex.Entries, *e.Annex)
		size += e.Annex.Size()
		if size >= maxAnnexBytes || meter.PageFull() {
			break
		}
	}
	return signed, nil
}
