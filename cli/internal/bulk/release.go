package bulk

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/internal/bilingual"
	"carbonledger/internal/movement"
	"carbonledger/node/api"
	"carbonledger/node/api/corrections"
	"carbonledger/node/api/movements"
	"carbonledger/tx"
)

// The desk's list of what a province holds has ActionHeader, with one of these values in each row. So one file serves
// for releases and for forced surrenders.
var (
	ActionHeader    = bilingual.Pair("处理方式", "Action")
	ActionRelease   = bilingual.Pair("释放", "release")
	ActionSurrender = bilingual.Pair("清缴", "surrender")
	ActionHold      = bilingual.Pair("继续代持", "hold")
)

var actionColumn = table.Column{Name: "action", Aliases: []string{ActionHeader.ZH}}

// heldColumns are like firmColumns, but also accept the headers of the desk's list.
func heldColumns(more ...table.Column) []table.Column {
	all := firmColumns("entity", append(more, actionColumn)...)
	atDesk := map[string]string{"name": "单位", "uscc": "unified social credit code", "instrument": "vintage"}
	for i, c := range all {
		if header, ok := atDesk[c.Name]; ok {
			all[i].Aliases = append(slices.Clip(c.Aliases), header)
		}
	}
	return all
}

// action returns a row's action, or the table's own for an empty cell. It notes a row with another one as left out.
func (r *reader) action(row table.Row, company string, own bilingual.Text) bilingual.Text {
	action := cmp.Or(table.Value(row, "action", parseAction), own)
	if action != own {
		r.note(bilingual.New("处理方式为“%s”，本次不予办理", "left out, because the action is %s", action), company)
	}
	return action
}

func parseAction(s string) (bilingual.Text, error) {
	for _, known := range []bilingual.Text{ActionRelease, ActionSurrender, ActionHold} {
		if key := parse.Key(s); key == known.ZH || key == known.EN {
			return known, nil
		}
	}
	return bilingual.Text{}, bilingual.Errorf("%s不是处理方式，可选：释放、清缴、继续代持",
		"%s is not an action: use release, surrender or hold", parse.Quote(s))
}

// held returns what a company's province holds for it.
func (r *reader) held(company, instrument string) tx.Tonnes {
	out, err := r.client.GetAllocation(r.ctx, &api.GetAllocationRequest{Entity: company, Instrument: instrument})
	if !api.IsNotFound(err) {
		r.fail(err)
	}
	return out.GetAllocation().AtRegion
}

// Releases is a list of allowances that provinces hand to their companies. It also accepts the CSV of "emission status".
var Releases = &Kind{
	Done: "released", Final: true, Flags: []string{"from", "instrument", "document"}, row: releaseRow,
	Columns: heldColumns(
		tonnesColumn("释放量", "释放数量", "释放配额量", "配额量", "配额", "配额数量", "unreleased"),
		instrumentColumn, documentColumn, yearColumn),
	Ignore: append([]string{"下一步", "next step"}, statusColumns...),
}

func releaseRow(r *reader, row table.Row) (op tx.Operation, key bilingual.Text, booked bool) {
	company := r.account(row, "entity") // it may have merged since its release
	if r.action(row, company.Id, ActionRelease) != ActionRelease {
		return op, key, false
	}
	o := &tx.TransferByLaw{
		Kind: tx.Release, From: company.Region, To: company.Id, Tonnes: nonZero(row, parse.Tonnes),
		Instrument: required(r, row, "instrument", r.instrument),
		Document:   required(r, row, "document", parse.Text),
	}
	op.Operation = &tx.Operation_TransferByLaw{TransferByLaw: o}
	// The document is not part of the key: two rows could otherwise release the same tonnes twice.
	key = bilingual.New("%[2]s的%[1]s", "%s of %s", o.Instrument, o.To)
	if o.To == "" || o.Instrument == "" || o.Tonnes == 0 {
		return op, key, false
	}
	vintage := r.instruments()[o.Instrument].Vintage
	r.Table.NoteOtherYear(vintage)
	if year := cmp.Or(row.Year("year"), r.Table.HeaderYear("tonnes")); year != 0 && year != vintage {
		row.Reject("", "此行是%d年度的，但%s是%d年度的配额，请核对品种",
			"the row is for %d, but %s is the vintage %d: check the instrument", year, o.Instrument, vintage)
	}
	if from := optional(r, row, "from", r.regionID); from != "" && from != o.From {
		row.Reject("", "%s属于%s，不属于%s", "%s belongs to %s, not to %s", o.To, o.From, from)
	}
	held := r.held(o.To, o.Instrument)
	if earlier := r.earlierRelease(o); earlier != nil {
		if released := -earlier.Tonnes; released != o.Tonnes {
			row.Reject("", "%s此前已按此文号释放%s吨；如需继续释放，请使用新的文号",
				"%s was released before as %s t under this document: release more under another one", key, released)
		} else if held > 0 { // the row may be meant for a later issue of the same size
			r.note(bilingual.Pair("此前已按此文号释放，但省级账户仍有代持；如需继续释放，请使用新的文号",
				"released before under this document, but the province holds more, which needs another document"), o.To)
		}
		return op, key, true
	}
	if held < o.Tonnes {
		row.Reject("tonnes", "%[1]s为%[4]s代持的%[3]s只有%[2]s吨，请核对数量，以及是否尚未发放或已经释放",
			"%s holds %s t of %s for %s: check the amount, and whether it is issued or was released already",
			o.From, held, o.Instrument, o.To)
	}
	return op, key, false
}

// earlierRelease returns the release with the same company, vintage and document, or nil. It asks every province that
// has received units for the company: the ledger would accept the document again after the company has moved.
func (r *reader) earlierRelease(o *tx.TransferByLaw) *tx.Movement {
	provinces := []string{o.From}
	for _, lot := range r.lots(o.Instrument) {
		if lot.Beneficiary == o.To && !slices.Contains(provinces, lot.Region) {
			provinces = append(provinces, lot.Region)
		}
	}
	for _, province := range provinces {
		if m := r.releases(province)[lotKey(o.To, o.Instrument, o.Document).String()]; m != nil {
			return m
		}
	}
	return nil
}

// releases returns a province's side of its releases, by lotKey. A validator that lists no movements yields none, and
// the ledger then refuses a repeated row for its document number.
func (r *reader) releases(province string) map[string]*tx.Movement {
	key := func(m *tx.Movement) string { return lotKey(m.Counterparty, m.Instrument, m.Document).String() }
	return indexed(r, "releases "+province, key, func(cursor string) ([]tx.Movement, api.Page, error) {
		in := &movements.ListMovementsRequest{Party: province, Kind: movement.Release, Cursor: cursor}
		out, err := movements.NewMovementsClient(r.client.Conn()).ListMovements(r.ctx, in)
		if corrections.IsUnsupported(err) {
			return nil, api.Page{Complete: true}, nil
		}
		return out.GetMovements(), out.GetPage(), err
	})
}
