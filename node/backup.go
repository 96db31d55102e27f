package node

import (
	"fmt"
	"strings"

	"carbonledger/node/audit"
	"carbonledger/node/bucket"
)

// openBackup returns the root of the registry backup (see internal/backuplayout), or nil if none is named. It reads
// nothing, so a backup that is unreachable does not prevent the start.
func (c *Config) openBackup() (audit.Log, error) {
	if c.Backup == "" {
		return nil, nil
	}
	if !strings.HasPrefix(c.Backup, bucket.Scheme) {
		return audit.Directory(c.Backup), nil
	}
	b, err := bucket.Open(c.Backup, nil)
	if err != nil {
		return nil, fmt.Errorf("node: --backup: %w", err)
	}
	return b, nil
}
