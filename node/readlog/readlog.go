// Package readlog keeps who read what is not for everybody, on the node that showed it.
//
// A read is one line of JSON in the file of its day. Each line begins with the SHA-256 of
// the one before, also over the end of a file, so that a line that is changed, or missing
// in between, shows. A manifest beside the directory records where each file ends, so that
// a deleted or shortened file shows too. Neither is proof against the node's operator, who
// can rewrite both, or read the disk without any line.
package readlog

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"time"

	"carbonledger/internal/readbackup"
	"carbonledger/tx"
	"carbonledger/tx/durable"
)

const (
	// maxStepBack is the largest step back of the clock that the lines' times hide. After a larger one they follow
	// the clock, which may just have been repaired.
	maxStepBack = tx.Instant(time.Minute / time.Millisecond)
	// syncEvery is how much a power cut may take.
	syncEvery = time.Second
	// linesAnHour bounds what one reader writes here: more than any office asks for, and
	// some 10 MB, so that nobody fills a disk by reading.
	linesAnHour = 36_000
	// maxLine bounds what is looked at for the end of the last line.
	maxLine = 64 << 10
	suffix  = ".jsonl"
)

// Read is who read whose data. The same read again within a minute has no line of its own.
type Read struct {
	Time tx.Instant
	// Reader is a party, a validator, or the name of a token; Key is empty for the last.
	Reader, Key string
	Method      string
	// Subject is a party; "REGION/*" for a list of all of a region; "*" for one of all.
	Subject string
	Height  uint64
	Allowed bool
}

// line is a Read on the disk.
type line struct {
	Previous string `json:"previous"`
	Time     string `json:"time"`
	Reader   string `json:"reader"`
	Key      string `json:"key,omitempty"`
	Method   string `json:"method"`
	Subject  string `json:"subject"`
	Height   uint64 `json:"height"`
	Allowed  bool   `json:"allowed"`
}

// Config of a Log.
type Config struct {
	Dir string
	// Room says why the disk has none for more lines; nil for none to ask.
	Room func() error
	// RoomFor, if not nil, can still admit a line that Room has refused.
	RoomFor func(Read) bool
	Now     func() time.Time
	Logger  *slog.Logger
}

// Log is a directory of lines. It is safe for concurrent use.
type Log struct {
	c Config

	// checking is held while a file is verified.
	checking sync.Mutex

	mu           sync.Mutex
	files        []*file  // in the order of the chain
	file         *os.File // the newest; nil before the first line since Open
	manifestSize int64
	expired      tx.Day     // the last day that is no longer kept
	lost         tx.Day     // the last day for which a lost or damaged manifest cannot vouch
	at           tx.Instant // of the last line
	dirty        bool
	failed       error // of the disk: nothing is written after it
	minute       int64
	said         map[Read]bool   // of this minute, without time and height
	copied       map[Read]tx.Day // when each copy of the log was last noted
	closed       bool            // see Copy
	hour         int64
	lines        map[string]int // of this hour, by reader

	stop chan struct{}
	work sync.WaitGroup
}

// Open goes on behind the last line. What stands behind that is the beginning of one that a
// power cut took, and is cut off. It then checks the chain, which takes its time, beside
// the work.
func Open(c Config) (*Log, error) {
	if err := os.MkdirAll(c.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("readlog: %w", err)
	}
	l := &Log{c: c, said: map[Read]bool{}, copied: map[Read]tx.Day{}, lines: map[string]int{}, stop: make(chan struct{})}
	if err := l.load(); err != nil {
		return nil, err
	}
	l.work.Go(l.sync)
	l.work.Go(l.watch)
	return l, nil
}

// mend cuts off what is no whole line, and returns the last one that is; nil for none.
func (l *Log) mend(s segment) ([]byte, error) {
	f, err := os.OpenFile(l.path(s), os.O_RDWR, 0)
	if err != nil {
		return nil, fmt.Errorf("readlog: %w", err)
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, fmt.Errorf("readlog: %w", err)
	}
	begin := max(0, info.Size()-maxLine)
	tail := make([]byte, info.Size()-begin)
	if _, err := f.ReadAt(tail, begin); err != nil {
		return nil, fmt.Errorf("readlog: %w", err)
	}
	end := bytes.LastIndexByte(tail, '\n') + 1
	if end < len(tail) {
		l.c.Logger.Warn("readlog: the last line was not whole and is cut off: the power failed as it was written", "file", f.Name(), "bytes", len(tail)-end)
		if err := errors.Join(f.Truncate(begin+int64(end)), f.Sync()); err != nil {
			return nil, fmt.Errorf("readlog: %w", err)
		}
	}
	if end == 0 {
		return nil, nil
	}
	return tail[bytes.LastIndexByte(tail[:end-1], '\n')+1 : end], nil
}

// tooMany is the error for a reader who has used up its lines of the hour.
type tooMany struct{ reader string }

func (e tooMany) Error() string {
	return fmt.Sprintf("%s has read as much as it may in an hour, %d different things: go on in the next hour", e.reader, linesAnHour)
}

// Busy marks it as an error that time mends.
func (e tooMany) Busy() {}

