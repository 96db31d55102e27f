package practice

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"strings"

	"carbonledger/cli/exit"
	"carbonledger/cli/localnet"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

// step is a command that prepares the network. Run and Keys are split at spaces.
type step struct {
	Run string
	// Keys names the keys that sign, if any. The first is also the name of the party.
	Keys string
	// NewKey names a key to create for that party. Its proof is appended to Run.
	NewKey string
	// NewParty is the party of NewKey, if the step opens its account.
	NewParty string
	// Files are written before the command runs, by their paths. The setup's Creates must cover them.
	Files map[string]string
}

func (s step) args() []string {
	args := strings.Fields(s.Run)
	for i, name := range strings.Fields(s.Keys) {
		key := localnet.PartyKeyPath(networkDir, name)
		if i == 0 {
			args = append(args, "--party", name, "--key", key, "--yes", "--resend", "--pending", networkDir)
		} else {
			args = append(args, "--cosign", key)
		}
	}
	return args
}

func (n *network) runStep(ctx context.Context, s step) error {
	for path, content := range s.Files {
		if err := os.WriteFile(path, []byte(content), 0o644); err != nil {
			return err
		}
	}
	if s.NewKey != "" {
		party, _, _ := strings.Cut(s.Keys, " ")
		proven, err := n.newKey(ctx, s.NewKey, cmp.Or(s.NewParty, party))
		if err != nil {
			return fmt.Errorf("create the key %s: %w", s.NewKey, err)
		}
		s.Run += " " + proven
	}
	args := s.args()
	for attempt := 1; ; attempt++ {
		var receipts, messages strings.Builder
		cmd := n.command(ctx, args...)
		cmd.Stdout, cmd.Stderr = &receipts, &messages
		err := cmd.Run()
		if err == nil {
			return nil
		}
		// --resend covers a submission. A step can also fail before that, in a read from a stalled validator.
		withoutEffect := cmd.ProcessState.ExitCode() == exit.Failed && receipts.Len() == 0
		if !withoutEffect || attempt == stepAttempts {
			return cmp.Or(context.Cause(ctx), fmt.Errorf("%w\n%s", err, strings.TrimSpace(messages.String()+receipts.String())))
		}
		_ = n.command(ctx, "status", "--wait", "--timeout", "1m").Run() // the next attempt reports a failure
	}
}

const stepAttempts = 5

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
	proven, err := n.command(ctx, "keys", "prove", path, "--party", party).Output()
	return strings.TrimSpace(string(proven)), err
}
