package emission

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/table"
	"carbonledger/tx"
)

// language words a grid. The reader accepts both languages, also mixed.
type language Template

func (l language) say(chinese, english string) string {
	if l.English {
		return english
	}
	return chinese
}

var englishTabs = map[string]string{
	tabHelp: "Instructions", tabFacilities: "Facilities", tabPlan: "Quality-control plan", tabMonths: "Monthly data",
	tabYear: "Annual data",
}

func (l language) tab(name string) string { return l.say(name, englishTabs[name]) }

// isTab reports whether a name is that of one of some tabs, in either language.
func isTab(name string, tabs ...string) bool {
	return slices.ContainsFunc(tabs, func(tab string) bool { return name == tab || name == englishTabs[tab] })
}

func (l language) header(column string) string {
	if month, err := strconv.Atoi(column); err == nil {
		return l.say(column+"月", time.Month(month).String())
	}
	c := gridColumns[slices.IndexFunc(gridColumns, func(c table.Column) bool { return c.Name == column })]
	return l.say(c.Chinese(), strings.ToUpper(column[:1])+strings.ReplaceAll(column[1:], "_", " "))
}

func (l language) fieldName(form *tx.EditionForm, field *tx.EditionField) string {
	return l.say(emissionname.Field(form, field), emissionname.EnglishField(form, field))
}

func (l language) itemName(item string) string {
	return l.say(emissionname.Item(item), emissionname.EnglishItem(item))
}

func (l language) choices(words ...string) []string {
	if l.English {
		return words
	}
	return emissionname.Words(words)
}

var helpLines = []string{
	"白色单元格由您填写。年初填写“设施信息”和“质量控制方案”，" +
		"每月填写“月度数据”的一列，年度报告前填写“年度数据”。",
	"全年不变的内容（如获取方式）只需在“各月相同”列填写一次。" +
		"某月不同时，填在该月的单元格；某月没有时，填“-”。",
	"没有填写数字的月份不会申报，某月没有数字的燃料也不会申报。" +
		"停产的月份请将产量、运行小时数和燃料消耗量填0。",
	"标有“适用时”的参数，不适用时留空。" +
		"例如：按入厂煤计量的机组须填写购入量、外销量和库存，掺烧生物质的须填写锅炉数据。",
	"获取方式选“缺省值”的参数不必填写数值。期初库存留空时，取上月的期末库存。",
	"“佐证文件”填写文件名，多个文件用分号分隔。" +
		"文件名中的" + monthInName + "代表01至12，如：台账-" + monthInName + ".pdf。",
	"计量设备、检测机构（统一社会信用代码）等在12月右侧，每行填写一次。" +
		"获取方式、优先序和计量设备留空时，以方案为准。",
	"这些内容或佐证文件需按月、按参数填写时，请增加一行，" +
		"参数写作“发电量：计量设备”或“发电量：佐证文件”。",
	"增加燃料：复制另一种燃料的各行，选择品种，并核对单位。" +
		"增加设施：在各表中复制另一设施的各行，并修改设施编号。",
	"设施编号由字母、数字和连字符组成，最多24个字符，如unit-2。",
}

var englishHelpLines = []string{
	"Fill in the white cells: the facilities and the plan when the year begins, one column of the monthly data each month, " +
		"and the annual data before the report.",
	`Enter what does not change, such as a method, once under "Every month". A month's own cell overrides it, and "-" means none.`,
	"A month or a fuel without numbers is not filed. For a month without production, enter 0 for output, hours and fuel.",
	`Leave a field marked "if applicable" empty if it does not apply. A unit that weighs coal on delivery needs purchases, ` +
		"sales and stocks; one that burns biomass needs the boiler's data.",
	`A field with the method "default" needs no value. An empty opening stock is the closing stock of the month before.`,
	`In the row "File", name the evidence files, with semicolons between. ` + englishMonthInName +
		" stands for 01 to 12, as in log-" + englishMonthInName + ".pdf.",
	"Meters, laboratories (by credit code) and other details are to the right of December, once for each row. " +
		"An empty method, rank or meter is that of the plan.",
	`To give such a detail or a file by month and field, add a row such as "heat supplied: Meter" or "heat supplied: File".`,
	"To add a fuel, copy another fuel's rows, choose the item and check the units. " +
		"To add a facility, copy another's rows on each sheet and change its ID.",
	"A facility's ID has up to 24 letters, digits and hyphens, such as unit-2.",
}
