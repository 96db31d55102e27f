package term

import (
	"carbonledger/internal/sector"
	"carbonledger/tx"
)

// The enumerations of accounts and their people.
var accounts = sector.AddNames(map[any]Text{
	tx.RightPrepare:  {ZH: "制单", EN: "prepare"},
	tx.RightApprove:  {ZH: "复核", EN: "approve"},
	tx.RightTrade:    {ZH: "交易", EN: "trade"},
	tx.RightTreasury: {ZH: "资金", EN: "treasury"},
	tx.RightView:     {ZH: "查看", EN: "view"},

	tx.Ed25519: {ZH: "Ed25519", EN: "Ed25519"},
	tx.SM2:     {ZH: "SM2", EN: "SM2"},

	tx.Unrestricted: {ZH: "无限制", EN: "unrestricted"},
	tx.NoTrading:    {ZH: "限制交易", EN: "no trading"},
	tx.NoUse:        {ZH: "限制使用", EN: "no use except to surrender"},

	tx.RegistryAvailable: {ZH: "登记持仓", EN: "registry holding"},
	tx.TradingAvailable:  {ZH: "交易持仓", EN: "trading holding"},

	tx.PreparedWaiting:    {ZH: "待复核", EN: "waiting for approval"},
	tx.PreparedCarriedOut: {ZH: "已执行", EN: "carried out"},
	tx.PreparedWithdrawn:  {ZH: "已撤回", EN: "withdrawn"},

	tx.Succession: {ZH: "承继", EN: "succession"},
	tx.Division:   {ZH: "合并分立", EN: "merger or division"},
	tx.Judicial:   {ZH: "司法扣划", EN: "judicial transfer"},
	tx.Release:    {ZH: "省级释放", EN: "release by the province"},
	tx.Correction: {ZH: "更正", EN: "correction"},
})

// The enumerations of allocation, surrender and emission reports.
var compliance = map[any]Text{
	tx.PreAllocation:   {ZH: "预分配", EN: "pre-allocation"},
	tx.FinalAllocation: {ZH: "核定", EN: "final allocation"},
	tx.Adjustment:      {ZH: "调整", EN: "adjustment"},

	tx.ObligationOpen:       {ZH: "未清缴", EN: "not yet surrendered"},
	tx.ObligationSubmitted:  {ZH: "已申请，待审核", EN: "submitted, not yet approved"},
	tx.ObligationPartly:     {ZH: "部分清缴", EN: "partly surrendered"},
	tx.ObligationIncomplete: {ZH: "未足额清缴", EN: "not fulfilled"},
	tx.ObligationComplete:   {ZH: "已足额清缴", EN: "fulfilled"},
	tx.ObligationLate:       {ZH: "逾期足额清缴", EN: "fulfilled late"},
	tx.ObligationForced:     {ZH: "经强制履约足额清缴", EN: "fulfilled by enforcement"},
	tx.ObligationNoDuty:     {ZH: "无清缴义务", EN: "nothing due"},

	tx.SurrenderApplication:    {ZH: "清缴", EN: "surrender"},
	tx.OnBehalfApplication:     {ZH: "代为清缴", EN: "surrender on behalf of another"},
	tx.CancellationApplication: {ZH: "自愿注销", EN: "voluntary cancellation"},
	tx.CarryOverApplication:    {ZH: "结转", EN: "carry-over"},
	tx.OffsetApplication:       {ZH: "CCER抵销", EN: "offset by CCER"},

	tx.ApplicationSubmitted: {ZH: "待审核", EN: "waiting"},
	tx.ApplicationApproved:  {ZH: "已批准", EN: "approved"},
	tx.ApplicationRefused:   {ZH: "已退回", EN: "refused"},
	tx.ApplicationWithdrawn: {ZH: "已撤回", EN: "withdrawn"},
	tx.ApplicationReversed:  {ZH: "已撤销", EN: "reversed"},

	tx.RiskNone:   {ZH: "无风险", EN: "no risk"},
	tx.RiskLow:    {ZH: "低风险", EN: "low risk"},
	tx.RiskMedium: {ZH: "中风险", EN: "medium risk"},
	tx.RiskHigh:   {ZH: "高风险", EN: "high risk"},

	tx.StandingLate:          {ZH: "已逾期", EN: "overdue"},
	tx.StandingShort:         {ZH: "配额不足", EN: "short"},
	tx.StandingNotApplied:    {ZH: "未申请", EN: "not applied"},
	tx.StandingPartlyApplied: {ZH: "部分申请", EN: "partly applied"},
	tx.StandingApplied:       {ZH: "待审核", EN: "applied"},
	tx.StandingCovered:       {ZH: "已足额", EN: "fulfilled"},

	tx.VerifyingBody:  {ZH: "核查机构", EN: "verification body"},
	tx.ConsultingBody: {ZH: "咨询机构", EN: "consultant"},
	tx.TestingBody:    {ZH: "检测机构", EN: "laboratory"},

	tx.GradeGood:       {ZH: "良好", EN: "good"},
	tx.GradeAdequate:   {ZH: "合格", EN: "adequate"},
	tx.GradeInadequate: {ZH: "不合格", EN: "inadequate"},

	tx.BanFiveYears: {ZH: "禁止从业五年", EN: "banned for five years"},
	tx.BanPermanent: {ZH: "终身禁止从业", EN: "banned permanently"},
	tx.BanLifted:    {ZH: "解除禁止", EN: "ban lifted"},

	tx.FalseData:     {ZH: "数据弄虚作假", EN: "false data"},
	tx.LateSurrender: {ZH: "未按时足额清缴", EN: "late surrender"},
	tx.OtherOffence:  {ZH: "其他违法行为", EN: "another offence"},

	tx.CityTier:     {ZH: "市级", EN: "city"},
	tx.ProvinceTier: {ZH: "省级", EN: "province"},
	tx.MinistryTier: {ZH: "国家级", EN: "ministry"},

	tx.SeverityNotice:  {ZH: "提示", EN: "notice"},
	tx.SeverityFinding: {ZH: "问题", EN: "finding"},
	tx.SeverityStop:    {ZH: "不予接受", EN: "refusal"},

	tx.NumberField: {ZH: "数值", EN: "number"},
	tx.TextField:   {ZH: "文本", EN: "text"},
	tx.TruthField:  {ZH: "是否", EN: "yes or no"},
	tx.DayField:    {ZH: "日期", EN: "date"},
	tx.ListField:   {ZH: "列表", EN: "list"},

	tx.OriginComputed: {ZH: "计算值", EN: "computed"},
	tx.OriginLedger:   {ZH: "取自账本", EN: "from the ledger"},
	tx.OriginStated:   {ZH: "填报值", EN: "stated"},
	tx.OriginMeasured: {ZH: "实测值", EN: "measured"},
}

