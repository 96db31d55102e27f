package trading

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

// wholeMarket is the instrument of a suspension of all. The ledger keeps it apart from those of single instruments.
const wholeMarket = ""

// suspensions returns what is suspended in the own party's market.
func suspensions(v *core.Visit) (instruments []string) {
	for _, b := range core.List(v, marketdata.NewTradingClient(v.Client.Conn()).ListBooks, &marketdata.ListBooksRequest{Market: domain.VenueOf(v.Self.Role).ID},
		(*marketdata.ListBooksResponse).GetBooks) {
		if b.MarketSuspended && len(instruments) == 0 {
			instruments = append(instruments, wholeMarket)
		}
		if b.Suspended {
			instruments = append(instruments, b.Instrument)
		}
	}
	return instruments
}

func suspendedName(v *core.Visit, instrument string) string {
	return cmp.Or(instrument, v.T("全部品种", "all vintages"))
}

func suspendedText(v *core.Visit, instrument string) string {
	return v.T("%v已暂停交易。", "Trading in %v is suspended.", suspendedName(v, instrument))
}

func resumeLink(v *core.Visit, instrument string) page.Link {
	return page.Link{Text: v.T("恢复%v的交易", "Resume trading in %v", suspendedName(v, instrument)),
		Href: v.Action("SuspendTrading", "Instrument", instrument, "Suspended", "no")}
}

func addSuspensions(v *core.Visit, a *core.Agenda) {
	for _, instrument := range suspensions(v) {
		task := page.Task{Link: resumeLink(v, instrument), Status: v.T("已暂停交易", "Suspended"), Tone: page.Bad}
		if a.Begun("SuspendTrading", "Instrument", instrument, "Suspended", false) {
			v.AddBegun(a, task)
		} else {
			a.Todo = append(a.Todo, task)
		}
	}
}

// futileSuspensions explains why the ledger finds that a suspension or its end changes nothing.
func futileSuspensions(v *core.Visit, operations []tx.Operation) *page.Message {
	m := &page.Message{}
	if len(operations) != 1 || operations[0].GetSuspendTrading() == nil {
		return m
	}
	o, suspended := operations[0].GetSuspendTrading(), suspensions(v)
	switch {
	case v.Err != nil:
	case o.Suspended:
		m.Lines = []string{suspendedText(v, o.Instrument)}
	case o.Instrument != wholeMarket && slices.Contains(suspended, wholeMarket):
		m.Lines = []string{v.T("全部品种已整体暂停，不能只恢复其中之一。请先逐个暂停仍须停牌的品种，再恢复全部品种。",
			"The whole market is suspended, so one vintage cannot resume alone. "+
				"Suspend each vintage that must stay closed, and then resume all.")}
		m.Links = []page.Link{resumeLink(v, wholeMarket)}
	default:
		m.Lines = []string{v.T("没有针对%v的暂停。单独暂停的品种须逐个恢复。",
			"There is no suspension of %v. A vintage that was suspended by itself is resumed by itself.", suspendedName(v, o.Instrument))}
		for _, instrument := range suspended {
			m.Links = append(m.Links, resumeLink(v, instrument))
		}
	}
	return m
}
