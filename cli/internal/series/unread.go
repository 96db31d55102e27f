package series

import (
	"slices"

	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/internal/bilingual"
	"carbonledger/internal/textfile"
)

// findUnread reports unknown columns that may hold readings of a sum: those with almost an input's name, and all others
// while a sum has no column.
func (r *Report) findUnread(l *layout, result *Result) {
	var missing, unknown []string
	for _, s := range result.Sums {
		if s.Series == "" && !slices.Contains(missing, s.Input) {
			missing = append(missing, s.Input)
		}
	}
	for _, title := range l.stream.Header {
		name, _, _ := splitTitle(title)
		_, known := r.input(name)
		if known || title == "" || slices.Contains(timeNames, table.HeaderKey(name)) {
			continue
		}
		meant := r.similarSum(name)
		if meant == "" {
			unknown = append(unknown, parse.Quote(title))
			continue
		}
		missing = slices.DeleteFunc(missing, func(input string) bool { return input == meant })
		result.add(unreadColumn, 0, func() bilingual.Text {
			return bilingual.New("未读取%s列：如指%s，请更正列名，否则请删除该列",
				"column %s was not read: name it %s if that is meant, or remove it", parse.Quote(title), meant)
		})
	}
	if len(missing) > 0 && len(unknown) > 0 {
		result.add(unreadColumn, 0, func() bilingual.Text {
			return bilingual.New("没有名为%s的列，而%s未被读取：请更正列名，或补充缺少的列",
				"no column is named %s, and %s went unread: correct the header, or add the missing column",
				enumerate(missing), enumerate(unknown))
		})
	}
}

// similarSum returns the sum of which name may be a misspelling, or "".
func (r *Report) similarSum(name string) (meant string) {
	most := min(2, len(name)/4)
	for _, in := range r.inputs() {
		if d := textfile.EditDistance(name, in.name); d <= most && in.additive() {
			meant, most = in.name, d-1
		}
	}
	return meant
}
