package node

import (
	"context"
	"encoding/json"
	"strings"
	"time"

	"carbonledger/internal/backuplayout"
	"carbonledger/internal/readbackup"
	"carbonledger/node/api"
	"carbonledger/node/readlog"
)

// backupTime bounds the reads from the backup for one answer. A client's first attempt lasts 3 seconds.
const backupTime = 2500 * time.Millisecond

// ReadLog returns the ID of the node's read log, and whether the node has a backup to read.
func (b *backend) ReadLog() (id string, backup bool) {
	return readbackup.ID(b.n.dir.Validator()), b.n.backupReads != nil
}

// CopyReads returns the encoded readbackup.Page after a cursor.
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

// BackupReads returns a page of the backup's read logs.
func (b *backend) BackupReads(ctx context.Context, q readbackup.Query) (page readbackup.Answer, reads []api.Read) {
	ctx, cancel := context.WithTimeout(ctx, backupTime)
	defer cancel()
	page = readbackup.Read(ctx, func(ctx context.Context, key string) ([]byte, error) {
		return b.n.backupReads.Get(ctx, strings.TrimPrefix(key, backuplayout.Reads+"/"))
	}, q)
	for _, r := range readlog.Parse(page.Lines) {
		reads = append(reads, api.Read(r))
	}
	return page, reads
}
