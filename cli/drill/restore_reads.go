package drill

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"carbonledger/cli/internal/privatebackup"
	"carbonledger/internal/backuplayout"
	"carbonledger/internal/readbackup"
	"carbonledger/node/audit"
)

// checkReads verifies the backup's read logs, which validators read in place. They pass only if every validator of the
// restored ledger has one that was once copied to its end.
func (d *restoreDrill) checkReads(ctx context.Context, b *privatebackup.Backup, v *audit.View) error {
	logs, err := readbackup.Verify(ctx, b.Read)
	if found, failed := b.Root.List(ctx, backuplayout.Reads, false); failed == nil && len(found) == 0 {
		d.found.Add("reads_verdict", "not checked")
		return errors.New("the backup has no read logs: let it copy from the validators themselves")
	}
	validators, failed := v.Validators()
	if err = errors.Join(err, failed); err != nil {
		d.found.Add("reads_verdict", "failed")
		return fmt.Errorf("the backup's read logs: %w", err)
	}
	copied := func(id string) bool { return logs[id] != nil && logs[id].Until != 0 }
	if lacking := slices.DeleteFunc(readbackup.IDs(validators), copied); len(lacking) > 0 {
		d.found.Add("reads_verdict", "not checked")
		return fmt.Errorf("the backup lacks the read logs %v: give it the address of every validator", lacking)
	}
	d.found.Add("reads_verdict", "passed")
	d.found.Add("reads_gaps", logsWithGaps(logs, readbackup.IDs(validators)))
	return nil
}

// logsWithGaps lists the logs that lack a period, or whose validator left before its log was copied to the end.
// Nothing can fill such a gap, so it does not fail the drill.
func logsWithGaps(logs map[string]*readbackup.Index, current []string) []string {
	ids := []string{}
	for id, log := range logs {
		if len(log.Gaps) > 0 || !log.Ended && !slices.Contains(current, id) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}
