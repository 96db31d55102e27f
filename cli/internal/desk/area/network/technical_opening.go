package network

import (
	"errors"
	"strings"

	"carbonledger/cli/internal/accounts"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/openingpages"
	register "carbonledger/cli/position"
	"carbonledger/tx"
)

func openingPositionForm(v *core.Visit, p *page.Page) []page.Field {
	p.Lead = v.T("从原登记系统迁入余额，分两步，使用同一组表格：先与生态环境部会签总数，这须是账本的第一笔业务；开立所缺账户后，再登记各分页。",
		"An earlier register's position comes in two steps, from the same tables. First sign the totals with the ministry, "+
			"as the ledger's first transaction. Then open the missing accounts, and book the pages.")
	return []page.Field{{Name: sourceField, Control: page.Files, Label: v.T("期初余额的全部表格", "All tables of the position")}}
}

func addOpeningPages(v *core.Visit, a *core.Agenda) {
	if missing := v.Head.OpeningPagesMissing; missing > 0 {
		a.Todo = append(a.Todo, page.Task{Link: v.ActionLink("BringForwardPage"), Tone: page.Bad,
			Status: v.T("还差%v页", "Pages missing: %v", missing),
			Detail: v.T("全部登记之前，账本不办理日常业务。", "The ledger does no daily business until all are booked.")})
	}
}

// openingPosition reads and checks the tables. It returns nil if the form has failed.
func openingPosition(v *core.Visit) (p *register.Source, pages [][]byte) {
	founding := &v.Config.Founding
	v.In.File(sourceField) // there must be one
	readSources(v, func(dir string) (err error) {
		p, err = register.Open(dir)
		if err != nil {
			return err
		}
		// Only the genesis document is the same in both steps, whose pages must be equal.
		p.ResolveCodes(founding.Parties)
		network := register.Network{
			Instruments: founding.Instruments, Accounts: accounts.Founding(founding), Version: founding.ProtocolVersion, Today: v.Head.Day,
		}
		if problems, count := p.Check(network); count > 0 {
			return errors.New(strings.Join(problems, "; "))
		}
		pages, err = openingpages.Cut(&p.Rows, network.Version)
		return err
	})
	if v.Err != nil || v.In.Failed() {
		return nil, nil
	}
	return p, pages
}

func submitOpeningTotals(v *core.Visit) {
	p, pages := openingPosition(v)
	if p == nil {
		return
	}
	from := signing.NewOrigin(v)
	if notes := p.Notes; len(notes) > 0 {
		from.Details = func(v *core.Visit) []page.Block {
			return []page.Block{&page.Message{Title: v.T("表格读取说明", "How the table was read"), Lines: notes}}
		}
	}
	signing.ProposeFor(v, v.Self.Id, []tx.Operation{form.Wrap(p.Totals(pages))}, from)
}

func submitOpeningPages(v *core.Visit) {
	missing := int(v.Head.OpeningPagesMissing)
	if missing == 0 {
		v.In.Fail("", "没有待登记的分页：总数尚未会签，或分页已全部登记。", "No page is missing. The totals are not signed yet, or all pages are booked.")
		return
	}
	_, pages := openingPosition(v)
	var messages []any
	for _, content := range pages[max(0, len(pages)-missing):] {
		messages = append(messages, &tx.BringForwardPage{Page: content})
	}
	signing.Propose(v, messages...)
}
