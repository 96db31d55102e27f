package remedy

import "carbonledger/internal/bilingual"

var stale = map[string]bilingual.Text{
	"objection-open": {ZH: "复核申请尚未决定。", EN: "The objection is not decided."},
	"objection-upheld": {ZH: "复核申请已获支持，须重新核查。",
		EN: "The objection was upheld, so the year must be verified again."},
	"revised": {ZH: "核查后月度数据、委托或公布的结果有变，须重新核查。",
		EN: "A month, the commission or the published result has changed, so the year must be verified again."},
	"facilities-changed": {ZH: "核查后设施有变，须重新报告并核查。",
		EN: "A facility has changed, so the year needs a new report and a new verification."},
	"balance-corrected": {ZH: "行业平衡值已更正，须调整配额。",
		EN: "The balance point was corrected, so the allocation must be adjusted."},
	"body-banned": {ZH: "核查机构已被禁止从业，须另行委托。", EN: "The verification body is banned, so another must be commissioned."},
	"body-conflicted": {ZH: "核查机构编制过排放报告，须另行委托。",
		EN: "The verification body wrote reports, so another must be commissioned."},
	"uncharged-months": {ZH: "名录登记已终止，但已存证的月份没有相应的核查结果和应清缴量。请恢复名录登记，或更正排放量。",
		EN: "The enrolment has ended, but no current result and obligation cover its filed months. Restore it, or correct the emissions."},
	"new-ban": {ZH: "检测机构或报告编制机构在核查后被禁止从业，须重新核查。",
		EN: "A laboratory or the report's writer was banned after the verification. The body must verify again."},
	"new-edition": {ZH: "核算规则已有新版本，须重新核查。",
		EN: "A new edition changes the accounting, so the year must be verified again."},
	"finding-open": {ZH: "尚有问题未关闭。", EN: "A finding must be closed first."},
}

// Stale explains tx.EmissionProgress.Stale in both languages. It returns an unknown value as it is.
func Stale(why string) (chinese, english string) {
	if text, ok := stale[why]; ok {
		return text.ZH, text.EN
	}
	return why, why
}
