// Package backup keeps the objects of the document service in a registry backup, and reads them from it.
package backup

import (
	"fmt"
	"time"

	"carbonledger/cli/internal/documents/store"
	"carbonledger/node/remote"
	"carbonledger/tx"
)

// The areas of a store. Each is a part of the backup.
const Uploads, Inbox = "uploads", "inbox"

// ExportPath is followed by an area, for its listing, or by the key of an object.
const ExportPath = "/v1/export/"

// Removed is the reason why the export lacks an upload that was deleted on purpose.
const Removed = "REMOVED"

// Entry describes an object that a store holds, or may have held.
type Entry struct {
	Key  string `json:"key,omitempty"`
	Size int64  `json:"size,omitempty"`
	// Time is when it was written. An inventory keeps the earliest, because a restored copy is dated by the restore.
	Time time.Time `json:"time,omitzero"`
	// Absent is empty for a stored object. Otherwise it is documents.Missing, Unchecked or WrittenOff.
	Absent string `json:"absent,omitempty"`
}

// EntryOf describes a stored object.
func EntryOf(o store.Object) Entry { return Entry{Key: o.Key, Size: o.Size, Time: o.Modified} }

// Line is one line of a listing: an entry, or the end.
type Line struct {
	Entry
	// Index is the last log entry that names a file which is Unchecked or WrittenOff.
	Index uint64 `json:"index,omitempty"`

	// Cursor is set in the last line. A listing that is given it may have only the objects that were written since.
	Cursor  string    `json:"cursor,omitempty"`
	Network tx.Domain `json:"network,omitzero"`
	// LogSize is a size that the log had before the listing began.
	LogSize uint64 `json:"log_size,omitempty"`
	// LedgerTime ends a full listing of the inbox, if a validator has answered.
	LedgerTime tx.Instant `json:"ledger_time,omitempty"`
}

const shortestToken = 32

// ReadToken reads the secret that opens the export.
func ReadToken(path string) (string, error) {
	token, err := remote.ReadToken(path)
	if err == nil && len(token) < shortestToken {
		err = fmt.Errorf("%s has fewer than %d characters", path, shortestToken)
	}
	if err != nil {
		return "", fmt.Errorf(`--export-token-file: %w; for this file, use the output of "openssl rand -hex 32"`, err)
	}
	return token, nil
}
