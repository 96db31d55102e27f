package ccer

import (
	"context"
	"encoding/hex"
	"fmt"
	"io"
	"strconv"

	"carbonledger/cli/amount"
	"carbonledger/cli/internal/ccervalues"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/pitfall"
	"carbonledger/cli/internal/series"
	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

// seriesLinks leads to the check of a report's sensor series. A list does not run it, because it downloads the file.
func seriesLinks(v *core.Visit, f *tx.ProjectFile) []page.Link {
	if f.Series == nil {
		return nil
	}
	return []page.Link{{Text: v.T("核对监测数据", "Check the series"), Href: seriesPage(v, f.Project, f.Report)}}
}

func seriesPage(v *core.Visit, project tx.ProjectNumber, report uint32) string {
	return v.Link(fmt.Sprintf("ccer/%d/%d/series", project, report))
}

func showSeries(v *core.Visit) *page.Page {
	project, badProject := amount.ParseProject(v.Request.PathValue("project"))
	number, badNumber := strconv.ParseUint(v.Request.PathValue("report"), 10, 32)
	if badProject != nil || badNumber != nil {
		return v.NotFound()
	}
	r, err := series.Load(v.Ctx, domain.CCERData(v), project, uint32(number))
	if err != nil {
		v.Fail(err)
		return nil
	} else if r.Series == nil {
		return v.NotFound()
	}
	p := &page.Page{
		Title: v.T("监测数据核对", "Sensor series"),
		Lead:  v.T("项目%v第%v期减排量，%v至%v", "Project %v, report %v, %v to %v", project.String(), number, r.From, r.Until),
	}
	result, err := r.CheckStored(v.Ctx, v.Config.Documents)
	if err != nil {
		p.Add(seriesUnchecked(v, err))
		return p
	}
	p.Add(seriesVerdict(v, result, result.Details()))
	if result.Rows == 0 {
		return p
	}
	sums := v.Table(text("各年度合计", "Sums by year"),
		text("年度|参数|单位|填报值|序列合计|差额|结果", "Year|Input|Unit|Filed|Series|Difference|Result"))
	for _, s := range result.Sums {
		sums.Row(s.Year, ccervalues.InputLabel(v.Language, s.Input), ccervalues.InputUnit(v.Language, s.Unit),
			page.Decimal(s.Filed), page.Decimal(s.Series), page.Decimal(s.Difference), v.Label(s.Verdict))
	}
	p.Add(page.Facts{
		{Label: v.T("文件", "File"), Value: r.Series.Name},
		{Label: v.T("行数", "Rows"), Value: amount.Grouped(int64(result.Rows))},
		{Label: v.T("间隔", "Interval"), Value: v.Label(result.IntervalText())},
		{Label: v.T("核对对象", "Values compared"), Value: v.Label(r.Basis)},
	}, sums)
	return p
}

// seriesChecks checks the documents and sensor series of the designs and reports that a draft endorses. The slips need
// a confirmation.
func seriesChecks(v *core.Visit, d *draft.Draft) (blocks []page.Block, slips pitfall.Slips) {
	from := series.Source{Service: v.Config.Documents, Sender: d.Sender()}
	from.Local = func(r *series.Report) (*series.Result, bool, error) { return checkChosen(signing.OriginOf(d), r) }
	if d.Inbox && !signing.OriginOf(d).Proposed {
		from.Route = inbox.FilesRoute(d.RequestID())
	}
	if !series.Relevant(signing.Effective(d), from.Service != nil) {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(v.Ctx, v.Config.Timeout/2) // the rest of the page needs time too
	defer cancel()
	reports, err := series.Endorsed(ctx, domain.CCERData(v), signing.Effective(d))
	if err != nil {
		blocks = append(blocks, seriesUnchecked(v, err))
	}
	for _, r := range reports {
		review := from.Review(ctx, r)
		blocks, slips = append(blocks, reviewMessages(v, review)...), append(slips, review.Slips...)
	}
	return blocks, slips
}

func reviewMessages(v *core.Visit, r *series.Review) (blocks []page.Block) {
	if r.SeriesError != nil {
		blocks = append(blocks, seriesUnchecked(v, r.SeriesError))
	} else if r.Result != nil {
		m := seriesVerdict(v, r.Result, r.Result.Brief())
		if r.SeriesPublished() {
			m.Links = []page.Link{{Text: v.T("查看与账本现有数据的核对详情", "See the full check of the values on the ledger"),
				Href: seriesPage(v, r.Project, r.Number)}}
		}
		blocks = append(blocks, m)
	}
	return blocks
}

// checkChosen reads a series that was chosen for the draft and is not uploaded yet.
func checkChosen(o *signing.Origin, r *series.Report) (_ *series.Result, found bool, _ error) {
	for _, f := range o.Uploads.Current().Left {
		if f.SHA256 == hex.EncodeToString(r.Series.Sha256) {
			result, err := r.Check(io.NewSectionReader(f.Content, 0, f.Content.Size()))
			return result, true, err
		}
	}
	return nil, false, nil
}

func seriesMessage(v *core.Visit, tone page.Tone, title page.Text, lines ...page.Text) *page.Message {
	m := &page.Message{Tone: tone, Title: v.Label(title)}
	for _, line := range lines {
		m.Lines = append(m.Lines, v.Label(line))
	}
	return m
}

func seriesVerdict(v *core.Visit, result *series.Result, lines []page.Text) *page.Message {
	tone := page.Bad
	if result.Confirms() {
		tone = page.Good
	} else if result.Passed() {
		tone = page.Waiting
	}
	return seriesMessage(v, tone, result.Summary(), lines...)
}

func seriesUnchecked(v *core.Visit, err error) *page.Message {
	return seriesMessage(v, page.Waiting, text("未能核对监测数据序列", "The sensor series was not checked"), bilingual.Of(err))
}
