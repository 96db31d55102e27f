//go:build linux

package binary

import (
	"testing"

	"carbonledger/test/process"
)

// TestLargeRequestsBench checks memory and refusals. The CPU time is reported but not asserted, because it depends
// on the machine; TestListsAreCountedBeforeTheyAreBuilt in node/api counts the work instead.
func TestLargeRequestsBench(t *testing.T) {
	r := process.Run(t, "bench", "--large-requests").Must().JSON()
	t.Logf("%v s of CPU for a request, %v MB", r["cpu_s_per_request"], r["peak_memory_mb"])
	if peak := r["peak_memory_mb"].(float64); peak <= 0 || peak >= 1024 {
		t.Errorf("the validator's memory peaked at %v MB", peak)
	}
	for _, item := range r["shapes"].([]any) {
		shape := item.(map[string]any)
		statuses := shape["statuses"].(map[string]any)
		if shape["bytes"].(float64) < 3.5e6 || shape["largest_response_bytes"].(float64) > 4000 || statuses["400"] == nil || statuses["200"] != nil {
			t.Errorf("%v", shape)
		}
	}
}
