package form

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

// Attachments finds the uploads that a spreadsheet names. As for a command, a path starts at the spreadsheet's
// directory. Every directory of the path must match, so 02/lab.pdf is never a lab.pdf of unknown origin.
type Attachments struct {
	byPath map[string][]*Upload
	// starts are the uploaded directories that may be the spreadsheet's.
	starts []string
	// located means that the spreadsheet itself is in the chosen folder.
	located bool
	// standsFor has the path by which each upload was first named.
	standsFor map[*Upload]string
}

func slashed(name string) string { return path.Clean(strings.ReplaceAll(name, `\`, "/")) }

// NewAttachments indexes the files that were sent with a spreadsheet, singly or as a folder.
func NewAttachments(sheet Upload, files []Upload) *Attachments {
	a := &Attachments{byPath: map[string][]*Upload{}, standsFor: map[*Upload]string{}}
	folders := map[string]bool{".": true}
	for i := range files {
		f := &files[i]
		a.byPath[f.Path] = append(a.byPath[f.Path], f)
		if folder, _, inside := strings.Cut(f.Path, "/"); inside {
			if folders[folder] = true; f.Equal(sheet.FileDigest) {
				a.starts, a.located = append(a.starts, path.Dir(f.Path)), true
			}
		}
	}
	if !a.located { // the folder stands beside the spreadsheet, or in the place of its directory
		a.starts = slices.Sorted(maps.Keys(folders))
	}
	return a
}

var absolutePath = regexp.MustCompile(`^(?:[A-Za-z]:)?/`)

func (a *Attachments) candidates(name string) (all []*Upload) {
	if absolutePath.MatchString(name) {
		for rest := name; a.located && strings.Contains(rest, "/"); _, rest, _ = strings.Cut(rest, "/") {
			all = append(all, a.byPath[rest]...)
		}
		return all
	}
	if !strings.Contains(name, "/") {
		all = slices.Clone(a.byPath[name])
	}
	for _, start := range a.starts {
		if full := path.Join(start, name); strings.Contains(full, "/") {
			all = append(all, a.byPath[full]...)
		}
	}
	return all
}

// deeper lists the first uploads whose paths end in a name. They are never taken for it: they may be another year's.
func (a *Attachments) deeper(name string) string {
	var found []string
	for full := range a.byPath {
		if strings.HasSuffix(full, "/"+name) {
			found = append(found, strconv.Quote(full))
		}
	}
	slices.Sort(found)
	return strings.Join(found[:min(len(found), 3)], ", ")
}

// Paths returns the paths of the uploads that were named so far, by the bytes of their SHA-256.
func (a *Attachments) Paths() map[string][]string {
	paths := map[string][]string{}
	for f := range a.standsFor {
		paths[string(f.Sha256)] = append(paths[string(f.Sha256)], f.Path)
	}
	return paths
}

// Digest returns the one file that a path names.
func (a *Attachments) Digest(name string) (none tx.FileDigest, _ error) {
	name = slashed(name)
	files, quoted := a.candidates(name), parse.Quote(name)
	switch {
	case len(files) == 0 && a.deeper(name) != "":
		return none,
			bilingual.Errorf("未附上文件%s，但有%s：所选文件夹可能层级过高。请选择该路径起始的文件夹，或在表格中补全路径",
				"the file %s was not attached, but %s was: the folder may be too high up. "+
					"Choose the one in which the path starts, or complete the path in the spreadsheet", quoted, a.deeper(name))
	case len(files) == 0 && strings.Contains(name, "/"):
		return none, bilingual.Errorf("未附上文件%s：带目录的文件不能单独选择，请选择包含表格和该文件的文件夹",
			"the file %s was not attached: for a path with directories, choose the folder that has the spreadsheet and the file", quoted)
	case len(files) == 0:
		return none, bilingual.Errorf("未附上文件%s，请一并选择", "the file %s was not attached: choose it with the others", quoted)
	case files[0].Length == 0:
		return none, bilingual.Errorf("文件%s是空的，请更换", "the file %s is empty: replace it", quoted)
	}
	for _, f := range files {
		if !f.Equal(files[0].FileDigest) {
			return none, bilingual.Errorf("有多个内容不同的附件名为%s，请只附上正确的一个",
				"attachments with different contents are named %s: attach only the right one", quoted)
		}
		if first := a.standsFor[f]; first != "" && first != name {
			return none, bilingual.Errorf("%s与%s对应同一个附件：请选择表格所在的文件夹，同一文件请使用同一路径",
				"%s and %s are the same attachment: choose the spreadsheet's folder, and use one path for each file",
				quoted, parse.Quote(first))
		}
		a.standsFor[f] = name
	}
	return files[0].FileDigest, nil
}

// Sum is Digest for a cell that may also hold the hash itself.
func (a *Attachments) Sum(cell string) ([]byte, error) {
	if sum, err := parse.SHA256(cell); err == nil {
		return sum, nil
	}
	file, err := a.Digest(cell)
	return file.Sha256, err
}
