package ccer

import (
	"carbonledger/cli/amount"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/node/api/ccerdata"
	"carbonledger/tx"
)

// ccerCase is a project as one visit sees it, and the file that the visit is about. Their numbers are 0 if there is none.
type ccerCase struct {
	*core.Visit
	project tx.Project
	terms   *tx.PublishMethodology
	file    tx.ProjectFile
	// years is the ledger's computation of the file.
	years []tx.ComputedYear
}

func ccerCaseOf(v *core.Visit, number tx.ProjectNumber) *ccerCase {
	c := &ccerCase{Visit: v}
	if number == 0 || v.Err != nil {
		return c
	}
	out, err := domain.CCERData(v).GetProject(v.Ctx, &ccerdata.GetProjectRequest{Project: number})
	v.FailUnlessMissing(err)
	if err == nil {
		c.project, c.terms = out.Project, &out.Methodology.Terms
	}
	return c
}

// ccerCaseOfPath returns the project that the address names, or fails the visit.
func ccerCaseOfPath(v *core.Visit) *ccerCase {
	number, _ := amount.ParseProject(v.Request.PathValue("project"))
	c := ccerCaseOf(v, number)
	if c.terms == nil {
		v.NotFound()
	}
	return c
}

// open reads the design or a report.
func (c *ccerCase) open(report uint32) *ccerCase {
	if c.terms != nil && c.Err == nil {
		out, err := domain.CCERData(c.Visit).GetProjectFile(c.Ctx, &ccerdata.GetProjectFileRequest{Project: c.project.Number, Report: report})
		c.FailUnlessMissing(err)
		c.file, c.years = out.GetFile(), out.GetYears()
	}
	return c
}

func (c *ccerCase) allFiles() []tx.ProjectFile {
	return projectFiles(c.Visit, ccerdata.ListProjectFilesRequest{Project: c.project.Number})
}

// ccerProjects lists an owner's projects, or all.
func ccerProjects(v *core.Visit, owner string) []tx.Project {
	return core.List(v, domain.CCERData(v).ListProjects, &ccerdata.ListProjectsRequest{Owner: owner},
		(*ccerdata.ListProjectsResponse).GetProjects)
}

func ccerGridFactors(v *core.Visit) []tx.SetGridFactor {
	return core.List(v, domain.CCERData(v).ListGridFactors, &ccerdata.ListGridFactorsRequest{},
		(*ccerdata.ListGridFactorsResponse).GetFactors)
}

func ccerApprovals(v *core.Visit) []tx.BodyApproval {
	return core.List(v, domain.CCERData(v).ListBodyApprovals, &ccerdata.ListBodyApprovalsRequest{},
		(*ccerdata.ListBodyApprovalsResponse).GetApprovals)
}

func ccerComments(v *core.Visit, f *tx.ProjectFile) []tx.FileComment {
	return core.List(v, domain.CCERData(v).ListFileComments, &ccerdata.ListFileCommentsRequest{Project: f.Project, Report: f.Report},
		(*ccerdata.ListFileCommentsResponse).GetComments)
}

func ccerMonths(v *core.Visit, in ccerdata.ListCertificateMonthsRequest) []tx.CertificateMonth {
	return core.List(v, domain.CCERData(v).ListCertificateMonths, &in,
		(*ccerdata.ListCertificateMonthsResponse).GetMonths)
}

func ccerSanctions(v *core.Visit) []tx.OwnerStanding {
	return core.List(v, domain.CCERData(v).ListOwnerSanctions, &ccerdata.ListOwnerSanctionsRequest{},
		(*ccerdata.ListOwnerSanctionsResponse).GetOwners)
}

func ccerStanding(v *core.Visit, owner string) tx.OwnerStanding {
	return core.Find(ccerSanctions(v), func(s tx.OwnerStanding) bool { return s.Owner == owner })
}
