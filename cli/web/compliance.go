package web

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"carbonledger/cli/internal/emissionyear"
	"carbonledger/cli/internal/paging"
	"carbonledger/cli/internal/parse"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// compliancePage is where a year's obligation stands, by province.
type compliancePage struct {
	Year  tx.Year
	Years []tx.Year
	All   *tx.YearObligation
	Done  tx.Tonnes
	Rows  []regionRow
	Tiles []tile
	// Capped are the vintages that have a cap today.
	Capped []tx.Listing

	Corrections correctionList
}

type regionRow struct {
	tx.RegionObligation
	Name string
	Done tx.Tonnes
}

// tile is a province on the map.
type tile struct {
	*province
	Class, Share string
	Region       string // empty where the register has no account
}

func (t tile) Left() int   { return t.X * 43 }
func (t tile) Top() int    { return t.Y * 43 }
func (t tile) Middle() int { return t.X*43 + 21 }
func (t tile) Line() int   { return t.Y*43 + 18 }
func (t tile) Below() int  { return t.Y*43 + 33 }

func (s *Site) compliance(ctx context.Context, a *asked) (any, error) {
	c := &compliancePage{}
	asked, err := a.year()
	if err != nil {
		return nil, err
	}
	listed, err := s.Client.ListInstruments(ctx, &api.ListInstrumentsRequest{})
	if err != nil {
		return nil, err
	}
	c.Capped = slices.DeleteFunc(listed.Instruments, func(l tx.Listing) bool { return !l.Cap.GetCapped() })
	all, usual, err := s.obligationYears(ctx, a)
	if err != nil {
		return nil, err
	}
	for _, y := range all {
		c.Years = append(c.Years, y.Year)
		if y.Year == cmp.Or(asked, usual) {
			c.Year = y.Year
			c.All = y
		}
	}
	if c.All == nil {
		if asked != 0 {
			return nil, errNoPage
		}
		return c, nil
	}
	c.Done = c.All.Surrendered + c.All.Offset
	names, err := s.regions(ctx)
	if err != nil {
		return nil, err
	}
	out, err := s.Client.ListRegionObligations(ctx, &api.ListRegionObligationsRequest{Year: c.Year})
	if err != nil {
		return nil, err
	}
	found := map[*province]*regionRow{}
	for _, r := range out.Regions {
		c.Rows = append(c.Rows, regionRow{r, names[r.Region], r.Surrendered + r.Offset})
	}
	for i := range c.Rows {
		found[provinceOf(c.Rows[i].Name)] = &c.Rows[i]
	}
	for i := range provinces {
		t := tile{province: &provinces[i], Class: "out", Share: "–"}
		if r := found[t.province]; r != nil {
			t.Region, t.Share = r.Region, strings.TrimSuffix(share(r.Done, r.Due), "0")
			t.Class = classOf(r, c.All.Closed)
		}
		c.Tiles = append(c.Tiles, t)
	}
	c.Corrections, err = s.correctionsOf(ctx, a, correctionFilter{Kind: obligationKinds, Year: c.Year})
	return c, err
}

// obligationYears returns the totals of the recent years that have obligations, newest first, and the default year.
func (s *Site) obligationYears(ctx context.Context, a *asked) (all []*tx.YearObligation, usual tx.Year, err error) {
	var years []tx.Year
	for y := a.Head.Day.Year(); y > a.Head.Day.Year()-8; y-- {
		out, err := s.Client.GetYearObligation(ctx, &api.GetYearObligationRequest{Year: y})
		if err != nil && !api.IsNotFound(err) {
			return nil, 0, err
		}
		if err == nil && out.Obligation.Entities > 0 {
			all = append(all, &out.Obligation)
			years = append(years, y)
		}
	}
	usual, err = s.currentYear(ctx, a, years)
	// Until surrenders for the current year begin, its map is empty, and an earlier year says more.
	for _, y := range all {
		if y.Year <= usual && begun(y) {
			return all, y.Year, err
		}
	}
	return all, usual, err
}

// currentYear picks a summary's default year from years. It returns 0 if there are none.
func (s *Site) currentYear(ctx context.Context, a *asked, years []tx.Year) (tx.Year, error) {
	out, err := s.Client.ListParameters(ctx, &api.ListParametersRequest{})
	return emissionyear.Current(years, a.Head.Day, out.GetParameters()), err
}

// begun reports whether anything has been surrendered or offset for a year.
func begun(y *tx.YearObligation) bool { return y.Surrendered+y.Offset > 0 }

// classOf says how dark a tile is. What is missing is marked when nobody can hand it in in time any more.
func classOf(r *regionRow, closed bool) string {
	switch missing := r.Due - r.Done; {
	case missing <= 0:
		return "c4"
	case closed:
		return "c1"
	case missing*200 <= r.Due:
		return "c3"
	case missing*2 <= r.Due:
		return "c2"
	}
	return "c0"
}

// regions are the names of the provinces' accounts.
func (s *Site) regions(ctx context.Context) (map[string]string, error) {
	out, err := s.Client.ListParties(ctx, &api.ListPartiesRequest{Role: tx.RegionDepartment})
	if err != nil {
		return nil, err
	}
	names := map[string]string{}
	for i := range out.Parties {
		names[out.Parties[i].Id] = out.Parties[i].Name
	}
	return names, nil
}

// regionPage has the companies of a province, with a year's obligations.
type regionPage struct {
	Region, Name string
	Year         tx.Year
	Rows         []dutyRow
	Complete     bool
	Notes        []string
}

type dutyRow struct {
	tx.Obligation
	Name    string
	Missing tx.Tonnes
}

