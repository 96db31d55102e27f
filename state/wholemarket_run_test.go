package state_test

import (
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"carbonledger/state"
	"carbonledger/tx"

	"github.com/cockroachdb/datadriven"
)

// simStep is one command of a rule script. A block holds at most one transaction.
type simStep struct {
	command, input string
	// compose writes the input again in a replay, if it holds figures that depend on earlier steps.
	compose func(*simRun) string
	// setup marks what the closing driver relies on.
	setup   bool
	refused bool
	// repeats marks a step that the cap has refused, and that follows the raise of that cap.
	repeats bool
}

// simFailure ends a history. Shrinking preserves its check and its kind.
type simFailure struct{ check, kind, text string }

func (f *simFailure) String() string { return f.check + ": " + f.text }

// simOptions are the same for a history and for its replays.
type simOptions struct {
	// version is the protocol version from which the invariants must hold.
	version uint32
	// only selects one check; empty selects all.
	only string
	// tamper plants a fault in what the invariants see.
	tamper func(*simSnapshot)
}

// simRun plays steps on a ledger, and checks the invariants after every block.
type simRun struct {
	simOptions
	simSnapshot // after the newest block
	previous    simSnapshot
	books       simBooks
	authorities simAuthorities
	streams     simStreams
	script      *script
	steps       []simStep
	generated   int            // steps before the closing driver began
	receipt     tx.Receipt     // the newest
	refused     *tx.Operation  // of the newest block, or nil
	predicted   *prediction    // of the newest block's transaction
	reads       map[string]int // bytes by key, of the running block
	keys        [256][]string  // of the snapshot's lists, by range
	busyBlocks  int            // consecutive blocks that left time-driven work undone
	checking    string
	reached     map[string]int
	failure     *simFailure
}

// runSimulation calls drive with a new run, and returns the run when drive ends or a check fails.
func runSimulation(t *testing.T, o simOptions, drive func(*simRun)) (r *simRun) {
	r = &simRun{simOptions: o, script: newScript(t), books: newSimBooks(), reached: map[string]int{}}
	r.authorities = newSimAuthorities()
	r.streams = simStreams{read: map[string]uint64{}, open: map[tx.OrderName]tx.Tonnes{}}
	defer func() {
		switch p := recover().(type) {
		case nil:
		case *simFailure:
			r.failure = p
		default:
			kind, _, _ := strings.Cut(fmt.Sprint(p), "height")
			r.failure = &simFailure{"panic", kind, fmt.Sprintf("%v\n%s", p, debug.Stack())}
		}
		r.script.close()
	}()
	drive(r)
	return r
}

func (r *simRun) failf(format string, args ...any) {
	panic(&simFailure{r.checking, format, fmt.Sprintf(format, args...)})
}

// play runs a step, and reports whether it was accepted.
func (r *simRun) play(step simStep) bool {
	if step.compose != nil {
		step.input = step.compose(r)
	}
	step.refused = false
	r.steps = append(r.steps, step)
	s, d := r.script, &datadriven.TestData{Pos: step.input, Input: step.input}
	var err error
	d.Cmd, d.CmdArgs, err = datadriven.ParseLine(step.command)
	s.must(err)
	block := tx.Block{Proposer: "n1", AppliedHash: make([]byte, 32)}
	switch d.Cmd {
	case "found":
		s.unchecked = true
		s.found(d)
		s.ledger.WatchReads(func(key []byte, size int) { r.reads[string(key)] = size })
		r.observeGenesis()
	case "edition":
		s.must(block.Unmarshal(s.editionBlock(d)))
		r.apply(&block)
	case "idle", "catch-up":
		if d.Cmd == "catch-up" && s.stamp(d) > r.head.Time+120_000 {
			r.books.resumed = s.stamp(d)
		}
		for end := s.stamp(d); r.head.Time < end; r.apply(&block) {
			if block.Stamp = end; d.Cmd == "idle" {
				block.Stamp = min(end, r.head.Time+120_000)
			}
		}
	case "block":
		if step.input != "" {
			block.Transactions = [][]byte{s.transaction(d, step.input)}
		}
		r.apply(&block)
		step.refused = step.input != "" && r.receipt.Reason != tx.Accepted
	default:
		s.t.Fatalf("the simulation has no command %s", d.Cmd)
	}
	r.steps[len(r.steps)-1] = step
	return !step.refused
}

