package practice

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
)

// setPrimarySite adds the site, if there is one, to the configuration of each validator.
func (n *network) setPrimarySite(site string) error {
	if site == "" {
		return nil
	}
	names, err := n.names()
	if err != nil {
		return err
	}
	for _, name := range names[:len(names)-1] {
		path := n.path(name + ".toml")
		config, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		if err := os.WriteFile(path, fmt.Appendf(config, "primary-site = %q\n", site), 0o600); err != nil {
			return err
		}
	}
	return nil
}

// awaitLeaderAt waits until a validator at the site leads. A leader elsewhere hands over only after ten leases.
func (n *network) awaitLeaderAt(ctx context.Context, site string) error {
	if site == "" {
		return nil
	}
	names, err := n.names()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, startTime)
	defer cancel()
	type node struct{ Site, Role string }
	var statusErr error
	err = await(ctx, func() bool {
		var status struct{ Nodes []node }
		statusErr = n.decode(ctx, &status, "status", "--wait", "--data", n.path("nodes/"+names[0]))
		return statusErr == nil && slices.Contains(status.Nodes, node{site, "Leader"})
	})
	if err != nil {
		return fmt.Errorf("wait for a leader in %s: %w", site, errors.Join(err, statusErr))
	}
	return nil
}
