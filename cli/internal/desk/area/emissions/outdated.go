package emissions

import (
	"cmp"
	"context"
	"fmt"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/paging"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/node/api/preview"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// filedSince lists the months that a draft replaces or computes from, and that were filed after a height. A large
// company's drafts have no preview that would do so. Earlier versions cannot be read, so a figure has only its label.
func filedSince(ctx context.Context, c *api.Client, d *draft.Draft, height uint64) (figures []preview.Figure, _ error) {
	// A month without a facility stands for the whole year.
	type month struct {
		facility string
		number   uint32
	}
	var company string
	var year tx.Year
	basis, sender := map[month]bool{}, d.Parts[0].Body.Party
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
				figures = append(figures, newerMonth(&m))
			}
		}
		return out.GetPage(), err
	})
	if api.IsDenied(err) || api.IsNotFound(err) { // the page says that it could not check
		return nil, nil
	}
	return figures, err
}

func newerMonth(m *tx.Evidence) preview.Figure {
	values := []any{m.Facility, m.Month, m.Year, m.Version, emissionname.Grouped(edition.ValueOf(m.Computed, "emission"))}
	return preview.Figure{
		Kind: "month", Party: m.Entity,
		Label:        fmt.Sprintf("%v, month %v of %v was filed since, as version %v with %v t", values...),
		LabelChinese: fmt.Sprintf("%[1]v %[3]v年%[2]v月此后有新的存证：第%[4]v版，%[5]v吨", values...),
	}
}
