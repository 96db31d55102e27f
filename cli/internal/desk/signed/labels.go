package signed

import (
	"strings"

	"carbonledger/cli/internal/desk/page"
)

// The keys of these tables are FIELD, or MESSAGE.FIELD.

var (
	// technicalFields are texts that only programs compare.
	technicalFields = strings.Fields("ChainId")
	// references are technical if the desk made them up.
	references = strings.Fields("Reference Application")
	// moreAccounts may hold an account's ID, although no form asks for one there.
	moreAccounts = strings.Fields("Writer Body Pledgor Court Verifier")
	// unsetAtZero are the numbers and booleans whose zero means that they do not apply, or stay as they are.
	unsetAtZero = strings.Fields(`Answers FileEvidence.Finding RaiseFinding.Month MonitoredYear.Tonnes ReviewFile.Tonnes OwnerDays
		Adjusted AllTraders CloseFloor CorrectProject.Report CreateInstrument.Price AmendInstrument.Price LeastYears MostYears
		AmendAuction.Tonnes AmendAuction.Reserve AmendAuction.From AmendAuction.Until
		AmendBidding.Tonnes AmendBidding.LowFloor AmendBidding.From AmendBidding.Until
		StateTotals.Trades StateTotals.Tonnes StateTotals.Amount StateTotals.Money`)
)

// zeroMeanings say what an empty field stands for.
var zeroMeanings = map[string]page.Text{
	"SuspendTrading.Instrument": text("全部品种", "All vintages"),
	"SetKeyLimit.Tonnes":        text("不限", "No limit"),
	"SetKeyLimit.Amount":        text("不限", "No limit"),
	"DayTonnes":                 text("不限", "No limit"),
	"DayAmount":                 text("不限", "No limit"),
	"ValidUntil":                text("长期有效", "No end"),
	"PublishMethodology.Until":  text("长期有效", "No end"),
	"Person":                    text("未具名", "Not named"),
	"Group":                     text("不属于任何集团", "No group"),
	"Writer":                    text("本单位自行编制", "The company itself"),
	"City":                      text("无，由省级主管部门初审", "None: the province reviews first"),
	"Report":                    text("项目设计文件", "The project's design"),
	"WithdrawBody.Field":        text("全部领域", "All fields"),
	"RetireCCER.Beneficiary":    text("本单位", "The holder"),
	"ValueCorrection.Month":     text("全年", "Whole year"),
	"ValueCorrection.Value":     text("删除此数值", "Remove the value"),
	"ToProvince":                text("按规定确定，见“发放至”", `As the rules require: see "Issued to"`),
	"Share":                     text("全额", "In full"),
	"SetProtocolVersion.From":   text("撤回原定的升级", "The planned change is withdrawn"),
	"SetParameter.Value":        text("无", "None"),
	"SetCalendar.Closed":        text("无", "None"),
	"SetCalendar.Working":       text("无", "None"),
}

