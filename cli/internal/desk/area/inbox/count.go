package inbox

import (
	"context"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/documents/inbox"
)

// countLifetime is how long the menu reuses its count, unless the person posts a form.
const countLifetime = 30 * time.Second

// requestCount is the number of requests that wait for the desk's person, as the menu shows it.
type requestCount struct {
	text     string
	revision uint64
	read     time.Time
}

// storeCount counts a list that has just been read, and caches the result.
func storeCount(v *core.Visit, l *signing.RequestList) string {
	c, waiting := &requestCount{revision: v.Revision, read: time.Now()}, 0
	for _, r := range l.All {
		if r.State == inbox.Open && signing.MyStep(v, r) != "" {
			waiting++
			c.text = strconv.Itoa(waiting)
		}
	}
	if l.Failure != nil || v.Err != nil {
		c.text = "?"
	}
	core.Kept[atomic.Pointer[requestCount]](v).Store(c)
	return c.text
}

// menuCount returns the cached count, or counts again within a small share of the page's time.
func menuCount(v *core.Visit) string {
	switch c := core.Kept[atomic.Pointer[requestCount]](v).Load(); {
	case len(v.Self.Keys) == 0 || !core.ByPerson(v.Request):
		return ""
	case c != nil && c.revision == v.Revision && time.Since(c.read) < countLifetime:
		return c.text
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(v.Ctx), v.Config.Timeout/30) // a local screen has ended v.Ctx
	defer cancel()
	probe := *v
	probe.Ctx, probe.Err = ctx, nil
	l := signing.ReadRequests(&probe, signing.Briefly, false)
	// The preview of a prepared request takes a signature, for which a device would prompt.
	tried := slices.DeleteFunc(slices.Clone(l.All), func(r *signing.Request) bool {
		return r.Prepared != nil && v.Config.OnDevice()
	})
	signing.TryRequests(&probe, signing.Briefly, tried...)
	return storeCount(&probe, l)
}
