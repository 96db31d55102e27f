package demo

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"carbonledger/cli/exit"
	"carbonledger/cli/internal/desk"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/netfile"
	"carbonledger/cli/internal/samplefile"
	"carbonledger/cli/scenario"
	"carbonledger/node/api"
	"carbonledger/node/datadir"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

// lobbyPath is the page of the demo's site that links to the desks.
const lobbyPath = "/desks"

// lobby starts a desk for a role when a visitor asks for it. The first desk also sets up the practice day, so the played
// and audited years stay as they are for whoever wants to query only those.
type lobby struct {
	demo *demo

	mu sync.Mutex
	// practice is nil until the years are played.
	practice *practice
	desks    map[string]*desk.Server
}

// seat is a role that a visitor can take.
type seat struct {
	party string
	// people have a desk each. The ledger needs two of an institution for most things.
	people    int
	name, try page.Text
}

// operatorSeat stands for a validator, and ownerSeat is a project owner of the CCER sample.
const operatorSeat, ownerSeat = "operator", "owner-02"

func (l *lobby) seats(p *practice) []seat {
	text := func(zh, en string) page.Text { return page.Text{ZH: zh, EN: en} }
	all := []seat{
		{shortFirm, 1, text("配额不足的单位", "A company that is short"), text("还差5,000吨：买入、清缴、打印履约证明。",
			"It lacks 5,000 t. Buy them, surrender, and print the certificate.")},
		{p.province, 2, text("省级主管部门", "A province"),
			text("一人批准清缴申请，另一人复核。", "One person approves the surrenders, and the other reviews that.")},
		{longFirm, 1, text("配额富余的单位", "A company with a surplus"), text("卖出配额，并在另一个标签页中看到自己的申报。",
			"Sell allowances, and watch your order appear in the other company's book.")},
		{filingFirm, 1, text("报送排放数据的单位", "A company that files its emissions"), text("下载示例表格，试算并申报设施。",
			"Download the example spreadsheet, try a calculation, and declare the facilities.")},
		{ownerSeat, 1, text("CCER项目业主", "A CCER project owner"),
			text("查看项目文件，注销减排量。", "Look at the project's files, and retire credits.")},
		{scenario.Registry, 2, text("注册登记机构", "The registry"),
			text("开户、发放配额、日终对账。", "Open accounts, issue allowances, and reconcile the day.")},
		{scenario.Exchange, 2, text("交易机构", "The exchange"),
			text("查看监察预警，暂停交易，发布公告。", "See alerts, suspend trading, and publish a notice.")},
		{scenario.Bank, 2, text("结算银行", "The settlement bank"),
			text("办理入金和出金。", "Record money that is paid in or out.")},
		{scenario.Verifier, 2, text("核查机构", "A verification body"), text("登记核查结果。", "Record verified emissions.")},
		{scenario.Ministry, 2, text("生态环境部", "The ministry"),
			text("查看全国履约情况，设置参数。", "See all companies at risk, and set parameters.")},
		{operatorSeat, 1, text("节点运维", "An operator"), text("在公众网站上切断一个站点的电源，然后查看告警。",
			"Cut a site's power on the public site, and watch the alarms.")},
	}
	return slices.DeleteFunc(all, func(s seat) bool { return s.party == ownerSeat && l.demo.projects == nil })
}

