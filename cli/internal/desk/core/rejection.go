package core

import (
	"cmp"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/remedy"
	"carbonledger/cli/internal/term"
	"carbonledger/internal/refusal"
	"carbonledger/state"
	"carbonledger/tx"
)

// plainReasons word the most frequent rejections for someone who has never seen the ledger's terms.
var plainReasons = map[tx.Reason]string{
	tx.InsufficientMoney:   "There is not enough money",
	tx.InsufficientHolding: "There are not enough allowances",
	tx.MissingRight:        "Your key does not have the right to do this",
	tx.SamePerson:          "Another person must sign",
	tx.DayNotOpen:          "The market is closed",
	tx.PriceOutOfLimit:     "The price is outside today's range",
}

// ExplainRejection words the ledger's no, and says what helps. The operations are those that the rejection counts.
func (v *Visit) ExplainRejection(no *tx.Rejection, operations []tx.Operation) *page.Message {
	m := &page.Message{Tone: page.Bad,
		Title: cmp.Or(v.T("", plainReasons[no.Reason]), v.Label(no.Reason))}
	if numbers := refusal.Numbers(no); numbers.String() != "" {
		m.Lines = append(m.Lines, v.T("%v。", "%v.", v.Label(numbers)))
	}
	op := &tx.Operation{}
	if i := int(no.Operation); i < len(operations) {
		op = &operations[i]
		if len(operations) > 1 {
			m.Lines = append(m.Lines, v.T("问题出在第%v项。", "This concerns item %v.", i+1))
		}
	}
	no, item := refusal.Inner(no)
	if item > 1 {
		m.Lines = append(m.Lines, v.T("问题出在第%v项。", "This concerns item %v.", item))
	}
	subject := refusal.Subject(no).In(v.Language)
	if day, _, waits := strings.Cut(no.Subject, " waits for "); waits {
		m.Lines = append(m.Lines, v.T("%v。", "The trading day %v.", subject))
		subject = day
	}
	addRemedy(v, m, no, op)
	m.Lines = append(m.Lines,
		strings.TrimSuffix(v.T("错误代码：%v · %v", "Code: %v · %v", no.Reason.String(), subject), " · "))
	return m
}

func addRemedy(v *Visit, m *page.Message, no *tx.Rejection, op *tx.Operation) {
	say := func(zh, en string, values ...any) { m.Lines = append(m.Lines, v.T(zh, en, values...)) }
	if chinese, english := remedy.For(no); english != "" {
		say(chinese+"。", term.Capitalize(english)+".")
	}
	for _, advise := range v.Catalog.Remedies {
		advise(v, m, no, op)
	}
	switch no.Reason {
	case tx.MissingRight:
		if right, ok := tx.ParseRights(no.Subject); ok && right != tx.AllRights {
			say("此业务需要“%v”权限，您的密钥没有。请由有此权限的同事办理。",
				`This needs the right "%v", which your key does not have. Ask a colleague who has it.`, v.Term(right))
		}
	case tx.UnknownKey, tx.KeyRevoked, tx.KeyNotValid:
		say("请联系本单位的密钥管理员。", "Ask whoever manages your institution's keys.")
	case tx.TooFewPersons, tx.LastKey:
		if strings.HasSuffix(no.Subject, state.UndatedOnly) {
			say("该单位须先添加长期有效的密钥。", "The account first needs further keys without an end date.")
			break
		}
		say("该单位须先添加具有“复核”权限的人员。", `The account first needs a further person with the right "approve".`)
	case tx.WorkLimit:
		say("请返回修改，分几次提交。", "Go back, and send fewer items at a time.")
	case tx.SamePerson:
		say("须由另一名同事用其本人的工作台办理。", "A colleague must do this, at their own desk.")
	}
}
