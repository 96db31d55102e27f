package signed

import (
	"cmp"
	"strings"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/term"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Verb says what an operation does. Opposite decisions have different verbs. In English it starts in lower case.
func Verb(l page.Language, op *tx.Operation) string {
	if op.GetPrepare() == nil && !tx.KnownOperations(*op) {
		return l.T("本程序无法显示的业务或细节（由较新版本写入，请升级）",
			"an operation or detail that this program does not know (written by a later release: upgrade)")
	}
	answer := func(field string, value bool) string {
		return strings.ToLower(form.Answer(op.Name(), field, value).In(l))
	}
	switch o := form.Message(op).Addr().Interface().(type) {
	case *tx.DecideApplication:
		return l.T("%v%v申请", "%v the %v", answer("Approved", o.Approved), l.Term(o.Kind))
	case *tx.SuspendTrading:
		return answer("Suspended", o.Suspended)
	case *tx.SetEnrolment:
		return answer("Ended", o.Ended)
	case *tx.DecideObjection:
		return answer("Upheld", o.Upheld)
	case *tx.CloseEnforcement:
		return answer("Revoked", o.Revoked)
	case *tx.AttestFile:
		return answer("Negative", o.Negative)
	case *tx.ReviewFile:
		return answer("Returned", o.Returned)
	case *tx.PlaceOrder:
		return l.T("挂牌%v", "place an order to %v", l.Term(o.Side))
	case *tx.OfferBlock:
		return l.T("发出大宗%v报价", "make a block offer to %v", l.Term(o.Side))
	case *tx.TakeOrders:
		return l.Term(o.Side)
	case *tx.TakeBest:
		return l.Term(o.Side)
	}
	switch {
	case op.GetRestrictAccount() != nil && op.GetRestrictAccount().Restriction == tx.Unrestricted:
		return l.T("解除账户限制", "lift the restriction")
	case selects(op.GetWithdrawAllOrders()):
		return l.T("撤销所选申报", "withdraw the selected orders")
	case op.GetBanBody().GetTerm() == tx.BanLifted:
		return l.T("解除从业禁止", "lift the ban")
	case op.GetCutAllocation() != nil && op.GetCutAllocation().Percent == 0:
		return l.T("取消配额核减", "lift the cut")
	case op.GetIssueAllowances().GetTonnes() < 0:
		return l.T("收回配额", "take allowances back")
	}
	r := rule.For(op)
	name := term.FromLedger(r.Chinese, r.English)
	return cmp.Or(verbs[r.Operation], text("办理"+name.ZH, "book the "+name.EN)).In(l)
}

// selects reports whether a withdrawal is limited. One that is not ends all bids too.
func selects(o *tx.WithdrawAllOrders) bool { return o.GetInstrument() != "" || o.GetKey() != nil }

// Meaning explains what an operation does beyond its verb and its fields. Most need no explanation.
func Meaning(l page.Language, op *tx.Operation) string {
	if op.GetIssueAllowances().GetStage() == tx.FinalAllocation {
		return l.T("所列数量为全年核定量：已发放的计入其中，多发的予以收回。",
			"The quantity is the whole year's allocation. What was issued before counts towards it, and any excess is taken back.")
	}
	return meanings[op.Name()].In(l)
}
