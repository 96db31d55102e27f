package network

import (
	"bytes"
	"io/fs"
	"os"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/emissionyear"
	"carbonledger/internal/editionfile"
	"carbonledger/internal/methodfile"
	"carbonledger/internal/sector"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

func showEdition(f *core.Form) {
	f.Page.Lead = f.T("发布一个数据年度的表单、公式、因子和校验规则。"+
		"尚未发放的分配表此后须重新编制。如发布中断，再次提交相同内容即可补齐。",
		"Publish the forms, formulas, factors and checks of a data year. "+
			"Allocation tables that are not issued must then be drawn up again. "+
			"To complete an interrupted publication, submit the same content again.")
	f.Inputs.Fields = []page.Field{
		form.Field[tx.Year](f.Language, "Year", core.FieldLabel[tx.SetEdition](f.Visit, "Year")),
		documentInput[tx.SetEdition](f),
		{Name: sourceField, Control: page.Files, Optional: true, Label: f.T("修订稿的五个文件", "The five files of a draft"),
			Hint: f.T("不选则发布本程序自带的版本。", "Without them, the edition that comes with this program is published.")},
	}
}

// checkedEdition builds an edition, and makes the checks that the ledger would make only at its last page.
func checkedEdition(v *core.Visit, files fs.FS, year tx.Year) (_ *edition.Edition, warnings []error, _ error) {
	source, err := editionfile.Read(files)
	if err != nil {
		return nil, nil, err
	}
	content, err := source.Content(year)
	if err != nil {
		return nil, nil, err
	}
	e, err := edition.Compile(content)
	if err != nil {
		return nil, nil, err
	}
	_, err = editionfile.RunExamples(source, e.TryRule, e.TrySteps)
	if err == nil && v.Head.ProtocolVersion >= 3 {
		err = e.CheckRanges()
	}
	return e, source.Warnings, err
}

// chosenEdition builds the uploaded draft, or else the bundled edition. It fails the form if it cannot.
func chosenEdition(v *core.Visit, year tx.Year) (e *edition.Edition, warnings []error) {
	if len(v.In.Files[sourceField]) > 0 {
		readSources(v, func(dir string) (err error) {
			e, warnings, err = checkedEdition(v, os.DirFS(dir), year)
			return err
		})
		return e, warnings
	}
	e, _, err := checkedEdition(v, editionfile.Bundled(), year)
	if err != nil {
		v.In.Fail("Year", "自带的版本不适用于该年度，请核对年度或上传修订稿。",
			"The program has no edition for this year. Check it, or choose a draft.")
	}
	return e, nil
}

func readEdition(f *core.Form) []any {
	year, document := form.Get[tx.Year](f.In, "Year"), form.Get[string](f.In, "Document")
	if f.In.Failed() {
		return nil
	}
	e, warnings := chosenEdition(f.Visit, year)
	if f.Err != nil || f.In.Failed() {
		return nil
	}
	announcement, pages, err := editionfile.Publish(e.Content, document)
	if refuseSource(f.Visit, err) {
		return nil
	}
	messages := []any{announcement}
	earlier := domain.Editions(f.Visit, year)
	if n := len(earlier); n > 0 && slices.EqualFunc(earlier[n-1].PageSha256, announcement.PageSha256, bytes.Equal) {
		messages, pages = nil, pages[earlier[n-1].PagesReceived:]
		if len(pages) == 0 {
			f.In.Fail("Year", "该年度现行版本的内容与此相同，无须再次发布。",
				"The year's current edition has the same content. There is nothing to publish.")
		}
	}
	for _, p := range pages {
		messages = append(messages, p)
	}
	f.Details = func(v *core.Visit) []page.Block { return editionGaps(v, e, warnings) }
	return messages
}

func editionGaps(v *core.Visit, e *edition.Edition, warnings []error) []page.Block {
	lines := editionfile.Omissions(e.Content)
	for _, w := range warnings {
		lines = append(lines, v.Cause(w))
	}
	for _, s := range sector.IDs() {
		if !e.Allocates(s) {
			lines = append(lines, v.T("%v：没有配额分配参数，可以报送，但不能编制分配表。",
				"%v has no allocation figures. Companies can file, but no table can be drawn up.", v.Label(s)))
		}
	}
	if slices.ContainsFunc(domain.Editions(v, e.Content.Year), func(r tx.Edition) bool { return r.Sha256 != nil }) {
		if current := domain.Edition(v, e.Content.Year); v.Err == nil {
			for _, w := range emissionyear.DroppedForms(current, e) {
				lines = append(lines, v.T(w.ZH, w.EN))
			}
		}
	}
	if len(lines) == 0 {
		return nil
	}
	return []page.Block{&page.Message{Tone: page.Waiting, Title: v.T("此版本的缺项", "What this edition lacks"), Lines: lines}}
}

// editionNotes says whether the hashes being signed are those of the bundled edition.
func editionNotes(v *core.Visit, o *tx.SetEdition) []string {
	if content, err := editionfile.Build(editionfile.Bundled(), o.Year); err == nil {
		if bundled, _, err := editionfile.Publish(content, o.Document); err == nil && bundled.Equal(o) {
			return []string{v.T("内容与本程序自带的版本一致。", "The content equals the edition that comes with this program.")}
		}
	}
	return []string{v.T("内容与本程序自带的版本不同，请向编制人员核实修订之处。",
		"The content differs from the edition that comes with this program. Ask its author what was changed.")}
}

func definitionFields(v *core.Visit, label string, terms []tx.PublishMethodology) []page.Field {
	choice := page.Field{Name: "methodology", Label: label, Control: page.Select, Options: v.Choose()}
	for _, m := range terms {
		id := m.Code + " " + m.Version
		choice.Options = append(choice.Options, domain.Choice(v, id, domain.CCERMethodologyName(v, &m), id))
	}
	return []page.Field{choice,
		{Name: sourceField, Control: page.File, Optional: true, Label: v.T("方法学定义文件", "File with the definition"),
			Hint: v.T("用于新的或修订的方法学。不选则使用本程序自带的定义。",
				"For a new or revised methodology. Without it, the program's definition is used.")}}
}

func publishedDefinitions(v *core.Visit) (all []tx.PublishMethodology) {
	for _, m := range domain.CCERMethodologies(v, 0) {
		all = append(all, m.Terms)
	}
	return all
}

// chosenDefinition returns the definition of the chosen methodology, or a file's only one.
func chosenDefinition(v *core.Visit) tx.PublishMethodology {
	code, version, _ := strings.Cut(v.In.Values.Get("methodology"), " ")
	file := methodfile.Bundled()
	if len(v.In.Files[sourceField]) > 0 {
		var err error
		file, err = methodfile.Parse([]byte(sourceText(v)))
		if refuseSource(v, err) {
			return tx.PublishMethodology{}
		}
	}
	if code == "" && len(file.Methodologies) == 1 {
		code, version = file.Methodologies[0].Code, file.Methodologies[0].Version
	}
	terms := core.Find(file.Methodologies,
		func(m tx.PublishMethodology) bool { return m.Code == code && m.Version == version })
	if terms.Code == "" {
		v.In.Fail("methodology",
			"没有找到所选版本的定义。请从列表中另选；或不作选择，上传只含一项方法学的文件。",
			"This version has no definition. Choose another, or choose none and give a file that defines exactly one.")
	}
	return terms
}

func showMethodology(f *core.Form) {
	f.Page.Lead = f.T("自带的定义根据公开文本转录，签名前请将公式与正式文本核对。",
		"The program's definitions are transcribed from public copies. "+
			"Compare the formulas with the official text before you sign.")
	until := form.Field[tx.Day](f.Language, "Until", core.FieldLabel[tx.PublishMethodology](f.Visit, "Until"))
	until.Optional = true
	f.Inputs.Fields = append(definitionFields(f.Visit, f.T("方法学", "Methodology"), methodfile.Bundled().Methodologies),
		page.Field{Name: "TextSha256", Control: page.File,
			Label: core.FieldLabel[tx.PublishMethodology](f.Visit, "TextSha256"), Hint: form.HashHint.In(f.Language)},
		page.Field{Name: "replace", Control: page.Checkbox,
			Label: f.T("生效时终止该方法学的上一版本", "End the previous version when this one begins")},
		until)
}

func readMethodology(f *core.Form) []any {
	o := chosenDefinition(f.Visit)
	o.TextSha256, o.Until = f.In.File("TextSha256").Sha256, form.Optional[tx.Day](f.In, "Until")
	if f.Head.ProtocolVersion < 3 {
		o.Limits = nil
	}
	var latest tx.Day
	for _, m := range publishedDefinitions(f.Visit) {
		if m.Code == o.Code && m.From >= latest && form.Optional[bool](f.In, "replace") {
			o.Replaces, latest = m.Version, m.From
		}
	}
	signing.Propose(f.Visit, &o) // unlike ProposeForm, this adds no list of the chosen files
	return nil
}

func showLimits(f *core.Form) {
	f.Page.Lead = f.T("以定义中的取值范围和校验取代现行的，已有项目同样适用。",
		"The definition's ranges and checks replace the present ones, also for existing projects.")
	fields := definitionFields(f.Visit, f.T("已发布的方法学", "Published methodology"), publishedDefinitions(f.Visit))
	f.Inputs.Fields = append(fields, documentInput[tx.SetMethodologyLimits](f))
}

func readLimits(f *core.Form) []any {
	terms := chosenDefinition(f.Visit)
	if terms.Limits == nil && !f.In.Failed() {
		f.In.Fail(sourceField, "定义中没有取值范围，请交由编制人员补充。",
			"The definition has no limits. Ask its author to add them.")
	}
	return []any{&tx.SetMethodologyLimits{Code: terms.Code, Version: terms.Version, Limits: terms.Limits,
		Document: form.Get[string](f.In, "Document")}}
}