// open lets visitors in, once the years are played.
func (l *lobby) open() {
	regions := l.demo.plan.File.Invented.Regions
	province := regions[0].ID
	for _, r := range regions {
		if r.ID == "hubei" { // the registry's home
			province = r.ID
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.practice, l.desks = &practice{demo: l.demo, province: province, texts: samplefile.Set{}}, map[string]*desk.Server{}
}

func (l *lobby) close() (err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, d := range l.desks {
		err = errors.Join(err, d.Close())
	}
	l.practice, l.desks = nil, nil
	return err
}

// handler serves the lobby beside the site.
func (l *lobby) handler(site http.Handler) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/", site)
	mux.Handle("GET "+lobbyPath+"/static/{file}", http.StripPrefix(lobbyPath, page.Assets()))
	mux.HandleFunc("GET "+lobbyPath, l.serve)
	mux.HandleFunc("GET "+lobbyPath+"/{party}/{person}", l.serve)
	return mux
}

func (l *lobby) serve(w http.ResponseWriter, r *http.Request) {
	language := page.Preferred(r.URL.Query().Get("language") + "," + r.Header.Get("Accept-Language"))
	p := &page.Page{Title: language.T("选择角色", "Choose a desk")}
	status := http.StatusOK
	if r.PathValue("party") != "" {
		address, err := l.deskAddress(r.PathValue("party"), r.PathValue("person"))
		if err == nil {
			http.Redirect(w, r, address+"?language="+string(language), http.StatusSeeOther)
			return
		}
		status = http.StatusServiceUnavailable
		p.Add(&page.Message{Tone: page.Bad, Title: language.T("无法打开工作台，请重试。",
			"The desk could not be opened. Try again."), Lines: []string{exit.Message(err)}})
	}
	l.describe(p, language)
	page.Protect(w.Header())
	page.Write(w, status, &page.Frame{
		Language: language, Static: lobbyPath + "/static/", Translation: lobbyPath + "?language=" + string(language.Other()),
		Practice: true, PracticeLinks: []page.Link{{Text: language.T("公众网站", "Public site"),
			Href: language.T("/", "/en/")}},
	}, p)
}

func (l *lobby) describe(p *page.Page, language page.Language) {
	l.mu.Lock()
	practice := l.practice
	l.mu.Unlock()
	live := &page.Live{ID: "seats"}
	if p.Add(live); practice == nil {
		p.Refresh = page.Periodically
		live.Blocks = []page.Block{page.Paragraph(language.T("演示仍在重演市场年度，结束后各工作台会显示在这里。",
			"The demo is still playing the market years. The desks appear here when it has finished."))}
		return
	}
	t := page.NewTable(language.T("每个工作台持有一个人的演示密钥", "Each desk has one person's practice key"),
		language.T("角色|工作台|可以试试", "Role|Desk|What to try"))
	for _, s := range l.seats(practice) {
		for person := 1; person <= s.people; person++ {
			link := page.Link{Text: language.T("打开", "Open"),
				Href: fmt.Sprintf("%s/%s/%d?language=%s", lobbyPath, s.party, person, language)}
			if person == 1 {
				t.Row(s.name.In(language), link, s.try.In(language))
			} else {
				t.Row(language.T("%v：复核人", "%v: a colleague", s.name), link, "")
			}
		}
	}
	live.Blocks = []page.Block{t}
}

// deskPatience bounds the setup of the practice day, and each request of a desk.
const deskPatience = 45 * time.Second

func (l *lobby) deskAddress(party, personText string) (string, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.practice == nil {
		return "", errors.New("the demo is still playing")
	}
	person, _ := strconv.Atoi(personText)
	if !slices.ContainsFunc(l.seats(l.practice),
		func(s seat) bool { return s.party == party && 1 <= person && person <= s.people }) {
		return "", errors.New("there is no such desk")
	}
	name := fmt.Sprint(party, "-", person)
	if l.desks[name] == nil {
		d, err := l.start(party, person)
		if err != nil {
			return "", err
		}
		l.desks[name] = d
	}
	return l.desks[name].Address(), nil
}

func (l *lobby) start(party string, person int) (*desk.Server, error) {
	d := l.demo
	var key tx.PrivateKey
	var err error
	if party == operatorSeat { // its page matters most while nothing can be booked
		node := d.net.Validators[0]
		party = node.Name
		key, err = keyfile.Read(datadir.NodeKeyFile(node.Dir), "")
	} else {
		ctx, cancel := context.WithTimeout(context.Background(), deskPatience)
		defer cancel()
		if err = l.practice.prepare(ctx); err == nil {
			key, err = l.key(party, person)
		}
	}
	if err != nil {
		return nil, err
	}
	network, err := d.network()
	if err != nil {
		return nil, err
	}
	return desk.Start(desk.Config{
		Network:  network,
		Founding: d.net.Document.Founding(), PendingDir: filepath.Join(d.net.Dir, "pending"), Timeout: deskPatience,
		Client: api.ClientConfig{Addresses: d.net.Addresses(), Party: party, Key: &key}, MinHeight: d.client.MinHeight(),
		Practice: &desk.Practice{Lobby: d.lobbyAddress(), NextDay: l.practice.nextDay}, Documents: d.files.client,
	})
}

func (l *lobby) key(party string, person int) (tx.PrivateKey, error) {
	if party == ownerSeat {
		return l.demo.projects.Keys(party)[0], nil
	}
	keys, err := l.practice.keys(party)
	if err != nil {
		return tx.PrivateKey{}, err
	}
	return keys[person-1], nil
}

func (d *demo) lobbyAddress() string { return d.site + lobbyPath[1:] }

func (d *demo) network() (*netfile.Network, error) {
	genesis, err := os.ReadFile(d.net.Genesis)
	return &netfile.Network{API: d.net.Addresses(), Documents: d.files.client.URLs, Genesis: genesis, Site: d.site}, err
}
