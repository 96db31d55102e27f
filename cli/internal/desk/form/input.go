// Package form reads what people enter at the desk, and derives the form of any operation from its message and rule.
package form

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/table"
	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

// Limits of one submitted form.
const (
	// MaxBytes bounds everything together. Most files are hashed and spooled as they stream by.
	MaxBytes = 4 << 30
	// MaxKeptBytes bounds what is kept in memory: the texts, and the files whose content is read.
	MaxKeptBytes = table.MaxFileBytes
	// MaxParts bounds the number of values and files.
	MaxParts = 10_000
)

// ErrTooLarge means that a form exceeds a limit.
var ErrTooLarge = errors.New("the form is too large")

// ContentSuffix ends the name of a file field whose content is read. Other files are not kept in memory.
const ContentSuffix = "-content"

// boxesField names a form's checkboxes. A browser sends nothing for one that is not ticked, so the value that the
// address filled in would otherwise stay.
const boxesField = "checkboxes"

// Upload is a file that was sent with a form.
type Upload struct {
	tx.FileDigest
	// Path is the name, after the directories of a file that was chosen with its folder.
	Path    string
	Content []byte `json:"-"`
	// secret marks a private key, which is neither spooled nor cached. restored marks a file from the cache.
	secret, restored bool
}

// privateKey matches the start of a key file, a key backup or a key in PEM.
var privateKey = regexp.MustCompile(`^\W*(carbonledger key v|format\W+carbonledger-key-backup/)|-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----`)

// Input is a submitted form. Its readers record what is wrong with a field in Errors, so that one pass finds it all.
type Input struct {
	Language page.Language
	Values   url.Values
	Files    map[string][]Upload
	// Spool has the files that are not kept in memory. If it is nil, they are only hashed.
	Spool *Spool
	// Errors has a message for each field that is wrong. That of the name "" is about the whole form.
	Errors map[string]string
	// Notes say how an uploaded table was read.
	Notes []bilingual.Text
	// CacheID names the form in a Cache, or is empty.
	CacheID string
}

// Read reads a request's query, and its body if that is a multipart form. The caller discards the spool.
func Read(r *http.Request, l page.Language, spool *Spool) (*Input, error) {
	in := &Input{Language: l, Spool: spool, Values: r.URL.Query(), Files: map[string][]Upload{}, Errors: map[string]string{}}
	if r.Method != http.MethodPost {
		return in, nil
	}
	body := &io.LimitedReader{R: r.Body, N: MaxBytes}
	r.Body = io.NopCloser(body)
	parts, err := r.MultipartReader()
	if err != nil {
		return in, err
	}
	posted, room := url.Values{}, int64(MaxKeptBytes)
	for range MaxParts {
		part, err := parts.NextPart()
		if err == io.EOF {
			for _, name := range posted[boxesField] {
				in.Values.Del(name)
			}
			posted.Del(boxesField)
			for name, values := range posted {
				in.Values[name] = values
			}
			return in, nil
		}
		if err == nil {
			err = in.readPart(part, posted, &room)
		}
		if body.N == 0 {
			break
		} else if err != nil {
			return in, err
		}
	}
	return in, ErrTooLarge
}

func (in *Input) readPart(part *multipart.Part, posted url.Values, room *int64) error {
	name, hash := part.FormName(), sha256.New()
	var content bytes.Buffer
	buffered := bufio.NewReaderSize(part, 512)
	start, _ := buffered.Peek(buffered.Size()) // the part repeats an error when it is copied
	from, to, secret := io.Reader(buffered), io.Writer(hash), privateKey.Match(start)
	inMemory := part.FileName() == "" || strings.HasSuffix(name, ContentSuffix)
	if inMemory {
		from, to = io.LimitReader(from, *room+1), io.MultiWriter(hash, &content)
	} else if in.Spool != nil && !secret {
		to = io.MultiWriter(hash, in.Spool)
	}
	size, err := io.Copy(to, from)
	if *room -= int64(content.Len()); err != nil {
		return err
	} else if *room < 0 {
		return ErrTooLarge
	}
	if part.FileName() == "" {
		posted.Add(name, content.String())
		return nil
	}
	_, disposition, _ := mime.ParseMediaType(part.Header.Get("Content-Disposition")) // FileName drops the directories
	sent := slashed(disposition["filename"])
	file := tx.FileDigest{Name: path.Base(sent), Sha256: hash.Sum(nil), Length: size}
	if !inMemory && in.Spool != nil && !secret {
		in.Spool.endFile(file.Sha256, size)
	}
	in.Files[name] = append(in.Files[name], Upload{FileDigest: file, Path: sent, Content: content.Bytes(), secret: secret})
	return nil
}

// Fail records what is wrong with a field, unless something is already.
func (in *Input) Fail(name, zh, en string, values ...any) {
	if in.Errors[name] == "" {
		in.Errors[name] = in.Language.T(zh, en, values...)
	}
}

// Failed reports whether anything is wrong.
func (in *Input) Failed() bool { return len(in.Errors) > 0 }

// File returns the one file of a field that must have one.
func (in *Input) File(name string) Upload {
	if len(in.Digests(name)) == 0 {
		in.Fail(name, "请选择文件。", "Choose a file.")
		return Upload{}
	}
	return in.Files[name][0]
}

// Attach adds a file to a field, as if the person had chosen it.
func (in *Input) Attach(field, name string, content []byte) error {
	sum := sha256.Sum256(content)
	file := tx.FileDigest{Name: name, Sha256: sum[:], Length: int64(len(content))}
	in.Files[field] = append(in.Files[field], Upload{FileDigest: file})
	if in.Spool == nil {
		return nil
	}
	size, err := in.Spool.Write(content)
	in.Spool.endFile(file.Sha256, int64(size))
	return err
}

// FileNames returns the names of all files by their hexadecimal SHA-256.
func (in *Input) FileNames() map[string]string {
	names := map[string]string{}
	for _, files := range in.Files {
		for _, f := range files {
			names[hex.EncodeToString(f.Sha256)] = f.Name
		}
	}
	return names
}

// Digests returns the digests of a field's files.
func (in *Input) Digests(name string) (all []tx.FileDigest) {
	for _, f := range in.Files[name] {
		if f.Length == 0 {
			in.Fail(name, "文件%v是空的，请另选。", "The file %v is empty. Choose another.", f.Name)
		} else if f.secret && f.Content == nil {
			in.Fail(name, "%v是私钥文件，不能作为附件，请另选。", "%v is a private key, and cannot be attached. Choose another file.", f.Name)
		}
		all = append(all, f.FileDigest)
	}
	return all
}
