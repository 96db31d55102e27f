package domain

import (
	"slices"

	"carbonledger/cli/internal/corrected"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/previewed"
	"carbonledger/internal/correcting"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// ComputedEffects wraps a hook that shows figures which follow from a draft but are not stated in it. If they cannot be
// read, signers are warned.
func ComputedEffects(show core.DraftBlocks) core.DraftBlocks {
	return func(v *core.Visit, d *draft.Draft) []page.Block {
		if d.Refusal != nil || d.State == draft.Unconfirmed { // nothing can be signed, and perhaps no node answers
			return nil
		}
		defer v.Tolerate()()
		v.Err = nil
		if shown := show(v, d); v.Err == nil {
			return shown
		}
		if !d.Signable() {
			return nil
		}
		_, cause := v.ExplainError(v.Err)
		return NoResultWarning(v, cause.Title)
	}
}

// Written returns the records of one kind that a preview or a booking has written.
func Written[M any, P interface {
	*M
	Reset()
	String() string
	ProtoMessage()
}](v *core.Visit, answer *preview.PreviewResponse) []preview.Change[M] {
	all, err := preview.Written[M, P](answer)
	v.Fail(err)
	return all
}

// NoResultWarning warns signers that the result of a draft cannot be shown.
func NoResultWarning(v *core.Visit, cause string) []page.Block {
	return []page.Block{&page.Message{Tone: page.Bad, Lines: []string{cause},
		Title: v.T("无法显示此业务的结果，请核实后再签名。", "The result cannot be shown. Check it before you sign.")}}
}

// Consequences shows the corrections that a draft would record, or has recorded.
func Consequences(v *core.Visit, d *draft.Draft) []page.Block {
	operations := signing.Effective(d)
	if !HasCorrections(v) || !slices.ContainsFunc(operations, correcting.Possible) {
		return nil
	}
	all, err := correctionsOf(v, d)
	if err != nil && slices.ContainsFunc(operations, correcting.Stated) { // routine business seldom corrects anything
		_, m := v.ExplainError(err)
		return []page.Block{&page.Message{Tone: page.Waiting, Lines: append([]string{m.Title}, m.Lines...),
			Title: v.T("无法显示此业务的后果。", "The consequences cannot be shown.")}}
	}
	if len(all) == 0 {
		return nil
	}
	if d.State == draft.Answered || d.Preview.GetBooked() {
		return []page.Block{CorrectionsTable(v, text("已登记的后果", "Recorded consequences"), all)}
	}
	return []page.Block{CorrectionsTable(v, text("按账本现状计算的后果", "Consequences, as the ledger stands now"), all)}
}

// correctionsOf returns a draft's corrections from its preview. If it is booked or has none, it queries the node.
func correctionsOf(v *core.Visit, d *draft.Draft) (all []tx.CorrectionRecord, err error) {
	if d.State != draft.Answered && d.Preview.GetVerdict() != preview.NotChecked {
		return (&previewed.Answer{PreviewResponse: *d.Preview}).Corrections(), nil
	}
	for i := 0; i < len(d.Parts) && err == nil; i++ {
		var records []tx.CorrectionRecord
		if p := &d.Parts[i]; p.Receipt != nil {
			records, err = corrected.OfReceipt(v.Ctx, v.Client, p.Receipt)
		} else if raw, failure := p.DryRun(); failure != nil {
			return all, failure
		} else if d.State != draft.Answered {
			records, err = corrected.Preview(v.Ctx, v.Client, raw)
		}
		all = append(all, records...)
	}
	return all, err
}
