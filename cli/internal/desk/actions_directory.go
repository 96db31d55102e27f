package desk

import (
	"regexp"
	"slices"

	"carbonledger/cli/internal/desk/page"
)

// actionSubject is a heading of "All actions", and a pattern for the names of its operations.
type actionSubject struct {
	title page.Text
	names *regexp.Regexp
}

// actionSubjects are in the order of the page. An operation belongs to the first that matches.
var actionSubjects = []actionSubject{
	{text("排放报告与核查", "Emissions and verification"), regexp.MustCompile(
		`^File|Edition|Enrolment|Facility|Finding|Verification|Objection|Emissions|Writer|(Commission|Evaluate|Ban)Body`)},
	{text("配额分配与清缴", "Allocation and surrender"), regexp.MustCompile(
		`Allowances|Allocation|Table|Balance|Obligation|Surrender|Offset|Application|CarryOver|Receivable|Deduction|Enforcement|Year|Voluntar`)},
	{text("交易", "Trading"), regexp.MustCompile(`Orders?$|Block|TakeBest|RecordTrade|Trading|Day$|Hours|Instrument|MoveHolding`)},
	{text("单向竞价与拍卖", "Bidding and auctions"), regexp.MustCompile(`Bid|Auction`)},
	{text("自愿减排（CCER）", "Voluntary reductions (CCER)"), regexp.MustCompile(
		`CCER|Project|Report|File$|Comment|Methodology|Grid|Body|Reduction|Compensation`)},
	{text("资金与结算", "Money and settlement"), regexp.MustCompile(`Deposit|^Withdraw$|Payment|Totals|Reconcile`)},
	{text("划转、质押与冻结", "Transfers, pledges and freezes"), regexp.MustCompile(`Transfer|Pledge|[Ff]reeze`)},
	{text("参数与网络运行", "Parameters and the network"), regexp.MustCompile(
		`Parameter|Calendar|Clock|Validator|Protocol|LogKey|StateRoot|Drill|Refound|BringForward|Opening`)},
	{text("账户、人员与签署", "Accounts, people and signatures"), regexp.MustCompile(`Account|Group|Key|Recovery|Policy|Approve|Prepared`)},
	{text("其他", "Other actions"), regexp.MustCompile(``)},
}

func showActions(v *visit) *page.Page {
	links := make([][]page.Link, len(actionSubjects))
	for _, r := range v.ownRules() {
		i := slices.IndexFunc(actionSubjects, func(s actionSubject) bool { return s.names.MatchString(r.Operation) })
		links[i] = append(links[i], v.actionLink(r.Operation))
	}
	other := &links[len(links)-1]
	*other = append(*other, page.Link{Text: v.T("查看参数", "See the parameters"), Href: v.link("parameters")})
	if v.desk.config.Documents != nil {
		*other = append(*other, v.uploadLaterLink())
	}
	p := &page.Page{
		Title: v.T("全部业务", "All actions"),
		Lead: v.T("每项业务经您核对并签名后才会登记。须多人签名的业务，账本在最后一人签名时才检查其内容。",
			"Nothing is booked until you have checked and signed it. If several people sign, the ledger checks the content only at the last."),
	}
	for i, s := range actionSubjects {
		if len(links[i]) > 0 {
			p.Add(&page.Directory{Title: s.title.In(v.Language), Links: links[i]})
		}
	}
	return p
}
