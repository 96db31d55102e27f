package demo

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/local"
	"carbonledger/internal/fileref"
	"carbonledger/tx"

	"golang.org/x/sync/errgroup"
)

const parallelUploads = 32

// uploader gives the document service the files that the demo's transactions name.
type uploader struct {
	service *local.Process
	client  *documents.Client
	domain  tx.Domain
	keys    keyring

	mu sync.Mutex
	// stored has the files that are uploaded, or on their way.
	stored map[upload]bool

	// background runs the uploads of the steps, one step at a time.
	background errgroup.Group
	turn       sync.Mutex
	failed     atomic.Bool
}

type upload struct{ sender, sha256 string }

// dueUpload has a file's content, and the client of its sender.
type dueUpload struct {
	upload
	client  *documents.Client
	content []byte
}

// startDocuments starts the service, which waits for the validators by itself.
func (d *demo) startDocuments(keys keyring) error {
	service, err := d.net.StartDocuments()
	web := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: parallelUploads}}
	d.files = &uploader{
		service: service, client: &documents.Client{URLs: []string{d.net.DocumentsURL()}, HTTP: web},
		domain: d.net.Document.Hash(), keys: keys, stored: map[upload]bool{},
	}
	d.closers = append(d.closers, func() error { web.CloseIdleConnections(); return nil })
	return err
}

// keysOfYears returns the keys of a party of the market years or of their CCER projects.
func (d *demo) keysOfYears(party string) ([]tx.PrivateKey, error) {
	if d.projects != nil && d.projects.Keys(party) != nil {
		return d.projects.Keys(party), nil
	}
	return d.plan.Keys(party)
}

// store uploads what accepted transactions name, each file as its sender. contents are by SHA-256.
func (u *uploader) store(ctx context.Context, transactions [][]byte, contents map[string][]byte) error {
	due, err := u.missing(transactions, contents)
	if err != nil {
		return err
	}
	return u.putAll(ctx, due)
}

// storeLater is store in the background. A later call, or finish, returns its error.
func (u *uploader) storeLater(ctx context.Context, transactions [][]byte, contents map[string][]byte) error {
	if u.failed.Load() {
		return u.background.Wait()
	}
	due, err := u.missing(transactions, contents)
	if len(due) > 0 {
		u.background.Go(func() error {
			err := u.putAll(ctx, due)
			u.failed.CompareAndSwap(false, err != nil)
			return err
		})
	}
	return err
}

// finish waits for all uploads. It also fails if the service has stopped since: nobody could fetch the files.
func (u *uploader) finish() error {
	if err := u.background.Wait(); err != nil || u.service.Running() {
		return err
	}
	return u.stopped()
}

func (u *uploader) stopped() error {
	return errors.New("the document service has stopped:\n" + u.service.Tail())
}

// beforeClosures waits for the uploads if the transactions close an account, which could not upload afterwards.
func (u *uploader) beforeClosures(transactions [][]byte) error {
	for _, raw := range transactions {
		var signed tx.Transaction
		var body tx.Body
		if signed.Unmarshal(raw) != nil || body.Unmarshal(signed.Body) != nil {
			continue // the ledger rejects it
		}
		for _, o := range body.Operations {
			if o.GetMergeAccounts() != nil || o.GetCloseAccount() != nil {
				return u.background.Wait()
			}
		}
	}
	return nil
}

func (u *uploader) putAll(ctx context.Context, due []dueUpload) error {
	u.turn.Lock()
	defer u.turn.Unlock()
	all, ctx := errgroup.WithContext(ctx)
	all.SetLimit(parallelUploads)
	for _, file := range due {
		all.Go(func() error {
			if err := u.put(ctx, file); err != nil {
				u.mu.Lock()
				defer u.mu.Unlock()
				delete(u.stored, file.upload)
				return fmt.Errorf("upload a file of %s: %w", file.sender, err)
			}
			return nil
		})
	}
	return all.Wait()
}

// missing returns the named files that are not stored yet, and marks them as stored.
func (u *uploader) missing(transactions [][]byte, contents map[string][]byte) (due []dueUpload, _ error) {
	var named []fileref.Ref
	for _, raw := range transactions {
		decoded, err := tx.Decode(raw)
		if err != nil {
			return nil, err
		}
		for i := range decoded.Body.Operations {
			named = append(named, fileref.Named(decoded.Body.Party, &decoded.Body.Operations[i], nil)...)
		}
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	clients := map[string]*documents.Client{}
	for _, ref := range named {
		file := upload{ref.Sender, ref.SHA256}
		if u.stored[file] {
			continue
		}
		if contents[ref.SHA256] == nil {
			return nil, fmt.Errorf("the scenario has no file for %s/%s", ref.Folder, ref.Record)
		}
		if clients[ref.Sender] == nil {
			keys, err := u.keys(ref.Sender)
			if err != nil {
				return nil, err
			}
			clients[ref.Sender] = u.client.As(u.domain, ref.Sender, keys[0])
		}
		due, u.stored[file] = append(due, dueUpload{file, clients[ref.Sender], contents[ref.SHA256]}), true
	}
	return due, nil
}

// put retries while the service starts, or while its validator is down or does not know the sender yet.
func (u *uploader) put(ctx context.Context, file dueUpload) error {
	ctx, cancel := context.WithTimeout(ctx, submitPatience)
	defer cancel()
	for {
		err := file.client.Upload(ctx, file.sender, file.sha256, bytes.NewReader(file.content), int64(len(file.content)))
		if !documents.Unavailable(err) && documents.StatusOf(err) != http.StatusUnauthorized {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-u.service.Done():
			return u.stopped()
		case <-time.After(100 * time.Millisecond):
		}
	}
}
