package auditor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"carbonledger/cli/internal/documents/compare"
	"carbonledger/internal/fileref"
	"carbonledger/internal/userdir"
	"carbonledger/node/audit"
	"carbonledger/tx"
)

func (e *evidenceFiles) compareDirectory(ctx context.Context, v *audit.View) error {
	found, folders := &fileFindings{}, e.layout()
	for _, name := range slices.Sorted(maps.Keys(folders)) {
		filed, err := e.filed(v, folders[name])
		if err != nil {
			return err
		}
		dir := filepath.Join(e.source, name)
		result, err := compare.Directory(ctx, dir, filed)
		if err != nil {
			return err
		}
		found.addDirectory(dir, result)
	}
	if found.equal == 0 && len(found.damaged) == 0 {
		return fmt.Errorf("--files %s holds no file that is on the ledger: put a company's files under COMPANY/YEAR/, "+
			"and a project's under projects/NUMBER/", e.source)
	}
	if e.found = found; len(found.damaged) > 0 {
		return errors.New(found.damaged[0])
	}
	return nil
}

func (f *fileFindings) addDirectory(dir string, r compare.Result) {
	f.equal += r.Equal
	f.damaged, f.unknown = append(f.damaged, r.Differing...), append(f.unknown, r.Unknown...)
	listed := map[string]bool{}
	for _, file := range r.Absent {
		switch line := dir + ": " + cmp.Or(file.Name, file.Record+" "+file.SHA256); {
		case file.Superseded:
			f.superseded = append(f.superseded, describeFile(file.Ref))
		case !listed[line]:
			f.absent, listed[line] = append(f.absent, line), true
		}
	}
}

// layout returns the selected folders that the directory holds, by their relative paths.
func (e *evidenceFiles) layout() map[string]fileref.Folder {
	root, all := os.DirFS(e.source), map[string]fileref.Folder{}
	glob := func(pattern string) []string {
		names, _ := fs.Glob(root, pattern) // the patterns are well-formed
		return slices.DeleteFunc(names, func(name string) bool {
			info, err := fs.Stat(root, name)
			return err == nil && !info.IsDir() || slices.ContainsFunc(strings.Split(name, "/"), userdir.IsSystem)
		})
	}
	for _, folder := range []fileref.Folder{fileref.Notices, fileref.Penalties, fileref.Methodologies} {
		for _, name := range glob(string(folder)) {
			all[name] = folder
		}
	}
	for _, name := range glob("projects/*") {
		if number, err := tx.ParseProjectNumber(path.Base(name)); err == nil {
			all[name] = fileref.Project(number)
		}
	}
	const year = "/[0-9][0-9][0-9][0-9]"
	for _, name := range glob("firms/*" + year) {
		all[name] = fileref.Folder(name)
	}
	for _, name := range glob("*" + year) {
		// projects/2025 is a project, unless a firm called "projects" has filed for that year.
		folder, top := fileref.Folder("firms/"+name), path.Dir(name)
		if e.index.folders[folder] || top != "firms" && top != "projects" && all[top] == "" {
			all[name] = folder
		}
	}
	maps.DeleteFunc(all, func(_ string, folder fileref.Folder) bool { return !e.only.has(folder) })
	if single := e.only.single(); single != "" && len(all) == 0 {
		all["."] = single
	}
	return all
}

// filed returns every file that a folder's records have ever named.
func (e *evidenceFiles) filed(v *audit.View, folder fileref.Folder) (all []compare.File, err error) {
	refs, err := e.index.read(folder)
	if err != nil {
		return nil, err
	}
	if !folder.Public() {
		y, err := currentYear(v, folder)
		if err != nil {
			return nil, err
		}
		if all = y.Files(); y.Records == nil && len(all)+len(refs) == 0 {
			return nil, fmt.Errorf("--files has %s/%d, but no such company is enrolled for that year: name the directory by the account id",
				y.Firm, y.Year)
		}
	}
	current := map[[3]string]bool{}
	for _, f := range all {
		current[[3]string{f.Record, f.Name, f.SHA256}] = true
	}
	for _, ref := range refs {
		if !current[[3]string{ref.Record, ref.Name, ref.SHA256}] {
			all = append(all, compare.File{Ref: ref.Ref, Superseded: ref.Superseded || !folder.Public()})
		}
	}
	return all, nil
}

func currentYear(v *audit.View, folder fileref.Folder) (y compare.Year, _ error) {
	const everything = 1 << 20
	var errs [4]error
	y.Firm, y.Year = folder.Firm()
	y.Records, errs[0] = v.EmissionYear(y.Year, y.Firm)
	y.Evidence, _, _, errs[1] = v.Evidence(y.Year, y.Firm, "", 0, "", everything)
	y.Findings, _, _, errs[2] = v.Findings(y.Year, y.Firm, "", false, "", everything)
	y.Results, _, _, errs[3] = v.Verifications(y.Year, y.Firm, "", everything)
	return y, errors.Join(errs[:]...)
}
