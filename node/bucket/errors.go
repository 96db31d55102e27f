package bucket

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"syscall"

	"github.com/minio/minio-go/v7"
)

// The rights that each kind of request needs, as an error names them.
const (
	needRead     = "s3:GetObject (without s3:ListBucket, a missing file gets this reply too)"
	needReadBack = "s3:GetObject"
	needWrite    = "s3:PutObject"
	needTidy     = "s3:ListBucket and s3:DeleteObject"
)

// Codes of stores that have no room left.
const storeFull, overQuota = "InsufficientStorage", "QuotaExceeded"

// codeOf is the store's code for an error; empty for other errors. Where stores differ in the code but agree on the
// HTTP status, the status decides.
func codeOf(err error) string {
	var reply minio.ErrorResponse
	errors.As(err, &reply)
	switch reply.StatusCode {
	case http.StatusInsufficientStorage:
		return storeFull
	case http.StatusPreconditionFailed:
		return minio.PreconditionFailed
	case http.StatusNotImplemented:
		return minio.NotImplemented
	}
	return reply.Code
}

// explain adds the file's address and the remedy to a store's error. It wraps fs.ErrNotExist if the file is missing.
func (b *Bucket) explain(name, rights string, err error) error {
	remedy := ""
	switch code := codeOf(err); {
	case err == nil:
		return nil
	case code == minio.NoSuchKey:
		err = fs.ErrNotExist
	case code == minio.NoSuchBucket:
		return fmt.Errorf("bucket: %s: there is no bucket %s: create it first", b.base, b.at.name)
	case demandsVirtual(err):
		remedy = ": use the store's domain name and ?style=virtual"
	case code == minio.AccessDenied:
		remedy = ": look at AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY; the key needs " + rights
	case code == "InvalidAccessKeyId" || code == "SignatureDoesNotMatch":
		remedy = ": look at AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
	case code == minio.AuthorizationHeaderMalformed || code == minio.InvalidRegion:
		remedy = ": add the bucket's region to the address, as ?region=REGION"
	case code == storeFull || code == overQuota:
		err, remedy = fmt.Errorf("%w (%w)", err, syscall.ENOSPC), ": the store is full: make room there"
	}
	return fmt.Errorf("bucket: %s/%s: %w%s", b.base, name, err, remedy)
}