func (s *Site) region(ctx context.Context, a *asked) (any, error) {
	year, err := a.year()
	if err != nil {
		return nil, err
	}
	if year == 0 {
		_, usual, err := s.obligationYears(ctx, a)
		if err != nil {
			return nil, err
		}
		year = cmp.Or(usual, a.Head.Day.Year()-1)
	}
	p := &regionPage{Region: a.get("region"), Year: year}
	region, err := s.Client.GetParty(ctx, &api.GetPartyRequest{Id: p.Region})
	if err != nil {
		return nil, err
	}
	p.Name = region.Party.Name
	names := map[string]string{}
	parties, err := s.Client.ListParties(ctx, &api.ListPartiesRequest{Role: tx.KeyEmittingEntity, Region: p.Region})
	if err != nil {
		return nil, err
	}
	for i := range parties.Parties {
		names[parties.Parties[i].Id] = parties.Parties[i].Name
	}
	out, err := s.Client.ListObligations(ctx, &api.ListObligationsRequest{Year: year, Region: p.Region})
	if err != nil {
		return nil, err
	}
	p.Complete = out.Page.Complete
	for _, o := range out.Obligations {
		p.Rows = append(p.Rows, dutyRow{o, names[o.Entity], o.Due - o.Surrendered - o.Offset - o.Deducted})
	}
	return p, s.addSupplements(ctx, a, p)
}

// companiesPage answers a search by name, number or uniform code.
type companiesPage struct {
	Asked string
	Found []tx.Party
	All   int
	More  bool
	// Regions are their names.
	Regions map[string]string
}

// shownCompanies are as many as a person reads.
const shownCompanies = 100

// companiesFor is how long the list of companies is kept: it is long, and accounts are opened seldom.
const companiesFor = 30 * time.Second

// companies are kept between searches.
type companies struct {
	sync.Mutex
	all []tx.Party
	at  time.Time
}

func (s *Site) companies(ctx context.Context, a *asked) (any, error) {
	p := &companiesPage{Asked: strings.TrimSpace(a.get("q"))}
	all, err := s.everyCompany(ctx)
	if err != nil {
		return nil, err
	}
	if p.Regions, err = s.regions(ctx); err != nil {
		return nil, err
	}
	p.All = len(all)
	matches := companyMatcher(p.Asked, p.Regions)
	for i := range all {
		c := &all[i]
		if !matches(c) {
			continue
		}
		if p.More = len(p.Found) == shownCompanies; p.More {
			break
		}
		p.Found = append(p.Found, *c)
	}
	return p, nil
}

// companyMatcher finds a part of a name, id or credit code, or a province. regions has the departments' names by id.
func companyMatcher(query string, regions map[string]string) func(*tx.Party) bool {
	word := parse.Key(query)
	if code, err := parse.CreditCode(query); err == nil {
		word = parse.Key(code)
	}
	wanted := map[string]bool{}
	province, isProvince := parse.Province(query)
	for id, name := range regions {
		of, _ := parse.Province(name)
		wanted[id] = parse.Key(id) == word || isProvince && of == province
	}
	contains := func(text string) bool { return strings.Contains(parse.Key(text), word) }
	return func(c *tx.Party) bool {
		return wanted[c.Region] || contains(c.Name) || contains(c.Id) || contains(c.USCC)
	}
}

func (s *Site) everyCompany(ctx context.Context) ([]tx.Party, error) {
	s.known.Lock()
	defer s.known.Unlock()
	if s.known.all != nil && time.Since(s.known.at) < companiesFor {
		return s.known.all, nil
	}
	all, err := paging.List(ctx, s.Client.ListParties, &api.ListPartiesRequest{Role: tx.KeyEmittingEntity},
		(*api.ListPartiesResponse).GetParties)
	if err == nil && !s.behind.Load() {
		s.known.all, s.known.at = all, time.Now()
	}
	return all, err
}

// companyPage is what the law publishes of one.
type companyPage struct {
	tx.Party
	RegionName string
	Years      []companyYear
	// Notes explain supplements and cuts.
	Notes       []string
	Corrections correctionList
}

type companyYear struct {
	dutyRow
	Emitted tx.Tonnes
	// Verified: the emissions of the year are on the ledger.
	Verified bool
}

func (s *Site) company(ctx context.Context, a *asked) (any, error) {
	out, err := s.Client.GetParty(ctx, &api.GetPartyRequest{Id: a.get("id")})
	if err != nil {
		return nil, err
	}
	if out.Party.Role != tx.KeyEmittingEntity {
		return nil, errNoPage
	}
	p := &companyPage{Party: out.Party}
	if p.Region != "" {
		region, err := s.Client.GetParty(ctx, &api.GetPartyRequest{Id: p.Region})
		if err != nil {
			return nil, err
		}
		p.RegionName = region.Party.Name
	}
	for y := a.Head.Day.Year(); y > a.Head.Day.Year()-5; y-- {
		owed, err := s.Client.ListObligations(ctx, &api.ListObligationsRequest{Year: y, Entity: p.Id})
		if err != nil {
			return nil, err
		}
		emitted, err := s.Client.ListVerifications(ctx, &api.ListVerificationsRequest{Year: y, Entity: p.Id})
		if err != nil {
			return nil, err
		}
		one := companyYear{dutyRow: dutyRow{Obligation: tx.Obligation{Year: y}}}
		for _, o := range owed.Obligations {
			if o.State == tx.ObligationNoDuty {
				continue
			}
			one.dutyRow = dutyRow{Obligation: o, Missing: o.Due - o.Surrendered - o.Offset - o.Deducted}
		}
		for _, v := range emitted.Verifications {
			one.Emitted, one.Verified = one.Emitted+v.Tonnes, true
		}
		if one.Verified || one.Entity != "" {
			p.Years = append(p.Years, one)
		}
	}
	return p, s.addCorrections(ctx, a, p)
}
