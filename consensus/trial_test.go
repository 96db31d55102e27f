package consensus

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/tx"
)

// The bubble fails the test if a worker outlives its context.
func TestStuckTrialDelaysNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var workers trials
		stuck := make(chan struct{})
		defer close(stuck)
		workers.start(t.Context(), func() { <-stuck })
		ran := 0
		for range 3 {
			workers.start(t.Context(), func() { ran++ })
			synctest.Wait()
		}
		if ran != 3 {
			t.Errorf("%d of 3 dry runs ran beside a stuck one", ran)
		}
	})
}

func TestTrialBudget(t *testing.T) {
	block := func(work int64, operations ...tx.Operation) *proposal {
		return &proposal{work: work, positions: []position{{request: &request{items: []item{{operations: operations}}}}}}
	}
	common, rare := tx.Operation{Operation: &tx.Operation_Deposit{}}, tx.Operation{Operation: &tx.Operation_AddKey{}}
	synctest.Test(t, func(t *testing.T) {
		var budget trials
		minute := func(perSecond int, work int64) (tried int) {
			for range 60 * perSecond {
				time.Sleep(time.Second / time.Duration(perSecond))
				if budget.chargeBudget(block(work, common)) {
					tried++
				}
			}
			return tried
		}
		if tried := minute(50, 200); tried != 3000 {
			t.Errorf("tried %d of 3000 small blocks", tried)
		}
		if tried := minute(50, blockWork); tried == 0 || tried > 60 {
			t.Errorf("tried %d of 3000 full blocks, want at most 2%%", tried)
		}
		got := []bool{
			budget.chargeBudget(block(1, common)),
			budget.chargeBudget(block(blockWork, common, rare)),
			budget.chargeBudget(&proposal{}),
		}
		if !slices.Equal(got, []bool{false, true, true}) {
			t.Errorf("during a flood, its own kind, another kind and an empty block are tried: %v", got)
		}
	})
}
