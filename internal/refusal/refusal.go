// Package refusal words the ledger's rejections in Chinese and English, with tonnes, yuan and dates. The API, the
// commands and the desk all use it, so its texts name no flag and no page.
package refusal

import (
	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

// Sentence explains a rejection, without a full stop. It is empty for nil. A validator calls it only after it has
// cleared the figures that the reader may not read.
func Sentence(no *tx.Rejection) bilingual.Text {
	if no == nil {
		return bilingual.Text{}
	}
	reason := bilingual.New("%v（%v）", "%v (%v)", bilingual.Pair(no.Reason.TextChinese(), no.Reason.Text()), no.Reason)
	if no.Subject == "" {
		return reason
	}
	return bilingual.New("%v；第%v项操作：%v", "%v; operation %v: %v", reason, no.Operation+1, no.Subject)
}
