package certificate

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"html"
	"html/template"
	"strings"

	"carbonledger/cli/output"
	"carbonledger/cli/sentence"
	"carbonledger/internal/refusal"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// MaxBytes bounds a page with all its receipts.
const MaxBytes = 4 << 20

// Markers of what stands in a page word for word. No other text can hold one:
// the template escapes all of it.
const (
	proofMark = `<pre id="tlog-proof">`
	proofEnd  = `</pre>`
)

// bilingual is a text in both languages of a certificate.
type bilingual struct{ Chinese, English string }

// Certificate is what a page says.
type Certificate struct {
	Main *Registered
	form int

	Title      bilingual
	Notes      []bilingual
	Operations []certificateOperation
}

// certificateOperation is one operation that the record says.
type certificateOperation struct {
	Number   string
	Name     bilingual
	Chinese  []string
	Sentence []string
	Fields   []certificateField
}

type certificateField struct {
	Label bilingual
	Value string
}

// newCertificate says of each operation what its record says.
func newCertificate(main *Registered, form int) *Certificate {
	c := &Certificate{Main: main, form: form, Title: certificateTitle(main, form), Notes: certificateNotes(main, form)}
	for _, d := range main.done {
		c.Operations = append(c.Operations, shownOperation(d.Number, d.Operation, main.Outcome().Party, form))
	}
	return c
}

func shownOperation(number string, op *tx.Operation, party string, form int) certificateOperation {
	say := sentence.Wording.Certified
	if form >= formV3 {
		say = sentence.Wording.Describe
	}
	name := operationNames[op.Name()]
	if form >= formV3 && op.GetReverseSurrender() != nil {
		name = bilingual{"撤销已批准的申请", "reversal of an approved application"}
	}
	return certificateOperation{
		Number: number, Name: name, Fields: operationFields(op),
		Chinese: say(sentence.Chinese, op, party), Sentence: say(sentence.Words, op, party),
	}
}

type certificateRejection struct {
	Operation         uint32
	Name              string
	Text              bilingual
	Subject, Numbers  string
	Have, Want, First string
}

type certificateCosignature struct{ Name, Time string }

type certificateView struct {
	*Certificate
	Form                              string
	Index, Height, Size               uint64
	ID, Time, Party, Reference, Chain string
	Origin, Root, Leaf                string
	Script                            bool
	Rejection                         *certificateRejection
	Cosignatures                      []certificateCosignature
	QR                                qrPicture
	Proof                             string
	Download                          template.URL
	RecordBeside                      bool
	ExtractFor                        string
	ExtractSigners                    []string
}

// Page writes the certificate, and takes its receipts out again to compare.
func (c *Certificate) Page() ([]byte, error) {
	out, checkpoint := c.Main.Outcome(), c.Main.Proven.Checkpoint
	leaf, form := c.Main.leaf, cmp.Or(c.form, newestForm)
	v := certificateView{
		Certificate: c, Form: fmt.Sprint(formPrefix, form), Index: c.Main.Index, Height: out.Height, Size: checkpoint.Size,
		ID: fmt.Sprintf("%x", out.Id), Time: out.Time.String(), Party: out.Party, Reference: out.Reference, Chain: c.Main.chain,
		Origin: checkpoint.Origin, Root: base64.StdEncoding.EncodeToString(checkpoint.Root[:]), Leaf: base64.StdEncoding.EncodeToString(leaf[:]),
		Script: out.ScriptClock, Rejection: rejectionShown(out), Proof: string(c.Main.file), Download: downloadOf(c.Main.file),
	}
	if e := c.Main.Proven.Extract; e != nil {
		v.ExtractFor, v.ExtractSigners = e.Party, c.Main.Proven.ExtractSigners
	}
	for _, s := range c.Main.Proven.Cosignatures {
		v.Cosignatures = append(v.Cosignatures, certificateCosignature{s.Name, output.UnixTime(s.Unix)})
	}
	r, err := proof.ParseReceipt(c.Main.file)
	if err != nil {
		return nil, err
	}
	v.RecordBeside = len(r.Record) == 0
	if v.QR, err = newQRPicture(certificateMark(v.Origin, v.Index, v.Leaf, v.ID)); err != nil {
		return nil, err
	}
	var b bytes.Buffer
	if err := forms()[form].Execute(&b, v); err != nil {
		return nil, fmt.Errorf("write the certificate: %w", err)
	}
	if b.Len() > MaxBytes {
		return nil, fmt.Errorf("the certificate has %d bytes: the limit is %d", b.Len(), MaxBytes)
	}
	again, err := certificateReceipt(b.Bytes())
	if err != nil {
		return nil, err
	}
	if !bytes.Equal(again, c.Main.file) {
		return nil, errors.New("the certificate does not give its receipt back")
	}
	return b.Bytes(), nil
}

