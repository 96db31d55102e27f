package form

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/table"
)

// Problems words what is wrong with a spreadsheet, one line for each problem, in the order of the rows.
func Problems(l page.Language, err error) (lines []string) {
	problems, ok := errors.AsType[*table.Problems](err)
	if !ok {
		return []string{Translate(l, err.Error())}
	}
	byRow := func(a, b table.Problem) int { return cmp.Compare(a.Row, b.Row) }
	for _, p := range slices.SortedStableFunc(slices.Values(problems.List), byRow) {
		where := p.File
		if p.Row > 0 {
			where = l.T("第%v行", "Row %v", p.Row)
		}
		if p.Column != "" {
			where += l.T("，%v列", ", column %v", p.Column)
		}
		lines = append(lines, where+l.T("：", ": ")+Translate(l, p.Message))
	}
	if more := problems.Count - len(problems.List); more > 0 {
		lines = append(lines, l.T("另有%v处问题。", "There are %v more problems.", more))
	}
	return lines
}

// Translate returns a message of the spreadsheet readers, which write English, in the reader's language. One that it
// does not know stays English.
func Translate(l page.Language, message string) string {
	if l == page.Chinese {
		for _, t := range translations {
			if t.pattern.MatchString(message) {
				return t.pattern.ReplaceAllString(message, t.chinese)
			}
		}
	}
	return message
}

type translation struct {
	pattern *regexp.Regexp
	chinese string
}

// translations match whole messages. A star stands for any text, which the Chinese repeats as ${1}, ${2} and so on.
var translations = compile([][2]string{
	{"* of * by document * is also in row *: keep one", "${2}在第${4}行已经出现，请只保留一行。"},
	{"* is also in row *: keep one", "${1}在第${2}行已经出现，请只保留一行。"},
	{"row * has this value already", "第${1}行已填写此项，请只保留一行。"},
	{"the cell is empty: *", "单元格为空，请填写；如有合并单元格，请在每行重复填写。"},
	{"the account and the credit code are empty: *", "账户和统一社会信用代码均为空，请至少填写一项。"},
	{"the code belongs to *, not to *", "该信用代码属于${1}，不属于${2}。"},
	{"the account * is closed", "账户${1}已注销。"},
	{"the account * is named *, not *", "账户${1}的名称是${2}，不是${3}。"},
	{"* belongs to *, not to *", "${1}属于${2}，不属于${3}。"},
	{"* is not a key emitting entity", "${1}不是重点排放单位。"},
	{"* is not an instrument: use one of *", "${1}不是配额品种，可选：${2}。"},
	{"* books nothing: delete the row", "数量${1}为零，请删除该行。"},
	{"only an adjustment may be negative", "只有“调整”阶段的数量可以为负。"},
	{"* was issued before as * t (*): *", "${1}此前已发放${2}吨；如需更正，请用新的文号办理调整。"},
	{"* differs from the command line, which has *", "${1}与表单中填写的${2}不一致。"},
	{"* has no column that identifies the account: *", "${1}缺少标识单位的列，请增加“账户”或“统一社会信用代码”列。"},
	{"* has no column *: add it, or give *", "${1}缺少“${2}”列，请增加该列，或在表单中填写。"},
	{"unknown column *; the columns are *", "无法识别列${1}；可用的列：${2}。"},
	{"the column * is missing", "缺少“${1}”列。"},
	{"* repeats column *: keep one of them", "${1}与${2}列重复，请只保留一列。"},
	{"*: the file is empty*", "${1}是空文件。"},
	{"*: no header row found in the first * rows; the columns are *", "${1}的前${2}行中没有表头；应有的列：${3}。"},
	{"*: this is an .xls, .et or password-protected workbook*", "${1}是.xls、.et或加密的工作簿，请另存为不带密码的.xlsx。"},
	{"*: this is a PDF document*", "${1}是PDF文件，请将表格复制到Excel并保存为.xlsx。"},
	{"* is not a field that a firm files there*", "${1}不是此处应填报的字段，请对照模板。"},
	{"* is not a period: *", "${1}不是有效期间，请填写1至12、“设施”“方案”或“年度”。"},
	{"* is not allowed: use *", "不能填写${1}，可选：${2}。"},
	{"the field is filed in *: *", "该字段的单位是${1}，请换算后填写。"},
	{"the file * was not attached*", "未附上文件${1}，请在“佐证文件”中一并选择。"},
	{"* has no row with the field data_year and a year*", "${1}缺少数据年度（data_year），请使用模板。"},
	{"* has no row with the period facility and the field sector", "${1}缺少设施的行业（sector）一行。"},
	{"* has no values for month *", "${1}没有${2}月的数据。"},
	{"* has no month with a value*", "${1}没有任何月度数据，请填写“value”列。"},
	{"* has no values for the months *, so its year is incomplete", "${1}缺少${2}月的数据，全年结果不完整。"},
	{"no balance point of * is known*", "${1}行业尚无平衡值，配额暂按排放量显示。"},
	{"* has no balance point for * yet: this uses *, that of *", "${1}行业尚无${2}年度平衡值，暂用${4}年度的${3}。"},
	{"* is not a valid number of whole tonnes: *", "${1}不是有效的整吨数。"},
	{"* is not a valid amount of yuan: *", "${1}不是有效金额，最多两位小数。"},
	{"* is not a valid number: *", "${1}不是有效数字，或小数位数过多。"},
	{"* is not a valid code: *", "${1}已被表格软件改写为科学计数法，请将该列设为文本后重新填写。"},
	{"* is not a valid unified social credit code: *", "${1}不是有效的统一社会信用代码。"},
	{"* is not a sector: *", "${1}不是行业，可选：发电、钢铁、水泥、铝冶炼。"},
	{"* is not a day: *", "${1}不是有效日期。"},
	{"* is not a valid year: *", "${1}不是有效年份。"},
	{"* is not yes or no: *", "${1}无效，请填写“是”或“否”。"},
	{"* matches the accounts * and *: use the id", "${1}同时对应账户${2}和${3}，请填写账户标识。"},
	{"* has no account", "${1}没有对应的账户。"},
	{"* stands for no value, but one is required", "此项必填，不能填写${1}。"},
	{"the amount is merged with the row above*", "数量与上一行合并，请在每行单独填写。"},
	{"the total is *, but the rows add up to *: *", "合计为${1}，但各行之和为${2}，请检查是否有遗漏或重复的行。"},
	{"*: row * is a total", "${1}：第${2}行是合计，已核对。"},
	{"*: row * is a title", "${1}：第${2}行是标题，未读取。"},
	{"*: column *, *, is not read", "${1}：${2}列${3}未读取。"},
	{"*: sheet * is not read", "${1}：工作表${2}未读取。"},
	{"*: column * is read in *, as row * states", "${1}：按第${4}行的说明，${2}列以${3}为单位。"},
	{"*: row * replaces the * t that are *", "${1}：第${2}行将取代已登记的${3}吨。"},
})

func compile(pairs [][2]string) (all []translation) {
	for _, p := range pairs {
		pattern := "(?s)^" + strings.ReplaceAll(regexp.QuoteMeta(p[0]), `\*`, "(.*?)") + "$"
		all = append(all, translation{regexp.MustCompile(pattern), p[1]})
	}
	return all
}
