package desk_test

import (
	"html"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/internal/ccervalues"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/internal/longtest"
	"carbonledger/internal/methodfile"
	"carbonledger/tx"
)

var (
	ccerInputs   = regexp.MustCompile(`<input type="(?:text|hidden)"[^>]* name="([^"]+)"[^>]* value="([^"]*)"`)
	ccerChecked  = regexp.MustCompile(`type="radio" name="([^"]+)" value="([^"]*)" checked`)
	ccerSelects  = regexp.MustCompile(`(?s)<select[^>]* name="([^"]+)".*?</select>`)
	ccerSelected = regexp.MustCompile(`value="([^"]*)" selected`)
	// ccerIdentifier matches the names of inputs and checks, and texts that lack their values.
	ccerIdentifier = regexp.MustCompile(`[A-Za-z]+_\w+|%!`)
)

// ccerSend submits a form as a browser would: with what it shows, and with changes given as NAME=VALUE.
func (p *person) ccerSend(s shown, changes string) shown {
	p.t.Helper()
	values := map[string]string{}
	for _, m := range append(ccerInputs.FindAllStringSubmatch(s.html, -1), ccerChecked.FindAllStringSubmatch(s.html, -1)...) {
		values[m[1]] = html.UnescapeString(m[2])
	}
	for _, m := range ccerSelects.FindAllStringSubmatch(s.html, -1) {
		values[m[1]] = append(ccerSelected.FindStringSubmatch(m[0]), "", "")[1]
	}
	for change := range strings.FieldsSeq(changes) {
		name, value, _ := strings.Cut(change, "=")
		values[name] = value
	}
	pairs := s.keptFiles()
	for name, value := range values {
		pairs = append(pairs, name, value)
	}
	return p.post(s.path, pairs...)
}

// ccerFollow opens the link with this text on a page, and checks that it names no identifier.
func (p *person) ccerFollow(path, text string) shown {
	p.t.Helper()
	from := p.get(path)
	m := regexp.MustCompile(`href="/\w+/(zh/[^"]*)">` + text).FindStringSubmatch(from.html)
	if m == nil {
		p.t.Fatalf("no link %q: %s", text, from.text())
	}
	return ccerPlain(p.t, p.get(html.UnescapeString(m[1])))
}

func ccerPlain(t testing.TB, s shown) shown {
	t.Helper()
	if found := ccerIdentifier.FindString(s.text()); found != "" || s.status != http.StatusOK {
		t.Errorf("%s: status %d, identifier %q: %s", s.path, s.status, found, s.text())
	}
	return s
}

// ccerCosign signs a draft and passes it on to others, each of whom must see the text.
func (p *person) ccerCosign(check shown, seen string, others ...*person) {
	p.t.Helper()
	for _, next := range others {
		contains(p.t, check.text(), seen)
		check, p = next.propose("zh/review/file", "request-content", "@"+p.save(p.post(check.path, "do", "circulate"))), next
	}
	contains(p.t, ccerPlain(p.t, check).text(), seen, "试运行通过")
	contains(p.t, p.ccerSend(check, "unusual=yes").text(), "登记号")
}

func TestCCERFormOfEveryMethodology(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := newNetwork(t, "one.person=on")
	n.run("timekeeper clock set 2026-01-05")
	owner := n.person("entity-1")
	for _, m := range methodfile.Bundled().Methodologies {
		n.run("ministry ccer publish-methodology " + m.Code + " --text " + zeroHash)
		text := owner.ccerFollow("zh/actions/PublishProject", m.ChineseName).text()
		contains(t, text, "项目参数", "暂无可选的审定与核查机构")
		_, text, _ = strings.Cut(text, "适用条件")
		text, _, _ = strings.Cut(text, "另选方法学")
		if word := regexp.MustCompile(`[a-z]{2,}`).FindString(strings.ReplaceAll(text, "Region", "")); word != "" {
			t.Errorf("%s shows %q: %s", m.Code, word, text)
		}
		for _, in := range m.Inputs {
			if ccervalues.InputLabel(page.Chinese, in.Name) == in.Name {
				t.Errorf("%s: %s has no label", m.Code, in.Name)
			}
		}
		for _, step := range m.Steps {
			if ccervalues.StepLabel(page.Chinese, step.Name) == step.Name {
				t.Errorf("%s: step %s has no label", m.Code, step.Name)
			}
		}
	}
}

