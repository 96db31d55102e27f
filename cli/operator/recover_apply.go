package operator

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"carbonledger/cli/access"
	"carbonledger/cli/heap"
	"carbonledger/cli/internal/asowner"
	"carbonledger/cli/internal/ceremony"
	"carbonledger/cli/output"
	"carbonledger/cli/terminal"
	"carbonledger/genesis"
	"carbonledger/node/datadir"
	"carbonledger/node/recovery"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
	"carbonledger/tx/limited"

	"github.com/spf13/cobra"
)

// foundingOf reads the genesis document of --genesis, or else the one in the data directory, as a node does.
func foundingOf(g *access.Flags, data string) (tx.Founding, error) {
	if _, err := os.Stat(datadir.GenesisFile(data)); err == nil && g.Genesis == "" {
		g.Genesis = datadir.GenesisFile(data)
	}
	return g.Founding()
}

// recoveryTarget holds the flags of the commands that store a refounding in a data directory.
type recoveryTarget struct {
	data, logKey, logKeyPassphrase string
	// ownKey is set if logKey names a key of this validator alone. A wrapped key is shared, so it cannot be one.
	ownKey bool
}

func (t *recoveryTarget) addFlags(cmd *cobra.Command, data string) {
	f := cmd.Flags()
	f.StringVar(&t.data, "data", "", data)
	f.StringVar(&t.logKey, "log-key", "", "`FILE` with the log's new key")
	f.StringVar(&t.logKeyPassphrase, "log-key-passphrase-file", "", "`FILE` with the passphrase of --log-key, if it differs from the data directory's")
	f.String(access.PassphraseFlag, "", "file with the passphrase of the key files")
	_ = cmd.MarkFlagRequired("data")
}

// secrets reads the directory's passphrase and the log key, which is nil if none is given.
func (t *recoveryTarget) secrets(cmd *cobra.Command) (passphrase string, logKey *tx.PrivateKey, err error) {
	if passphrase, err = access.NodePassphrase(cmd, t.data); err != nil || t.logKey == "" {
		return passphrase, nil, err
	}
	if !t.ownKey && !access.IsExternal(t.logKey) {
		b, err := ceremony.ReadBundle(t.logKey)
		if err != nil {
			return "", nil, err
		}
		if b.WrappedKey != nil {
			key, err := unwrapLogKey(b, t.data, passphrase)
			return passphrase, &key, err
		}
	}
	if t.logKeyPassphrase != "" {
		if err := cmd.Flags().Set(access.PassphraseFlag, t.logKeyPassphrase); err != nil {
			return "", nil, err
		}
	}
	key, err := access.OpenKey(cmd, t.logKey)
	if errors.Is(err, keyfile.ErrPassphrase) && t.logKeyPassphrase == "" {
		err = fmt.Errorf("%w: if it has its own passphrase, give --log-key-passphrase-file", err)
	}
	return passphrase, &key, err
}

// signer returns the directory's signer, already running: asOwner would start it with mixed user ids.
func (t *recoveryTarget) signer(cmd *cobra.Command) (keyfile.Signer, error) {
	if file := datadir.NodeKeyFile(t.data); access.IsExternal(file) {
		if _, err := access.OpenKey(cmd, file); err != nil {
			return nil, err
		}
	}
	return access.Signer(cmd)
}

// asOwner calls f as the owner of a data directory. The path that f gets is absolute if the owner differs, since
// that user may be unable to search the current directory.
func asOwner(data string, f func(data string) error) error {
	absolute, err := filepath.Abs(data)
	if err != nil {
		return err
	}
	self := os.Geteuid()
	return asowner.Do(data, func() error {
		if os.Geteuid() != self {
			return f(absolute)
		}
		return f(data)
	})
}

const startAsUsual = "start the validator with its usual configuration: systemctl start carbonledger, or carbonledger node --config FILE"

