package page

import "slices"

// Imprint identifies a printed document. Empty parts are left out.
type Imprint struct{ Issuer, Number, Date string }

func (Imprint) Kind() string { return "imprint" }

// AsDocument lays out a finished page as an A4 sheet with an imprint. The links follow its button for printing.
func (p *Page) AsDocument(imprint Imprint, links ...Link) {
	head := []Block{imprint}
	if p.Lead != "" {
		head, p.Lead = append(head, Paragraph(p.Lead)), ""
	}
	p.Blocks = slices.Concat(head, p.Blocks, []Block{PrintButton{}, Buttons(links)})
	p.Styles = append(p.Styles, "document.css")
}