func TestCCERReportWithFuelsAndFindings(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, file := ccerNetwork(t), "=@"+writeFile(t, "document.pdf", "text")
	owner, registry, centre := n.person("entity-1"), n.person("ccer-registry"), n.person("centre")
	s := owner.ccerSend(owner.ccerFollow("zh/actions/PublishProject", "并网光热发电"),
		"Name=光热 Facility=F Region=js Grid=south Built=2020-01-01 "+
			"CreditingFrom=2022-01-01 CreditingUntil=2032-01-01 Body=validator UnderAllowances=no "+
			"fact-capacity_mw=100000 DesignSha256"+file)
	contains(t, s.text(), "应在0.1至3,000兆瓦之间")
	s = owner.ccerSend(s, "fact-capacity_mw=100000千瓦 fact-metered_alone=yes")
	contains(t, s.text(), "最长10年，首末两日均计入")
	s = owner.ccerSend(s, "CreditingUntil=2031-12-31")
	contains(t, s.text(), "应选择：华东")
	s = owner.ccerSend(s, "Grid=east fact-metered_alone=no")
	contains(t, s.text(), "方法学要求：单独计量：是")
	owner.ccerCosign(owner.ccerSend(s, "fact-metered_alone=yes"), "100 兆瓦")
	n.run(ccerAfterDesign)
	validator, opinion := n.person("validator"), " Negative=no OpinionSha256"+file+" CommitmentSha256"+file
	validator.ccerCosign(validator.ccerSend(validator.ccerFollow("zh/actions/AttestFile", "光热"), "fact-capacity_mw=90"+opinion),
		"装机容量 100 90 兆瓦")
	review, apply := "ccer-registry ccer review 1 --document R --review ", "entity-1 ccer apply 1 --commitment "+zeroHash
	n.run(apply, review+"1", review+"2", review+"3")

	contains(t, owner.ccerFollow("zh/ccer/1", "公示减排量").html, `value="2022-01-01"`, `value="2022-12-31"`)
	contains(t, owner.get("zh/actions/PublishReport?Project=1&From=2021-12-01&Until=9999-01-31").text(), "不能早于计入期首日")
	contains(t, owner.post("en/actions/PublishReport", "do", "calculate", "Project", "99").text(), "Choose the project")
	const period = "From=2022-12-01&Until=2023-01-31"
	s = ccerPlain(t, owner.get("zh/actions/PublishReport?Project=1&"+period))
	if strings.Contains(s.text(), "示例审定中心") {
		t.Error("the validator is offered as the verifier")
	}
	template := writeFile(t, "template.xlsx", owner.get("zh/ccer/1/template?"+period).html)
	contains(t, owner.ccerSend(s, "do=calculate Years-content=@"+template).text(), "上网电量。请核对")
	rows := "year,name,value\n2022,exported_mwh,20000\n2022,imported_mwh,1000\n"
	contains(t, owner.ccerSend(s, "Years-content=@"+writeFile(t, "short.csv", rows)).text(), "表格的年度与核算期")
	s = owner.ccerSend(s, "do=calculate Years-content=@"+writeFile(t, "values.csv",
		rows+"2023,exported_mwh,11000\n2023,imported_mwh,1000\n"))
	contains(t, ccerPlain(t, s).text(), "14,112吨", "2022年：9,246吨", "未填报燃料")
	contains(t, owner.ccerSend(s, "do=calculate y2023-exported_mwh=11000000").text(), "2023年：上网电量超过装机容量")
	s = owner.ccerSend(s, "y2023-fuels-1-amount=10 ReportSha256"+file)
	contains(t, s.text(), "低位发热量：此项必填", "化石燃料2")
	// The fuel emits 10 × 389 × 0.015 × 44/12 = 213.95 t.
	s = owner.ccerSend(s, "y2023-fuels-1-ncv=389 y2023-fuels-1-carbon=0.015 y2023-fuels-1-oxidation=100%")
	owner.ccerCosign(ccerPlain(t, s), "13,898吨")

	s = centre.ccerSend(centre.ccerFollow("zh/ccer/1", "补报绿证数据"),
		"Message-2022-12=A SoldMwh-2022-12=0 Message-2023-01=A SoldMwh-2023-01=0")
	contains(t, s.text(), "不同的报文编号")
	centre.ccerCosign(centre.ccerSend(s, "Message-2023-01=B"), "2023-01")
	n.run(ccerAfterReport)
	body := n.person("body")
	s = body.ccerSend(body.ccerFollow("zh/ccer/1", "出具意见"), opinion)
	if o := body.proposedOperations(strings.TrimPrefix(s.path, "zh/check/"))[0].GetAttestFile(); len(o.Years) > 0 {
		t.Errorf("an unchanged form replaces values: %v", o.Years)
	}
	body.ccerCosign(s, "13,898吨")
	again := []string{apply + " --report 1", review + "1 --report 1", review + "2 --report 1"}
	n.run(again...)
	s = registry.ccerFollow("zh/ccer/1", "终审并签发")
	registry.ccerCosign(registry.ccerSend(s, "Returned=yes Document=R-3"), "13,898吨")
	contains(t, owner.get("zh/ccer/1").text(), "申请登记 待办理", "终审 2024-05-06退回")
	contains(t, registry.get(s.path).text(), "不在这一审核环节")
	n.run(again...)
	s = registry.ccerSend(s, "Returned=no Document=R-4")
	contains(t, s.text(), "须逐项接受疑点")
	registry.ccerCosign(registry.ccerSend(s, "accept-NO_FUEL=yes"), "13,898吨")
	contains(t, owner.get("zh/ccer/1").text(), "已签发 13,898吨", "CCER.000001.2023 注销 4,652")
}

