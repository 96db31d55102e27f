package operation

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// notePolicyCover says which operations a policy covers. It works offline, and so knows neither role nor version.
func notePolicyCover(w io.Writer, operation string) {
	note := func(policy string, covered []string) {
		if len(covered) > 1 {
			fmt.Fprintf(w, "From protocol version 3 on, %s on %s covers %s.\n", policy, operation, strings.Join(covered, ", "))
		}
	}
	firm := rule.Covers(operation, tx.KeyEmittingEntity, state.ProtocolVersion)
	institution := rule.Covers(operation, tx.Registry, state.ProtocolVersion)
	if slices.Equal(firm, institution) {
		note("a policy", firm)
		return
	}
	note("a company's policy", firm)
	note("an institution's policy", institution)
}
