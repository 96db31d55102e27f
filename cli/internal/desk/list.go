package desk

import (
	"bytes"

	"carbonledger/cli/internal/desk/page"
)

// table returns a table with a text for when it is empty, and columns that are separated by "|".
func (v *visit) table(title, columns page.Text) *page.Table {
	t := page.NewTable(title.In(v.Language), columns.In(v.Language))
	t.Empty = v.T("暂无记录。", "None.")
	return t
}

// downloadKey names the table of a page that is wanted as a file.
const downloadKey = "download"

// downloadable offers a table as a file with this name.
func (v *visit) downloadable(name string, t *page.Table) *page.Table {
	query := v.r.URL.Query()
	query.Set(downloadKey, name)
	t.Download = v.r.URL.EscapedPath() + "?" + query.Encode()
	return t
}

func (v *visit) writeTable(p *page.Page) {
	name := v.in.Values.Get(downloadKey)
	wanted := v.downloadable(name, &page.Table{}).Download
	p.Walk(func(b page.Block) {
		if t, ok := b.(*page.Table); ok && t.Download == wanted && !v.answered {
			var content bytes.Buffer
			err := t.WriteCSV(&content)
			v.sendFile(name+".csv", content.Bytes(), err)
		}
	})
	if !v.answered {
		v.notFound()
		v.writeFailure()
	}
}
