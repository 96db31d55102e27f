package core

import (
	"cmp"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
)

// Receipt is what a booked draft has achieved, and what comes next. It is read from the ledger as it stands.
type Receipt struct {
	*Lookup
	Draft *draft.Draft
	// Repetition is set unless the booking is known to be new. If it gets lines, it replaces the confirmation.
	Repetition *page.Message
	// Earlier is set if the draft was found to be booked already.
	Earlier bool

	Title          string
	Results, Steps []string
	Links          []page.Link
}

func (o *Receipt) SetTitle(zh, en string) { o.Title = cmp.Or(o.Title, o.Visit.T(zh, en)) }

func (o *Receipt) Result(zh, en string, values ...any) {
	o.Results = AppendNew(o.Results, o.Visit.T(zh, en, values...))
}

func (o *Receipt) Step(zh, en string, values ...any) {
	o.Steps = AppendNew(o.Steps, o.Visit.T(zh, en, values...))
}

func (o *Receipt) Link(text, href string) {
	if href != "" {
		o.Links = AppendNew(o.Links, page.Link{Text: text, Href: href})
	}
}

// LinkScreen leads to the first of some screens of the menu that the desk's role has.
func (o *Receipt) LinkScreen(paths ...string) {
	for _, path := range paths {
		if s := o.Visit.Openable(path); s != nil {
			o.Link(o.Visit.T("前往“%v”", "Go to %v", s.Menu), o.Visit.Link(path))
			return
		}
	}
}

// Unread says that a result is missing from the receipt.
func (o *Receipt) Unread() {
	o.Step("未能读取办理结果，请稍后刷新本页。", "The result could not be read. Reload this page later.")
}
