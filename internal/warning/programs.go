package warning

import (
	"fmt"
	"strings"

	"carbonledger/tx"
)

// Program is what a validator runs.
type Program struct {
	Validator string
	Voter     bool
	// Version is the newest protocol version that it supports, or 0 if that is unknown.
	Version uint32
}

// OldPrograms warns of validators that will stop when the planned protocol version begins. It is critical if they hold
// half of the votes or more, because the ledger then stops too.
func OldPrograms(head *tx.Head, programs []Program) []Warning {
	var old []string
	voters, oldVoters := 0, 0
	for _, p := range programs {
		isOld := p.Version != 0 && p.Version < head.NextVersion
		if isOld {
			old = append(old, p.Validator)
		}
		if p.Voter {
			voters++
		}
		if p.Voter && isOld {
			oldVoters++
		}
	}
	if len(old) == 0 {
		return nil
	}
	names := strings.Join(old, ", ")
	w := Warning{Kind: KindOldPrograms, Critical: oldVoters > 0 && 2*oldVoters >= voters, Remedy: "upgrade " + names}
	stops := names
	if w.Critical {
		stops = "the ledger"
		w.Remedy += fmt.Sprintf(`, or have the ministry cancel with "protocol set %d"`, head.ProtocolVersion)
	}
	w.Text = fmt.Sprintf("%s will stop on %s, when protocol version %d begins", stops, head.NextVersionFrom, head.NextVersion)
	return []Warning{w}
}
