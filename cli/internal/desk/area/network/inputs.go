package network

import (
	"errors"
	"os"
	"path/filepath"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/internal/textfile"
)

// sourceField holds the files that an operation is built from.
const sourceField = "source" + form.ContentSuffix

// refuseSource records why the files cannot be used, and reports whether the form has failed.
func refuseSource(v *core.Visit, err error) bool {
	if err != nil {
		v.In.Fail(sourceField, "无法使用，请交由编制人员更正：%v", "This cannot be used. Ask its author to correct it: %v",
			strings.Join(form.Problems(v.Language, err), "; "))
	}
	return v.In.Failed()
}

func sourceText(v *core.Visit) string {
	content, err := textfile.Decode(v.In.File(sourceField).Content)
	refuseSource(v, err)
	return strings.TrimSpace(string(content))
}

// readSources copies the uploaded files to a temporary directory, and calls read. Its error fails the form.
func readSources(v *core.Visit, read func(dir string) error) {
	dir, err := os.MkdirTemp("", "carbonledger-desk-")
	v.Fail(err)
	if err != nil {
		return
	}
	defer os.RemoveAll(dir)
	for _, file := range v.In.Files[sourceField] {
		path := filepath.Join(dir, file.Name)
		if _, err := os.Stat(path); !filepath.IsLocal(file.Name) || !errors.Is(err, os.ErrNotExist) {
			v.In.Fail(sourceField, "文件名%v重复或无效，请重新选择。",
				"The name %v is repeated or invalid. Choose the files again.", file.Name)
			return
		}
		v.Fail(os.WriteFile(path, file.Content, 0o600))
	}
	if err := read(dir); err != nil {
		refuseSource(v, err)
		hideDir := strings.NewReplacer(dir+string(filepath.Separator), "", dir, "")
		v.In.Errors[sourceField] = hideDir.Replace(v.In.Errors[sourceField])
	}
}

// documentInput asks for the number of the document that orders the operation M.
func documentInput[M any](f *core.Form) page.Field {
	return page.Field{Name: "Document", Label: core.FieldLabel[M](f.Visit, "Document")}
}
