package desk

import (
	"slices"

	"carbonledger/cli/internal/desk/page"
)

func showActions(v *visit) *page.Page {
	links := make([][]page.Link, len(v.catalog.Headings))
	for _, r := range v.ownRules() {
		i := slices.Index(v.catalog.Headings, v.catalog.Action(r.Operation).Heading)
		links[i] = append(links[i], v.actionLink(r.Operation))
	}
	other := &links[len(links)-1]
	*other = append(*other, page.Link{Text: v.T("查看参数", "See the parameters"), Href: v.link("parameters")})
	if v.config.Documents != nil {
		*other = append(*other, v.uploadLaterLink())
	}
	p := &page.Page{
		Title: v.T("全部业务", "All actions"),
		Lead: v.T("每项业务经您核对并签名后才会登记。须多人签名的业务，账本在最后一人签名时才检查其内容。",
			"Nothing is booked until you have checked and signed it. If several people sign, the ledger checks the content only at the last."),
	}
	for i, heading := range v.catalog.Headings {
		if len(links[i]) > 0 {
			p.Add(&page.Directory{Title: heading.In(v.Language), Links: links[i]})
		}
	}
	return p
}
