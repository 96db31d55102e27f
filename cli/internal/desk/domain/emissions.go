package domain

import (
	"cmp"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// YearStep is a stage of a company's data year, as tx.EmissionProgress.Next names it.
type YearStep struct {
	ID   string
	Name page.Text
	// By is the role that takes the step. Operation completes it, if a single one does.
	By        tx.Role
	Operation string
}

// YearSteps lists the steps in order.
var YearSteps = []YearStep{
	{"edition", text("发布核算规则", "Publish the year's rules"), tx.Ministry, "SetEdition"},
	{"facilities", text("申报生产设施", "Declare the facilities"), tx.KeyEmittingEntity, "SetFacility"},
	{"plan", text("提交数据质量控制方案", "File the quality-control plan"), tx.KeyEmittingEntity, "FilePlan"},
	{"evidence", text("月度存证", "File monthly evidence"), tx.KeyEmittingEntity, ""},
	{"findings", text("处理问题", "Clear the findings"), tx.RoleUnspecified, ""},
	{"report", text("提交年度排放报告", "File the annual report"), tx.KeyEmittingEntity, "FileReport"},
	{"commission", text("委托核查机构", "Commission a verification body"), tx.RegionDepartment, "CommissionBody"},
	{"verification", text("提交核查结论", "Verify the report"), tx.VerificationBody, "SubmitVerification"},
	{"confirmation", text("确认核查结果", "Confirm the verified emissions"), tx.RegionDepartment, "ConfirmVerification"},
	{"objection", text("作出复核决定", "Decide the objection"), tx.RegionDepartment, "DecideObjection"},
	{"obligation", text("核定应清缴量", "Set the obligation"), tx.RegionDepartment, "SetObligation"},
	{"allocation", text("分配配额", "Allocate allowances"), tx.RegionDepartment, ""},
	{"adjustment", text("调整配额", "Adjust the allocation"), tx.RegionDepartment, ""},
	{"release", text("从省级账户释放配额", "Release the allowances from the province's account"), tx.RoleUnspecified, ""},
	{"settlement", text("没有核定配额：结清预分配配额", "No final allocation: settle the pre-allocation"), tx.RoleUnspecified, ""},
	{"done", text("已完成", "Done"), tx.RoleUnspecified, ""},
	{"ended", text("已移出名录", "No longer enrolled"), tx.RoleUnspecified, ""},
}

// StepOf returns the step with an ID. An unknown step has its ID as its name.
func StepOf(id string) YearStep {
	known := core.Find(YearSteps, func(s YearStep) bool { return s.ID == id })
	return cmp.Or(known, YearStep{ID: id, Name: text(id, id)})
}

func Emissions(v *core.Visit) emissions.EmissionsClient {
	return emissions.NewEmissionsClient(v.Client.Conn())
}

// DataYears lists the recent years that have an edition, newest first.
func DataYears(v *core.Visit) (years []tx.Year) {
	const yearsBack = 2
	for year := v.Head.Day.Year() + 1; year >= v.Head.Day.Year()-yearsBack && v.Head.ProtocolVersion > 1; year-- {
		if len(Editions(v, year)) > 0 {
			years = append(years, year)
		}
	}
	return years
}

func Editions(v *core.Visit, year tx.Year) []tx.Edition {
	return core.List(v, Emissions(v).ListEditions, &emissions.ListEditionsRequest{Year: year},
		(*emissions.ListEditionsResponse).GetEditions)
}

// Edition returns the newest edition of a year.
func Edition(v *core.Visit, year tx.Year) *edition.Edition {
	e, _ := NumberedEdition(v, year, 0)
	return e
}

// NumberedEdition returns an edition and its number. Number 0 selects the newest.
func NumberedEdition(v *core.Visit, year tx.Year, number uint32) (*edition.Edition, uint32) {
	out, err := Emissions(v).GetEdition(v.Ctx, &emissions.GetEditionRequest{Year: year, Edition: number})
	v.Fail(err)
	if v.Err != nil {
		return nil, 0
	}
	e, err := edition.Decode(out.Content)
	v.Fail(err)
	return e, out.Edition.Number
}

// EmissionProgress lists the enrolled companies that the desk may read.
func EmissionProgress(v *core.Visit, year tx.Year) []tx.EmissionProgress {
	return core.List(v, Emissions(v).ListEmissionProgress, &emissions.ListEmissionProgressRequest{Year: year},
		(*emissions.ListEmissionProgressResponse).GetFirms)
}

func Verifications(v *core.Visit, year tx.Year) []tx.Verification {
	return core.List(v, v.Client.ListVerifications, &api.ListVerificationsRequest{Year: year},
		(*api.ListVerificationsResponse).GetVerifications)
}

func BalancePoints(v *core.Visit, year tx.Year) []tx.BalancePoint {
	return core.List(v, Emissions(v).ListBalancePoints, &emissions.ListBalancePointsRequest{Year: year},
		(*emissions.ListBalancePointsResponse).GetPoints)
}

func Enforcements(v *core.Visit, party string) []tx.Enforcement {
	return core.List(v, Emissions(v).ListEnforcements, &emissions.ListEnforcementsRequest{Party: party},
		(*emissions.ListEnforcementsResponse).GetDecisions)
}

func BodyBans(v *core.Visit) []tx.BodyBan {
	return core.List(v, Emissions(v).ListBodyBans, &emissions.ListBodyBansRequest{},
		(*emissions.ListBodyBansResponse).GetBans)
}
