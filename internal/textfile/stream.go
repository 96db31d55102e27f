package textfile

import (
	"bufio"
	"bytes"
	"io"

	"golang.org/x/text/encoding"
	"golang.org/x/text/transform"
)

// Text is a file whose encoding is known. It is for files that are too large to hold twice.
type Text struct {
	raw      []byte
	encoding encoding.Encoding // nil for UTF-8
	form     string            // names the encoding, unless that is plain UTF-8
}

// Reader returns a new stream of what Decode returns.
func (t *Text) Reader() io.Reader { return transform.NewReader(t.decoded(), lineFeeds{}) }

// NewReader is Decode for a stream. The first 64 KiB decide the encoding, and only they are validated.
func NewReader(source io.Reader) (io.Reader, error) {
	const sampleBytes = 64 << 10
	buffered := bufio.NewReaderSize(source, sampleBytes)
	sample, err := buffered.Peek(sampleBytes)
	if err != nil && err != io.EOF {
		return nil, err
	}
	t := new(Text)
	if t.encoding, _ = wideEncoding(sample); t.encoding == nil {
		if end := bytes.LastIndexAny(sample, "\r\n"); len(sample) == sampleBytes && end >= 0 {
			sample = sample[:end] // it may end within a character
		}
		if t, err = Detect(sample); err != nil {
			return nil, err
		}
	}
	return transform.NewReader(t.decode(buffered), lineFeeds{}), nil
}

// decoded returns the text as UTF-8 without a byte order mark.
func (t *Text) decoded() *bufio.Reader { return t.decode(bytes.NewReader(t.raw)) }

func (t *Text) decode(source io.Reader) *bufio.Reader {
	if t.encoding != nil {
		source = t.encoding.NewDecoder().Reader(source)
	}
	r := bufio.NewReader(source)
	for start, _ := r.Peek(len(BOM)); string(start) == BOM; start, _ = r.Peek(len(BOM)) {
		_, _ = r.Discard(len(BOM))
	}
	return r
}

// contains also reports true if the text cannot be decoded.
func (t *Text) contains(wanted rune) bool {
	for r := t.decoded(); ; {
		if c, _, err := r.ReadRune(); err != nil || c == wanted {
			return err != io.EOF
		}
	}
}

// ctrlZ is what "copy a+b" on Windows appends to a file.
const ctrlZ = "\x1a"

// lineFeeds turns every line ending into LF, and drops a final ctrlZ.
type lineFeeds struct{ transform.NopResetter }

func (lineFeeds) Transform(dst, src []byte, atEOF bool) (written, read int, err error) {
	const twice = "\r\r\n" // the ending of a CRLF file that was converted once more
	for ; read < len(src); read++ {
		if written == len(dst) {
			return written, read, transform.ErrShortDst
		}
		c := src[read]
		switch rest := src[read:]; {
		case c != '\r' && c != ctrlZ[0]:
		case len(rest) < len(twice) && !atEOF:
			return written, read, transform.ErrShortSrc
		case string(rest) == ctrlZ, bytes.HasPrefix(rest, []byte(twice)), bytes.HasPrefix(rest, []byte("\r\n")):
			continue
		case c == '\r':
			c = '\n'
		}
		dst[written] = c
		written++
	}
	return written, read, nil
}
