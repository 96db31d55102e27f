package emission

import (
	"slices"

	"carbonledger/cli/internal/table"
	"carbonledger/internal/sector"
	"carbonledger/tx"
)

// A sheet has one of two layouts. The list is one table with a row for each value. The grid has a row for each parameter
// and a column for each month, and further tables for the facilities, the plan and the year.

// The tabs of a grid. In a CSV file, the column "part" has these names.
const (
	tabHelp       = "填表说明"
	tabFacilities = "设施信息"
	tabPlan       = "质量控制方案"
	tabMonths     = "月度数据"
	tabYear       = "年度数据"
)

// factColumns say how a measured value was found. They are fields of the form "value".
var factColumns = []table.Column{
	{Name: "method", Aliases: []string{"获取方式"}},
	{Name: "rank", Aliases: []string{"优先序"}},
	{Name: "meter", Aliases: []string{"计量设备"}},
	{Name: "sampled", Aliases: []string{"采样日", "采样日期"}},
	{Name: "tested", Aliases: []string{"检测日", "检测日期"}},
	{Name: "mark", Aliases: []string{"资质标志"}},
	{Name: "laboratory", Aliases: []string{"检测机构"}},
	{Name: "calibrated", Aliases: []string{"校准日"}},
	{Name: "calibrated_to", Aliases: []string{"校准有效期至"}},
	{Name: "accuracy", Aliases: []string{"准确度"}, Kind: table.Number},
	{Name: "accuracy_found", Aliases: []string{"实测准确度"}, Kind: table.Number},
	{Name: "corrected", Aliases: []string{"已修正"}},
}

// monthlyFacts differ from month to month.
var monthlyFacts = []string{"sampled", "tested"}

var (
	originColumns = append([]table.Column{{Name: "file", Aliases: []string{"佐证文件", "files", "文件"}}}, factColumns...)
	planColumns   = []table.Column{
		{Name: "source", Aliases: []string{"数据来源"}}, {Name: "missing_rule", Aliases: []string{"缺失处理"}},
	}
	itemColumn   = table.Column{Name: "item", Aliases: []string{"品种", "燃料品种", "燃料"}}
	periodColumn = table.Column{Name: "period", Aliases: []string{"期间", "month", "月份"}, Required: true}
	valueColumns = []table.Column{
		{Name: "facility", Aliases: []string{"设施", "机组", "生产线"}},
		periodColumn,
		{Name: "field", Aliases: []string{"参数", "字段", "参数名称", "项目", "指标", "parameter"}, Required: true},
		{Name: "value", Aliases: []string{"数值"}, Kind: table.Measure},
		{Name: "unit", Aliases: []string{"单位", "计量单位"}, Kind: table.Unit},
		{Name: "description", Aliases: []string{"说明"}, Explains: true},
	}

	listColumns = slices.Concat(valueColumns, originColumns, planColumns)
	gridColumns = slices.Concat(
		slices.DeleteFunc(slices.Clone(listColumns), func(c table.Column) bool { return c.Name == periodColumn.Name }),
		[]table.Column{
			{Name: "part", Aliases: []string{"表名"}}, itemColumn,
			{Name: "every_month", Aliases: []string{"各月相同"}, Kind: table.Measure},
		},
		table.MonthColumns())
)

// yearTotals are the headers of a sum beside the months. The ledger computes its own.
var yearTotals = []string{"全年", "合计", "总计", "全年合计", "年度合计", "total"}

// runningTotals may include months that the table leaves empty.
var runningTotals = []string{"累计", "年累计"}

// Cells that no form of an edition describes.
var (
	planMethod    = tx.EditionField{Type: tx.TextField, Words: []string{"measured", "default", "computed", "design"}}
	sectorField   = tx.EditionField{Id: fieldSector, Chinese: "行业", Type: tx.TextField, Words: sector.Names(sector.All())}
	dataYearField = tx.EditionField{Id: fieldDataYear, Chinese: "数据年度"}
)
