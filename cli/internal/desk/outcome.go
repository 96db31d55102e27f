package desk

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// achievement is what a booked draft has achieved, and what comes next. It is read from the ledger as it stands.
type achievement struct {
	*lookup
	title          string
	results, steps []string
	links          []page.Link
}

// mostResults bounds the operations whose results a receipt reads one by one.
const mostResults = 20

// confirmation says what an accepted draft has achieved, and what comes next.
func (v *visit) confirmation(d *draft.Draft) []page.Block {
	o := &achievement{lookup: v.newLookup(d)}
	done := principal(o.carriedOut(d))
	o.orders(d, done)
	if o.decisions(done); len(done) > mostResults && o.results == nil {
		o.result("共%v项，明细见下。", "There are %v items, listed below.", len(done))
	}
	for i := range done {
		op := &done[i]
		if o.usualStep(op); len(done) <= mostResults {
			o.business(op)
			o.project(op)
			o.bidding(form.Message(op).Addr().Interface())
		}
	}
	o.emissionYears(done)
	o.nextRelease(done)
	if o.results == nil && len(done) > 0 {
		o.result("账本已登记：%v。", "The ledger has carried this out: %v.", v.verbOf(done))
	}
	blocks := []page.Block{&page.Confirmation{Title: cmp.Or(o.title, v.T("已登记", "Booked")), Text: strings.Join(o.results, "\n")}}
	if m := o.repetition(d, done); m != nil && m.Lines != nil {
		blocks[0] = m // orders may be open, so nothing is confirmed
	} else if m != nil {
		blocks = append([]page.Block{m}, blocks...)
	}
	if o.steps != nil {
		blocks = append(blocks, page.Heading(v.T("下一步", "What happens next")), page.Paragraph(strings.Join(o.steps, "\n")))
	}
	next := append(page.Buttons(o.links[:min(len(o.links), 3)]), page.Link{Text: v.T("返回首页", "Go to the home page"), Href: v.link("")})
	next[0].Primary = true
	return append(blocks, next)
}

func (o *achievement) call(zh, en string) { o.title = cmp.Or(o.title, o.v.T(zh, en)) }

func (o *achievement) result(zh, en string, values ...any) {
	o.results = appendNew(o.results, o.v.T(zh, en, values...))
}

func (o *achievement) step(zh, en string, values ...any) {
	o.steps = appendNew(o.steps, o.v.T(zh, en, values...))
}

func (o *achievement) link(text, href string) {
	if href != "" {
		o.links = appendNew(o.links, page.Link{Text: text, Href: href})
	}
}

// linkScreen leads to the first of some screens of the menu that the desk's role has.
func (o *achievement) linkScreen(paths ...string) {
	all := screens()
	for _, path := range paths {
		if i := slices.IndexFunc(all, func(s *screen) bool { return s.path == path && s.allows(o.v.self.Role) }); i >= 0 {
			o.link(o.v.T("前往“%v”", "Go to %v", all[i].menu), o.v.link(path))
			return
		}
	}
}

// carriedOut returns the operations of a draft that have taken effect, and reports on those that needed an approval.
func (o *achievement) carriedOut(d *draft.Draft) (done []tx.Operation) {
	for _, part := range d.Parts {
		for _, op := range part.Body.Operations {
			id := op.GetApprove().GetPrepared()
			if op.GetPrepare() != nil {
				id = part.ID[:]
			} else if !isApproval(op) {
				done = append(done, op)
				continue
			}
			out := remembered(o.lookup, id, func() (*api.ListPreparedResponse, error) {
				return o.v.desk.client.ListPrepared(o.v.ctx, &api.ListPreparedRequest{Party: o.party, Id: id})
			})
			p := append(out.GetPrepared(), tx.Prepared{})[0]
			if p.State == tx.PreparedCarriedOut {
				o.call("已复核", "Approved")
				done = append(done, p.Operations...)
			} else {
				o.notCarriedOut(&p, isApproval(op))
			}
		}
	}
	return done
}

func (o *achievement) notCarriedOut(p *tx.Prepared, approval bool) {
	switch o.linkScreen("review"); {
	case p.State == tx.PreparedWithdrawn || p.State == tx.PreparedWaiting && p.Lapses < o.v.head.Time:
		o.call("未办理", "Not carried out")
		o.result("此业务已被撤回，或已超过复核期限。", "This was withdrawn, or was not approved in time.")
		return
	case !approval:
		o.call("已提交复核", "Sent for approval")
		o.result("同事在其工作台复核后才会生效。", "It takes effect when a colleague approves it at their desk.")
	case p.State == tx.PreparedWaiting:
		o.result("还须其他同事复核后才会生效。", "It takes effect when more colleagues have approved it.")
	default:
		o.result("您的复核已登记。", "Your approval is booked.")
	}
	if o.call("已复核", "Approved"); p.Lapses != 0 {
		o.step("请通知同事在%v前复核。", "Ask a colleague to approve it by %v.", lapse(p))
	}
}

