package operation

import (
	"fmt"
	"slices"

	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// mostExplained is how many files submit shows figures for. Each costs two queries, which would slow a bulk submission.
const mostExplained = 10

// warnIfOutdated says what has changed since the files were made, if the command can read as a party.
func (r *sending) warnIfOutdated(all []signed) (outdated []preview.Figure) {
	all = slices.DeleteFunc(slices.Clone(all), func(t signed) bool {
		return r.journal != nil && r.journal.receipts[t.id.String()].State == entryReceipt
	})
	if len(all) == 0 {
		return nil
	}
	g := r.s.g
	f, err := g.Founding()
	if err != nil || g.Party == "" || g.Key == "" || len(all) > mostExplained {
		err = fmt.Errorf("for those, submit up to %d files with --party, --key and --genesis", mostExplained)
	} else {
		_, err = g.OpenKey(r.cmd, g.Key)
	}
	if err != nil { // submitting needs no key
		notify(r.cmd, "carbonledger: note: the records were not compared, and no figures are shown: %v", err)
		return nil
	}
	r.reader, r.founding = &Signing{Flags: g, Yes: true}, f
	for _, t := range all {
		series := seriesOf(t)
		answer := r.reader.askPreview(r.cmd, &f, series, 0)
		printLines(r.cmd, answer.Since())
		outdated = append(outdated, answer.Outdated...)
	}
	return outdated
}

// showEffects prints what an accepted transaction has booked.
func (r *sending) showEffects(t *signed, receipt *tx.Receipt) {
	if receipt.Reason != tx.Accepted {
		return
	}
	series := seriesOf(*t)
	warnOfBreaks(r.cmd, r.client, receipt.Height, series[0].Body.Operations)
	if r.reader != nil {
		r.reader.bookedAt = receipt.Height
		r.reader.showBooked(r.cmd, &r.founding, series)
	}
}
