// Package readbackup defines the read logs in a registry backup, and reads them.
//
// Each data directory's log is below reads/VALIDATOR/INCARNATION. A day's lines are stored in parts, which are named
// by their offset. Only the last part of a day is rewritten, and it only grows. An index lists what belongs to the copy.
package readbackup

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"path"

	"carbonledger/internal/backuplayout"
	"carbonledger/tx"
)

// PartBytes bounds the lines of a Page. A part that has reached this size is not extended.
const PartBytes = 128 << 10

// Method is how a read log names a request for a Page. It records that once a day for each key.
const Method = "copy"

// ListKey is the file with the IDs of all copied logs.
const ListKey = backuplayout.Reads + "/logs.list"

// ID names the read log of one data directory.
func ID(v tx.Validator) string { return fmt.Sprintf("%s/%.8x", v.Name, v.IncarnationSha256) }

// IDs returns the ID of each validator.
func IDs(validators []tx.Validator) (all []string) {
	for _, v := range validators {
		all = append(all, ID(v))
	}
	return all
}

// IndexKey is the file with a log's Index.
func IndexKey(id string) string { return path.Join(backuplayout.Reads, id, "index") }

// PartKey is the file with a day's lines from an offset on.
func PartKey(id string, day tx.Day, offset int64) string {
	return fmt.Sprintf("%s/%s/%s/%012d.jsonl", backuplayout.Reads, id, day, offset)
}

// Page is a validator's answer to a request for the next lines of its log.
type Page struct {
	Log string
	// Lines are of one Day. Next is the cursor after them.
	Lines []byte
	Day   tx.Day
	Next  string
	// Last is the hash of the last line that the validator had written at Time.
	Last string
	Time tx.Instant
	// Lost is the last day of which the validator may have lost lines without a trace in the chain.
	Lost tx.Day
	// Rewound is set if the log no longer leads to the request's cursor: the directory was restored from an older copy.
	Rewound bool
	// Ended is set if the validator was removed, and answers no more confidential reads.
	Ended bool
	// Current are the logs of the ledger's validators at LedgerTime. They are set only by a validator that is ready.
	Current    []string
	LedgerTime tx.Instant
}

// Index describes the copy of one log.
type Index struct {
	// Cursor continues the copy. Last is the hash of the line that was copied last, and LastDay its day.
	Cursor, Last string
	LastDay      tx.Day
	// The copy has every read before Until, except in Gaps. If Ended is set, there was none afterwards.
	Until tx.Instant
	Ended bool
	Gaps  []Gap
	Days  map[tx.Day]Day
}

// Gap is a period of which reads may be missing. Rewound is set if the validator does not know that itself.
type Gap struct {
	From, To tx.Instant
	Rewound  bool
}

// Day describes the parts of one day. Tail is the offset of the last, and Copied the backup's date when it was written.
type Day struct {
	Size, Tail int64
	CRC        uint32
	Copied     tx.Day
}

// Get reads a file of the backup by its key. Its error wraps fs.ErrNotExist if there is none.
type Get func(ctx context.Context, key string) ([]byte, error)

// Encode returns an index or the list as a line of JSON and a line with its checksum.
func Encode(value any) ([]byte, error) {
	text, err := json.Marshal(value)
	return fmt.Appendf(nil, "%s\n%x\n", text, sha256.Sum256(text)), err
}

// Load reads a file that Encode made.
func (get Get) Load(ctx context.Context, key string, value any) error {
	content, err := get(ctx, key)
	if err != nil {
		return err
	}
	text, sum, _ := bytes.Cut(content, []byte("\n"))
	if string(sum) != fmt.Sprintf("%x\n", sha256.Sum256(text)) {
		return fmt.Errorf("%s is damaged", key)
	}
	return json.Unmarshal(text, value)
}

// Link returns the hash of the previous line, with which a line of a read log begins.
func Link(line []byte) string {
	rest := bytes.TrimPrefix(line, []byte(`{"previous":"`))
	return string(rest[:min(len(rest), 2*sha256.Size)])
}
