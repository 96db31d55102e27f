package web

import (
	"cmp"
	"context"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/internal/corrected"
	"carbonledger/cli/internal/paging"
	"carbonledger/internal/correctiontext"
	"carbonledger/internal/readwork"
	"carbonledger/node/api"
	"carbonledger/node/api/corrections"
	"carbonledger/tx"
)

func init() {
	pages = append(pages,
		page{"/corrections", "corrections", "disclosure", []string{"party", "kind", "subject", "year", "cursor"}, (*Site).corrections})
}

const (
	correctionsPerPage = 50
	// shownCorrections are the newest ones on the page of what they correct.
	shownCorrections = 10
	// shortCorrectionPages bounds the search for them.
	shortCorrectionPages = 4
)

type correctionFilter = corrections.ListCorrectionsRequest

// correctionList is a part of the public register, newest first.
type correctionList struct {
	Rows []correctionRow
	// Earlier is the page on which the list continues; empty at its end.
	Earlier string
	// Partial is set if the search ended before the list was full.
	Partial bool
	// Filtered is set unless the list begins the whole register.
	Filtered bool
}

type correctionRow struct {
	tx.CorrectionRecord
	Title, Link    string
	Values, Source []string
}

func (l language) correctionWords() correctiontext.Language { return correctiontext.Language(l.code) }

func (s *Site) corrections(ctx context.Context, a *asked) (any, error) {
	year, err := a.year()
	if err != nil {
		return nil, err
	}
	in := correctionFilter{Party: a.get("party"), Kind: a.get("kind"), Subject: a.get("subject"), Year: year, Cursor: a.get("cursor")}
	return s.readCorrections(ctx, a, in, correctionsPerPage)
}

// correctionsOf returns the newest corrections for the page of what they correct.
func (s *Site) correctionsOf(ctx context.Context, a *asked, in correctionFilter) (correctionList, error) {
	return s.readCorrections(ctx, a, in, shownCorrections)
}

func (s *Site) readCorrections(ctx context.Context, a *asked, in correctionFilter, limit int) (list correctionList, err error) {
	if list.Filtered = in != (correctionFilter{}); a.Head.ProtocolVersion < corrected.Since {
		return list, nil
	}
	var records []tx.CorrectionRecord
	read := 0
	err = paging.From(in.Cursor, func(cursor string) (api.Page, error) {
		in.Cursor, in.Limit = cursor, uint32(limit-len(records))
		out, err := corrected.Client(s.Client).ListCorrections(readwork.WithShortPages(ctx), &in)
		records, read = append(records, out.GetCorrections()...), read+1
		if err == nil && !out.Page.Complete && (len(records) >= limit || read == shortCorrectionPages) {
			list.Earlier, list.Partial = earlierCorrections(&in, out.Page.Cursor), len(records) < limit
			err = paging.ErrSkipRest
		}
		return out.GetPage(), err
	})
	if err != nil || len(records) == 0 {
		return list, err
	}
	companies, err := s.companiesByID(ctx)
	for _, r := range records {
		list.Rows = append(list.Rows, a.correctionRow(r, companies))
	}
	return list, err
}

func earlierCorrections(in *correctionFilter, cursor string) string {
	query := url.Values{"party": {in.Party}, "kind": {in.Kind}, "subject": {in.Subject}, "cursor": {cursor}}
	maps.DeleteFunc(query, func(_ string, values []string) bool { return values[0] == "" })
	if in.Year != 0 {
		query.Set("year", strconv.Itoa(int(in.Year)))
	}
	return "/corrections?" + query.Encode()
}

// The kinds that the pages show, as filters.
const (
	obligationKinds = "emissions,allocation-cut"
	emissionKinds   = "emissions,enrolment"
	pointKinds      = "balance-point"
	sessionKinds    = "auction,session"
	projectKinds    = "project,project-owner,compensation"
)

func (l language) correctionRow(r tx.CorrectionRecord, companies map[string]tx.Party) correctionRow {
	words := l.correctionWords()
	row := correctionRow{CorrectionRecord: r, Values: words.Changes(&r), Source: words.Source(&r)}
	of := func(kinds string) bool { return slices.Contains(strings.Split(kinds, ","), r.Kind) }
	switch firm, isFirm := companies[r.Subject]; {
	case of(sessionKinds):
		row.Link = "/trading"
	case of(projectKinds):
		row.Link = "/ccer/projects/" + url.PathEscape(r.Subject)
	case isFirm && (of(obligationKinds) || of(emissionKinds)):
		row.Link, r.Subject = "/companies/"+url.PathEscape(firm.Id), cmp.Or(firm.Name, firm.Id)
	}
	row.Title = words.Title(&r)
	return row
}

// addCorrections completes a company's page with its supplements, cuts and corrections.
func (s *Site) addCorrections(ctx context.Context, a *asked, p *companyPage) (err error) {
	details, e1 := corrected.Details(ctx, s.Client, p.Id, 0)
	for _, d := range details {
		p.Notes = append(p.Notes, a.correctionWords().Detail(d)...)
	}
	cuts, e2 := corrected.Cuts(ctx, s.Client, p.Id, 0)
	for _, c := range cuts {
		p.Notes = append(p.Notes, a.correctionWords().Cut(c))
	}
	p.Corrections, err = s.correctionsOf(ctx, a, correctionFilter{Party: p.Id})
	return cmp.Or(e1, e2, err)
}

// addSupplements completes a province's page with the supplements of its companies.
func (s *Site) addSupplements(ctx context.Context, a *asked, p *regionPage) error {
	details, err := corrected.Details(ctx, s.Client, "", p.Year)
	for _, d := range details {
		if i := slices.IndexFunc(p.Rows, func(r dutyRow) bool { return r.Entity == d.Entity }); i >= 0 {
			for _, line := range a.correctionWords().Detail(d) {
				p.Notes = append(p.Notes, cmp.Or(p.Rows[i].Name, d.Entity)+a.T("：", ": ")+line)
			}
		}
	}
	return err
}