// Note writes a line down; the answer may leave only after it. A line is with the system
// then, and on the disk within a second: a crash of the process loses none, a power cut
// those of the last second.
func (l *Log) Note(r Read) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed && r.Method != "ListReads" && r.Method != readbackup.Method {
		return logClosed{}
	}
	now := l.c.Now()
	intact := l.intact()
	if minute := now.Unix() / 60; minute != l.minute || !intact {
		l.minute, l.said = minute, map[Read]bool{}
	}
	same := r
	same.Time, same.Height = 0, 0
	today := tx.Instant(now.UnixMilli()).Day()
	if l.said[same] || intact && l.copied[same] == today {
		return nil
	}
	if hour := now.Unix() / 3600; hour != l.hour {
		l.hour, l.lines = hour, map[string]int{}
	}
	if l.lines[r.Reader] >= linesAnHour {
		return tooMany{r.Reader}
	}
	if r.Time = tx.Instant(now.UnixMilli()); l.at-r.Time <= maxStepBack {
		r.Time = max(r.Time, l.at)
	}
	if err := l.write(r, intact); err != nil {
		return err
	}
	l.said[same] = true
	if r.Method == readbackup.Method {
		l.copied[same] = today
	}
	l.lines[r.Reader]++
	return nil
}

// intact reports whether the newest file has the size that was written, and is the one that is open.
func (l *Log) intact() bool {
	f := l.newest()
	if !l.observe(f) || f.info.Size() != f.size {
		return false
	}
	if l.file == nil {
		return true
	}
	open, err := l.file.Stat()
	return err == nil && os.SameFile(open, f.info)
}

// write wants the mutex held. It leaves a file that is not intact as it is, so the gap stays until that is restored.
func (l *Log) write(r Read, intact bool) error {
	if l.failed != nil {
		return l.failed
	}
	if l.c.Room != nil {
		if err := l.c.Room(); err != nil && (l.c.RoomFor == nil || !l.c.RoomFor(r)) {
			return err
		}
	}
	s := l.newest().next(r.Time.Day())
	if s == l.newest().segment && !intact {
		s.series++
	}
	if l.file == nil || s != l.newest().segment {
		if err := l.open(s); err != nil {
			return fmt.Errorf("readlog: %w", err)
		}
	}
	f := l.newest()
	b, err := json.Marshal(line{hex.EncodeToString(f.last[:]), r.Time.String(), r.Reader, r.Key, r.Method, r.Subject, r.Height, r.Allowed})
	if err != nil {
		return fmt.Errorf("readlog: %w", err)
	}
	b = append(b, '\n')
	if _, err := l.file.Write(b); err != nil {
		// Half a line would break the chain.
		if cut := l.file.Truncate(f.size); cut != nil {
			l.failed = fmt.Errorf("readlog: %s is damaged: %w", l.file.Name(), errors.Join(err, cut))
		}
		return fmt.Errorf("readlog: %w", err)
	}
	f.last, f.size, l.at, l.dirty = sha256.Sum256(b), f.size+int64(len(b)), r.Time, true
	f.info, err = l.file.Stat() // this change needs no new check
	if err := errors.Join(err, l.updateManifest()); err != nil {
		return fmt.Errorf("readlog: %w", err)
	}
	return nil
}

// open begins, or goes on with, the file of a day, and removes those that are too old.
func (l *Log) open(s segment) error {
	if l.file != nil {
		if err := errors.Join(l.file.Sync(), l.file.Close()); err != nil {
			l.c.Logger.Error("readlog: the end of a day may be missing", "error", err)
		}
		l.file = nil
	}
	if err := os.MkdirAll(l.c.Dir, 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(l.path(s), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	if s != l.newest().segment {
		l.files = append(l.files, &file{segment: s, last: l.newest().last})
	}
	if err := errors.Join(durable.SyncDirectory(l.c.Dir), l.removeExpired()); err != nil {
		return errors.Join(err, f.Close())
	}
	l.file = f
	return nil
}

// sync brings the lines to the disk. After an error the system may have dropped them, and
// would say so only once: then nothing more is written, nor shown.
func (l *Log) sync() {
	tick := time.NewTicker(syncEvery)
	defer tick.Stop()
	for {
		select {
		case <-l.stop:
			return
		case <-tick.C:
		}
		l.mu.Lock()
		f, dirty := l.file, l.dirty
		l.dirty = false
		l.mu.Unlock()
		if !dirty || f == nil {
			continue
		}
		if err := f.Sync(); err != nil && !errors.Is(err, os.ErrClosed) { // a new day synced it
			l.mu.Lock()
			l.failed = fmt.Errorf("readlog: %s could not be brought to the disk: once that is good, start the node again: %w", f.Name(), err)
			l.c.Logger.Error("readlog: nothing that is not for everybody is shown any more", "error", l.failed)
			l.mu.Unlock()
		}
	}
}

// Close brings everything to the disk.
func (l *Log) Close() error {
	close(l.stop)
	l.work.Wait()
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.file == nil {
		return nil
	}
	if err := errors.Join(l.file.Sync(), l.file.Close()); err != nil {
		return fmt.Errorf("readlog: %w", err)
	}
	return nil
}
