package compliance

import (
	"maps"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"carbonledger/cli/internal/bulk"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// heldBy returns the allocations of which a province's account has a part.
func heldBy(v *core.Visit, province string) []tx.Allocation {
	return heldFor(v, province, sync.OnceValue(func() (companies []string) {
		for _, p := range v.Parties() {
			if p.Role == tx.KeyEmittingEntity && p.Region == province && p.ClosedHeight == 0 {
				companies = append(companies, p.Id)
			}
		}
		return companies
	}))
}

// heldFor returns what a province holds for some companies. The API has no list of allocations, so this makes one query
// for each company and each vintage in the province's account.
func heldFor(v *core.Visit, province string, companies func() []string) (all []tx.Allocation) {
	for _, h := range domain.Holdings(v, province) {
		if h.RegistryAvailable == 0 {
			continue
		}
		for _, id := range companies() {
			all = append(all, tx.Allocation{Entity: id, Instrument: h.Instrument})
		}
	}
	const parallel = 8
	var group errgroup.Group
	group.SetLimit(parallel)
	for i, a := range all {
		group.Go(func() error {
			out, err := v.Client.GetAllocation(v.Ctx, &api.GetAllocationRequest{Entity: a.Entity, Instrument: a.Instrument})
			all[i].AtRegion = out.GetAllocation().AtRegion
			if api.IsNotFound(err) {
				return nil
			}
			return err
		})
	}
	v.Fail(group.Wait())
	return slices.DeleteFunc(all, func(a tx.Allocation) bool { return a.AtRegion == 0 })
}

// awaitingRelease returns the companies that have enough for a year, but only with what the rules put in their
// province's account.
func awaitingRelease(v *core.Visit, province string, year tx.Year, risks []tx.Risk) map[string]bool {
	spare := map[string]tx.Tonnes{}
	for _, r := range risks {
		if open := r.Due - r.Covered; r.Gap == 0 && r.Submitted < open {
			spare[r.Entity] = max(0, r.Usable-open)
		}
	}
	if province == "" || len(spare) == 0 {
		return nil
	}
	c, waiting := domain.ReadCustody(v), map[string]bool{}
	for _, a := range heldFor(v, province, func() []string { return slices.Collect(maps.Keys(spare)) }) {
		if vintage := c.Vintages[a.Instrument]; pays(c.Parameters, vintage, year) && c.Required(a.Entity, vintage) {
			spare[a.Entity] -= a.AtRegion
			if spare[a.Entity] < 0 {
				waiting[a.Entity] = true
			}
		}
	}
	return waiting
}

// release is what a province holds for a company, and the step that takes it out of that account.
type release struct {
	tx.Allocation
	// step has an address only for the registry, which starts it.
	step page.Link
	// ready is false while the allowances are meant to stay.
	ready bool
	// action is the step as a spreadsheet names it.
	action page.Text
	year   tx.Year
	due    tx.Day
}

var heldStatus = text("省级账户代持", "Held by the province")

var releaseSigners = text("由注册登记机构发起，省级主管部门会签。",
	"The registry starts this, and the province signs too.")

func releases(v *core.Visit, province string) (all []release) {
	c, risks := domain.ReadCustody(v), map[tx.Year][]tx.Risk{}
	for _, a := range heldBy(v, province) {
		year := c.Vintages[a.Instrument]
		if _, read := risks[year]; !read {
			risks[year] = listRisks(v, api.ListRisksRequest{Year: year, Region: province})
		}
		i := slices.IndexFunc(risks[year], func(r tx.Risk) bool { return r.Entity == a.Entity && r.Due > 0 })
		fulfilled := i >= 0 && risks[year][i].Standing == tx.StandingCovered
		r := release{Allocation: a, year: year, ready: fulfilled || c.ForAll(year), step: page.Link{
			Text: v.T("释放%[2]v配额%[1]v", "Release %v of %v", a.AtRegion, a.Instrument),
			Href: v.Action("TransferByLaw", "Kind", int(tx.Release), "From", province, "To", a.Entity,
				"Instrument", a.Instrument, "Tonnes", int64(a.AtRegion)),
		}}
		r.action = bulk.ActionRelease
		if !fulfilled {
			r.due = domain.Deadline(c.Parameters, year)
		}
		if !fulfilled && c.UntilCovered(a.Entity, year) {
			r.ready = i >= 0 && risks[year][i].Submitted == 0 // the ledger refuses it while an application waits
			r.action = bulk.ActionSurrender
			r.step = page.Link{Href: v.Action("ForceSurrender", "Entity", a.Entity, "Year", year),
				Text: v.T("从省级账户清缴%v年度配额", "Surrender for %v from the province's account", year)}
		}
		if !r.ready {
			r.action = bulk.ActionHold
		}
		if !v.Is(tx.Registry) {
			r.step.Href = ""
		}
		all = append(all, r)
	}
	return all
}

// holdingProvinces returns the provinces that have allowances in their accounts: for a province, at most itself.
func holdingProvinces(v *core.Visit) (provinces []string) {
	if v.Is(tx.RegionDepartment) {
		provinces = []string{v.Self.Id}
	} else {
		for _, p := range v.Parties() {
			if p.Role == tx.RegionDepartment {
				provinces = append(provinces, p.Id)
			}
		}
	}
	return slices.DeleteFunc(provinces, func(id string) bool {
		return !slices.ContainsFunc(domain.Holdings(v, id), func(h tx.Holding) bool { return h.RegistryAvailable > 0 })
	})
}

// mostProvincesRead bounds the provinces whose releases one page lists, because each takes a query for every company.
const mostProvincesRead = 3

func addReleases(v *core.Visit, a *core.Agenda) {
	provinces, title := holdingProvinces(v), v.Show(domain.StepOf("release").Name)
	if len(provinces) > mostProvincesRead {
		a.Todo = append(a.Todo, v.Task(title, v.Link("allocation"), v.T("%v个省份", "%v provinces", len(provinces)), 0))
		return
	}
	for _, province := range provinces {
		var open, begun []release
		for _, r := range releases(v, province) {
			if a.Begun("TransferByLaw", "From", province, "To", r.Entity, "Instrument", r.Instrument) ||
				a.Begun("ForceSurrender", "Entity", r.Entity, "Year", r.year) {
				begun = append(begun, r)
			} else if r.ready {
				open = append(open, r)
			}
		}
		if len(begun) > 0 {
			v.AddBegun(a, releaseTask(v, province, begun))
		}
		if len(open) > 0 && v.Is(tx.Registry) {
			a.Todo = append(a.Todo, releaseTask(v, province, open))
		} else if len(open) > 0 {
			core.AddWaiting(v, a, releaseTask(v, province, open), heldStatus, askRegistry)
		}
	}
}

func releaseTask(v *core.Visit, province string, all []release) page.Task {
	link, about, due := all[0].step, v.Name(all[0].Entity), tx.Day(0)
	if len(all) > 1 {
		link = page.Link{Text: v.Show(domain.StepOf("release").Name)}
		about = v.T("%v，共%v项", "%v, %v items", v.Name(province), len(all))
	}
	if link.Href == "" {
		link.Href = domain.CustodyLink(v, province).Href
	}
	for _, r := range all {
		if due == 0 || r.due != 0 && r.due < due {
			due = r.due
		}
	}
	return v.Task(link.Text, link.Href, v.T("%v。%v", "%v. %v", about, releaseSigners), due)
}

func heldPage(v *core.Visit, province string) *page.Page {
	t := v.Table(text("代持明细", "Held for companies"),
		text("单位|品种|数量（吨）|下一步", "Company|Vintage|Tonnes|Next step"))
	t.Empty = v.T("该省级账户目前没有代持的配额。", "The province holds no allowances for its companies.")
	all := releases(v, province)
	for _, r := range all {
		step := page.Cell{Text: r.step.Text, Href: r.step.Href}
		if !r.ready {
			step.Note = v.T("为履约而代持，暂无须办理。", "Held to secure the surrender. Nothing is due yet.")
		}
		t.Row(v.CompanyCell(r.Entity), r.Instrument, r.AtRegion, step)
	}
	if v.In.Values.Has(core.DownloadKey) {
		addSheetColumns(v, t, all)
	}
	p := &page.Page{Title: domain.CustodyLink(v, province).Text, Lead: v.Show(releaseSigners)}
	if buttons := sheetButtons(v, all); len(buttons) > 0 && v.Is(tx.Registry) {
		p.Lead += v.T("批量办理时，请先点击“导出到Excel”，核对后上传。",
			` For many companies, choose "Download for Excel", check the list and upload it.`)
		p.Add(buttons)
	}
	p.Add(v.Downloadable("held", t))
	return p
}

// addSheetColumns completes the download as a table of releases and of forced surrenders. Programs read the other
// columns, so these come last.
func addSheetColumns(v *core.Visit, t *page.Table, all []release) {
	core.DescribeAccounts(v, t)
	t.Columns = append(t.Columns, v.T("账户", "Account"), v.T("年度", "Year"), v.Show(bulk.ActionHeader))
	for i, r := range all {
		t.Rows[i] = append(t.Rows[i], []page.Cell{{Text: r.Entity}, {Text: v.Show(r.year)}, {Text: v.Show(r.action)}}...)
	}
}

// sheetButtons lead to the forms for the steps that are due.
func sheetButtons(v *core.Visit, all []release) (buttons page.Buttons) {
	add := func(action page.Text, operation string) {
		if slices.ContainsFunc(all, func(r release) bool { return r.action == action }) {
			buttons = append(buttons, core.SheetLink(v, operation))
		}
	}
	add(bulk.ActionRelease, "TransferByLaw")
	add(bulk.ActionSurrender, "ForceSurrender")
	return buttons
}

// nextRelease links a receipt to what a province's account still holds after an issue or a release.
func nextRelease(o *core.Receipt, done []tx.Operation) {
	v := o.Visit
	read := func() {
		var provinces []string
		for _, op := range done {
			if m := op.GetIssueAllowances(); m.GetBeneficiary() != "" {
				provinces = core.AppendNew(provinces, m.To)
			} else if m := op.GetTransferByLaw(); m.GetKind() == tx.Release {
				provinces = core.AppendNew(provinces, m.From)
			} else if m := op.GetIssueTable(); m != nil {
				for _, t := range domain.DrawnTables(v, m.Year, m.Table) {
					provinces = core.AppendNew(provinces, t.Region)
				}
			}
		}
		for _, province := range provinces[:min(len(provinces), mostProvincesRead)] { // the home page leads to all
			if open := slices.DeleteFunc(releases(v, province), func(r release) bool { return !r.ready }); len(open) > 0 {
				t := releaseTask(v, province, open)
				o.Step("仍有配额在省级账户中。%v：%v", "Allowances are still in the province's account. %v: %v", t.Text, t.Detail)
				o.Links = slices.Insert(o.Links, 0, t.Link)
			}
		}
	}
	if v.Is(domain.Deciders...) && !v.Attempt(read) {
		o.Unread()
	}
}
