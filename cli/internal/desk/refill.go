package desk

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/page"
)

const (
	// resumeKey in an address names the cached form that fills in the page.
	resumeKey = "resume"
	// cacheOnlyKey marks a form that the script sends before a change of language. The answer is its ID in the cache.
	cacheOnlyKey = "cache-only"
)

// restoreInput adds what the request refers to in the desk's cache. Screens that take passphrases and keys do not call it.
func (v *visit) restoreInput() {
	id, cacheOnly := v.in.Values.Get(resumeKey), v.in.Values.Has(cacheOnlyKey)
	v.in.Values.Del(resumeKey)
	v.in.Values.Del(cacheOnlyKey)
	v.caches = true
	if v.r.Method == http.MethodPost {
		if v.desk.entered.RestoreFiles(v.in); cacheOnly {
			fmt.Fprint(v.w, v.cacheInput())
			v.answered = true
		}
	} else if id != "" && !v.desk.entered.Resume(v.in, id) {
		v.report = append(v.report, &page.Message{Tone: page.Waiting,
			Title: v.T("暂存的内容已因超时或工作台锁定而清除。请核对各项，如有文件请重新选择。",
				"Your earlier input was dropped, because time passed or the desk was locked. Check the form, and choose any files again.")})
	}
}

// cacheInput keeps a posted form, and returns its ID in the cache, if it has one. A resumed form with files is kept again,
// because its screen may have moved them to other fields.
func (v *visit) cacheInput() string {
	if v.caches && (v.r.Method == http.MethodPost || len(v.in.FileNames()) > 0) {
		if v.desk.entered.Put(v.in); v.desk.secretKey.Load() == nil { // locked during this request
			v.desk.entered.Clear()
		}
	}
	return v.in.CacheID
}

// unchangedQuery returns the values of the address that the form has not replaced.
func (v *visit) unchangedQuery() url.Values {
	query := v.r.URL.Query()
	maps.DeleteFunc(query, func(name string, values []string) bool { return !slices.Equal(values, v.in.Values[name]) })
	return query
}

// resumePath returns the page's address below the language, with which a cached form fills it in.
func (v *visit) resumePath(id string) string {
	query := v.unchangedQuery()
	query.Set(resumeKey, id)
	return strings.TrimPrefix(v.r.URL.EscapedPath(), v.link("")) + "?" + query.Encode()
}

// refill completes a page with what was entered, and with what is wrong with it.
func (v *visit) refill(p *page.Page) {
	summary := &page.Message{Tone: page.Bad, Title: v.T("请先更正以下问题", "There is a problem")}
	unlisted := maps.Clone(v.in.Errors)
	p.Walk(func(b page.Block) {
		f, ok := b.(*page.Form)
		if !ok {
			return
		}
		f.Fill(v.in.Values, v.in.Errors)
		f.Cached = v.caches
		for _, field := range f.AllFields() {
			field.Kept = v.in.KeptFiles(field)
			if field.Error != "" {
				summary.Links = append(summary.Links,
					page.Link{Text: field.Label + v.T("：", ": ") + field.Error, Href: "#" + field.Name})
				delete(unlisted, field.Name)
			}
		}
	})
	summary.Lines = slices.Sorted(maps.Values(unlisted))
	if v.in.Failed() && len(v.in.Files) > 0 && !v.caches {
		summary.Lines = append(summary.Lines,
			v.T("此页不保留已选文件，请重新选择。", "This page does not keep files, so choose them again."))
	}
	if p.Blocks = slices.Concat(v.report, p.Blocks); v.in.Failed() {
		p.Failed, p.Blocks = true, slices.Insert(p.Blocks, 0, page.Block(summary))
	}
}
