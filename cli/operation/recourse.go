package operation

import (
	"fmt"
	"slices"

	"carbonledger/cli/internal/recourse"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// showWaysOut prints what can be done if the operations are wrong. It asks a node for the protocol version only if that
// matters. Without an answer, it prints the text of each version that the ledger may have.
func (s *Signing) showWaysOut(cmd *cobra.Command, f *tx.Founding, operations []tx.Operation) {
	kinds := recourse.Kinds(slices.Concat(s.approved, operations))
	oldest, newest := f.ProtocolVersion, uint32(state.ProtocolVersion)
	if recourse.Varies(kinds, oldest) && !s.offline(cmd) {
		if head := s.head(cmd, f); head != nil {
			oldest, newest = head.ProtocolVersion, head.ProtocolVersion
		}
	}
	fmt.Fprint(cmd.ErrOrStderr(), recourse.Lines(kinds, oldest, newest))
}
