package bulk

import (
	"fmt"
	"slices"

	"carbonledger/cli/internal/remedy"
	"carbonledger/cli/internal/table"
	"carbonledger/internal/bilingual"
	"carbonledger/internal/refusal"
	"carbonledger/tx"
)

// SignerReasons are refusals that concern the signers, not a row.
var SignerReasons = []tx.Reason{
	tx.UnknownParty, tx.UnknownKey, tx.KeyRevoked, tx.KeyNotValid, tx.NotSignedByParty, tx.WrongRole, tx.OpeningIncomplete,
	tx.MissingSecondPerson, tx.MissingCosignature, tx.SamePerson,
}

// Sift runs rows as one dry run, and again without each row that is refused, which it records in the table. It returns
// the other rows, and stops at a refusal that concerns the signers or the amount of work.
func Sift(t *table.Table, items []Item, try func([]tx.Operation) (*tx.Rejection, error),
) (rest []Item, stop *tx.Rejection, err error) {
	for len(items) > 0 && t.Problems.Count < table.MaxProblems {
		no, err := try(Operations(items))
		if err != nil || no == nil || slices.Contains(SignerReasons, no.Reason) || no.Reason == tx.WorkLimit && len(items) > 1 {
			return items, no, err
		}
		items = Refuse(items, no)
	}
	return items, nil, nil
}

// Refuse records a refusal and its numbers as a problem of its row, and returns the other rows.
func Refuse(items []Item, no *tx.Rejection) []Item {
	text := bilingual.Pair(no.Reason.TextChinese(), fmt.Sprintf("%s (%s)", no.Reason.Text(), no.Reason))
	for _, detail := range []bilingual.Text{refusal.Subject(no), refusal.Numbers(no)} {
		if detail.String() != "" {
			text = bilingual.New("%s：%s", "%s: %s", text, detail)
		}
	}
	if chinese, english := remedy.For(no); english != "" {
		text = bilingual.New("%s；%s", "%s; %s", text, bilingual.Pair(chinese, english))
	}
	at := min(int(no.Operation), len(items)-1)
	items[at].Row.Reject("", "账本会拒绝此行：%s", "the ledger would refuse it: %s", text)
	return slices.Concat(items[:at], items[at+1:])
}
