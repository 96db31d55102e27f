package store

import (
	"crypto/rand"
	"fmt"
	"slices"
	"sync"
)

// journalSize bounds a Journal.
const journalSize = 50_000

// Journal remembers the latest writes of this process, so that a reader need not list the stores to find them.
type Journal struct {
	mu sync.Mutex
	// epoch changes when writes are forgotten.
	epoch  string
	writes []Object
}

func (j *Journal) add(o Object) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if len(j.writes) == journalSize {
		j.epoch, j.writes = "", nil
	}
	j.writes = append(j.writes, o)
}

// Since returns the writes after a cursor, and the next cursor. known is false if the cursor is not of this epoch.
func (j *Journal) Since(cursor string) (writes []Object, next string, known bool) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.epoch == "" {
		j.epoch = rand.Text()
	}
	var seen uint
	next = fmt.Sprintf("%s-%d", j.epoch, len(j.writes))
	if _, err := fmt.Sscanf(cursor, j.epoch+"-%d", &seen); err != nil || seen > uint(len(j.writes)) {
		return nil, next, false
	}
	return slices.Clone(j.writes[seen:]), next, true
}
