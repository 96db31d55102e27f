//go:build unix

package canary

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"carbonledger/node/api"
	"carbonledger/tx"
)

// figure is a number or a text that belongs to the canary.
type figure struct {
	what   string
	number uint64
	// method is the row of the table of read rights that covers it.
	method string
	// also are the parties that may know it besides, such as its sender or the other side of a trade.
	also []string
}

// textPrefix and a number make a figure that is a text.
const textPrefix = "cnry"

// large is the least number that is searched for at any offset of any bytes. A smaller one would also turn up in
// hashes by chance, so it counts only as a protobuf field or a whole decimal number.
const large = 1 << 28

// watch makes a number a figure. Readers of the method's row may see it, and the parties in also.
func (n *network) watch(number int64, what, method string, also ...string) {
	n.figures = append(n.figures, &figure{what, uint64(number), method, also})
}

// number returns a new figure of about 300 million. No sum or difference of a few figures is another one.
func (n *network) number(what, method string, also ...string) int64 {
	sum := sha256.Sum256([]byte(what))
	number := 300_000_000 + int64(binary.BigEndian.Uint32(sum[:])%50_000_000)
	n.watch(number, what, method, also...)
	return number
}

func (n *network) tonnes(what, method string, also ...string) tx.Tonnes {
	return tx.Tonnes(n.number(what, method, also...))
}

func (n *network) fen(what, method string, also ...string) tx.Fen {
	return tx.Fen(n.number(what, method, also...))
}

// text returns a new figure that fits a reference, an id or a document number.
func (n *network) text(what, method string, also ...string) string {
	return fmt.Sprint(textPrefix, n.number(what, method, also...))
}

// rights is the table of docs/reference/read-access.md, by method. TestPageOfRights in node/api and
// TestModulesAreInTheTable hold it to the program.
type rights map[string][]string

func readRights(t *testing.T) rights {
	page, err := os.ReadFile("../../docs/reference/read-access.md")
	must(t, err)
	table := rights{}
	for line := range strings.Lines(string(page)) {
		if cells := strings.Split(strings.Trim(strings.TrimSpace(line), "|"), " | "); len(cells) == 11 {
			for method := range strings.FieldsSeq(strings.ReplaceAll(cells[10], "`", "")) {
				table[method] = cells[1:10]
			}
		}
	}
	return table
}

func TestModulesAreInTheTable(t *testing.T) {
	table, known := readRights(t), map[string]bool{}
	words := map[api.Scope]string{0: "–", api.ScopeOwn: "own", api.ScopeRegion: "its", api.ScopeAll: "all", api.ScopePart: "part",
		api.ScopeMarket: "market"}
	for _, module := range api.Modules() {
		for _, m := range module.Methods {
			r := m.Read
			var want []string
			for _, scope := range []api.Scope{r.Anonymous, r.Entity, r.Region, r.Registry, r.Exchange, r.Bank, r.CCER, r.Auditor, r.Validator} {
				want = append(want, words[scope])
			}
			if !slices.Equal(table[m.Name], want) {
				t.Errorf("docs/reference/read-access.md needs the row: | … | %s | `%s` |", strings.Join(want, " | "), m.Name)
			}
		}
	}
	for _, m := range methods() {
		known[string(m.Name())] = true
	}
	for method := range table {
		if !known[method] && method != "methods" { // the heading
			t.Errorf("docs/reference/read-access.md has a row for %s, which no service has", method)
		}
	}
}

// column returns a reader's column of the table.
func (n *network) column(reader string) int {
	switch reader {
	case anonymous:
		return 0
	case validator:
		return 8
	}
	return max(1, map[tx.Role]int{
		tx.RegionDepartment: 2, tx.Registry: 3, tx.Exchange: 4, tx.SettlementBank: 5,
		tx.CCERRegistry: 6, tx.CCERExchange: 6, tx.Ministry: 7, tx.Auditor: 7,
	}[n.parties[reader].Role])
}

// allows reports whether a reader may see a figure: by its row, or as a reader of all transactions.
func (r rights) allows(n *network, reader string, f *figure) bool {
	if r[f.method] == nil {
		n.t.Fatalf("%s: the table of read rights has no row for %s", f.what, f.method)
	}
	return reader == canary || slices.Contains(f.also, reader) ||
		slices.ContainsFunc([]string{f.method, "GetTransaction", "Blocks"}, func(method string) bool {
			reach := r[method][n.column(reader)]
			if reach == "market" { // figures of the CCER market name their exchange in also
				return reader == "exchange"
			}
			// The bank's part is all money but what orders lock, and figures of that are under ListOrders.
			return reach == "all" || method == "ListMoney" && reader == "bank" || strings.HasPrefix(reach, "its") && reader == region
		})
}

// scanner finds figures in answers.
type scanner struct {
	figures map[uint64]*figure
	// known remembers results: most readers get the same answers.
	known map[[sha256.Size]byte][]*figure
}

func newScanner(t *testing.T, figures []*figure) *scanner {
	s := &scanner{figures: map[uint64]*figure{}, known: map[[sha256.Size]byte][]*figure{}}
	for _, f := range figures {
		if other := s.figures[f.number]; other != nil {
			t.Fatalf("%q and %q have the same number: rename one", f.what, other.what)
		}
		s.figures[f.number] = f
	}
	return s
}

// news returns the figures in an answer. A preview may repeat those of the transaction that its reader has sent.
func (s *scanner) news(endpoint, request string, answer []byte) []*figure {
	found := s.scan(answer)
	if len(found) == 0 || !strings.HasSuffix(endpoint, "Preview") {
		return found
	}
	known := s.scan([]byte(request))
	return slices.DeleteFunc(slices.Clone(found), func(f *figure) bool { return slices.Contains(known, f) })
}