func TestCCERCorrectionsStartAtTheProject(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := ccerByCommand(t, zeroHash)
	owner, registry, province, body := n.person("entity-1"), n.person("ccer-registry"), n.person("js"), n.person("body")
	const project, why = "zh/ccer/1", " Document=C Reason=抄表有误"
	s := owner.ccerFollow(project, "注销")
	if text := s.text(); strings.Contains(text, "注销编号") || strings.Count(s.html, `type="radio"`) != 4 {
		t.Errorf("the form asks for too much: %s", text)
	}
	contains(t, owner.ccerSend(s, "Tonnes=70000 Kind=4").text(), "INSUFFICIENT_HOLDING", "可用67,157吨")
	contains(t, owner.ccerSend(s, "Tonnes=7 Kind=1").text(), "BAD_CANCELLATION")
	owner.ccerCosign(owner.ccerSend(s, "Tonnes=7 Kind=4"), "7吨")
	contains(t, owner.ccerSend(s, "Tonnes=7 Kind=4").html, `name="again"`)

	s = owner.ccerFollow(project, "更正项目信息")
	contains(t, owner.ccerSend(s, why).text(), "NOTHING_CHANGED")
	contains(t, owner.ccerSend(s, "CreditingUntil=2023-12-30"+why).text(), "67,157吨 64,990吨")
	s = owner.ccerFollow(project, "更正本期数据")
	contains(t, s.html, `value="148000"`)
	high := owner.ccerSend(s, "y2023-exported_mwh=280000"+why)
	contains(t, high.text(), "须逐项接受疑点", "已核实并接受疑点：报告电量超过")
	contains(t, owner.ccerSend(high, "accept-HIGH_OUTPUT=yes accept-ABOVE_CERTIFICATES=yes").text(), "67,157吨 131,395吨 +64,238吨")
	contains(t, owner.ccerSend(s, "do=calculate y2023-exported_mwh=140000").text(),
		"67,157吨 63,264吨（−3,893吨）", "0吨 3,893吨")
	owner.ccerCosign(owner.ccerSend(s, "y2023-exported_mwh=140000"+why), "67,157吨 63,264吨", body, registry)
	contains(t, owner.ccerSend(s, "y2023-imported_mwh=1"+why).text(), "项目已被更正")
	contains(t, province.get(project).text(), "待补偿 3,893吨", "更正记录", "抄表有误")

	s = owner.ccerFollow("zh/", "等量注销CCER")
	contains(t, owner.ccerSend(s, "Tonnes=4000 Kind=6").text(), "MORE_THAN_OWED", "3,893吨")
	contains(t, owner.ccerSend(s, "Tonnes=7 Kind=4").text(), "账本不会受理")
	owner.ccerCosign(owner.ccerSend(s, "Tonnes=893 Kind=6"), "893吨")
	do := func(button, changes, seen string, others ...*person) {
		t.Helper()
		registry.ccerCosign(registry.ccerSend(registry.ccerFollow(project, button), changes), seen, others...)
	}
	do("责令等量注销", "Tonnes=500 Deadline=2024-06-01 Document=S-1", "500", province)
	do("更正等量注销决定", "Tonnes=400"+why, "400", province)
	do("终止项目", "Document=E", "东沙")
	do("恢复项目", why, "东沙", owner)
	contains(t, registry.ccerSend(registry.ccerFollow(project, "变更业主"), "To=entity-2"+why).text(), "核对并签名", "3,100")
	n.run("timekeeper clock set 2024-07-01")
	do("强制注销", "pick=CCER.000001.2023 Document=S-2", "CCER.000001.2023")
	do("撤销项目登记", "Document=S-3", "东沙", province)
	contains(t, owner.get(project).text(), "已撤销", "已注销 4,000吨", "禁止申请：永久")

	contains(t, n.person("bank").get(project).text(), "东沙海上风电")
	for party, action := range map[string]string{"ministry": "SetGridFactor?", "regulator": "WithdrawBody?", "centre": "ReportCertificates",
		"ccer-exchange": "SetCCERPrice?", "js": "CommentFile"} {
		p, reached := n.person(party), false
		for _, tab := range p.links(p.get("zh/ccer")) {
			if !strings.HasPrefix(tab, "zh/ccer?part=") {
				continue
			}
			for _, link := range p.links(ccerPlain(t, p.get(tab))) {
				if strings.HasPrefix(link, "zh/actions/"+action) {
					reached = strings.Contains(ccerPlain(t, p.get(link)).text(), "请选择")
				}
			}
		}
		if !reached {
			t.Errorf("%s does not reach the lists of %s", party, action)
		}
	}
}

