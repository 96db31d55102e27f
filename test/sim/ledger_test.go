package sim

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"carbonledger/internal/driver"
	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/state/ccer"
	"carbonledger/state/emission"
	"carbonledger/state/notice"
	"carbonledger/test/cluster"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
)

var ledgerOperations = flag.Int("sim.operations", 20_000, "how many operations TestLedger asks for with its first seed")

// blockTransactions and compareBlocks: how much a block holds, and after how many
// blocks every balance is compared at most: a long run compares a hundred times,
// because each comparison reads the whole state.
const (
	blockTransactions = 12
	compareBlocks     = 150
)

// extraOperations bounds how long a run goes on for the operations that it has left out.
const extraOperations = 10_000

// TestLedger plays seeded operations on one ledger of each protocol version and compares every receipt at
// once with the model, and every balance now and then.
func TestLedger(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for seed := *first; seed < *first+modelledVersions; seed++ {
		operations := *ledgerOperations
		if seed != *first { // by default, these are the released versions
			operations /= 4
		}
		t.Run(fmt.Sprint(seed), func(t *testing.T) { playLedger(t, seed, operations) })
	}
}

func playLedger(t *testing.T, seed uint64, operations int) {
	p := newPlay(t, seed)
	begin, asked, accepted := time.Now(), 0, 0
	kinds, reasons, pairs := map[string][2]int{}, map[tx.Reason]int{}, map[string]int{}
	stride := max(1, min(40, 2_400_000/max(1, operations)))
	w := newWorkload(seed, p.model, stride, true)
	queue := w.start()
	every := max(compareBlocks, operations/blockTransactions/100)
	// The default run and long ones cover every operation: they go on with those that chance has left out.
	whole := operations >= 20_000 && seed == 1 || operations >= 200_000
	leftOut := func(name string) bool {
		k := kinds[name]
		unaccepted := k[0] == 0 && !slices.Contains(neverAccepted, name) && !slices.Contains(ledgerMatching, name)
		return whole && (unaccepted || k[1] == 0) && !modelledElsewhere(name)
	}
	done := func() bool {
		return asked >= operations &&
			(asked >= operations+extraOperations || !slices.ContainsFunc(sortedKeys(p.model.rows), leftOut))
	}
	for block := 1; !done(); block++ {
		if asked >= operations {
			queue = append(queue, w.seek(leftOut)...)
		}
		var raws [][]byte
		for len(raws) < blockTransactions {
			raw := []byte(nil)
			if len(queue) > 0 {
				raw, queue = queue[0], queue[1:]
			} else {
				raw = w.next()
			}
			place := p.foretell(raw)
			w.played(raw, place)
			raws = append(raws, raw)
			if place.height != p.height+1 {
				continue // an older receipt
			}
			reasons[place.verdict.reason]++
			d, err := tx.Decode(raw)
			if err != nil {
				continue // malformed
			}
			for i := range d.Body.Operations {
				if asked++; place.verdict == fine {
					accepted++
				} else if uint32(i) > place.verdict.operation {
					break
				}
				if int(place.verdict.operation) == i || place.verdict == fine {
					pairs[nameOf(&d.Body.Operations[i])+" "+place.verdict.reason.String()]++
				}
				k := kinds[nameOf(&d.Body.Operations[i])]
				if place.verdict == fine {
					k[0]++
				} else {
					k[1]++
				}
				kinds[nameOf(&d.Body.Operations[i])] = k
			}
		}
		fault, at := p.block(raws, block%every == 0 || done())
		if fault != "" {
			t.Fatalf("seed %d, %d operations, block %d: %s\nto repeat: go test ./test/sim -run TestLedger -sim.seed=%d -sim.operations=%d\nthe fewest transactions with it:\n%s",
				seed, asked, block, fault, seed, operations, shrunk(t, seed, p.history, at, fault))
		}
	}
	p.checkState()
	t.Logf("seed %d: %d operations in %d blocks, %d %% accepted, up to %s, in %s", seed, asked, p.height, 100*accepted/asked, p.model.today(), time.Since(begin).Round(time.Second))
	for _, name := range sortedKeys(p.model.rows) {
		k := kinds[name]
		if modelledElsewhere(name) {
			continue
		}
		t.Logf("%-22s %6d accepted %6d refused", name, k[0], k[1])
		if leftOut(name) {
			answers := maps.Clone(pairs)
			maps.DeleteFunc(answers, func(pair string, _ int) bool { return !strings.HasPrefix(pair, name+" ") })
			t.Errorf("%s: %d accepted, %d refused: the workload leaves it out: %v", name, k[0], k[1], answers)
		}
	}
	t.Logf("%d reasons, %d pairs of operation and reason: %v", len(reasons), len(pairs), reasons)
}

