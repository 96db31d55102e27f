package core

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"mime"
	"net/http"
	"net/url"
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

// Visit is one request for a screen. It is not safe for concurrent use, and must not outlive the request: a function
// that is stored with a draft receives the visit of the page that calls it.
//
// A screen reads its input from In, queries the ledger with Client and Ctx, passes errors to Fail, and returns a page.
type Visit struct {
	// Language is the reader's. It provides T, Show and Label.
	page.Language

	// Shared by all visits to the desk. A screen uses these, but never modifies or replaces them.

	// Config has the network's genesis, the document service and the timeout.
	Config *Config
	// Catalog has the entries of the operations, and the areas' hooks.
	Catalog *Catalog
	// Client queries the ledger with the desk's key. To change the ledger, call signing.Propose instead.
	Client *api.Client
	// Drafts has the actions that were proposed at this desk, signed or not.
	Drafts *draft.Store

	// Set by the core before the screen runs, for the screen to read.

	// Ctx is the context for queries. It ends with the request, or after Config.Timeout.
	Ctx context.Context
	// Request provides the method and the path's wildcards. Its body has already been read into In.
	Request *http.Request
	// Head is the ledger's latest height, time and protocol version. Self is the desk's account; it has no Keys if the
	// desk's key lacks the right to view. On Offline and Local screens, both may be old or empty: see LoadSelf.
	Head tx.Head
	Self tx.Party
	// Revision differs from that of an earlier visit if the person has posted a form since, and so may have signed.
	Revision uint64

	// For the screen to change.

	// In has the values of the address and the form, which refill the page's inputs. In.Fail records a user's mistake.
	In *form.Input
	// Report is shown above the page, such as a table of the rows that Screen.Submit has refused.
	Report []page.Block
	// Err is the first failure. After it, List and Attempt do nothing and the visit ends with an error page, so a screen
	// need not check each query. Set it with Fail, and use Attempt or Tolerate for optional queries.
	Err error

	// Rarely needed, because the methods maintain them.

	// Response is for streaming an answer; otherwise use Redirect or SendFile. Whoever writes to it sets Answered, so
	// that no page follows.
	Response http.ResponseWriter
	Answered bool
	// Failures counts failed queries, including tolerated ones. It distinguishes an unreadable list from an empty one.
	Failures int
	// NamesFresh stops Account and Name from querying the ledger. Parties sets it, as may a page during an outage.
	NamesFresh bool

	// desk holds the session and the secret key.
	desk *Desk
	// work is nil unless the input may be saved.
	work *typedWork
	// names is the desk's map of accounts, which is replaced but never modified.
	names map[string]accountName
	// values belong to PerVisit.
	values *sync.Map
}

func (d *Desk) newVisit(w http.ResponseWriter, r *http.Request, l page.Language) *Visit {
	return &Visit{Language: l, Response: w, Request: r, desk: d, Revision: d.revision.Load(), values: new(sync.Map),
		Config: &d.config, Catalog: d.server.catalog, Client: d.client, Drafts: d.drafts}
}

// Profile returns the stored settings of the desk's key. It is nil while the desk is locked.
func (v *Visit) Profile() *profile.Profile { return v.desk.profile.Load() }

// Is reports whether the desk's account has one of the roles.
func (v *Visit) Is(roles ...tx.Role) bool { return slices.Contains(roles, v.Self.Role) }

// OnCopy reports whether the desk reads an audited copy, where nothing can be signed or sent.
func (v *Visit) OnCopy() bool { return v.Config.Client.CopyToken != "" }

// SiteAddress returns the address of the public site, or "". A flag for the same network overrides a stored network file.
func SiteAddress(v *Visit) string {
	own, given := v.Config.Network, v.desk.server.started.Network
	switch {
	case own == nil:
		return ""
	case given != nil && given.Site != "" && bytes.Equal(given.Genesis, own.Genesis):
		return given.Site
	}
	return own.Site
}

// Kept returns the desk's one value of type T, which outlives the request. T must be safe for concurrent use.
func Kept[T any](v *Visit) *T {
	kept, _ := v.desk.kept.LoadOrStore(reflect.TypeFor[T](), new(T))
	return kept.(*T)
}

// PerVisit is like Kept for a value that ends with the request.
func PerVisit[T any](v *Visit) *T {
	value, _ := v.values.LoadOrStore(reflect.TypeFor[T](), new(T))
	return value.(*T)
}

// Background returns a context that ends with the desk, and a group for which the desk then waits.
func (v *Visit) Background() (context.Context, *sync.WaitGroup) {
	return v.desk.running, &v.desk.spools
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

// Path returns the escaped path of the request, below the language.
func (v *Visit) Path() string { return strings.TrimPrefix(v.Request.URL.EscapedPath(), v.Link("")) }

// HomeLink links to the home page.
func (v *Visit) HomeLink() page.Link {
	return page.Link{Text: v.T("返回首页", "Go to the home page"), Href: v.Link("")}
}

// Action returns the address of an operation's generated form, with pairs of fields and values filled in.
func (v *Visit) Action(operation string, pairs ...any) string {
	return v.Link("actions/"+operation, pairs...)
}

func (v *Visit) Redirect(to string) {
	http.Redirect(v.Response, v.Request, to, http.StatusSeeOther)
	v.Answered = true
}

var errNoPage = errors.New("there is no such page")

// NotFound fails the visit with status 404. It returns nil, for Screen.Show to return.
func (v *Visit) NotFound() *page.Page {
	v.Fail(errNoPage)
	return nil
}

func GoHome(v *Visit) *page.Page {
	v.Redirect(v.Link(""))
	return nil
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
