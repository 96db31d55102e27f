package emissions

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/emissionyear"
	"carbonledger/cli/internal/paging"
	"carbonledger/cli/internal/yearparts"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/node/api/preview"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// divideLargeOperations divides a report, a verification or a table that is too much work for one transaction.
func divideLargeOperations(v *core.Visit, p *draft.Proposal) {
	var then []tx.Operation
	for _, op := range p.Operations {
		var parts [][]tx.Operation
		var tables []*tx.DrawTable
		var err error
		if o := op.GetFileReport(); o != nil {
			parts, err = yearparts.Before(v.Ctx, domain.Emissions(v), cmp.Or(o.Origin, v.Self.Id), o.Year, nil, nil)
		} else if o := op.GetSubmitVerification(); o != nil {
			parts, err = yearparts.Before(v.Ctx, domain.Emissions(v), o.Entity, o.Year, o, nil)
		} else if o := op.GetDrawTable(); o != nil {
			tables, err = yearparts.Tables(v.Ctx, domain.Emissions(v), o)
		}
		if no, refused := errors.AsType[*tx.Rejection](err); refused {
			if o := op.GetSubmitVerification(); o != nil {
				explainCorrections(v, o)
			}
			v.In.Fail("", "账本无法受理所填内容：%v（%v）。", "The ledger cannot accept this: %v (%v).",
				v.Term(no.Reason), no.Subject)
		} else {
			v.Fail(err)
		}
		for _, t := range tables {
			then = append(then, form.Wrap(t))
		}
		p.Before = append(p.Before, parts...)
		if tables == nil {
			then = append(then, op)
		}
	}
	p.Operations = then
}

// explainCorrections reports why a verification cannot be computed, with the values that a rule compares.
func explainCorrections(v *core.Visit, o *tx.SubmitVerification) {
	if y := yearWithMonths(v, o.Entity, o.Year); y != nil {
		if _, _, no := emissionyear.Verify(y.edition, y.number, y.annuals(), o.Corrections); no != nil {
			v.In.Fail("", "%v", "%v", refusalText(v, y, no))
		}
	}
}

// filedSince lists the months that a draft replaces or computes from, and that were filed after a height. A large
// company's drafts have no preview that would do so. Earlier versions cannot be read, so a figure has only its label.
func filedSince(ctx context.Context, c *api.Client, d *draft.Draft, height uint64) (figures []preview.Figure, _ error) {
	// The zero month means that the draft depends on the whole year.
	type month struct {
		facility string
		number   uint32
	}
	var company string
	var year tx.Year
	basis, sender := map[month]bool{}, d.Sender()
	for _, op := range signing.Effective(d) { // a form makes operations of one company's year
		if o := op.GetFileEvidence(); o != nil {
			company, year, basis[month{o.Facility, o.Month}] = cmp.Or(o.Origin, sender), o.Year, true
		} else if o := op.GetFileReport(); o != nil {
			company, year, basis[month{}] = cmp.Or(o.Origin, sender), o.Year, true
		} else if o := op.GetSubmitVerification(); o != nil {
			company, year, basis[month{}] = o.Entity, o.Year, true
		}
	}
	if len(basis) == 0 {
		return nil, nil
	}
	err := paging.Each(func(cursor string) (api.Page, error) {
		out, err := emissions.NewEmissionsClient(c.Conn()).ListEvidence(ctx,
			&emissions.ListEvidenceRequest{Year: year, Party: company, Cursor: cursor})
		for _, m := range out.GetEvidence() {
			if m.Height > height && (basis[month{}] || basis[month{m.Facility, m.Month}]) {
				values := []any{m.Facility, m.Month, m.Year, m.Version, emissionname.Grouped(edition.ValueOf(m.Computed, "emission"))}
				figures = append(figures, preview.Figure{Kind: "month", Party: m.Entity,
					Label:        fmt.Sprintf("%v, month %v of %v was filed since, as version %v with %v t", values...),
					LabelChinese: fmt.Sprintf("%[1]v %[3]v年%[2]v月此后有新的存证：第%[4]v版，%[5]v吨", values...)})
			}
		}
		return out.GetPage(), err
	})
	if api.IsDenied(err) || api.IsNotFound(err) { // the page says that it could not check
		return nil, nil
	}
	return figures, err
}
