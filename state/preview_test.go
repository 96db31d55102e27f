package state_test

import (
	"bytes"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/correcting"
	"carbonledger/internal/correctiontext"
	"carbonledger/internal/longtest"
	"carbonledger/internal/previewing"
	service "carbonledger/node/api/preview"
	"carbonledger/state"
	"carbonledger/state/internal/figure"
	"carbonledger/state/rule"
	"carbonledger/tx"

	"github.com/cockroachdb/datadriven"
)

// readsAll reads every record. readsOwn reads those of one party, and the public ones.
type (
	readsAll struct{}
	readsOwn string
)

func (readsAll) Party() string                           { return "auditor" }
func (readsAll) Reads(_, _, _ string) (whole, part bool) { return true, false }
func (r readsOwn) Party() string                         { return string(r) }

func (r readsOwn) Reads(_, party, _ string) (whole, part bool) { return party == string(r), false }

// prediction holds the previews of a transaction from before it was booked.
type prediction struct {
	raw     []byte
	decoded *tx.Decoded
	// whole is the preview with all signatures. first and own have only the first signature, and own is the sender's
	// view.
	whole, first, own *previewing.Result
	corrections       []tx.CorrectionRecord
}

func preview(l *state.Ledger, raw []byte, reader previewing.Reader) *previewing.Result {
	v := simMust(l.View())
	defer v.Close()
	return simMust(v.Preview([]previewing.Part{{Signed: raw}}, 0, reader))
}

// predict previews a transaction. The first signature is that of the sender's first key, if it has one.
func (s *script) predict(l *state.Ledger, raw []byte, since uint64) *prediction {
	v := simMust(l.View())
	defer v.Close()
	ask := func(raw []byte, reader previewing.Reader) *previewing.Result {
		return simMust(v.Preview([]previewing.Part{{Signed: raw}}, since, reader))
	}
	p := &prediction{raw: raw, whole: ask(raw, readsAll{})}
	p.first = p.whole
	p.decoded, _ = tx.Decode(raw)
	if p.decoded == nil {
		return p
	}
	t, body := p.decoded.Transaction, &p.decoded.Body
	sender, _, _ := v.Party(body.Party)
	i := max(0, slices.IndexFunc(t.Signatures, func(s tx.Signature) bool { return hasKey(&sender, s.Key) }))
	if len(t.Signatures) > 1 {
		t.Signatures = t.Signatures[i : i+1]
		raw = simMust(t.Marshal())
		p.first = ask(raw, readsAll{})
	}
	p.own = ask(raw, readsOwn(body.Party))
	if key, known := s.keys[strings.TrimPrefix(s.names[t.Signatures[0].Key.String()], "key:")]; known &&
		len(p.first.Records) > 0 {
		p.corrections, _ = v.PreviewCorrections(simMust(tx.NewDryRun(s.f.Hash, body, key)),
			func(string) bool { return true })
	}
	return p
}

func hasKey(p *tx.Party, key tx.PublicKey) bool {
	return slices.ContainsFunc(p.Keys, func(k tx.KeyRecord) bool { return k.Key.Equal(&key) })
}

func verdictOf(r *tx.Receipt) string {
	if r == nil || r.Reason == tx.Accepted {
		return "accepted"
	}
	return fmt.Sprint(r.Reason, r.Operation, r.Subject, r.Have, r.Want)
}

// aboutSignatures are the refusals that depend on who has signed.
var aboutSignatures = []tx.Reason{
	tx.BadSignature, tx.UnknownKey, tx.KeyRevoked, tx.KeyNotValid, tx.NotSignedByParty, tx.MissingRight,
	tx.MissingSecondPerson, tx.SamePerson, tx.MissingCosignature,
}

// waits reports whether an accepted transaction leaves its operations to a later approval.
func (p *prediction) waits() bool {
	return p.whole.AsSigned.Reason == tx.Accepted && (len(p.whole.Missing) > 0 || p.whole.Rejection != nil)
}

