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
)

// File is a file that the ledger names.
type File struct {
	fileref.Ref
	// Superseded is set if only earlier versions of records name it.
	Superseded bool
}

// Result is the comparison of a directory with the files of one folder.
type Result struct {
	Equal int
	// Differing has a sentence for each file that has a filed name but other content.
	Differing []string
	// Absent are on the ledger but not in the directory.
	Absent []File
	// Unknown are the paths of files that the ledger does not name. Links and devices are among them, and are not read.
	Unknown []string
}

// Directory hashes every file below dir. Names on the ledger are users' text, so they are compared and never opened.
func Directory(ctx context.Context, dir string, filed []File) (Result, error) {
	var r Result
	known, found := newCatalog(filed), map[string]bool{}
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
		want := known.expected(filepath.ToSlash(relative), sum)
		switch {
		case len(want) > 0 && !slices.Contains(want, sum):
			r.Differing = append(r.Differing, fmt.Sprintf("%s differs from the file on the ledger: its SHA-256 is %s, the ledger has %s",
				printable(file), sum, want[len(want)-1]))
		case slices.Contains(known.byPrefix[sum[:documents.PrefixDigits]], sum):
			r.Equal++
			found[sum] = true
		default:
			r.Unknown = append(r.Unknown, printable(file))
		}
		return nil
	})
	r.Absent = slices.DeleteFunc(slices.Clone(filed), func(f File) bool { return found[f.SHA256] })
	return r, err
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
