package operation

import (
	"fmt"
	"slices"

	"carbonledger/cli/internal/previewed"
	"carbonledger/tx"
)

// mostExplained is how many files submit shows figures for. Each costs two queries, which would slow a bulk submission.
const mostExplained = 10

// review says what has changed since the files were made, if the command can read as a party. It shows the preview of
// only the first file, because the others may depend on it.
func (r *sending) review(all []signed) error {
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
	ask := func(i int) *previewed.Answer { return r.reader.askPreview(r.cmd, &f, seriesOf(all[i]), 0) }
	answers := make([]*previewed.Answer, len(all))
	for i := range all {
		answers[i] = ask(i)
		if i == 0 && !answers[i].Booked {
			printLines(r.cmd, append([]string{all[i].file + ":"}, answers[i].Lines()...))
		}
		printLines(r.cmd, answers[i].Since())
	}
	printLines(r.cmd, previewed.Conflicts(answers)) // no question: a correct batch can change one figure twice
	return confirmOutdated(r.cmd, answers, ask)
}

// showEffects prints what an accepted transaction has booked.
func (r *sending) showEffects(t *signed, receipt *tx.Receipt) {
	if receipt.Reason != tx.Accepted {
		return
	}
	series := seriesOf(*t)
	warnOfBreaks(r.cmd, r.client, receipt, series[0].Body.Operations)
	if r.reader != nil {
		r.reader.bookedAt = receipt.Height
		r.reader.showBooked(r.cmd, &r.founding, series)
	}
}
