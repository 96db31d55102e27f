package correctiontext

import (
	"maps"
	"slices"

	"carbonledger/internal/bilingual"
	"carbonledger/internal/sector"
)

// TestRules in package state fails for a kind or a name that a rule records and that has no label here.

// Kinds returns the kinds of records, sorted.
func Kinds() []string { return slices.Sorted(maps.Keys(kinds)) }

var kinds = map[string]bilingual.Text{
	"emissions":      {ZH: "经核查的排放量", EN: "Verified emissions"},
	"allocation":     {ZH: "配额分配", EN: "Allocation"},
	"allocation-cut": {ZH: "配额核减", EN: "Cut of an allocation"},
	"surrender":      {ZH: "清缴", EN: "Surrender"},
	"offset":         {ZH: "CCER抵销", EN: "Offset"},
	"carry-over":     {ZH: "配额结转", EN: "Carry-over"},
	"voluntary":      {ZH: "配额自愿注销", EN: "Voluntary cancellation"},
	"enrolment":      {ZH: "单位名录", EN: "Enrolment"},
	"balance-point":  {ZH: "行业平衡值", EN: "Balance point"},
	"facility":       {ZH: "设施", EN: "Facility"},
	"month":          {ZH: "月度存证", EN: "Monthly evidence"},
	"auction":        {ZH: "有偿分配拍卖", EN: "Auction"},
	"session":        {ZH: "单向竞价", EN: "Bidding session"},
	"instrument":     {ZH: "配额品种", EN: "Instrument"},
	"deposit":        {ZH: "入金", EN: "Deposit"},
	"withdrawal":     {ZH: "出金", EN: "Withdrawal"},
	"project":        {ZH: "CCER项目", EN: "CCER project"},
	"project-owner":  {ZH: "CCER项目业主", EN: "Owner of a CCER project"},
	"compensation":   {ZH: "CCER等量注销", EN: "Order to compensate CCER"},
	"batch":          {ZH: "CCER批次等量注销", EN: "Order to compensate a CCER batch"},
	"retirement":     {ZH: "CCER注销", EN: "CCER retirement"},
	"grid-factor":    {ZH: "电网排放因子", EN: "Grid emission factor"},
}

