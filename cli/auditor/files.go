package auditor

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"carbonledger/cli/exit"
	"carbonledger/cli/output"
	"carbonledger/node/audit"
	"carbonledger/tx"
)

// evidenceFiles compares the files that firms have handed over with the hashes on the audited ledger.
type evidenceFiles struct {
	// dir holds FIRM/YEAR/…, with any directories below.
	dir      string
	compared bool
	equal    int
	// absent are on the ledger but not in dir, and unknown the other way round.
	absent, unknown output.Lines
}

func (e *evidenceFiles) check() error {
	if e.dir == "" {
		return nil
	}
	if info, err := os.Stat(e.dir); err != nil || !info.IsDir() {
		return exit.Usage(fmt.Errorf("--files %s: name a directory that holds FIRM/YEAR/FILE", e.dir))
	}
	return nil
}

// before returns a function that compares the files, and then calls next if that is not nil.
func (e *evidenceFiles) before(next func(*audit.View) error) func(*audit.View) error {
	if e.dir == "" {
		return next
	}
	return func(v *audit.View) error {
		if err := e.compare(v); err != nil || next == nil {
			return err
		}
		return next(v)
	}
}

func (e *evidenceFiles) compare(v *audit.View) error {
	*e = evidenceFiles{dir: e.dir}
	// Names on the ledger are firms' own text, so they are only compared and never opened.
	years, err := fs.Glob(os.DirFS(e.dir), "*/[0-9][0-9][0-9][0-9]")
	if err != nil {
		return err
	}
	for _, path := range years {
		firm := filepath.Dir(filepath.FromSlash(path))
		year, _ := strconv.Atoi(filepath.Base(path))
		filed, err := filedDigests(v, firm, tx.Year(year))
		if err == nil {
			err = e.compareYear(filepath.Join(e.dir, path), filed)
		}
		if err != nil {
			return err
		}
	}
	if e.equal == 0 {
		return fmt.Errorf("--files %s holds no file that is on the ledger: put a firm's files under FIRM/YEAR/", e.dir)
	}
	e.compared = true
	return nil
}

func (e *evidenceFiles) compareYear(dir string, filed []tx.FileDigest) error {
	found := make([]bool, len(filed))
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		path := filepath.Join(dir, name)
		if !entry.Type().IsRegular() {
			e.unknown = append(e.unknown, path)
			return nil
		}
		hash, err := hashFile(path)
		if err != nil {
			return err
		}
		var named *tx.FileDigest
		same, sameName := false, false
		for i := range filed {
			equal := bytes.Equal(filed[i].Sha256, hash)
			if found[i], same = found[i] || equal, same || equal; filed[i].Name == entry.Name() {
				named, sameName = &filed[i], sameName || equal
			}
		}
		switch {
		case named != nil && !sameName:
			return fmt.Errorf("%s differs from the file on the ledger: its SHA-256 is %x, the ledger has %x", path, hash, named.Sha256)
		case same:
			e.equal++
		default:
			e.unknown = append(e.unknown, path)
		}
		return nil
	})
	for i, f := range filed {
		if name := dir + ": " + f.Name; !found[i] && !slices.Contains(e.absent, name) {
			e.absent = append(e.absent, name)
		}
	}
	return err
}

func hashFile(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	hash := sha256.New()
	_, err = io.Copy(hash, f)
	return hash.Sum(nil), errors.Join(err, f.Close())
}

// filedDigests returns the files of a firm's data year, as its records now have them.
func filedDigests(v *audit.View, firm string, year tx.Year) (all []tx.FileDigest, err error) {
	y, err := v.EmissionYear(year, firm)
	if err != nil {
		return nil, err
	}
	if y == nil {
		return nil, fmt.Errorf("--files has %s/%d, but no such firm is enrolled for that year: name the directory by the account id", firm, year)
	}
	if y.Plan != nil {
		all = append(all, y.Plan.File)
	}
	if y.Report != nil {
		all = append(all, y.Report.Filing.File)
	}
	for _, verification := range y.Verifications {
		all = append(append(all, verification.File), verification.Objection.GetFiles()...)
	}
	const everything = 1 << 20
	months, _, _, monthErr := v.Evidence(year, firm, "", 0, "", everything)
	for _, month := range months {
		for _, r := range month.Readings {
			all = append(all, r.Files...)
		}
	}
	findings, _, _, findingErr := v.Findings(year, firm, "", false, "", everything)
	for _, f := range findings {
		all = append(all, f.Files...)
	}
	return all, errors.Join(monthErr, findingErr)
}

func (e *evidenceFiles) add(r *output.Record) {
	if e.compared {
		r.Add("files_equal", e.equal)
		r.Add("files_not_supplied", e.absent)
		r.Add("files_not_on_ledger", e.unknown)
	}
}
