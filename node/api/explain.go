package api

import (
	"slices"
	"strings"

	"carbonledger/internal/refusal"
	"carbonledger/tx"
)

// explain returns the sentences of a rejection, whose confidential figures must have been cleared.
func explain(no *tx.Rejection) (english, chinese string) {
	text := refusal.Sentence(no)
	return strings.ToValidUTF8(text.String(), "?"), strings.ToValidUTF8(text.Chinese(), "?")
}

// explained adds the sentences to an answer, as far as they fit into the 4 MiB that gRPC clients accept by default.
func explained(out *SubmitResponse) *SubmitResponse {
	const limit, framing = 4 << 20, 6
	receipts := out.Receipts
	if out.Refused != nil {
		receipts = []tx.Receipt{*out.Refused}
	}
	if !slices.ContainsFunc(receipts, func(r tx.Receipt) bool { return r.Reason != tx.Accepted }) {
		return out
	}
	size := out.Size()
	for i := range receipts {
		english, chinese := explain(receipts[i].Rejection())
		if size += len(english) + len(chinese) + framing; size > limit {
			break
		}
		out.Explanations = append(out.Explanations, english)
		out.ExplanationsChinese = append(out.ExplanationsChinese, chinese)
	}
	return out
}
