package signing

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/internal/fileref"
	"carbonledger/tx"
)

// evidence is what a draft rests on in one folder.
type evidence struct {
	// named are the draft's own files.
	named []fileref.Ref
	// stages are the parts of the folder whose booked files count too. An empty one stands for the whole folder.
	stages []string
}

func evidenceOf(v *core.Visit, d *draft.Draft) map[fileref.Folder]evidence {
	all := map[fileref.Folder]evidence{}
	for _, op := range Effective(d) {
		for _, f := range fileref.Named(d.Sender(), &op, nil) {
			all[f.Folder] = evidence{append(all[f.Folder].named, f), all[f.Folder].stages}
		}
		a := v.Catalog.Of(&op)
		if !a.RestsOnFiles && (a.RestsOnRecord == "" || !HasInbox(v)) {
			continue
		}
		m := form.Message(&op)
		company := cmp.Or(signed.Get[string](m, "Entity"), signed.Get[string](m, "Origin"), d.Sender())
		folder, stage := fileref.FirmYear(company, signed.Get[tx.Year](m, "Year")), a.RestsOnRecord
		if project := signed.Get[tx.ProjectNumber](m, "Project"); project != 0 {
			folder, stage = fileref.Project(project), fileref.Stage(signed.Get[uint32](m, "Report"))
		}
		if folder.Check() == nil {
			all[folder] = evidence{all[folder].named, core.AppendNew(all[folder].stages, stage)}
		}
	}
	return all
}

func isMonthly(f fileref.Ref) bool {
	return !f.Folder.Public() && strings.HasPrefix(f.Record, "evidence/")
}

func (e evidence) needsListing() bool {
	return e.stages != nil || slices.ContainsFunc(e.named, isMonthly)
}

// check returns the folder's current files once the draft is booked, and the presence of those that it rests on.
func (e evidence) check(v *core.Visit, d *draft.Draft, folder fileref.Folder) ([]fileref.Ref, map[string]presence) {
	c, files := checksOf(v), slices.Clone(e.named)
	found, replaced := map[string]presence{}, map[string]bool{}
	for _, f := range e.named {
		found[f.SHA256], replaced[f.Record] = draftPresence(v, d, &f), f.Replaceable()
	}
	listing, read := c.folders[folder]
	if !read && e.needsListing() {
		found[""] = unchecked
	}
	for _, f := range listing {
		if f.Superseded || replaced[f.Record] {
			continue
		}
		files = append(files, f.Ref)
		stage, _, _ := strings.Cut(f.Record, "/")
		if slices.Contains(e.stages, "") || slices.Contains(e.stages, stage) {
			found[f.SHA256] = max(found[f.SHA256], c.inFolder(v, folder, f.SHA256))
		}
	}
	slices.SortStableFunc(files, func(a, b fileref.Ref) int { return cmp.Compare(a.Record, b.Record) })
	return files, found
}

// evidenceWarnings tells signers which files are absent, could not be checked, or serve for several months.
func evidenceWarnings(v *core.Visit, d *draft.Draft) []page.Block {
	if !d.Signable() || d.Refusal != nil {
		return nil
	}
	all := evidenceOf(v, d)
	folders := slices.Sorted(maps.Keys(all))
	checksOf(v).list(v, slices.DeleteFunc(slices.Clone(folders), func(f fileref.Folder) bool { return !all[f].needsListing() })...)
	var lacking, unknown, reused []page.Link
	for _, folder := range folders {
		files, found := all[folder].check(v, d, folder)
		name, href := FolderName(v, folder), ""
		if len(checksOf(v).folders[folder]) > 0 {
			href = v.Link("files/" + string(folder))
		}
		if names := absentNames(v, files, found); len(names) > 0 {
			lacking = append(lacking, page.Link{Href: href, Text: v.T("%[1]v：%[3]v个文件中缺%[2]v个（%[4]v）",
				"%v: %v of %v (%v)", name, len(names), len(found), FirstFew(v, names))})
		}
		// Without a service, nobody expects a draft's own files to be uploaded.
		if slices.Contains(slices.Collect(maps.Values(found)), unchecked) && (HasInbox(v) || all[folder].stages != nil) {
			unknown = append(unknown, page.Link{Text: name})
		}
		if lines := reusedFiles(v, files, found); len(lines) > 0 {
			reused = append(reused, page.Link{Text: name + " · " + FirstFew(v, lines), Href: href})
		}
	}
	cause := v.T("文件服务未及时答复，或您无权查阅。", "The document service did not answer in time, or you have no access.")
	if !HasInbox(v) {
		cause = v.T("本工作台未连接文件服务。", "This desk has no document service.")
	}
	if len(folders) > 1 {
		cause += v.T("%[2]v项中有%[1]v项未核对：", " Not checked: %v of %v.", len(unknown), len(folders))
	}
	return slices.Concat(
		warnOf(v, page.Bad, lacking, text("此业务所依据的文件尚未上传", "This rests on files that are not uploaded"),
			v.T("无人能打开这些文件。请先让提交单位补传。",
				"Nobody can open them. Have their senders upload them first.")),
		warnOf(v, page.Waiting, unknown, text("未能核对所依据的文件", "The files that this rests on could not be checked"), cause),
		warnOf(v, page.Waiting, reused, text("多个月份的佐证是同一个文件", "The same file is the evidence of several months"),
			v.T("请核实该文件确实涵盖这些月份。", "Check that it covers each of them.")))
}

func absentNames(v *core.Visit, files []fileref.Ref, found map[string]presence) (names []string) {
	seen := map[string]bool{}
	for _, f := range files {
		if found[f.SHA256] == absent && !seen[f.SHA256] {
			seen[f.SHA256], names = true, append(names, cmp.Or(f.Name, RecordName(v, &f)))
		}
	}
	return names
}

// reusedFiles describes the relevant files that more than one month names. Facilities may share a month's file.
func reusedFiles(v *core.Visit, files []fileref.Ref, relevant map[string]presence) (lines []string) {
	months := map[string][]string{}
	for _, f := range files {
		if _, counts := relevant[f.SHA256]; counts && isMonthly(f) {
			months[f.SHA256] = core.AppendNew(months[f.SHA256], strings.TrimPrefix(path.Base(f.Record), "0"))
		}
	}
	for _, f := range files {
		if used := months[f.SHA256]; len(used) > 1 {
			lines = append(lines, v.T("%v：%v月", "%v: months %v", f.Name, strings.Join(used, v.T("、", ", "))))
			delete(months, f.SHA256)
		}
	}
	return lines
}

// FirstFew joins the first names of a list.
func FirstFew(v *core.Visit, names []string) string {
	const most = 3
	if len(names) > most {
		names = append(names[:most:most], "…")
	}
	return strings.Join(names, v.T("；", "; "))
}

// warnOf returns a warning about some folders, if there are any. The rest of a long list is folded.
func warnOf(v *core.Visit, tone page.Tone, folders []page.Link, title page.Text, advice string) []page.Block {
	if len(folders) == 0 {
		return nil
	}
	shown := min(len(folders), 5)
	return []page.Block{&page.Message{Tone: tone, Title: v.Show(title), Lines: []string{advice},
		Links: folders[:shown], More: folders[shown:]}}
}
