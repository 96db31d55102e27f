package catalog

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/internal/fileref"
	"carbonledger/node/api"
	"carbonledger/node/api/filedata"
	"carbonledger/state/rule"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

const (
	// idleInterval is long because each scan is a line in a validator's read log. Requests start their own.
	idleInterval  = 5 * time.Minute
	pingInterval  = 5 * time.Second
	retryInterval = 2 * time.Second
	// minInterval bounds the scans that anonymous requests can cause.
	minInterval = 20 * time.Millisecond
)

// Archive reads a file of a copy of the log.
type Archive func(ctx context.Context, path string) ([]byte, error)

// Follower keeps a catalog up to date with the ledger.
type Follower struct {
	// Current is whether the last scan reached the end of the log, and a validator still answers.
	Current atomic.Bool

	catalog *Catalog
	ledger  *api.Client
	archive Archive
	log     *slog.Logger

	wake chan struct{}
	next atomic.Pointer[round]
	// differsSince is when the log began to differ from the catalog; zero while it does not.
	differsSince time.Time
}

// round is one scan, which everybody who asked before its start shares.
type round struct {
	done chan struct{}
	err  error
}

// NewFollower needs a client that may call ScanFiles. archive may be nil while the validators have all entries.
func NewFollower(c *Catalog, ledger *api.Client, archive Archive, log *slog.Logger) *Follower {
	f := &Follower{catalog: c, ledger: ledger, archive: archive, log: log, wake: make(chan struct{}, 1)}
	f.next.Store(&round{done: make(chan struct{})})
	return f
}

// Sync returns once the catalog has everything that the ledger had when it was called.
func (f *Follower) Sync(ctx context.Context) error {
	r := f.next.Load()
	select {
	case f.wake <- struct{}{}:
	default:
	}
	select {
	case <-r.done:
		return r.err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Run scans the log until ctx ends.
func (f *Follower) Run(ctx context.Context) {
	var reported time.Time
	for ctx.Err() == nil {
		r := f.next.Swap(&round{done: make(chan struct{})})
		r.err = f.catchUp(api.WithConfirmation(ctx, new(api.Confirmation)))
		was := f.Current.Swap(r.err == nil)
		close(r.done)
		pause := idleInterval
		if r.err != nil {
			pause = retryInterval
			if ctx.Err() == nil && (was || time.Since(reported) > time.Minute) {
				f.log.Error("cannot read the ledger", "error", r.err)
				reported = time.Now()
			}
		} else if !was {
			f.log.Info("the catalog is up to date")
		}
		time.Sleep(minInterval)
		f.wait(ctx, pause)
	}
}

// wait returns when the next scan is due, or when no validator answers.
func (f *Follower) wait(ctx context.Context, pause time.Duration) {
	for due := time.After(pause); ; {
		select {
		case <-ctx.Done():
		case <-f.wake:
		case <-due:
		case <-time.After(pingInterval):
			if f.ping(ctx) {
				continue
			}
			f.Current.Store(false)
		}
		return
	}
}

// ping asks a public question, which leaves no line in a read log.
func (f *Follower) ping(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, documents.LedgerTimeout)
	defer cancel()
	_, err := f.ledger.ListInstruments(ctx, &api.ListInstrumentsRequest{})
	return err == nil
}

func (f *Follower) catchUp(ctx context.Context) error {
	for {
		page, err := f.nextPage(ctx)
		if err == nil {
			err = f.catalog.Append(page)
		}
		if err != nil {
			return err
		}
		if page.Next == page.LogSize {
			return f.beginRecord(ctx)
		}
	}
}

func (f *Follower) beginRecord(ctx context.Context) error {
	if f.catalog.Since() != "" {
		return nil
	}
	status, err := f.ledger.Status(ctx, &api.StatusRequest{})
	if err != nil {
		return err
	}
	return f.catalog.beginRecord(status.Head.Chain.ScriptClock)
}

func (f *Follower) nextPage(ctx context.Context) (*filedata.ScanFilesResponse, error) {
	at, err := f.catalog.Position()
	if err != nil {
		return nil, err
	}
	page, err := filedata.NewFilesClient(f.ledger.Conn()).ScanFiles(ctx, &filedata.ScanFilesRequest{After: at.Next})
	if api.IsDenied(err) {
		return nil, fmt.Errorf("%w: give the service a key of the registry or of an auditor", err)
	} else if err != nil {
		return nil, err
	}
	if !bytes.Equal(page.PreviousLeaf, at.Leaf) {
		return nil, f.differs()
	}
	f.differsSince = time.Time{}
	// A newer version may name files in fields that this program drops, and those files would expire.
	if page.ProtocolVersion > rule.ProtocolVersion {
		return nil, fmt.Errorf("the network runs protocol version %d: upgrade the document service", page.ProtocolVersion)
	}
	if len(page.ArchivedLeaves) > 0 {
		err = f.readArchived(ctx, at.Next, page)
	}
	return page, err
}

// differs starts the catalog again, unless the node may just be a moment behind the one that was asked before.
func (f *Follower) differs() error {
	if f.differsSince.IsZero() {
		f.differsSince = time.Now()
	}
	if time.Since(f.differsSince) < retryInterval {
		return errors.New("the log lacks entries that the catalog has")
	}
	f.log.Warn("the log was cut; rebuilding the catalog")
	return errors.Join(errors.New("the catalog is being rebuilt"), f.catalog.Reset(time.Now()))
}

// readArchived completes a page from the archive, whose entries must have the validator's leaf hashes.
func (f *Follower) readArchived(ctx context.Context, first uint64, page *filedata.ScanFilesResponse) error {
	if f.archive == nil {
		return fmt.Errorf("the validator has dropped old entries of the log: give --archive %s, or a backup", page.ArchiveUrl)
	}
	bundle, err := f.archive(ctx, proof.Tile{Entries: true, Index: first / proof.TileWidth, Width: proof.TileWidth}.Path())
	if err != nil {
		return fmt.Errorf("--archive: %w", err)
	}
	entries, err := proof.SplitBundle(bundle, proof.TileWidth)
	for i := 0; err == nil && i < len(page.ArchivedLeaves); i++ {
		index := first + uint64(i)
		entry := entries[index%proof.TileWidth]
		if leaf := proof.LeafHash(entry); !bytes.Equal(leaf[:], page.ArchivedLeaves[i]) {
			return fmt.Errorf("--archive: entry %d is damaged or belongs to another log: use another copy", index)
		}
		err = fileref.InEntry(entry, func(r *tx.Receipt, o *tx.Operation) {
			page.Operations = append(page.Operations, filedata.FileOperation{Index: index, Time: r.Time, Sender: r.Party, Operation: *o})
		})
	}
	return err
}
