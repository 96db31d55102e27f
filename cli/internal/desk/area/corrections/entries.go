package corrections

import (
	"fmt"
	"slices"
	"strconv"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/tx"
)

// entryKind is a kind of booked entry that somebody can correct.
type entryKind struct {
	// name identifies the kind in addresses.
	name string
	// mistakes are examples, and value heads the column of what is booked.
	title, mistakes, value page.Text
	// Whoever may ask for one of the operations corrects this kind.
	operations []string
	// records are the kinds of the ledger's correction records, separated by commas.
	records string
	// about are the roles whose account pages link to the kind.
	about            []tx.Role
	byYear, byPeriod bool
	// list may return entries of other parties than the scope's.
	list func(*core.Visit, entryScope) []bookedEntry
}

func entryKinds() []entryKind {
	tonnesColumn := text("数量（吨）", "Tonnes")
	return []entryKind{
		{name: "payments", title: text("出入金", "Payments"), value: text("金额（元）", "Amount (yuan)"),
			mistakes:   text("金额或账户有误，或重复登记。", "A wrong amount or account, or a payment that was booked twice."),
			operations: []string{"CorrectPayment"}, records: "deposit,withdrawal",
			about: domain.Holders, byPeriod: true, list: paymentEntries},
		{name: "emissions", title: text("排放量与应清缴量", "Verified emissions and obligations"), value: tonnesColumn,
			mistakes:   text("经核查的排放量有误。", "A wrong verified result."),
			operations: []string{"CorrectEmissions", "RecordVerification"},
			records:    "emissions", about: domain.Companies, byYear: true, list: verifiedEntries},
		{name: "surrenders", title: text("已批准的申请", "Approved applications"), value: tonnesColumn,
			mistakes:   text("清缴、抵销、自愿注销或结转有误。", "A wrong surrender, offset, voluntary cancellation or carry-over."),
			operations: []string{"ReverseSurrender"}, records: "surrender,offset,voluntary,carry-over",
			about: domain.Companies, byYear: true, list: surrenderEntries},
		{name: "allocations", title: text("配额分配", "Allocations"), value: text("净发放量（吨）", "Issued, net (t)"),
			mistakes:   text("配额多发或少发。", "Too many or too few allowances."),
			operations: []string{"IssueAllowances", "SetObligation"}, // the province determines what the registry issues
			records:    "allocation", about: domain.Companies, byYear: true, list: allocationEntries},
		{name: "transfers", title: text("非交易过户", "Transfers by law"), value: tonnesColumn,
			mistakes:   text("过户数量或受让方有误。", "A wrong quantity or receiver."),
			operations: []string{"TransferByLaw"}, about: domain.Holders, byPeriod: true, list: transferEntries},
		{name: "freezes", title: text("司法冻结", "Freezes"), value: text("现冻结（吨）", "Frozen now (t)"),
			mistakes:   text("冻结或解除的数量有误。", "Too much or too little was frozen or lifted."),
			operations: []string{"Unfreeze"}, about: domain.Holders, list: freezeEntries},
		{name: "pledges", title: text("质押", "Pledges"), value: tonnesColumn,
			mistakes:   text("以本单位为质权人的质押有误。", "A wrong pledge in your favour."),
			operations: []string{"ReleasePledge"}, about: domain.Holders, list: pledgeEntries},
		{name: "totals", title: text("日终对账单", "Daily totals"), value: text("与账本比较", "Compared with the ledger"),
			mistakes:   text("尚未对账的交易日的报送数有误。", "A wrong figure for a day that is not yet reconciled."),
			operations: []string{"StateTotals"}, list: totalsEntries},
		{name: "instruments", title: text("品种", "Instruments"), value: text("首个交易日", "First trading day"),
			mistakes:   text("新品种的价格或首个交易日有误。", "A wrong price or first day of a new vintage."),
			operations: []string{"AmendInstrument"}, records: "instrument", list: instrumentEntries},
		{name: "balances", title: text("行业平衡值", "Balance points"),
			value: text("平衡值（吨/吨产品）", "Point (t per t of product)"),
			mistakes: text("平衡值录入有误，或所依据的结果已更正。",
				"A mistyped point, or one that rests on corrected results."),
			operations: []string{"CorrectBalance"}, records: "balance-point", byYear: true, list: balancePointEntries},
		{name: "enrolments", title: text("单位名录", "Enrolments"), value: text("名录状态", "Enrolment"),
			mistakes:   text("误列入或误移出名录。", "An enrolment that was made or ended by mistake."),
			operations: []string{"SetEnrolment"}, records: "enrolment",
			about: domain.Companies, byYear: true, list: enrolmentEntries},
		{name: "writers", title: text("报告编制机构", "Writers of reports"), value: text("编制机构", "Writer"),
			mistakes:   text("排放报告未如实填写编制机构。", "An emission report names the wrong writer."),
			operations: []string{"CorrectWriter"}, about: domain.Companies, byYear: true, list: writerEntries},
		{name: "decisions", title: text("处理决定", "Enforcement decisions"), value: text("罚款（元）", "Fine (yuan)"),
			mistakes:   text("处理决定登记有误或已被撤销。", "A decision that is wrong or was set aside."),
			operations: []string{"CloseEnforcement"}, about: domain.Holders, list: enforcementEntries},
		{name: "cuts", title: text("配额核减", "Cuts of allocations"), value: text("核减比例", "Share"),
			mistakes:   text("核减比例有误。", "A wrong share."),
			operations: []string{"CutAllocation"}, records: "allocation-cut", about: domain.Companies, list: cutEntries},
		{name: "evaluations", title: text("技术服务机构评估", "Evaluations of bodies"), value: text("等级", "Grade"),
			mistakes:   text("评估等级有误。", "A wrong grade."),
			operations: []string{"EvaluateBody"}, about: []tx.Role{tx.VerificationBody}, list: evaluationEntries},
		{name: "bans", title: text("从业禁止", "Bans of bodies"), value: text("期限", "Term"),
			mistakes:   text("禁止的机构或期限有误。", "A wrong body or term."),
			operations: []string{"BanBody"}, about: []tx.Role{tx.VerificationBody}, list: banEntries},
	}
}

