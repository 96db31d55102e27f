package server

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/admission"
	"carbonledger/cli/internal/documents/catalog"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/internal/fileref"
	"carbonledger/node/api"
	"carbonledger/node/api/filedata"
	"carbonledger/tx"

	"golang.org/x/sync/errgroup"
)

const (
	// parallelFiles are checked or copied at once.
	parallelFiles = 8
	// maxErrors bounds those in a summary.
	maxErrors = 5
)

// repair verifies and repairs the copies of an upload, and records the result.
func (s *Server) repair(ctx context.Context, id string) (h store.Health, err error) {
	// Nothing deletes a named file. Without the lock, a throttled caller's check does not delay that of another.
	if named, _ := s.catalog.IsNamed(id); named {
		if h, err = s.stores.Repair(ctx, keyOf(id)); h.Copies > 0 {
			return h, s.record(ctx, id, h, err)
		}
	}
	err = s.locks.run(ctx, id, func() (err error) {
		h, err = s.stores.Repair(ctx, keyOf(id))
		return s.record(ctx, id, h, err)
	})
	if h.Copies == 0 && s.restorer.refill(ctx, id, err) {
		h, err = s.stores.Repair(ctx, keyOf(id))
		h.Restored = h.Copies
	}
	return h, err
}

// record updates the catalog after an upload was read, and passes the read's error on.
func (s *Server) record(ctx context.Context, id string, h store.Health, failure error) error {
	named, namedErr := s.catalog.IsNamed(id)
	if named && h.Copies == 0 && store.Refused(failure) != "" {
		s.metrics.unreadable.Store(id, nil)
	}
	if h.Copies > 0 {
		s.metrics.unreadable.Delete(id)
		return errors.Join(failure, s.catalog.SetUpload(id, &catalog.Upload{Size: h.Size, Permanent: named}))
	}
	if !errors.Is(failure, fs.ErrNotExist) && !errors.Is(failure, store.ErrDamaged) {
		return failure
	}
	upload, known, err := s.catalog.Upload(id)
	if known && errors.Is(failure, fs.ErrNotExist) && s.wasRemoved(ctx, id) { // at another instance
		err = s.catalog.SetUpload(id, nil)
	} else if known && named && !upload.Lost {
		s.log.Error("no store has a good copy of a file", "key", keyOf(id))
		err = s.catalog.SetUpload(id, &catalog.Upload{Size: upload.Size, Lost: true})
	}
	return errors.Join(failure, err, namedErr)
}

// result classifies a file of which no good copy was found.
func (s *Server) result(mentions []documents.File, failure error) string {
	unknown := slices.ContainsFunc(mentions, func(f documents.File) bool { return s.catalog.Unknown(catalog.ID(&f.Ref)) })
	switch {
	case errors.Is(failure, store.ErrDamaged):
		return documents.Damaged
	case !errors.Is(failure, fs.ErrNotExist):
		return documents.Unchecked
	case s.known(mentions):
		return documents.Missing
	case unknown && s.writtenOff():
		return documents.WrittenOff
	case unknown:
		return documents.Unchecked
	case slices.ContainsFunc(mentions, func(f documents.File) bool { return !f.Superseded }):
		return documents.NotUploaded
	}
	return documents.Superseded
}

func (s *Server) writtenOff() bool {
	return s.config.WriteOff != "" && s.config.WriteOff == s.catalog.Since()
}

// checkFile returns the result for one hash in one folder, and the fault behind Unrepaired or Unchecked.
func (s *Server) checkFile(ctx context.Context, mentions []documents.File) (result string, failure error) {
	var best store.Health
	for _, file := range candidates(mentions) {
		h, err := s.repair(ctx, catalog.ID(&file.Ref))
		best.Copies, best.Archived = max(best.Copies, h.Copies), max(best.Archived, h.Archived)
		best.Restored += h.Restored
		if err != nil {
			failure = store.Worse(failure, err)
		}
	}
	switch {
	case best.Copies == 0 && store.Refused(failure) != "":
		return documents.Unchecked, failure
	case best.Copies == 0:
		return s.result(mentions, failure), onlyFault(failure)
	case best.Copies+best.Archived < len(s.stores.Replicas):
		return documents.Unrepaired, failure
	case best.Copies < len(s.stores.Replicas):
		return documents.Archived, nil
	case best.Restored > 0:
		return documents.Repaired, nil
	}
	return documents.Intact, nil
}

// scope selects the files of a check. The zero value selects all.
type scope struct {
	// prefix is a folder or firms/ID, with a final slash.
	prefix string
	year   tx.Year
}

// report collects the outcome of a check. It is safe for concurrent use.
type report struct {
	// send gets an event for each mention of a file that is not intact, and describe words an error for the reader.
	send     func(documents.CheckEvent)
	describe func(error) string

	mu      sync.Mutex
	checked int
	summary documents.CheckSummary
}

