package auditor

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"carbonledger/cli/internal/documents/compare"
	"carbonledger/cli/output"
	"carbonledger/cli/terminal"
	"carbonledger/internal/fileref"
	"carbonledger/node/audit"
	"carbonledger/node/export"

	"github.com/spf13/cobra"
)

// fileState is the result of comparing one file.
type fileState uint8

const (
	fileNotChecked fileState = iota
	fileEqual
	fileChanged
	fileLost
	// fileNotSupplied is absent from the directory. The service knows that fileNotUploaded never reached it.
	fileNotSupplied
	fileNotUploaded
	// fileSuperseded is either of these two, and no current record names it.
	fileSuperseded
	fileWithheld
	fileWrittenOff
)

var fileStateNames = [...]string{
	"not checked", "equal", "changed", "lost", "not supplied", "not uploaded", "superseded", "withheld", "written off",
}

// fileFindings is a comparison.
type fileFindings struct {
	// states are in the order of filed.
	states map[fileref.Folder][]fileState
	// count and lines are by state. equal counts contents, of which several records may name one.
	count [len(fileStateNames)]int
	lines [len(fileStateNames)]output.Lines
	equal int
	// unknown are in the directory but not on the ledger.
	unknown output.Lines
	// ended is set once every folder was compared.
	ended bool
}

// compare walks over the ledger's list of files. It does not trust the directory or the service to say what exists.
func (e *evidenceFiles) compare(cmd *cobra.Command, v *audit.View) error {
	if err := e.index.extend(cmd.Context(), v, e.only); err != nil {
		return err
	}
	e.found = &fileFindings{states: map[fileref.Folder][]fileState{}}
	examine := e.download
	if e.directory() {
		e.dirs, examine = e.layout(), e.read
	} else if e.backup != nil {
		examine = e.lookUp
	}
	folders := e.folders()
	if len(folders) == 0 && e.only != (fileSelection{}) {
		return errors.New("the log names no file of that company, year or project: check --files-entity, --files-year and --files-project")
	}
	bar := terminal.NewProgress(cmd, "files")
	defer bar.End()
	for i, folder := range folders {
		filed, err := e.filed(v, folder)
		if err != nil {
			return err
		}
		_, year := folder.Firm()
		if len(filed) == 0 && year != 0 && !enrolled(v, folder) {
			return fmt.Errorf("--files has %s, but no such company is enrolled for that year: name the directory by the account id", folder)
		}
		states, err := examine(cmd.Context(), folder, filed)
		if err != nil {
			return fmt.Errorf("the files of %s could not be compared: %w", folder, err)
		}
		e.note(folder, filed, states)
		bar.Set(uint64(i+1), uint64(len(folders)))
	}
	e.found.ended = true
	return e.conclude()
}

// folders lists those of the ledger and of the directory.
func (e *evidenceFiles) folders() []fileref.Folder {
	all := slices.AppendSeq(slices.Collect(maps.Keys(e.index.folders)), maps.Keys(e.dirs))
	slices.Sort(all)
	return slices.Compact(all)
}

// note records a folder's states, which are given by hash.
func (e *evidenceFiles) note(folder fileref.Folder, filed []compare.File, states map[string]fileState) {
	f, listed, current := e.found, map[string]bool{}, map[string]bool{}
	for _, file := range filed {
		current[file.SHA256] = current[file.SHA256] || !file.Superseded
	}
	for _, file := range filed {
		state, line := states[file.SHA256], describeFile(file.Ref)
		if (state == fileNotSupplied || state == fileNotUploaded) && !current[file.SHA256] {
			state = fileSuperseded
		}
		f.states[folder] = append(f.states[folder], state)
		f.count[state]++
		if e.directory() && (state == fileNotSupplied || state == fileChanged) { // read has listed the changed copy
			state, line = fileNotSupplied, e.dirOf(folder)+": "+cmp.Or(file.Name, file.Record+" "+file.SHA256)
		}
		if state != fileEqual && !listed[line] {
			f.lines[state], listed[line] = append(f.lines[state], line), true
		}
	}
}

func describeFile(ref fileref.Ref) string {
	place := string(ref.Folder) + " " + ref.Record
	if ref.Name != "" {
		place += ": " + ref.Name
	}
	return fmt.Sprintf("%s (from %s, SHA-256 %s)", place, ref.Sender, ref.SHA256)
}

func (f *fileFindings) damaged() output.Lines {
	return slices.Concat(f.lines[fileChanged], f.lines[fileLost])
}

// conclude returns why a comparison that ran to its end gives exit code 1.
func (e *evidenceFiles) conclude() error {
	switch f, damaged := e.found, e.found.damaged(); {
	case len(damaged) > 0 && e.directory():
		return errors.New(damaged[0])
	case len(damaged) > 0 && e.backup != nil:
		return fmt.Errorf("the backup has no good copy of %d named files, such as %s", len(damaged), damaged[0])
	case f.count[fileNotChecked] > 0 && e.backup != nil:
		return fmt.Errorf("the backup lacks %d named files, and does not know whether they were uploaded, such as %s: "+
			"check that it copies the document service", f.count[fileNotChecked], f.lines[fileNotChecked][0])
	case len(damaged) > 0:
		return fmt.Errorf(`the document service did not deliver every file (%d lost or changed): ask its operator to run "documents check"`,
			len(damaged))
	case f.count[fileNotChecked] > 0:
		return fmt.Errorf("%d files were not checked: the document service lacks them, and does not know whether they were uploaded: "+
			`ask its operator to run "documents check"`, f.count[fileNotChecked])
	case f.equal == 0 && e.directory():
		return fmt.Errorf("--files %s holds no file that is on the ledger: put a company's files under COMPANY/YEAR/, "+
			"and a project's under projects/NUMBER/", e.source)
	}
	return nil
}

// verdict is "passed" only if every current file was seen, and every superseded one that may exist.
func (e *evidenceFiles) verdict() string {
	switch f := e.found; {
	case f != nil && len(f.damaged()) > 0, e.backup != nil && e.backup.failure != nil:
		return "failed"
	case e.failure != nil, f.count[fileNotSupplied]+f.count[fileWithheld]+f.count[fileWrittenOff] > 0,
		!e.restoring && f.count[fileNotUploaded] > 0,
		e.directory() && f.count[fileSuperseded] > 0:
		return "not checked"
	}
	return "passed"
}

// rows produces the table of the comparison. The files that it did not reach are not checked.
func (e *evidenceFiles) rows(v *audit.View, take func(export.ComparedFile) error) error {
	for _, folder := range e.folders() {
		filed, err := e.filed(v, folder)
		if err != nil {
			return err
		}
		states := make([]fileState, len(filed))
		copy(states, e.found.states[folder])
		for i, f := range filed {
			row := export.ComparedFile{
				Folder: string(folder), Record: f.Record, Name: f.Name, Sender: f.Sender, SHA256: f.SHA256, State: fileStateNames[states[i]],
			}
			if err := take(row); err != nil {
				return err
			}
		}
	}
	return nil
}