// ownEntryKinds returns the kinds that the desk's role can correct on this network.
func ownEntryKinds(v *core.Visit) []entryKind {
	return slices.DeleteFunc(entryKinds(), func(k entryKind) bool { return !slices.ContainsFunc(k.operations, v.MayAsk) })
}

// chosenKind returns the kind that the address names. If the role lacks it, it fails the visit and returns nil.
func chosenKind(v *core.Visit) *entryKind {
	name := v.Request.PathValue("kind")
	if k := core.Find(ownEntryKinds(v), func(k entryKind) bool { return k.name == name }); k.name != "" {
		return &k
	}
	v.NotFound()
	return nil
}

// bookedEntry is an entry with its corrections applied.
type bookedEntry struct {
	// key identifies it within its kind and scope.
	key string
	// party is the account that it concerns, and receiver the other side of a transfer.
	party, receiver string
	what, note      string
	// height is set for the kinds that are listed by period.
	height uint64
	value  any
	// facts are further details for the entry's page.
	facts page.Facts
	// records are its corrections. For a kind of which the ledger keeps none, history describes the later changes.
	records []tx.CorrectionRecord
	history []string
	// state replaces "Booked" or "Corrected".
	state string
	// obstacle says why it cannot be corrected on its page, and elsewhere leads to where it can.
	obstacle  string
	elsewhere page.Link
	// form is called only for the entry that is opened, so it may query.
	form func() entryForm
}

// version returns a token that changes with the entry, and is the same in both languages.
func (e *bookedEntry) version() string {
	version := fmt.Sprint(len(e.records) + len(e.history))
	switch e.value.(type) {
	case tx.Tonnes, tx.Fen:
		version += fmt.Sprintf("/%d", e.value)
	}
	return version
}

