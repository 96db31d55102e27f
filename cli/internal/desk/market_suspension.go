package desk

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

// wholeMarket is the instrument of a suspension of all. The ledger keeps it apart from those of single instruments.
const wholeMarket = ""

// suspensions returns what is suspended in the own party's market.
func (v *visit) suspensions() (instruments []string) {
	for _, b := range list(v, func(cursor string) ([]tx.BookStatus, api.Page, error) {
		out, err := marketdata.NewTradingClient(v.client.Conn()).ListBooks(v.ctx,
			&marketdata.ListBooksRequest{Market: venueOf(v.self.Role).id, Cursor: cursor})
		return out.GetBooks(), out.GetPage(), err
	}) {
		if b.MarketSuspended && len(instruments) == 0 {
			instruments = append(instruments, wholeMarket)
		}
		if b.Suspended {
			instruments = append(instruments, b.Instrument)
		}
	}
	return instruments
}

func (v *visit) suspendedName(instrument string) string {
	return cmp.Or(instrument, v.T("全部品种", "all vintages"))
}

func (v *visit) suspendedText(instrument string) string {
	return v.T("%v已暂停交易。", "Trading in %v is suspended.", v.suspendedName(instrument))
}

func (v *visit) resumeLink(instrument string) page.Link {
	return page.Link{Text: v.T("恢复%v的交易", "Resume trading in %v", v.suspendedName(instrument)),
		Href: v.action("SuspendTrading", "Instrument", instrument, "Suspended", "no")}
}

func (v *visit) addSuspensions(a *agenda) {
	for _, instrument := range v.suspensions() {
		task := page.Task{Link: v.resumeLink(instrument), Status: v.T("已暂停交易", "Suspended"), Tone: page.Bad}
		if a.begun("SuspendTrading", "Instrument", instrument, "Suspended", false) {
			v.addBegun(a, task)
		} else {
			a.todo = append(a.todo, task)
		}
	}
}

// futileSuspensions explains why the ledger finds that a suspension or its end changes nothing.
func (v *visit) futileSuspensions(operations []tx.Operation) *page.Message {
	m := &page.Message{}
	if len(operations) != 1 || operations[0].GetSuspendTrading() == nil {
		return m
	}
	o, suspended := operations[0].GetSuspendTrading(), v.suspensions()
	switch {
	case v.err != nil:
	case o.Suspended:
		m.Lines = []string{v.suspendedText(o.Instrument)}
	case o.Instrument != wholeMarket && slices.Contains(suspended, wholeMarket):
		m.Lines = []string{v.T("全部品种已整体暂停，不能只恢复其中之一。请先逐个暂停仍须停牌的品种，再恢复全部品种。",
			"The whole market is suspended, so one vintage cannot resume alone. "+
				"Suspend each vintage that must stay closed, and then resume all.")}
		m.Links = []page.Link{v.resumeLink(wholeMarket)}
	default:
		m.Lines = []string{v.T("没有针对%v的暂停。单独暂停的品种须逐个恢复。",
			"There is no suspension of %v. A vintage that was suspended by itself is resumed by itself.", v.suspendedName(o.Instrument))}
		for _, instrument := range suspended {
			m.Links = append(m.Links, v.resumeLink(instrument))
		}
	}
	return m
}
