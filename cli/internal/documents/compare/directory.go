// Package compare checks files against the hashes that the ledger has for them. The audit and "documents verify" share it.
package compare

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/documents"
	"carbonledger/internal/fileref"
	"carbonledger/internal/userdir"
	"carbonledger/tx"
)

// File is a file that the ledger names.
type File struct {
	fileref.Ref
	// Superseded is set if only earlier versions of records name it.
	Superseded bool
	// Index and Time are those of the newest transaction that names it, where they are known.
	Index uint64
	Time  tx.Instant
}

// Result is the comparison of a directory with the files of one folder.
type Result struct {
	Equal int
	// Differing has a sentence for each file that has the name or the place of a filed one, but other content.
	Differing []string
	// Found has the ledger's hash of each file that is there, and Changed that of each file that differs.
	Found, Changed map[string]bool
	// Absent are on the ledger but not in the directory.
	Absent []File
	// Unknown are the paths of files that the ledger does not name. Links and devices are among them, and are not read.
	Unknown []string
}

// Directory hashes every file below dir. Names on the ledger are users' text, so they are compared and never opened.
func Directory(ctx context.Context, dir string, filed []File) (Result, error) {
	r, known := Result{Found: map[string]bool{}, Changed: map[string]bool{}}, newCatalog(filed)
	var unmatched []local
	names := make([]string, len(filed))
	for i := range filed {
		names[i] = filepath.Base(filed[i].Name)
	}
	err := userdir.Walk(dir, names, func(file string, entry fs.DirEntry, err error) error {
		if err = errors.Join(err, ctx.Err()); err != nil || entry.IsDir() {
			return err
		}
		if !entry.Type().IsRegular() {
			r.Unknown = append(r.Unknown, printable(file))
			return nil
		}
		sum, hashErr := attachment.HashFile(file)
		relative, err := filepath.Rel(dir, file)
		if err = errors.Join(hashErr, err); err != nil {
			return err
		}
		l := local{file, filepath.ToSlash(relative), sum}
		switch want := known.expected(l.relative, sum); {
		case len(want) > 0 && !slices.Contains(want, sum), !slices.Contains(known.byPrefix[sum[:documents.PrefixDigits]], sum):
			unmatched = append(unmatched, l)
		default:
			r.Equal++
			r.Found[sum] = true
		}
		return nil
	})
	r.Absent = slices.DeleteFunc(slices.Clone(filed), func(f File) bool { return r.Found[f.SHA256] })
	for _, l := range unmatched {
		r.explain(l, known.expected(l.relative, l.sum))
	}
	return r, err
}

// local is a file in the directory.
type local struct{ path, relative, sum string }

// explain decides whether a file that matches nothing is a changed one. want are the hashes that its name claims.
func (r *Result) explain(l local, want []string) {
	advice := ""
	if len(want) == 0 {
		want, advice = r.replacedBy(l), ", which is absent: if this is another file, move it out of the directory"
	}
	if len(want) == 0 {
		r.Unknown = append(r.Unknown, printable(l.path))
		return
	}
	sum := want[len(want)-1]
	if i := slices.IndexFunc(want, func(s string) bool { return !r.Found[s] }); i >= 0 {
		sum = want[i]
	}
	r.Changed[sum] = true
	r.Differing = append(r.Differing, fmt.Sprintf("%s differs from the file on the ledger: its SHA-256 is %s, the ledger has %s%s",
		printable(l.path), l.sum, sum, advice))
}

// replacedBy returns the absent files that a file of an unknown name may stand for: those of the record in whose
// directory it lies, or else public ones that have no name on the ledger, such as a CCER report.
func (r *Result) replacedBy(l local) []string {
	var inRecord, nameless []string
	for _, f := range r.Absent {
		switch {
		case f.Superseded:
		case documents.RecordPath(f.Record) == path.Dir(l.relative):
			inRecord = append(inRecord, f.SHA256)
		case f.Name == "" && f.Folder.Public():
			nameless = append(nameless, f.SHA256)
		}
	}
	if inRecord != nil {
		return inRecord
	}
	return nameless
}

// printable quotes a path that could forge a line of the result: the sender of the files chose it.
func printable(path string) string {
	if !utf8.ValidString(path) || strings.ContainsFunc(path, func(r rune) bool { return !unicode.IsGraphic(r) }) {
		return strconv.Quote(path)
	}
	return path
}

var hashInName = regexp.MustCompile(`[.-]([0-9a-f]{8})(\.[^.]*)?$`)

// catalog finds the hashes of a folder's files. byName and byPath have no superseded ones.
type catalog struct{ byName, byPath, byRecord, byPrefix map[string][]string }

func newCatalog(filed []File) catalog {
	c := catalog{map[string][]string{}, map[string][]string{}, map[string][]string{}, map[string][]string{}}
	for _, f := range filed {
		add := func(to map[string][]string, key string) { to[key] = append(to[key], f.SHA256) }
		record := documents.RecordPath(f.Record)
		add(c.byRecord, record)
		add(c.byPrefix, f.SHA256[:documents.PrefixDigits])
		if !f.Superseded && f.Name != "" {
			add(c.byName, f.Name)
			add(c.byPath, record+"/"+documents.SafeName(f.Name))
		}
	}
	return c
}

// expected returns the hashes that a file may have, judging by its path; none if the path makes no claim.
func (c catalog) expected(file, sum string) []string {
	dir, name := path.Dir(file), path.Base(file)
	// In the layout of "documents get", a name counts only within its record: another month may have used it too.
	// A directory such as "report" may also be a person's own.
	want, inRecord := c.byPath[file], c.byRecord[dir]
	if want == nil && !slices.Contains(inRecord, sum) && (inRecord == nil || !strings.Contains(dir, "/")) {
		want = c.byName[name]
	}
	if m := hashInName.FindStringSubmatch(name); want == nil && m != nil && c.byName[name] == nil {
		want = c.byPrefix[m[1]]
	}
	return want
}