// compare returns how the booking of a transaction differs from its previews, or "".
func (p *prediction) compare(l *state.Ledger, r *tx.Receipt) string {
	switch {
	case !p.whole.Checked && l.Head().ProtocolVersion < state.WorkLimitsSince:
		return "" // only previews are cut off
	case verdictOf(&p.whole.AsSigned) != verdictOf(r):
		return fmt.Sprintf("as signed it would be %s, but it is %s", verdictOf(&p.whole.AsSigned), verdictOf(r))
	case p.whole.Booked || p.waits() || p.decoded == nil || slices.Contains(aboutSignatures, r.Reason):
		return ""
	case r.Reason == tx.BodyWroteReports && slices.ContainsFunc(p.first.Missing, func(m previewing.Signer) bool {
		return m.Role == tx.VerificationBody
	}):
		return "" // another body could have signed
	case !p.first.Checked || verdictOf(p.first.Rejection) != verdictOf(r):
		return fmt.Sprintf("the first signer reads %s %s, but it is %s", verdictOf(p.first.Rejection), p.first.Note,
			verdictOf(r))
	case r.Reason != tx.Accepted:
		return p.compareOwn()
	}
	booked := preview(l, p.raw, readsAll{})
	if !booked.Booked || !slices.Equal(booked.Changes, p.first.Changes) {
		return fmt.Sprintf("the first signer reads\n%v\nbut the booking changes\n%v", p.first.Changes, booked.Changes)
	}
	if fmt.Sprint(r.Orders) != fmt.Sprint(p.first.Orders) {
		return fmt.Sprintf("the first signer reads the orders %v, but they are %v", p.first.Orders, r.Orders)
	}
	if (p.first.AsSigned.Reason == tx.Accepted) != (len(p.first.Missing) == 0) &&
		p.decoded.Body.Operations[0].GetApprove() == nil {
		return fmt.Sprintf("the first signature alone is %s, and %v are missing", verdictOf(&p.first.AsSigned),
			p.first.Missing)
	}
	more := 0
	for _, m := range p.first.Missing {
		more += int(m.Persons)
		if m.TooFewPersons {
			return fmt.Sprintf("%v has enough persons", m)
		}
	}
	// A new key for one of the signers does without the ministry, and a preview cannot know who will sign.
	if others := len(p.decoded.Transaction.Signatures) - 1; more > others &&
		p.decoded.Body.Operations[0].GetAddKey() == nil {
		return fmt.Sprintf("%v are missing, but %d more signatures were enough", p.first.Missing, others)
	}
	return p.compareCorrections(booked) + p.compareOwn()
}

// ignoresLocks reports whether the sender is a bank, whose preview notes that it ignores locked money.
func (p *prediction) ignoresLocks() bool {
	return strings.Contains(p.own.Note.String(), "orders lock the money")
}

// compareOwn checks that the sender gets the verdict unless another party must sign, and its part of the figures.
func (p *prediction) compareOwn() string {
	sender := p.decoded.Body.Party
	if !p.own.Checked {
		if !slices.ContainsFunc(p.own.Missing, func(m previewing.Signer) bool { return m.Party != sender }) {
			return fmt.Sprintf("the sender gets no verdict, although only %v are missing: %s", p.own.Missing, p.own.Note)
		}
		return ""
	}
	if p.ignoresLocks() {
		return ""
	}
	if (p.own.Rejection == nil) != (p.first.Rejection == nil) {
		return fmt.Sprintf("the sender reads %s, but it is %s", verdictOf(p.own.Rejection), verdictOf(p.first.Rejection))
	}
	for _, f := range p.own.Changes {
		if !slices.Contains(p.first.Changes, f) {
			return fmt.Sprintf("the sender reads %v, which does not happen", f)
		}
	}
	for _, f := range p.first.Changes {
		confidential := f.Party != sender && slices.Contains([]string{"holding", "money", "ccer", "order"}, f.Kind)
		if shown := slices.Contains(p.own.Changes, f); f.Party == sender && !shown || confidential && shown {
			return fmt.Sprintf("the sender reads %v: %t", f, shown)
		}
	}
	return ""
}

// compareCorrections checks the labels of the corrections that were recorded, and that PreviewCorrections had them.
func (p *prediction) compareCorrections(booked *previewing.Result) string {
	for _, record := range booked.Records {
		if !strings.HasSuffix(record.Type, ".CorrectionRecord") {
			continue
		}
		var r tx.CorrectionRecord
		rule.Decode(record.After, &r)
		if !slices.Contains(correctiontext.Kinds(), r.Kind) {
			return fmt.Sprintf("add the kind %q to internal/correctiontext/labels.go", r.Kind)
		}
		for _, c := range r.Changes {
			if correctiontext.Chinese.Name(c.Name) == c.Name && !strings.Contains(c.Name, ".") {
				return fmt.Sprintf("add the name %q to internal/correctiontext/labels.go", c.Name)
			}
		}
		if !slices.ContainsFunc(p.first.Records,
			func(o previewing.Record) bool { return bytes.Equal(o.After, record.After) }) {
			return fmt.Sprintf("the preview lacks the correction %v", &r)
		}
		// PreviewCorrections skips the other operations of a transaction, and ignores locked money.
		skipped := func(o tx.Operation) bool { return o.GetApprove() == nil && !correcting.Possible(o) }
		if ops := p.decoded.Body.Operations; len(ops) > 1 && slices.ContainsFunc(ops, skipped) ||
			p.ignoresLocks() && r.Kind == "deposit" {
			continue
		}
		r.Number, r.Height, r.Transaction = 0, 0, nil
		if !slices.ContainsFunc(p.corrections, func(o tx.CorrectionRecord) bool { return o.Equal(&r) }) {
			return fmt.Sprintf("it records %v, but PreviewCorrections has %v: see internal/correcting", &r, p.corrections)
		}
	}
	return ""
}