func TestCCERSinkWithoutFormulas(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, file := ccerNetwork(t), "=@"+writeFile(t, "document.pdf", "text")
	n.run("timekeeper clock set 2026-01-05")
	n.ccerPublish("14", "003")
	review := "ccer-registry ccer review 1 --document R --review "
	n.run("entity-1 ccer publish-project 盐沼 --methodology CCER-14-003 --version V01 --region js --facility F --built 2020-01-01 "+
		"--from 2022-01-01 --until 2041-12-31 --fact area_ha=100 --body validator --design "+zeroHash, "timekeeper clock set 2026-03-02",
		"validator ccer attest 1 --opinion "+zeroHash+" --commitment "+zeroHash, "entity-1 ccer apply 1 --commitment "+zeroHash,
		review+"1", review+"2", review+"3")
	owner := n.person("entity-1")
	s := owner.get("zh/actions/PublishReport?Project=1&From=2022-01-01&Until=2023-12-31")
	owner.ccerCosign(owner.ccerSend(s, "y2022-tonnes=-300 y2023-tonnes=1,000 ReportSha256"+file), "2023年：700吨；已弥补损失300吨")
	contains(t, owner.get("zh/ccer/1").text(), "填报减排量 700吨")
	contains(t, owner.get(s.path).text(), "与第1期")
	contains(t, n.person("body").get("zh/actions/AttestFile?Project=1&Report=1").html, `value="-300"`, `value="1000"`)
}

func TestCCERRetirementOnVersion2(t *testing.T) {
	n := onVersion2(t, "one.person=on")
	n.run("ccer-registry ccer register WIND --project 风电 --to entity-1 --tonnes 70 --document B")
	holder := n.person("entity-1")
	holder.ccerCosign(holder.ccerSend(holder.ccerFollow("zh/ccer", "注销<"), "Tonnes=20 Kind=4"), "20吨")
	holder.ccerCosign(holder.ccerSend(holder.get("zh/actions/CancelCCER"), "Tonnes=50 Kind=5"), "50吨")
	contains(t, holder.get("zh/ccer").text(), "WIND:1-20", "WIND:21-70")
	contains(t, holder.get("zh/actions/RetireCCER").text(), "没有可注销的CCER")
}

