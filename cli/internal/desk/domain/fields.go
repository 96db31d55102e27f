// Package domain has the ledger queries, roles, fields and page parts that several areas of the desk use. It has no
// operations, and only the screen for spreadsheets.
package domain

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// The headings of "All actions".
var (
	UnderEmissions  = text("排放报告与核查", "Emissions and verification")
	UnderCompliance = text("配额分配与清缴", "Allocation and surrender")
	UnderTrading    = text("交易", "Trading")
	UnderBidding    = text("单向竞价与拍卖", "Bidding and auctions")
	UnderCCER       = text("自愿减排（CCER）", "Voluntary reductions (CCER)")
	UnderMoney      = text("资金与结算", "Money and settlement")
	UnderTransfers  = text("划转、质押与冻结", "Transfers, pledges and freezes")
	UnderNetwork    = text("参数与网络运行", "Parameters and the network")
	UnderAccounts   = text("账户、人员与签署", "Accounts, people and signatures")
	UnderOther      = text("其他", "Other actions")
)

// Texts that the fields of several operations have.
var (
	TradingDayLabel    = text("交易日", "Trading day")
	DecisionLabel      = text("决定", "Decision")
	UnlistedBody       = text("或填写未开户机构的统一社会信用代码", "Or the credit code of a body without an account")
	OnlyWithoutAccount = text("仅未开户的机构须填写。", "Only for a body without an account.")
)

// The usual values of Field.Accounts.
var (
	AnyCompany = AccountsOf(Companies...)
	AnyTrader  = AccountsOf(Traders...)
	AnyHolder  = AccountsOf(Holders...)
	AnyBody    = AccountsOf(tx.VerificationBody)
)

// Register adds the headings and the common fields to a catalog.
func Register(c *core.Catalog) {
	c.Names = NamesOf
	c.AddScreens([]*core.Screen{SheetScreen("tables/{operation}", "")})
	c.Headings = []page.Text{UnderEmissions, UnderCompliance, UnderTrading, UnderBidding, UnderCCER, UnderMoney,
		UnderTransfers, UnderNetwork, UnderAccounts, UnderOther}
	c.Fields = core.Fields{
		"Adjusted":         {Is: form.Checkbox | form.UnsetAtZero},
		"Applicant":        {Is: form.Account | form.Narrowing, Accounts: AnyTrader},
		"Application":      {Is: form.Reference},
		"Beneficiary":      {Label: text("履约单位", "For the company"), Is: form.Account, Accounts: AnyCompany},
		"Body":             {Is: form.Account | form.NamesAccount, Accounts: AnyBody},
		"Buyer":            {Is: form.Account, Accounts: AnyHolder},
		"CommitmentSha256": {Label: text("承诺书", "Letter of commitment")},
		"Day":              {Label: text("日期", "Date"), Is: form.Subject},
		"Document":         {Label: text("文号", "Document number"), Is: form.SameLabel},
		"Entity": {Label: text("重点排放单位", "Company"),
			Is: form.Account | form.Narrowing | form.SameLabel | form.Subject, Accounts: AnyCompany},
		"Facts":             {Label: text("项目事实", "Project facts")},
		"Files":             {Label: text("附件", "Attachments")},
		"From":              {Is: form.Account, Accounts: AnyHolder},
		"Holder":            {Accounts: AnyHolder},
		"IncarnationSha256": {Is: form.TypedHash},
		"Instrument": {Label: text("品种", "Vintage"), Is: form.FixedList | form.WholeList | form.SameLabel,
			Choices: vintageChoices},
		"Keys":        {Label: text("人员与密钥", "People and keys"), Is: form.NonEmpty},
		"Month":       {Is: form.FixedList},
		"MoreSectors": {Is: form.Rare},
		"Order":       {Is: form.Subject},
		"Origin":      {Label: text("被合并单位", "Merged company"), Is: form.Narrowing | form.SameLabel},
		"Owner":       {Is: form.Account | form.Narrowing, Accounts: AnyHolder},
		"Page":        {Label: text("分页", "Page")},
		"Partial":     {Is: form.Checkbox},
		"Party":       {Label: text("账户", "Account"), Is: form.Account | form.Narrowing, Accounts: AnyHolder},
		"Person":      {Empty: text("未具名", "Not named")},
		"Pledgee":     {Is: form.Account},
		"Point": {Hint: text("吨二氧化碳当量/吨产品，最多四位小数。",
			"Tonnes of CO₂ equivalent per tonne of product, with at most four decimals.")},
		"Price":     {Label: text("单价（每吨）", "Price per tonne"), Is: form.RequiredColumn},
		"Project":   {Is: form.Narrowing | form.Subject},
		"Reason":    {Is: form.MayBeEmpty},
		"Reference": {Label: text("申报编号", "Order reference"), Is: form.Reference},
		"Region": {Label: text("省级主管部门", "Province"), Is: form.Account,
			Accounts: AccountsOf(tx.RegionDepartment)},
		"Remark": {Is: form.MayBeEmpty},
		"Report": {Label: text("报告期次", "Report"), Is: form.Narrowing | form.Subject,
			Empty: text("项目设计文件", "The project's design")},
		"ReportSha256": {Label: text("报告", "Report")},
		"Seller":       {Is: form.Account, Accounts: AnyHolder},
		"Session":      {Label: text("竞价场次", "Session"), Is: form.SameLabel},
		"Side":         {Label: text("买卖方向", "Side"), Is: form.SameLabel},
		"Signature":    {Label: text("签名", "Signature")},
		"TlsKeySha256": {Is: form.TypedHash},
		"To":           {Is: form.Account, Accounts: AnyHolder},
		"Tonnes":       {Label: text("数量", "Quantity"), Is: form.RequiredColumn},
		"ValidUntil":   {Empty: text("长期有效", "No end")},
		"Value":        {Label: text("数值", "Value")},
		"Writer": {Is: form.FixedList | form.MayBeEmpty | form.NamesAccount,
			Empty: text("本单位自行编制", "The company itself"), Other: UnlistedBody},
		"Year":  {Is: form.FixedList | form.Narrowing | form.Subject, Choices: YearChoices(FirstYear)},
		"Years": {Label: text("监测数据", "Monitored values")},
	}
}

// ConcernsSender is the Action.Concerns of an operation that is about its sender, even if it names other parties.
func ConcernsSender(*core.Lookup, *tx.Operation) []string { return nil }

// VerbIf returns an Action.VerbOf that uses another verb if the operation meets a condition.
func VerbIf(verb page.Text, applies func(*tx.Operation) bool) func(page.Language, *tx.Operation) string {
	return func(l page.Language, op *tx.Operation) string {
		if applies(op) {
			return verb.In(l)
		}
		return ""
	}
}

func text(zh, en string) page.Text { return page.Text{ZH: zh, EN: en} }
