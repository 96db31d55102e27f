package operation

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"carbonledger/tx"
	"carbonledger/tx/durable"
)

// journalEntry is a line of a journal: what was sent, or what the ledger
// answered. Lines are only ever added.
type journalEntry struct {
	State string `json:"state"`
	ID    string `json:"id"`
	File  string `json:"file"`
	// The rest is the receipt's. Before the receipt, Height is the ledger's when the transaction was sent, or 0.
	Height uint64    `json:"height,omitempty"`
	Reason tx.Reason `json:"reason_number,omitempty"`
	Text   string    `json:"outcome,omitempty"`
	// Refounding is the newest one of the register when the receipt came.
	Refounding uint32 `json:"refounding,omitempty"`
	// RefoundingID tells that refounding from another with the same number. Earlier releases left it out.
	RefoundingID string `json:"refounding_id,omitempty"`
}

const (
	entrySent    = "sent"
	entryReceipt = "receipt"
	// entryWithdrawn: what was sent surely had no effect, or its receipt is void and was given up.
	entryWithdrawn = "withdrawn"
)

// maxLineBytes bounds a line: the name of a file is the longest part.
const maxLineBytes = 1 << 20

// journal remembers over crashes which transactions were sent and which have
// a receipt. What has one is not sent again; what has none is, which is safe.
type journal struct {
	file *os.File
	// receipts by transaction id.
	receipts map[string]journalEntry
	// sent are those without a receipt that may have had an effect.
	sent map[string]bool
	// before is the ledger's height before their first attempt, where it is known.
	before map[string]uint64
	height uint64
}

// openJournal reads a journal, or begins one. One program at a time holds it.
func openJournal(path string) (*journal, error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return nil, fmt.Errorf("journal: %w", err)
	}
	j := &journal{file: f, receipts: map[string]journalEntry{}, sent: map[string]bool{}, before: map[string]uint64{}}
	if err := j.load(); err != nil {
		return nil, errors.Join(fmt.Errorf("journal: %s: %w", path, err), f.Close())
	}
	return j, nil
}

func (j *journal) load() error {
	if err := durable.Lock(j.file); err != nil {
		return fmt.Errorf("another process is using it: wait until it exits (%w)", err)
	}
	lines, whole := bufio.NewReaderSize(j.file, maxLineBytes), int64(0)
	for n := 1; ; n++ {
		line, err := lines.ReadSlice('\n')
		if errors.Is(err, io.EOF) {
			if err := j.mend(whole, string(line)); err != nil {
				return err
			}
			break
		}
		if errors.Is(err, bufio.ErrBufferFull) {
			return fmt.Errorf("line %d is longer than any entry of a journal: name the journal, or a new file", n)
		}
		if err == nil {
			err = j.read(string(line))
		}
		if err != nil {
			return fmt.Errorf("line %d %w", n, err)
		}
		whole += int64(len(line))
	}
	// Not O_APPEND: Windows cuts nothing off a file that is open for it. The lock keeps
	// other writers out.
	if _, err := j.file.Seek(0, io.SeekEnd); err != nil {
		return err
	}
	// The name of a new journal must be on disk before anything is sent.
	return durable.SyncDirectory(filepath.Dir(j.file.Name()))
}

// read notes a line.
func (j *journal) read(line string) error {
	var e journalEntry
	d := json.NewDecoder(strings.NewReader(line))
	d.DisallowUnknownFields()
	if err := d.Decode(&e); err != nil {
		return fmt.Errorf("is damaged: %w", err)
	}
	if _, err := tx.ParseID(e.ID); err != nil || e.State != entrySent && e.State != entryReceipt && e.State != entryWithdrawn {
		return errors.New("is not a journal entry")
	}
	j.note(e)
	return nil
}

// entryBegins is how every entry does.
const entryBegins = `{"state":"`

// mend cuts off a torn last line. The crash that tore it came before its sync: nothing
// was done that relied on it. A file that was named by mistake stays as it is.
func (j *journal) mend(whole int64, torn string) error {
	if torn == "" {
		return nil
	}
	if whole == 0 && !strings.HasPrefix(torn, entryBegins) && !strings.HasPrefix(entryBegins, torn) {
		return errors.New("this is not a journal: name one, or a new file")
	}
	return j.file.Truncate(whole)
}

func (j *journal) note(e journalEntry) {
	switch {
	case e.State == entrySent:
		if !j.sent[e.ID] {
			j.before[e.ID] = e.Height
		}
		j.sent[e.ID] = true
	case e.State == entryWithdrawn:
		delete(j.sent, e.ID)
		delete(j.receipts, e.ID)
	case e.Reason == tx.RuleFailed, e.Reason == tx.ReferenceReused:
		// A corrected program can still execute the one, and the sender's key may find the other booked.
		delete(j.sent, e.ID)
	default:
		delete(j.sent, e.ID)
		j.receipts[e.ID] = e
		j.height = max(j.height, e.Height)
	}
}

// recount forgets receipts that a later refounding made void, or that came from the other side of a fork, so that their
// transactions can be sent again. It returns them, oldest first.
func (j *journal) recount(refoundings []tx.Refounding) (void []journalEntry) {
	clear(j.before) // a refounding uses heights again
	j.height = 0
	for id, e := range j.receipts {
		for i := range refoundings {
			r := &refoundings[i].Refound
			otherSide := r.Number == e.Refounding && e.RefoundingID != "" && e.RefoundingID != hex.EncodeToString(refoundings[i].Id)
			if otherSide || r.Number > e.Refounding && e.Height > r.Kept.Height {
				delete(j.receipts, id)
				j.sent[id] = true
				void = append(void, e)
				break
			}
		}
	}
	for _, e := range j.receipts {
		j.height = max(j.height, e.Height)
	}
	slices.SortFunc(void, func(a, b journalEntry) int {
		return cmp.Or(cmp.Compare(a.Height, b.Height), cmp.Compare(a.File, b.File))
	})
	return void
}

// withdraw notes that sending these, for the first time, had no effect.
func (j *journal) withdraw(all []signed) error {
	notes := make([]journalEntry, len(all))
	for i := range all {
		notes[i] = journalEntry{State: entryWithdrawn, ID: all[i].id.String(), File: all[i].file}
	}
	return j.add(notes...)
}

// add writes lines and returns when they are on disk.
func (j *journal) add(entries ...journalEntry) error {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	for i := range entries {
		if err := e.Encode(&entries[i]); err != nil {
			return fmt.Errorf("journal: encode: %w", err)
		}
	}
	_, err := j.file.Write(b.Bytes())
	if err = errors.Join(err, j.file.Sync()); err != nil {
		return fmt.Errorf("journal: %w", err)
	}
	for _, e := range entries {
		j.note(e)
	}
	return nil
}

// Close also gives the journal free.
func (j *journal) Close() error { return j.file.Close() }
