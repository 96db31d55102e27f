package warning

import "fmt"

// ResolveFork is the remedy where two histories exist.
const ResolveFork = `keep every data directory, and follow "Two histories" in docs/design/failure-model.md`

// DoubleSigned names a validator against which there is a proof, in the given file. With disputed, receipts are withheld.
func DoubleSigned(validator string, height uint64, file string, disputed bool) Warning {
	w := Warning{
		Kind: KindFork, Subject: validator, Critical: disputed, Advisory: !disputed,
		Text:   fmt.Sprintf("%s signed two different histories at height %d; the proof is %s", validator, height, file),
		Remedy: "find out why; once that is settled, move the proof out of each validator's data directory",
	}
	if disputed {
		w.Remedy = ResolveFork
	}
	return w
}

// Fork warns of two histories where no proof names anybody. reporter is the validator that withholds receipts.
func Fork(reporter string, height uint64) Warning {
	return Warning{
		Kind: KindFork, Critical: true, Remedy: ResolveFork,
		Text: fmt.Sprintf("the histories differ at height %d, and %s has no majority for its own", height, reporter),
	}
}
