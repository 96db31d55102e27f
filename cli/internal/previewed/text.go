// Package previewed formats the ledger's previews for the commands. It has no code for any operation.
package previewed

import (
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/amount"
	"carbonledger/cli/internal/corrected"
	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/term"
	"carbonledger/cli/outcome"
	"carbonledger/internal/correctiontext"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// Answer is the ledger's preview of transactions, or what it has booked for them.
type Answer struct {
	preview.PreviewResponse
	// Consequences are the corrections that the ledger's older query gives where there is no preview.
	Consequences []tx.CorrectionRecord
	// Estimates are lines with figures that the command has computed, because the preview lacks them.
	Estimates []string
	// FromBalances is set if the amounts follow from balances, so that a moved one outdates the request.
	FromBalances bool
}

// None returns an answer without a preview, with the cause as its explanation.
func None(cause string) *Answer {
	return &Answer{PreviewResponse: preview.PreviewResponse{Explanation: cause}}
}

// Lines returns the verdict, who must still sign, and the effects.
func (a *Answer) Lines() (lines []string) {
	explanation := strings.TrimSpace(a.Explanation + " " + a.ExplanationChinese)
	switch {
	case a.Verdict == preview.Rejected:
		lines = []string{"carbonledger: warning: the ledger REFUSES this, whoever else signs: " + a.Refusal(),
			"  无论何人再签署，账本现均不受理：" + a.ExplanationChinese}
		return append(lines, a.Estimates...)
	case a.Verdict != preview.Accepted:
		lines = []string{"carbonledger: note: there is no preview 无预览: " + explanation}
		return slices.Concat(lines, a.signers(), a.Effects(), a.Estimates)
	case a.Booked:
		lines = []string{"This is booked already. 此业务已登记。"}
	default:
		lines = []string{fmt.Sprintf("Preview at height %d: the ledger accepts this once it is signed. "+
			"预览：签齐后账本将受理。", a.Height)}
		if lines = append(lines, a.signers()...); len(a.Missing) == 0 {
			lines = append(lines, "  Nobody else must sign. 无须他人再签署。")
		}
	}
	if explanation != "" {
		lines = append(lines, "  "+explanation)
	}
	for _, o := range a.Orders {
		lines = append(lines, fmt.Sprintf("  order 申报 %s of %s: %s traded, %s stay open",
			o.Reference, o.Party, amount.Tonnes(o.Filled), amount.Tonnes(o.Remaining)))
		for _, f := range o.Fills {
			lines = append(lines, fmt.Sprintf("    fill 成交: %s at %s, fee %s",
				amount.Tonnes(f.Tonnes), f.Price, amount.Yuan(f.Fee)))
		}
	}
	return append(lines, a.Effects()...)
}

func (a *Answer) signers() (lines []string) {
	for _, s := range a.Missing {
		who := s.Party
		if role := term.Of(s.Role); who == "" {
			who = "any " + role.EN + " 任一" + role.ZH
		}
		if s.Persons > 0 {
			who += fmt.Sprintf(" (%d more 还需%[1]d人)", s.Persons)
		}
		if s.TooFewPersons {
			who += ", which has TOO FEW persons with valid keys: add a key first 有效密钥的人数不足，请先添加密钥"
		}
		lines = append(lines, "  Must still sign 尚须签署: "+who)
	}
	return lines
}

// Effects returns the changed figures and the corrections. It is the same before and after a booking that goes as previewed.
func (a *Answer) Effects() []string {
	lines := figureLines(a.Changes)
	if a.Omitted > 0 {
		lines = append(lines, fmt.Sprintf("  %d further figures did not fit the answer. 另有%[1]d项未列出。", a.Omitted))
	}
	records := a.Corrections()
	for i := range records {
		records[i].Height = 0 // leaves out who recorded it and when
	}
	if len(records) > 0 {
		lines = slices.Concat(lines, []string{"Consequences:"}, indented(correctiontext.English.Lines(records...)),
			[]string{"后果："}, indented(correctiontext.Chinese.Lines(records...)))
	}
	return lines
}

func indented(lines []string) []string {
	for i := range lines {
		lines[i] = "  " + lines[i]
	}
	return lines
}

// Corrections returns the records of corrections.
func (a *Answer) Corrections() (records []tx.CorrectionRecord) {
	written, _ := preview.Written[tx.CorrectionRecord](&a.PreviewResponse) // a damaged one shows as far as it was read
	for _, w := range written {
		records = append(records, *w.After)
	}
	return append(corrected.WithoutCopies(records), a.Consequences...)
}

// Since says what has changed since an earlier request was made.
func (a *Answer) Since() (lines []string) {
	switch {
	case a.Booked:
		return nil
	case a.SinceHeight == 0:
		return []string{"carbonledger: note: it was not checked whether the records have changed since this request " +
			"was made. 未核对发起后相关记录是否变更。"}
	}
	var balances, bases []preview.Figure
	for _, f := range a.Outdated {
		if a.isBasis(f) {
			bases = append(bases, f)
		} else {
			balances = append(balances, f)
		}
	}
	if len(balances) > 0 {
		lines = append([]string{"carbonledger: note: these balances have moved since this request was made (then -> now). " +
			"此请求发起后，以下余额已变动（当时 -> 现在）。"}, figureLines(balances)...)
	}
	if len(bases) > 0 {
		lines = append(lines, fmt.Sprintf("carbonledger: warning: OUTDATED REQUEST: these records have changed since it "+
			"was made at height %d (earlier -> now), and it may undo or overlook that. "+
			"此请求发起后，以下记录已变更（此前 -> 现在），签署可能覆盖或忽略该变更。", a.SinceHeight))
	}
	return append(lines, figureLines(bases)...)
}

// Rejected returns the rejection, or nil.
func (a *Answer) Rejected() *tx.Rejection {
	if a.Rejection == nil {
		return nil
	}
	return a.Rejection.Rejection()
}

// Refusal formats the rejection, and is empty if there is none.
func (a *Answer) Refusal() string {
	if a.Rejection == nil {
		return ""
	}
	text := Refusal(a.Rejected())
	if a.RejectedPart > 0 {
		text = fmt.Sprintf("transaction %d: %s", a.RejectedPart+1, text)
	}
	return text
}

// Refusal explains why a waiting request cannot be booked.
func Refusal(no *tx.Rejection) string {
	if cosigning.Temporary(no) {
		return "not now: " + outcome.Rejection(no)
	}
	return outcome.Rejection(no)
}
