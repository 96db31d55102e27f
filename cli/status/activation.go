package status

import (
	"fmt"
	"strings"

	"carbonledger/node/api"
)

// activationProblem reports a planned protocol version that would stop the ledger, because half of the voters or more
// run programs that do not support it. That happens if they go back to an earlier release after it was planned.
func activationProblem(s *api.StatusResponse) error {
	voters, old := 0, []string{}
	for _, p := range Programs(s) {
		if !p.Voter {
			continue
		}
		voters++
		if v := p.Known.Version; v != 0 && v < s.Head.NextVersion {
			old = append(old, p.Name)
		}
	}
	if len(old) == 0 || 2*len(old) < voters {
		return nil
	}
	return fmt.Errorf("the ledger will stop on %s, when protocol version %d begins: upgrade %s, or have the ministry cancel "+
		"with \"protocol set %d\"", s.Head.NextVersionFrom, s.Head.NextVersion, strings.Join(old, ", "), s.Head.ProtocolVersion)
}
