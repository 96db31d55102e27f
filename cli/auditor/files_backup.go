package auditor

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"sync"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/documents"
	stored "carbonledger/cli/internal/documents/backup"
	"carbonledger/cli/internal/documents/compare"
	"carbonledger/cli/internal/documents/inbox/service"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/cli/internal/privatebackup"
	"carbonledger/cli/output"
	"carbonledger/cli/terminal"
	"carbonledger/internal/fileref"
	"carbonledger/node/audit"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// backupArea is the uploads or the inbox of a registry backup.
type backupArea struct {
	*stored.Area
	root store.Backend
	// stores is what the document service would have after it has filled an empty store; nil if nothing was restored.
	stores *store.Set
	// count is the number of restored objects, and failure the first fault in the files of the backup.
	count   int
	failure error
}

func restoreArea(
	cmd *cobra.Command, b *privatebackup.Backup, name string, to *store.Set, now documents.Clocks,
) (a *backupArea, err error) {
	ctx := cmd.Context()
	a = &backupArea{stores: to}
	if a.Area, err = stored.ReadArea(ctx, b.Root, name); err != nil {
		return nil, err
	}
	var entries []stored.Entry
	expired := a.Expired(ctx, now, new(service.Retention))
	for key, e := range a.Entries {
		if name == stored.Uploads && e.Absent == "" || name == stored.Inbox && !expired[key] {
			entries = append(entries, e)
		}
	}
	bar := terminal.NewProgress(cmd, "restore the "+name)
	defer bar.End()
	var counting sync.Mutex
	var fetched uint64
	lost, err := stored.Restore(ctx, entries, func(ctx context.Context, e stored.Entry) error {
		_, err := stored.Fetch(ctx, b.Root, e.Key, to)
		counting.Lock()
		defer counting.Unlock()
		fetched++
		bar.Set(fetched, uint64(len(entries)))
		return err
	})
	a.count, a.failure = len(entries)-len(lost), a.Damage
	if len(lost) > 0 {
		a.failure = fmt.Errorf("%d objects are missing or damaged, such as %w", len(lost), lost[0])
	}
	return a, err
}

// checkRequests fails for an open request whose transactions the backup lacks. The inventory does not list those that
// the service lost before they were copied.
func (a *backupArea) checkRequests(ctx context.Context, b *privatebackup.Backup, v *audit.View, now documents.Clocks) error {
	return service.EachOpen(ctx, a.stores, now, func(id, bodies string, last tx.ID) error {
		if _, decided, err := v.Receipt(last); err != nil || decided || a.stores.Has(ctx, bodies) {
			return err
		}
		if _, err := stored.Fetch(ctx, b.Root, bodies, a.stores); err != nil { // a running backup may have added them
			return fmt.Errorf("the open request %s cannot be loaded: %w: ask its sender to withdraw it and send a new one", id, err)
		}
		return nil
	})
}

// useBackup prepares the comparison if the source is a registry backup.
func (e *evidenceFiles) useBackup(cmd *cobra.Command, g *access.Flags, network tx.Domain) error {
	ctx := cmd.Context()
	b, _, err := privatebackup.Find(ctx, g, e.source)
	switch {
	case errors.Is(err, privatebackup.ErrNotFound):
		return nil
	case err != nil:
		return fmt.Errorf("--files: %w", err)
	case cmd.Flags().Changed("follow"):
		return exit.Usage(errors.New("--files would read the whole backup in each round of --follow: run it as a separate audit"))
	}
	if err := b.Check(ctx, network); err != nil {
		return fmt.Errorf("--files: %w", err)
	}
	area, err := stored.ReadArea(ctx, b.Root, stored.Uploads)
	if err != nil {
		return fmt.Errorf("--files: %w", err)
	}
	e.backup, e.index = &backupArea{Area: area, root: b.Root}, fileIndex{lateFrom: area.LogSize, late: map[string]bool{}}
	return nil
}

// hasIntact reports whether the area has a file with the hash that the ledger names.
func (a *backupArea) hasIntact(ctx context.Context, file fileref.Ref) (bool, error) {
	if a.stores != nil {
		return a.stores.Has(ctx, uploadKey(file)), nil // restoring has hashed it
	}
	err := store.Verify(ctx, a.root, keyInBackup(file))
	if stored.Lost(err) {
		return false, nil
	}
	return err == nil, err
}

func uploadKey(f fileref.Ref) string { return stored.Uploads + "/" + f.Sender + "/" + f.SHA256 }

// absentStates are those of a file for which the inventory has an entry, and the area no good copy.
var absentStates = map[string]fileState{
	"": fileLost, documents.Missing: fileLost, documents.Unchecked: fileNotChecked, documents.WrittenOff: fileWrittenOff,
}

// lookUp returns the states of a folder's files by hash. As in the service, the upload of any of a hash's senders will do.
func (e *evidenceFiles) lookUp(ctx context.Context, _ fileref.Folder, filed []compare.File) (map[string]fileState, error) {
	states := map[string]fileState{}
	for _, file := range filed {
		old, seen := states[file.SHA256]
		if old == fileEqual {
			continue
		}
		entry, listed := e.backup.Entries[uploadKey(file.Ref)]
		intact, err := e.backup.hasIntact(ctx, file.Ref)
		switch {
		case err != nil:
			return nil, err
		case intact:
			states[file.SHA256] = fileEqual
			e.found.equal++
		case listed && old != fileLost:
			states[file.SHA256] = absentStates[entry.Absent]
		case seen:
		case e.index.late[file.SHA256]:
			states[file.SHA256] = fileNotChecked
		default:
			states[file.SHA256] = fileNotUploaded
		}
	}
	return states, ctx.Err()
}

// RestoreDocuments restores the files and the inbox of a backup into a directory, and looks for every file that the
// ledger names. It adds the findings to a result, and returns why they fail a drill.
func RestoreDocuments(cmd *cobra.Command, b *privatebackup.Backup, dir string, v *audit.View, r *output.Record) error {
	ctx := cmd.Context()
	spool, err := store.NewSpool(filepath.Join(dir, "spool"))
	if err != nil {
		return err
	}
	stores, err := store.Open(ctx, store.Config{
		Backends: []store.Backend{store.Directory(filepath.Join(dir, "files"))}, Spool: spool, Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		return err
	}
	now := documents.Clocks{Local: time.Now(), Ledger: v.Head().Time}
	inbox, err := restoreArea(cmd, b, stored.Inbox, stores, now)
	if err != nil {
		return err
	}
	files, err := restoreArea(cmd, b, stored.Uploads, stores, now)
	if err != nil {
		return err
	}
	e := &evidenceFiles{backup: files, restoring: true, index: fileIndex{lateFrom: files.LogSize, late: map[string]bool{}}}
	defer e.index.remove()
	e.failure = e.compare(cmd, v)
	if files.Damage != nil && inbox.Damage != nil && len(files.Entries)+len(inbox.Entries) == 0 { // it copies no service
		r.Add("files_verdict", "not checked")
		r.Add("inbox_verdict", "not checked")
		return e.failure
	}
	e.failure = errors.Join(e.failure, files.failure)
	e.add(r)
	if inbox.failure == nil {
		inbox.failure = inbox.checkRequests(ctx, b, v, now)
	}
	if inbox.failure != nil {
		r.Add("inbox_verdict", "failed")
		return errors.Join(e.failure, inbox.failure)
	}
	r.Add("inbox_verdict", "passed")
	r.Add("inbox_objects", inbox.count)
	return e.failure
}
