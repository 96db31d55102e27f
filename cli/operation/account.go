package operation

import (
	"fmt"

	"carbonledger/cli/access"
	"carbonledger/cli/internal/parse"
	"carbonledger/genesis"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func newAccountOpenCommand(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "open ID",
		Short: "Open an account (ministry or registry)",
		Long: `Open an account. The ministry opens accounts of regions, registries, exchanges, banks,
verification bodies, courts, the CCER registry and exchange, and auditors. The registry
opens those of entities and other institutions, which need a unified social credit
code. An entity also names its region.

Each key needs a proof of possession. Its holder runs
"carbonledger keys prove KEYFILE --party ID" and sends the output.`,
		Example: "  carbonledger account open plant --role entity --name 'Hubei Power Plant' --region hubei --uscc 91420000MA4KXRK357 --sector power --proven sm2:02…:9f…" + AsRegistry,
		Args:    cobra.ExactArgs(1),
	}
	return verb(g, cmd, []string{"role", "name", "proven"}, addAccountFlags(cmd))
}

// addAccountFlags registers the details of a new account, and returns the function that reads them.
func addAccountFlags(cmd *cobra.Command) func(args []string) (tx.Operation, error) {
	o := &tx.OpenAccount{}
	var role, sector string
	var proven []string
	f := cmd.Flags()
	f.StringVar(&role, "role", "", "region, city, registry, exchange, bank, entity, auditor, ccer-registry, ccer-exchange, ccer-participant, verifier, court or other")
	f.StringVar(&o.Name, "name", "", "name of the party")
	f.StringVar(&o.Region, "region", "", "id of the region's department, or the province's name, for entities and city departments")
	f.StringVar(&o.USCC, "uscc", "", "unified social credit code, for entities and others")
	f.StringVar(&sector, "sector", "", "sectors of an entity, comma-separated: power (default), steel, cement, aluminium")
	f.StringArrayVar(&proven, "proven", nil, provenUsage)
	return func(args []string) (op tx.Operation, err error) {
		o.Id = args[0]
		if o.Role, err = genesis.ParseRole(role); err != nil {
			return op, fmt.Errorf("--role %w", err)
		}
		if o.Sector, o.MoreSectors, err = parse.Sectors(sector); err != nil {
			return op, fmt.Errorf("--sector %w", err)
		}
		o.Keys, err = parseGrants(proven)
		return tx.Operation{Operation: &tx.Operation_OpenAccount{OpenAccount: o}}, err
	}
}

func newAccountChangeCommand(g *access.Flags) *cobra.Command {
	o := &tx.ChangeAccount{}
	var sector string
	cmd := &cobra.Command{
		Use:   "change ID",
		Short: "Change a party's account details (registry; a party its own contact)",
		Long: `Change a party's account details; what is not given stays as it is. A party changes its
own contact, and the registry changes everything else on the basis of a document.
Both provinces cosign a move between them. From protocol version 2 on, the firm's province
also cosigns a change of sectors, and each institution signs with two persons.`,
		Example: "  carbonledger account change plant --name 'Hubei Power Plant II' --document HB-2024-31 --cosign registry-2.key" + AsRegistry +
			"\n  carbonledger account change plant --contact 'Li Wei, +86 27 0000 0000'" + asParty("plant"),
		Args: cobra.ExactArgs(1),
	}
	f := cmd.Flags()
	f.StringVar(&o.Name, "name", "", "new name")
	f.StringVar(&o.Region, "region", "", "id of the new region's department")
	f.StringVar(&o.USCC, "uscc", "", "new unified social credit code")
	f.StringVar(&sector, "sector", "", "all sectors from now on, comma-separated: power, steel, cement, aluminium")
	f.StringVar(&o.Contact, "contact", "", "contact person and details")
	f.StringVar(&o.Document, "document", "", "document number; required for everything but --contact")
	return verb(g, cmd, nil, func(args []string) (op tx.Operation, err error) {
		o.Party = args[0]
		if o.Sector, o.MoreSectors, err = parse.Sectors(sector); err != nil {
			return op, fmt.Errorf("--sector %w", err)
		}
		return tx.Operation{Operation: &tx.Operation_ChangeAccount{ChangeAccount: o}}, nil
	})
}
