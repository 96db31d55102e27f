package demo

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"

	"carbonledger/cli/ccerdemo"
	"carbonledger/cli/internal/desk"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/scenario"
	"carbonledger/tx"
)

// seat is a role that a visitor can take. No seat's task depends on another's.
type seat struct {
	party string
	// people have a desk each, and the first signers of them sign the task.
	people, signers int
	name, task      page.Text
}

// seatGroup is a section of the lobby.
type seatGroup struct {
	title page.Text
	seats []seat
}

// operatorSeat stands for a validator.
const operatorSeat = "operator"

func text(zh, en string) page.Text { return page.Text{ZH: zh, EN: en} }

func (p *practice) seatGroups() []seatGroup {
	groups := []seatGroup{{text("排放报告与核查", "Emissions"), []seat{
		{filingFirm, 1, 1, text("报送排放数据的单位", "A company that files its emissions"), text(
			"用示例表格和佐证文件，完成上个月的月度存证。", "File last month's evidence, with the example workbook and evidence file.")},
		{practiceCity, 2, 1, text("市级主管部门", "A city"), text(
			"查看示例白沙热电对问题的答复，并关闭该问题。", "Read White Sand Power's answer to a finding, and close the finding.")},
		{scenario.Verifier, 3, 3, text("核查机构", "A verification body"), text(
			"核查示例金桥发电的年度排放报告，由三人签署核查结论。", "Verify Gold Bridge Power's annual report, with three signatures.")},
	}}, {text("交易与履约", "Trading and compliance"), []seat{
		{shortFirm, 1, 1, text("配额不足的单位", "A company that is short"), text(
			"买入尚缺的5,000吨配额，进入下一交易日，再申请清缴85,000吨。",
			"Buy the missing 5,000 t, skip to the next trading day, and surrender 85,000 t.")},
		{longFirm, 1, 1, text("配额富余的单位", "A company with a surplus"), text(
			"按最高买价卖出3,000吨富余配额。", "Sell 3,000 t of the surplus at the best bid.")},
		{practiceTrader, 1, 1, text("其他交易主体", "A trader"), text(
			"按最低卖价买入1,000吨配额。", "Buy 1,000 t at the best offer.")},
		{p.province, 2, 2, text("省级主管部门", "A province"), text(
			"批准各单位的清缴申请，再由同事复核。", "Approve the companies' surrenders, and have a colleague approve that.")},
		{scenario.Registry, 2, 2, text("注册登记机构", "The registry"), text(
			"批准示例南岭热电自愿注销1,000吨配额的申请，再由同事复核。",
			"Approve South Ridge Power's voluntary cancellation of 1,000 t, with a colleague.")},
		{scenario.Exchange, 2, 1, text("交易机构", "The exchange"), text(
			"为示例长河电力出售100,000吨配额的单向竞价申请排期。", "Schedule the bidding session in which Long River Power wants to sell 100,000 t.")},
		{scenario.Bank, 2, 2, text("结算银行", "The settlement bank"), text(
			"为示例云溪能源办理入金600,000元，再由同事复核。", "Record a deposit of 600,000 yuan for Cloud Creek Energy, with a colleague.")},
	}}, {text("温室气体自愿减排（CCER）", "Voluntary reductions (CCER)"), []seat{
		{ccerdemo.PracticeOwner, 1, 1, text("CCER项目业主", "A CCER project owner"), text(
			"自愿注销500吨减排量，并打印注销证明。", "Retire 500 t of credits, and print the certificate.")},
		{ccerdemo.PracticeBody, 3, 3, text("审定与核查机构", "A validation body"), text(
			"对公示期满的海上风电项目出具审定意见，由三人签署。", "Give an opinion on an offshore wind project's design, with three signatures.")},
		{scenario.CCERRegistry, 3, 3, text("自愿减排注册登记机构", "The CCER registry"), text(
			"由三人依次审核一个海上风电项目的登记申请。", "Register an offshore wind project, which three people review in turn.")},
		{scenario.CCERExchange, 2, 2, text("自愿减排交易机构", "The CCER exchange"), text(
			"将新签发减排量的首日基准价定为80元/吨，再由同事复核。", "Set the first base price of new credits to 80 yuan/t, with a colleague.")},
		{ccerdemo.PracticeCentre, 2, 2, text("绿证核发机构", "The green certificate centre"), text(
			"报送一个海上风电项目上个月的绿证数据，再由同事复核。", "Report last month's green certificates of a wind project, with a colleague.")},
		{ccerdemo.PracticeRegulator, 2, 2, text("市场监管部门", "The market regulator"), text(
			"批准一家核查机构从事能源产业的审定与核查，由同事和生态环境部的两人会签。",
			"Approve a body for energy projects, with a colleague and two people of the ministry.")},
	}}, {text("监督与运行", "Oversight and operations"), []seat{
		{scenario.Ministry, 2, 2, text("生态环境部", "The ministry"), text(
			"将演示中缩短为1个工作日的CCER公示期自明年起恢复为20个工作日，再由同事复核。",
			"Restore the CCER comment period from the demo's 1 working day to 20 from next year, with a colleague.")},
		{scenario.Court, 2, 2, text("人民法院", "A court"), text(
			"冻结示例南岭热电的2,000吨配额，再由同事复核。", "Freeze 2,000 t of South Ridge Power's allowances, with a colleague.")},
		{scenario.Auditor, 1, 1, text("审计人", "An auditor"), text(
			"查出哪些示例单位配额不足，并下载名单。", "Find the practice companies that are short, and download the list.")},
		{operatorSeat, 1, 1, text("节点运维", "An operator"), text(
			"在公众网站上切断一个站点的电源，查看告警，再恢复供电。", "Cut a site's power on the public site, read the alarms, and restore the power.")},
	}}}
	if !p.hasEditions {
		groups[0].seats = []seat{{scenario.Verifier, 3, 2, text("核查机构", "A verification body"), text(
			"登记示例金桥发电的核查结果，再由同事复核。", "Record Gold Bridge Power's verified emissions, with a colleague.")}}
	}
	return groups
}

