package compare

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/internal/fileref"
)

func sumOf(content string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(content))) }

func file(record, name, content string, superseded bool) File {
	return File{Ref: fileref.Ref{Folder: "firms/plant/2025", Record: record, Name: name, SHA256: sumOf(content)}, Superseded: superseded}
}

func TestDirectory(t *testing.T) {
	filed := []File{
		file("evidence/u/01", "lab.pdf", "draft", true), file("evidence/u/01", "lab.pdf", "January", false),
		file("evidence/u/02", "lab.pdf", "February", false),
		file("evidence/u/03", "lab.pdf", "March draft", true), file("evidence/u/03", "new.pdf", "March", false),
		file("report", "a:b.pdf", "report", false), file("verification", "", "opinion", false),
	}
	equal, differs, unknown := [3]int{1, 0, 0}, [3]int{0, 1, 0}, [3]int{0, 0, 1}
	for _, c := range []struct {
		path, content string
		want          [3]int
	}{
		{"lab.pdf", "January", equal},
		{"二月/lab.pdf", "February", equal},
		{"renamed.pdf", "January", equal},
		{"old.pdf", "draft", equal},
		{"lab.pdf", "draft", differs},
		{"lab.pdf", "March", differs},
		{"report/lab.pdf", "", differs},
		{"notes.txt", "other", unknown},
		{"scan-20250101.pdf", "other", unknown},
		// As "documents get" writes them.
		{"evidence/u/01/lab.pdf", "February", differs},
		{"evidence/u/01/lab." + sumOf("draft")[:8] + ".pdf", "draft", equal},
		{"evidence/u/01/lab." + sumOf("draft")[:8] + ".pdf", "changed", differs},
		{"evidence/u/03/lab.pdf", "March draft", equal},
		{"verification/renamed.pdf", "changed", differs},
		{"evidence/u/02/renamed.pdf", "changed", differs},
		{"report/a_b.pdf", "changed", differs},
		{"verification/verification-" + sumOf("opinion")[:8] + ".txt", "opinion", equal},
		{"verification/verification-" + sumOf("opinion")[:8] + ".txt", "changed", differs},
	} {
		dir := t.TempDir()
		path := filepath.Join(dir, c.path)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(c.content), 0o600)); err != nil {
			t.Fatal(err)
		}
		r, err := Directory(t.Context(), dir, filed)
		if err != nil || [3]int{r.Equal, len(r.Differing), len(r.Unknown)} != c.want || len(r.Absent) != len(filed)-r.Equal {
			t.Errorf("%s with %q: %+v, %v", c.path, c.content, r, err)
		}
	}
}

func TestChangedReportUnderAnotherName(t *testing.T) {
	filed := []File{{Ref: fileref.Ref{Folder: "projects/1", Record: "report-1", SHA256: sumOf("report")}}}
	for content, changed := range map[string]bool{"report": false, "changed": true} {
		dir := t.TempDir()
		for name, content := range map[string]string{"final.pdf": content, "notes.txt": "notes"} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		r, err := Directory(t.Context(), dir, filed)
		if err != nil || len(r.Differing) > 0 != changed || r.Changed[sumOf("report")] != changed {
			t.Errorf("%s: %+v, %v", content, r, err)
		}
	}
}

// An archive from Chinese Windows unpacks to GBK names, and any archive can hold links.
func TestDirectoryFromAnArchive(t *testing.T) {
	dir, link := t.TempDir(), filepath.Join(t.TempDir(), "link")
	path := filepath.Join(dir, "\xd2\xbb\xd4\xc2", "\xb1\xa8\xb8\xe6.pdf")
	if err := errors.Join(os.Mkdir(filepath.Dir(path), 0o700), os.WriteFile(path, []byte("report"), 0o600),
		os.Symlink(path, filepath.Join(dir, "two\nlines")), os.Symlink(dir, link)); err != nil {
		t.Skip("this file system has no such names or links:", err)
	}
	r, err := Directory(t.Context(), link, []File{file("report", "报告.pdf", "report", false)})
	if err != nil || r.Equal != 1 || len(r.Unknown) != 1 || !strings.Contains(r.Unknown[0], `two\nlines`) {
		t.Errorf("%+v, %v", r, err)
	}
}
