package worstcase

import (
	"hash/crc32"
	"slices"
	"testing"

	"carbonledger/internal/driver"
	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
)

const (
	// mostForOne leaves a lawful operation room for more signers and longer names.
	mostForOne = state.MaxTransactionWork * 85 / 100
	// mostCharged allows for the step that crosses the limit, which may be a part of time-driven work.
	mostCharged = state.MaxTransactionWork * 4 / 3
)

func TestEveryOperationHasACase(t *testing.T) {
	for _, r := range state.Rules() {
		if !slices.ContainsFunc(Cases(), func(c *Case) bool { return c.Operation() == r.Operation }) {
			t.Errorf("%s has no case: add its most expensive input to cli/internal/worstcase", r.Operation)
		}
	}
}

func TestWorstCases(t *testing.T) {
	longtest.Slow(t)
	b := &Builder{Options: state.Options{FS: vfs.NewMem()}}
	defer func() { check(b.Close()) }()
	for _, c := range Cases() {
		t.Run(c.Name, func(t *testing.T) {
			trial, err := b.Build(c)
			if err != nil {
				t.Fatal(err)
			}
			defer func() { check(trial.Close()) }()
			if got := rule.For(&trial.all[0]).Operation; got != c.Operation() {
				t.Fatalf("the input is a %s", got)
			}
			// The sample is chosen by name, so that a new case does not change it.
			fill := crc32.ChecksumIEEE([]byte(c.Name))%longtest.Size[uint32](5, 1) == 0
			if err := checkTrial(t, trial, fill); err != nil {
				t.Fatal(err)
			}
		})
	}
}

// checkTrial checks the work of one operation. With fill, it also checks transactions that are full of them.
func checkTrial(t *testing.T, trial *Trial, fill bool) (err error) {
	defer catch(&err)
	cold := trial.fork()
	defer func() { check(cold.Close()) }()
	single := trial.send(cold, trial.all[0])
	check(refusal(&single, trial.all))
	cold.runDueWork()
	if single.Work > mostForOne {
		t.Errorf("one lawful operation needs %d units, which is too near the limit of %d", single.Work, state.MaxTransactionWork)
	}
	if trial.Alone || !fill {
		warm := trial.send(trial.World, trial.all[0])
		sameWork(t, &single, &warm)
		t.Logf("one: %d units, %d bytes stored", single.Work, single.Stored)
		return nil
	}
	filled := trial.fork()
	defer func() { check(filled.Close()) }()
	count, full := trial.fill(filled)
	t.Logf("one: %d units; %d of %d: %d units, %d bytes stored", single.Work, count, len(trial.all), full.Work, full.Stored)
	if full.Work > state.MaxTransactionWork {
		t.Errorf("a transaction of %d units was accepted", full.Work)
	}
	checkRefused(t, trial, count, full.Work)
	if rule.For(&trial.all[0]).Preparable {
		checkApproved(t, trial, count, full.Work)
	} else {
		warm := trial.send(trial.World, trial.all[:count]...)
		sameWork(t, &full, &warm)
	}
	return nil
}

func sameWork(t *testing.T, cold, warm *tx.Receipt) {
	t.Helper()
	if cold.Work != warm.Work || cold.Reason != warm.Reason {
		t.Errorf("%s with %d units on a reopened ledger, %s with %d on a running one", cold.Reason, cold.Work, warm.Reason, warm.Work)
	}
}

// checkRefused ends a full transaction with a refusal. count instances needed work when they were accepted.
func checkRefused(t *testing.T, trial *Trial, count int, work int64) {
	ops := trial.repeatable()
	reopened := trial.fork()
	defer func() { check(reopened.Close()) }()
	cold := trial.send(reopened, ops...)
	trial.send(trial.World, ops...) // fills the caches
	warm := trial.send(trial.World, ops...)
	sameWork(t, &cold, &warm)
	checkCharged(t, "ending in a refusal", &cold, work)
	if cold.Reason != tx.WorkLimit && (count < len(trial.all) || int(cold.Operation) != len(trial.all)) {
		t.Errorf("%d of %d instances fit, but all of them and a refusal gave %v", count, len(trial.all), cold.Rejection())
	}
}

// checkApproved has one person prepare a full transaction, and the others approve it.
func checkApproved(t *testing.T, trial *Trial, count int, work int64) {
	const preparedBytes = 49_000
	ops := trial.fitting(trial.By, trial.all, preparedBytes)
	if len(ops) == 1 && ops[0].Size() > preparedBytes {
		return // too large to prepare
	}
	keys := trial.Keys(trial.By)
	var prepared tx.Receipt
	for {
		prepare := []tx.Operation{driver.Operation(&tx.Prepare{Operations: ops})}
		if prepared = trial.apply(trial.SignWith(trial.By, prepare, keys[:1]), false); prepared.Reason != tx.WorkLimit || len(ops) == 1 {
			check(refusal(&prepared, prepare))
			break
		}
		ops = ops[:len(ops)/2]
	}
	approve := []tx.Operation{driver.Operation(&tx.Approve{Prepared: prepared.Id})}
	r := trial.apply(trial.SignWith(trial.By, approve, keys[1:]), false)
	if r.Reason != tx.WorkLimit || len(ops) == 1 {
		check(refusal(&r, approve))
	}
	// The preparation has paid for verifying the operations. Later instances may cost more than the first.
	share := min(len(ops), count)
	least := work*int64(share*share)/int64(count*count) - prepared.Work
	checkCharged(t, "carried out by an approval", &r, least)
}

func checkCharged(t *testing.T, how string, r *tx.Receipt, least int64) {
	t.Helper()
	if r.Reason == tx.WorkLimit {
		least = state.MaxTransactionWork
	}
	if r.Work < least || r.Work > mostCharged || r.Reason != tx.WorkLimit && r.Work > state.MaxTransactionWork {
		t.Errorf("a full transaction %s got %s and was charged %d units: want at least %d, and a cut-off at %d",
			how, r.Reason, r.Work, least, state.MaxTransactionWork)
	}
}
