package slots

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
)

func TestRecordAgreesWithMap(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	name := func() string { return strconv.Itoa(random.IntN(50)) }
	for declared := []string{}; len(declared) < 100; declared = append(declared, name()) {
		r, want := NewLayout(declared).NewRecord(), map[string]any{}
		for i := range 100 {
			if i == 70 {
				r.Clear()
				clear(want)
			}
			set, v := name(), []any{i, i, nil}[random.IntN(3)]
			r.Set(set, v)
			want[set] = v
			got, order := map[string]any{}, []string{}
			r.Each(func(name string, v any) { got[name], order = v, append(order, name) })
			if !maps.Equal(got, want) || !slices.IsSorted(order) || len(order) != len(want) || r.Len() != len(want) {
				t.Fatalf("%d values %v in the order %v, want %v", r.Len(), got, order, want)
			}
			if read := name(); r.Get(read) != want[read] {
				t.Fatalf("%s is %v, want %v", read, r.Get(read), want[read])
			}
		}
	}
}
