package demo

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/local"
	"carbonledger/internal/fileref"
	"carbonledger/tx"
)

const parallelUploads = 8

// uploader gives the document service the files that the demo's transactions name.
type uploader struct {
	service *local.Process
	client  *documents.Client
	domain  tx.Domain
	keys    keyring

	mu     sync.Mutex
	stored map[upload]bool
}

type upload struct{ sender, sha256 string }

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
	u.mu.Lock()
	defer u.mu.Unlock()
	due, err := u.missing(transactions, contents)
	if err != nil || len(due) == 0 {
		return err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var all sync.WaitGroup
	slots := make(chan struct{}, parallelUploads)
	for file, sender := range due {
		slots <- struct{}{}
		all.Go(func() {
			if err := u.put(ctx, sender, file, contents[file.sha256]); err != nil {
				cancel(fmt.Errorf("upload a file of %s: %w", file.sender, err))
			}
			<-slots
		})
	}
	all.Wait()
	for file := range due {
		u.stored[file] = ctx.Err() == nil
	}
	return context.Cause(ctx)
}

// missing returns the named files that are not stored yet, each with its sender's client.
func (u *uploader) missing(transactions [][]byte, contents map[string][]byte) (map[upload]*documents.Client, error) {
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
	due, clients := map[upload]*documents.Client{}, map[string]*documents.Client{}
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
		due[file] = clients[ref.Sender]
	}
	return due, nil
}

// put retries while the service starts, or while its validator is down or does not know the sender yet.
func (u *uploader) put(ctx context.Context, sender *documents.Client, file upload, content []byte) error {
	ctx, cancel := context.WithTimeout(ctx, submitPatience)
	defer cancel()
	for {
		err := sender.Upload(ctx, file.sender, file.sha256, bytes.NewReader(content), int64(len(content)))
		if !documents.Unavailable(err) && documents.StatusOf(err) != http.StatusUnauthorized {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-u.service.Done():
			return errors.New("the document service has stopped:\n" + u.service.Tail())
		case <-time.After(100 * time.Millisecond):
		}
	}
}
