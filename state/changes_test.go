package state_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/state/internal/change"
	"carbonledger/state/rule"
	"carbonledger/tx"

	"github.com/cockroachdb/datadriven"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// TestChanges plays every pair of a change and open business, and compares what happens with the declared outcome.
// It opens the business, makes the change, and tries the business's next step. changecases_test.go has the steps.
func TestChanges(t *testing.T) {
	longtest.Slow(t)
	longtest.Sequential(t)
	t.Parallel()
	for _, b := range rule.Businesses() {
		t.Run(b.Name, func(t *testing.T) {
			c, ok := businessCases[b.Name]
			if !ok {
				t.Fatal("add this business to businessCases")
			}
			opened := c.openFor(t, 0)
			opened.must(opened.ledger.Flush())
			opened.must(opened.ledger.Close())
			for _, kind := range change.Kinds() {
				t.Run(kind.String(), func(t *testing.T) {
					outcomes := outcomesOf(b, kind)
					if len(outcomes) != 1 {
						t.Fatalf("the pair needs one outcome, and has %q", outcomes)
					}
					if kind == change.Activation && c.afterVersion2 {
						t.Skip("it cannot be open under version 2")
					}
					var p pair
					if kind == change.Outage || kind == change.Activation {
						p = c.openFor(t, kind)
					} else {
						p = opened.clone(t)
					}
					defer p.ledger.Close()
					p.check(kind, outcomes[0])
				})
			}
		})
	}
}

func outcomesOf(b rule.Business, kind change.Kind) (all []change.Outcome) {
	if b.Unaffected&kind != 0 {
		all = append(all, change.Unaffected)
	}
	for _, r := range b.Reactions {
		if r.To&kind != 0 {
			all = append(all, r.Outcome)
		}
	}
	return all
}

// pair is a ledger with one piece of open business.
type pair struct {
	*script
	c businessCase
}

// openFor opens the business: on a wall clock for an outage, and in the last block of version 2 for the activation.
func (c businessCase) openFor(t *testing.T, kind change.Kind) pair {
	p := pair{newScript(t), c}
	p.f.Start, p.f.ProtocolVersion, p.f.ScriptClock = firstDay.Start(), state.ProtocolVersion, kind != change.Outage
	p.f.Instruments = []tx.Instrument{{Code: "CEA24", Vintage: 2024, ReferencePrice: 8000}, {Code: "CEA25", Vintage: 2025}}
	steps := commonSteps
	if kind == change.Activation {
		p.f.ProtocolVersion, steps = 2, steps+"\nministry: version n=3 from=DAY known=n1:3"
		c.opens += c.inVersion2
	}
	p.open()
	p.accept(steps + "\n" + c.before)
	p.accept("at DAY 600\n" + c.opens)
	if have := p.ledger.Head().ProtocolVersion; have < 3 {
		t.Fatalf("the ledger follows version %d", have)
	}
	return p
}

func (p pair) clone(t *testing.T) pair {
	s := *p.script
	s.t, s.fs = t, vfs.NewMem()
	_, err := vfs.Clone(p.fs, s.fs, p.dir, s.dir)
	s.must(err)
	s.open()
	return pair{&s, p.c}
}

func (p pair) check(kind change.Kind, outcome change.Outcome) {
	steps, special := p.c.changes[kind]
	if !special {
		steps = changeSteps[kind]
	}
	if outcome != change.Waits {
		p.accept(steps)
	} else if refusal := p.try(steps); !strings.Contains(refusal, tx.OpenBusiness.String()) {
		p.t.Fatalf("the change does not wait: %q", refusal)
	}
	switch outcome {
	case change.Unaffected, change.Waits:
		p.accept(p.c.next)
	case change.Moves:
		if steps, special := p.c.moved[kind]; special {
			p.accept(steps)
			return
		}
		p.refuse(p.c.next)
		p.accept(heirs[kind].Replace(p.c.next))
	default:
		p.refuse(p.c.next)
	}
}

