package node

import (
	"context"
	"io"
	"io/fs"
	"strings"

	"carbonledger/internal/backupcheck"
	"carbonledger/internal/backuplayout"
	"carbonledger/node/audit"
	"carbonledger/node/bucket"
	"carbonledger/node/remote"
	"carbonledger/tx"
)

// maxFetches bounds the goroutines that a hung file system can hold for one fileSource.
const maxFetches = 64

// fileSource implements audit.Log for files in a directory, in a bucket or on a web server. It connects on the first
// read, so an unreachable source does not keep the node from starting.
type fileSource struct {
	address string
	remote  *archives
	fetches chan struct{}
}

func (c *Config) fileSource(address string) *fileSource {
	return &fileSource{address, newArchives(c), make(chan struct{}, maxFetches)}
}

// backupPart returns a source for one subdirectory of the registry backup, or nil if no backup is configured.
func (c *Config) backupPart(part string) *fileSource {
	if c.Backup == "" {
		return nil
	}
	return c.fileSource(backuplayout.Join(c.Backup, part))
}

// openBackup sets up the components that read the registry backup. It does not access the backup yet.
func (n *Node) openBackup(founding tx.Founding) {
	f := n.refounding.At(founding)
	n.backup.network = backupcheck.Network{Genesis: f.Hash, Origin: f.LogOrigin, ScriptClock: f.ScriptClock}
	n.backup.found = make(chan struct{}, 1)
	n.backupReads = n.config.backupPart(backuplayout.Reads)
	n.voided = n.newVoidedImport(founding)
}

func (s *fileSource) Name() string { return s.address }

// getExactly is like Get, but reads path literally. It is for files in the root of a registry backup, where a bucket's
// Get may resolve the path within the backup's copy of the log instead.
func (s *fileSource) getExactly(ctx context.Context, path string) ([]byte, error) {
	if !strings.HasPrefix(s.address, bucket.Scheme) {
		return s.Get(ctx, path)
	}
	b, err := s.remote.bucket(s.address)
	if err != nil {
		return nil, err
	}
	body, err := b.Open(ctx, path, 0)
	if err != nil {
		return nil, err
	}
	defer body.Close()
	return io.ReadAll(io.LimitReader(body, remote.MaxFileBytes))
}

// Get reads the file at path. It returns when ctx ends, even if the file system hangs. A nil source returns
// fs.ErrNotExist.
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

// untilStopping returns a context for background work, which is cancelled when the node begins to stop.
func (n *Node) untilStopping() (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		<-n.stopping
		cancel()
	}()
	return ctx, cancel
}
