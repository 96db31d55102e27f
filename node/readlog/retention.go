package readlog

import (
	"errors"
	"io/fs"
	"os"
	"slices"

	"carbonledger/tx"
)

const (
	// keptDays is how long a day's file stays at least.
	keptDays = 180
	// confirmingFiles is how many files in a row it takes to trust their dates after the clock has jumped.
	confirmingFiles = 14
)

// removeExpired saves the manifest without the oldest files, and then deletes them. It only ever shortens the chain at
// its start, so the rest still verifies.
func (l *Log) removeExpired() error {
	var all []segment
	for _, f := range l.files {
		all = append(all, f.segment)
	}
	expired := all[:countExpired(all)]
	for _, s := range expired {
		if s.day < l.newest().day { // a later one was dated by a wrong clock
			l.expired = max(l.expired, s.day)
		}
	}
	l.files = l.files[len(expired):]
	if err := l.saveManifest(); err != nil {
		return err
	}
	for _, s := range expired {
		if err := os.Remove(l.path(s)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			l.c.Logger.Error("readlog: cannot delete an expired file", "error", err)
			break
		}
	}
	return nil
}

// countExpired returns how many files at the start of the chain have expired.
func countExpired(all []segment) (n int) {
	if len(all) == 0 {
		return 0
	}
	oldest := (trustedDay(all).Start() - keptDays*24*3600*1000).Day()
	inRow := 0
	for i, s := range all {
		if s.day >= oldest {
			inRow = 0
			continue
		}
		// A file that is dated in the future expires with the files that were written after it.
		if inRow++; i == n || inRow >= confirmingFiles {
			n = i + 1
		}
	}
	return n
}

// trustedDay returns the day from which retention counts back: that of the newest file if the latest files are of
// consecutive days, else the earliest of their days. A gap may be a quiet day or a wrong clock.
func trustedDay(all []segment) tx.Day {
	latest := all[max(0, len(all)-confirmingFiles):]
	for i := 1; i < len(latest); i++ {
		if latest[i].day != latest[i-1].day.Next() {
			return slices.MinFunc(latest, dateOrder).day
		}
	}
	return latest[len(latest)-1].day
}
