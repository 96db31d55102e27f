package network

import (
	"carbonledger/cli/internal/bulk"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/node/api"
	"carbonledger/tx"
)

func actions() []*core.Action {
	document := core.Field{Label: text("依据文号", "Document number")}
	dataYear := core.Field{Label: text("数据年度", "Data year")}
	inForceFrom := text("生效日期", "In force from")
	afterPages := text("全部分页登记后才会生效。", "It takes effect when all its pages are booked.")
	return []*core.Action{
		{Op: new(tx.SetEdition), Heading: domain.UnderEmissions, Verb: text("发布核算规则版本", "announce the edition"),
			Show: showEdition, Read: readEdition, Next: afterPages, NextScreens: []string{"review"},
			Fields: core.Fields{"Year": dataYear, "Document": document}},
		{Op: new(tx.AddEditionPage), Heading: domain.UnderEmissions,
			Verb: text("提交核算规则分页", "add a page of the edition"),
			Show: showEdition, Read: readEdition, Fields: core.Fields{"Year": dataYear}},
		{Op: new(tx.PublishMethodology), Heading: domain.UnderCCER, Verb: text("发布方法学", "publish the methodology"),
			Show: showMethodology, Read: readMethodology,
			Fields: core.Fields{
				"Until":      {Label: text("有效期至", "Last day in force"), Empty: text("长期有效", "No end")},
				"TextSha256": {Label: text("正式文本", "Official text")},
				"LeastYears": {Is: form.UnsetAtZero},
				"MostYears":  {Is: form.UnsetAtZero},
			}},
		{Op: new(tx.SetMethodologyLimits), Heading: domain.UnderCCER,
			Verb: text("设定方法学限值", "set the methodology's limits"),
			Show: showLimits, Read: readLimits, Fields: core.Fields{"Document": document}},
		{Op: new(tx.BringForward), Heading: domain.UnderNetwork, Verb: text("登记期初余额", "book the opening position"),
			Show: showOpening, Read: readOpeningTotals, Next: afterPages, NextScreens: []string{"review"}},
		{Op: new(tx.BringForwardPage), Heading: domain.UnderNetwork,
			Verb: text("登记期初余额分页", "book a page of the opening position"),
			Show: showOpening, Read: readOpeningPages,
			Fields: core.Fields{
				"Holdings":          {Label: text("持仓", "Holdings")},
				"Trading":           {Label: text("其中交易持仓", "In the trading holding")},
				"Receivable":        {Label: text("应退回量", "To hand back")},
				"Sales":             {Label: text("年度买卖", "Yearly trading")},
				"Sold":              {Label: text("卖出量", "Sold")},
				"Bought":            {Label: text("买入量", "Bought")},
				"Pledges":           {Label: text("质押", "Pledges")},
				"Pledgor":           {Label: text("出质人", "Pledgor"), Is: form.NamesAccount},
				"Released":          {Label: text("已解除", "Released")},
				"Freezes":           {Label: text("冻结", "Freezes")},
				"Court":             {Label: text("法院", "Court"), Is: form.NamesAccount},
				"Lifts":             {Label: text("解冻记录", "Lifted")},
				"Carried":           {Label: text("已结转", "Carried over")},
				"CcerBatches":       {Label: text("CCER批次", "CCER batches")},
				"Cancelled":         {Label: text("已注销", "Cancelled")},
				"CcerHoldings":      {Label: text("CCER持仓", "CCER holdings")},
				"Verifications":     {Label: text("核查结果", "Verified emissions")},
				"Verifier":          {Label: text("核查机构", "Verification body"), Is: form.NamesAccount},
				"Allocations":       {Label: text("配额分配", "Allocations")},
				"Pre":               {Label: text("已预分配", "Pre-allocated")},
				"PreTonnes":         {Label: text("预分配量", "Pre-allocation")},
				"Final":             {Label: text("已核定", "Final")},
				"FinalTonnes":       {Label: text("核定量", "Final allocation")},
				"AtRegion":          {Label: text("省级代持量", "Held by the province")},
				"SetOff":            {Label: text("已抵扣", "Set off")},
				"Adjusted":          {Label: text("调整量", "Adjustments")},
				"Obligations":       {Label: text("清缴义务", "Obligations")},
				"Due":               {Label: text("应清缴量", "Due")},
				"Surrendered":       {Label: text("已清缴", "Surrendered")},
				"Offset":            {Label: text("已抵销", "Offset")},
				"State":             {Label: text("状态", "Status")},
				"Submitted":         {Label: text("待审核", "Applied for")},
				"Completed":         {Label: text("完成日期", "Completed on")},
				"Forced":            {Label: text("强制履约量", "Forced")},
				"Deducted":          {Label: text("核减量", "Deducted")},
				"HandedIn":          {Label: text("最近清缴日", "Last handed in")},
				"OffsetSubmitted":   {Label: text("待审核抵销量", "Offset applied for")},
				"Allocated":         {Label: text("已分配", "Allocated")},
				"SurrenderedBefore": {Label: text("原系统清缴量", "Surrendered earlier")},
				"OffsetBefore":      {Label: text("原系统抵销量", "Offset earlier")},
				"ObligationYears":   {Label: text("履约年度", "Obligation years")},
				"Closed":            {Label: text("截止日", "Deadline")},
				"OwnVintage":        {Label: text("其中当年配额", "Of the year's vintage")},
				"Deductions":        {Label: text("核减量", "Deducted")},
				"CarriedOver":       {Label: text("已结转", "Carried over")},
				"YearEnds":          {Label: text("年末持仓", "Holdings at year end")},
				"Volumes":           {Label: text("成交量", "Volumes")},
				"Quarter":           {Label: text("季度", "Quarter")},
				"ListedTonnes":      {Label: text("挂牌成交量", "Listed tonnes")},
				"ListedAmount":      {Label: text("挂牌成交额", "Listed turnover")},
				"BlockTonnes":       {Label: text("大宗成交量", "Block trade tonnes")},
				"BlockAmount":       {Label: text("大宗成交额", "Block trade turnover")},
				"BiddingTonnes":     {Label: text("竞价成交量", "Bidding tonnes")},
				"BiddingAmount":     {Label: text("竞价成交额", "Bidding turnover")},
				"MarketYears":       {Label: text("年度市场统计", "Market years")},
				"TradingDays":       {Label: text("交易日数", "Trading days")},
				"PartiesTrading":    {Label: text("交易主体数", "Traders")},
				"Buyers":            {Label: text("买方数", "Buyers")},
				"Sellers":           {Label: text("卖方数", "Sellers")},
				"Orders":            {Label: text("申报笔数", "Orders")},
				"OrderedTonnes":     {Label: text("申报量", "Tonnes ordered")},
			}},
		{Op: new(tx.SetParameter), Heading: domain.UnderNetwork, Verb: text("设置参数", "set the parameter"),
			Shortcut: tx.Ministry, Result: reportParameter, NamesOperations: true,
			Fields: core.Fields{
				"Name":  {Label: text("参数", "Parameter")},
				"From":  {Label: inForceFrom},
				"Value": {Label: text("新值", "New value"), Is: form.Long, Empty: text("无", "None")},
			}},
		{Op: new(tx.SetClock), Heading: domain.UnderNetwork, Verb: text("设置时钟", "set the clock"), Shortcut: tx.Timekeeper},
		{Op: new(tx.SetValidator), Heading: domain.UnderNetwork, Verb: text("准入验证节点", "admit the validator"),
			Show: showAdmission, Read: readAdmission,
			Fields: core.Fields{"Voter": {Label: text("给予投票权", "Give it a vote")}}},
		{Op: new(tx.RemoveValidator), Heading: domain.UnderNetwork, Verb: text("移除验证节点", "remove the validator"),
			Show: showRemoval, Fields: core.Fields{"Name": {Label: text("要移除的节点", "Validator to remove")}}},
		{Op: new(tx.SetProtocolVersion), Heading: domain.UnderNetwork,
			Verb: text("设置协议版本", "set the protocol version"), Show: showUpgrade, Read: readUpgrade,
			Fields: core.Fields{"From": {Label: inForceFrom,
				Empty: text("撤回原定的升级", "The planned change is withdrawn")}}},
		{Op: new(tx.TakeStateRoot), Heading: domain.UnderNetwork, Verb: text("请求状态根", "request a state root")},
		{Op: new(tx.RecordDrill), Heading: domain.UnderNetwork, Verb: text("登记恢复演练", "record the drill"),
			Fields: core.Fields{"Site": {Is: form.MayBeEmpty, Choices: siteChoices}}},
		{Op: new(tx.Refound), Heading: domain.UnderNetwork, Verb: text("强制恢复网络", "force the network's recovery"),
			Meaning: text("仅保留下列位置之前的历史，其后的记录将丢失。",
				"History is kept up to the point below. Later records are lost.")},
		{Op: new(tx.SetCalendar), Heading: domain.UnderNetwork, Verb: text("设置年度日历", "set the calendar"),
			Sheet: &core.Sheet{Kind: bulk.Calendar, Hint: text(
				"每个日期或区间一行：“日期”和“类型”（休或班）。将取代该年度现有的日历。",
				"One row for each day or period: date, and type (off or work). It replaces the year's calendar.")},
			Shortcut: tx.Ministry,
			Fields: core.Fields{
				"Closed": {Empty: text("无", "None"),
					Hint: text("将取代该年度现有的日历，请填写全部假期。区间内的周末自动略去。",
						"This replaces the year's calendar, so enter all holidays. Weekends within a period are left out.")},
				"Working": {Empty: text("无", "None")},
			}},
		{Op: new(tx.AbandonOpening), Heading: domain.UnderNetwork, Verb: text("撤销期初建账", "abandon the opening position")},
		{Op: new(tx.SetLogKey), Heading: domain.UnderNetwork, Verb: text("更换日志密钥", "replace the log key"),
			Show: showLogKey, Read: readLogKey, Fields: core.Fields{"Document": document}},
		{Op: new(tx.PublishNotice), Heading: domain.UnderOther, OfferedOn: "notices", Verb: text("发布公告", "publish the notice"),
			NextScreens: []string{"notices"},
			Fields: core.Fields{
				"Paragraphs": {Is: form.Long, Hint: text("每行一段，纯文本。", "Plain text, with one paragraph on each line.")},
				"Replaces":   {Choices: replaceableNotices},
			}},
	}
}

func siteChoices(v *core.Visit) []page.Option {
	out, err := v.Client.ListValidators(v.Ctx, &api.ListValidatorsRequest{})
	v.Fail(err)
	return domain.DistinctOptions(out.GetValidators(), func(n tx.Validator) string { return n.Site })
}

// signingNotes warns signers of the consequences of a change to the network or its rules.
func signingNotes(v *core.Visit, d *draft.Draft) (blocks []page.Block) {
	for _, op := range signing.Effective(d) {
		var lines []string
		v.Attempt(func() {
			switch o := op.Operation.(type) {
			case *tx.Operation_SetParameter:
				lines = laterValues(v, o.SetParameter)
			case *tx.Operation_SetEdition:
				lines = editionNotes(v, o.SetEdition)
			case *tx.Operation_SetValidator, *tx.Operation_RemoveValidator:
				lines = membershipRisks(v, &op)
			}
		})
		if len(lines) > 0 {
			blocks = append(blocks, &page.Message{Tone: page.Waiting, Lines: lines})
		}
	}
	return blocks
}
