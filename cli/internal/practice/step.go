package practice

import (
	"context"
	"crypto/rand"
	"fmt"
	"os/exec"
	"strings"

	"carbonledger/cli/localnet"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

func (n *network) runStep(ctx context.Context, s step) error {
	args := s.args()
	if s.NewKey != "" {
		party, _, _ := strings.Cut(s.Keys, " ")
		proven, err := n.newKey(ctx, s.NewKey, party)
		if err != nil {
			return fmt.Errorf("create the key %s: %w", s.NewKey, err)
		}
		args = append(args, proven)
	}
	return n.run(ctx, args...)
}

// newKey writes a key without a passphrase, and returns its proof for a party.
func (n *network) newKey(ctx context.Context, name, party string) (string, error) {
	key, err := tx.GenerateKey(tx.Ed25519, rand.Reader)
	if err != nil {
		return "", err
	}
	path := localnet.PartyKeyPath(n.dir, name)
	if err := keyfile.Write(path, key, "", keyfile.Options{Unprotected: true}); err != nil {
		return "", err
	}
	cmd := exec.CommandContext(ctx, n.program, "keys", "prove", path, "--party", party, "--config", n.path(localnet.Visitor+".toml"))
	cmd.Env = environment()
	proven, err := cmd.Output()
	return strings.TrimSpace(string(proven)), err
}