// modelledElsewhere reports whether an operation belongs to emission reporting, CCER projects or notices. The first two
// take months of ledger time and many roles, so state/emission and state/ccer play histories of their own. Notices
// share no record with any other rule. The whole-market simulation keeps its own books of corrected obligations.
// Sealed bids need days that the ledger runs, which that simulation and state/market play.
func modelledElsewhere(operation string) bool {
	switch operation {
	case "CorrectEmissions", "ReverseSurrender", "SealedBid", "PublishSlotKey", "ConfirmSlotEnd", "RevealSlotKey":
		return true
	}
	rules := slices.Concat(emission.Subject.Rules, ccer.Subject.Rules, notice.Subject.Rules)
	return slices.ContainsFunc(rules, func(r *state.Rule) bool { return r.Operation == operation && r.Since > 1 })
}

// neverAccepted: an opening position stands in the first block or nowhere, a program stops
// before a version that it does not know, and no leader proposes a refounding.
var neverAccepted = []string{"BringForward", "BringForwardPage", "AbandonOpening", "SetProtocolVersion", "Refound"}

func sortedKeys[V any](m map[string]V) (all []string) {
	for k := range m {
		all = append(all, k)
	}
	slices.Sort(all)
	return all
}

// play is a ledger beside its model.
type play struct {
	t        testing.TB
	ledger   *state.Ledger
	model    *model
	height   uint64
	history  [][][]byte // transactions by block
	foretold []verdict
}

func newPlay(t testing.TB, seed uint64) *play {
	f := cluster.Founding(1, 6, true)
	founding(seed)(&f)
	verifier := tx.NewVerifier(f.Hash)
	l, err := state.Open("ledger", f, verifier, state.Options{FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	p := &play{t: t, ledger: l, model: newModel(f, verifier)}
	t.Cleanup(func() { p.must(l.Close()) })
	return p
}

// checkState: what the ledger keeps of the past and beside its records fits them, as the
// scrub finds.
func (p *play) checkState() {
	p.t.Helper()
	v, err := p.ledger.View()
	p.must(err)
	p.must(errors.Join(v.CheckState(nil), v.Close()))
}

func (p *play) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

// foretell plays a transaction of the next block in the model.
func (p *play) foretell(raw []byte) place {
	at := p.model.play(raw, p.height+1, uint32(len(p.foretold)))
	p.foretold = append(p.foretold, at.verdict)
	return at
}

// block executes the transactions that were foretold, and says what the ledger
// sees otherwise, with the transaction's position.
func (p *play) block(raws [][]byte, balances bool) (fault string, at int) {
	p.height++
	applied, err := driver.Apply(p.ledger, tx.Block{Proposer: "n1", Transactions: raws})
	p.must(err)
	p.history = append(p.history, raws)
	foretold := p.foretold
	p.foretold = nil
	for i := range applied.Receipts {
		r := &applied.Receipts[i]
		if got := (verdict{r.Reason, r.Operation, r.Have, r.Want}); !agree(got, foretold[i]) {
			return fmt.Sprintf("the ledger says %s (%s), the model %s of\n    %s", got, r.Subject, foretold[i], words(p.model, raws[i])), i
		}
	}
	v, err := p.ledger.View()
	p.must(err)
	defer func() { p.must(v.Close()) }()
	if fault, at := p.unstated(v, raws, applied.Receipts); fault != "" || !balances {
		return fault, at
	}
	differ, err := compare(v, p.model)
	p.must(err)
	if len(differ) > 0 {
		return differ[0], len(raws) - 1
	}
	return "", 0
}
