package desk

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

// visit is one request for a screen.
type visit struct {
	page.Language
	// desk holds the unlocked key and the session, which only the core may touch.
	desk    *Desk
	config  *Config
	catalog *Catalog
	client  *api.Client
	drafts  *draft.Store

	ctx context.Context
	w   http.ResponseWriter
	r   *http.Request
	in  *form.Input

	head tx.Head
	self tx.Party
	// err is the first failed query. Later queries do nothing, and the visit ends with an error page, so that screens
	// need not check each one.
	err error
	// failures counts the failed queries, including those that were tolerated.
	failures int
	// report is what a submission has to show above its form.
	report []page.Block
	// answered is set once the response is written.
	answered bool
	// caches is set if the input may be kept in the desk's cache.
	caches bool
	// names is the desk's map of accounts, which is replaced but never changed.
	names map[string]accountName
	// namesFresh is set once this visit has read the accounts' names.
	namesFresh bool
}

func (d *Desk) newVisit(w http.ResponseWriter, r *http.Request, l page.Language) *visit {
	return &visit{Language: l, w: w, r: r, desk: d,
		config: &d.config, catalog: d.server.catalog, client: d.client, drafts: d.drafts}
}

// profile returns the stored settings of the desk's key. It is nil while the desk is locked.
func (v *visit) profile() *profile.Profile { return v.desk.profile.Load() }

// Kept returns the desk's one value of type T, which outlives the request. T must be safe for concurrent use.
func Kept[T any](v *visit) *T {
	kept, _ := v.desk.kept.LoadOrStore(reflect.TypeFor[T](), new(T))
	return kept.(*T)
}

// background returns a context that ends with the desk, and a group for which the desk then waits.
func (v *visit) background() (context.Context, *sync.WaitGroup) {
	return v.desk.running, &v.desk.spools
}

var errNoPage = errors.New("there is no such page")

// serve answers a request for a screen, or for none.
func (d *Desk) serve(w http.ResponseWriter, r *http.Request, l page.Language, s *screen) {
	v := d.newVisit(w, r, l)
	if s != nil && strings.HasPrefix(s.path, "actions/") { // also for a screen that replaces a generated form
		r.SetPathValue("operation", path.Base(r.URL.Path))
	}
	var spool *form.Spool
	if d.config.Documents != nil {
		spool = &form.Spool{}
	}
	v.in, v.err = form.Read(r, l, spool)
	defer spool.Discard()
	if v.err == nil && s != nil {
		if v.restoreInput(); v.answered {
			return
		}
	}
	var cancel context.CancelFunc
	v.ctx, cancel = d.requestContext(r)
	defer cancel()
	if !v.recall() || s != nil && !s.offline {
		v.loadSelf()
	}
	switch {
	case s != nil && v.onCopy() && s.path == "":
		v.redirect(v.link("firms"))
	case s != nil && !v.has(s), v.onCopy() && r.Method == http.MethodPost:
		v.err = errNoPage
	case s != nil && s.offline && v.self.Id == "":
		v.err = nil // no node has answered yet, so the role is unknown
	case v.err == nil && (s == nil || !s.allows(v.self.Role)):
		v.err = errNoPage
	}
	if v.err == nil && r.Method == http.MethodPost && !page.ApplyListButton(v.in.Values) &&
		!v.in.Values.Has(page.RedisplayButton) && !v.in.Failed() {
		s.submit(v)
	}
	var p *page.Page
	if v.err == nil && !v.answered {
		p = s.show(v)
	}
	switch {
	case v.answered:
	case v.err != nil:
		v.writeFailure()
	case v.in.Values.Has(downloadKey) && !v.in.Failed():
		v.writeTable(p)
	case v.in.Failed():
		v.write(http.StatusUnprocessableEntity, p)
	default:
		v.write(http.StatusOK, p)
	}
}

// write completes a page, and sends it.
func (v *visit) write(status int, p *page.Page) {
	frame := v.frame()
	if id := v.cacheInput(); id != "" {
		frame.Translation = v.desk.prefix + string(v.Other()) + "/" + v.resumePath(id)
	}
	v.refill(p)
	v.arrangeLists(p)
	page.Write(v.w, status, frame, p)
}

// link returns the address of a screen, with pairs of query keys and values. Empty values are left out.
func (v *visit) link(path string, pairs ...any) string {
	query := url.Values{}
	for pair := range slices.Chunk(pairs, 2) {
		if value := fmt.Sprint(pair[1]); value != "" {
			query.Add(pair[0].(string), value)
		}
	}
	return strings.TrimSuffix(v.desk.prefix+string(v.Language)+"/"+path+"?"+query.Encode(), "?")
}

// action returns the address of an operation's generated form, with pairs of fields and values filled in.
func (v *visit) action(operation string, pairs ...any) string {
	return v.link("actions/"+operation, pairs...)
}

func (v *visit) redirect(to string) {
	http.Redirect(v.w, v.r, to, http.StatusSeeOther)
	v.answered = true
}

// sendFile answers with a file to save. The browser never displays it as a page of the desk.
func (v *visit) sendFile(name string, content []byte, err error) *page.Page {
	if v.fail(err); v.err == nil {
		v.w.Header().Set("Content-Type", "application/octet-stream")
		v.w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
		_, _ = v.w.Write(content) // the browser has gone
		v.answered = true
	}
	return nil
}

func (v *visit) fail(err error) {
	if err != nil && !api.IsNotFound(err) { // a missing record leaves a list empty, not unreadable
		v.failures++
	}
	if v.err == nil {
		v.err = err
	}
}

// tolerate returns a function that forgets the failures of queries since the call.
func (v *visit) tolerate() func() {
	before := v.err
	return func() { v.err = before }
}

// attempt runs queries that a page can do without, and reports whether they succeeded.
func (v *visit) attempt(read func()) bool {
	if v.err != nil {
		return false
	}
	defer v.tolerate()()
	read()
	return v.err == nil
}

func (v *visit) notFound() *page.Page {
	v.fail(errNoPage)
	return nil
}

func (v *visit) is(roles ...tx.Role) bool { return slices.Contains(roles, v.self.Role) }

// chosenYear returns the year of the query, or a default.
func (v *visit) chosenYear(byDefault tx.Year) tx.Year {
	if n, err := strconv.Atoi(v.in.Values.Get("year")); err == nil && n >= 2000 && n <= 9999 {
		return tx.Year(n)
	}
	return byDefault
}

// addYearTabs links to the same screen for other years, if there are any, with further pairs of keys and values.
func (v *visit) addYearTabs(p *page.Page, path string, years []tx.Year, current tx.Year, pairs ...any) {
	tabs := &page.Tabs{Label: v.T("年度", "Year")}
	for _, year := range years {
		href := v.link(path, append([]any{"year", year}, pairs...)...)
		tabs.Links = append(tabs.Links, page.Link{Text: v.T("%v年度", "%v", year), Href: href, Current: year == current})
	}
	if len(years) > 1 {
		p.Add(tabs)
	}
}
