package export

import (
	"cmp"
	"fmt"
	"math"

	"golang.org/x/sync/errgroup"
)

const (
	// batchRows are encoded at once.
	batchRows = 1 << 10
	// pageRows are read at once.
	pageRows = 1 << 10
)

// uncounted stands for the size of a table that is not counted first.
const uncounted = math.MaxUint64

// table writes rows into every format that is asked for.
type table[R row] struct {
	e     *export
	name  string
	of    uint64
	parts []*part
	sinks []sink[R]
	// batch is being filled while the sinks write the one before, spare, on another goroutine.
	batch, spare []R
	writing      errgroup.Group
	// done counts the rows that were handed to the sinks.
	done uint64
}

// writeTable writes a table, even if it is empty. The function produce passes each row to take. Unless of is uncounted,
// it is the ledger's count of the rows, and another number is an error.
func writeTable[R row](e *export, name string, of uint64, produce func(take func(R) error) error) error {
	t := &table[R]{e: e, name: name, of: of}
	if err := t.open(); err != nil {
		return err
	}
	e.progress.table = name
	err := produce(t.add)
	if err == nil {
		err = t.end()
	}
	if err = cmp.Or(err, t.writing.Wait()); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	e.tables = append(e.tables, Table{Name: name, Rows: t.done})
	return nil
}

// writeList writes a row for each item of a list.
func writeList[T any, R row](e *export, name string, all list[T], toRow func(*T) R) error {
	return writeTable(e, name, uncounted, func(take func(R) error) error {
		return all.each(func(item *T) error { return take(toRow(item)) })
	})
}

// sliceRows produces the rows of a slice.
func sliceRows[R row](rows []R) func(take func(R) error) error {
	return func(take func(R) error) error {
		for _, r := range rows {
			if err := take(r); err != nil {
				return err
			}
		}
		return nil
	}
}

func (t *table[R]) open() error {
	if t.e.o.CSV {
		p, err := t.e.create(t.name + ".csv")
		if err != nil {
			return err
		}
		s, err := newCSV[R](p)
		if err != nil {
			return err
		}
		t.parts, t.sinks = append(t.parts, p), append(t.sinks, s)
	}
	if t.e.o.Parquet {
		p, err := t.e.create(t.name + ".parquet")
		if err != nil {
			return err
		}
		t.parts, t.sinks = append(t.parts, p), append(t.sinks, newParquet[R](p))
	}
	if t.e.book != nil {
		t.sinks = append(t.sinks, newSheets[R](t.e.book, t.name))
	}
	return nil
}

func (t *table[R]) add(r R) error {
	if t.batch = append(t.batch, r); len(t.batch) < batchRows {
		return nil
	}
	return t.flush()
}

func (t *table[R]) flush() error {
	if err := cmp.Or(t.wait(), t.e.ctx.Err()); err != nil {
		return err
	}
	rows := t.batch
	t.writing.Go(func() error {
		for _, s := range t.sinks {
			if err := s.write(rows); err != nil {
				return err
			}
		}
		return nil
	})
	t.done += uint64(len(rows))
	t.batch, t.spare = t.spare[:0], rows
	return nil
}

// wait returns when the sinks have written all rows that they were handed.
func (t *table[R]) wait() error {
	err := t.writing.Wait()
	if err == nil && t.e.o.Progress != nil && t.of != uncounted {
		t.e.o.Progress(t.name, t.done, t.of)
	}
	return err
}

// end completes the files if each has all rows.
func (t *table[R]) end() error {
	if t.of == uncounted {
		t.of = t.done + uint64(len(t.batch))
	}
	if err := cmp.Or(t.flush(), t.wait()); err != nil {
		return err
	}
	if t.done != t.of {
		return fmt.Errorf("%d rows were read, the ledger counts %d", t.done, t.of)
	}
	for i, s := range t.sinks {
		rows, err := s.end()
		if err != nil {
			return err
		}
		if rows != t.of {
			return fmt.Errorf("%d rows were written, the ledger counts %d", rows, t.of)
		}
		if i == len(t.parts) {
			break // the workbook is complete when all tables are
		}
		if err := t.parts[i].complete(rows); err != nil {
			return err
		}
	}
	return nil
}

// list is a list of the view, as its methods have it.
type list[T any] func(after string, limit int) (items []T, total int, next string, err error)

// listOf is the whole list of a view's method that has one filter.
func listOf[T any](method func(filter, after string, limit int) ([]T, int, string, error)) list[T] {
	return func(after string, limit int) ([]T, int, string, error) { return method("", after, limit) }
}

// listOf2 is listOf for a method with two filters.
func listOf2[T any](method func(first, second, after string, limit int) ([]T, int, string, error)) list[T] {
	return func(after string, limit int) ([]T, int, string, error) { return method("", "", after, limit) }
}

// each calls take with every item, page by page.
func (l list[T]) each(take func(*T) error) error {
	for after := ""; ; {
		items, _, next, err := l(after, pageRows)
		if err != nil {
			return err
		}
		for i := range items {
			if err := take(&items[i]); err != nil {
				return err
			}
		}
		if next == "" {
			return nil
		}
		after = next
	}
}
