package readlog

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"carbonledger/tx"
	"carbonledger/tx/durable"
)

// file is what the log knows about one segment. The manifest keeps its name, size and last hash.
type file struct {
	segment
	// size and last, the hash of the chain's last line, describe the end of what was written.
	size int64
	last [sha256.Size]byte
	// info is the file as it was last seen; nil if it is missing.
	info fs.FileInfo
	// breaks were found in its content. They are up to date while checked is set.
	breaks  []gap
	checked bool
}

// record is a line of the manifest. Its length is constant, so that it can be overwritten in place.
func (f *file) record() []byte { return fmt.Appendf(nil, "%s %019d %x\n", f.segment, f.size, f.last) }

// manifestPath lies beside the directory, so that it outlives it.
func (l *Log) manifestPath() string {
	return filepath.Join(filepath.Dir(l.c.Dir), "manifest-"+filepath.Base(l.c.Dir))
}

// markerPath is an empty file that distinguishes a deleted manifest from the data of a release that wrote none.
func (l *Log) markerPath() string { return l.manifestPath() + ".written" }

// manifestHead is the first line. The number of files shows a manifest that was cut between two lines.
const manifestHead = "expired %d lost %d files %d\n"

// readManifest reports whether the manifest is whole, or was never written. It skips damaged lines.
func (l *Log) readManifest() (whole bool, err error) {
	text, err := os.ReadFile(l.manifestPath())
	if errors.Is(err, fs.ErrNotExist) {
		_, err = os.Stat(l.markerPath())
		return errors.Is(err, fs.ErrNotExist), nil
	} else if err != nil {
		return false, fmt.Errorf("readlog: %w", err)
	}
	files := -1
	for line := range strings.Lines(string(text)) {
		if _, err := fmt.Sscanf(line, manifestHead, &l.expired, &l.lost, &files); err == nil {
			continue
		}
		var name string
		var last []byte
		f, named := &file{}, false
		_, err := fmt.Sscanf(line, "%s %d %x\n", &name, &f.size, &last)
		if f.segment, named = parseSegment(name); err == nil && named && copy(f.last[:], last) == sha256.Size {
			l.files = append(l.files, f)
		}
	}
	return len(l.files) == files, nil
}

// load lists the files of the manifest and of the directory. It adopts lines that the manifest lacks: those of an
// earlier release, or the last ones before a crash.
func (l *Log) load() error {
	found, err := l.segments()
	whole, manifestErr := l.readManifest()
	if err = errors.Join(err, manifestErr); err != nil {
		return err
	}
	for _, s := range found {
		if !slices.ContainsFunc(l.files, func(f *file) bool { return f.segment == s }) {
			l.files = append(l.files, &file{segment: s})
		}
	}
	slices.SortFunc(l.files, func(a, b *file) int { return chainOrder(a.segment, b.segment) })
	adopted := false
	for i, f := range l.files {
		if f.size == 0 && i > 0 {
			f.last = l.files[i-1].last
		}
		last, err := l.mend(f.segment)
		if err != nil {
			l.c.Logger.Error("readlog: cannot read the end of a file", "error", err)
		}
		if r, _, err := decode(last); err == nil {
			l.at = r.Time
		}
		if l.observe(f) && f.info.Size() > f.size {
			f.size, f.last, adopted = f.info.Size(), sha256.Sum256(last), true
		}
	}
	if !whole {
		l.lost = max(l.lost, l.newest().day, tx.Instant(l.c.Now().UnixMilli()).Day())
	} else if !adopted {
		return nil
	}
	if err := l.saveManifest(); err != nil { // a full disk must not prevent the start
		l.c.Logger.Error("readlog: cannot write the manifest", "error", err)
	}
	return nil
}

// saveManifest replaces the manifest. It needs the mutex.
func (l *Log) saveManifest() error {
	text := fmt.Appendf(nil, manifestHead, l.expired, l.lost, len(l.files))
	for _, f := range l.files {
		text = append(text, f.record()...)
	}
	l.manifestSize = int64(len(text))
	if err := durable.Replace(l.manifestPath(), text, 0o600); err != nil {
		return err
	}
	return os.WriteFile(l.markerPath(), nil, 0o600)
}

// updateManifest overwrites the newest file's record. It needs no sync: after a power cut, a record that is behind is
// completed by load, and one that is ahead shows that lines were lost.
func (l *Log) updateManifest() error {
	m, err := os.OpenFile(l.manifestPath(), os.O_WRONLY, 0)
	if err != nil {
		return l.saveManifest()
	}
	record := l.newest().record()
	_, err = m.WriteAt(record, l.manifestSize-int64(len(record)))
	return errors.Join(err, m.Close())
}

// newest returns the last file of the chain, or an empty one before the first line.
func (l *Log) newest() *file {
	if len(l.files) == 0 {
		return &file{}
	}
	return l.files[len(l.files)-1]
}

// observe reports whether a file exists, and has it checked again if something else has changed it. It needs the mutex.
func (l *Log) observe(f *file) bool {
	old := f.info
	f.info, _ = os.Stat(l.path(f.segment)) // a file that cannot be seen counts as missing
	if !os.SameFile(old, f.info) || old.Size() != f.info.Size() || !old.ModTime().Equal(f.info.ModTime()) {
		f.checked = false
	}
	return f.info != nil
}
