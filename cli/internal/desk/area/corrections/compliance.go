package corrections

import (
	"cmp"
	"maps"
	"net/url"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

func verifiedEntries(v *core.Visit, s entryScope) (all []bookedEntry) {
	results, verified := domain.Verifications(v, s.year), map[string]bool{}
	for _, r := range results {
		verified[r.Entity] = true
	}
	obligations := map[string]tx.Obligation{}
	for _, o := range domain.SupervisedObligations(v, s.year) {
		obligations[o.Entity] = o
		if o.Due > 0 && !verified[o.Entity] { // brought forward, or taken over in a merger
			results = append(results, tx.Verification{Entity: o.Entity, Year: s.year})
		}
	}
	body, computed, closed := v.Is(tx.VerificationBody), s.computed(v), s.yearClosed(v)
	for _, r := range results {
		if body && r.Verifier != v.Self.Id || !s.supervised(v, r.Entity) {
			continue
		}
		o := obligations[s.holder(r.Entity)]
		e := bookedEntry{key: r.Entity, party: r.Entity, what: v.T("%v年度经核查的排放量", "Verified emissions of %v", s.year),
			note: v.Name(r.Verifier), value: r.Tonnes, records: s.recordsOf(r.Entity, s.year),
			facts: page.Facts{{Label: v.T("应清缴", "Due"), Value: v.Show(o.Due)},
				{Label: v.T("已清缴", "Surrendered"), Value: v.Show(domain.Covered(&o))}},
			form: func() entryForm { return verifiedForm(v, r) }}
		if computed[r.Entity] {
			e.obstacle = v.T("该单位的排放量由账本计算，须重新核查并确认。",
				"The ledger computes this result. It must be verified and confirmed again.")
			e.elsewhere = page.Link{Text: v.T("打开排放数据", "Open the emission year"),
				Href: v.Link("emissions/firm/"+url.PathEscape(r.Entity), "year", s.year)}
		} else if body && closed {
			e.obstacle = v.T("该年度已关闭，须由省级主管部门发起更正。",
				"The year is closed, so the province must start the correction.")
		} else if body && o.Due > 0 && v.Head.ProtocolVersion >= domain.OwnYearSince {
			e.obstacle = v.T("应清缴量已核定，须由省级主管部门发起更正。",
				"The obligation is set, so the province must start the correction.")
		}
		all = append(all, e)
	}
	return all
}

func verifiedForm(v *core.Visit, r tx.Verification) entryForm {
	if v.Is(tx.VerificationBody) {
		o := &tx.RecordVerification{Entity: r.Entity, Year: r.Year}
		return entryForm{message: o, ask: "Tonnes ReportSha256", adapt: hintTotal,
			effect: v.T("新结果取代原结果。应清缴量在省级主管部门重新核定后才改变。",
				"The new result replaces this one. The obligation changes only when the province sets it again.")}
	}
	o := &tx.CorrectEmissions{Entity: r.Entity, Year: r.Year}
	return entryForm{message: o, ask: "Tonnes ReportSha256 Document Reason", adapt: hintTotal,
		effect: v.T("应清缴量随之改变：增加的部分须补缴，多缴的部分予以退还。须核查机构两人会签。",
			"The obligation follows: more is a supplement, and an excess is refunded. "+
				"Two people of a verification body sign too.")}
}

func surrenderEntries(v *core.Visit, s entryScope) (all []bookedEntry) {
	closed, due := s.yearClosed(v), domain.Deadline(domain.Parameters(v), s.year)
	for _, a := range domain.Applications(v, api.ListApplicationsRequest{}) {
		covers := a.Beneficiary != "" // the province decides these, and the registry all others
		if domain.ListedYear(&a) != s.year || covers == v.Is(tx.Registry) || !s.supervised(v, a.Beneficiary) ||
			a.State != tx.ApplicationApproved && a.State != tx.ApplicationReversed {
			continue
		}
		key := domain.ApplicationKey(a.Applicant, a.Application)
		e := bookedEntry{key: key, party: a.Applicant, receiver: a.Beneficiary, what: domain.ApplicationSubject(v, &a),
			value: a.Tonnes, records: s.records[key],
			note: core.JoinNames(a.Instrument+a.Batch, v.T("%v批准", "approved on %v", a.Decided), core.TypedReference(a.Application))}
		later := a.Submitted > due && v.Head.ProtocolVersion >= domain.OwnYearSince // it may have paid a supplement
		switch {
		case a.State == tx.ApplicationReversed:
			e.state = v.Label(a.State)
			e.obstacle = v.T("此申请的批准已撤销，该单位可以重新申请。",
				"This application is reversed. The company can apply again.")
		case !domain.Reversible(v, &a):
			e.obstacle = v.T("用于抵销的CCER已注销，不能撤销。如应清缴量有误，请更正排放量。",
				"The CCER of an offset are cancelled, which is final. If the obligation was wrong, correct the emissions.")
		case closed && covers && !later:
			e.obstacle = v.T("该年度已关闭，清缴不能撤销。如应清缴量有误，请更正排放量。",
				"The year is closed, so the surrender is final. If the obligation was wrong, correct the emissions.")
		}
		e.form = func() entryForm {
			c := entryForm{message: &tx.ReverseSurrender{Applicant: a.Applicant, Application: a.Application}, ask: "Document Reason",
				effect: v.T(
					"此申请将整笔撤销：配额或CCER退回申请单位，用于履约的数量须重新清缴。须申请单位会签。",
					"The whole application is reversed: its units return, and what they covered is due again. The applicant signs too.")}
			if covers && !later && due != 0 && due < v.Head.Day {
				c.effect += v.T("清缴期限%v已过，撤销后该单位将记为逾期。",
					" The deadline of %v has passed, so the company will be late.", due)
			}
			return c
		}
		all = append(all, e)
	}
	return all
}

func allocationEntries(v *core.Visit, s entryScope) (all []bookedEntry) {
	instrument := core.Find(domain.Instruments(v), func(l tx.Listing) bool { return l.Vintage == s.year }).Instrument
	if instrument == "" {
		return nil
	}
	lots, computed := map[string][]tx.Lot{}, s.computed(v)
	for _, l := range domain.Lots(v, instrument) {
		// A successor's allocation includes those of the companies that were merged into it.
		if company := s.holder(cmp.Or(l.Beneficiary, l.To)); l.Stage != tx.StageUnspecified && s.supervised(v, company) {
			lots[company] = append(lots[company], l)
		}
	}
	for _, company := range slices.Sorted(maps.Keys(lots)) {
		e := bookedEntry{key: company, party: company, what: instrument, records: s.recordsOf(company, s.year),
			form: func() entryForm { return adjustmentForm(v, company, instrument) }}
		var issued tx.Tonnes
		for _, l := range lots[company] {
			issued += l.Tonnes
			e.note = core.JoinSet("\n", e.note, core.JoinNames(v.Label(l.Stage), v.Show(l.Tonnes), l.Document))
		}
		e.value = issued
		if computed[company] {
			e.obstacle = v.T("该单位的配额由账本计算。请先更正排放量或平衡值，再生成调整分配表。",
				"The ledger computes this allocation. Correct the emissions or the balance point, and then draw a table of adjustments.")
			e.elsewhere = page.Link{Text: v.T("配额分配", "Allocation"), Href: v.Link("allocation")}
		}
		all = append(all, e)
	}
	return all
}

func adjustmentForm(v *core.Visit, company, instrument string) entryForm {
	out, err := v.Client.GetAllocation(v.Ctx, &api.GetAllocationRequest{Entity: company, Instrument: instrument})
	v.FailUnlessMissing(err)
	a := out.GetAllocation()
	allocated := a.PreTonnes + a.Adjusted
	if a.Final {
		allocated = a.FinalTonnes + a.Adjusted
	}
	o, ask := &tx.IssueAllowances{To: company, Instrument: instrument, Stage: tx.Adjustment}, "Tonnes Document TableSha256"
	if domain.HasCorrections(v) {
		ask += " Reason"
	}
	return entryForm{message: o, ask: ask,
		facts: page.Facts{{Label: v.T("分配量", "Allocation"), Value: v.Show(allocated),
			Note: v.T("含历次调整，未扣除核减和欠缴。", "With all adjustments, before cuts and deductions.")}},
		effect: v.T("差额作为调整发放或收回，收不回的部分记为应退回。须省级主管部门和注册登记机构会签。",
			"The difference is issued or taken back as an adjustment, and what is gone is owed. "+
				"The province and the registry both sign."),
		adapt: func(f *core.Form) {
			hintTotal(f)
			f.Field("Tonnes").Label = v.T("正确的分配量", "Right allocation")
		},
		finish: func(f *core.Form) []any {
			checkRightValue(v, "Tonnes", o.Tonnes, allocated)
			o.Tonnes -= allocated
			op, original := form.Wrap(o), f.Details
			routed := domain.RouteIssues(v, op)
			f.Sender = cmp.Or(domain.RegistryID(v), f.Sender)
			f.Details = func(v *core.Visit) []page.Block { return append(original(v), domain.RoutedNote(v, routed)...) }
			return []any{op.GetIssueAllowances()}
		}}
}
