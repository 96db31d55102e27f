package certificate

import (
	"bytes"
	"embed"
	"html/template"
	"regexp"
	"slices"
	"strconv"
	"sync"

	"carbonledger/cli/sentence"
)

// A certificate is verified by writing its page again and comparing the bytes. A released form is therefore frozen:
// its template, its style, and every sentence and label that it prints. TestReleasedFormIsFrozen holds form 1 to what
// its release wrote. To change the page, add a form and keep the old ones.
const (
	formV1 = 1
	// formV2 can show extracts, and has a title for allocations.
	formV2 = 2
	// formV3 has the words that protocol version 4 needs for freezes, lifted restrictions, the CCER exchange's totals
	// and reversals.
	formV3     = 3
	newestForm = formV3
)

// formFor is form 2, which more verifiers read, unless its words could be untrue.
func formFor(main *Registered) int {
	for _, d := range main.done {
		op := d.Operation
		reworded := !slices.Equal(sentence.Words.Describe(op, ""), sentence.Words.Certified(op, ""))
		if reworded && op.GetRefound() == nil {
			return formV3
		}
	}
	return formV2
}

// ForVersion returns the certificate in the oldest form that says the same, if verifiers of a network with this
// protocol version may lack the newest. Release e3f1a5c reads only form 1, and is replaced before version 2. Release
// 0e068f1e lacks form 3, and is replaced before version 4.
func (c *Certificate) ForVersion(version uint32) *Certificate {
	if version == 1 && c.Main.Proven.Extract == nil && certificateTitle(c.Main, formV1) == c.Title {
		return newCertificate(c.Main, formV1)
	}
	if version < 4 && c.form == formV3 {
		return newCertificate(c.Main, formV2)
	}
	return c
}

// formPrefix and the number name the form in a page's generator tag.
const formPrefix = "carbonledger certificate/v"

//go:embed *.html
var formFiles embed.FS

var forms = sync.OnceValue(func() map[int]*template.Template {
	return map[int]*template.Template{
		formV1: parseForm("form_v1.html", "style_v1.html"),
		formV2: parseForm("form_v2.html", "style_v1.html"),
		formV3: parseForm("form_v2.html", "style_v1.html"),
	}
})

func parseForm(files ...string) *template.Template {
	t := template.Must(template.ParseFS(formFiles, files...))
	template.Must(t.New("proof").Parse(proofMark + `{{.}}` + proofEnd))
	return t
}

var generatorTag = regexp.MustCompile(`<meta name="generator" content="` + formPrefix + `([1-9][0-9]{0,3})">`)

// formOf returns the form that a page names. A page that names none is compared with the newest, and so fails.
func formOf(page []byte) int {
	head, _, _ := bytes.Cut(page, []byte("</head>"))
	m := generatorTag.FindSubmatch(head)
	if m == nil {
		return newestForm
	}
	form, _ := strconv.Atoi(string(m[1])) // it has one to four digits
	return form
}
