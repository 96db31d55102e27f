package domain

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api/preview"
)

// ComputedEffects wraps a hook that shows figures which follow from a draft but are not stated in it. If they cannot be read,
// signers are warned.
func ComputedEffects(show core.DraftBlocks) core.DraftBlocks {
	return func(v *core.Visit, d *draft.Draft) []page.Block {
		if d.Refusal != nil || d.State == draft.Unconfirmed { // nothing can be signed, and perhaps no node answers
			return nil
		}
		defer v.Tolerate()()
		v.Err = nil
		if shown := show(v, d); v.Err == nil {
			return shown
		} else if !d.Signable() {
			return nil
		}
		_, cause := v.ExplainError(v.Err)
		return NoResult(v, cause.Title)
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

func NoResult(v *core.Visit, cause string) []page.Block {
	return []page.Block{&page.Message{Tone: page.Bad, Lines: []string{cause},
		Title: v.T("无法显示此业务的结果，请核实后再签名。", "The result cannot be shown. Check it before you sign.")}}
}

// ClearIfSame empties a value that a correction does not change.
func ClearIfSame[T comparable](value *T, present T) {
	if *value == present {
		*value = *new(T)
	}
}
