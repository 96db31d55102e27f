package operation

import (
	"errors"
	"fmt"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func newKeyAddCommand(g *access.Flags) *cobra.Command {
	var rights, from, until string
	k := &tx.ProvenKey{}
	cmd := &cobra.Command{
		Use:   "add PROVEN",
		Short: "Add a key to your party (any party)",
		Long: `Add a key to your party. PROVEN is the output of "carbonledger keys prove NEWKEY
--party ID", run by the key's holder. The rights are prepare (request operations),
approve (sign as a further person), trade (sign orders), treasury (move money) and
view (read the party's data). Two keys of one --person count as one signer. This needs
as many signers as the party's strictest operation (--cosign).

Two persons of the ministry also sign if the CCER registry or
a verification body gives prepare or approve to a person who is not among the signers.`,
		Example: "  carbonledger key add \"$(carbonledger keys prove new.key --genesis genesis.toml --party registry)\" --rights approve,view --person 'Li Wei' --cosign registry-2.key" + AsRegistry,
		Args:    cobra.ExactArgs(1),
	}
	f := cmd.Flags()
	f.StringVar(&rights, "rights", "all", rightsUsage)
	f.StringVar(&k.Person, "person", "", "name of the key's holder (default: a new person)")
	f.StringVar(&from, "from", "", "time from which it is valid (default: now)")
	f.StringVar(&until, "until", "", "time until which it is valid (default: no limit)")
	return verb(g, cmd, nil, func(args []string) (op tx.Operation, err error) {
		proven, err := access.ParseProvenKey(args[0])
		if err != nil {
			return op, err
		}
		proven.Person = k.Person
		if err := grantRights(&proven, rights); err != nil {
			return op, fmt.Errorf("--rights %w", err)
		}
		if proven.ValidFrom, err = optionalInstant("from", from); err != nil {
			return op, err
		}
		if proven.ValidUntil, err = optionalInstant("until", until); err != nil {
			return op, err
		}
		return tx.Operation{Operation: &tx.Operation_AddKey{AddKey: &tx.AddKey{Key: proven}}}, nil
	})
}

const rightsUsage = "all, or a comma-separated list of prepare, approve, trade, treasury and view"

func newKeyRightsCommand(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "rights KEY",
		Short: "Replace the rights of a key of your party (any party)",
		Long: `Replace the rights of a key of your party, immediately. KEY is a public key or a key
file. A right that you leave out is removed. The person's other keys and open orders
stay as they are.

The same persons sign as for "key add". To add a right that no signer has, the registry
signs too.`,
		Example: "  carbonledger key rights trader.key --rights trade,view" + asParty("plant"),
		Args:    cobra.ExactArgs(1),
	}
	names := cmd.Flags().String("rights", "", rightsUsage)
	return verb(g, cmd, []string{"rights"}, func(args []string) (op tx.Operation, err error) {
		if *names == "" { // it would parse as all rights
			return op, errors.New(`--rights needs at least one right: to remove all, use "key revoke"`)
		}
		rights, err := parseRights(*names)
		if err != nil {
			return op, fmt.Errorf("--rights %w", err)
		}
		o := &tx.SetKeyRights{Rights: uint32(rights)}
		o.Key, err = keyArgument(cmd, args[0])
		return tx.Operation{Operation: &tx.Operation_SetKeyRights{SetKeyRights: o}}, err
	})
}

func parseRights(s string) (tx.Right, error) {
	r, ok := tx.ParseRights(s)
	if !ok {
		return 0, fmt.Errorf("%q: use prepare, approve, trade, treasury and view, comma-separated, or all", s)
	}
	return r, nil
}

// grantRights leaves a key without rights of its own all of them.
func grantRights(k *tx.ProvenKey, s string) error {
	r, err := parseRights(s)
	if err != nil {
		return err
	}
	k.Rights = 0
	if r != tx.AllRights {
		k.Rights = uint32(r)
	}
	return nil
}

func optionalInstant(flag, s string) (tx.Instant, error) {
	if s == "" {
		return 0, nil
	}
	at, err := amount.ParseInstant(s)
	if err != nil {
		return 0, fmt.Errorf("--%s %w", flag, err)
	}
	return at, nil
}

// parseGrants reads PROVEN, PROVEN/RIGHTS and PROVEN/RIGHTS/PERSON.
func parseGrants(all []string) ([]tx.ProvenKey, error) {
	var keys []tx.ProvenKey
	for _, s := range all {
		parts := append(strings.SplitN(s, "/", 3), "", "")
		key, err := access.ParseProvenKey(parts[0])
		if err != nil {
			return nil, err
		}
		if err := grantRights(&key, parts[1]); err != nil {
			return nil, fmt.Errorf("--proven: the rights %w", err)
		}
		key.Person = parts[2]
		keys = append(keys, key)
	}
	return keys, nil
}

const provenUsage = "output of \"keys prove\", optionally followed by /RIGHTS or /RIGHTS/PERSON (repeatable)"

func newKeyRevokeCommand(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "revoke KEY",
		Short: "Revoke a key of your party, immediately and permanently (any party)",
		Long: `Revoke a key of your party, immediately and permanently. KEY is a public key or a key
file. A party must keep as many persons as its strictest operation needs, so add the
replacement first. Orders that the key signed stay open without --withdraw-orders.`,
		Example: "  carbonledger key revoke ed25519:5f0c… --cosign registry-2.key" + AsRegistry,
		Args:    cobra.ExactArgs(1),
	}
	withdraw := cmd.Flags().Bool("withdraw-orders", false,
		"also withdraw all open orders, offers and bids of your party")
	return verbSeeing(g, cmd, nil, func(_ *cobra.Command, args []string) ([]tx.Operation, error) {
		key, err := keyArgument(cmd, args[0])
		if err != nil {
			return nil, exit.Usage(err)
		}
		all := []tx.Operation{{Operation: &tx.Operation_RevokeKey{RevokeKey: &tx.RevokeKey{Key: key}}}}
		if *withdraw {
			all = append(all, tx.Operation{Operation: &tx.Operation_WithdrawAllOrders{WithdrawAllOrders: &tx.WithdrawAllOrders{}}})
		}
		return all, nil
	})
}

func newKeyRecoverCommand(g *access.Flags) *cobra.Command {
	o := &tx.RecoverKeys{}
	var proven []string
	cmd := &cobra.Command{
		Use:   "recover PARTY",
		Short: "Replace all keys of a party that lost them (registry and ministry)",
		Long: `Revoke all keys of a party that lost them and give it new ones, citing a document. The
registry requests it and the ministry also signs, with two persons each. For the
registry's own keys, the ministry requests it. The recovery stays on the party's record.

For the ministry's keys, the registry requests it, and the exchange and an auditor also
sign. The new keys become valid after 14 days. Until then any key of the ministry can
stop the recovery with "key keep".`,
		Example: "  carbonledger key recover plant --document R-2024-3 --proven \"$(cat plant.proof)\" --cosign registry-2.key --cosign ministry.key --cosign ministry-2.key" + AsRegistry,
		Args:    cobra.ExactArgs(1),
	}
	f := cmd.Flags()
	f.StringArrayVar(&proven, "proven", nil, provenUsage)
	f.StringVar(&o.Document, "document", "", "number of the document that requests the recovery")
	return verb(g, cmd, []string{"proven", "document"}, func(args []string) (op tx.Operation, err error) {
		o.Party = args[0]
		o.Keys, err = parseGrants(proven)
		return tx.Operation{Operation: &tx.Operation_RecoverKeys{RecoverKeys: o}}, err
	})
}
