package desk

import (
	"maps"
	"slices"

	"carbonledger/cli/internal/desk/page"
)

// refill completes a page with what was entered, and with what is wrong with it.
func (v *visit) refill(p *page.Page) {
	summary := &page.Message{Tone: page.Bad, Title: v.T("请先更正以下问题", "There is a problem")}
	unlisted := maps.Clone(v.in.Errors)
	p.Walk(func(b page.Block) {
		f, ok := b.(*page.Form)
		if !ok {
			return
		}
		f.Fill(v.in.Values, v.in.Errors)
		for _, field := range f.AllFields() {
			if field.Error != "" {
				summary.Links = append(summary.Links,
					page.Link{Text: field.Label + v.T("：", ": ") + field.Error, Href: "#" + field.Name})
				delete(unlisted, field.Name)
			}
		}
	})
	summary.Lines = slices.Sorted(maps.Values(unlisted))
	if v.in.Failed() && len(v.in.Files) > 0 {
		summary.Lines = append(summary.Lines,
			v.T("浏览器不会保留已选文件，请重新选择。", "The browser does not keep files, so choose them again."))
	}
	if p.Blocks = slices.Concat(v.report, p.Blocks); v.in.Failed() {
		p.Failed, p.Blocks = true, slices.Insert(p.Blocks, 0, page.Block(summary))
	}
}
