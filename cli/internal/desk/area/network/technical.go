package network

import (
	"errors"
	"os"
	"path/filepath"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/internal/textfile"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// technicalScreen replaces an operation's generated form. A description without fields gives a page without a form.
func technicalScreen(operation string, describe func(*core.Visit, *page.Page) []page.Field, submit func(*core.Visit)) *core.Screen {
	r := rule.Named[operation]
	return &core.Screen{Path: "actions/" + operation, Roles: r.Roles, Submit: submit, Show: func(v *core.Visit) *page.Page {
		if !v.MayAsk(operation) {
			return v.NotFound()
		}
		p := &page.Page{Title: v.RuleName(r)}
		if fields := describe(v, p); len(fields) > 0 {
			p.Add(&page.Form{Fields: fields, Buttons: v.ContinueButton()})
		}
		return p
	}}
}

// sourceField holds the files that an operation is built from.
const sourceField = "source" + form.ContentSuffix

func orderingDocumentField(v *core.Visit) page.Field {
	return page.Field{Name: "Document", Label: v.T("依据文号", "Document number")}
}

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

// readSources gives the files to a reader of directories.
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
			v.In.Fail(sourceField, "文件名%v重复或无效，请重新选择。", "The name %v is repeated or invalid. Choose the files again.", file.Name)
			return
		}
		v.Fail(os.WriteFile(path, file.Content, 0o600))
	}
	if err := read(dir); err != nil {
		refuseSource(v, err)
		v.In.Errors[sourceField] = strings.NewReplacer(dir+string(filepath.Separator), "", dir, "").Replace(v.In.Errors[sourceField])
	}
}

// technicalNotes tell every signer what the fields of a change to the network or its rules do not show.
func technicalNotes(v *core.Visit, d *draft.Draft) (blocks []page.Block) {
	for _, op := range signing.Effective(d) {
		var lines []string
		v.Attempt(func() {
			switch o := op.Operation.(type) {
			case *tx.Operation_SetParameter:
				lines = laterValues(v, o.SetParameter)
			case *tx.Operation_SetEdition:
				lines = editionNotes(v, o.SetEdition)
			case *tx.Operation_SetValidator, *tx.Operation_RemoveValidator:
				lines = membershipRisks(v, &op)
			}
		})
		if len(lines) > 0 {
			blocks = append(blocks, &page.Message{Tone: page.Waiting, Lines: lines})
		}
	}
	return blocks
}
