package node

import (
	"context"
	"io/fs"
	"strings"

	"carbonledger/internal/backuplayout"
	"carbonledger/node/audit"
)

// maxFetches bounds the goroutines that a hung file system can hold for one fileSource.
const maxFetches = 64

// fileSource is an audit.Log in a directory, in a bucket or on a web server. It is opened at the first read, so one that
// is unreachable does not prevent the start.
type fileSource struct {
	address string
	remote  *archives
	fetches chan struct{}
}

func (c *Config) fileSource(address string) *fileSource {
	return &fileSource{address, newArchives(c), make(chan struct{}, maxFetches)}
}

// backupPart returns nil if no registry backup is named.
func (c *Config) backupPart(part string) *fileSource {
	if c.Backup == "" {
		return nil
	}
	return c.fileSource(backuplayout.Join(c.Backup, part))
}

func (s *fileSource) Name() string { return s.address }

// Get returns when ctx ends, also if a file system ignores it. A nil source has no files.
func (s *fileSource) Get(ctx context.Context, path string) ([]byte, error) {
	if s == nil {
		return nil, fs.ErrNotExist
	}
	if strings.Contains(s.address, "://") {
		return s.remote.read(ctx, s.address, path)
	}
	var content []byte
	done := make(chan error, 1)
	select {
	case s.fetches <- struct{}{}:
		go func() {
			var err error
			content, err = audit.Directory(s.address).Get(ctx, path)
			<-s.fetches
			done <- err
		}()
	case <-ctx.Done():
	}
	select {
	case err := <-done:
		return content, err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
