package table

import (
	"regexp"
	"strings"
)

// points finds amounts such as 48.500 in a file in which nothing shows whether a point separates decimals or thousands.
// They get a note and are not refused, because meters write three decimals too.
type points struct {
	// decimal is set by a number such as 0.5, and by commas between cells, which rule out decimal commas.
	decimal  bool
	doubtful string
}

var groupedByPoint = regexp.MustCompile(`^-?[1-9]\d{0,2}\.\d{3}$`)

func (p *points) see(c *boundColumn, text string) {
	if !p.decimal && c.Kind.amount() && strings.Contains(text, ".") {
		p.decimal, p.doubtful = !groupedByPoint.MatchString(text), text
	}
}

func (t *Table) notePoints() {
	if !t.points.decimal && t.points.doubtful != "" {
		t.note("请核对：%s等数值中的点按小数点读取；如为千位分隔符，请去掉",
			"warning: amounts such as %s are read with a decimal point; if it separates thousands, remove it", t.points.doubtful)
	}
}
