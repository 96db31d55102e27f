package desk

import (
	"cmp"
	"errors"
	"net/http"
	"strings"
	"time"

	"carbonledger/cli/exit"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/remedy"
	"carbonledger/cli/internal/term"
	"carbonledger/cli/outcome"
	"carbonledger/internal/bilingual"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// writeFailure answers with the page for v.err.
func (v *visit) writeFailure() {
	status, message := v.explainError(v.err)
	p := &page.Page{Title: v.T("无法显示此页", "This page cannot be shown"), Blocks: []page.Block{message}}
	if v.r.Method == http.MethodPost {
		p.Title = v.T("未能办理", "Nothing was done")
		message.Lines = append(message.Lines, v.T("没有签署任何内容。可用浏览器的“后退”返回表单。",
			"Nothing was signed. The browser's Back button returns to the form."))
	}
	p.Add(page.Buttons{{Text: v.T("返回首页", "Go to the home page"), Href: v.link("")}})
	for _, d := range v.desk.drafts.InState(draft.Unconfirmed) {
		message.Links = append(message.Links, v.unconfirmedTask(&d).Link)
	}
	page.Write(v.w, status, v.frame(), p)
}

// isLedgerFailure tells an error of a query from one of the user's input.
func isLedgerFailure(err error) bool {
	return api.IsUnavailable(err) || api.IsDenied(err) || api.NotSigned(err) || api.IsNotFound(err) ||
		errors.Is(err, tx.ErrSigner)
}

// explainError words a failure that is not the ledger's answer to a transaction, and returns its HTTP status.
func (v *visit) explainError(err error) (int, *page.Message) {
	say := func(status int, title, remedy string) (int, *page.Message) {
		lines := []string{remedy, v.T("技术信息：%v", "Technical detail: %v", exit.Message(err))}
		return status, &page.Message{Tone: page.Bad, Title: title, Lines: lines}
	}
	no, rejected := errors.AsType[*tx.Rejection](err)
	_, signerFailed := errors.AsType[*draft.SignerError](err)
	switch {
	case errors.Is(err, errNoPage):
		return http.StatusNotFound,
			&page.Message{Title: v.T("没有这个页面，或您的角色不使用此页。", "There is no such page for your role.")}
	case errors.Is(err, form.ErrTooLarge):
		return say(http.StatusRequestEntityTooLarge, v.T("提交的内容过大", "The form is too large"),
			v.T("表格不能超过%v MB，全部文件合计不能超过%v GB。", "A spreadsheet may have %v MB, and all files together %v GB.",
				form.MaxKeptBytes>>20, form.MaxBytes>>30))
	case errors.Is(err, form.ErrSpool):
		return say(http.StatusInsufficientStorage, v.T("无法暂存所选文件", "The chosen files cannot be kept for the upload"),
			v.T("请清理本机的临时目录，或分几次提交。", "Free some space in this computer's temporary directory, or send fewer files at a time."))
	case documents.StatusOf(err) != 0 || errors.Is(err, documents.ErrMismatch):
		title, remedy := v.explainService(err)
		return say(cmp.Or(documents.StatusOf(err), http.StatusBadGateway), title, remedy)
	case signerFailed || errors.Is(err, tx.ErrSigner):
		return say(http.StatusServiceUnavailable, v.T("密钥未能签名", "Your key could not sign"),
			v.T("请检查签名设备是否已连接并解锁，然后重试。",
				"Check that the signing device is connected and unlocked, then try again."))
	case rejected:
		return http.StatusUnprocessableEntity, v.explainRejection(no, nil)
	case errors.Is(err, errOtherNetwork):
		return say(http.StatusBadGateway, v.T("节点属于另一个网络", "The node belongs to another network"),
			v.T("请管理员核对--api和--genesis。", "Ask your administrator to check --api and --genesis."))
	case api.IsDenied(err) || api.NotSigned(err):
		return say(http.StatusForbidden, v.T("您的密钥无权查看这些数据", "Your key may not read this"),
			v.T("查看本单位数据需要“查看”权限的有效密钥，且本机时间准确。请联系本单位的密钥管理员。",
				"Reading needs a current key with the right to view, and a correct clock on this computer. Ask whoever manages your keys."))
	case api.IsNotFound(err):
		return say(http.StatusNotFound, v.T("账本中没有这条记录", "The ledger has no such record"),
			v.T("请核对所填内容。", "Check what you entered."))
	case api.IsReadAllowanceUsedUp(err):
		return say(http.StatusTooManyRequests, v.T("本单位的查询额度暂时用完", "Your institution has used up its read allowance for now"),
			v.T("请暂停本单位大量读取账本的程序，然后重试。",
				"Pause programs of your institution that read much from the ledger, then try again."))
	case api.RetryAfter(err) > time.Second:
		return say(http.StatusTooManyRequests, v.T("本单位的额度暂时用完", "Your institution has used up its quota for now"),
			v.T("请在%v分钟后重试。撤单和撤销密钥不受影响。",
				"Try again in %v min. You can still withdraw orders and revoke keys.", int(api.RetryAfter(err).Minutes())+1))
	case api.IsUnavailable(err):
		return say(http.StatusServiceUnavailable, v.T("暂时无法连接账本", "The ledger cannot be reached"),
			v.T("请检查网络连接，稍后重试。", "Check your network connection, and try again in a moment."))
	}
	return say(http.StatusInternalServerError, v.T("发生错误", "Something went wrong"),
		v.T("请重试；如仍然出现，请将以下信息告知管理员。",
			"Try again. If it happens again, give your administrator the detail below."))
}

// plainReasons word the most frequent rejections for someone who has never seen the ledger's terms.
var plainReasons = map[tx.Reason]string{
	tx.InsufficientMoney:   "There is not enough money",
	tx.InsufficientHolding: "There are not enough allowances",
	tx.MissingRight:        "Your key does not have the right to do this",
	tx.SamePerson:          "Another person must sign",
	tx.DayNotOpen:          "The market is closed",
	tx.PriceOutOfLimit:     "The price is outside today's range",
}

// awaitedSteps translates what a trading day waits for. These words are hashed into receipts, so they never change.
var awaitedSteps = map[string]string{
	"its settlement":                                "完成交收",
	"the exchange to open it":                       "交易机构开市",
	"the first units or money":                      "首笔配额或资金到账",
	"the registry to reconcile it":                  "注册登记机构日终对账",
	"the totals of the exchange":                    "交易机构报送对账单",
	"the totals of the bank":                        "结算银行报送对账单",
	"the totals of the exchange and the bank":       "交易机构和结算银行报送对账单",
	"corrected totals of the exchange":              "交易机构更正对账单",
	"corrected totals of the bank":                  "结算银行更正对账单",
	"corrected totals of the exchange and the bank": "交易机构和结算银行更正对账单",
}

// explainRejection words the ledger's no, and says what helps. The operations are those that the rejection counts.
func (v *visit) explainRejection(no *tx.Rejection, operations []tx.Operation) *page.Message {
	m := &page.Message{Tone: page.Bad,
		Title: v.T(no.Reason.TextChinese(), cmp.Or(plainReasons[no.Reason], term.Capitalize(no.Reason.Text())))}
	if numbers := v.rejectionNumbers(no); numbers != "" {
		m.Lines = append(m.Lines, numbers)
	}
	op := &tx.Operation{}
	if i := int(no.Operation); i < len(operations) {
		op = &operations[i]
		if len(operations) > 1 {
			m.Lines = append(m.Lines, v.T("问题出在第%v项。", "This concerns item %v.", i+1))
		}
	}
	subject := no.Subject
	if day, step, _ := strings.Cut(subject, " waits for "); awaitedSteps[step] != "" {
		subject, m.Lines = day, append(m.Lines, v.T("交易日%v尚待%v。", "The trading day %v waits for %v.", day, v.T(awaitedSteps[step], step)))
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
	tx.BookTooThin:     text("请减少数量或放宽限价，重新申报。", "Order again, with fewer tonnes or a wider limit."),
	tx.BetterPriceStands: text("请先与该价位的申报成交（属本单位的请撤单），或修改限价。",
		"First take the orders at that price, or withdraw them if they are yours. Or change your limit."),
	tx.EarlierOrderStands: text("同一价位请先与最早的申报成交。", "At one price, take the oldest order first."),
	tx.SameGroup:          text("请选择本集团以外的申报。", "Choose an order from outside your group."),
	tx.ListedTooLarge:     text("请改用大宗协议，或分笔申报。", "Use a bulk agreement, or several smaller orders."),
	tx.BlockTooSmall:      text("较小的数量请用挂牌协议交易。", "Use a listed order for this quantity."),
	tx.OrderTooSmall:      text("请增加数量，或与盘口中的申报成交。", "Raise the quantity, or take an order from the book."),
	tx.PriceOutOfLimit:    text("请填写范围内的价格。", "Enter a price within the range."),
	tx.HoldingLimit:       text("请减少数量，或撤销未成交的买入申报。", "Lower the quantity, or withdraw an open buy order."),
	tx.OrderWrongDay:      text("申报仅在其交易日有效，请重新申报。", "An order is valid only on its trading day. Enter a new one."),
	tx.TradingSuspended:   suspendedAdvice,
	tx.WrongEngine:        outsideMatching,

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
		say("该单位须先添加具有“复核”权限的人员。", `The account first needs a further person with the right "approve".`)
	case tx.WorkLimit:
		say("请返回修改，分几次提交。", "Go back, and send fewer items at a time.")
	case tx.SamePerson:
		say("须由另一名同事用其本人的工作台办理。", "A colleague must do this, at their own desk.")
	case tx.InsufficientMoney:
		say("请先通过结算银行入金，或减少数量。", "Pay money in at the settlement bank, or lower the quantity.")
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
		say("请向注册登记机构了解如何解除限制。", "Ask the registry how to have the restriction lifted.")
	case tx.SameParty:
		if strings.HasPrefix(no.Subject, "order ") {
			say("这是本单位自己的申报。请撤单，或选择其他申报。", "That order is your own. Withdraw it, or choose another.")
		}
	case tx.InsufficientHolding:
		say("配额可能在另一持仓（登记或交易）中，或已被锁定。",
			"The allowances may be in your other holding (registry or trading), or locked.")
		if v.is(traders...) && op.GetMoveHolding() == nil {
			m.Links = append(m.Links,
				page.Link{Text: v.T("查看并划转持仓", "See and move your holdings"), Href: v.link("account")})
		}
	}
}

// chineseNumbers translates the sentences of tx.Reason.Numbers.
var chineseNumbers = map[string]string{
	"the limit is {have} units of work, it needs about {want} or more": "工作量上限为{have}，约需{want}或更多",

	"there were {have}, asked for {want}: short by {more}":    "可用{have}，需要{want}，还差{more}",
	"at most {have}, asked for {want}: {more} too much":       "上限为{have}，本次为{want}，超出{more}",
	"at least {have}, asked for {want}: {less} too little":    "下限为{have}，本次为{want}，还差{less}",
	"verified are {have}, asked for {want}":                   "经核查为{have}，本次为{want}",
	"the best price is {have}, asked for {want}":              "当前最优价为{have}，本次报价为{want}",
	"the order has {have}, asked for {want}":                  "该申报为{have}，本次为{want}",
	"the limit is {have}":                                     "限额为{have}",
	"{have} of {want} persons":                                "需要{want}人，现有{have}人",
	"{have} of {want} working days have passed":               "须满{want}个工作日，已过{have}个",
	"the deadline is {have}, today is {want}":                 "截止日为{have}，今天是{want}",
	"its last day was {have}, today is {want}":                "最后一日为{have}，今天是{want}",
	"possible from {have}, today is {want}":                   "自{have}起方可办理，今天是{want}",
	"{have} are covered, asked for {want}: {less} too little": "已清缴{have}，本次为{want}，还差{less}",
}

func (v *visit) rejectionNumbers(no *tx.Rejection) string {
	if no.Have == 0 && no.Want == 0 {
		return ""
	}
	_, english := no.Reason.Numbers()
	english, _, _ = strings.Cut(english, " signed: add --") // flags are of no use here
	chinese, ok := chineseNumbers[english]
	if !ok {
		chinese = "账本上为{have}，本次为{want}"
	}
	show := func(n int64) string {
		switch measure := outcome.MeasureOf(no); measure {
		case tx.InTonnes:
			return v.Show(tx.Tonnes(n))
		case tx.InFen:
			return v.Show(tx.Fen(n))
		default:
			return measure.Show(n)
		}
	}
	return term.Capitalize(strings.NewReplacer("{have}", show(no.Have), "{want}", show(no.Want), "{most}",
		show(max(no.Have, no.Want)),
		"{more}", show(no.Want-no.Have), "{less}", show(no.Have-no.Want)).Replace(v.T(chinese+"。", english+".")))
}

// cause words an error in the reader's language, if it has one.
func (v *visit) cause(err error) string { t := bilingual.Of(err); return v.T(t.Chinese(), t.String()) }
