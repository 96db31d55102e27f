package ccer

import (
	"cmp"

	"carbonledger/cli/amount"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/node/api/ccerdata"
	"carbonledger/tx"
)

// projectView holds the project and the file (design or report) that a request is about. Each is zero if it is missing.
type projectView struct {
	*core.Visit
	project tx.Project
	terms   *tx.PublishMethodology
	file    tx.ProjectFile
	// years is the ledger's computation of the file.
	years []tx.ComputedYear
}

func loadProject(v *core.Visit, number tx.ProjectNumber) *projectView {
	c := &projectView{Visit: v}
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

// requestedProject returns the project that the address names, or fails the visit.
func requestedProject(v *core.Visit) *projectView {
	number, _ := amount.ParseProject(v.Request.PathValue("project"))
	c := loadProject(v, number)
	if c.terms == nil {
		v.NotFound()
	}
	return c
}

// open reads the design or a report.
func (c *projectView) open(report uint32) *projectView {
	if c.terms != nil && c.Err == nil {
		out, err := domain.CCERData(c.Visit).GetProjectFile(c.Ctx,
			&ccerdata.GetProjectFileRequest{Project: c.project.Number, Report: report})
		c.FailUnlessMissing(err)
		c.file, c.years = out.GetFile(), out.GetYears()
	}
	return c
}

type fileQuery = ccerdata.ListProjectFilesRequest

func listFiles(v *core.Visit, in fileQuery) []tx.ProjectFile {
	return core.List(v, domain.CCERData(v).ListProjectFiles, &in, (*ccerdata.ListProjectFilesResponse).GetFiles)
}

// ownFiles lists the designs and reports of which the party is the owner or body, or that await the CCER registry.
func ownFiles(v *core.Visit) []tx.ProjectFile {
	if v.Is(tx.CCERRegistry) {
		return listFiles(v, fileQuery{Turn: tx.RegistrysTurn})
	}
	return listFiles(v, fileQuery{Party: v.Self.Id})
}

func filesOpenToComment(v *core.Visit) []tx.ProjectFile {
	return listFiles(v, fileQuery{Turn: tx.PublicsTurn})
}

// computedYears computes an open report as its third review would today.
func computedYears(v *core.Visit, f *tx.ProjectFile) []tx.ComputedYear {
	if f.Report == 0 || f.Turn == tx.NobodysTurn {
		return nil
	}
	in := &ccerdata.GetProjectFileRequest{Project: f.Project, Report: f.Report}
	return core.List(v, domain.CCERData(v).GetProjectFile, in, (*ccerdata.GetProjectFileResponse).GetYears)
}

// termsFinder returns a function that finds the methodologies of many projects with one query.
func termsFinder(v *core.Visit) func(*tx.Project) *tx.PublishMethodology {
	all := map[[2]string]*tx.PublishMethodology{}
	for _, m := range domain.CCERMethodologies(v, 0) {
		all[[2]string{m.Terms.Code, m.Terms.Version}] = &m.Terms
	}
	return func(p *tx.Project) *tx.PublishMethodology {
		return cmp.Or(all[[2]string{p.Design.Methodology, p.Design.Version}], &tx.PublishMethodology{Code: p.Design.Methodology})
	}
}

// listProjects lists an owner's projects, or all.
func listProjects(v *core.Visit, owner string) []tx.Project {
	return core.List(v, domain.CCERData(v).ListProjects, &ccerdata.ListProjectsRequest{Owner: owner},
		(*ccerdata.ListProjectsResponse).GetProjects)
}

func listGridFactors(v *core.Visit) []tx.SetGridFactor {
	return core.List(v, domain.CCERData(v).ListGridFactors, &ccerdata.ListGridFactorsRequest{},
		(*ccerdata.ListGridFactorsResponse).GetFactors)
}

func listApprovals(v *core.Visit) []tx.BodyApproval {
	return core.List(v, domain.CCERData(v).ListBodyApprovals, &ccerdata.ListBodyApprovalsRequest{},
		(*ccerdata.ListBodyApprovalsResponse).GetApprovals)
}

func listComments(v *core.Visit, f *tx.ProjectFile) []tx.FileComment {
	in := &ccerdata.ListFileCommentsRequest{Project: f.Project, Report: f.Report}
	return core.List(v, domain.CCERData(v).ListFileComments, in, (*ccerdata.ListFileCommentsResponse).GetComments)
}

func listMonths(v *core.Visit, in ccerdata.ListCertificateMonthsRequest) []tx.CertificateMonth {
	return core.List(v, domain.CCERData(v).ListCertificateMonths, &in, (*ccerdata.ListCertificateMonthsResponse).GetMonths)
}

func listSanctions(v *core.Visit) []tx.OwnerStanding {
	return core.List(v, domain.CCERData(v).ListOwnerSanctions, &ccerdata.ListOwnerSanctionsRequest{},
		(*ccerdata.ListOwnerSanctionsResponse).GetOwners)
}

func standingOf(v *core.Visit, owner string) tx.OwnerStanding {
	return core.Find(listSanctions(v), func(s tx.OwnerStanding) bool { return s.Owner == owner })
}
