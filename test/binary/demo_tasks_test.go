//go:build unix

package binary

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
)

// sit opens a desk of the demo in Chinese, and saves the samples that its task offers.
func (v *deskVisitor) sit(lobby *url.URL, party string, person int) {
	v.t.Helper()
	v.at = lobby
	v.load(http.MethodGet, fmt.Sprintf("/desks/%s/%d?language=zh", party, person), "", "")
	for _, sample := range regexp.MustCompile(`href="([^"]+)">下载示例文件`).FindAllStringSubmatch(v.page, -1) {
		v.load(http.MethodGet, sample[1], "", "")
	}
}

// signed is the receipt of an action that has taken effect.
const signed = `class="confirmation"(?s:.*)下载凭证`

// finishDemoTasks does each task in Chinese, from the home page and with the files that it offers.
func finishDemoTasks(t *testing.T, client *http.Client, lobby *url.URL) {
	const start, next, sign = "开始办理", "下一步", "签名"
	for _, task := range []struct {
		// links lead from the home page to the form, and typed has its fields and values.
		party, links, button, typed string
		// cosigners are desks, as PARTY/PERSON.
		cosigners, receipt string
	}{
		{"practice-filing", start, next, "sheet-content @emissions-2031.xlsx attachments @unit-1-2031-12.txt", "", "12月"},
		{"practice-city", "处理2031年度的问题", "关闭", "conclusion 属实", "", "白沙热电"},
		{"verifier", "2031年度：提交核查结论", next, "File @verification.txt", "verifier/2 verifier/3", "金桥发电"},
		{"practice-long", start, next, "price 124", "", "已成交"},
		{"practice-trader", start, next, "", "", "已成交"},
		{"registry", "审核1项申请", next, "do approve", "registry/2", "1,000"},
		{"exchange", "[^<]*单向竞价申请 排期", next, "Day 2032-02-03 From 10:00 Until 10:30", "", "2032-901"},
		{"bank", start, next, "", "bank/2", "600,000"},
		{"owner-02", start, next, "Kind 5", "", "注销证明"},
		{"ccer-body-1", "出具意见", next, "Negative no OpinionSha256 @opinion.txt CommitmentSha256 @commitment.txt",
			"ccer-body-1/2 ccer-body-1/3", "Offshore wind 3"},
		{"ccer-exchange", start, next, "", "ccer-exchange/2", "80.00"},
		{"certificate-centre", start, next, "", "certificate-centre/2", "61,?000"},
		{"regulator", start, next, "", "regulator/2 ministry/1 ministry/2", "示例核查机构"},
		{"ministry", start, next, "", "ministry/2", "2033"},
		{"court", start, next, "", "court/2", "2,000"},
	} {
		t.Run(task.party, func(t *testing.T) {
			v := &deskVisitor{t: t, client: client, downloads: map[string]string{}}
			v.sit(lobby, task.party, 1)
			for link := range strings.FieldsSeq(task.links) {
				v.follow(link)
			}
			v.press(task.button, strings.Fields(task.typed)...)
			v.press(sign)
			for desk := range strings.FieldsSeq(task.cosigners) {
				party, person, _ := strings.Cut(desk, "/")
				v.sit(lobby, party, int(person[0]-'0'))
				v.load(http.MethodGet, v.find(`(?s)<h2>待我办理.*?href="([^"]+/(?:review|inbox|request)[^"]*)"`)[1], "", "")
				v.press(sign)
			}
			v.find(signed)
			v.find(task.receipt)
		})
	}
	t.Run("ccer-registry", func(t *testing.T) {
		v := &deskVisitor{t: t, client: client}
		for person := 1; person <= 3; person++ {
			v.sit(lobby, "ccer-registry", person)
			v.follow([]string{"初审", "复审", "终审"}[person-1])
			v.press(next, "Returned", "no", "Document", fmt.Sprint("示例-审", person))
			v.press(sign)
		}
		v.at = lobby
		v.load(http.MethodGet, "/ccer/projects/2", "", "")
		v.find(`(?s)<dd>已登记.*示例新能源公司01`)
	})
	t.Run("auditor", func(t *testing.T) {
		v := &deskVisitor{t: t, client: client}
		v.sit(lobby, "auditor", 1)
		v.follow(start)
		v.find(`(?s)导出到Excel.*云溪能源.*8,400`)
	})
}
