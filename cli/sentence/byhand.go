package sentence

import (
	"fmt"
	"strings"
	"time"

	"carbonledger/cli/amount"
	"carbonledger/cli/choice"
	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

// byHand has the sentences that depend on more than whether a field is set; nil for all
// others, whose rows have them.
func (w Wording) byHand(op *tx.Operation, party string) []string {
	switch o := op.Operation.(type) {
	case *tx.Operation_BringForwardPage:
		return w.openingPage(o.BringForwardPage)
	case *tx.Operation_IssueAllowances:
		return w.issue(o.IssueAllowances)
	case *tx.Operation_SetProtocolVersion:
		return w.protocolVersion(o.SetProtocolVersion)
	case *tx.Operation_Prepare:
		return w.prepared(o.Prepare, party, w.Describe)
	case *tx.Operation_RegisterOrder:
		return w.registering(&o.RegisterOrder.Order)
	}
	switch o := op.Operation.(type) {
	case *tx.Operation_RestrictAccount:
		return w.restriction(o.RestrictAccount)
	case *tx.Operation_Freeze:
		return w.fill(w.saysOf("Freeze")+w.in("（自协议版本4起，已卖出的部分除外）",
			" (from protocol version 4 on, less what is already sold)"), o.Freeze, party)
	case *tx.Operation_WithdrawAllOrders:
		return w.limitedWithdrawal(o.WithdrawAllOrders, party)
	case *tx.Operation_RecordTrade:
		return w.trade(o.RecordTrade)
	case *tx.Operation_OrderCompensation:
		return w.forBatch(op, o.OrderCompensation.Batch)
	case *tx.Operation_CorrectCompensation:
		return w.forBatch(op, o.CorrectCompensation.Batch)
	case *tx.Operation_RecordDrill:
		if w != Chinese {
			return drillInWords(o.RecordDrill)
		}
	}
	return nil
}

var projectAsBatch = strings.NewReplacer(
	"the owner of project {Project}", "{Owner}, the recipient of batch {Batch},", "project {Project}", "batch {Batch}",
	"项目{Project}的业主", "批次{Batch}的接收方{Owner}", "项目{Project}", "批次{Batch}",
)

// forBatch is nil for compensation for a project, whose row has the sentence.
func (w Wording) forBatch(op *tx.Operation, batch string) []string {
	if batch == "" {
		return nil
	}
	return w.fill(projectAsBatch.Replace(w.released(op)), messageOf(op), "")
}

func (w Wording) restriction(r *tx.RestrictAccount) []string {
	says := map[tx.Restriction]bilingual.Text{
		tx.Unrestricted: {ZH: "解除对账户{Party}的限制（自协议版本4起，仅限本机构设定的限制）",
			EN: "lift the restriction of {Party} (from protocol version 4 on, only this authority's own)"},
		tx.NoTrading: {ZH: "限制账户{Party}交易", EN: "restrict to no trading the account {Party}"},
		tx.NoUse:     {ZH: "限制账户{Party}除清缴外的一切使用", EN: "restrict to no use but for its obligation the account {Party}"},
	}[r.Restriction]
	return w.fill(w.in("依据文件{Document}"+says.ZH, says.EN+" by document {Document}"), r, "")
}

// limitedWithdrawal is nil for the withdrawal of all orders, whose row has the sentence.
func (w Wording) limitedWithdrawal(o *tx.WithdrawAllOrders, party string) []string {
	if !o.Limited() {
		return nil
	}
	return w.fill(w.in(
		"撤回{party}未成交的挂牌申报{Bids?、大宗协议报价和竞价申报|和大宗协议报价（竞价申报保留）}"+
			"[，仅限{Instrument}][，仅限由公钥{Key}签名的]",
		"withdraw the open {Bids?orders, bulk offers and bids|orders and bulk offers, but not the bids,} of {party}"+
			"[, only in {Instrument}][, only those that the key {Key} signed]"), o, party)
}

// in is one of two texts.
func (w Wording) in(inChinese, inEnglish string) string {
	if w == Chinese {
		return inChinese
	}
	return inEnglish
}

func (w Wording) openingPage(o *tx.BringForwardPage) []string {
	page, ok := tx.DecodeOpeningPage(o.Page)
	if !ok {
		return []string{w.in("登记已损坏的期初余额分页：请勿签署", "book a page of the opening position that is damaged: do not sign it")}
	}
	var money tx.Fen
	var order []string
	sums := map[string]tx.Tonnes{}
	for _, h := range page.Holdings {
		if _, seen := sums[h.Instrument]; !seen {
			order = append(order, h.Instrument)
		}
		sums[h.Instrument] += h.Tonnes
	}
	for _, m := range page.Money {
		money += m.Amount
	}
	lines := []string{fmt.Sprintf(w.in("登记期初余额的一页：持仓%d项，%d方的资金", "book a page of the opening position: %d holdings and the money of %d parties"), len(page.Holdings), len(page.Money))}
	for _, i := range order {
		lines = append(lines, fmt.Sprintf("%s: %s", i, w.tonnes(sums[i])))
	}
	return append(lines, w.in("资金：", "money: ")+w.yuan(money))
}

func (w Wording) issue(i *tx.IssueAllowances) []string {
	of := *i
	var says string
	switch {
	case i.Stage == tx.Adjustment && i.Tonnes < 0:
		of.Tonnes = -i.Tonnes
		says = w.in("依据文件{Document}从{To}收回{Instrument} {Tonnes}", "take {Tonnes} of {Instrument} back from {To} by document {Document}")
	case i.Stage == tx.FinalAllocation:
		says = w.in("依据文件{Document}，按{To}的{Instrument}核定配额共{Tonnes}，发放其超出已发放部分的数量，已多发的收回",
			"issue to {To} what its final allocation of {Instrument}, {Tonnes} in all, exceeds what was issued before, or take the excess back, by document {Document}")
	default:
		says = w.in("依据文件{Document}向{To}发放{Instrument} {Tonnes}（{Stage}）", "issue {Tonnes} of {Instrument} to {To} ({Stage}) by document {Document}")
	}
	if w == Chinese {
		return w.fill(says+"[，为{Beneficiary}持有][，理由：{\"Reason\"}]", &of, "")
	}
	return w.fill(says+"[\nheld for {Beneficiary}][\nreason: {\"Reason\"}]\ntable SHA-256 {TableSha256}", &of, "")
}

func (w Wording) protocolVersion(v *tx.SetProtocolVersion) []string {
	if v.From == 0 {
		return w.fill(w.in("继续使用协议版本{Version}：撤回原定在以后日期的升级", "stay with protocol version {Version}: take back what was set for a later day"), v, "")
	}
	return w.fill(w.in("自{From}起各节点改用协议版本{Version}[，{Without}将停止运行]", "move every replica to protocol version {Version} from {From} on[, and leave behind {Without}]"), v, "")
}

// prepared says all that would be carried out.
func (w Wording) prepared(p *tx.Prepare, party string, describe func(*tx.Operation, string) []string) []string {
	lines := []string{fmt.Sprintf(w.in("制单，提交%s的其他人员复核：", "lay down for other persons of %s to approve:"), party)}
	for i := range p.Operations {
		for k, line := range describe(&p.Operations[i], party) {
			if k == 0 {
				line = fmt.Sprintf("(%d) %s", i+1, line)
			}
			lines = append(lines, line)
		}
	}
	if w == Chinese {
		return lines
	}
	return append(lines, ControlTotal(p.Operations)...)
}

func (w Wording) registering(o *tx.SignedOrder) []string {
	var body tx.OrderBody
	if err := body.Unmarshal(o.Body); err != nil {
		return []string{w.in("登记已损坏的申报：请勿签署", "register an order that is damaged: do not sign it")}
	}
	if w == Chinese {
		return w.fill("登记{Party}的申报{Reference}，并锁定相应配额或资金：{Kind}，{Side}{Instrument}至多{Quantity}，限价每吨{LimitPrice}，{Day}有效[，竞价场次{Session}]", &body, "")
	}
	lines := []string{"register an order, and lock what it may cost", w.Order(&body), "signed by " + o.Signature.Key.String()}
	for _, s := range o.Cosignatures {
		lines = append(lines, "signed by "+s.Key.String())
	}
	return lines
}

// Order says what a trader signs.
func (w Wording) Order(o *tx.OrderBody) string {
	limit := "at most"
	if o.Side == tx.Sell {
		limit = "at least"
	}
	return w.fill("{Party}: "+choice.TradeKinds.Word(o.Kind)+" order {Reference}[ in the session {Session}] to {Side} up to {Quantity} of {Instrument} for "+limit+" {LimitPrice} a tonne on {Day}", o, "")[0]
}

func (w Wording) trade(t *tx.RecordTrade) []string {
	cost := "an amount that is too large"
	if amount, ok := tx.Amount(t.Tonnes, t.Price); ok {
		cost = w.yuan(amount)
	} else if w == Chinese {
		cost = "超出上限的金额"
	}
	if w == Chinese {
		return w.fill("登记{Kind}成交：{Instrument} {Tonnes}，每吨{Price}，共"+cost+"；买方{Buy.Party}（申报{Buy.Reference}），卖方{Sell.Party}（申报{Sell.Reference}）", t, "")
	}
	return []string{
		fmt.Sprintf("record a %s trade: %s of %s at %s a tonne, for %s", choice.TradeKinds.Word(t.Kind), w.tonnes(t.Tonnes), t.Instrument, amount.Yuan(t.Price), cost),
		fmt.Sprintf("buyer %s: order %s", t.Buy.Party, t.Buy.Reference),
		fmt.Sprintf("seller %s: order %s", t.Sell.Party, t.Sell.Reference),
	}
}

// decision says what is applied for, and what becomes of it.
func decision(d *tx.DecideApplication) string {
	says, whose := "{Tonnes} of {Instrument} of {Applicant}", "its obligation"
	switch d.Kind {
	case tx.SurrenderApplication, tx.OnBehalfApplication:
		if d.Beneficiary != d.Applicant {
			whose = "the obligation of {Beneficiary}"
		}
		says = "the surrender of " + says + " for " + whose + " of {Year}"
	case tx.OffsetApplication:
		says = "the offset of {Tonnes} of the obligation of {Applicant} of {Year} by CCER of batch {Batch}"
	case tx.CancellationApplication:
		says = "the cancellation of " + says + ` for {"Purpose"}`
	case tx.CarryOverApplication:
		says = "the exchange of " + says + " for the vintage of {Year}"
	default:
		return "decide application {Application} of {Applicant} without saying what it is for, which the ledger refuses"
	}
	if d.Approved {
		says = "approve " + says + " (application {Application}): this cannot be undone"
	} else {
		says = "refuse " + says + " (application {Application}): its units return"
	}
	return says + `[` + "\n" + `remark: {"Remark"}]`
}

func decisionInChinese(d *tx.DecideApplication) string {
	says := map[tx.ApplicationKind]string{
		tx.SurrenderApplication:    "以{Instrument} {Tonnes}清缴其{Year}年度应清缴量",
		tx.OnBehalfApplication:     "以{Instrument} {Tonnes}代{Beneficiary}清缴其{Year}年度应清缴量",
		tx.OffsetApplication:       "以CCER批次{Batch}抵销其{Year}年度应清缴量{Tonnes}",
		tx.CancellationApplication: `自愿注销{Instrument} {Tonnes}，用途{"Purpose"}`,
		tx.CarryOverApplication:    "将{Instrument} {Tonnes}结转为{Year}年度配额",
	}[d.Kind]
	if says == "" {
		return "决定{Applicant}的申请{Application}，但未载明申请事项：账本将予拒绝"
	}
	return "{Approved?批准|不予批准}{Applicant}的申请{Application}：" + says + `；{Approved?批准后不可撤回|所涉配额退回}[；审核意见{"Remark"}]`
}

// details are lists that no sentence holds.
func (w Wording) details(op *tx.Operation) []string {
	switch o := op.Operation.(type) {
	case *tx.Operation_BringForward:
		return w.opening(o.BringForward)
	case *tx.Operation_OpenAccount:
		return keyLines(o.OpenAccount.Keys)
	case *tx.Operation_RecoverKeys:
		return keyLines(o.RecoverKeys.Keys)
	case *tx.Operation_StateTotals:
		return w.totals(o.StateTotals)
	case *tx.Operation_Refound:
		return refounding(o.Refound)
	}
	return nil
}

func (w Wording) opening(o *tx.BringForward) (lines []string) {
	for _, i := range o.Instruments {
		lines = append(lines, fmt.Sprintf("%s: %s, last close %s", i.Instrument, w.tonnes(i.Tonnes), amount.Yuan(i.Close)))
	}
	lines = append(lines,
		"money: "+w.yuan(o.Money),
		fmt.Sprintf("traded since the market's start: %s for %s", amount.Tonnes(o.CumulativeTonnes), amount.Yuan(o.CumulativeAmount)))
	for i, sum := range o.PageSha256 {
		lines = append(lines, fmt.Sprintf("page %d: SHA-256 %x", i+1, sum))
	}
	return lines
}

// refounding says to those who sign it what they decide.
func refounding(o *tx.Refound) (lines []string) {
	for i := range o.Validators {
		lines = append(lines, Figures.fill("{Name} in {Site} {Voter?goes on|follows}", &o.Validators[i], "")[0])
	}
	const rest = "removed as validators: {Lost}\nany of them that survived can rejoin with a new data directory\n" +
		"what keeps the lost ones off: {Off}\nrefounding {Number}, decision {Document}, the log is now {LogOrigin}\n" +
		"the log's new key: {LogKey}"
	return append(lines, Figures.fill(rest, o, "")...)
}

func keyLines(keys []tx.ProvenKey) (lines []string) {
	for i := range keys {
		lines = append(lines, Figures.fill(`key {Key} with {Rights}[, of the person {"Person"}][, from {ValidFrom}][, until {ValidUntil}]`, &keys[i], "")...)
	}
	return lines
}

// totals of a statement: those of an exchange, or the bank's money.
func (w Wording) totals(s *tx.StateTotals) (lines []string) {
	if len(s.Tradable) > 0 || s.Trades != 0 {
		lines = append(lines, fmt.Sprintf("trades: %s, %s for %s", amount.Grouped(s.Trades), w.tonnes(s.Tonnes), w.yuan(s.Amount)))
	}
	for _, t := range s.Tradable {
		lines = append(lines, fmt.Sprintf("in trading holdings: %s of %s", w.tonnes(t.Tonnes), t.Instrument))
	}
	if len(s.Tradable) == 0 && !onlyTrades(s) {
		lines = append(lines, "money of all sub-ledgers: "+w.yuan(s.Money))
	}
	return lines
}

// onlyTrades reports whether a statement has the form of the CCER exchange's.
func onlyTrades(s *tx.StateTotals) bool {
	return s.GetTrades() != 0 && len(s.Tradable) == 0 && s.Money == 0
}

// drillInWords is what who signs the record of a drill sees.
func drillInWords(o *tx.RecordDrill) []string {
	what := "record a drill of an unknown kind: do not sign it"
	switch o.Kind {
	case tx.RestoreDrill:
		what = "record a drill: the ledger was made anew from a copy"
	case tx.SiteDrill:
		what = fmt.Sprintf("record a drill: the site %s was stopped, and the register went on", o.Site)
	case tx.RefoundDrill:
		what = "record a drill: the register went on from a copy after the loss of a majority"
	}
	return []string{
		fmt.Sprintf("%s (document %s)", what, o.Document),
		fmt.Sprintf("from %s to %s", o.Began, o.Ended),
		fmt.Sprintf("away for %s (RTO); %d records lost (RPO)", millis(o.RTOMillis), o.RPORecords),
		fmt.Sprintf("compared with the log's checkpoint of size %d", o.Checkpoint),
	}
}

// millis reads as 2.8s.
func millis(n uint64) string { return (time.Duration(min(n, 1<<40)) * time.Millisecond).String() }
