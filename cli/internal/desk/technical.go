package desk

import (
	"errors"
	"os"
	"path/filepath"
	"strings"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/internal/textfile"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// technicalScreen replaces an operation's generated form. A description without fields gives a page without a form.
func technicalScreen(operation string, describe func(*visit, *page.Page) []page.Field, submit func(*visit)) *screen {
	r := rule.Named[operation]
	return &screen{path: "actions/" + operation, roles: r.Roles, submit: submit, show: func(v *visit) *page.Page {
		if !v.mayAsk(operation) {
			return v.notFound()
		}
		p := &page.Page{Title: v.ruleName(r)}
		if fields := describe(v, p); len(fields) > 0 {
			p.Add(&page.Form{Fields: fields, Buttons: v.continueButton()})
		}
		return p
	}}
}

// sourceField holds the files that an operation is built from.
const sourceField = "source" + form.ContentSuffix

func (v *visit) orderingDocumentField() page.Field {
	return page.Field{Name: "Document", Label: v.T("依据文号", "Document number")}
}

// refuseSource records why the files cannot be used, and reports whether the form has failed.
func (v *visit) refuseSource(err error) bool {
	if err != nil {
		v.in.Fail(sourceField, "无法使用，请交由编制人员更正：%v", "This cannot be used. Ask its author to correct it: %v",
			strings.Join(form.Problems(v.Language, err), "; "))
	}
	return v.in.Failed()
}

func (v *visit) sourceText() string {
	content, err := textfile.Decode(v.in.File(sourceField).Content)
	v.refuseSource(err)
	return strings.TrimSpace(string(content))
}

// readSources gives the files to a reader of directories.
func (v *visit) readSources(read func(dir string) error) {
	dir, err := os.MkdirTemp("", "carbonledger-desk-")
	if v.fail(err); err != nil {
		return
	}
	defer os.RemoveAll(dir)
	for _, file := range v.in.Files[sourceField] {
		path := filepath.Join(dir, file.Name)
		if _, err := os.Stat(path); !filepath.IsLocal(file.Name) || !errors.Is(err, os.ErrNotExist) {
			v.in.Fail(sourceField, "文件名%v重复或无效，请重新选择。", "The name %v is repeated or invalid. Choose the files again.", file.Name)
			return
		}
		v.fail(os.WriteFile(path, file.Content, 0o600))
	}
	if err := read(dir); err != nil {
		v.refuseSource(err)
		v.in.Errors[sourceField] = strings.NewReplacer(dir+string(filepath.Separator), "", dir, "").Replace(v.in.Errors[sourceField])
	}
}

// technicalNotes tell every signer what the fields of a change to the network or its rules do not show.
func (v *visit) technicalNotes(d *draft.Draft) (blocks []page.Block) {
	for _, op := range effective(d) {
		var lines []string
		v.attempt(func() {
			switch o := op.Operation.(type) {
			case *tx.Operation_SetParameter:
				lines = v.laterValues(o.SetParameter)
			case *tx.Operation_SetEdition:
				lines = v.editionNotes(o.SetEdition)
			case *tx.Operation_SetValidator, *tx.Operation_RemoveValidator:
				lines = v.membershipRisks(&op)
			}
		})
		if len(lines) > 0 {
			blocks = append(blocks, &page.Message{Tone: page.Waiting, Lines: lines})
		}
	}
	return blocks
}