func (p pair) accept(steps string) {
	p.t.Helper()
	if refusal := p.try(steps); refusal != "" {
		p.t.Fatal(refusal)
	}
}

func (p pair) refuse(steps string) {
	p.t.Helper()
	if p.try(steps) == "" {
		p.t.Fatalf("still possible: %s", steps)
	}
}

// try runs steps, and returns the first unexpected result. Transactions that follow each other share a block.
func (p pair) try(steps string) (refusal string) {
	var lines []string
	flush := func() {
		if r := p.send(lines); refusal == "" {
			refusal = r
		}
		lines = nil
	}
	steps = strings.ReplaceAll(steps, "DAY", fmt.Sprint(int(max(p.c.day, firstDay.Next()))))
	for line := range strings.Lines(steps) {
		switch w := strings.Fields(line); {
		case len(w) == 0:
		case w[0] == "block":
			flush()
		case w[0] == "edition":
			flush()
			d := &datadriven.TestData{CmdArgs: []datadriven.CmdArg{{Key: "2025"}}, Input: strings.Join(w[1:], " ")}
			if answer := p.edition(d); answer != "ACCEPTED\n" {
				p.t.Fatal(answer)
			}
		case w[0] != "at":
			lines = append(lines, strings.TrimSpace(line))
		case p.f.ScriptClock:
			lines = append(lines, "timekeeper: clock day="+w[1]+" minute="+w[2])
		default:
			flush()
			for end := tx.Day(whole(w[1])).At(tx.Minute(whole(w[2]))); p.ledger.Head().Time < end; {
				p.commit(tx.Block{Stamp: end})
			}
		}
	}
	flush()
	return refusal
}

// send runs transactions in one block. A line may end with " => REASON" if it expects a refusal.
func (p pair) send(lines []string) (refusal string) {
	var b tx.Block
	var wanted []string
	p.before = nil
	for i, line := range lines {
		line, want, refused := strings.Cut(line, " => ")
		if !refused {
			want = tx.Accepted.String()
		}
		at := strings.IndexAny(line, " :")
		line = fmt.Sprintf("%s r%d-%d%s", line[:at], p.index, i, line[at:])
		b.Transactions, wanted = append(b.Transactions, p.transaction(&datadriven.TestData{}, line)), append(wanted, want)
	}
	for i, r := range p.commit(b) {
		if r.Reason.String() != wanted[i] {
			return lines[i] + "\n" + p.receipt(&r)
		}
	}
	return ""
}

func (p pair) commit(b tx.Block) []tx.Receipt {
	b.Proposer, b.AppliedHash = "n1", make([]byte, 32)
	raw, err := b.Marshal()
	p.must(err)
	p.index++
	p.entries = append(p.entries, state.Entry{Index: p.index, Block: raw})
	applied, err := p.ledger.Apply(p.entries[len(p.entries)-1:])
	p.must(err)
	return applied[0].Receipts
}

// changesSection is the table of docs/rules.md.
func changesSection() string {
	names := func(set change.Kind) string {
		var all []string
		for _, k := range slices.DeleteFunc(change.Kinds(), func(k change.Kind) bool { return set&k == 0 }) {
			all = append(all, k.String())
		}
		return strings.Join(all, ", ")
	}
	text := `## Changes and open business

From protocol version 3 on, each change has one outcome for each kind of open business. It **ends**, **moves** to the successor, province or
sector, or **becomes stale** until a step is repeated; or the change **waits** and is refused with ` + "`OPEN_BUSINESS`" + `. Every pair that the table
does not list is **unaffected**. Where the law is silent, these outcomes are our assumptions.

The changes are: ` + names(^change.Kind(0)) + `.

| Open business | Change | Outcome | Details |
|---|---|---|---|
`
	for _, b := range rule.Businesses() {
		name := b.Name + " " + b.Chinese
		for _, r := range b.Reactions {
			text, name = text+fmt.Sprintf("| %s | %s | %s | %s |\n", name, names(r.To), r.Outcome, r.Text), ""
		}
	}
	return text
}