// The enumerations of trading.
var market = map[any]Text{
	tx.Buy:  {ZH: "买入", EN: "buy"},
	tx.Sell: {ZH: "卖出", EN: "sell"},

	tx.Listed:     {ZH: "挂牌协议", EN: "listed"},
	tx.BlockTrade: {ZH: "大宗协议", EN: "block trade"},
	tx.Bidding:    {ZH: "单向竞价", EN: "bidding"},

	tx.UniformPrice: {ZH: "统一价", EN: "all winners pay the lowest winning bid"},
	tx.PayAsBid:     {ZH: "各按申报价", EN: "each winner pays its own bid"},

	tx.OrderOpen:      {ZH: "挂牌中", EN: "open"},
	tx.OrderFilled:    {ZH: "已成交", EN: "filled"},
	tx.OrderWithdrawn: {ZH: "已撤单", EN: "withdrawn"},
	tx.OrderLapsed:    {ZH: "已失效", EN: "lapsed"},

	tx.EndedByRestriction:  {ZH: "因账户受限已撤销", EN: "ended: account restricted"},
	tx.EndedByDebt:         {ZH: "因欠缴配额已撤销", EN: "ended: allowances owed"},
	tx.EndedByFreeze:       {ZH: "因司法冻结已撤销", EN: "ended: allowances frozen"},
	tx.EndedByClosing:      {ZH: "因销户已撤销", EN: "ended: account closed"},
	tx.EndedByCancellation: {ZH: "因场次取消已撤销", EN: "ended: session cancelled"},
	tx.EndedByWithdrawal:   {ZH: "因卖方撤回已撤销", EN: "ended: seller withdrew"},
	tx.EndedByLapse:        {ZH: "因未获排期已失效", EN: "ended: not scheduled in time"},
	tx.EndedByRemoval:      {ZH: "已由交易机构撤销", EN: "removed by the exchange"},
	tx.EndedAsVoid:         {ZH: "加密申报无效", EN: "void"},

	tx.TradeRecorded:  {ZH: "收市后交收", EN: "settles at the close"},
	tx.TradeSettled:   {ZH: "已交收", EN: "settled"},
	tx.TradeException: {ZH: "交收失败", EN: "not settled"},

	tx.SessionScheduled: {ZH: "已排期", EN: "scheduled"},
	tx.SessionFunded:    {ZH: "标的已锁定", EN: "units locked"},
	tx.SessionOpen:      {ZH: "竞价中", EN: "open for bids"},
	tx.SessionEnded:     {ZH: "已结束", EN: "concluded"},
	tx.SessionWithdrawn: {ZH: "已撤销", EN: "withdrawn"},
	tx.SessionNotHeld:   {ZH: "未举行", EN: "not held"},
	tx.SessionCancelled: {ZH: "已取消", EN: "cancelled"},

	tx.NotHeldOutage:       {ZH: "系统中断", EN: "outage"},
	tx.NotHeldMarketClosed: {ZH: "未开市", EN: "market closed"},
	tx.NotHeldSuspended:    {ZH: "暂停交易", EN: "trading suspended"},
	tx.NotHeldKeeperAbsent: {ZH: "密钥保管方缺席", EN: "keeper absent"},
	tx.NotHeldRecovery:     {ZH: "强制恢复", EN: "forced recovery"},

	tx.PhaseOpen:    {ZH: "开市", EN: "open"},
	tx.PhaseBreak:   {ZH: "盘间休市", EN: "break"},
	tx.PhaseClosed:  {ZH: "已收市", EN: "closed"},
	tx.PhaseSettled: {ZH: "已交收", EN: "settled"},

	tx.AlertGroup:     {ZH: "集团内部成交", EN: "trade within one group"},
	tx.AlertAway:      {ZH: "价格偏离较大", EN: "price far from the last"},
	tx.AlertShare:     {ZH: "成交占比较高", EN: "large share of the volume"},
	tx.AlertWithdrawn: {ZH: "撤单比例较高", EN: "many orders withdrawn"},
	tx.AlertRound:     {ZH: "短期内相互买卖", EN: "trades back and forth"},
	tx.AlertHolder:    {ZH: "接近持仓限额", EN: "near the holding limit"},

	tx.FeedPhase:      {ZH: "交易阶段", EN: "phase"},
	tx.FeedOrder:      {ZH: "申报", EN: "order"},
	tx.FeedTrade:      {ZH: "成交", EN: "trade"},
	tx.FeedOffer:      {ZH: "大宗协议报价", EN: "block offer"},
	tx.FeedSession:    {ZH: "竞价场次", EN: "session"},
	tx.FeedSuspension: {ZH: "暂停交易", EN: "suspension"},
	tx.FeedClose:      {ZH: "收市", EN: "close"},
	tx.FeedExtension:  {ZH: "延长交易时间", EN: "extension"},
	tx.FeedFailure:    {ZH: "交收失败", EN: "failed settlement"},
	tx.FeedMarket:     {ZH: "单个市场的阶段", EN: "market"},
	tx.FeedBreak:      {ZH: "盘间休市", EN: "break"},

	tx.EventPlaced:     {ZH: "已申报", EN: "placed"},
	tx.EventFilled:     {ZH: "已成交", EN: "filled"},
	tx.EventWithdrawn:  {ZH: "已撤单", EN: "withdrawn"},
	tx.EventRemoved:    {ZH: "已撤销", EN: "removed"},
	tx.EventLapsed:     {ZH: "已失效", EN: "lapsed"},
	tx.EventSettled:    {ZH: "已交收", EN: "settled"},
	tx.EventFailed:     {ZH: "交收失败", EN: "not settled"},
	tx.EventOffered:    {ZH: "收到报价", EN: "offer received"},
	tx.EventOfferEnded: {ZH: "报价已结束", EN: "offer ended"},
	tx.EventOpened:     {ZH: "已开启", EN: "opened"},
}

