package table

import (
	"encoding/xml"
	"errors"
	"sync"

	"carbonledger/internal/bilingual"
)

// workbook reads the cells of an .xlsx file (ECMA-376) as a stream. excelize's streaming reader does not tell dates
// from numbers or uncalculated formulas from empty cells, and its other reader allocates every cell up to the last
// one used, so that a small file can exhaust memory.
type workbook struct {
	*archive
	shared   *sharedStrings
	styles   styles
	date1904 bool
	// calculated is set if a spreadsheet computed the formulas. A program that only writes them stores 0 as their result.
	// stale is set if the stored results may be out of date.
	calculated, stale bool
	// imitatesExcel is set if it names Excel as its writer, but lacks the calculation chain that Excel saves.
	imitatesExcel bool
}

// maxSheets bounds the sheets of a workbook.
const maxSheets = 1024

func openWorkbook(file []byte) (tabs []*tab, err error) {
	w := &workbook{shared: &sharedStrings{}}
	if w.archive, err = openArchive(file); err != nil {
		return nil, err
	}
	main, err := w.mainPart()
	if err != nil {
		return nil, err
	}
	parts, err := w.relationships(main)
	if err != nil {
		return nil, err
	}
	err = w.scan(main, func(p *parser, e *xml.StartElement) error {
		switch {
		case p.at("workbook", "workbookPr"):
			w.date1904 = isTrue(attribute(e, "date1904"))
		case p.at("workbook", "fileVersion"):
			const wps = "3" // WPS names Excel too, and needs no chain
			w.imitatesExcel = attribute(e, "appName") == "xl" && attribute(e, "lastEdited") != wps && parts.byType["calcChain"] == ""
		case p.at("workbook", "calcPr"):
			w.calculated, w.stale = true, needsRecalculation(e)
		case p.at("sheets", "sheet"):
			if len(tabs) == maxSheets {
				return bilingual.Errorf("工作表超过%d个，请删除不用的工作表", "more than %d sheets: remove unused ones", maxSheets)
			}
			tabs = append(tabs, w.tab(e, parts.byID[relationshipID(e)]))
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if len(tabs) == 0 {
		return nil, errNotWorkbook
	}
	return tabs, errors.Join(w.readStrings(parts.byType["sharedStrings"]), w.readStyles(parts.byType["styles"]))
}

// needsRecalculation reads the calculation properties of a workbook or a sheet. A program that fills a template keeps
// the old results, and sets fullCalcOnLoad or resets calcId so that a spreadsheet replaces them.
func needsRecalculation(e *xml.StartElement) bool {
	return isTrue(attribute(e, "fullCalcOnLoad")) || isTrue(attribute(e, "forceFullCalc")) ||
		attribute(e, "calcId") == "0" || isFalse(attribute(e, "calcCompleted")) ||
		attribute(e, "calcMode") == "manual" && isFalse(attribute(e, "calcOnSave"))
}

func (w *workbook) tab(e *xml.StartElement, part string) *tab {
	read := func(s *sheet) error { return w.readSheet(s, part) }
	top, state := sync.OnceValues(func() ([]line, error) { return preview(read) }), attribute(e, "state")
	return &tab{
		name: unescapeXML(attribute(e, "name")), hidden: state != "" && state != "visible",
		top:  func(*matcher) ([]line, error) { return top() },
		read: func(_ *matcher, s *sheet) error { return read(s) },
	}
}
