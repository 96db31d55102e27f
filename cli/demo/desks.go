package demo

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"time"

	"carbonledger/cli/exit"
	"carbonledger/cli/internal/desk"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/netfile"
	"carbonledger/cli/internal/samplefile"
	"carbonledger/internal/editionfile"
	"carbonledger/internal/emissionsample"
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

// open lets visitors in, once the years are played.
func (l *lobby) open() {
	regions := l.demo.plan.File.Invented.Regions
	province := regions[0].ID
	for _, r := range regions {
		if r.ID == "hubei" { // the registry's home
			province = r.ID
		}
	}
	// The practice begins about a week after the last played day, or later. It has a report of the year before.
	const week = tx.Instant(7 * 24 * time.Hour / time.Millisecond)
	begins := (slices.Max(l.demo.plan.Days).Start() + week).Day()
	_, err := editionfile.Build(editionfile.Bundled(), begins.Year()-1)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.practice = &practice{demo: l.demo, province: province, texts: samplefile.Set{}, hasEditions: err == nil}
	l.desks = map[string]*desk.Server{}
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
	mux.HandleFunc("GET "+lobbyPath+"/samples/{name}", serveSample)
	return mux
}

var sampleName = regexp.MustCompile(`^[a-z0-9-]{1,40}\.txt$`)

// serveSample invents a file that a visitor can attach to a form.
func serveSample(w http.ResponseWriter, r *http.Request) {
	name := r.PathValue("name")
	if !sampleName.MatchString(name) {
		http.NotFound(w, r)
		return
	}
	page.Protect(w.Header())
	w.Header().Set("Content-Disposition", `attachment; filename="`+name+`"`)
	_, _ = w.Write(emissionsample.Content(name)) // the visitor has gone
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
		live.Blocks = []page.Block{page.Paragraph(language.T(
			"演示仍在重演市场年度，进度见终端。结束后各工作台会显示在这里。",
			"The demo is still playing the market years: its terminal shows how far. The desks then appear here."))}
		return
	}
	p.Lead = language.T("每个角色都有一项任务，可按任意顺序办理。首次打开工作台需要几秒钟。",
		"Each role has one task, and they can be done in any order. The first desk takes a few seconds to open.")
	for _, g := range practice.seatGroups() {
		t := page.NewTable(g.title.In(language), language.T("角色|任务|同事|帮助", "Role|Task|Colleagues|Help"))
		for _, s := range g.seats {
			var colleagues page.Cell
			for person := 2; person <= s.people; person++ {
				colleagues.Links = append(colleagues.Links,
					page.Link{Text: language.T("第%v人", "Person %v", person), Href: deskPath(s.party, person, language)})
			}
			t.Row(page.Link{Text: s.name.In(language), Href: deskPath(s.party, 1, language)}, s.task.In(language), colleagues,
				practice.guideLink(s.party, language))
		}
		live.Blocks = append(live.Blocks, t)
	}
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
	if person < 1 || person > l.practice.seat(party).people {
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
	d, task := l.demo, l.practice.task(l.practice.seat(party), person)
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
		Practice: &desk.Practice{Lobby: d.lobbyAddress(), NextDay: l.practice.nextDay, Task: task}, Documents: d.files.client,
	})
}

func (l *lobby) key(party string, person int) (tx.PrivateKey, error) {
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