// certificateMark is the text of the QR code: what tells the record from every
// other, to compare paper with a file.
func certificateMark(origin string, index uint64, leaf, id string) string {
	return fmt.Sprintf("%s\n%d\n%s\n%s\n", origin, index, leaf, id)
}

func downloadOf(file []byte) template.URL {
	return template.URL("data:text/plain;charset=utf-8;base64," + base64.StdEncoding.EncodeToString(file))
}

func rejectionShown(out *tx.Receipt) *certificateRejection {
	no := out.Rejection()
	if no == nil {
		return nil
	}
	r := &certificateRejection{
		Operation: no.Operation + 1, Name: no.Reason.String(), Text: bilingual{no.Reason.TextChinese(), no.Reason.Text()},
		Subject: no.Subject,
	}
	if no.Have != 0 || no.Want != 0 {
		// Issued certificates are compared with this text, so it keeps the first release's choice of unit and template.
		unit, said := no.Reason.Numbers()
		money := no.Subject == "fen" || no.Subject == "price" || strings.Contains(no.Subject, "money of ")
		if unit == tx.InTonnes && money {
			unit = tx.InFen
		}
		r.Numbers = refusal.Fill(said, unit, no).String()
		r.Have, r.Want = refusal.Show(unit, no.Have).String(), refusal.Show(unit, no.Want).String()
	}
	if len(out.FirstId) > 0 {
		r.First = fmt.Sprintf("%x", out.FirstId)
	}
	return r
}

// certificateReceipt takes the receipt out of a certificate, byte for byte. It
// says nothing about the text around it: Check does.
func certificateReceipt(page []byte) ([]byte, error) {
	if n := bytes.Count(page, []byte(proofMark)); n != 1 {
		return nil, fmt.Errorf("the page is not a valid certificate: it has the marker %s %d times, not once", proofMark, n)
	}
	_, rest, _ := bytes.Cut(page, []byte(proofMark))
	inner, _, ok := bytes.Cut(rest, []byte(proofEnd))
	if !ok {
		return nil, fmt.Errorf("the page is not a valid certificate: %s is not closed", proofMark)
	}
	text := html.UnescapeString(string(inner))
	var again bytes.Buffer
	if err := forms()[newestForm].ExecuteTemplate(&again, "proof", text); err != nil {
		return nil, err
	}
	if again.String() != proofMark+string(inner)+proofEnd {
		return nil, fmt.Errorf("the page is not a valid certificate: the text after %s is not escaped as required", proofMark)
	}
	return []byte(text), nil
}

// errCertificateText says that a certificate's receipts hold, but not its text.
var errCertificateText = errors.New("the page is not what this program writes for its receipt with this policy: " +
	"its text was altered, or another program or policy made it; trust only the receipt")

// Check verifies a certificate's receipt against a policy, and that
// all of its text follows from it, by writing it again in the form that it names. A page
// made with another policy fails with errCertificateText. With tx.ErrLaterRelease the text is not checked, and a
// certificate that is returned has only the verified receipt.
func Check(page, leaf []byte, p *proof.Policy) (*Certificate, error) {
	c, err := check(page, leaf, p)
	if errors.Is(err, errCertificateText) {
		// Earlier releases list only the cosigners that their policy's text names.
		if c, err := check(page, leaf, p.Pinned()); err == nil {
			return c, nil
		}
	}
	return c, err
}

func check(page, leaf []byte, p *proof.Policy) (*Certificate, error) {
	receipt, err := certificateReceipt(page)
	if err != nil {
		return nil, err
	}
	c, err := Sources{Receipt: receipt, Leaf: leaf}.certify(p, formOf(page))
	if err != nil {
		return c, err
	}
	again, err := c.Page()
	if err != nil {
		return nil, err
	}
	if !bytes.Equal(again, page) {
		return c, errCertificateText
	}
	return c, nil
}