// bookAlone books a transaction in a block of its own, in which no time passes and no work is due. It compares the
// previews with the receipt, and the figures with the difference between the stored records.
func (s *script) bookAlone(d *datadriven.TestData, raw []byte, seen *previewCoverage) {
	apply := func(raws ...[]byte) []tx.Receipt {
		b := tx.Block{Proposer: "n1", AppliedHash: make([]byte, 32), Stamp: s.ledger.Head().Time, Transactions: raws}
		s.index++
		return simMust(applyOrPanic(s.ledger, []state.Entry{{Index: s.index, Block: simMust(b.Marshal())}}))[0].Receipts
	}
	for range 100 {
		if at, due, _ := s.ledger.NextWork(); !due || at > s.ledger.Head().Time {
			break
		}
		apply()
	}
	earlier, since := seen.records, seen.height
	p, before := s.predict(s.ledger, raw, since), s.shownRecords()
	seen.records, seen.height = before, s.ledger.Head().Height
	if since > 0 && p.first.Checked && !p.first.Booked {
		s.checkOutdated(d, p.first, since, s.differences(earlier, before), seen)
	}
	r := &apply(raw)[0]
	if difference := p.compare(s.ledger, r); difference != "" {
		s.t.Errorf("%s: %s %s: %s", d.Pos, r.Party, r.Reference, s.anonymous(difference))
	}
	if r.Reason != tx.Accepted || p.whole.Booked || !p.whole.Checked {
		return
	}
	if id := p.decoded.Body.Operations[0].GetApprove().GetPrepared(); !p.waits() && id != nil &&
		bytes.Equal(id, seen.preparedID) {
		seen.approvals++
		if !slices.Equal(seen.prepared.Changes, p.first.Changes) || seen.prepared.Rejection != nil {
			s.t.Errorf("%s: %s: it was prepared with\n%v\nbut it changes\n%v", d.Pos, r.Reference, seen.prepared,
				p.first.Changes)
		}
	}
	seen.preparedID, seen.prepared = r.Id, p.first
	if p.waits() {
		return
	}
	after := s.shownRecords()
	s.checkReplacedFields(d.Pos, before, after)
	stored, previewed := s.differences(before, after), sortedFigures(slices.Clone(p.first.Changes))
	if !slices.Equal(stored, previewed) {
		s.t.Errorf("%s: %s: the preview has\n%v\nbut the store changes\n%v", d.Pos, r.Reference, previewed, stored)
	}
	for _, f := range previewed {
		checkLabels(s.t, f)
	}
	for _, o := range p.decoded.Body.Operations {
		seen.operations[o.Name()] = seen.operations[o.Name()] || len(previewed)+len(p.first.Records) > 0
	}
}

// checkOutdated compares a preview's outdated figures with all that have changed since a height.
func (s *script) checkOutdated(d *datadriven.TestData, p *previewing.Result, since uint64, changed []previewing.Figure,
	seen *previewCoverage,
) {
	if p.Since != since {
		s.t.Errorf("%s: compared with the height %d, want %d", d.Pos, p.Since, since)
	}
	for _, f := range p.Outdated {
		if !slices.Contains(changed, f) {
			s.t.Errorf("%s: %v has not changed like that: %v", d.Pos, f, changed)
		}
	}
	for _, f := range changed {
		replaced := slices.ContainsFunc(p.Changes, func(c previewing.Figure) bool {
			return c.Kind == f.Kind && c.Party == f.Party && c.Subject == f.Subject && c.Label == f.Label
		})
		if replaced && f.Kind != "order" && f.Kind != "cap" {
			seen.outdated[f.Kind] = true
			if !slices.Contains(p.Outdated, f) {
				s.t.Errorf("%s: it replaces %v, which has changed, but only %v are outdated", d.Pos, f, p.Outdated)
			}
		}
	}
}

// differences returns the figures that differ between two sets of records.
func (s *script) differences(before, after map[string][]byte) (all []previewing.Figure) {
	v := simMust(s.ledger.View())
	defer v.Close()
	viewer := figure.Viewer{Reader: readsAll{}, Ledger: v.Source().Tx}
	for key, value := range after {
		if !bytes.Equal(value, before[key]) {
			all = append(all, viewer.Figures(figure.Change{Key: key, Before: before[key], After: value})...)
		}
	}
	for key, value := range before {
		if _, stays := after[key]; !stays {
			all = append(all, viewer.Figures(figure.Change{Key: key, Before: value})...)
		}
	}
	return sortedFigures(all)
}

