package xlsx

import (
	"fmt"
	"time"
)

const (
	schemas       = "http://schemas.openxmlformats.org/"
	mainNamespace = schemas + "spreadsheetml/2006/main"
	relationTypes = schemas + "officeDocument/2006/relationships"
	relationships = `<Relationships xmlns="` + schemas + `package/2006/relationships">%s</Relationships>`
	relationship  = `<Relationship Id="rId%d" Type="%s" Target="%s"/>`
	override      = `<Override PartName="/%s" ContentType="application/vnd.openxmlformats-%s+xml"/>`
	spreadsheet   = "officedocument.spreadsheetml."
)

const sheetStart = `<worksheet xmlns="` + mainNamespace + `"><sheetViews><sheetView workbookViewId="0">` +
	`<pane ySplit="1" topLeftCell="A2" activePane="bottomLeft" state="frozen"/></sheetView></sheetViews><cols>`

// styles has an xf for each Style, in order. Format 49 keeps a cell a text when somebody edits it.
const styles = `<styleSheet xmlns="` + mainNamespace + `">
<numFmts count="2">
<numFmt numFmtId="164" formatCode="yyyy-mm-dd"/><numFmt numFmtId="165" formatCode="yyyy-mm-dd hh:mm:ss"/>
</numFmts>
<fonts count="2">
<font><sz val="11"/><name val="Calibri"/></font><font><b/><sz val="11"/><name val="Calibri"/></font>
</fonts>
<fills count="3">
<fill><patternFill patternType="none"/></fill><fill><patternFill patternType="gray125"/></fill>
<fill><patternFill patternType="solid"><fgColor rgb="FFE3ECE6"/></patternFill></fill>
</fills>
<borders count="1"><border><left/><right/><top/><bottom/><diagonal/></border></borders>
<cellStyleXfs count="1"><xf numFmtId="0" fontId="0" fillId="0" borderId="0"/></cellStyleXfs>
<cellXfs count="9">
<xf numFmtId="0" fontId="0" fillId="0" borderId="0" xfId="0"/>
<xf numFmtId="49" fontId="0" fillId="0" borderId="0" xfId="0" applyNumberFormat="1" applyAlignment="1">
<alignment horizontal="left" indent="1"/></xf>
<xf numFmtId="0" fontId="0" fillId="0" borderId="0" xfId="0"/>
<xf numFmtId="1" fontId="0" fillId="0" borderId="0" xfId="0" applyNumberFormat="1"/>
<xf numFmtId="3" fontId="0" fillId="0" borderId="0" xfId="0" applyNumberFormat="1"/>
<xf numFmtId="4" fontId="0" fillId="0" borderId="0" xfId="0" applyNumberFormat="1"/>
<xf numFmtId="164" fontId="0" fillId="0" borderId="0" xfId="0" applyNumberFormat="1"/>
<xf numFmtId="165" fontId="0" fillId="0" borderId="0" xfId="0" applyNumberFormat="1"/>
<xf numFmtId="0" fontId="1" fillId="2" borderId="0" xfId="0" applyFont="1" applyFill="1" applyAlignment="1">
<alignment horizontal="left" indent="1" vertical="center" wrapText="1"/></xf>
</cellXfs>
<cellStyles count="1"><cellStyle name="Normal" xfId="0" builtinId="0"/></cellStyles>
</styleSheet>`

const contentTypes = `<Types xmlns="` + schemas + `package/2006/content-types">` +
	`<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>` +
	`<Default Extension="xml" ContentType="application/xml"/>%s</Types>`

const workbook = `<workbook xmlns="` + mainNamespace + `" xmlns:r="` + relationTypes + `">` +
	`<bookViews><workbookView/></bookViews><sheets>%s</sheets><definedNames>%s</definedNames></workbook>`

const filter = `<definedName name="_xlnm._FilterDatabase" localSheetId="%d" hidden="1">'%s'!$A$1:$%s$%d</definedName>`

const properties = `<cp:coreProperties xmlns:cp="` + schemas + `package/2006/metadata/core-properties"
 xmlns:dc="http://purl.org/dc/elements/1.1/" xmlns:dcterms="http://purl.org/dc/terms/"
 xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"><dc:creator>carbonledger</dc:creator>
<dcterms:created xsi:type="dcterms:W3CDTF">%s</dcterms:created>
<dcterms:modified xsi:type="dcterms:W3CDTF">%[1]s</dcterms:modified></cp:coreProperties>`

type part struct{ name, xml string }

// packageParts returns all parts but the sheets. A sheet's name has no quotation mark or apostrophe.
func packageParts(sheets []*sheet, created time.Time) []part {
	types := fmt.Sprintf(override, "xl/workbook.xml", spreadsheet+"sheet.main") +
		fmt.Sprintf(override, "xl/styles.xml", spreadsheet+"styles") +
		fmt.Sprintf(override, "docProps/core.xml", "package.core-properties")
	top := fmt.Sprintf(relationship, 1, relationTypes+"/officeDocument", "xl/workbook.xml") +
		fmt.Sprintf(relationship, 2, schemas+"package/2006/relationships/metadata/core-properties", "docProps/core.xml")
	links := fmt.Sprintf(relationship, len(sheets)+1, relationTypes+"/styles", "styles.xml")
	var names, filters string
	for i, s := range sheets {
		path, name := fmt.Sprintf("worksheets/sheet%d.xml", s.number), appendEscaped(nil, s.name)
		types += fmt.Sprintf(override, "xl/"+path, spreadsheet+"worksheet")
		links += fmt.Sprintf(relationship, s.number, relationTypes+"/worksheet", path)
		names += fmt.Sprintf(`<sheet name="%s" sheetId="%d" r:id="rId%[2]d"/>`, name, s.number)
		filters += fmt.Sprintf(filter, i, name, s.lastColumn(), s.rows)
	}
	return []part{
		{"[Content_Types].xml", fmt.Sprintf(contentTypes, types)},
		{"_rels/.rels", fmt.Sprintf(relationships, top)},
		{"docProps/core.xml", fmt.Sprintf(properties, created.UTC().Format(time.RFC3339))},
		{"xl/_rels/workbook.xml.rels", fmt.Sprintf(relationships, links)},
		{"xl/styles.xml", styles},
		{"xl/workbook.xml", fmt.Sprintf(workbook, names, filters)},
	}
}
