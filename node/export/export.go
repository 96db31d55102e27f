// Package export writes what a ledger's view holds as tables for an auditor's own
// tools: trades, holdings, money, obligations, transactions and accounts, what is worth
// a look first, and samples. CSV, Parquet and the workbook have the same columns and
// rows, in the view's order; only the workbook names them in Chinese as well.
package export

import (
	"context"
	"errors"
	"fmt"
	"os"

	"carbonledger/internal/userdir"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/durable"
)

// Options of Write. It takes one format at least.
type Options struct {
	CSV, Parquet, Excel bool
	// Sample is how many trades and how many transactions are picked by Seed; 0 for none.
	Sample int
	Seed   string
	// Words says what an operation of a party asks for; nil for tables without words.
	Words func(o *tx.Operation, party string) string
	// Compared produces the table "files"; nil for no such table.
	Compared func(take func(ComparedFile) error) error
	// Progress is told how many of a table's rows are written; nil for silence. A table whose rows the ledger does not
	// count reports only at its end.
	Progress func(table string, done, of uint64)
	// Overall is told how much of the whole export is done, and which table it is at; nil for silence.
	Overall func(table string, done, of uint64)
}

// workbookName is the file with all tables.
const workbookName = "carbonledger.xlsx"

// Result of Write.
type Result struct {
	Files  []File
	Tables []Table
}

// File is a table in one format, or the workbook with all of them.
type File struct {
	// Name in the directory, such as "trades.csv".
	Name string
	// Rows without headers.
	Rows uint64
	// SHA256 of the file, in hexadecimal.
	SHA256 string
}

// Table is what every format has.
type Table struct {
	Name string
	Rows uint64
	// Population from which a sample was taken, in rows; 0 of any other table.
	Population int64
}

// Write writes the tables into a directory that is empty or not there yet, and
// returns what it wrote: complete, on disk, and counted and added up against the
// view's own totals. On an error it leaves no file. Until all are
// complete their names end in ".part", so that a crash leaves one such name at
// least. They show everyone's transactions: only the owner may read them. The view
// stays the caller's.
func Write(ctx context.Context, v *state.View, dir string, o Options) (r Result, err error) {
	if !o.CSV && !o.Parquet && !o.Excel {
		return r, errors.New("export: no format is asked for")
	}
	if err := prepare(dir); err != nil {
		return r, err
	}
	e := &export{ctx: ctx, v: v, dir: dir, o: o, found: map[string][]exception{}, signersByKeys: map[string]string{}}
	e.sampledTrades = sampler[trade]{table: "trades", seed: o.Seed, size: o.Sample}
	e.sampledTransactions = sampler[transaction]{table: "transactions", seed: o.Seed, size: o.Sample}
	defer func() {
		if err != nil {
			r, err = Result{}, fmt.Errorf("export: %w", errors.Join(err, e.discard()))
		}
	}()
	if err := e.begin(); err != nil {
		return r, err
	}
	for _, write := range []func() error{
		e.trades, e.holdings, e.money, e.lookAtCorrections, e.obligations, e.transactions,
		e.operations, e.movements, e.reconciliations, e.alerts, e.exceptions, e.samples, e.parties, e.keys, e.allocations, e.fees,
		e.emissionTables, e.ccer, e.corrections, e.supplements, e.credits, e.cuts, e.comparedFiles, e.about,
	} {
		if err := write(); err != nil {
			return r, err
		}
	}
	return e.publish()
}

// export is one call of Write.
type export struct {
	ctx   context.Context
	v     *state.View
	dir   string
	o     Options
	parts []*part
	book  *workbook // nil where none is asked for
	// sums are the ledger's own, which rows must add up to.
	sums       tx.Conservation
	parameters []tx.ParameterValue
	// named are today's accounts by id.
	named          map[string]party
	history        history
	signersByKeys  map[string]string
	operationCount uint64
	statements     []dayStatement
	alerted        []alert
	// openSupplements are the missing tonnes of obligations that have their own deadline.
	openSupplements map[entityYear]tx.Tonnes
	// found are the exceptions by kind.
	found               map[string][]exception
	sampledTrades       sampler[trade]
	sampledTransactions sampler[transaction]
	tables              []Table
	progress            progress
}

// begin reads what all tables need, and opens the workbook.
func (e *export) begin() (err error) {
	if e.sums, err = e.v.Conservation(); err != nil {
		return err
	}
	if e.parameters, err = e.v.Parameters(); err != nil {
		return err
	}
	if err := e.readParties(); err != nil {
		return err
	}
	if err := e.planProgress(); err != nil {
		return err
	}
	err = e.readHistory()
	if err != nil || !e.o.Excel {
		return err
	}
	p, err := e.create(workbookName)
	if err != nil {
		return err
	}
	e.book = newWorkbook(p, e.v.Head().Time)
	return nil
}

// prepare makes the directory, and refuses one that holds anything: it may be an
// earlier export, which somebody's findings rest on.
func prepare(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("export: %w", err)
	}
	there, err := userdir.Read(dir)
	if err != nil {
		return fmt.Errorf("export: %w", err)
	}
	if len(there) > 0 {
		return fmt.Errorf("export: %s is not empty, it has %s: export into a new directory", dir, there[0].Name())
	}
	return nil
}

// publish gives the files their names, once all of them are complete.
func (e *export) publish() (Result, error) {
	r := Result{Tables: e.tables}
	if e.book != nil {
		if err := e.book.complete(); err != nil {
			return r, fmt.Errorf("%s: %w", workbookName, err)
		}
	}
	for _, p := range e.parts {
		if err := p.rename(); err != nil {
			return r, err
		}
		r.Files = append(r.Files, p.File)
	}
	return r, durable.SyncDirectory(e.dir)
}

// discard removes every file of this export.
func (e *export) discard() error {
	var errs []error
	for _, p := range e.parts {
		errs = append(errs, p.remove())
	}
	return errors.Join(errs...)
}