func newReport(send func(documents.CheckEvent), describe func(error) string) *report {
	return &report{send: send, describe: describe, summary: documents.CheckSummary{Results: map[string]int{}, Errors: []string{}}}
}

func (r *report) add(mentions []documents.File, result string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.checked++
	r.summary.Results[result]++
	for i := 0; i < len(mentions) && result != documents.Intact; i++ {
		mentions[i].Uploaded = result != documents.NotUploaded && result != documents.Superseded
		r.send(documents.CheckEvent{Checked: r.checked, File: &mentions[i], Result: result})
	}
}

func (r *report) fail(errs ...error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, err := range errs {
		if err != nil && len(r.summary.Errors) < maxErrors && !slices.Contains(r.summary.Errors, r.describe(err)) {
			r.summary.Errors = append(r.summary.Errors, r.describe(err))
		}
	}
}

func (r *report) progress(summary *documents.CheckSummary) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.send(documents.CheckEvent{Checked: r.checked, Summary: summary})
}

// check verifies and repairs named files, with memory that does not grow with their number.
func (s *Server) check(ctx context.Context, in scope, r *report) {
	r.summary.RecordedSince = s.catalog.Since()
	var workers errgroup.Group
	workers.SetLimit(parallelFiles)
	err := s.catalog.Each(ctx, in.prefix, "", func(mentions []documents.File) error {
		if _, year := mentions[0].Folder.Firm(); in.year == 0 || in.year == year {
			workers.Go(func() error {
				result, err := s.checkFile(ctx, mentions)
				r.add(mentions, result)
				r.fail(err)
				return nil
			})
		}
		return ctx.Err()
	})
	if r.fail(err, workers.Wait()); in != (scope{}) {
		return
	}
	admission.Postpone(ctx, func(ctx context.Context) { r.fail(s.sweep(ctx, func(loss error) { r.fail(loss) })) })
	if len(r.summary.Errors) == 0 {
		r.fail(s.catalog.SetLastCheck(catalog.Check{Ended: time.Now(), NotUploaded: r.summary.Results[documents.NotUploaded]}))
	}
	s.log.Info("checked all files", "results", r.summary.Results, "errors", r.summary.Errors)
}

// admitCheck lets the readers of a folder check it, and those who read all files check anything.
func (s *Server) admitCheck(r *http.Request) (in scope, caller documents.Caller, err error) {
	query := r.URL.Query()
	folder, firm := fileref.Folder(query.Get("folder")), query.Get("entity")
	year, _ := strconv.ParseUint(query.Get("year"), 10, 16)
	if in.year = tx.Year(year); query.Has("year") && api.CheckYear(in.year) != nil {
		return in, caller, documents.Invalid("%.20q is not a data year: give one such as 2026", query.Get("year"))
	}
	if folder != "" {
		if err := folder.Check(); err != nil {
			return in, caller, documents.Invalid("%v", err)
		}
		in.prefix = string(folder) + "/"
		firm, in.year = folder.Firm()
	} else if firm != "" {
		in.prefix = "firms/" + firm + "/"
	}
	caller, err = s.authorize(r, &filedata.AuthorizeFilesRequest{Party: firm, Year: in.year, Opening: folder.Opening()})
	if err == nil && in.prefix == "" && !readsAll(caller) {
		err = documents.Denied("only the registry, the ministry and auditors may check all files: name a company and a year, or a project")
	}
	return in, caller, err
}

func readsAll(c documents.Caller) bool {
	return c.Role == tx.Registry || c.Role == tx.Ministry || c.Role == tx.Auditor
}

func (s *Server) serveCheck(w http.ResponseWriter, r *http.Request) error {
	in, caller, err := s.admitCheck(r)
	if err != nil {
		return err
	}
	ctx := r.Context()
	if err := s.sync(ctx); err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/x-ndjson")
	w.Header().Set("X-Accel-Buffering", "no")
	out := newReport(func(e documents.CheckEvent) { // a failed write cancels ctx
		if json.NewEncoder(w).Encode(e) == nil && e.File == nil {
			_ = http.NewResponseController(w).Flush()
		}
	}, func(err error) string {
		if readsAll(caller) {
			return err.Error()
		}
		return forCaller(err).Message
	})
	var beat sync.WaitGroup
	beating, stop := context.WithCancel(ctx)
	beat.Go(func() { every(beating, time.Second/2, func() { out.progress(nil) }) })
	if in == (scope{}) {
		admission.Postpone(ctx, s.restorer.run)
	}
	out.fail(s.stores.Probe(ctx, in == scope{})...)
	s.check(ctx, in, out)
	stop()
	beat.Wait()
	out.progress(&out.summary)
	return nil
}
