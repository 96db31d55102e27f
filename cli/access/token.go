package access

import (
	"errors"
	"fmt"
	"time"

	"carbonledger/cli/exit"
	"carbonledger/cli/output"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func NewTokenCommand(g *Flags) *cobra.Command {
	var lasts time.Duration
	var methods []string
	cmd := &cobra.Command{
		Use:   "token",
		Short: "Create a bearer token that lets a program read as a party (any party)",
		Long: `Sign a bearer token with a party's key, for programs that cannot sign each request.
Anyone who holds it can read what the party may read (docs/reference/read-access.md), for
at most a day. Send it as "Authorization: Bearer TOKEN" to the API, or to a validator's
log, whose entries contain everyone's transactions. A token cannot submit transactions,
and stops working as soon as its key is revoked. Every validator accepts it, over TLS or
loopback. If --methods names AuthorizeFiles, it can also upload files and use the inbox.`,
		Example: `  carbonledger token --party auditor --key auditor.key --genesis genesis.toml --methods Blocks >token
  carbonledger audit https://wuhan:7091 --policy policy.txt --token-file token`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if g.Party == "" || g.Key == "" {
				return exit.Usage(errors.New("give --party ID and --key FILE: the token reads as that party"))
			}
			if lasts <= 0 || lasts > tx.LongestToken {
				return exit.Usage(fmt.Errorf("--for %s: a token may be valid for at most %s", lasts, tx.LongestToken))
			}
			f, err := g.Founding()
			if err != nil {
				return err
			}
			key, err := OpenKey(cmd, g.Key)
			if err != nil {
				return err
			}
			until := EndOfToken(lasts)
			token, err := tx.NewToken(f.Hash, g.Party, key, until, methods...)
			if errors.Is(err, tx.ErrSigner) {
				return err
			}
			if err != nil {
				return exit.Usage(err)
			}
			if g.JSON {
				r := output.Record{Title: "token"}
				r.Add("token", token)
				r.Add("until", until)
				return r.Print(cmd.OutOrStdout(), true)
			}
			_, err = fmt.Fprintln(cmd.OutOrStdout(), token)
			return err
		},
	}
	f := cmd.Flags()
	f.DurationVar(&lasts, "for", tx.LongestToken, "how long the token is valid")
	f.StringSliceVar(&methods, "methods", nil, "only for these `METHODS` of the API, comma-separated; Blocks also covers log entries")
	f.String(PassphraseFlag, "", "file with the passphrase of the key file")
	return cmd
}

// EndOfToken is when a token ends that is made now.
func EndOfToken(lasts time.Duration) tx.Instant {
	return tx.Instant(time.Now().Add(lasts).UnixMilli())
}
