package web

import (
	"bytes"
	"context"
	"crypto/sha256"
	"embed"
	"errors"
	"fmt"
	"html/template"
	"net/http"
	"net/url"
	"reflect"
	"strings"
	"sync"
	"time"

	"carbonledger/cli/amount"
	"carbonledger/cli/output"
	"carbonledger/internal/readwork"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// page is one of the site. What make returns is .Of in its template.
type page struct {
	path, file string
	// menu is the entry of the menu that it belongs to.
	menu string
	// asks are the parameters that it has; all others are left alone.
	asks []string
	make func(s *Site, ctx context.Context, a *asked) (any, error)
}

var pages = []page{
	{"/{$}", "market", "market", []string{"year"}, (*Site).market},
	{"/days/{day}", "day", "market", nil, (*Site).day},
	{"/compliance", "compliance", "compliance", []string{"year"}, (*Site).compliance},
	{"/compliance/{region}", "region", "compliance", []string{"year"}, (*Site).region},
	{"/companies", "companies", "companies", []string{"q"}, (*Site).companies},
	{"/companies/{id}", "company", "companies", nil, (*Site).company},
	{"/disclosure", "disclosure", "disclosure", nil, (*Site).disclosure},
	{"/data", "data", "data", []string{"year"}, (*Site).data},
	{"/verify", "verify", "verify", nil, (*Site).verify},
	{"/log", "log", "log", nil, (*Site).log},
	{"/guides/{guide...}", "guide", "guide", nil, (*Site).guide},
}

// asked is what a visitor wants of a page.
type asked struct {
	language
	// Path is the page's without the language, with its parameters.
	Path string
	get  func(name string) string
	// head is the ledger's when the page was made.
	Head *tx.Head
}

// year is the one asked for; 0 is none.
func (a *asked) year() (tx.Year, error) {
	if a.get("year") == "" {
		return 0, nil
	}
	y, err := amount.ParseYear(a.get("year"))
	if err != nil {
		return 0, errNoPage
	}
	return y, nil
}

// language of a page, and where its pages are.
type language struct{ code, prefix string }

var languages = []language{{"zh", ""}, {"en", "/en"}}

// T picks the words of the page's language.
func (l language) T(zh, en string) string {
	if l.code == "en" {
		return en
	}
	return zh
}

// Code is the language for browsers.
func (l language) Code() string { return map[string]string{"zh": "zh-CN", "en": "en"}[l.code] }

// To is the address of a page in this language.
func (l language) To(path string) string {
	if path == "/" && l.prefix != "" {
		return l.prefix + "/"
	}
	return l.prefix + path
}

func languageOf(r *http.Request) language {
	if strings.HasPrefix(r.URL.Path, "/en/") {
		return languages[1]
	}
	return languages[0]
}

//go:embed pages
var texts embed.FS

// templates are the pages' by language and file; each has the layout. They are read when the
// first page is asked for: every command would pay for them at its start.
var templates = sync.OnceValue(func() map[string]*template.Template {
	all := map[string]*template.Template{}
	for _, l := range languages {
		layout := template.Must(template.New("layout.html").Funcs(l.words()).ParseFS(texts, "pages/layout.html", "pages/*-parts.html"))
		for _, file := range append(files(), "refused", "no-file") {
			all[l.code+file] = template.Must(template.Must(layout.Clone()).ParseFS(texts, "pages/"+file+".html"))
		}
	}
	return all
})

func files() (all []string) {
	for i := range pages {
		all = append(all, pages[i].file)
	}
	return all
}

// words are the functions that templates have.
func (l language) words() template.FuncMap {
	return template.FuncMap{
		"t":     l.T,
		"to":    l.To,
		"cell":  cell,
		"time":  func(i tx.Instant) string { return strings.Replace(i.String(), "T", " ", 1)[:16] },
		"day":   func(d tx.Day) string { return orNone(d != 0, d.String()) },
		"price": func(f tx.Fen) string { return orNone(f != 0, f.String()) },
		"name":  l.province,
		"city":  l.city,
		"large": l.large,
		"share": share,
		"state": l.term,
		"sub":   func(a, b tx.Tonnes) tx.Tonnes { return a - b },
		"path":  url.PathEscape,
		"hex":   func(b []byte) string { return fmt.Sprintf("%x", b) },
	}
}

// cell is a number in a table; 0 is zero, not none.
func cell(v any) string {
	if n, ok := v.(tx.Fen); ok {
		return strings.Replace(output.Cell(n), "-", "−", 1)
	}
	return strings.Replace(amount.Grouped(reflect.ValueOf(v).Convert(reflect.TypeFor[int64]()).Int()), "-", "−", 1)
}

func orNone(is bool, text string) string {
	if !is {
		return "–"
	}
	return text
}

var (
	errNoPage     = errors.New("there is no such page")
	errBadAddress = errors.New("the address is not valid")
)

// view is what the layout shows around a page.
type view struct {
	*asked
	Menu   string
	Other  language
	Cities []City
	Of     any
	// HasFiles is set if the site has a document service.
	HasFiles bool
	// Desks is the address of the demo's desks, or empty.
	Desks string
	// Problem stands in the place of a page.
	Problem string
	names   accountNames
}

// Practice reports whether the network is for a demonstration or for practice.
func (v *view) Practice() bool {
	if v.Head == nil {
		return v.Cities != nil
	}
	chain := &v.Head.Chain
	return isPractice(chain.ChainId, chain.ScriptClock || chain.FreeTransfers)
}

func isPractice(chainID string, testRules bool) bool {
	// "init --all" and the recovery drill give their networks these ids.
	return testRules || chainID == "test" || strings.HasPrefix(chainID, "drill-")
}

// cache keeps pages that were made, so that a thousand visitors cost no more than one.
type cache struct {
	mu  sync.Mutex
	all map[string]*made
}

// made is a page as it was sent, or is being made.
type made struct {
	mu     sync.Mutex
	height uint64
	at     time.Time
	body   []byte
	tag    string
	// stale is set if body came from a node that was not current, or could not be renewed.
	stale bool
	// failed is when it could not be made, and why.
	failed time.Time
	why    error
}

// keptPages bounds them: who asks for more of them makes the others be forgotten.
const keptPages = 2000

func (c *cache) of(key string) *made {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.all == nil || len(c.all) >= keptPages {
		c.all = map[string]*made{}
	}
	m := c.all[key]
	if m == nil {
		m = &made{}
		c.all[key] = m
	}
	return m
}

// show sends a page, made anew if there are newer blocks.
func (s *Site) show(w http.ResponseWriter, r *http.Request, l language, p *page) {
	if redirected(w, r, l) {
		return
	}
	a := &asked{language: l}
	a.Path = strings.TrimPrefix(r.URL.Path, l.prefix)
	query := url.Values{}
	for _, name := range p.asks {
		if v := r.URL.Query().Get(name); v != "" {
			query.Set(name, v)
		}
	}
	a.get = func(name string) string {
		if v := r.PathValue(name); v != "" {
			return v
		}
		return query.Get(name)
	}
	if len(query) > 0 {
		a.Path += "?" + query.Encode()
	}
	if cursor := len(query.Get("cursor")); len(a.Path)-cursor > 300 || cursor > 1000 {
		s.refuse(w, r, l, errNoPage)
		return
	}
	m := s.kept.of(l.code + a.Path)
	body, tag, stale, err := s.newest(r.Context(), m, a, p)
	if err != nil {
		s.refuse(w, r, l, err)
		return
	}
	if stale || s.behind.Load() {
		body, tag = withStaleWarning(body, l), `"stale-`+tag[1:]
	}
	w.Header().Set("ETag", tag)
	w.Header().Set("Cache-Control", "no-cache")
	if r.Header.Get("If-None-Match") == tag {
		w.WriteHeader(http.StatusNotModified)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	_, _ = w.Write(relativeLinks(body, rootOf(r)))
}

// newest is a page as it stands now, for the one who asks and for all who wait for the same. It is sent
// when others can go on: a visitor may read slowly.
func (s *Site) newest(ctx context.Context, m *made, a *asked, p *page) (body []byte, tag string, stale bool, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.body == nil || time.Since(m.at) > refreshEvery && (m.height != s.height.Load() || m.stale || s.Cities != nil) {
		if err := s.renew(ctx, m, a, p); err != nil && (m.body == nil || errors.Is(err, errNoPage)) {
			return nil, "", false, err
		}
	}
	return m.body, m.tag, m.stale, nil
}

// renew makes a page anew. Where that just failed, nobody waits for the same again.
func (s *Site) renew(ctx context.Context, m *made, a *asked, p *page) error {
	if time.Since(m.failed) < time.Second {
		return m.why
	}
	newest := s.height.Load()
	ctx, stale := api.WithStaleReads(ctx)
	body, err := s.make(ctx, a, p)
	if m.stale = err != nil || stale.Seen(); err != nil {
		m.failed, m.why = time.Now(), err
		return err
	}
	if m.stale && m.body != nil && a.Head.Height < m.height { // a node that has restarted may be far behind
		m.at = time.Now()
		return nil
	}
	m.body, m.height, m.at, m.tag = body, newest, time.Now(), fmt.Sprintf("%q", fmt.Sprintf("%x", sha256.Sum256(body))[:16])
	return nil
}

// patience is how long a visitor waits for the nodes.
const patience = 10 * time.Second

func (s *Site) make(ctx context.Context, a *asked, p *page) ([]byte, error) {
	// Others wait for the same page: it is made even if this visitor goes.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), patience)
	defer cancel()
	// Who asks for many pages at once waits, not the nodes.
	select {
	case s.making <- struct{}{}:
		defer func() { <-s.making }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	var err error
	if a.Head, err = s.Client.Head(ctx); err != nil {
		return nil, err
	}
	v := &view{asked: a, Menu: p.menu, names: accountNames{ctx, s.Client, map[string]string{}}}
	if v.Of, err = p.make(s, readwork.WithoutTotals(ctx), a); err != nil {
		return nil, err
	}
	return s.render(v, p.file)
}

func (s *Site) render(v *view, file string) ([]byte, error) {
	v.Other, v.HasFiles = languages[0], s.Documents != nil
	if v.code == "zh" {
		v.Other = languages[1]
	}
	if s.Desks != "" {
		v.Desks = s.Desks + "?language=" + v.code
	}
	if s.Cities != nil {
		v.Cities = s.Cities()
	}
	var b bytes.Buffer
	if err := templates()[v.code+file].ExecuteTemplate(&b, "layout.html", v); err != nil {
		return nil, fmt.Errorf("web: the page %s: %w", file, err)
	}
	return b.Bytes(), nil
}

// refuse says in the visitor's language why there is no page.
func (s *Site) refuse(w http.ResponseWriter, r *http.Request, l language, err error) {
	v := &view{asked: &asked{language: l, Path: "/"}}
	code := http.StatusServiceUnavailable
	switch {
	case errors.Is(err, errNoPage):
		code, v.Problem = http.StatusNotFound, l.T("没有这个页面。", "There is no such page.")
	case api.IsNotFound(err):
		code, v.Problem = http.StatusNotFound, l.T("账本中没有这项记录。", "The ledger has no such record.")
	case api.IsBadRequest(err), errors.Is(err, errBadAddress):
		code, v.Problem = http.StatusBadRequest, l.T("地址有误。", "This address is not valid.")
	default:
		v.Problem = l.T("各节点暂时没有应答。数据不会丢失；本页会自动重试。", "No validator is available right now. No data is lost, and this page retries automatically.")
		w.Header().Set("Retry-After", "2")
	}
	s.sendProblem(w, r, v, "refused", code)
}

func (s *Site) sendProblem(w http.ResponseWriter, r *http.Request, v *view, file string, code int) {
	body, err := s.render(v, file)
	if err != nil {
		http.Error(w, v.Problem, code)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(code)
	_, _ = w.Write(relativeLinks(body, rootOf(r)))
}
