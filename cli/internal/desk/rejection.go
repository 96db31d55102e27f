package desk

import (
	"cmp"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/remedy"
	"carbonledger/cli/internal/term"
	"carbonledger/internal/refusal"
	"carbonledger/node/api"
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

// explainRejection words the ledger's no, and says what helps. The operations are those that the rejection counts.
func (v *visit) explainRejection(no *tx.Rejection, operations []tx.Operation) *page.Message {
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
	if no.Reason == tx.BookTooThin && op.GetTakeBest().GetPartial() { // the ledger's text advises a partial fill
		m.Title = v.T("该价格内没有可摘牌的申报", "The book has nothing for you at this price")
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
	v.addRemedy(m, no, op)
	m.Lines = append(m.Lines,
		strings.TrimSuffix(v.T("错误代码：%v · %v", "Code: %v · %v", no.Reason.String(), subject), " · "))
	return m
}

// orderRemedies tell a trader what to do about a refused order.
var orderRemedies = map[tx.Reason]page.Text{
	tx.OrderNotOpen:    text("该申报已成交或已撤销。请按当前盘口重新办理。", "That order has traded or was withdrawn. Start again from the present book."),
	tx.OrderOverfilled: text("请按该申报的剩余数量重新申报。", "Order again, for what is left of that order."),
	tx.BetterPriceStands: text("请先与该价位的申报成交（属本单位的请撤单），或修改限价。",
		"First take the orders at that price, or withdraw them if they are yours. Or change your limit."),
	tx.SameGroup:       text("请选择本集团以外的申报。", "Choose an order from outside your group."),
	tx.ListedTooLarge:  text("请改用大宗协议，或分笔申报。", "Use a block trade, or several smaller orders."),
	tx.BlockTooSmall:   text("较小的数量请用挂牌协议交易。", "Use a listed order for this quantity."),
	tx.PriceOutOfLimit: text("请填写范围内的价格。", "Enter a price within the range."),
	tx.HoldingLimit:    text("请减少数量，或撤销未成交的买入申报。", "Lower the quantity, or withdraw an open buy order."),
	tx.OrderWrongDay: text("申报仅在其交易日有效，请重新申报。",
		"An order is valid only on its trading day. Enter a new one."),
	tx.OwnOrderCrossed: text("也可以修改价格，使两笔申报不再交叉。", "Or change your price, so that the two do not meet."),
	tx.LapseTimePassed: text("不填失效时间的申报在收市时失效。", "Without a time, the order lapses at the close."),
	tx.OrderProtected: text("请届时重试，或以不与该申报成交的价格挂牌。",
		"Try again then, or place an order at a price that does not reach that one."),
	tx.TradingSuspended: suspendedAdvice,
	tx.WrongEngine:      outsideMatching,

	tx.ReceivableOutstanding: text("请先退回多发的配额。", "First hand back what was allocated in excess."),
}

func (v *visit) addRemedy(m *page.Message, no *tx.Rejection, op *tx.Operation) {
	say := func(zh, en string, values ...any) { m.Lines = append(m.Lines, v.T(zh, en, values...)) }
	if chinese, english := remedy.For(no); english != "" {
		say(chinese+"。", term.Capitalize(english)+".")
	}
	if advice, ok := orderRemedies[no.Reason]; ok && v.is(holders...) {
		say(advice.ZH, advice.EN)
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
	case tx.CancellationUsed:
		say("此注销编号已经用过。如是另一笔注销，请换一个编号。", "This number is taken. For another retirement, enter a new one.")
	case tx.WorkLimit:
		say("请返回修改，分几次提交。", "Go back, and send fewer items at a time.")
	case tx.SamePerson:
		say("须由另一名同事用其本人的工作台办理。", "A colleague must do this, at their own desk.")
	case tx.InsufficientMoney:
		if v.is(tx.SettlementBank) {
			say("请勿付款。该单位的余额不足，或部分资金被申报锁定。",
				"Do not pay this out. The account has too little money, or its orders lock a part of it.")
		} else {
			say("请先通过结算银行入金，或减少数量。", "Pay money in at the settlement bank, or lower the quantity.")
		}
	case tx.UnknownCounterparty:
		if out, _ := v.desk.client.GetParty(v.ctx, &api.GetPartyRequest{Id: no.Subject}); out.GetParty().ClosedHeight != 0 {
			m.Lines = append(m.Lines, v.closureText(&out.Party))
		}
	case tx.OpenBusiness:
		v.attempt(func() {
			if closed := closedBy(op); closed != "" {
				m.Lines = append(m.Lines, v.openBusiness(closed)...)
			}
		})
	case tx.DayNotOpen, tx.OutsideHours:
		say("请在交易时间内重试。", "Try again during trading hours.")
	case tx.NothingChanged:
		defer v.tolerate()()
		operations := []tx.Operation{*op}
		if id, ok := preparedID(op); ok {
			for _, p := range v.prepared(id[:]) {
				operations = p.Operations
			}
		}
		hint := v.futileSuspensions(operations)
		m.Lines, m.Links = append(m.Lines, hint.Lines...), append(m.Links, hint.Links...)
	case tx.AccountRestricted:
		say("请向作出限制的机构了解如何解除。", "Ask the authority that restricts the account how to have that lifted.")
		if no.Subject == v.self.Id && v.self.Restriction != tx.Unrestricted {
			say("账户状态：%v。", "Account status: %v.", v.accountState(&v.self).Text)
		}
	case tx.SameParty:
		if strings.HasPrefix(no.Subject, "order ") {
			say("这是本单位自己的申报。请撤单，或选择其他申报。", "That order is your own. Withdraw it, or choose another.")
		}
	case tx.InsufficientHolding:
		say("配额可能在另一持仓（登记或交易）中，或已被锁定、质押或冻结。",
			"The allowances may be in your other holding (registry or trading), or locked, pledged or frozen.")
		if v.is(traders...) && op.GetMoveHolding() == nil {
			m.Links = append(m.Links,
				page.Link{Text: v.T("查看并划转持仓", "See and move your holdings"), Href: v.link("account")})
		}
	}
}