func TestCCERPagesNameWhatIsSigned(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := ccerByCommand(t, zeroHash)
	owner, centre := n.person("entity-1"), n.person("centre")
	n.run("entity-1 ccer retire R --batch CCER.000001.2023 --tonnes 1 --for event")
	contains(t, owner.get("zh/ccer?retirement=R").text(), "受益人 示例海上风电有限公司")

	month := centre.get("zh/actions/ReportCertificates?Project=1&Month=2023-12")
	contains(t, centre.ccerSend(month, "Message=G-2 CancelledMwh=0 FrozenMwh=61000000").text(),
		"数值异常", "297,600兆瓦时", "冻结绿证（兆瓦时） 140,200 61,000,000", "已售绿证电量 9,800兆瓦时")
	for sold, unusual := range map[string]bool{"288000": false, "288001": true} {
		text := centre.ccerSend(month, "Message=G-2 Month=2023-11 SoldMwh="+sold).text()
		if strings.Contains(text, "数值异常") != unusual || strings.Contains(text, "MWh") || strings.Contains(text, "原值") {
			t.Errorf("%s: %s", sold, text)
		}
	}
	contains(t, n.person("regulator").propose("zh/actions/ApproveBody", "Body", "body", "Field", "14", "Document", "A").text(), "14 林业")
	contains(t, n.person("ccer-exchange").sign("zh/actions/SetCCERPrice", "Batch", "CCER.000001.2023", "Price", "80", "Document", "P").text(),
		"每吨80.00元，自登记后的下一交易日起生效")
	contains(t, owner.get("zh/ccer/1").text(), "下一交易日起生效")
}

func TestCCERColleagues(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := newNetwork(t, "")
	n.submit("ministry", "ministry ministry-2", n.account(tx.MarketRegulator, "regulator", "Regulator"))
	n.run("ministry ccer publish-methodology CCER-01-002 --text "+zeroHash,
		"regulator ccer approve-body verifier --document A --field 01"+n.cosign("ministry"),
		"ministry ccer grid-factor east --year 2021 --om 0.8 --bm 0.2 --document G",
		"entity-1 ccer publish-project P --version V01 --region region --built 2020-01-01 --from 2021-01-01 --until 2030-12-31 "+
			"--body verifier --methodology CCER-01-002 --fact distance_km=36 --fact capacity_mw=400 --facility F --grid east --design "+zeroHash,
		ccerAfterDesign)
	url, opinion, request := n.documents().URL, writeFile(t, "opinion.pdf", "opinion"), t.TempDir()+"/request.tx"
	clitest.Run(n.As("verifier", "documents", "upload", opinion, "--documents", url)...)
	attest := "verifier ccer attest 1 --opinion " + opinion + " --commitment " + zeroHash
	n.alone(attest + " --yes --out " + request)
	contains(t, n.personAt(url, "verifier-2").propose("zh/review/file", "request-content", "@"+request).text(),
		"报告 公开：任何人 已上传", "承诺书 公开：任何人 未上传")

	n.addKey("verifier", "verifier-3", "all")
	n.run(attest+" --cosign "+n.keyPath("verifier-3"), "entity-1 ccer apply 1 --commitment "+zeroHash)
	first := n.person("ccer-registry")
	check := first.ccerSend(first.ccerFollow("zh/", "初审"), "Returned=no Document=R-1")
	contains(t, check.text(), "审核级次 初审", "审核记录编号 R-1")
	for _, s := range []shown{first.post(check.path), first.get("zh/"), first.get("zh/ccer")} {
		if contains(t, s.text(), "复审须由其他同事办理"); strings.Contains(s.html, "Review=2") {
			t.Errorf("%s offers the second review", s.path)
		}
	}
	second := n.person("ccer-registry-2")
	second.ccerCosign(second.ccerSend(second.ccerFollow("zh/", "复审"), "Returned=no Document=R-2"), "审核级次 复审")
}
