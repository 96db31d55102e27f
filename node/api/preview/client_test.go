package preview_test

import (
	"testing"

	"carbonledger/node/api"
	"carbonledger/node/api/preview"
)

// A table that is too large for a preview can still be signed, so that is no error.
func TestTooLargeIsNotChecked(t *testing.T) {
	for _, parts := range [][]preview.Part{make([]preview.Part, 301), {{DryRun: make([]byte, api.DefaultMaxRequestBytes)}}} {
		out, err := preview.Ask(t.Context(), nil, &preview.PreviewRequest{Parts: parts})
		if err != nil || out.Verdict != preview.NotChecked || out.Explanation == "" || out.ExplanationChinese == "" {
			t.Errorf("%d parts: %v, %v", len(parts), out, err)
		}
	}
}