// The enumerations of the voluntary market.
var ccer = map[any]Text{
	tx.FilePublished:     {ZH: "已公示", EN: "published"},
	tx.FileAttested:      {ZH: "已审定核查", EN: "attested"},
	tx.FileApplied:       {ZH: "已申请", EN: "applied"},
	tx.FileReviewedOnce:  {ZH: "已初审", EN: "passed review 1"},
	tx.FileReviewedTwice: {ZH: "已复审", EN: "passed review 2"},
	tx.FileRegistered:    {ZH: "已登记", EN: "registered"},
	tx.FileReturned:      {ZH: "已退回", EN: "returned"},
	tx.FileWithdrawn:     {ZH: "已撤回", EN: "withdrawn"},
	tx.FileRefused:       {ZH: "审定核查未通过", EN: "refused"},

	tx.NobodysTurn:   {ZH: "无", EN: "nobody"},
	tx.PublicsTurn:   {ZH: "公众意见", EN: "public"},
	tx.OwnersTurn:    {ZH: "业主", EN: "owner"},
	tx.BodysTurn:     {ZH: "审定核查机构", EN: "body"},
	tx.RegistrysTurn: {ZH: "注册登记机构", EN: "registry"},

	tx.NationalOffset:   {ZH: "全国碳市场抵销", EN: "national offset"},
	tx.LocalOffset:      {ZH: "地方碳市场抵销", EN: "local offset"},
	tx.EventNeutrality:  {ZH: "大型活动碳中和", EN: "carbon neutrality of an event"},
	tx.CorporateOffset:  {ZH: "企业自愿抵销", EN: "voluntary offset of a company"},
	tx.VoluntaryBenefit: {ZH: "自愿注销", EN: "voluntary cancellation"},
	tx.Compensation:     {ZH: "等量补偿", EN: "compensation"},
	tx.TransferAbroad:   {ZH: "跨境使用", EN: "use abroad"},

	tx.MonitoredInput: {ZH: "监测值", EN: "monitored"},
	tx.OptionalInput:  {ZH: "可选监测值", EN: "optional"},
	tx.ConstantInput:  {ZH: "常数", EN: "constant"},
	tx.GridInput:      {ZH: "电网因子", EN: "grid factor"},
	tx.FactInput:      {ZH: "项目事实", EN: "fact"},
	tx.YearFactInput:  {ZH: "年度事实", EN: "yearly fact"},

	tx.NumberType: {ZH: "数值", EN: "number"},
	tx.TextType:   {ZH: "文本", EN: "text"},
	tx.TruthType:  {ZH: "是否", EN: "yes or no"},
}