// labels replace those of the forms, which tell what to type, and name the fields that no form has.
var labels = map[string]page.Text{
	"Operation":             text("业务", "Action"),
	"SetParameter.Name":     text("参数", "Parameter"),
	"Reading.Field":         text("参数", "Parameter"),
	"ValueCorrection.Field": text("参数", "Parameter"),
	"Value":                 text("数值", "Value"),
	"Reading.Facts":         text("获取方式", "How it was found"),
	"Readings":              text("存证数据", "Filed values"),
	"FilePlan.Items":        text("参数方案", "Parameters of the plan"),
	"Keys":                  text("人员与密钥", "People and keys"),
	"RevokeKey.Key":         text("密钥持有人", "Key of"),
	"SetKeyLimit.Key":       text("密钥持有人", "Key of"),
	"SetKeyRights.Key":      text("密钥持有人", "Key of"),
	"Picks":                 text("所摘申报", "Orders taken"),
	"Pick.Order":            text("申报序号", "Order number"),
	"AcceptBlock.Order":     text("申报序号", "Order number"),
	"Accept":                text("认可的疑点", "Findings accepted"),
	"Report":                text("报告期次", "Report"),
	"Signature":             text("签名", "Signature"),
	"Cosignatures":          text("其他签名", "Further signatures"),
	"ChainId":               text("网络", "Network"),
	"Page":                  text("分页", "Page"),

	"ReviewFile.Document": text("审核记录编号", "Number of the review record"),
	"SoldMwh":             text("已售绿证电量", "Sold"),
	"FrozenMwh":           text("已冻结绿证电量", "Frozen"),
	"CancelledMwh":        text("冻结后已注销电量", "Cancelled of those frozen"),

	"Holdings":      text("持仓", "Holdings"),
	"Trading":       text("其中交易持仓", "In the trading holding"),
	"Receivable":    text("应退回量", "To hand back"),
	"Sales":         text("年度买卖", "Yearly trading"),
	"Sold":          text("卖出量", "Sold"),
	"Bought":        text("买入量", "Bought"),
	"Pledges":       text("质押", "Pledges"),
	"Pledgor":       text("出质人", "Pledgor"),
	"Released":      text("已解除", "Released"),
	"Freezes":       text("冻结", "Freezes"),
	"Court":         text("法院", "Court"),
	"Lifts":         text("解冻记录", "Lifted"),
	"Carried":       text("已结转", "Carried over"),
	"CarriedOver":   text("已结转", "Carried over"),
	"CcerBatches":   text("CCER批次", "CCER batches"),
	"CcerHoldings":  text("CCER持仓", "CCER holdings"),
	"Cancelled":     text("已注销", "Cancelled"),
	"Verifications": text("核查结果", "Verified emissions"),
	"Verifier":      text("核查机构", "Verification body"),
	"Allocations":   text("配额分配", "Allocations"),
	"Pre":           text("已预分配", "Pre-allocated"),
	"PreTonnes":     text("预分配量", "Pre-allocation"),
	"Final":         text("已核定", "Final"),
	"FinalTonnes":   text("核定量", "Final allocation"),
	"AtRegion":      text("省级代持量", "Held by the province"),
	"SetOff":        text("已抵扣", "Set off"),

	"Allocation.Adjusted": text("调整量", "Adjustments"),
	"Obligations":         text("清缴义务", "Obligations"),
	"Obligation.Due":      text("应清缴量", "Due"),
	"Surrendered":         text("已清缴", "Surrendered"),
	"Offset":              text("已抵销", "Offset"),
	"State":               text("状态", "Status"),
	"Submitted":           text("待审核", "Applied for"),
	"Completed":           text("完成日期", "Completed on"),
	"Forced":              text("强制履约量", "Forced"),
	"Deducted":            text("核减量", "Deducted"),
	"Deductions":          text("核减量", "Deducted"),
	"HandedIn":            text("最近清缴日", "Last handed in"),
	"OffsetSubmitted":     text("待审核抵销量", "Offset applied for"),
	"Allocated":           text("已分配", "Allocated"),
	"SurrenderedBefore":   text("原系统清缴量", "Surrendered earlier"),
	"OffsetBefore":        text("原系统抵销量", "Offset earlier"),
	"ObligationYears":     text("履约年度", "Obligation years"),
	"OpeningYear.Closed":  text("截止日", "Deadline"),
	"OwnVintage":          text("其中当年配额", "Of the year's vintage"),
	"YearEnds":            text("年末持仓", "Holdings at year end"),
	"Volumes":             text("成交量", "Volumes"),
	"Quarter":             text("季度", "Quarter"),
	"ListedTonnes":        text("挂牌成交量", "Listed tonnes"),
	"ListedAmount":        text("挂牌成交额", "Listed turnover"),
	"BlockTonnes":         text("大宗成交量", "Block trade tonnes"),
	"BlockAmount":         text("大宗成交额", "Block trade turnover"),
	"BiddingTonnes":       text("竞价成交量", "Bidding tonnes"),
	"BiddingAmount":       text("竞价成交额", "Bidding turnover"),
	"MarketYears":         text("年度市场统计", "Market years"),
	"TradingDays":         text("交易日数", "Trading days"),
	"PartiesTrading":      text("交易主体数", "Traders"),
	"Buyers":              text("买方数", "Buyers"),
	"Sellers":             text("卖方数", "Sellers"),
	"Orders":              text("申报笔数", "Orders"),
	"OrderedTonnes":       text("申报量", "Tonnes ordered"),
}