// entryScope bounds what a list of entries reads.
type entryScope struct {
	party  string
	year   tx.Year
	period domain.Period
	// height replaces the period with one block.
	height uint64

	// records are the corrections of the kind, by their subject.
	records map[string][]tx.CorrectionRecord
	// merged are the accounts that have a successor.
	merged map[string]tx.Party
}

func (s entryScope) pairs() []any {
	pairs := []any{"party", s.party}
	if s.height != 0 {
		return append(pairs, "height", s.height)
	} else if s.year != 0 {
		return append(pairs, "year", s.year)
	}
	return pairs
}

func (s entryScope) heights(v *core.Visit) domain.HeightRange {
	if s.height != 0 {
		return domain.HeightRange{After: s.height - 1, Until: min(s.height, v.Head.Height)}
	}
	return domain.HeightsOf(v, s.period)
}

func (s entryScope) recordsOf(subject string, year tx.Year) []tx.CorrectionRecord {
	return slices.DeleteFunc(slices.Clone(s.records[subject]), func(r tx.CorrectionRecord) bool { return r.Year != year })
}

// holderAt returns the account that had a party's assets at a height.
func (s entryScope) holderAt(party string, height uint64) string {
	for range s.merged {
		p, ok := s.merged[party]
		if !ok || p.ClosedHeight > height {
			break
		}
		party = p.Successor
	}
	return party
}

func (s entryScope) holder(party string) string { return s.holderAt(party, ^uint64(0)) }

// covers reports whether a party is the scope's, or has merged with it.
func (s entryScope) covers(party string) bool {
	return s.party == "" || s.holder(party) == s.holder(s.party)
}

// supervised reports whether the desk may correct a company's entries. A province is limited to its own companies.
func (s entryScope) supervised(v *core.Visit, company string) bool {
	return !v.Is(tx.RegionDepartment) || v.Account(s.holder(company)).Region == v.Self.Id
}

func (s entryScope) yearClosed(v *core.Visit) bool {
	out, err := v.Client.GetYearObligation(v.Ctx, &api.GetYearObligationRequest{Year: s.year})
	v.FailUnlessMissing(err)
	return out.GetObligation().Closed
}

func (s entryScope) enrolments(v *core.Visit) []tx.Enrolment {
	if v.Head.ProtocolVersion < 2 {
		return nil
	}
	return core.List(v, domain.Emissions(v).ListEnrolments,
		&emissions.ListEnrolmentsRequest{Year: s.year, Region: domain.OwnProvince(v)},
		(*emissions.ListEnrolmentsResponse).GetEnrolments)
}

// computed returns the companies whose results the ledger computes, so that none can be typed.
func (s entryScope) computed(v *core.Visit) map[string]bool {
	enrolled := map[string]bool{}
	for _, e := range s.enrolments(v) {
		enrolled[e.Entity] = !e.Ended
	}
	return enrolled
}

func chosenScope(v *core.Visit, k *entryKind) entryScope {
	s := entryScope{party: v.In.Values.Get("party")}
	if k.byYear {
		s.year = v.ChosenYear(v.Head.Day.Year() - 1)
	} else if k.byPeriod {
		s.height, _ = strconv.ParseUint(v.In.Values.Get("height"), 10, 64)
		if s.height == 0 {
			s.period = domain.ChosenPeriod(v)
		}
	}
	return s
}

func bookedEntries(v *core.Visit, k *entryKind, s entryScope) []bookedEntry {
	s.records, s.merged = map[string][]tx.CorrectionRecord{}, map[string]tx.Party{}
	for _, p := range v.Parties() {
		if p.Successor != "" {
			s.merged[p.Id] = p
		}
	}
	if k.records != "" {
		for _, r := range domain.CorrectionRecords(v, "", k.records) {
			s.records[r.Subject] = append(s.records[r.Subject], r)
		}
	}
	return slices.DeleteFunc(k.list(v, s), func(e bookedEntry) bool { return !s.covers(e.party) && !s.covers(e.receiver) })
}
