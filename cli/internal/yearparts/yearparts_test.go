package yearparts

import (
	"context"
	"slices"
	"testing"

	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/tx"

	"google.golang.org/grpc"
)

// largeResults has the result of the firm "large" for 2025.
type largeResults struct{ emissions.EmissionsClient }

func (largeResults) ListEmissionResults(_ context.Context, in *emissions.ListEmissionResultsRequest, _ ...grpc.CallOption,
) (*emissions.ListEmissionResultsResponse, error) {
	out := &emissions.ListEmissionResultsResponse{Page: api.Page{Complete: true}}
	if in.Year == 2025 {
		out.Results = []tx.VerificationReport{{Entity: "large", Results: make([]tx.FacilityYear, 50)}}
	}
	return out, nil
}

func TestTables(t *testing.T) {
	for _, c := range []struct {
		firm  string
		rows  int
		year  tx.Year
		stage tx.Stage
		want  []int
	}{
		{"small", 201, 2025, tx.FinalAllocation, []int{100, 100, 1}},
		{"large", 10, 2025, tx.FinalAllocation, []int{7, 3}},
		{"large", 10, 2026, tx.PreAllocation, []int{7, 3}},
	} {
		o := &tx.DrawTable{Year: c.year, Stage: c.stage, Entries: slices.Repeat([]tx.TableEntry{{Entity: c.firm}}, c.rows)}
		tables, err := Tables(t.Context(), largeResults{}, o)
		var got []int
		for _, table := range tables {
			got = append(got, len(table.Entries))
		}
		if err != nil || !slices.Equal(got, c.want) {
			t.Errorf("%v: %v, %v", c, got, err)
		}
	}
}
