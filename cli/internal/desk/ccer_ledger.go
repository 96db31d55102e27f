package desk

import (
	"slices"

	"carbonledger/cli/amount"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/tx"
)

// ccerCase is a project as one visit sees it, and the file that the visit is about. Their numbers are 0 if there is none.
type ccerCase struct {
	*visit
	project tx.Project
	terms   *tx.PublishMethodology
	file    tx.ProjectFile
	// years is the ledger's computation of the file.
	years []tx.ComputedYear
}

func (v *visit) ccerCaseOf(number tx.ProjectNumber) *ccerCase {
	c := &ccerCase{visit: v}
	if number == 0 || v.err != nil {
		return c
	}
	out, err := v.ccerData().GetProject(v.ctx, &ccerdata.GetProjectRequest{Project: number})
	if v.failUnlessMissing(err); err == nil {
		c.project, c.terms = out.Project, &out.Methodology.Terms
	}
	return c
}

// ccerCaseOfPath returns the project that the address names, or fails the visit.
func (v *visit) ccerCaseOfPath() *ccerCase {
	number, _ := amount.ParseProject(v.r.PathValue("project"))
	c := v.ccerCaseOf(number)
	if c.terms == nil {
		v.notFound()
	}
	return c
}

// open reads the design or a report.
func (c *ccerCase) open(report uint32) *ccerCase {
	if c.terms != nil && c.err == nil {
		out, err := c.ccerData().GetProjectFile(c.ctx, &ccerdata.GetProjectFileRequest{Project: c.project.Number, Report: report})
		c.failUnlessMissing(err)
		c.file, c.years = out.GetFile(), out.GetYears()
	}
	return c
}

func (c *ccerCase) allFiles() []tx.ProjectFile {
	return c.projectFiles(ccerdata.ListProjectFilesRequest{Project: c.project.Number})
}

// ccerProjects lists an owner's projects, or all.
func (v *visit) ccerProjects(owner string) []tx.Project {
	return list(v, func(cursor string) ([]tx.Project, api.Page, error) {
		out, err := v.ccerData().ListProjects(v.ctx, &ccerdata.ListProjectsRequest{Owner: owner, Cursor: cursor})
		return out.GetProjects(), out.GetPage(), err
	})
}

// ccerMethodologies lists those in force on a day, or all.
func (v *visit) ccerMethodologies(on tx.Day) []tx.Methodology {
	return list(v, func(cursor string) ([]tx.Methodology, api.Page, error) {
		out, err := v.ccerData().ListMethodologies(v.ctx, &ccerdata.ListMethodologiesRequest{InForce: on, Cursor: cursor})
		return out.GetMethodologies(), out.GetPage(), err
	})
}

func (v *visit) ccerGridFactors() []tx.SetGridFactor {
	return list(v, func(cursor string) ([]tx.SetGridFactor, api.Page, error) {
		out, err := v.ccerData().ListGridFactors(v.ctx, &ccerdata.ListGridFactorsRequest{Cursor: cursor})
		return out.GetFactors(), out.GetPage(), err
	})
}

func (v *visit) ccerApprovals() []tx.BodyApproval {
	return list(v, func(cursor string) ([]tx.BodyApproval, api.Page, error) {
		out, err := v.ccerData().ListBodyApprovals(v.ctx, &ccerdata.ListBodyApprovalsRequest{Cursor: cursor})
		return out.GetApprovals(), out.GetPage(), err
	})
}

func (v *visit) ccerComments(f *tx.ProjectFile) []tx.FileComment {
	return list(v, func(cursor string) ([]tx.FileComment, api.Page, error) {
		out, err := v.ccerData().ListFileComments(v.ctx,
			&ccerdata.ListFileCommentsRequest{Project: f.Project, Report: f.Report, Cursor: cursor})
		return out.GetComments(), out.GetPage(), err
	})
}

// ccerBatches lists a project's batches, or all.
func (v *visit) ccerBatches(project tx.ProjectNumber) []tx.ProductQuote {
	return list(v, func(cursor string) ([]tx.ProductQuote, api.Page, error) {
		out, err := v.ccerData().ListProducts(v.ctx, &ccerdata.ListProductsRequest{Project: project, Cursor: cursor})
		return out.GetProducts(), out.GetPage(), err
	})
}

func (v *visit) ccerMonths(in ccerdata.ListCertificateMonthsRequest) []tx.CertificateMonth {
	return list(v, func(cursor string) ([]tx.CertificateMonth, api.Page, error) {
		in.Cursor = cursor
		out, err := v.ccerData().ListCertificateMonths(v.ctx, &in)
		return out.GetMonths(), out.GetPage(), err
	})
}

func (v *visit) ccerSanctions() []tx.OwnerStanding {
	return list(v, func(cursor string) ([]tx.OwnerStanding, api.Page, error) {
		out, err := v.ccerData().ListOwnerSanctions(v.ctx, &ccerdata.ListOwnerSanctionsRequest{Cursor: cursor})
		return out.GetOwners(), out.GetPage(), err
	})
}

func (v *visit) ccerStanding(owner string) tx.OwnerStanding {
	return find(v.ccerSanctions(), func(s tx.OwnerStanding) bool { return s.Owner == owner })
}

// ccerFree lists a party's credits without those that are offered, pledged or frozen.
func (v *visit) ccerFree(party string) []tx.ReductionHolding {
	held := list(v, func(cursor string) ([]tx.ReductionHolding, api.Page, error) {
		out, err := v.client.ListReductionHoldings(v.ctx, &api.ListReductionHoldingsRequest{Party: party, Cursor: cursor})
		for i, h := range out.GetHoldings() {
			if split := holding(out.Encumbered, h.Batch); split.Party != "" {
				out.Holdings[i].Tonnes = split.RegistryAvailable
			}
		}
		return out.GetHoldings(), out.GetPage(), err
	})
	return slices.DeleteFunc(held, func(h tx.ReductionHolding) bool { return h.Tonnes == 0 })
}
