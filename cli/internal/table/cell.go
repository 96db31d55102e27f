package table

import (
	"encoding/binary"
	"regexp"
	"slices"
	"strings"

	"carbonledger/internal/bilingual"
)

// cell is the trimmed text that a cell shows, but with all digits of a number.
type cell struct {
	text  string
	fault fault
	flags cellFlags
	// scale is the power of ten by which the number format divided the stored number.
	scale uint8
	// shared is one more than the index of the workbook's shared string that has the text, or 0.
	shared int32
}

type cellFlags uint8

const (
	mergedDown   cellFlags = 1 << iota // repeats the cell above
	mergedAcross                       // is covered by a cell to its left
	formatUnit                         // its number format added the unit
	unseenUnit                         // it has no saved result, and its formula or number format may add a unit
	rejected                           // its problem is recorded, so accessors skip it
)

// fault is why a cell's text cannot be trusted. It is a problem only where the cell is read.
type fault uint8

const (
	errorValue fault = iota + 1
	noResult
	missingText
	concealed
	distorted
	struckOut
	// The faults from here on concern amounts only.
	mixedRuns
	conditionalFormat
)

var recalculate = bilingual.Pair("请在表格软件中强制全部重算（Ctrl+Alt+F9；LibreOffice为Ctrl+Shift+F9）后保存，"+
	"仅保存或另存为CSV可能保留旧结果",
	"force a full recalculation in a spreadsheet (Ctrl+Alt+F9; Ctrl+Shift+F9 in LibreOffice) and then save, "+
		"because saving alone, also as CSV, can keep the old results")

var faults = map[fault]error{
	errorValue: bilingual.Errorf("单元格显示错误值，请在表格中更正",
		"the spreadsheet shows an error in this cell; correct it there"),
	noResult: bilingual.Errorf("公式尚未计算或结果可能已过期。%s；如此后仍有此提示，请将新结果粘贴为数值",
		"the cell has a formula without a result that is known to be current: %s; "+
			"if this message stays after that, paste the new results as values", recalculate),
	missingText: bilingual.Errorf("工作簿已损坏（缺少文本），请重新保存",
		"the workbook is damaged (a text is missing): save it again"),
	concealed: bilingual.Errorf("数字格式隐藏了单元格的值，请将格式设为“常规”",
		"the number format hides the cell's value: format the cell as General"),
	distorted: bilingual.Errorf("数字格式使显示值与实际值不同，请将格式设为“常规”",
		"the number format shows another value than the cell holds: format the cell as General"),
	struckOut: bilingual.Errorf("内容带有删除线，请删除该内容或取消删除线",
		"the text is struck out: delete it, or remove the line"),
	mixedRuns: bilingual.Errorf("数字的各部分字体不同，可能含有脚注标记，请只填写数字",
		"the digits differ in their font, as a footnote mark does: type the number alone"),
	conditionalFormat: bilingual.Errorf("条件格式可能改变此数值的单位或倍数，请清除该条件格式",
		"a conditional format may change the unit or scale of this amount: remove it"),
}

// errorText matches the errors of Excel, WPS and LibreOffice, which a CSV file or a pasted value keeps as text.
// DISPIMG is what WPS stores for a picture in a cell.
var errorText = regexp.MustCompile(`^(?:#(?:N/A|(?:NAME|名称)\?|DIV/0!|(?:[A-Z]{3,10}|值)!|GETTING_DATA)` +
	`|(?:Err|错误)[:：]\d{3}|=(?:_xlfn\.)?DISPIMG\(.*)$`)

func textCell(text string) cell {
	if text != "" && strings.IndexByte("#=E错", text[0]) >= 0 && errorText.MatchString(text) {
		return cell{text: text, fault: errorValue}
	}
	return cell{text: text}
}

func (c cell) filled() bool { return c.text != "" || c.fault != 0 }

// line is an unpacked row.
type line struct {
	number int // as a spreadsheet shows it
	cells  []cell
}

func (l *line) cell(i int) cell {
	if i < len(l.cells) {
		return l.cells[i]
	}
	return cell{}
}

// at returns a cell to change, and extends the line up to it.
func (l *line) at(i int) *cell {
	l.cells = append(l.cells, make([]cell, max(0, i+1-len(l.cells)))...)
	return &l.cells[i]
}

// first returns the index of the first filled cell, or -1.
func (l *line) first() int { return slices.IndexFunc(l.cells, cell.filled) }

// packed holds a row's cells in about as many bytes as CSV needs. Each cell starts with a varint: the length of its
// text or the number of its shared string, followed by two bits. Fault, flags and scale come next if any is set.
type packed string

const isShared, hasDetails = 1, 2

func pack(cells []cell) packed { return packed(appendPacked(make([]byte, 0, 512), cells)) }

func appendPacked(b []byte, cells []cell) []byte {
	for _, c := range cells {
		head := uint64(len(c.text)) << 2
		if c.shared != 0 {
			head, c.text = uint64(c.shared)<<2|isShared, ""
		}
		if c.fault != 0 || c.flags != 0 || c.scale != 0 {
			b = append(binary.AppendUvarint(b, head|hasDetails), byte(c.fault), byte(c.flags), c.scale)
		} else {
			b = binary.AppendUvarint(b, head)
		}
		b = append(b, c.text...)
	}
	return b
}

// next returns the first cell and the others.
func (p packed) next(shared *sharedStrings) (c cell, rest packed) {
	head, n := binary.Uvarint([]byte(p[:min(len(p), binary.MaxVarintLen32)]))
	if p = p[n:]; head&hasDetails != 0 {
		c.fault, c.flags, c.scale, p = fault(p[0]), cellFlags(p[1]), p[2], p[3:]
	}
	if head&isShared != 0 {
		c.shared = int32(head >> 2)
		c.text = shared.texts[c.shared-1]
		return c, p
	}
	c.text = string(p[:head>>2])
	return c, p[head>>2:]
}