// names lacks those with a dot, such as unit-2.capacity. They are fields of an edition or a methodology, and appear as
// in the firm's own sheets.
var names = map[string]bilingual.Text{
	"emissions":            {ZH: "排放量", EN: "emissions"},
	"obligation":           {ZH: "应清缴量", EN: "obligation"},
	"supplement":           {ZH: "补缴量", EN: "supplementary obligation"},
	"deadline":             {ZH: "期限", EN: "deadline"},
	"returned":             {ZH: "退回的配额", EN: "allowances returned"},
	"credit":               {ZH: "抵扣额", EN: "credit for the next obligation"},
	"arrears":              {ZH: "欠缴量", EN: "arrears"},
	"allocation":           {ZH: "配额量", EN: "allocation"},
	"allocation-due":       {ZH: "应发配额（待调整）", EN: "allocation, once it is adjusted"},
	"receivable":           {ZH: "应退回的配额", EN: "allowances to give back"},
	"percent":              {ZH: "核减比例", EN: "share that is cut"},
	"withheld":             {ZH: "已核减的配额", EN: "allowances withheld"},
	"surrendered":          {ZH: "已清缴量", EN: "surrendered"},
	"ccer-returned":        {ZH: "退回的CCER", EN: "CCER returned"},
	"deducted":             {ZH: "等量核减量", EN: "deducted from later allocations"},
	"cancelled-allowances": {ZH: "已注销的配额", EN: "allowances cancelled"},

	"carried-over":     {ZH: "已结转量", EN: "carried over"},
	"carry-over-limit": {ZH: "可结转量", EN: "carry-over limit"},
	"carry-over-until": {ZH: "结转申请截止日", EN: "last day to apply for carry-over"},

	"enrolment": {ZH: "名录状态", EN: "enrolment"},
	"city":      {ZH: "市级主管部门", EN: "city department"},
	"point":     {ZH: "平衡值", EN: "balance point"},
	"basis":     {ZH: "来源", EN: "basis"},
	"version":   {ZH: "版本", EN: "version"},

	"tonnes":      {ZH: "数量", EN: "quantity"},
	"reserve":     {ZH: "保留价", EN: "reserve price"},
	"mode":        {ZH: "成交方式", EN: "pricing"},
	"floor":       {ZH: "底价", EN: "floor"},
	"slot":        {ZH: "竞价时段", EN: "slot"},
	"state":       {ZH: "状态", EN: "status"},
	"price":       {ZH: "参考价", EN: "reference price"},
	"first-day":   {ZH: "首个交易日", EN: "first trading day"},
	"amount":      {ZH: "金额", EN: "amount"},
	"outstanding": {ZH: "尚未收回", EN: "not recovered yet"},
	"original":    {ZH: "原金额的依据", EN: "original amount"},

	"owner":            {ZH: "项目业主", EN: "owner"},
	"name":             {ZH: "名称", EN: "name"},
	"facility":         {ZH: "设施", EN: "facility"},
	"region":           {ZH: "省份", EN: "province"},
	"grid":             {ZH: "电网", EN: "grid"},
	"built":            {ZH: "开工日期", EN: "start of construction"},
	"crediting-from":   {ZH: "计入期起始日", EN: "start of crediting"},
	"crediting-until":  {ZH: "计入期截止日", EN: "end of crediting"},
	"series":           {ZH: "监测数据序列", EN: "sensor series"},
	"design-document":  {ZH: "项目设计文件", EN: "design document"},
	"comments-until":   {ZH: "公示截止日", EN: "comments until"},
	"ended":            {ZH: "终止日", EN: "ended"},
	"revocation":       {ZH: "撤销决定", EN: "revocation"},
	"banned-until":     {ZH: "禁止申请截止日", EN: "banned until"},
	"issued":           {ZH: "已登记减排量", EN: "issued"},
	"compensation":     {ZH: "应注销量", EN: "to compensate"},
	"retired":          {ZH: "注销量", EN: "retired"},
	"ordered":          {ZH: "责令注销量", EN: "ordered"},
	"loss":             {ZH: "损失量", EN: "loss"},
	"reports-left":     {ZH: "待重算的报告", EN: "reports left to recompute"},
	"operating-margin": {ZH: "电量边际排放因子", EN: "operating margin"},
	"build-margin":     {ZH: "容量边际排放因子", EN: "build margin"},
	"fact":             {ZH: "设计参数", EN: "design value"},
	"report":           {ZH: "减排量报告", EN: "report"},
	"value":            {ZH: "监测值", EN: "monitored value"},

	"findings-accepted": {ZH: "认可的疑点", EN: "findings accepted"},
}

// enumerated are the names whose values can be words of the ledger.
var enumerated = map[string]bool{
	"enrolment": true, "point": true, "basis": true, "mode": true, "floor": true, "state": true, "original": true,
}

var words = sector.AddChinese(map[string]string{
	"enrolled": "已列入", "ended": "已移出", "confidential": "不公开", "computed": "账本计算", "given": "文件给定",
	"uniform": "统一价格", "pay-as-bid": "按申报价", "below-close": "低于前收盘价", "previous-close": "前收盘价",
	"applied": "已申请", "announced": "已公告", "not-held": "未举行", "cancelled": "已取消",

	"account and amount as stated by the bank, not checked": "账户与金额由银行申报，未经核对",
})

// reasons are those that protocol version 3 records for operations that state none.
var reasons = map[string]string{
	"the emissions were verified again": "排放量经重新核查",
	"the allocation was adjusted":       "配额经调整",
	"the decision was revoked":          "处理决定已撤销",
	"the enrolment was restored":        "重新列入名录",
	"not held":                          "未举行",

	"the allocation follows the current result, balance point and edition": "按现行结果、平衡值和规则重算配额",
}