// unread says that a result is missing from the receipt.
func (o *achievement) unread() {
	o.step("未能读取办理结果，请稍后刷新本页。", "The result could not be read. Reload this page later.")
}

// orders adds up what has traded and what rests. The receipts have it, unless a colleague's approval placed the orders.
func (o *achievement) orders(d *draft.Draft, done []tx.Operation) {
	booked := map[string]tx.ReceiptOrder{}
	for _, part := range d.Parts {
		for _, order := range part.Receipt.GetOrders() {
			booked[order.Reference] = order
		}
	}
	var asked total
	var traded, open tx.Tonnes
	var amount, fees tx.Fen
	units := o.v.T("配额", "allowances")
	for i := range done {
		reference := done[i].OrderReference()
		if reference == nil {
			continue
		}
		order, ok := booked[*reference]
		if !ok {
			record := o.order(o.party, *reference)
			if order.Filled = record.Filled; record.Reference == "" {
				o.unread()
				return
			} else if record.State == tx.OrderOpen {
				order.Remaining = record.Quantity - record.Filled
			}
		}
		asked.add(&done[i])
		traded, open = traded+order.Filled, open+order.Remaining
		for _, fill := range order.Fills {
			cost, _ := tx.Amount(fill.Tonnes, fill.Price) // the ledger has computed it
			amount, fees = amount+cost, fees+fill.Fee
		}
		instrument := signed.Get[string](form.Message(&done[i]), "Instrument")
		if instrument != "" && o.isCCER(instrument) { // a bid names only its session
			units = "CCER"
		}
		if instrument != "" && o.v.is(holders...) {
			o.link(o.v.T("返回交易", "Back to trading"), o.v.link("market", "instrument", instrument))
		}
	}
	dropped := tx.Tonnes(asked.tonnes.Int64()) - traded - open
	if traded > 0 {
		if open+dropped > 0 {
			o.call("部分成交", "Partly traded")
		}
		if o.call("已成交", "Traded"); amount > 0 {
			o.result("已成交%v，成交金额%v，手续费%v。", "%v traded for %v. Fees: %v.", traded, amount, fees)
		} else {
			o.result("已成交%v。", "%v traded.", traded)
		}
		o.step("%v和资金在今日收市后交收。", "The %v and the money change hands after today's close.", units)
	}
	if open > 0 {
		o.call("申报已登记", "Order placed")
		o.result("%v已申报，尚未成交。", "%v placed, and not yet traded.", open)
		o.step("未成交部分的资金或%v已锁定，直至成交、撤单或失效（最迟在收市时）。",
			"The order's money or %v are locked until it trades, you withdraw it, or it lapses, at the close at the latest.", units)
	}
	if dropped > 0 {
		o.result("%v未成交，也不再挂单。", "%v did not trade, and no order is open for them.", dropped)
	}
}

func (o *achievement) business(op *tx.Operation) {
	v := o.v
	if number := draft.OwnName(op); number != nil && op.OrderReference() == nil {
		o.applied(*number)
	}
	switch m := form.Message(op).Addr().Interface().(type) {
	case *tx.OpenAccount:
		o.call("账户已开立", "Account opened")
		o.result("%v的账户已开立，账户标识为%v。", "%v now has the account %v.", m.Name, m.Id)
	case *tx.AddKey:
		o.result("已添加%v的密钥。", "The key of %v is added.", cmp.Or(m.Key.Person, v.T("未具名人员", "an unnamed person")))
	case *tx.RevokeKey:
		o.result("原密钥已撤销，不能再签名或查询：%v。",
			"The former key is revoked, and can no longer sign or read: %v.", v.person(m.Key))
	case *tx.RecoverKeys:
		if o.record(m.Party).Role == tx.Ministry {
			o.step("新密钥在等待期满后生效；期间生态环境部可以终止重置。",
				"The new keys take effect after a waiting period, in which the ministry can stop this.")
		}
	case *tx.SetParameter:
		r := o.reader()
		o.result("%v：自%v起为%v。", "%v: from %v on, %v.", r.Parameter(m.Name), m.From, r.ParameterValue(m.Name, m.Value))
	case *tx.Reconcile:
		o.reconciled(m.Day)
	case *tx.Freeze:
		if f := o.freeze(m.Document); f.sold > 0 {
			o.call("未足额冻结", "Not frozen in full")
			o.results = append(o.results, v.shortfallText(m.Tonnes, f.sold))
		} else if f.Document == "" {
			o.unread()
		}
	case *tx.ConcludeBidding:
		if s := o.session(m.Session); s.Session == "" {
			o.unread()
		} else {
			o.result("本场成交%v。", "%v were sold in this session.", s.Sold)
		}
	}
}

