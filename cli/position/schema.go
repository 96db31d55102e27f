package position

import (
	"reflect"
	"slices"
	"strings"

	"carbonledger/cli/internal/table"
	"carbonledger/tx"
)

// layout is what the fields of a table's message do not say.
type layout struct {
	// chinese is another name for the file.
	chinese string
	// key lists the columns that identify a row; required lists others that every row needs.
	key, required string
	// headers are Chinese headers by column, beside commonHeaders.
	headers map[string]string
}

var layouts = map[string]layout{
	"register":    {chinese: "总表", required: "as_of"},
	"instruments": {chinese: "品种", key: "instrument", headers: map[string]string{"tonnes": "总量"}},
	"holdings":    {chinese: "持仓", required: "party instrument", headers: map[string]string{"tonnes": "持有量 持仓量"}},
	"money":       {chinese: "资金", required: "party"},
	"sales":       {chinese: "买卖", key: "party instrument year"},
	"pledges": {
		chinese: "质押", key: "registration", required: "pledgor pledgee instrument", headers: map[string]string{"tonnes": "质押量"},
	},
	"freezes": {
		chinese: "冻结", key: "document", required: "party instrument court", headers: map[string]string{"tonnes": "冻结量"},
	},
	"ccer_batches":  {chinese: "减排量批次", key: "batch", required: "project"},
	"ccer_holdings": {chinese: "减排量持仓", key: "party batch", headers: map[string]string{"tonnes": "持有量"}},
	"verifications": {
		chinese: "核查", key: "entity year", required: "report_sha256", headers: map[string]string{"tonnes": "核查排放量 排放量"},
	},
	"allocations":      {chinese: "分配", key: "entity instrument"},
	"obligations":      {chinese: "清缴", key: "entity year"},
	"obligation_years": {chinese: "履约年度", key: "year"},
	"deductions":       {chinese: "扣减", key: "entity year", headers: map[string]string{"tonnes": "扣减量"}},
	"carried_over":     {chinese: "结转", key: "entity", headers: map[string]string{"tonnes": "结转量"}},
	"year_ends":        {chinese: "年末持仓", key: "party instrument year", headers: map[string]string{"tonnes": "持有量"}},
	"volumes":          {chinese: "成交量", key: "instrument year quarter"},
	"market_years":     {chinese: "市场年度", key: "year"},
}

var commonHeaders = map[string]string{
	"party": "账户 账号 统一社会信用代码", "entity": "账户 账号 重点排放单位 统一社会信用代码", "instrument": "标的 品种 配额品种",
	"year": "年度 年份", "quarter": "季度", "tonnes": "数量 吨", "as_of": "截止日期 基准日", "money_yuan": "资金总额",
	"cumulative_tonnes": "累计成交量", "cumulative_amount_yuan": "累计成交额", "close_yuan": "收盘价",
	"trading": "交易持仓 交易可用量", "receivable": "应收 应退回量", "amount_yuan": "金额 资金余额", "sold": "卖出量", "bought": "买入量",
	"registration": "登记号 质押登记号", "pledgor": "出质人", "pledgee": "质权人", "condition": "条件 质押条件", "released": "已解除",
	"document": "文号 文书号", "court": "法院", "batch": "批次", "project": "项目 项目名称", "old": "旧减排量", "cancelled": "已注销",
	"report_sha256": "报告哈希", "verifier": "核查机构", "pre": "已预分配", "pre_tonnes": "预分配量", "final": "已核定",
	"final_tonnes": "核定量", "at_region": "省级代持量", "set_off": "抵扣量", "adjusted": "调整量", "due": "应清缴 应清缴量",
	"surrendered": "已清缴 已清缴量", "offset": "已抵销 抵销量", "completed": "足额日期", "forced": "强制清缴量", "deducted": "已扣减",
	"handed_in": "提交日期", "closed": "关闭日期", "own_vintage": "当年度配额清缴量", "allocated": "发放量", "trades": "成交笔数",
	"listed_tonnes": "挂牌成交量", "listed_amount_yuan": "挂牌成交额", "block_tonnes": "大宗成交量", "block_amount_yuan": "大宗成交额",
	"bidding_tonnes": "竞价成交量", "bidding_amount_yuan": "竞价成交额", "trading_days": "交易天数", "parties_trading": "交易主体数",
	"buyers": "买方数", "sellers": "卖方数", "orders": "委托笔数", "ordered_tonnes": "委托量",
}

// descriptiveHeaders name columns that help people and that a position does not store.
var descriptiveHeaders = []string{"name", "企业名称", "单位名称"}

// partyColumns hold an account id.
var partyColumns = []string{"party", "entity", "pledgor", "pledgee", "court"}

// column is a field of a row that a table can hold.
type column struct {
	name  string
	index int
}

var dayType, yearType = reflect.TypeFor[tx.Day](), reflect.TypeFor[tx.Year]()

// columns returns the fields of a message by their names in the .proto file, without lists and enumerations. The name
// of an amount of money ends in _yuan.
func columns(row reflect.Type) (all []column) {
	for i := range row.NumField() {
		f := row.Field(i)
		_, name, found := strings.Cut(f.Tag.Get("protobuf"), "name=")
		list := f.Type.Kind() == reflect.Slice && f.Type.Elem().Kind() != reflect.Uint8
		if !found || list || f.Type.Kind() == reflect.Int32 && f.Type != dayType && f.Type != yearType {
			continue
		}
		name, _, _ = strings.Cut(name, ",")
		if f.Type == reflect.TypeFor[tx.Fen]() {
			name += "_yuan"
		}
		all = append(all, column{name, i})
	}
	return all
}

func (l list) schema() table.Schema {
	s, row, layout := table.Schema{Ignore: descriptiveHeaders}, l.rows.Type().Elem(), layouts[l.name]
	required := strings.Fields(layout.key + " " + layout.required)
	for _, c := range columns(row) {
		one := table.Column{
			Name: c.name, Aliases: strings.Fields(layout.headers[c.name] + " " + commonHeaders[c.name]),
			Required: slices.Contains(required, c.name) && c.name != "quarter",
		}
		switch kind := row.Field(c.index).Type; {
		case kind == reflect.TypeFor[tx.Tonnes]():
			one.Kind = table.Tonnes
		case c.name == "trades", c.name == "orders", c.name == "trading_days": // counts of distinct parties do not add up
			one.Kind, one.SumUnit = table.Number, "1"
		case c.name == "close_yuan", kind == reflect.TypeFor[int64]():
			one.Kind = table.Number
		case kind == reflect.TypeFor[tx.Fen]():
			one.Kind = table.Yuan
		}
		if short, ok := strings.CutSuffix(c.name, "_yuan"); ok {
			one.Aliases = append(one.Aliases, short)
		}
		s.Columns = append(s.Columns, one)
	}
	return s
}