func sortedFigures(all []previewing.Figure) []previewing.Figure {
	slices.SortFunc(all, func(a, b previewing.Figure) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
	return all
}

func (s *script) shownRecords() map[string][]byte {
	v := simMust(s.ledger.View())
	defer v.Close()
	return simMust(v.ShownRecords())
}

// previewCoverage is what the previews of all scripts have shown.
type previewCoverage struct {
	// operations says of each one that was accepted whether it ever had a figure.
	operations map[string]bool
	// prepared is the preview of the last accepted transaction, and approvals counts those that followed it at once.
	prepared   *previewing.Result
	preparedID []byte
	approvals  int
	// records are those before the last transaction, at a height. outdated has the kinds that were reported so.
	records  map[string][]byte
	height   uint64
	outdated map[string]bool
}

func checkLabels(t testing.TB, f previewing.Figure) {
	all := f.Label + f.LabelChinese
	if f.Kind == "" || f.Label == f.LabelChinese || strings.Contains(all, "%v") || strings.Contains(all, "%!") {
		t.Errorf("%v is not labelled", f)
	}
	if _, after := (&service.Figure{Unit: f.Unit, After: f.After}).Values(); after == f.After &&
		!slices.Contains([]string{"text", "party", "parameter"}, f.Unit) {
		t.Errorf("add the unit of %v to node/api/preview/client.go", f)
	}
}

// withoutFigures are the operations that write no record with figures. The operation itself shows what they add.
var withoutFigures = strings.Fields(`BringForward WithdrawPrepared TakeStateRoot RecordDrill PublishNotice
	SummarizeMonth VerifyFacility`)

// TestPreviewsOfRuleScripts plays every rule script with one transaction in each block, so that each can be previewed.
func TestPreviewsOfRuleScripts(t *testing.T) {
	longtest.Slow(t)
	seen := &previewCoverage{operations: map[string]bool{}, outdated: map[string]bool{}}
	datadriven.Walk(t, "testdata/rules", func(t *testing.T, path string) {
		for version := longtest.Size[uint32](state.ProtocolVersion, 1); version <= state.ProtocolVersion; {
			s := newScript(t)
			s.asked, s.version, seen.height = asked{}, version, 0
			playRules(t, path, func(t *testing.T, d *datadriven.TestData) string {
				s.t = t
				s.playAlone(d, seen)
				return "\n" // TestRules compares the answers
			})
			s.close()
			if s.chosen == 0 {
				break
			}
			version = max(s.chosen+1, lastReleasedVersion) // after the file's oldest version, those that are current
		}
	})
	for _, r := range rule.Rules() {
		if shown, accepted := seen.operations[r.Operation]; accepted &&
			shown == slices.Contains(withoutFigures, r.Operation) {
			t.Errorf("%s has figures: %t; see state/internal/figure, and withoutFigures", r.Operation, shown)
		}
	}
	if !strings.Contains(flag.Lookup("test.run").Value.String(), "/") &&
		(len(seen.operations) < 140 || seen.approvals < longtest.Size(8, 10) || len(seen.outdated) < 20) {
		t.Errorf("only %d operations, %d approvals and the outdated kinds %v", len(seen.operations), seen.approvals,
			seen.outdated)
	}
}

// playAlone is run, but it books the transactions of a block one by one.
func (s *script) playAlone(d *datadriven.TestData, seen *previewCoverage) {
	if s.ledger == nil && d.Cmd != "found" {
		s.open()
	}
	switch {
	case d.Cmd == "found":
		seen.height = 0
		s.run(d)
		return
	case slices.Contains([]string{"show", "readers", "firm"}, d.Cmd):
		return
	case d.Cmd == "edition":
		var b tx.Block
		s.must(b.Unmarshal(s.editionBlock(d)))
		for _, raw := range b.Transactions {
			s.bookAlone(d, raw, seen)
		}
		return
	case d.Cmd != "block" || d.HasArg("refounding"):
		s.run(d)
		return
	}
	s.before = nil
	if len(d.CmdArgs) > 0 || strings.TrimSpace(d.Input) == "" { // time passes in a block of its own
		s.block(&datadriven.TestData{Pos: d.Pos, Cmd: d.Cmd, CmdArgs: d.CmdArgs})
	}
	for line := range strings.Lines(strings.TrimSpace(d.Input)) {
		if line = strings.TrimSpace(line); line != "" && s.ledger.Head().ProtocolVersion <= state.ProtocolVersion {
			s.before = append(s.before, s.transaction(d, line))
			s.bookAlone(d, s.before[len(s.before)-1], seen)
		}
	}
}