func (o *achievement) decisions(done []tx.Operation) {
	decided := slices.DeleteFunc(slices.Clone(done), func(op tx.Operation) bool { return op.GetDecideApplication() == nil })
	for _, sum := range o.v.sums(decided) {
		o.call("审核决定已登记", "Decision booked")
		o.result("已%v：%v。", "%v: %v.", sum.Label, sum.Value)
	}
}

func (o *achievement) applied(number string) {
	o.call("申请已提交", "Application submitted")
	o.linkScreen("account")
	a := o.application(o.party, number)
	if a == nil {
		o.unread()
		return
	}
	o.results = append(o.results, // two applications can be alike
		o.v.T("%v：%v %v（%v）。", "%v: %v, %v (%v).", o.v.subject(a), a.Instrument+a.Batch, a.Tonnes, o.v.applicationState(a).Text))
	if a.State == tx.ApplicationSubmitted {
		o.step("正在等待审核，进度见首页。", "It now waits for a decision. The home page shows its progress.")
	}
	if a.Beneficiary != o.v.self.Id || a.Kind == tx.CarryOverApplication {
		return
	}
	if due := o.obligationOf(o.party, a.Year); stillDue(&due) > due.Submitted {
		o.step("%v年度还有%v须清缴。", "For %v, %v remain to be surrendered.", a.Year, stillDue(&due)-due.Submitted)
		o.linkScreen("surrender")
	}
}

func (o *achievement) reconciled(day tx.Day) {
	switch s := venueOf(o.record(o.party).Role).partOf(o.settlement(day)); {
	case s.Day == 0:
		o.unread()
	case s.Reconciled:
		o.result("%v%v对账一致。", "The statements for %v agree in the %v.", day, s.venue.name)
	default:
		o.result("%v对账不一致，差异%v项。", "The statements for %v do not agree. Differences: %v.", day, len(s.Breaks))
		o.step("请%v或结算银行更正对账单，然后重新对账。",
			"Have the %v or the bank correct its statement, and reconcile again.", o.v.Term(s.venue.exchange))
	}
}

// usualSteps say where the work goes on after an operation, whatever its result.
var usualSteps = []struct {
	operations, screens string
	step                page.Text
}{
	{"OpenAccount", "openings accounts", text("该单位的人员现在可以使用其工作台。", "Its people can now use their desks.")},
	{"AddKey RevokeKey SetKeyLimit SetKeyRights SetPolicy", "people", page.Text{}},
	{"ChangeAccount RestrictAccount MergeAccounts CloseAccount RecoverKeys", "accounts account", page.Text{}},
	{"Deposit Withdraw CorrectPayment", "money", page.Text{}},
	{"MoveHolding Pledge ReleasePledge Transfer RepayReceivable WithdrawApplication", "account", page.Text{}},
	{"WithdrawOrder WithdrawAllOrders", "market", page.Text{}},
	{"Freeze Unfreeze", "freezes", page.Text{}},
	{"WithdrawPrepared", "review", page.Text{}},
	{"DecideApplication", "applications",
		text("申请单位可在其工作台看到决定。", "The applicant sees the decision at its desk.")},
	{"RecordVerification", "emissions", text("由省级主管部门核定应清缴量。", "The province sets the obligation.")},
	{"SetObligation", "firms", text("该单位须在截止日前清缴。", "The company must surrender by the deadline.")},
	{"DrawTable", "allocation", text("配额尚未发放：请核对分配表，再会同注册登记机构发放。",
		"Nothing is issued yet. Check the table, and then issue it with the registry.")},
	{"IssueAllowances IssueTable", "allocation", page.Text{}},
	{"OpenDay Reconcile SuspendTrading ExtendHours", "day", page.Text{}},
	{"CloseDay", "day", text("由交易机构和结算银行报送日终对账单。", "The exchange and the bank state the day's totals.")},
	{"StateTotals", "day", text("两份对账单齐备后，由该市场的注册登记机构对账。",
		"With both statements, the market's registry reconciles the day.")},
	{"SetEdition BringForward", "review", text("全部分页登记后才会生效。", "It takes effect when all its pages are booked.")},
	{"AnswerFinding", "", text("由主管部门审阅答复并关闭问题。", "The reviewer reads the answer and closes the finding.")},
	{"CloseFinding", "findings", page.Text{}},
	{"PublishNotice", "notices", page.Text{}},
}

func (o *achievement) usualStep(op *tx.Operation) {
	for _, s := range usualSteps {
		if slices.Contains(strings.Fields(s.operations), op.Name()) {
			if o.linkScreen(strings.Fields(s.screens)...); s.step.EN != "" {
				o.step(s.step.ZH, s.step.EN)
			}
		}
	}
}