// seat returns a party's seat, which has no people if there is none.
func (p *practice) seat(party string) seat {
	for _, g := range p.seatGroups() {
		if i := slices.IndexFunc(g.seats, func(s seat) bool { return s.party == party }); i >= 0 {
			return g.seats[i]
		}
	}
	return seat{}
}

func withQuery(path string, pairs ...any) string {
	query := url.Values{}
	for pair := range slices.Chunk(pairs, 2) {
		query.Set(fmt.Sprint(pair[0]), fmt.Sprint(pair[1]))
	}
	return path + "?" + query.Encode()
}

// taskScreen returns the screen on which a task begins, or "" if the ledger itself puts the task on the home page.
func (p *practice) taskScreen(party string) string {
	switch party {
	case filingFirm:
		year, month := p.lastMonth()
		return withQuery("emissions/file/evidence", "year", year, "month", month)
	case longFirm:
		return withQuery("market", "instrument", p.instrument, "side", "sell", "tonnes", 3000)
	case practiceTrader:
		return withQuery("market", "instrument", p.instrument, "side", "buy", "tonnes", 1000)
	case scenario.Bank:
		return withQuery("actions/Deposit", "Party", "practice-b", "Amount", 600_000)
	case ccerdemo.PracticeOwner:
		return withQuery("actions/RetireCCER", "Batch", tx.ProductName(p.ccer.Project, p.ccer.Year), "Tonnes", 500)
	case scenario.CCERExchange:
		return withQuery("actions/SetCCERPrice", "Batch", tx.ProductName(p.ccer.Project, p.ccer.Year), "Price", 80, "Document", "示例-1")
	case ccerdemo.PracticeCentre:
		year, month := p.lastMonth()
		return withQuery("actions/ReportCertificates", "Message", "1001", "Project", p.ccer.Project,
			"Month", fmt.Sprintf("%d-%02d", year, month), "SoldMwh", 0, "FrozenMwh", 61_000, "CancelledMwh", 61_000)
	case ccerdemo.PracticeRegulator:
		return withQuery("actions/ApproveBody", "Body", scenario.Verifier, "Field", "01", "Document", "示例-2")
	case scenario.Ministry:
		return withQuery("actions/SetParameter", "Name", commentDays, "Value", 20, "From", tx.Day(p.began.Year()+1)*10000+101)
	case scenario.Court:
		return withQuery("actions/Freeze", "Party", "practice-a", "Instrument", p.instrument, "Tonnes", 2000, "Document", "示例-3")
	case scenario.Auditor:
		return withQuery("firms", "year", p.year, "view", "companies")
	}
	return ""
}

