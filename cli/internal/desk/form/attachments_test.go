package form

import (
	"path"
	"strings"
	"testing"
)

func TestAttachments(t *testing.T) {
	upload := func(name string) Upload {
		content := name
		if path.Base(name) == "year.csv" {
			content = "sheet"
		}
		return Upload{Name: path.Base(name), Sha256: []byte(content), Length: 1, Path: name}
	}
	for _, c := range []struct{ sent, named, want string }{ // want is for the last name, and empty for a refusal
		{"lab.pdf", "lab.pdf ./lab.pdf", "lab.pdf"},
		{"lab.pdf", "02/lab.pdf", ""},
		{"lab.pdf", "../lab.pdf", ""},
		{"lab.pdf", "/lab.pdf", ""},
		{"01/lab.pdf", "02/lab.pdf", ""},
		{"02/lab.pdf", `02\lab.pdf`, "02/lab.pdf"},
		{"02/lab.pdf", "02/lab.pdf lab.pdf", ""},
		{"y/01/lab.pdf y/02/lab.pdf", "01/lab.pdf 02/lab.pdf", "y/02/lab.pdf"},
		{"y/01/lab.pdf", "lab.pdf", ""},
		{"y/old/01/lab.pdf", "01/lab.pdf", ""},
		{"y/lab.pdf lab.pdf", "lab.pdf", ""},
		{"y/a/year.csv y/a/lab.pdf y/lab.pdf", "lab.pdf", "y/a/lab.pdf"},
		{"y/a/year.csv y/a/lab.pdf y/lab.pdf", "../lab.pdf", "y/lab.pdf"},
		{"y/a/year.csv y/a/lab.pdf y/year.csv y/lab.pdf", "lab.pdf", ""},
		{"y/year.csv y/01/lab.pdf", `D:\data\y\01\lab.pdf`, "y/01/lab.pdf"},
		{"lab/a.pdf", `D:\02\lab\a.pdf`, ""},
	} {
		var files []Upload
		for name := range strings.FieldsSeq(c.sent) {
			files = append(files, upload(name))
		}
		a := NewAttachments(upload("year.csv"), files)
		var got []byte
		var err error
		for name := range strings.FieldsSeq(c.named) {
			got, err = a.Sum(name)
		}
		if string(got) != c.want || (err != nil) != (c.want == "") {
			t.Errorf("%+v: got %q, %v", c, got, err)
		}
	}
}
