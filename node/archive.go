package node

import (
	"context"
	"strings"
	"sync"
	"time"

	"carbonledger/node/bucket"
	"carbonledger/node/publish"
)

// archives fetches files from a node's current and former archives (copies of the transparency log), on web servers or
// in buckets.
type archives struct {
	web publish.ReadArchive

	mu      sync.Mutex
	buckets map[string]*bucket.Bucket
}

func newArchives(c *Config) *archives {
	return &archives{web: publish.WebArchive(nil, c.Archive, c.ArchiveTokenFile), buckets: map[string]*bucket.Bucket{}}
}

// bucketTime is the timeout for fetching one file from a bucket, including retries.
const bucketTime = time.Minute

func (a *archives) read(ctx context.Context, address, path string) ([]byte, error) {
	if !strings.HasPrefix(address, bucket.Scheme) {
		return a.web(ctx, address, path)
	}
	b, err := a.bucket(address)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, bucketTime)
	defer cancel()
	return b.Get(ctx, path)
}

// bucket returns the client of the bucket at address. Clients are cached, so that their connections are reused.
func (a *archives) bucket(address string) (b *bucket.Bucket, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if b = a.buckets[address]; b == nil {
		if b, err = bucket.Open(address, nil); err == nil {
			a.buckets[address] = b
		}
	}
	return b, err
}