// scan returns the figures in b, in any encoding that the program uses.
func (s *scanner) scan(b []byte) []*figure {
	sum := sha256.Sum256(b)
	found, done := s.known[sum]
	if done {
		return found
	}
	note := func(number uint64) {
		if f := s.figures[number]; f != nil && !slices.Contains(found, f) {
			found = append(found, f)
		}
	}
	inner := func(b []byte) {
		for _, f := range s.scan(b) {
			note(f.number)
		}
	}
	scanBinary(b, note)
	scanDecimal(b, note)
	scanProtobuf(b, note, inner)
	scanEncoded(b, inner)
	scanZip(b, inner)
	s.known[sum] = found
	return found
}

// scanBinary finds numbers of 8 bytes, big endian, and large varints.
func scanBinary(b []byte, note func(uint64)) {
	for i, c := range b {
		if c == 0 && i+8 <= len(b) {
			note(binary.BigEndian.Uint64(b[i:]))
		}
		if c >= 0x80 {
			if number, _ := binary.Uvarint(b[i:]); number >= large {
				note(number)
			}
		}
	}
}

// scanDecimal finds 1234567, 1,234,567 and 12,345.67.
func scanDecimal(b []byte, note func(uint64)) {
	for run := range runs(b, "0123456789,.", 4) {
		for _, digits := range append(strings.Split(run, ","), strings.ReplaceAll(run, ",", "")) {
			if number, err := strconv.ParseUint(strings.ReplaceAll(digits, ".", ""), 10, 64); err == nil {
				note(number)
			}
		}
	}
	for _, rest := range bytes.Split(b, []byte(textPrefix))[1:] { // a digit may follow a text in binary data
		if number, err := strconv.ParseUint(string(rest[:min(9, len(rest))]), 10, 64); err == nil {
			note(number)
		}
	}
}

// scanProtobuf walks b if all of it is a message.
func scanProtobuf(b []byte, note func(uint64), inner func([]byte)) {
	var numbers []uint64
	var fields [][]byte
	for len(b) > 0 {
		_, kind, n := protowire.ConsumeTag(b)
		if n < 0 || kind != protowire.VarintType && kind != protowire.BytesType {
			return
		}
		var size int
		if kind == protowire.VarintType {
			var number uint64
			number, size = protowire.ConsumeVarint(b[n:])
			numbers = append(numbers, number)
		} else {
			var field []byte
			field, size = protowire.ConsumeBytes(b[n:])
			fields = append(fields, field)
		}
		if size < 0 {
			return
		}
		b = b[n+size:]
	}
	for _, number := range numbers {
		note(number)
	}
	for _, field := range fields {
		inner(field)
	}
}

func scanEncoded(b []byte, inner func([]byte)) {
	b = bytes.ReplaceAll(b, []byte(`\n`), []byte("\n")) // files inside JSON
	for run := range runs(b, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/", 10) {
		if decoded, err := hex.DecodeString(run); err == nil {
			inner(decoded)
		} else if decoded, err := base64.RawStdEncoding.DecodeString(run); err == nil {
			inner(decoded)
		}
	}
}

func scanZip(b []byte, inner func([]byte)) {
	if !bytes.HasPrefix(b, []byte("PK\x03\x04")) {
		return
	}
	archive, err := zip.NewReader(bytes.NewReader(b), int64(len(b)))
	if err != nil {
		return
	}
	for _, f := range archive.File {
		if r, err := f.Open(); err == nil {
			content, _ := io.ReadAll(r)
			inner(content)
		}
	}
}

// runs yields the longest runs of an alphabet's characters that have at least this length.
func runs(b []byte, alphabet string, least int) func(func(string) bool) {
	var in [256]bool
	for _, c := range []byte(alphabet) {
		in[c] = true
	}
	return func(yield func(string) bool) {
		for start, i := 0, 0; i <= len(b); i++ {
			if i < len(b) && in[b[i]] {
				continue
			}
			if i-start >= least && !yield(string(b[start:i])) {
				return
			}
			start = i + 1
		}
	}
}

func TestScannerSeesThroughEncodings(t *testing.T) {
	const big, small = 312_345_678, 31_337
	message := func(number uint64) []byte { return protowire.AppendVarint([]byte{0x08}, number) }
	encode := base64.StdEncoding.EncodeToString
	for name, c := range map[string]struct {
		answer string
		want   int
	}{
		"grouped":             {"there were 312,345,678 t", 1},
		"yuan":                {`"3,123,456.78 yuan"`, 1},
		"CSV":                 {"a,5,31337,6", 1},
		"text":                {"\x0dcnry3123456782", 1},
		"stored number":       {"x" + string(binary.BigEndian.AppendUint64(nil, small)), 1},
		"nested protobuf":     {string(protowire.AppendBytes([]byte{0x12}, message(small))), 1},
		"hexadecimal":         {"value " + hex.EncodeToString(message(big)), 1},
		"base64 within JSON":  {`{"file":"` + encode([]byte("proof\nextra "+encode(append(message(big), message(small)...))+"\n")) + `"}`, 2},
		"neighbouring number": {"312345679 131337", 0},
	} {
		s := newScanner(t, []*figure{{number: big}, {number: small}})
		if got := s.scan([]byte(c.answer)); len(got) != c.want {
			t.Errorf("%s: found %d figures, want %d", name, len(got), c.want)
		}
	}
}
