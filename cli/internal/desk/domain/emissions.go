package domain

import (
	"slices"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// YearStep is a stage of a firm's data year, as tx.EmissionProgress.Next names it.
type YearStep struct {
	ID   string
	Name page.Text
	// By is the role that takes the step.
	By tx.Role
}

var YearSteps = []YearStep{
	{"edition", text("发布核算规则", "Publish the year's rules"), tx.Ministry},
	{"facilities", text("申报生产设施", "Declare the facilities"), tx.KeyEmittingEntity},
	{"plan", text("提交数据质量控制方案", "File the quality-control plan"), tx.KeyEmittingEntity},
	{"evidence", text("月度存证", "File monthly evidence"), tx.KeyEmittingEntity},
	{"findings", text("处理问题", "Clear the findings"), tx.RoleUnspecified},
	{"report", text("提交年度排放报告", "File the annual report"), tx.KeyEmittingEntity},
	{"commission", text("委托核查机构", "Commission a verification body"), tx.RegionDepartment},
	{"verification", text("提交核查结论", "Verify the report"), tx.VerificationBody},
	{"confirmation", text("确认核查结果", "Confirm the verified emissions"), tx.RegionDepartment},
	{"objection", text("作出复核决定", "Decide the objection"), tx.RegionDepartment},
	{"obligation", text("核定应清缴量", "Set the obligation"), tx.RegionDepartment},
	{"allocation", text("分配配额", "Allocate allowances"), tx.RegionDepartment},
	{"adjustment", text("调整配额", "Adjust the allocation"), tx.RegionDepartment},
	{"release", text("从省级账户释放配额", "Release the allowances from the province's account"), tx.RoleUnspecified},
	{"settlement", text("已移出名录：结清预分配配额", "No longer enrolled: settle the pre-allocation"), tx.RoleUnspecified},
	{"done", text("已完成", "Done"), tx.RoleUnspecified},
	{"ended", text("已移出名录", "No longer enrolled"), tx.RoleUnspecified},
}

func StepOf(id string) YearStep {
	if i := slices.IndexFunc(YearSteps, func(s YearStep) bool { return s.ID == id }); i >= 0 {
		return YearSteps[i]
	}
	return YearStep{ID: id, Name: text(id, id)}
}
