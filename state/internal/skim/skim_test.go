package skim

import (
	"math/rand"
	"reflect"
	"slices"
	"testing"
	"testing/quick"

	"carbonledger/tx"
)

// The months are filled by reflection, so a field that is added to the message is covered too.
func TestAgreesWithTheWholeMonth(t *testing.T) {
	r := rand.New(rand.NewSource(1))
	for i := range 50 {
		v, _ := quick.Value(reflect.TypeFor[tx.Evidence](), r)
		whole := v.Interface().(tx.Evidence)
		whole.Readings = append(whole.Readings, tx.Reading{}, tx.Reading{Value: "1"}, tx.Reading{Field: "f", Facts: whole.Computed})
		if i == 0 {
			whole = tx.Evidence{}
		}
		want := &tx.Evidence{
			Facility: whole.Facility, Month: whole.Month,
			Computed: whole.Computed,
			Edition:  whole.Edition, FacilityVersion: whole.FacilityVersion, Revision: whole.Revision,
		}
		for _, reading := range whole.Readings {
			want.Readings = append(want.Readings, tx.Reading{Field: reading.Field, Value: reading.Value})
		}
		encoded, err := whole.Marshal()
		if err != nil {
			t.Fatal(err)
		}
		if got := Evidence(encoded); !got.Equal(want) {
			t.Fatalf("got %v, want %v", got, want)
		}
		if n := testing.AllocsPerRun(5, func() { Evidence(encoded) }); n > 4 {
			t.Fatalf("%v allocations, want at most 4", n)
		}
	}
}

func TestAgreesWithTheWholePlan(t *testing.T) {
	err := quick.Check(func(plan tx.QualityPlan) bool {
		plan.Items = append(plan.Items, tx.PlanItem{})
		encoded, err := plan.Marshal()
		return err == nil && slices.EqualFunc(PlanItems(encoded), plan.Items, func(got, whole tx.PlanItem) bool {
			return got == tx.PlanItem{Parameter: whole.Parameter, Rank: whole.Rank, Method: whole.Method}
		})
	}, &quick.Config{Rand: rand.New(rand.NewSource(1))})
	if err != nil {
		t.Error(err)
	}
}
