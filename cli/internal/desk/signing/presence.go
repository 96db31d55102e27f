package signing

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/documents"
	"carbonledger/internal/fileref"

	"golang.org/x/sync/errgroup"
)

// presence is whether the document service has a file.
type presence int

const (
	unchecked presence = iota
	absent
	present
)

// fileChecks is what the service has answered during one visit. Together, the queries get a quarter of the page's time.
type fileChecks struct {
	// folders has the listings that were read. asked also has the folders that could not be.
	folders map[fileref.Folder][]documents.File
	asked   map[fileref.Folder]bool
	// files is keyed by a folder or a route, followed by a hash.
	files map[string]presence
	spent time.Duration
	down  atomic.Bool
}

func checksOf(v *core.Visit) *fileChecks {
	c := core.PerVisit[fileChecks](v)
	if c.files == nil {
		c.folders, c.asked, c.files = map[fileref.Folder][]documents.File{}, map[fileref.Folder]bool{}, map[string]presence{}
	}
	return c
}

// ask makes n queries. It skips the rest once the time is used up or the service is unavailable.
func (c *fileChecks) ask(v *core.Visit, n int, query func(context.Context, *documents.Client, int) error) {
	silent := core.Kept[inboxSilence](v).Load()
	if n == 0 || v.Config.Documents == nil || silent != nil && time.Since(*silent) < inboxRest {
		return
	}
	service, start := cmp.Or(Inbox(v, Briefly).Service, v.Config.Documents), time.Now()
	ctx, cancel := context.WithTimeout(v.Ctx, v.Config.Timeout/4-c.spent)
	defer cancel()
	var group errgroup.Group
	group.SetLimit(4) // what the service admits of one party
	for i := range n {
		group.Go(func() error {
			if !c.down.Load() && documents.Unavailable(query(ctx, service, i)) {
				c.down.Store(true)
			}
			return nil
		})
	}
	_ = group.Wait()
	c.spent += time.Since(start)
}

// list reads folders, each once.
func (c *fileChecks) list(v *core.Visit, folders ...fileref.Folder) {
	folders = slices.DeleteFunc(slices.Clone(folders), func(f fileref.Folder) bool { return c.asked[f] })
	listings, read := make([][]documents.File, len(folders)), make([]bool, len(folders))
	c.ask(v, len(folders), func(ctx context.Context, service *documents.Client, i int) (err error) {
		listings[i], err = service.List(ctx, folders[i])
		read[i] = err == nil
		return err
	})
	for i, folder := range folders {
		c.asked[folder] = true
		if read[i] {
			c.folders[folder] = listings[i]
		}
		for _, f := range listings[i] {
			c.files[string(folder)+f.SHA256] = absent
			if f.Uploaded {
				c.files[string(folder)+f.SHA256] = present
			}
		}
	}
}

func (c *fileChecks) inFolder(v *core.Visit, folder fileref.Folder, sum string) presence {
	c.list(v, folder)
	return c.files[string(folder)+sum]
}

// atRoute checks a file that no folder has yet.
func (c *fileChecks) atRoute(v *core.Visit, route, sum string) presence {
	if c.files[route+sum] == unchecked {
		c.ask(v, 1, func(ctx context.Context, service *documents.Client, _ int) error {
			response, err := service.Do(ctx, documents.Request{Method: http.MethodHead, Path: route + "/" + sum})
			if err == nil {
				c.files[route+sum] = present
				return response.Body.Close()
			} else if documents.Lacks(err) {
				c.files[route+sum] = absent
			}
			return err
		})
	}
	return c.files[route+sum]
}

// AbsentText is the status of a file that the service or the audited copy lacks.
func AbsentText(v *core.Visit) string {
	if v.OnCopy() {
		return v.T("备份中没有", "Not in the backup")
	}
	return v.T("未上传", "Not uploaded")
}

// FileLink leads to a file of a folder, and is marked unless the file is known to be there. It has no address if the
// file is absent, or the desk has no document service.
func FileLink(v *core.Visit, folder fileref.Folder, sum, name string) page.Link {
	return linkTo(v, checksOf(v).inFolder(v, folder, sum), &fileref.Ref{Folder: folder, SHA256: sum, Name: name})
}

func linkTo(v *core.Visit, p presence, f *fileref.Ref, pairs ...any) page.Link {
	link := page.Link{Text: cmp.Or(f.Name, v.T("文件%.8v", "File %.8v", f.SHA256)),
		Href: v.Link("file/"+f.SHA256, append(pairs, "folder", f.Folder, "name", f.Name)...)}
	switch {
	case v.Config.Documents == nil:
		link.Href = ""
	case p == absent:
		link.Href, link.Mark = "", AbsentText(v)
	case p == unchecked:
		link.Mark = v.T("未能核对", "Could not be checked")
	}
	return link
}

// ChosenFileLink leads to a file that was chosen in a field of the visit's form.
func ChosenFileLink(v *core.Visit, field, sum, name string) page.Link {
	if v.In.CacheID == "" {
		core.CacheFiles(v)
	}
	return linkTo(v, present, &fileref.Ref{SHA256: sum, Name: name}, form.KeptField, v.In.KeptToken(field))
}

// UncheckedLink is FileLink for a caller that shows the file's status itself.
func UncheckedLink(v *core.Visit, f *fileref.Ref) page.Link { return linkTo(v, present, f) }
