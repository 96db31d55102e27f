// Package refusal explains the ledger's rejections in Chinese and English, with tonnes, yuan and dates. The API, the
// commands and the desk all use it, so its texts name no flag and no page.
package refusal

import (
	"regexp"
	"strconv"

	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

// Sentence explains a rejection, without a full stop. It is empty for nil. A validator calls it only after it has
// cleared the figures that the reader may not read.
func Sentence(no *tx.Rejection) bilingual.Text {
	if no == nil {
		return bilingual.Text{}
	}
	text := bilingual.New("%v（%v）", "%v (%v)", bilingual.Pair(no.Reason.TextChinese(), no.Reason.Text()), no.Reason)
	if *no == (tx.Rejection{Reason: no.Reason}) {
		return text
	}
	text = bilingual.New("%v；第%v项操作", "%v; operation %v", text, no.Operation+1)
	no, item := Inner(no)
	if item > 0 {
		text = bilingual.New("%v：待复核交易的第%v项", "%v: item %v of the prepared transaction", text, item)
	}
	for _, detail := range []bilingual.Text{Subject(no), Numbers(no)} {
		if detail.String() != "" {
			text = bilingual.New("%v：%v", "%v: %v", text, detail)
		}
	}
	return text
}

var inPrepared = regexp.MustCompile(`^prepared operation (\d+): ?`)

// Inner returns the rejection of the prepared operation that an approval ran, and that operation's number from 1.
// It returns any other rejection as it is, with 0.
func Inner(no *tx.Rejection) (inner *tx.Rejection, item int) {
	at := inPrepared.FindStringSubmatch(no.Subject)
	if at == nil {
		return no, 0
	}
	inner = new(*no)
	inner.Subject = no.Subject[len(at[0]):]
	item, _ = strconv.Atoi(at[1])
	return inner, item + 1
}