// taskAids links to the files and the other desks that a task needs.
func (p *practice) taskAids(party string, l page.Language, root string) []page.Link {
	file := func(zh, en, name string) page.Link {
		return page.Link{Text: l.T("下载示例文件：", "Download a sample: ") + l.T(zh, en), Href: p.lobbyAddress() + "/samples/" + name}
	}
	switch party {
	case filingFirm:
		year, month := p.lastMonth()
		return []page.Link{
			{Text: l.T("下载示例文件：排放数据表格", "Download a sample: workbook"), Href: root + withQuery("emissions/template", "year", year, "example", 1)},
			file(fmt.Sprint(month, "月的佐证文件"), fmt.Sprint("evidence file of month ", month), evidenceName(year, month)),
		}
	case scenario.Verifier:
		return []page.Link{file("核查报告", "verification report", "verification.txt")}
	case ccerdemo.PracticeBody:
		return []page.Link{file("审定意见", "opinion", "opinion.txt"), file("承诺书", "commitment", "commitment.txt")}
	case ccerdemo.PracticeRegulator:
		return []page.Link{p.deskLink(scenario.Ministry, 1, l), p.deskLink(scenario.Ministry, 2, l)}
	case operatorSeat:
		return []page.Link{{Text: l.T("打开公众网站", "Open the public site"), Href: p.site + l.T("", "en/")}}
	}
	return nil
}

// guideLink leads to a role's page in docs/roles. Most are named after the party.
func (p *practice) guideLink(party string, l page.Language) page.Link {
	name := cmp.Or(map[string]string{
		filingFirm: "company", shortFirm: "company", longFirm: "company", practiceTrader: "trader", practiceCity: "city",
		p.province: "province", ccerdemo.PracticeOwner: "ccer-owner", ccerdemo.PracticeBody: "ccer-body",
	}[party], party)
	return page.Link{Text: l.T("指南", "Guide (Chinese)"), Href: l.T("/", "/en/") + "guides/roles/" + name + ".md"}
}

func deskPath(party string, person int, l page.Language) string {
	return fmt.Sprintf("%s/%s/%d?language=%s", lobbyPath, party, person, l)
}

func (p *practice) deskLink(party string, person int, l page.Language) page.Link {
	return page.Link{Text: l.T("切换到：%v（第%v人）", "Switch to: %v, person %v", p.seat(party).name, person),
		Href: p.site + deskPath(party, person, l)[1:]}
}

// task states a seat's task to one of its people. Except for the operator, the practice must be prepared.
func (p *practice) task(s seat, person int) desk.PracticeTask {
	return func(l page.Language, root string) page.Block {
		m := &page.Message{Title: l.T("演示任务：%v", "Your demo task: %v", s.task)}
		switch screen := p.taskScreen(s.party); {
		case person > 1:
			m.Lines = []string{l.T("您是第%v人。需要您签署时，该业务会列在下方“待我办理”中。",
				"You are person %v. When your signature is needed, the action appears under To do.", person)}
		case screen != "":
			m.Links = []page.Link{{Text: l.T("开始办理", "Start the task"), Href: root + screen}}
		case s.party != operatorSeat:
			m.Lines = []string{l.T("请从下方的事项开始办理。办结后本提示仍会保留。",
				"Start from the list below. This box stays after you have finished.")}
		}
		if person == 1 || s.party == ccerdemo.PracticeRegulator {
			m.Links = append(m.Links, p.taskAids(s.party, l, root)...)
		}
		for other := 1; other <= s.signers; other++ {
			if other != person {
				m.Links = append(m.Links, p.deskLink(s.party, other, l))
			}
		}
		return m
	}
}
