package form

import (
	"reflect"
	"regexp"
	"slices"
	"strings"

	"carbonledger/cli/certificate"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/longtext"
	"carbonledger/cli/internal/term"
	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// What the messages and rules do not say about their fields. An entry is FIELD, or MESSAGE.FIELD. A field that its
// row declares in rule.Rule.Fields takes its label, and whether it is optional or an account, from there instead.
var (
	// accountFields hold an account's ID, unless they are among freeNames.
	accountFields = strings.Fields("Party To From Entity Applicant Beneficiary Seller Buyer Pledgee Region Owner Body City")
	// relabelled take their label from labels, although their row declares one.
	relabelled = strings.Fields("Entity Origin Instrument Document Session Side Withdrawal CorrectPayment.Original")
	freeNames  = strings.Fields("RetireCCER.Beneficiary EvaluateBody.Body BanBody.Body")
	// newNames look like a choice, but name something new.
	newNames = strings.Fields(`CreateInstrument.Instrument ApplyBidding.Session AnnounceAuction.Session Pledge.Registration
		RegisterReduction.Batch RegisterReduction.Project PublishProject.Facility CorrectProject.Facility RecordEnforcement.Order`)
	// rareFields stand under "More options".
	rareFields = strings.Fields("MoreSectors")
	// requiredLists need at least one item.
	requiredLists = strings.Fields("Keys Entries Picks")
	// requiredColumns must be filled in, like the first column, in a row that is not empty.
	requiredColumns = strings.Fields("Tonnes Price")
	// tradingDays are the operations whose Day is a trading day.
	tradingDays = strings.Fields(`OpenDay CloseDay StateTotals Reconcile PlaceOrder TakeOrders OfferBlock AcceptBlock
		ScheduleBidding AnnounceAuction`)
	// typedHashes are entered as digits, not as the file that they are of.
	typedHashes = strings.Fields("IssueTable.TableSha256 IncarnationSha256 TlsKeySha256")
	// longTexts may exceed the length of a line.
	longTexts = strings.Fields("SetParameter.Value PublishNotice.Paragraphs")
	// optionalFields may stay empty in operations whose rule declares no command. So may checkboxes and most lists.
	optionalFields = strings.Fields(`Remark Explanation Writer Reason
		OpenAccount.Region OpenAccount.USCC OpenAccount.Sector
		ChangeAccount.Name ChangeAccount.Region ChangeAccount.USCC ChangeAccount.Sector ChangeAccount.Contact ChangeAccount.Document
		IssueAllowances.Beneficiary SuspendTrading.Instrument OfferBlock.To OfferBlock.Answers
		StateTotals.Trades StateTotals.Tonnes StateTotals.Amount StateTotals.Money
		TransferByLaw.Corrects TransferByLaw.Freeze
		RecordDrill.Site SetEnrolment.City RaiseFinding.Facility RaiseFinding.Month AnswerFinding.Text
		FixBalance.Point EvaluateBody.Name BanBody.Name RecordEnforcement.Fine RecordEnforcement.Order
		PublishProject.Grid AttestFile.Report AttestFile.OwnerDays`)
)

// optionalPart is a part of a declared command that may be left out.
var optionalPart = regexp.MustCompile(`\[(?:--[\w-]+ )?\{(\w+)`)

// newSlot describes the ith field of a message within an operation.
func newSlot(r *state.Rule, m reflect.Value, i int) slot {
	s := slot{message: m.Type().Name(), field: m.Type().Field(i).Name, value: m.Field(i)}
	s.prose = s.field == "Text" && longtext.Continues(m)
	if f, declared := r.Field(s.message, s.field); declared {
		s.label, s.optional, s.account = term.FromLedger(f.Chinese, f.English), f.Optional, f.Account
		s.hint = hints[s.message+"."+s.field]
		if s.is(relabelled) {
			s.label = label(s.message, s.field)
		}
	} else {
		s.label, s.optional, s.account = label(s.message, s.field), s.is(optionalFields), s.is(accountFields) && !s.is(freeNames)
		s.hint, _ = lookup(hints, s.message, s.field)
	}
	return s
}

func optional(r *state.Rule, s *slot) bool {
	if r.Command.Use == "" {
		return s.optional || s.value.Kind() == reflect.Slice && s.value.Type() != reflect.TypeFor[[]byte]()
	}
	return !strings.Contains(r.Command.Use, "{"+s.field) ||
		slices.ContainsFunc(optionalPart.FindAllStringSubmatch(r.Command.Use, -1),
			func(m []string) bool { return m[1] == s.field })
}

// labels replace the certificate's label where that reads badly above an input.
var labels = map[string]page.Text{
	"Party":                    text("账户", "Account"),
	"Entity":                   text("重点排放单位", "Company"),
	"Origin":                   text("被合并单位", "Merged company"),
	"Beneficiary":              text("履约单位", "For the company"),
	"RetireCCER.Beneficiary":   text("受益人", "Beneficiary"),
	"Suspended":                decision,
	"SetEnrolment.Ended":       decision,
	"Upheld":                   decision,
	"Negative":                 decision,
	"Returned":                 decision,
	"Revoked":                  decision,
	"Withdrawal":               text("原记录类别", "Kind of the original"),
	"MergeAccounts.From":       text("被合并单位", "Company that is closed"),
	"MergeAccounts.To":         text("存续单位", "Company that continues"),
	"Instrument":               text("品种", "Vintage"),
	"CorrectPayment.Original":  text("原业务流水号", "Reference of the original"),
	"Side":                     text("买卖方向", "Side"),
	"period.First":             text("首日", "First day"),
	"period.Last":              text("末日", "Last day"),
	"Tonnes":                   text("数量", "Quantity"),
	"Price":                    text("单价（每吨）", "Price per tonne"),
	"Day":                      text("日期", "Date"),
	"Reference":                text("申报编号", "Order reference"),
	"Region":                   text("省级主管部门", "Province"),
	"Operation":                text("业务", "Kind of action"),
	"Years":                    text("监测数据", "Monitored values"),
	"Facts":                    text("项目事实", "Project facts"),
	"Files":                    text("附件", "Attachments"),
	"Corrections":              text("更正", "Corrections"),
	"Entries":                  text("分配对象", "Companies"),
	"Keys":                     text("密钥", "Keys"),
	"AddKey.Key":               text("新密钥", "New key"),
	"CreateInstrument.Vintage": text("配额年度", "Year of the allowances"),
	"SubmitVerification.File":  text("核查报告", "Verification report"),
	"ReportSha256":             text("报告", "Report"),
	"DesignSha256":             text("项目设计文件", "Design document"),
	"OpinionSha256":            text("审定或核查报告", "Validation or verification report"),
	"CommitmentSha256":         text("承诺书", "Letter of commitment"),
	"CommentSha256":            text("意见文件", "Comment"),
	"AnswerSha256":             text("答复文件", "Answer"),

	"IssueAllowances.TableSha256":  text("配额分配数据表", "Allocation table"),
	"WithdrawAllOrders.Instrument": text("仅限品种", "Only this vintage or batch"),
}

var decision = text("决定", "Decision")

var leaveEmpty = text("留空则自动生成。", "Leave it empty to have one generated.")

var (
	onlyWithoutAccount = text("仅未开户的机构须填写。", "Only for a body without an account.")
	balanceUnit        = text("吨二氧化碳当量/吨产品，最多四位小数。", "Tonnes of CO₂ equivalent per tonne of product, with at most four decimals.")
)

var hints = map[string]page.Text{
	"CorrectPayment.Original": text("见最后一位签署人回执的“技术信息”，不是登记号。",
		`It is under "Technical details" on the last signer's receipt. It is not the registration number.`),
	"Surrender.Application": leaveEmpty, "SurrenderOnBehalf.Application": leaveEmpty, "Offset.Application": leaveEmpty,
	"CancelVoluntarily.Application": leaveEmpty, "ApplyCarryOver.Application": leaveEmpty,
	"TakeBest.Reference":   leaveEmpty,
	"PlaceOrder.Reference": leaveEmpty, "TakeOrders.Reference": leaveEmpty, "OfferBlock.Reference": leaveEmpty,
	"AcceptBlock.Reference": leaveEmpty, "Bid.Reference": leaveEmpty,

	"period.Last":          text("只有一天的不填。", "Leave it empty for a single day."),
	"TableEntry.Share":     text("按全额预分配的不填。", "Leave it empty for the full share."),
	"SetGroup.Group":       text("不选也不填写，则退出所在集团。", "With no group, the account leaves its present one."),
	"CorrectWriter.Writer": text("单位自行编制的不选。", "Choose none if the company wrote the report itself."),
	"EvaluateBody.Name":    onlyWithoutAccount, "BanBody.Name": onlyWithoutAccount, "RecordEnforcement.Name": onlyWithoutAccount,
	"OpenAccount.Id":      text("须与制作公钥证明时所用的标识一致，开户后不能更改。", "The ID for which the keys were proved. It can never change."),
	"Pledge.Registration": text("见动产融资统一登记公示系统的登记证明。", "It is on the certificate from the register of movables."),
	"FixBalance.Point":    balanceUnit, "CorrectBalance.Point": balanceUnit,
	"SetCalendar.Closed": text("将取代该年度现有的日历，请填写全部假期。区间内的周末自动略去。",
		"This replaces the year's calendar, so enter all holidays. Weekends within a period are left out."),
	"Paragraphs":                text("每行一段，纯文本。", "Plain text, with one paragraph on each line."),
	"Report":                    text("留空表示项目设计文件。", "Leave it empty for the project's design."),
	"SuspendTrading.Instrument": text("留空表示全部品种。", "Leave it empty for all vintages."),
	"OfferBlock.To":             text("留空则向全市场公开。", "Leave it empty for an offer to the whole market."),
	"SetEnrolment.Entity": text("列入名录后，该单位的月度数据将以明文永久保存在所有验证节点上，节点运营方可以读取。",
		"An enrolled company's monthly values are stored permanently and unencrypted on every validator, whose operators can read them."),
}

func lookup[T any](texts map[string]T, message, field string) (T, bool) {
	if t, ok := texts[message+"."+field]; ok {
		return t, true
	}
	t, ok := texts[field]
	return t, ok
}

func label(message, field string) page.Text {
	if field == "Day" && slices.Contains(tradingDays, message) {
		return text("交易日", "Trading day")
	}
	if t, ok := lookup(labels, message, field); ok {
		return t
	}
	return term.FromLedger(certificate.FieldLabel(message, field))
}

// Describe returns the label of the ith field of a message within an operation, and whether it holds an account's ID.
func Describe(r *state.Rule, message reflect.Value, i int) (_ page.Text, account bool) {
	s := newSlot(r, message, i)
	return s.label, namesAccount(&s)
}

// Accounts returns the IDs of the accounts that operations name, each once.
func Accounts(operations []tx.Operation) (ids []string) {
	seen := map[string]bool{"": true}
	var walk func(r *state.Rule, v reflect.Value)
	walk = func(r *state.Rule, v reflect.Value) {
		switch {
		case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Struct:
			for i := range v.Len() {
				walk(r, v.Index(i))
			}
		case v.Kind() == reflect.Struct:
			for i := range v.NumField() {
				s := newSlot(r, v, i)
				if id := s.value.String(); namesAccount(&s) && !seen[id] {
					seen[id], ids = true, append(ids, id)
				}
				walk(r, s.value)
			}
		}
	}
	for i := range operations {
		walk(rule.For(&operations[i]), Message(&operations[i]))
	}
	return ids
}

// Message returns the struct that an operation holds. That of an unknown operation has no fields.
func Message(op *tx.Operation) reflect.Value {
	if op.Operation == nil {
		return reflect.ValueOf(&struct{}{}).Elem()
	}
	return reflect.ValueOf(op.Operation).Elem().Field(0).Elem()
}

// Wrap returns the operation that holds a message, such as a *tx.Surrender.
func Wrap(message any) tx.Operation {
	value := reflect.ValueOf(message).Elem()
	op, fields := tx.NewOperation(value.Type().Name())
	fields.Set(value)
	longtext.Divide(fields)
	return op
}