func (r *simRun) apply(block *tx.Block) {
	s := r.script
	if s.index++; block.Stamp == 0 { // as the script counts
		s.index++
	}
	r.reads, r.previous, r.predicted, r.refused = map[string]int{}, r.simSnapshot, nil, nil
	if len(block.Transactions) == 1 && block.Stamp == 0 && r.selects("preview") {
		r.predicted = s.predict(s.ledger, block.Transactions[0], 0)
	}
	applied := simMust(applyOrPanic(s.ledger, []state.Entry{{Index: s.index, Block: simMust(block.Marshal())}}))[0]
	trace, _, err := s.ledger.Trace(applied.Height)
	s.must(err)
	written := r.writtenKeys(trace)
	if len(block.Transactions) == 0 && !r.busy && len(written.in(simClockRanges...)) == len(written) && applied.Time.Day() == r.head.Day {
		r.head = s.ledger.Head()
		return
	}
	r.observe(written)
	r.work, r.events = r.measureWork(block, &applied, len(trace.Writes)), r.eventsOf(block, &applied)
	if r.tamper != nil {
		r.tamper(&r.simSnapshot)
	}
	r.enterBlock()
	for _, e := range r.events {
		r.enter(e)
	}
	r.noteCoverage()
	for _, invariant := range simInvariants {
		if r.checking = invariant.name; r.blockVersion >= min(r.version, invariant.since) && r.selects(invariant.name) {
			invariant.check(r)
		}
	}
}

func (o simOptions) selects(check string) bool { return o.only == "" || o.only == check }

// simEvent is an operation that took effect.
type simEvent struct {
	sender string
	// keys signed its transaction; nil if it was prepared.
	keys []tx.PublicKey
	*tx.Operation
}

// eventsOf lists a block's accepted operations, including prepared ones that it carried out.
func (r *simRun) eventsOf(block *tx.Block, applied *state.Applied) (events []simEvent) {
	add := func(sender string, keys []tx.PublicKey, operations []tx.Operation) {
		for i := range operations {
			events = append(events, simEvent{sender, keys, &operations[i]})
		}
	}
	for i, raw := range block.Transactions {
		decoded := simMust(tx.Decode(raw))
		var keys []tx.PublicKey
		for _, signature := range decoded.Transaction.Signatures {
			keys = append(keys, signature.Key)
		}
		body := decoded.Body
		if r.receipt = applied.Receipts[i]; r.receipt.Reason == tx.Accepted {
			add(body.Party, keys, body.Operations)
		} else {
			r.refused = &body.Operations[r.receipt.Operation]
			r.reached[r.refused.Name()+" "+r.receipt.Reason.String()]++
		}
	}
	for _, p := range r.prepared {
		same := func(q *tx.Prepared) bool { return slices.Equal(p.Id, q.Id) }
		if p.State == tx.PreparedCarriedOut && simFind(r.previous.prepared, same).State != p.State {
			add(p.Party, nil, p.Operations)
		}
	}
	return events
}

func simMust[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// simFind returns the first item that matches, or an empty one.
func simFind[T any](all []T, match func(*T) bool) *T {
	for i := range all {
		if match(&all[i]) {
			return &all[i]
		}
	}
	return new(T)
}

func simFilter[T any](all []T, keep func(*T) bool) (kept []T) {
	for i := range all {
		if keep(&all[i]) {
			kept = append(kept, all[i])
		}
	}
	return kept
}