// The enumerations of notices, drills and the ledger's scheduled work.
var network = map[any]Text{
	tx.GeneralNotice:  {ZH: "一般", EN: "general"},
	tx.RuleNotice:     {ZH: "规则", EN: "rule"},
	tx.TradingNotice:  {ZH: "交易", EN: "trading"},
	tx.IncidentNotice: {ZH: "事件报告", EN: "incident"},

	tx.RestoreDrill: {ZH: "由副本恢复", EN: "restored from a copy"},
	tx.SiteDrill:    {ZH: "站点停运", EN: "loss of a site"},
	tx.RefoundDrill: {ZH: "多数节点丧失后重建", EN: "refounded after the loss of a majority"},

	tx.WorkOpenDay:         {ZH: "开市", EN: "opening of the day"},
	tx.WorkMarkBreak:       {ZH: "盘间休市", EN: "trading break"},
	tx.WorkCloseDay:        {ZH: "收市", EN: "close of the day"},
	tx.WorkSettlePart:      {ZH: "分批交收", EN: "partial settlement"},
	tx.WorkSettleDay:       {ZH: "日终交收", EN: "settlement of the day"},
	tx.WorkFundBidding:     {ZH: "锁定竞价标的", EN: "locking of a session's units"},
	tx.WorkEndBidding:      {ZH: "竞价结束", EN: "end of a session"},
	tx.WorkCallOffBidding:  {ZH: "竞价未举行", EN: "session not held"},
	tx.WorkEndOrders:       {ZH: "撤销申报", EN: "removal of orders"},
	tx.WorkRecordOutage:    {ZH: "记录系统中断", EN: "record of an outage"},
	tx.WorkRemoveOpening:   {ZH: "清除期初数据", EN: "removal of the opening position"},
	tx.WorkIndexFacilities: {ZH: "建立设施索引", EN: "indexing of facilities"},
	tx.WorkRecordMergers:   {ZH: "记录合并", EN: "record of mergers"},
	tx.WorkMarkMarket:      {ZH: "单个市场开市或收市", EN: "opening or close of one market"},
	tx.WorkLapseOrders:     {ZH: "申报到期失效", EN: "lapse of orders"},
}
