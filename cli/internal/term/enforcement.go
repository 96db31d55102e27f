package term

import (
	"strings"

	"carbonledger/cli/internal/emissionname"
	"carbonledger/tx"
)

// Offence names the offence of a decision. A word without a translation stands for itself.
func Offence(d *tx.RecordEnforcement) Text {
	if word := d.OtherOffence; word != "" {
		return Text{ZH: emissionname.Word(word), EN: strings.ReplaceAll(word, "-", " ")}
	}
	return Of(d.Offence)
}

// PenaltyState names the state of a decision on a day.
func PenaltyState(e *tx.Enforcement, today tx.Day) Text {
	if e.Overdue(today) {
		return PenaltyOverdue
	}
	return map[string]Text{"open": PenaltyOpen, "fulfilled": PenaltyFulfilled, "revoked": PenaltyRevoked}[e.State()]
}
