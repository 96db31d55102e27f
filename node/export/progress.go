package export

// progress estimates the work of an export by the items of its long tables: a transaction in each pass over the log, a
// trade, and a month of evidence.
type progress struct {
	table    string
	done, of uint64
}

const (
	// logPasses are those of the history, the transactions, the operations and the movements.
	logPasses = 4
	// reportEvery is the number of items between two reports.
	reportEvery = 256
)

// planProgress counts the items, except for the months of evidence, which the pass of the history adds.
func (e *export) planProgress() error {
	e.progress = progress{table: "history", of: logPasses * e.v.Head().Transactions}
	days, err := e.days()
	for i := range days {
		e.progress.of += uint64(days[i].Composite.Trades)
	}
	return err
}

// advance counts items as done.
func (e *export) advance(items uint64) {
	p := &e.progress
	if p.done += items; e.o.Overall != nil && p.done/reportEvery != (p.done-items)/reportEvery {
		e.o.Overall(p.table, min(p.done, p.of-1), p.of)
	}
}
