//go:build unix

package canary

import "carbonledger/tx"

func init() {
	samples["kind"], samples["subject"], samples["ListPartyCorrections.id"] = unset, unset, unset
	samples["ListVoided.id"] = unset
	samples["PreviewCorrections.transaction"] = func(n *network, _ string) []any { return append([]any{nil}, n.probes...) }
	steps = append(steps, step{3, func(n *network) {
		adjustment := func(document, reason string) *tx.IssueAllowances {
			return &tx.IssueAllowances{
				To: canary, Instrument: "CEA23", Tonnes: 1, Stage: tx.Adjustment, TableSha256: someHash, Document: document,
				Reason: n.text(reason, "ListPartyCorrections"),
			}
		}
		n.send("registry+region", adjustment("D-1", "reason of an adjustment"))
		n.probe("registry", adjustment("D-2", "reason in a preview"))
	}})
}
