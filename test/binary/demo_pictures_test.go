//go:build unix

package binary

import (
	"flag"
	"regexp"
	"strings"
	"testing"

	"carbonledger/internal/browsertest"
)

var rewritePictures = flag.Bool("rewrite-pictures", false, "do the demo's tasks in a browser, and rewrite the pictures in docs")

const (
	signStep    = "; click 签名; "
	approveStep = "; inbox" + signStep
)

// pictureTours follow the guides in docs/roles, each from a party's first desk. photographer.step explains the steps.
var pictureTours = []struct{ party, steps string }{
	{"practice-short", "cover en; cover zh; shoot company-home; click 买入5,000; click 下一步" + signStep +
		"click 收市并进入; click 收市并交收; click 清缴20; click 下一步; shoot company-surrender" + signStep + "click 账户"},
	{"practice-filing", "save; click 开始办理; attach sheet-content emissions-2024.xlsx; attach attachments unit-1-2024-12.txt; " +
		"shoot company-filing; click 下一步" + signStep},
	{"practice-long", "click 开始办理; set price 97.59; click 下一步" + signStep},
	{"practice-trader", "widen; click 开始办理; shoot trader; click 下一步" + signStep},
	{"practice-city", "click 处理2024; pick; set conclusion 属实; shoot city; click 关闭" + signStep},
	{"verifier", "save; click 提交核查结论; attach File verification.txt; click 下一步; shoot verifier" + signStep +
		"sit verifier/2" + approveStep + "sit verifier/3" + approveStep},
	{"hubei", "click 项申请; pick; set do approve; shoot province; click 下一步" + signStep +
		"sit hubei/2; inbox; shoot inbox" + signStep + "sit practice-short/1; click 查看并打印履约证明"},
	{"registry", "click 审核1项申请; pick; set do approve; click 下一步; shoot registry" + signStep + "sit registry/2" + approveStep},
	{"exchange", "click 待处理的单向竞价申请; click 排期; set Day 2025-02-18; set From 10:00; set Until 10:30; " +
		"shoot exchange; click 下一步" + signStep},
	{"bank", "click 开始办理; click 下一步; shoot bank" + signStep + "sit bank/2" + approveStep},
	{"owner-02", "click 开始办理; set Kind 5; shoot ccer-owner; click 下一步" + signStep + "click 注销证明; shoot ccer-owner-certificate"},
	{"ccer-body-1", "save; click 海上风电; set Negative no; attach OpinionSha256 opinion.txt; attach CommitmentSha256 commitment.txt; " +
		"click 下一步; shoot ccer-body" + signStep + "sit ccer-body-1/2" + approveStep + "sit ccer-body-1/3" + approveStep},
	{"ccer-registry", "click 海上风电; set Returned no; set Document 示例-审1; shoot ccer-registry; click 下一步" + signStep +
		"sit ccer-registry/2; click 海上风电; set Returned no; set Document 示例-审2; click 下一步" + signStep +
		"sit ccer-registry/3; click 海上风电; set Returned no; set Document 示例-审3; click 下一步" + signStep},
	{"ccer-exchange", "click 开始办理; shoot ccer-exchange; click 下一步" + signStep + "sit ccer-exchange/2" + approveStep},
	{"certificate-centre", "click 开始办理; click 下一步; shoot certificate-centre" + signStep + "sit certificate-centre/2" + approveStep},
	{"regulator", "click 开始办理; click 下一步; shoot regulator" + signStep +
		"sit regulator/2" + approveStep + "sit ministry/1" + approveStep + "sit ministry/2" + approveStep},
	{"ministry", "click 开始办理; click 下一步; shoot ministry" + signStep + "sit ministry/2" + approveStep},
	{"court", "click 开始办理; click 下一步; shoot court" + signStep + "sit court/2" + approveStep + "click 冻结"},
	{"auditor", "click 开始办理; shoot auditor"},
	{"operator", "click 打开公众网站; power 切断电源; sit operator/1; shoot operator; click 打开公众网站; power 恢复供电"},
}

// TestDemoPictures also logs the text of every page, with which the guides can be compared.
func TestDemoPictures(t *testing.T) {
	if !*rewritePictures {
		t.Skip("needs -rewrite-pictures")
	}
	browser := browsertest.Start(t)
	k := keepDemo(t, "Bring a validator back", "--scenario", "2024")
	lobby := regexp.MustCompile(`http://\S+/desks`).FindString(k.Log())
	for _, tour := range pictureTours {
		t.Run(tour.party, func(t *testing.T) {
			p := &photographer{t: t, tab: browser, lobby: lobby, downloads: t.TempDir()}
			for step := range strings.SplitSeq("sit "+tour.party+"/1;"+tour.steps, ";") {
				if words := strings.Fields(step); len(words) > 0 {
					p.step(words[0], words[1:])
				}
			}
		})
	}
}
