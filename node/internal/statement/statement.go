// Package statement reads an account's statement from a ledger: as movements, and as the annexes with which a verifier
// derives the same movements offline.
package statement

import (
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

// Prices of decoding one byte of a log entry, and of looking at one operation that is already decoded.
const priceEntryByte, priceKeptOperation readwork.Work = 50, 100

// Source reads statements for one request.
type Source struct {
	Ledger Ledger
	// Own shows only what each party itself may read: extracts, and its own persons.
	Own bool
	// Meter, if set, counts the work of decoding.
	Meter *readwork.Meter

	// batches are the large log entries read so far, because each is in the statements of many parties.
	batches    map[uint64]*logEntry
	batchBytes int
}

// A Source keeps entries from this size on, until it has so many bytes of them.
const leastBatchBytes, maxBatchBytes = 2 << 10, 32 << 20

type logEntry struct {
	raw        []byte
	record     *tx.OutcomeRecord
	operations []tx.Done
	signers    []tx.Signatory
}

func (s *Source) logEntry(index uint64) (*logEntry, error) {
	if kept := s.batches[index]; kept != nil {
		s.Meter.Add(priceKeptOperation * readwork.Work(len(kept.operations)))
		return kept, nil
	}
	e := new(logEntry)
	err := s.Ledger.Entries(index, index+1, func(_ uint64, raw []byte) (err error) {
		e.raw = slices.Clone(raw)
		s.Meter.Add(priceEntryByte * readwork.Work(len(raw)))
		e.record, err = tx.DecodeRecord(e.raw)
		return err
	})
	if err == nil && e.record.Receipt != nil {
		e.operations, err = operationsOf(e.record)
	}
	if err == nil {
		e.signers, err = s.Ledger.Signers(e.record)
	}
	if err == nil && len(e.raw) >= leastBatchBytes && s.batchBytes < maxBatchBytes {
		if s.batches == nil {
			s.batches = map[uint64]*logEntry{}
		}
		s.batches[index], s.batchBytes = e, s.batchBytes+len(e.raw)
	}
	return e, err
}

// Reader reads the entries of one statement in order.
type Reader struct {
	// Account has the balances after the entries that were read, and Number counts those from the first.
	movement.Account
	Number uint64

	source *Source
	until  uint64
	ahead  []proof.StatementEntry
}

// Open returns a reader of a party's entries after so many, up to and including number until.
func (s *Source) Open(party string, after, until uint64) (*Reader, error) {
	puts, err := s.Ledger.BalancesAfter(party, after)
	account := movement.Account{Party: party, Balances: movement.BalancesIn(puts)}
	return &Reader{Account: account, Number: after, source: s, until: until}, err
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
		l := r.source.Ledger
		_, r.ahead, err = l.StatementAt(l.Head().Height, r.Party, r.Number, int(min(entriesAtOnce, r.until-r.Number)))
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
	return e, stored.Leaf, r.complete(e)
}

// complete adds an entry's log record, operations and annex.
func (r *Reader) complete(e *movement.Entry) error {
	logged, err := r.source.logEntry(e.Index)
	if err != nil {
		return err
	}
	trades, err := r.source.Ledger.SettledTrades(r.Party, logged.record, logged.operations)
	e.Record, e.Operations, e.Annex = logged.record, logged.operations, &tx.AnnexEntry{Signers: logged.signers, Trades: trades}
	if err != nil || !r.source.Own {
		return err
	}
	e.Annex.Signers = r.ownSigners(logged.signers)
	for i := range trades {
		trades[i].Signers = r.ownSigners(trades[i].Signers)
	}
	if e.Record.Receipt.GetParty() == r.Party {
		return nil
	}
	shown, err := extract.Make(r.source.Ledger, logged.raw, extract.Request{Index: e.Index, Party: r.Party})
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
	source := Source{Ledger: l, Own: true, Meter: meter}
	r, err := source.Open(party, after, min(until, after+maxAnnexEntries))
	if err != nil {
		return nil, err
	}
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
