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

// Action returns the address of an operation's generated form, with pairs of fields and values filled in.
func (v *Visit) Action(operation string, pairs ...any) string {
	return v.Link("actions/"+operation, pairs...)
}

func (v *Visit) Redirect(to string) {
	http.Redirect(v.Response, v.Request, to, http.StatusSeeOther)
	v.Answered = true
}

var errNoPage = errors.New("there is no such page")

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
