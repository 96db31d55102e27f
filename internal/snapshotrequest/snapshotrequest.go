// Package snapshotrequest passes an operator's request for a snapshot to a running validator, through its data
// directory. Whoever can write there controls the validator anyway, so nothing is signed.
package snapshotrequest

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"carbonledger/tx/durable"
	"carbonledger/tx/limited"
)

// The request holds a random id, and is removed by the validator that takes it. The two sides may be different users.
const (
	requestFile, resultFile = "snapshot-requested", "snapshot-result"
	fileMode                = 0o644
	maxBytes                = 64 << 10
)

var (
	// ErrNotTaken means that the request was withdrawn without effect.
	ErrNotTaken = errors.New("the validator did not take the request")
	// ErrUnfinished means that the validator took the request, and has not reported a result.
	ErrUnfinished = errors.New("the validator has not finished the snapshot")
)

type result struct {
	Request  string `json:"request"`
	Snapshot string `json:"snapshot,omitempty"`
	Error    string `json:"error,omitempty"`
}

// Send asks the validator that runs on a data directory for a snapshot, and returns its name. It waits for pickup until
// the request is taken, and then until ctx ends.
func Send(ctx context.Context, dir string, pickup time.Duration) (string, error) {
	id, request := rand.Text(), filepath.Join(dir, requestFile)
	if waiting, err := limited.ReadFile(request, maxBytes); err == nil {
		id = string(waiting) // one snapshot serves both
	} else if err := durable.Replace(request, []byte(id), fileMode); err != nil {
		return "", err
	}
	for began := time.Now(); ; time.Sleep(50 * time.Millisecond) {
		var r result
		if b, err := limited.ReadFile(filepath.Join(dir, resultFile), maxBytes); err == nil && json.Unmarshal(b, &r) == nil && r.Request == id {
			if r.Error != "" {
				return "", errors.New(r.Error)
			}
			return r.Snapshot, nil
		}
		if ctx.Err() == nil && time.Since(began) < pickup {
			continue
		}
		if waiting, err := limited.ReadFile(request, maxBytes); err == nil && string(waiting) == id && os.Remove(request) == nil {
			return "", ErrNotTaken
		}
		if ctx.Err() != nil {
			return "", ErrUnfinished
		}
	}
}

// Serve calls take if a request waits, and stores the result for its sender.
func Serve(dir string, take func() (name string, err error)) error {
	request := filepath.Join(dir, requestFile)
	id, err := limited.ReadFile(request, maxBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err := errors.Join(err, os.Remove(request)); err != nil {
		return err
	}
	r := result{Request: string(id)}
	if r.Snapshot, err = take(); err != nil {
		r.Error = err.Error()
	}
	b, encodeErr := json.Marshal(r)
	return errors.Join(err, encodeErr, durable.Replace(filepath.Join(dir, resultFile), b, fileMode))
}
