package network

import (
	"errors"
	"strings"

	"carbonledger/cli/internal/accounts"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/openingpages"
	"carbonledger/cli/position"
	"carbonledger/tx"
)

func showOpening(f *core.Form) {
	f.Page.Lead = f.T("从原登记系统迁入余额，分两步，使用同一组表格："+
		"先与生态环境部会签总数，这须是账本的第一笔业务；开立所缺账户后，再登记各分页。",
		"An earlier register's position comes in two steps, from the same tables. First sign the totals with the ministry, "+
			"as the ledger's first transaction. Then open the missing accounts, and book the pages.")
	f.Inputs.Fields = []page.Field{{Name: sourceField, Control: page.Files,
		Label: f.T("期初余额的全部表格", "All tables of the position")}}
}

func addOpeningPages(v *core.Visit, a *core.Agenda) {
	if missing := v.Head.OpeningPagesMissing; missing > 0 {
		a.Todo = append(a.Todo, page.Task{Link: v.ActionLink("BringForwardPage"), Tone: page.Bad,
			Status: v.T("还差%v页", "Pages missing: %v", missing),
			Detail: v.T("全部登记之前，账本不办理日常业务。", "The ledger does no daily business until all are booked.")})
	}
}

// openingPosition reads and checks the tables. It returns nil if the form has failed.
func openingPosition(v *core.Visit) (p *position.Source, pages [][]byte) {
	founding := &v.Config.Founding
	v.In.File(sourceField) // there must be one
	readSources(v, func(dir string) (err error) {
		p, err = position.Open(dir)
		if err != nil {
			return err
		}
		// Only the genesis document is the same in both steps, whose pages must be equal.
		p.ResolveCodes(founding.Parties)
		network := position.Network{Instruments: founding.Instruments, Accounts: accounts.Founding(founding),
			Version: founding.ProtocolVersion, Today: v.Head.Day}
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

func readOpeningTotals(f *core.Form) []any {
	p, pages := openingPosition(f.Visit)
	if p == nil {
		return nil
	}
	if notes := p.Notes; len(notes) > 0 {
		f.Details = func(v *core.Visit) []page.Block {
			return []page.Block{&page.Message{Title: v.T("表格读取说明", "How the table was read"), Lines: notes}}
		}
	}
	return []any{p.Totals(pages)}
}

func readOpeningPages(f *core.Form) []any {
	missing := int(f.Head.OpeningPagesMissing)
	if missing == 0 {
		f.In.Fail("", "没有待登记的分页：总数尚未会签，或分页已全部登记。",
			"No page is missing. The totals are not signed yet, or all pages are booked.")
		return nil
	}
	_, pages := openingPosition(f.Visit)
	messages := []any{} // nil would mean that the request is handled
	for _, content := range pages[max(0, len(pages)-missing):] {
		messages = append(messages, &tx.BringForwardPage{Page: content})
	}
	return messages
}
