package bucket

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/minio/minio-go/v7"
)

// List returns the files below a directory. Unless it is recursive, it returns each subdirectory in place of its
// files, with a key that ends in a slash. A listing that fails returns no files.
func (b *Bucket) List(ctx context.Context, dir string, recursive bool) ([]Object, error) {
	l := listing{Core: minio.Core{Client: b.client}, bucket: b.at.name, dir: dir}
	l.prefix = strings.TrimPrefix(b.key(dir)+"/", "./")
	if !recursive {
		l.delimiter = "/"
	}
	var all []Object
	err := b.send(func() (err error) {
		if !b.markers.Load() {
			if all, err = l.collect(ctx, l.byToken); !rejected(err) && !errors.Is(err, errRepeats) {
				return err
			}
		}
		if all, err = l.collect(ctx, l.byMarker); err == nil {
			b.markers.Store(true)
		}
		return err
	})
	return all, b.explain(dir, needList, err)
}

// pageSize is the usual maximum. The default of Alibaba OSS is 100.
const pageSize = 1000

var errRepeats = errors.New("the store repeats a page of its listing, so the rest cannot be read: use another store")

// listing pages by itself, because the client library follows a store that repeats a page endlessly.
type listing struct {
	minio.Core
	bucket, dir, prefix, delimiter string
}

// page is one reply. If there is more, next is the cursor that continues it.
type page struct {
	files []minio.ObjectInfo
	dirs  []minio.CommonPrefix
	more  bool
	next  string
	err   error
}

// byToken uses ListObjectsV2. A truncated reply without a token is an error with the code NotImplemented.
func (l listing) byToken(token string) page {
	r, err := l.ListObjectsV2(l.bucket, l.prefix, "", token, l.delimiter, pageSize)
	return page{r.Contents, r.CommonPrefixes, r.IsTruncated, r.NextContinuationToken, err}
}

// byMarker uses ListObjects, and continues after the last entry. Stores differ in how they encode NextMarker, so that
// serves only for a page without entries.
func (l listing) byMarker(marker string) page {
	r, err := l.ListObjects(l.bucket, l.prefix, marker, l.delimiter, pageSize)
	last := ""
	if len(r.Contents) > 0 {
		last = r.Contents[len(r.Contents)-1].Key
	}
	if len(r.CommonPrefixes) > 0 {
		last = max(last, r.CommonPrefixes[len(r.CommonPrefixes)-1].Prefix)
	}
	return page{r.Contents, r.CommonPrefixes, r.IsTruncated, cmp.Or(last, r.NextMarker), err}
}

// collect reads all pages, and returns each entry once.
func (l listing) collect(ctx context.Context, fetch func(cursor string) page) (all []Object, _ error) {
	seen := map[string]bool{}
	for cursor := ""; ; {
		p := fetchPage(ctx, fetch, cursor)
		if p.err != nil {
			return nil, p.err
		}
		entries := p.files
		for _, dir := range p.dirs {
			entries = append(entries, minio.ObjectInfo{Key: dir.Prefix})
		}
		before := len(all)
		for _, e := range entries {
			name, inside := strings.CutPrefix(e.Key, l.prefix)
			if !inside {
				return nil, fmt.Errorf("the store lists %q, which is outside that directory: use another store", e.Key)
			}
			if !seen[name] {
				seen[name] = true
				all = append(all, Object{l.dir + "/" + name, e.Size, e.LastModified})
			}
		}
		if !p.more {
			return all, nil
		}
		if p.next == "" || p.next == cursor || len(entries) > 0 && len(all) == before {
			return nil, errRepeats
		}
		cursor = p.next
	}
}

// fetchPage returns when ctx ends. The library's calls for one page take no context, and end by Options.Timeout.
func fetchPage(ctx context.Context, fetch func(cursor string) page, cursor string) page {
	fetched := make(chan page, 1)
	go func() { fetched <- fetch(cursor) }()
	select {
	case p := <-fetched:
		return p
	case <-ctx.Done():
		return page{err: ctx.Err()}
	}
}
