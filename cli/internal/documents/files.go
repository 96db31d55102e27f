package documents

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"hash"
	"io"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"

	"carbonledger/internal/fileref"
)

// Receipt acknowledges an upload.
type Receipt struct {
	SHA256 string `json:"sha256"`
	Size   int64  `json:"size"`
	// Copies is the number of stores that hold the file.
	Copies int `json:"copies"`
}

var privateKey = regexp.MustCompile(`^\x{feff}?(carbonledger key v|-----BEGIN [A-Z0-9 ]*PRIVATE KEY)`)

// Upload stores a file under a party, normally the caller, and its hexadecimal SHA-256. It is safe to repeat.
func (c *Client) Upload(ctx context.Context, party, sum string, content io.ReaderAt, size int64) error {
	if head, _ := io.ReadAll(io.NewSectionReader(content, 0, 64)); privateKey.Match(head) {
		return Invalid("this file is a private key, and was not sent: choose the document")
	}
	var receipt Receipt
	path := "/v1/uploads/" + url.PathEscape(party) + "/" + sum
	err := c.JSON(ctx, Request{Method: http.MethodPut, Path: path, Body: io.NewSectionReader(content, 0, size)}, &receipt)
	if err == nil && receipt.SHA256 != sum {
		return c.unreachable(c.URLs[0], errors.New("the answer does not acknowledge the file"))
	}
	return err
}

// UploadFile is Upload for a local file. The service notices if it has changed since it was hashed.
func (c *Client) UploadFile(ctx context.Context, party, sum, path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	return c.Upload(ctx, party, sum, f, info.Size())
}

// IsNamed reports whether a record that the party has sent names a file.
func (c *Client) IsNamed(ctx context.Context, party, sum string) (bool, error) {
	var status UploadStatus
	err := c.JSON(ctx, Request{Method: http.MethodGet, Path: "/v1/uploads/" + url.PathEscape(party) + "/" + sum + "/status"}, &status)
	return status.Named, err
}

// Usage returns a party's quota, and all its uploads that no record names.
func (c *Client) Usage(ctx context.Context, party string) (all Usage, err error) {
	for {
		var page Usage
		path := "/v1/uploads/" + url.PathEscape(party) + "?cursor=" + url.QueryEscape(all.Next)
		err := c.JSON(ctx, Request{Method: http.MethodGet, Path: path}, &page)
		page.Files = append(all.Files, page.Files...)
		all = page
		if err != nil || all.Next == "" {
			return all, err
		}
	}
}

// Remove removes uploads that nothing names. It returns those that were there.
func (c *Client) Remove(ctx context.Context, party string, sums []string) (removed []string, err error) {
	for some := range slices.Chunk(sums, MaxRemovals) {
		var answer Removal
		path := "/v1/uploads/" + url.PathEscape(party) + "/" + strings.Join(some, ",")
		if err := c.JSON(ctx, Request{Method: http.MethodDelete, Path: path, Download: true}, &answer); err != nil {
			return nil, err
		}
		removed = append(removed, answer.Removed...)
	}
	return removed, nil
}

// List returns every file that a folder's records name or have named, in the order of their hashes.
func (c *Client) List(ctx context.Context, folder fileref.Folder) (all []File, err error) {
	for cursor := ""; ; {
		var page Listing
		path := "/v1/folders/" + string(folder) + "?cursor=" + url.QueryEscape(cursor)
		if err := c.JSON(ctx, Request{Method: http.MethodGet, Path: path, Anonymous: folder.Public()}, &page); err != nil {
			return nil, err
		}
		if all, cursor = append(all, page.Files...), page.Next; cursor == "" {
			return all, nil
		}
	}
}

// Open downloads a file. The body ends with ErrMismatch in place of io.EOF if its content has another hash. For a file
// that was not uploaded the error has the status 404, and for one that the stores have lost 410.
func (c *Client) Open(ctx context.Context, folder fileref.Folder, sum string) (*http.Response, error) {
	return c.OpenIn(ctx, "/v1/files/"+string(folder), sum, folder.Public())
}

// OpenRef is Open for a mention. Without a folder, it downloads the upload of the sender, who must be the caller.
func (c *Client) OpenRef(ctx context.Context, ref *fileref.Ref) (*http.Response, error) {
	if ref.Folder == "" {
		return c.OpenIn(ctx, "/v1/uploads/"+url.PathEscape(ref.Sender), ref.SHA256, false)
	}
	return c.Open(ctx, ref.Folder, ref.SHA256)
}

// OpenIn is Open for any route that ends with a hash.
func (c *Client) OpenIn(ctx context.Context, route, sum string, anonymous bool) (*http.Response, error) {
	response, err := c.Do(ctx, Request{Method: http.MethodGet, Path: route + "/" + sum, Anonymous: anonymous, Download: true})
	if err == nil {
		response.Body = &verified{response.Body, sha256.New(), sum}
	}
	return response, err
}

// ErrMismatch reports a download that is not the file that the ledger names.
var ErrMismatch = errors.New("the downloaded file does not match its SHA-256: notify the operator of the document service")

type verified struct {
	io.ReadCloser
	hash hash.Hash
	want string
}

func (v *verified) Read(b []byte) (int, error) {
	n, err := v.ReadCloser.Read(b)
	v.hash.Write(b[:n])
	if errors.Is(err, io.EOF) && hex.EncodeToString(v.hash.Sum(nil)) != v.want {
		return 0, ErrMismatch
	}
	return n, err
}
