package domain

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/tx"
)

func CCERData(v *core.Visit) ccerdata.CCERDataClient {
	return ccerdata.NewCCERDataClient(v.Client.Conn())
}

// CCERMethodologies lists the methodologies in force on a day, or all if the day is 0.
func CCERMethodologies(v *core.Visit, on tx.Day) []tx.Methodology {
	return core.List(v, CCERData(v).ListMethodologies, &ccerdata.ListMethodologiesRequest{InForce: on},
		(*ccerdata.ListMethodologiesResponse).GetMethodologies)
}

// CCERBatches lists a project's batches, or all batches if project is 0.
func CCERBatches(v *core.Visit, project tx.ProjectNumber) []tx.ProductQuote {
	return core.List(v, CCERData(v).ListProducts, &ccerdata.ListProductsRequest{Project: project},
		(*ccerdata.ListProductsResponse).GetProducts)
}

// OwnCCER lists the CCER that the desk's party holds.
func OwnCCER(v *core.Visit) []tx.ReductionHolding { return CCERHoldings(v, v.Self.Id) }

// CCERHoldings lists the CCER that a party holds.
func CCERHoldings(v *core.Visit, party string) []tx.ReductionHolding {
	all := core.List(v, v.Client.ListReductionHoldings, &api.ListReductionHoldingsRequest{Party: party},
		(*api.ListReductionHoldingsResponse).GetHoldings)
	return slices.DeleteFunc(all, func(h tx.ReductionHolding) bool { return h.Tonnes == 0 })
}

// FreeCCER lists a party's CCER that are not offered, pledged or frozen.
func FreeCCER(v *core.Visit, party string) []tx.ReductionHolding {
	held := core.List(v, v.Client.ListReductionHoldings, &api.ListReductionHoldingsRequest{Party: party},
		func(out *api.ListReductionHoldingsResponse) []tx.ReductionHolding {
			for i, h := range out.GetHoldings() {
				if split := HoldingOf(out.Encumbered, h.Batch); split.Party != "" {
					out.Holdings[i].Tonnes = split.RegistryAvailable
				}
			}
			return out.GetHoldings()
		})
	return slices.DeleteFunc(held, func(h tx.ReductionHolding) bool { return h.Tonnes == 0 })
}

func CCERMethodologyName(v *core.Visit, m *tx.PublishMethodology) string {
	return cmp.Or(v.T(m.ChineseName, m.Name), m.Name, m.Code)
}

func CCERBatchOptions(v *core.Visit) (all []page.Option) {
	for _, b := range CCERBatches(v, 0) {
		all = append(all, page.Option{Value: b.Batch, Label: v.T("%v（%v）", "%v (%v)", b.ProjectName, b.Batch)})
	}
	return all
}

// CCERHoldingOptions offers the batches of some holdings, with their free tonnes.
func CCERHoldingOptions(v *core.Visit, held []tx.ReductionHolding) (all []page.Option) {
	names := map[string]string{}
	for _, o := range CCERBatchOptions(v) {
		names[o.Value] = o.Label
	}
	for _, h := range held {
		label := v.T("可用%v：%v", "%v free: %v", h.Tonnes, cmp.Or(names[h.Batch], h.Batch))
		all = append(all, page.Option{Value: h.Batch, Label: label})
	}
	return all
}

// CCERProjectLink returns the address of a project. It is empty for project 0, that of a batch entered by hand.
func CCERProjectLink(v *core.Visit, number tx.ProjectNumber) string {
	if number == 0 {
		return ""
	}
	return v.Link("ccer/" + number.String())
}

// CCERRetireLink returns the address of the retirement form. The batch may be empty.
func CCERRetireLink(v *core.Visit, batch string) string {
	if v.Head.ProtocolVersion < 2 {
		return v.Action("CancelCCER", "Batch", batch)
	}
	return v.Action("RetireCCER", "Batch", batch)
}

// CCERHoldingTable lists the CCER of the desk's party, with links to retire them.
func CCERHoldingTable(v *core.Visit) *page.Table {
	t := v.Table(text("持有的CCER", "CCER held"),
		text("批次|数量（吨）|办理|项目|可用（吨）", "Batch|Tonnes|Action|Project|Free (t)"))
	t.Empty = v.T("买入或获签发的CCER到账后在此列出。", "CCER appear here once they are delivered or issued to you.")
	held := OwnCCER(v)
	if len(held) == 0 {
		return t
	}
	projects, free := map[string]page.Link{}, map[string]tx.Tonnes{}
	for _, b := range CCERBatches(v, 0) {
		projects[b.Batch] = page.Link{Text: b.ProjectName, Href: CCERProjectLink(v, b.Project)}
	}
	for _, h := range FreeCCER(v, v.Self.Id) {
		free[h.Batch] = h.Tonnes
	}
	for _, h := range held {
		action := page.Link{Text: page.None}
		if free[h.Batch] > 0 {
			action = page.Link{Text: v.T("注销", "Retire"), Href: CCERRetireLink(v, h.Batch)}
		}
		t.Row(h.Batch, h.Tonnes, action, projects[h.Batch], free[h.Batch])
	}
	return t
}
