package rule

import (
	"slices"

	"carbonledger/tx"
)

// Every use of a parameter reads its record, so from protocol version 3 on the record keeps only recent and future
// values. Older ones move to an archive record in the same range. Its key has the day of the value that follows
// them, so the records of a parameter form a chain into the past.
const (
	archiveSince = 3
	// A record with more than maxBegunValues values whose day has come keeps keptBegunValues of them.
	maxBegunValues  = 16
	keptBegunValues = 4
)

func (x *Tx) valuesBefore(v *tx.ParameterValue) *Cell {
	return x.At(KeyOf2(x.Key(), RangeParameter, v.Name, v.From.String()))
}

func encodeParameters(all []tx.ParameterValue) (b []byte) {
	for i := range all {
		b = AppendToList(b, &all[i])
	}
	return b
}

// archiveOldValues takes the sorted values of a parameter, and returns those that stay in its record.
func (x *Tx) archiveOldValues(all []tx.ParameterValue) []tx.ParameterValue {
	begun, _ := slices.BinarySearchFunc(all, x.Today()+1, func(v tx.ParameterValue, day tx.Day) int { return int(v.From - day) })
	// The values of a genesis document come in any order, so they all stay.
	if x.Version < archiveSince || x.Height == 0 || begun <= maxBegunValues {
		return all
	}
	old, kept := all[:begun-keptBegunValues], all[begun-keptBegunValues:]
	x.Set(x.valuesBefore(&kept[0]), encodeParameters(old))
	return kept
}

// valuesAround returns sorted values of a parameter, among them the one that was set for a day, if there is one.
func (x *Tx) valuesAround(name string, day tx.Day) []tx.ParameterValue {
	all := DecodeParameters(x.At(KeyOf1(x.Key(), RangeParameter, name)).Value)
	for x.Version >= archiveSince && len(all) > 0 && day < all[0].From {
		all = DecodeParameters(x.valuesBefore(&all[0]).Value)
	}
	return all
}
