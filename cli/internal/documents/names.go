package documents

import (
	"bytes"
	"net/http"
	"path"
	"regexp"
	"strings"
	"unicode"

	"carbonledger/internal/fileref"
)

var windowsDevice = regexp.MustCompile(`(?i)^(con|prn|aux|nul|com[0-9¹²³]|lpt[0-9¹²³]|conin\$|conout\$) *(\.|$)`)

// maxNameBytes leaves room for a hash within the 255 bytes that file systems allow.
const maxNameBytes = 180

// SafeName turns a user's text into one visible element of a path that is valid on every system.
func SafeName(text string) string {
	name := strings.Trim(strings.Map(func(r rune) rune {
		if !unicode.IsGraphic(r) || strings.ContainsRune(`/\:*?"<>|`, r) {
			return '_'
		}
		return r
	}, text), ". ")
	if len(name) > maxNameBytes { // the end has the extension
		name = strings.ToValidUTF8(name[:maxNameBytes-20]+"~"+name[len(name)-19:], "")
	}
	if name == "" || name[0] == '-' || windowsDevice.MatchString(name) {
		return "_" + name
	}
	return name
}

// RecordPath is the relative directory in which a record's files are saved.
func RecordPath(record string) (dir string) {
	for segment := range strings.SplitSeq(record, "/") {
		dir = path.Join(dir, SafeName(segment))
	}
	return dir
}

// PrefixDigits of its hash complete a file's name if that is absent or not unique.
const PrefixDigits = 8

// HeadBytes is how much of a file FileName needs to recognise its type.
const HeadBytes = 16 << 10

// FileName is the name under which a file is saved. If the record has only a hash, the start of the content decides
// the extension, which is never that of a web page or a program.
func FileName(ref *fileref.Ref, head []byte) string {
	if ref.Name != "" {
		return SafeName(ref.Name)
	}
	return SafeName(strings.ReplaceAll(path.Clean(ref.Record), "/", "-")) + "-" + ref.SHA256[:PrefixDigits] + extension(head)
}

func extension(head []byte) string {
	switch kind := http.DetectContentType(head); {
	case kind == "application/pdf", kind == "image/png", kind == "image/jpeg":
		return "." + path.Base(kind)
	case strings.HasPrefix(kind, "text/"):
		return ".txt"
	case bytes.HasPrefix(head, []byte("\xd0\xcf\x11\xe0")): // Office 97 and WPS; records with only a hash are texts
		return ".doc"
	case kind != "application/zip":
		return ".bin"
	case bytes.Contains(head, []byte("word/")):
		return ".docx"
	case bytes.Contains(head, []byte("xl/w")), bytes.Contains(head, []byte("xl/_rels")):
		return ".xlsx"
	case bytes.Contains(head, []byte("OFD.xml")):
		return ".ofd"
	}
	return ".zip"
}
