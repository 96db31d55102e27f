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

// backupTime is the timeout for reading the backup on behalf of one API request. It is shorter than the 3 seconds of a
// client's first attempt.
const backupTime = 2500 * time.Millisecond

// ReadLog returns the ID of the node's read log (its record of confidential reads), and whether a backup is configured.
func (b *backend) ReadLog() (id string, backup bool) {
	return readbackup.ID(b.n.dir.Validator()), b.n.backupReads != nil
}

// CopyReads returns the part of the node's read log (its record of confidential reads) that follows cursor, as a
// readbackup.Page in JSON, for copying to the backup.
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

// BackupReads returns the page that q selects from the backup's copies of the read logs (records of confidential
// reads), and the page's lines in parsed form.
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
