package core

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"

	"carbonledger/cli/internal/desk/page"
)

const (
	// ResumeKey in an address names the cached form that fills in the page.
	ResumeKey = "resume"
	// cacheOnlyKey marks a form that the script sends before a change of language. The answer is its ID in the cache.
	cacheOnlyKey = "cache-only"
)

// restoreInput adds what the request refers to in the desk's cache. Screens that take passphrases and keys do not call it.
func restoreInput(v *Visit) {
	id, cacheOnly := v.In.Values.Get(ResumeKey), v.In.Values.Has(cacheOnlyKey)
	v.In.Values.Del(ResumeKey)
	v.In.Values.Del(cacheOnlyKey)
	v.caches = true
	if v.Request.Method == http.MethodPost {
		v.desk.entered.RestoreFiles(v.In)
		if cacheOnly {
			fmt.Fprint(v.Response, CacheInput(v))
			v.Answered = true
		}
	} else if id != "" && !v.desk.entered.Resume(v.In, id) {
		v.Report = append(v.Report, &page.Message{Tone: page.Waiting,
			Title: v.T("暂存的内容已因超时或工作台锁定而清除。请核对各项，如有文件请重新选择。",
				"Your earlier input was dropped, because time passed or the desk was locked. "+
					"Check the form, and choose any files again.")})
	}
}

// CacheInput keeps a posted form, and returns its ID in the cache, if it has one. A resumed form with files is kept again,
// because its screen may have moved them to other fields.
func CacheInput(v *Visit) string {
	if v.caches && (v.Request.Method == http.MethodPost || len(v.In.FileNames()) > 0) {
		v.desk.entered.Put(v.In)
		if v.desk.secretKey.Load() == nil { // locked during this request
			v.desk.entered.Clear()
		}
	}
	return v.In.CacheID
}

// UnchangedQuery returns the values of the address that the form has not replaced.
func UnchangedQuery(v *Visit) url.Values {
	query := v.Request.URL.Query()
	maps.DeleteFunc(query, func(name string, values []string) bool { return !slices.Equal(values, v.In.Values[name]) })
	return query
}

// resumePath returns the page's address below the language, with which a cached form fills it in.
func resumePath(v *Visit, id string) string {
	query := UnchangedQuery(v)
	query.Set(ResumeKey, id)
	return v.Path() + "?" + query.Encode()
}

// refill completes a page with what was entered, and with what is wrong with it.
func refill(v *Visit, p *page.Page) {
	summary := &page.Message{Tone: page.Bad, Title: v.T("请先更正以下问题", "There is a problem")}
	unlisted := maps.Clone(v.In.Errors)
	p.Walk(func(b page.Block) {
		f, ok := b.(*page.Form)
		if !ok {
			return
		}
		f.Fill(v.In.Values, v.In.Errors)
		f.Cached = v.caches
		for _, field := range f.AllFields() {
			field.Kept = v.In.KeptFiles(field)
			if field.Error != "" {
				summary.Links = append(summary.Links,
					page.Link{Text: field.Label + v.T("：", ": ") + field.Error, Href: "#" + field.Name})
				delete(unlisted, field.Name)
			}
		}
	})
	summary.Lines = slices.Sorted(maps.Values(unlisted))
	if v.In.Failed() && len(v.In.Files) > 0 && !v.caches {
		summary.Lines = append(summary.Lines,
			v.T("此页不保留已选文件，请重新选择。", "This page does not keep files, so choose them again."))
	}
	p.Prepend(v.Report...)
	if v.In.Failed() {
		p.Failed = true
		p.Prepend(summary)
	}
}
