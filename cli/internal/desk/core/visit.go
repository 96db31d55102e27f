package core

import (
	"context"
	"errors"
	"fmt"
	"mime"
	"net/http"
	"net/url"
	"path"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/profile"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// Visit is one request for a screen.
type Visit struct {
	page.Language
	// desk holds the unlocked key and the session, which only the core may touch.
	desk    *Desk
	Config  *Config
	Catalog *Catalog
	Client  *api.Client
	Drafts  *draft.Store

	Ctx      context.Context
	Response http.ResponseWriter
	Request  *http.Request
	In       *form.Input

	Head tx.Head
	Self tx.Party
	// Err is the first failed query. Later queries do nothing, and the visit ends with an error page, so that screens
	// need not check each one.
	Err error
	// Failures counts the failed queries, including those that were tolerated.
	Failures int
	// Report is what a submission has to show above its form.
	Report []page.Block
	// Answered is set once the response is written.
	Answered bool
	// caches is set if the input may be kept in the desk's cache.
	caches bool
	// names is the desk's map of accounts, which is replaced but never changed.
	names map[string]accountName
	// NamesFresh is set once this visit has read the accounts' names.
	NamesFresh bool
}

func (d *Desk) newVisit(w http.ResponseWriter, r *http.Request, l page.Language) *Visit {
	return &Visit{Language: l, Response: w, Request: r, desk: d,
		Config: &d.config, Catalog: d.server.catalog, Client: d.client, Drafts: d.drafts}
}

// Profile returns the stored settings of the desk's key. It is nil while the desk is locked.
func (v *Visit) Profile() *profile.Profile { return v.desk.profile.Load() }

// Kept returns the desk's one value of type T, which outlives the request. T must be safe for concurrent use.
func Kept[T any](v *Visit) *T {
	kept, _ := v.desk.kept.LoadOrStore(reflect.TypeFor[T](), new(T))
	return kept.(*T)
}

// Background returns a context that ends with the desk, and a group for which the desk then waits.
func (v *Visit) Background() (context.Context, *sync.WaitGroup) {
	return v.desk.running, &v.desk.spools
}

var errNoPage = errors.New("there is no such page")

// serve answers a request for a screen, or for none.
func (d *Desk) serve(w http.ResponseWriter, r *http.Request, l page.Language, s *Screen) {
	v := d.newVisit(w, r, l)
	if s != nil && strings.HasPrefix(s.Path, "actions/") { // also for a screen that replaces a generated form
		r.SetPathValue("operation", path.Base(r.URL.Path))
	}
	var spool *form.Spool
	if d.config.Documents != nil {
		spool = &form.Spool{}
	}
	v.In, v.Err = form.Read(r, l, spool)
	defer spool.Discard()
	if v.Err == nil && s != nil {
		restoreInput(v)
		if v.Answered {
			return
		}
	}
	var cancel context.CancelFunc
	v.Ctx, cancel = d.requestContext(r)
	defer cancel()
	if !recall(v) || s != nil && !s.Offline {
		LoadSelf(v)
	}
	switch {
	case s != nil && v.OnCopy() && s.Path == "":
		v.Redirect(v.Link("firms"))
	case s != nil && !has(v, s), v.OnCopy() && r.Method == http.MethodPost:
		v.Err = errNoPage
	case s != nil && s.Offline && v.Self.Id == "":
		v.Err = nil // no node has answered yet, so the role is unknown
	case v.Err == nil && (s == nil || !s.allows(v.Self.Role)):
		v.Err = errNoPage
	}
	if v.Err == nil && r.Method == http.MethodPost && !page.ApplyListButton(v.In.Values) &&
		!v.In.Values.Has(page.RedisplayButton) && !v.In.Failed() {
		s.Submit(v)
	}
	var p *page.Page
	if v.Err == nil && !v.Answered {
		p = s.Show(v)
	}
	switch {
	case v.Answered:
	case v.Err != nil:
		writeFailure(v)
	case v.In.Values.Has(DownloadKey) && !v.In.Failed():
		writeTable(v, p)
	case v.In.Failed():
		v.write(http.StatusUnprocessableEntity, p)
	default:
		v.write(http.StatusOK, p)
	}
}

// write completes a page, and sends it.
func (v *Visit) write(status int, p *page.Page) {
	frame := frame(v)
	if id := CacheInput(v); id != "" {
		frame.Translation = v.desk.prefix + string(v.Other()) + "/" + resumePath(v, id)
	}
	refill(v, p)
	arrangeLists(v, p)
	page.Write(v.Response, status, frame, p)
}

// Link returns the address of a screen, with pairs of query keys and values. Empty values are left out.
func (v *Visit) Link(path string, pairs ...any) string {
	query := url.Values{}
	for pair := range slices.Chunk(pairs, 2) {
		if value := fmt.Sprint(pair[1]); value != "" {
			query.Add(pair[0].(string), value)
		}
	}
	return strings.TrimSuffix(v.desk.prefix+string(v.Language)+"/"+path+"?"+query.Encode(), "?")
}

// Action returns the address of an operation's generated form, with pairs of fields and values filled in.
func (v *Visit) Action(operation string, pairs ...any) string {
	return v.Link("actions/"+operation, pairs...)
}

func (v *Visit) Redirect(to string) {
	http.Redirect(v.Response, v.Request, to, http.StatusSeeOther)
	v.Answered = true
}

// SendFile answers with a file to save. The browser never displays it as a page of the desk.
func (v *Visit) SendFile(name string, content []byte, err error) *page.Page {
	v.Fail(err)
	if v.Err == nil {
		v.Response.Header().Set("Content-Type", "application/octet-stream")
		v.Response.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
		_, _ = v.Response.Write(content) // the browser has gone
		v.Answered = true
	}
	return nil
}

func (v *Visit) Fail(err error) {
	if err != nil && !api.IsNotFound(err) { // a missing record leaves a list empty, not unreadable
		v.Failures++
	}
	if v.Err == nil {
		v.Err = err
	}
}

// Tolerate returns a function that forgets the failures of queries since the call.
func (v *Visit) Tolerate() func() {
	before := v.Err
	return func() { v.Err = before }
}

// Attempt runs queries that a page can do without, and reports whether they succeeded.
func (v *Visit) Attempt(read func()) bool {
	if v.Err != nil {
		return false
	}
	defer v.Tolerate()()
	read()
	return v.Err == nil
}

func (v *Visit) NotFound() *page.Page {
	v.Fail(errNoPage)
	return nil
}

func (v *Visit) Is(roles ...tx.Role) bool { return slices.Contains(roles, v.Self.Role) }

// ChosenYear returns the year of the query, or a default.
func (v *Visit) ChosenYear(byDefault tx.Year) tx.Year {
	if n, err := strconv.Atoi(v.In.Values.Get("year")); err == nil && n >= 2000 && n <= 9999 {
		return tx.Year(n)
	}
	return byDefault
}

// AddYearTabs links to the same screen for other years, if there are any, with further pairs of keys and values.
func (v *Visit) AddYearTabs(p *page.Page, path string, years []tx.Year, current tx.Year, pairs ...any) {
	tabs := &page.Tabs{Label: v.T("年度", "Year")}
	for _, year := range years {
		href := v.Link(path, append([]any{"year", year}, pairs...)...)
		tabs.Links = append(tabs.Links, page.Link{Text: v.T("%v年度", "%v", year), Href: href, Current: year == current})
	}
	if len(years) > 1 {
		p.Add(tabs)
	}
}
