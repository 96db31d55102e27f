package core

import (
	"maps"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/page"
)

// refill completes a page with what was entered, and with what is wrong with it.
func refill(v *Visit, p *page.Page) {
	summary := &page.Message{Tone: page.Bad, Title: v.T("请先更正以下问题", "There is a problem")}
	unlisted := maps.Clone(v.In.Errors)
	p.Walk(func(b page.Block) {
		f, ok := b.(*page.Form)
		if !ok {
			return
		}
		f.Fill(v.In.Values, v.In.Errors)
		for _, field := range f.AllFields() {
			field.Kept = v.In.KeptFiles(field)
			if field.Error != "" {
				summary.Links = append(summary.Links,
					page.Link{Text: strings.TrimRight(field.Label, "。.") + v.T("：", ": ") + field.Error, Href: "#" + field.Name})
				delete(unlisted, field.Name)
			}
		}
	})
	summary.Lines = slices.Sorted(maps.Values(unlisted))
	if v.In.Failed() && len(v.In.Files) > 0 && v.work == nil {
		summary.Lines = append(summary.Lines,
			v.T("此页不保留已选文件，请重新选择。", "This page does not keep files, so choose them again."))
	}
	p.Prepend(v.Report...)
	if v.In.Failed() {
		p.Failed = true
		p.Prepend(summary)
	}
}
