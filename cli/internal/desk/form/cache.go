package form

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"carbonledger/cli/internal/desk/page"
)

// Limits of a Cache. Its temporary files have at most MaxBytes. The oldest form goes first, and the newest always stays.
const (
	maxCachedForms = 100
	maxCachedBytes = 2 * MaxKeptBytes
)

// Cache holds the files that open pages refer to, because a browser cannot fill in a file input again. The zero value
// is empty. It is safe for concurrent use.
type Cache struct {
	mu    sync.Mutex
	forms []*cachedForm
}

type cachedForm struct {
	id    string
	files map[string][]Upload
	spool Spool
}

// cacheID is the same for the same files in the same fields.
func cacheID(files map[string][]Upload) string {
	encoded, _ := json.Marshal(files) // they are plain data
	return fmt.Sprintf("%.16x", sha256.Sum256(encoded))
}

// Put keeps a form's files, if it has any, and sets its CacheID.
func (c *Cache) Put(in *Input) {
	f := &cachedForm{files: in.cacheable()}
	if len(f.files) == 0 {
		return
	}
	f.id = cacheID(f.files)
	for _, files := range f.files {
		f.spool.Share(in.Spool, files...)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.drop(c.find(f.id))
	in.CacheID, c.forms = f.id, append(c.forms, f)
	for len(c.forms) > 1 && c.overfull() {
		c.drop(c.forms[0])
	}
}

// cacheable returns a form's files without private keys.
func (in *Input) cacheable() map[string][]Upload {
	all := map[string][]Upload{}
	for name, files := range in.Files {
		for _, f := range files {
			if !f.secret {
				all[name] = append(all[name], f)
			}
		}
	}
	return all
}

// overfull counts content that several forms share once.
func (c *Cache) overfull() bool {
	var memory, disk int64
	contents, spooled := map[*byte]bool{}, map[*tempFile]bool{}
	for _, f := range c.forms {
		for _, files := range f.files {
			for _, file := range files {
				if memory += int64(len(file.Path)); len(file.Content) > 0 && !contents[&file.Content[0]] {
					contents[&file.Content[0]], memory = true, memory+file.Length
				}
			}
		}
		for t := range f.spool.held {
			if !spooled[t] {
				spooled[t], disk = true, disk+t.size
			}
		}
	}
	return len(c.forms) > maxCachedForms || memory > maxCachedBytes || disk > MaxBytes
}

func (c *Cache) drop(f *cachedForm) {
	f.spool.Discard()
	c.forms = slices.DeleteFunc(c.forms, func(other *cachedForm) bool { return other == f })
}

// Clear drops all forms.
func (c *Cache) Clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for len(c.forms) > 0 {
		c.drop(c.forms[0])
	}
}

// find returns an empty form for an unknown ID.
func (c *Cache) find(id string) *cachedForm {
	if i := slices.IndexFunc(c.forms, func(f *cachedForm) bool { return f.id == id }); i >= 0 {
		return c.forms[i]
	}
	return &cachedForm{}
}

// Restore adds all files of a cached form to an input, and reports whether the cache still has them.
func (c *Cache) Restore(in *Input, id string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	f := c.find(id)
	for name, files := range f.files {
		in.Files[name] = slices.Clone(files)
		in.Spool.Share(&f.spool, files...)
	}
	return f.id != ""
}

// KeptField names the checkboxes of kept files. A value is ID/INDEX/FIELD. Without an index it stands for all files
// of the field, and a new choice replaces them.
const KeptField = "kept-file"

// RestoreFiles adds the files whose checkboxes are still ticked. One that the cache has dropped is an error of its
// field, so that nothing is signed without an optional attachment.
func (c *Cache) RestoreFiles(in *Input) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, token := range in.Values[KeptField] {
		id, rest, _ := strings.Cut(token, "/")
		index, name, _ := strings.Cut(rest, "/")
		if index == "" && len(in.Files[name]) > 0 {
			continue
		}
		f := c.find(id)
		files := f.files[name]
		if i, err := strconv.Atoi(index); err == nil && i >= 0 && i < len(files) {
			if slices.ContainsFunc(in.Files[name], func(u Upload) bool { return !u.restored && u.Path == files[i].Path }) {
				continue
			}
			files = files[i : i+1]
		} else if index != "" || len(files) == 0 {
			in.Fail(name, "此前所选的文件已因超时或工作台锁定而清除，请重新选择。",
				"A file chosen earlier was dropped, because time passed or the desk was locked. Choose it again.")
			continue
		}
		for _, file := range files {
			file.restored = true
			in.Files[name] = append(in.Files[name], file)
		}
		in.Spool.Share(&f.spool, files...)
	}
	in.Values.Del(KeptField)
}

// maxListedFiles is the most files of a field that can be removed singly.
const maxListedFiles = 30

// KeptFiles returns the checkboxes for the files of a field that the cache has.
func (in *Input) KeptFiles(f *page.Field) (kept []page.Option) {
	files := slices.DeleteFunc(slices.Clone(in.Files[f.Name]), func(f Upload) bool { return f.secret })
	if len(files) == 0 || in.CacheID == "" {
		return nil
	}
	if f.Control == page.Files && len(files) <= maxListedFiles {
		for i, file := range files {
			kept = append(kept, page.Option{Value: fmt.Sprint(in.CacheID, "/", i, "/", f.Name), Label: file.Name})
		}
		return kept
	}
	label := files[0].Path
	if len(files) > 1 {
		label = in.Language.T("%v等%v个文件", "%v and others, %v files in all", label, len(files))
	}
	return []page.Option{{Value: in.KeptToken(f.Name), Label: label}}
}

// KeptToken returns the value of KeptField for all files of a field.
func (in *Input) KeptToken(field string) string { return in.CacheID + "//" + field }
