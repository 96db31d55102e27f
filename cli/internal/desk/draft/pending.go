package draft

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"carbonledger/tx"
	"carbonledger/tx/durable"
	"carbonledger/tx/limited"
)

// Pending files are ordinary signed transactions, which "carbonledger submit" can send too.
const pendingSuffix = ".tx"

func (s *Store) pendingFile(id tx.ID) string {
	return filepath.Join(s.Dir, namePrefix+id.String()[:16]+pendingSuffix)
}

func (s *Store) keep(parts []Part) error {
	if s.Dir == "" {
		return errors.New("there is no directory for signed transactions: give --pending")
	}
	for i := range parts {
		raw, err := parts[i].signed.Marshal()
		if err == nil {
			err = durable.Replace(s.pendingFile(parts[i].ID), raw, 0o600)
		}
		if err != nil {
			return fmt.Errorf("save the signed transaction (see --pending): %w", err)
		}
	}
	return nil
}

func (s *Store) discard(parts []Part) (err error) {
	for i := range parts {
		if failed := os.Remove(s.pendingFile(parts[i].ID)); !errors.Is(failed, fs.ErrNotExist) {
			err = errors.Join(err, failed)
		}
	}
	return err
}

// recoverPending loads the transactions that this key signed for this network. Other desks may share the directory.
func (s *Store) recoverPending() error {
	if err := os.MkdirAll(s.Dir, 0o700); err != nil {
		return fmt.Errorf("create the directory for signed transactions (see --pending): %w", err)
	}
	files, err := os.ReadDir(s.Dir)
	if err != nil {
		return err
	}
	drafts := map[string]*Draft{}
	for _, file := range files {
		if !strings.HasPrefix(file.Name(), namePrefix) || filepath.Ext(file.Name()) != pendingSuffix {
			continue
		}
		raw, err := limited.ReadFile(filepath.Join(s.Dir, file.Name()), tx.MaxTransactionBytes)
		info, statErr := file.Info()
		if err = errors.Join(err, statErr); errors.Is(err, fs.ErrNotExist) {
			continue // another desk has just got its receipt
		} else if err != nil {
			return fmt.Errorf("read an unconfirmed transaction: %w", err)
		}
		p, err := readPart(s.Domain, raw)
		if err != nil || !p.signedBy(s.Key.Public()) {
			continue
		}
		reference, _, _ := strings.Cut(p.Body.Reference, ".")
		if drafts[reference] == nil {
			drafts[reference] = &Draft{ID: newID(), State: Unconfirmed, Created: info.ModTime(), Signed: info.ModTime()}
		}
		drafts[reference].Parts = append(drafts[reference].Parts, p)
	}
	for _, d := range drafts {
		slices.SortFunc(d.Parts, func(a, b Part) int { return strings.Compare(a.Body.Reference, b.Body.Reference) })
		if d.Parts[0].Body.Operations[0].GetPrepare() != nil {
			d.Route = Prepare
		}
		s.put(d)
	}
	return nil
}