func newRecoverApplyCommand(g *access.Flags) *cobra.Command {
	var t recoveryTarget
	var a recovery.Application
	var copies copySources
	cmd := &cobra.Command{
		Use:   "apply FILE",
		Short: "Apply a signed refounding to the data directory that continues (operator)",
		Long: `Apply a refounding that the ministry, the registry and an auditor have signed, to the
data directory that "recover plan" chose. Its validator must be stopped. The old stores
are kept in before-refounding-N inside the directory.

If the command is interrupted, run it again; no node starts in the directory until it
has finished. Stores that are symbolic links or mount points stay where they are. Run
as root, the command acts as the user who owns the directory.

Entries that the directory lacks come from what the plan left there, or else from
--backup, --archive and --log. The command refuses if one of these copies has gained
entries since the plan, and warns of one that it cannot read. A plan that was made with
--before may rebuild the kept state, which takes about as long as an audit.`,
		Example: "  sudo carbonledger recover apply signed.tx --config /etc/carbonledger/node.toml --log-key origin-2.key",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if a.Founding, err = foundingOf(g, t.data); err != nil {
				return err
			}
			if a.Refounding, err = limited.ReadFile(args[0], tx.MaxTransactionBytes); err != nil {
				return err
			}
			if a.Passphrase, a.LogKey, err = t.secrets(cmd); err != nil {
				return err
			}
			if a.Signer, err = t.signer(cmd); err != nil {
				return err
			}
			a.Earlier, _ = g.Refounded() // it is rarely needed, and a configuration may name a file that is written later
			copies.giveTo(cmd, g, &a)
			defer heap.Replay()()
			bar := terminal.NewProgress(cmd, "recover")
			defer bar.End()
			a.Step = bar.Describe
			var done *genesis.Refounding
			err = asOwner(t.data, func(data string) (err error) {
				a.Data = data
				done, err = recovery.Apply(a)
				return err
			})
			bar.End()
			if err != nil {
				return err
			}
			r := output.Record{Title: "refounding"}
			r.Add("refounding", done.Number)
			r.Add("kept_height", done.Kept.Height)
			r.Add("id", done.ID.String())
			r.Add("log", done.LogOrigin)
			r.Add("old_state", recovery.OldDir(t.data, done.Number))
			r.Add("next", startAsUsual)
			return r.Print(cmd.OutOrStdout(), g.JSON)
		},
	}
	t.addFlags(cmd, "data directory `DIR` of the validator that continues")
	copies.addFlags(cmd)
	cmd.Flags().StringArrayVar(&copies.named, "log", nil, "`URL` or directory of a further copy of the log; may be repeated")
	cmd.Flags().BoolVar(&a.AcceptLoss, "accept-loss", false, "apply even if that voids entries of a copy that are not in the plan")
	return cmd
}

func newRecoverJoinCommand(g *access.Flags) *cobra.Command {
	var t recoveryTarget
	cmd := &cobra.Command{
		Use:   "join FILE",
		Short: "Prepare a new validator's data directory to join after a refounding (operator)",
		Long: `Store the newest refounding and the log's new key in a data directory that "init node"
created. Every validator that joins after a refounding needs both. FILE is what
"query refoundings --out" wrote. The key is stored under the directory's passphrase.

The command can be repeated, and corrects a missing or wrong file. It refuses a
directory from before the refounding. Run as root, it acts as the directory's owner.`,
		Example: "  sudo carbonledger recover join refounding.tx --config /etc/carbonledger/node.toml --log-key origin-2.key",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			var j recovery.Joining
			if j.Founding, err = foundingOf(g, t.data); err != nil {
				return err
			}
			if j.Refounding, err = genesis.ReadRefounding(args[0], j.Founding.Hash); err != nil {
				return err
			}
			if j.Passphrase, j.LogKey, err = t.secrets(cmd); err != nil {
				return err
			}
			err = asOwner(t.data, func(data string) error {
				j.Data = data
				return recovery.Join(j)
			})
			if err != nil {
				return err
			}
			r := output.Record{Title: "refounding"}
			r.Add("refounding", j.Refounding.Number)
			r.Add("id", j.Refounding.ID.String())
			r.Add("next", "have the ministry admit it (\"carbonledger validator set\"), and "+startAsUsual)
			return r.Print(cmd.OutOrStdout(), g.JSON)
		},
	}
	t.addFlags(cmd, "data directory `DIR` of the new validator")
	return cmd
}

func newRecoverWithdrawCommand(g *access.Flags) *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:   "withdraw FILE",
		Short: "Record on a validator that a refounding is void (operator)",
		Long: `Record in a stopped validator's data directory that the refounding in FILE, signed or
not, is void. This has three uses:

To call off a plan, run it on the directory that the plan chose. The plan can then
never be applied there.

To clear a fork alarm, first decide which side continues and stop every validator of the
other side permanently. Then run it on each remaining validator that raises the alarm,
with the file conflict.tx of its data directory. "recover salvage" extracts the
transactions that only the other side has.

To reinstate a validator that retired without proof that the refounding was applied,
as earlier releases did, run it with the file superseded.tx of its data directory. Do
so only if that refounding was never applied.

It never undoes a refounding that was applied here or is proven to have been applied.`,
		Example: "  sudo carbonledger recover withdraw signed.tx --config /etc/carbonledger/node.toml",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			f, err := foundingOf(g, dir)
			if err != nil {
				return err
			}
			raw, err := limited.ReadFile(args[0], tx.MaxTransactionBytes)
			if err != nil {
				return err
			}
			var w recovery.Withdrawal
			err = asOwner(dir, func(data string) (err error) {
				w, err = recovery.Withdraw(f, data, raw)
				return err
			})
			if err != nil {
				return err
			}
			r := output.Record{Title: "withdrawal"}
			r.Add("withdrawn_in", dir)
			r.Add("validator_reinstated", w.Reinstated)
			r.Add("fork_alarm_cleared", w.AlarmCleared)
			r.Add("apply_abandoned", w.Abandoned)
			return r.Print(cmd.OutOrStdout(), g.JSON)
		},
	}
	cmd.Flags().StringVar(&dir, "data", "", "data directory `DIR` of the stopped validator")
	_ = cmd.MarkFlagRequired("data")
	return cmd
}
