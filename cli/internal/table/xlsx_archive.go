package table

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/xml"
	"io"
	"net/url"
	"path"
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/internal/bilingual"
)

// archive is the ZIP file of a workbook (ECMA-376 part 2).
type archive struct {
	parts map[string]*zip.File
	// unpacked counts the bytes that were read, so a sheet that is not chosen costs only its top rows.
	unpacked int
}

var (
	errUnpacked = bilingual.Errorf("工作簿解压后超过表格的上限（%d MiB），带格式的空行也计算在内；"+
		"请选中数据下方的第一整行，按Ctrl+Shift+↓，右键删除这些行后保存，或另存为CSV",
		"the workbook unpacks to more than %d MiB, the limit for a table, and empty rows count if they are formatted: "+
			"select the whole row below the data, press Ctrl+Shift+Down, right-click, choose Delete and save; or save it as CSV",
		maxUnpackedBytes>>20)
	errNotWorkbook = bilingual.Errorf("这不是.xlsx工作簿，请在表格软件中打开并另存为.xlsx",
		"this is not an .xlsx workbook: open it in a spreadsheet and save it as .xlsx")
)

func errDamaged(cause error) error {
	return bilingual.Errorf("工作簿已损坏（%w），请重新保存", "the workbook is damaged (%w): save it again", cause)
}

func errTwice(what string) error {
	return errDamaged(bilingual.Errorf("%s出现了两次", "it has %s twice", parse.Quote(what)))
}

func openArchive(file []byte) (*archive, error) {
	r, err := zip.NewReader(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		return nil, bilingual.Errorf("工作簿不完整或已损坏，请重新保存或复制",
			"the workbook is incomplete or damaged: save or copy it again")
	}
	a := &archive{parts: map[string]*zip.File{}}
	for _, f := range r.File {
		name := partName("", f.Name)
		if other := a.parts[name]; other != nil && other.CRC32 != f.CRC32 {
			return nil, errTwice(f.Name)
		}
		a.parts[name] = f
	}
	return a, nil
}

// partName resolves a name that may be relative to a directory, without regard to case, escapes or the kind of slashes.
func partName(dir, name string) string {
	if plain, err := url.PathUnescape(name); err == nil {
		name = plain
	}
	if name = strings.ReplaceAll(name, `\`, "/"); path.IsAbs(name) {
		dir = ""
	}
	return strings.ToLower(path.Join("/", dir, name)[1:])
}

// targets are the parts that a part refers to.
type targets struct{ byID, byType map[string]string }

// relationships returns the targets of a part, or of the archive if its name is empty.
func (a *archive) relationships(part string) (targets, error) {
	dir, base := path.Split(part)
	t, name := targets{map[string]string{}, map[string]string{}}, dir+"_rels/"+base+".rels"
	if a.parts[name] == nil {
		return t, nil
	}
	return t, a.scan(name, func(_ *parser, e *xml.StartElement) error {
		if attribute(e, "TargetMode") != "External" && len(t.byID)+len(t.byType) < 16*maxSheets {
			target := partName(dir, attribute(e, "Target"))
			t.byID[attribute(e, "Id")], t.byType[path.Base(attribute(e, "Type"))] = target, target
		}
		return nil
	})
}

func (a *archive) mainPart() (string, error) {
	root, err := a.relationships("")
	main := cmp.Or(root.byType["officeDocument"], "xl/workbook.xml")
	if err == nil && (a.parts[main] == nil || path.Ext(main) == ".bin") {
		err = errNotWorkbook
	}
	return main, err
}

// scan is stream for a part that is read to its end.
func (a *archive) scan(name string, visit func(*parser, *xml.StartElement) error) error {
	if f := a.parts[name]; f != nil && f.UncompressedSize64 > maxUnpackedBytes {
		return errUnpacked
	}
	return a.stream(name, visit)
}

// stream calls visit for each element of a part, until it fails.
func (a *archive) stream(name string, visit func(*parser, *xml.StartElement) error) error {
	f := a.parts[name]
	if f == nil {
		return bilingual.Errorf("工作簿缺少部件%s，请重新保存",
			"the workbook lacks its part %s: save it again", parse.Quote(name))
	}
	r, err := f.Open()
	if err != nil {
		return errDamaged(err)
	}
	defer func() { _ = r.Close() }()
	p := &parser{decoder: xml.NewDecoder(&partReader{archive: a, reader: r})}
	return p.children(func(e *xml.StartElement) error { return visit(p, e) })
}

// partReader enforces the limit of unpacked bytes, and refuses a very long text or tag, which the decoder would hold
// in memory.
type partReader struct {
	archive *archive
	reader  io.Reader
	run     int
}

const maxTokenBytes = 1 << 20

var errLongText = bilingual.Errorf("某个单元格远超%d字节的上限",
	"a cell is far longer than the limit of %d bytes", MaxCellBytes)

func (r *partReader) Read(p []byte) (int, error) {
	n, err := r.reader.Read(p)
	if r.run += n; bytes.IndexByte(p[:n], '<') >= 0 {
		r.run = 0
	}
	switch r.archive.unpacked += n; {
	case r.archive.unpacked > maxUnpackedBytes:
		return 0, errUnpacked
	case r.run > maxTokenBytes:
		return 0, errLongText
	}
	return n, err
}
