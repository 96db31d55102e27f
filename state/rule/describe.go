package rule

import (
	"encoding/binary"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"carbonledger/tx"
)

// Describe says for people what a record is: the range's name, the parts of its
// key, and its value, in one line of characters that show. What does not read as it
// should, because it is damaged, is in hexadecimal. No value is none.
func Describe(key, value []byte) (name, parts, text string) {
	if len(key) == 0 {
		return "nothing", "", "none"
	}
	if ranges[key[0]].Name == "" {
		return fmt.Sprintf("range %02x", key[0]), fmt.Sprintf("%x", key[1:]), fmt.Sprintf("%x", value)
	}
	r := &ranges[key[0]]
	return r.Name, r.parts(key[1:]), r.text(value)
}

// parts of a key behind its range, as people read them.
func (r *Record) parts(b []byte) string {
	var all []string
	whole := fmt.Sprintf("%x", b)
	for part := range strings.FieldsSeq(r.Key) {
		size := sizes[part]
		switch {
		case part == "bytes":
			size = len(b)
		case size == 0:
			text, _, _ := strings.Cut(string(b), "\x00")
			all, b = append(all, text), b[min(len(text)+1, len(b)):]
			continue
		case len(b) < size:
			return whole
		}
		all, b = append(all, partText(part, b[:size])), b[size:]
	}
	text := strings.Join(all, " ")
	if !utf8.ValidString(text) || strings.ContainsFunc(text, func(r rune) bool { return !tx.Shows(r) }) {
		return whole
	}
	return text
}

// partText shows a part that is no text.
func partText(part string, b []byte) string {
	if part == "id" || part == "bytes" {
		return fmt.Sprintf("%x", b)
	}
	var n uint64
	for _, c := range b {
		n = n<<8 | uint64(c)
	}
	if part == "day" {
		return tx.Day(n).String()
	}
	return fmt.Sprint(n)
}

func (r *Record) text(b []byte) string {
	if len(b) == 0 {
		return "none"
	}
	if r.Message != nil {
		if m := r.Message(); m.Unmarshal(b) == nil {
			return readable(strings.TrimRight(fmt.Sprint(m), " "))
		}
	}
	names := strings.Split(r.Numbers, " ")
	if r.Numbers == "" || len(b) != 8*len(names) {
		return fmt.Sprintf("%x", b)
	}
	for i, name := range names {
		names[i] = fmt.Sprintf("%s=%d", name, int64(binary.BigEndian.Uint64(b[8*i:])))
	}
	return strings.Join(names, " ")
}

// readable shows the quoted texts of protobuf's text form, which escapes all but
// ASCII, as they read. What is not UTF-8, keys and hashes, is in hexadecimal without
// quotes, and what does not show is escaped.
func readable(message string) string {
	var out strings.Builder
	for {
		before, _, found := strings.Cut(message, `"`)
		out.WriteString(before)
		if !found {
			return out.String()
		}
		message = message[len(before):]
		quoted, err := strconv.QuotedPrefix(message)
		text, unquoted := strconv.Unquote(quoted)
		if err != nil || unquoted != nil {
			return out.String() + fmt.Sprintf("%x", message)
		}
		message = message[len(quoted):]
		if !utf8.ValidString(text) {
			fmt.Fprintf(&out, "%x", text)
			continue
		}
		out.WriteByte('"')
		for _, r := range text {
			switch {
			case r == '"' || r == '\\':
				out.WriteString(`\` + string(r))
			case tx.Shows(r):
				out.WriteRune(r)
			case r > 0xffff:
				fmt.Fprintf(&out, `\U%08x`, r)
			default:
				fmt.Fprintf(&out, `\u%04x`, r)
			}
		}
		out.WriteByte('"')
	}
}
