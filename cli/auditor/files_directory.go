package auditor

import (
	"context"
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
	"carbonledger/tx"
)

// read compares a folder's directories, of which there may be none, and returns the states by hash.
func (e *evidenceFiles) read(ctx context.Context, folder fileref.Folder, filed []compare.File) (map[string]fileState, error) {
	states := map[string]fileState{}
	for _, file := range filed {
		states[file.SHA256] = fileNotSupplied
	}
	for _, dir := range e.dirs[folder] {
		r, err := compare.Directory(ctx, dir, filed)
		if err != nil {
			return nil, err
		}
		e.found.equal += r.Equal
		e.found.unknown = append(e.found.unknown, r.Unknown...)
		e.found.lines[fileChanged] = append(e.found.lines[fileChanged], r.Differing...)
		for sum, state := range states {
			if r.Changed[sum] {
				states[sum] = fileChanged
			} else if r.Found[sum] && state != fileChanged {
				states[sum] = fileEqual
			}
		}
	}
	return states, nil
}

// dirOf returns where a folder is, or should be.
func (e *evidenceFiles) dirOf(folder fileref.Folder) string {
	if dirs := e.dirs[folder]; len(dirs) > 0 {
		return dirs[0]
	}
	return filepath.Join(e.source, strings.TrimPrefix(string(folder), "firms/"))
}

// layout returns the paths of the selected folders that the directory holds.
func (e *evidenceFiles) layout() map[fileref.Folder][]string {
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
	for _, name := range glob("accounts/*") {
		all[name] = fileref.Folder(name)
	}
	const year = "/[0-9][0-9][0-9][0-9]"
	for _, name := range glob("firms/*" + year) {
		all[name] = fileref.Folder(name)
	}
	for _, name := range glob("*" + year) {
		// projects/2025 is a project, unless a firm called "projects" has filed for that year. So it is with accounts.
		folder, top := fileref.Folder("firms/"+name), path.Dir(name)
		if e.index.folders[folder] || top != "firms" && top != "projects" && top != "accounts" && all[top] == "" {
			all[name] = folder
		}
	}
	maps.DeleteFunc(all, func(_ string, folder fileref.Folder) bool { return !e.only.has(folder) })
	if single := e.only.single(); single != "" && len(all) == 0 {
		all["."] = single
	}
	dirs := map[fileref.Folder][]string{}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		dirs[all[name]] = append(dirs[all[name]], filepath.Join(e.source, name))
	}
	return dirs
}
