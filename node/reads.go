package node

import (
	"context"
	"encoding/json"
	"io/fs"
	"time"

	"carbonledger/internal/readbackup"
	"carbonledger/node/api"
	"carbonledger/node/readlog"
)

// backupTime bounds the reads from the backup for one answer. A client's first attempt lasts 3 seconds.
const backupTime = 2500 * time.Millisecond

// backupFetches bounds the goroutines that a hung file system can hold.
var backupFetches = make(chan struct{}, 64)

func (b *backend) ReadLog() (id string, backup bool) {
	return readbackup.ID(b.n.dir.Validator()), b.n.backup != nil
}

func (b *backend) CopyReads(cursor string) ([]byte, error) {
	status := b.n.consensus.Status()
	p, err := b.n.reads.Copy(cursor, status.Removed)
	if err != nil {
		return nil, err
	}
	p.Log, _ = b.ReadLog()
	if status.Serving {
		p.Current, p.LedgerTime = readbackup.IDs(b.n.consensus.Validators()), b.n.consensus.Ledger().Head().Time
	}
	return json.Marshal(p)
}

func (b *backend) BackupReads(ctx context.Context, q readbackup.Query) (page readbackup.Answer, reads []api.Read) {
	ctx, cancel := context.WithTimeout(ctx, backupTime)
	defer cancel()
	page = readbackup.Read(ctx, b.n.fetchBackup, q)
	for _, r := range readlog.Parse(page.Lines) {
		reads = append(reads, api.Read(r))
	}
	return page, reads
}

// fetchBackup returns when ctx ends, also if a file system ignores it.
func (n *Node) fetchBackup(ctx context.Context, key string) ([]byte, error) {
	if n.backup == nil {
		return nil, fs.ErrNotExist
	}
	var content []byte
	done := make(chan error, 1)
	select {
	case backupFetches <- struct{}{}:
		go func() {
			var err error
			content, err = n.backup.Get(ctx, key)
			<-backupFetches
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
