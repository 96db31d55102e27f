package operation

import (
	"errors"
	"fmt"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func newSetLogKeyCommand(g *access.Flags) *cobra.Command {
	var document string
	cmd := &cobra.Command{
		Use:   "set-log-key PUBLIC-KEY",
		Short: "Replace the key that signs the log's checkpoints (ministry)",
		Long: `Replace the log's key. First install the new key on every validator with
"carbonledger init log-key", which prints PUBLIC-KEY. Earlier receipts stay valid, and
policy files need no change. External witnesses, and programs that do not follow the
validator chain, must be given the new key.`,
		Example: "  carbonledger validator set-log-key ed25519:8f3a… --document K-2031-1 --party ministry --key ministry.key --cosign ministry-2.key",
		Args:    cobra.ExactArgs(1),
	}
	cmd.Flags().StringVar(&document, "document", "", "number of the document that orders the change")
	_ = cmd.MarkFlagRequired("document")
	return verbSeeing(g, cmd, nil, func(_ *cobra.Command, args []string) ([]tx.Operation, error) {
		key, err := tx.ParsePublicKey(args[0])
		if err != nil {
			return nil, exit.Usage(fmt.Errorf(`%w: give the public key that "carbonledger init log-key" printed`, err))
		}
		if key.Scheme != tx.Ed25519 {
			return nil, exit.Usage(errors.New("the log's key must be Ed25519"))
		}
		return []tx.Operation{{Operation: &tx.Operation_SetLogKey{SetLogKey: &tx.SetLogKey{LogKey: key.Key, Document: document}}}}, nil
	})
}
