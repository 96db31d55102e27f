package practice

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
)

// awaitCheckpoints waits until an audit of each validator's log reaches the ledger's height. A checkpoint follows a
// moment after its blocks, so an audit directly after the setup would otherwise miss the last steps.
func (n *network) awaitCheckpoints(ctx context.Context) error {
	services, err := n.services()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, startTime)
	defer cancel()
	var status struct{ Nodes []struct{ Height uint64 } }
	if err := n.decode(ctx, &status, "status", "--wait"); err != nil {
		return err
	}
	var height uint64
	for _, node := range status.Nodes {
		height = max(height, node.Height)
	}
	for _, s := range services[:len(services)-1] {
		var auditErr error
		err := await(ctx, func() bool {
			var audit struct{ Height uint64 }
			auditErr = n.decode(ctx, &audit, "audit", "http://"+s.HTTPListen,
				"--policy", n.path("policy.txt"), "--party", "auditor", "--key", n.path("keys/auditor.key"))
			return auditErr == nil && audit.Height >= height
		})
		if err != nil {
			return fmt.Errorf("wait for a checkpoint of %s at height %d: %w", s.name, height, errors.Join(err, auditErr))
		}
	}
	return nil
}

// decode executes a command and reads its JSON output into result.
func (n *network) decode(ctx context.Context, result any, args ...string) error {
	var stderr strings.Builder
	cmd := n.command(ctx, append(args, "--json")...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return fmt.Errorf("%s: %w\n%s", args[0], err, strings.TrimSpace(stderr.String()))
	}
	return json.Unmarshal(out, result)
}
