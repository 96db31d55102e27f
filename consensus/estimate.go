package consensus

import (
	"maps"
	"reflect"
	"time"

	"carbonledger/state"
	"carbonledger/tx"
)

const (
	// unmeasuredWork is assumed for a kind of operation that this leader has not seen accepted. It also caps the average
	// of a kind, so that one party's costly operations cannot make those of others look costly.
	unmeasuredWork = 500
	// costlyWork is the work from which an operation counts as costly, and is remembered for its party's estimates. The
	// operations of a heavy transaction are always remembered.
	costlyWork = 200
	// halfLife is the time after which the remembered work of a party's costly operation is halved.
	halfLife = time.Minute
)

// estimator predicts a transaction's work from the receipts of earlier ones, because the leader fills a block before
// executing it. An operation is estimated as the average of its kind or, if that is more, as the party's costliest
// recent operation of that kind.
type estimator struct {
	average map[reflect.Type]int64
	costly  map[partyKind]int64
	halved  time.Time
}

type partyKind struct {
	party string
	kind  reflect.Type
}

func newEstimator() estimator {
	return estimator{average: map[reflect.Type]int64{}, costly: map[partyKind]int64{}, halved: time.Now()}
}

func (e *estimator) averageOf(kind reflect.Type) int64 {
	if work, ok := e.average[kind]; ok {
		return work
	}
	return unmeasuredWork
}

// kinds calls f for each run of consecutive operations of the same type, with the length of the run.
func kinds(operations []tx.Operation, f func(kind reflect.Type, count int64)) {
	for len(operations) > 0 {
		kind, n := reflect.TypeOf(operations[0].Operation), 1
		for n < len(operations) && reflect.TypeOf(operations[n].Operation) == kind {
			n++
		}
		f(kind, int64(n))
		operations = operations[n:]
	}
}

func (e *estimator) estimate(it *item) int64 {
	work := it.verification
	kinds(it.operations, func(kind reflect.Type, count int64) {
		work += count * max(e.averageOf(kind), e.costly[partyKind{it.payer, kind}])
	})
	return min(max(work, it.least), state.MaxTransactionWork)
}

// learn updates the estimates from a transaction's receipt, dividing its work evenly among the operations that ran.
func (e *estimator) learn(it *item, r *tx.Receipt) {
	ran := it.operations
	if r.Reason != tx.Accepted {
		ran = ran[:min(int(r.Operation)+1, len(ran))]
	}
	kinds(ran, func(kind reflect.Type, _ int64) {
		each := (r.Work - it.verification) / int64(len(ran))
		if key := (partyKind{it.payer, kind}); each >= costlyWork || r.Work > turnWork {
			e.costly[key] = max(e.costly[key], each)
		}
		if r.Reason == tx.Accepted { // a rejection may have come before the expensive part
			e.average[kind] = (3*e.averageOf(kind) + min(each, unmeasuredWork) + 3) / 4
		}
	})
}

// age halves the remembered work of costly operations once for each halfLife that has passed.
func (e *estimator) age() {
	if halvings := time.Since(e.halved) / halfLife; halvings > 0 {
		e.halved = time.Now()
		for key := range e.costly {
			e.costly[key] >>= halvings
		}
		maps.DeleteFunc(e.costly, func(_ partyKind, work int64) bool { return work <= 0 })
	}
}
