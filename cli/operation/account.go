package operation

import (
	"errors"
	"fmt"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/parse"
	"carbonledger/internal/sector"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func newAccountOpenCommand(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "open ID",
		Short: "Open an account (ministry, registries)",
		Long: `Open an account. The ministry opens accounts of provinces, city departments, both registries,
both exchanges, banks, verification bodies, courts, auditors, the market regulator and the
green certificate centre. The registry opens those of companies and other institutions, which
need a unified social credit code. A company also names its province. The CCER registry opens
those of CCER participants.

Each key needs a proof of possession. Its holder runs
"carbonledger keys prove KEYFILE --party ID" and sends the output.

--document and --file name the proof on which the account is opened. Only the account, its
opener, the ministry and auditors can fetch the files, with "documents get --folder accounts/ID".`,
		Example: "  carbonledger account open plant --role company --name 'Hubei Power Plant' --region hubei " +
			"--uscc 91420000MA4KXRK357 --sector power --proven sm2:02…:9f… --cosign registry-2.key" + AsRegistry,
		Args: cobra.ExactArgs(1),
	}
	o := &tx.OpenAccount{}
	addProofFlags(cmd, o)
	return verb(g, cmd, []string{"role", "name", "proven"}, addAccountFlags(cmd, o))
}

var sectorChoices = sector.Choices(sector.All())

// addProofFlags registers the proof on which an account is opened.
func addProofFlags(cmd *cobra.Command, o *tx.OpenAccount) {
	f := cmd.Flags()
	f.StringVar(&o.Document, "document", "", "document number of the opening, at most 64 characters")
	f.Var(attachment.Flag(&o.Files), "file", "a proof, such as the business licence; repeat it for up to 10; needs --document")
	cmd.PreRunE = func(*cobra.Command, []string) error {
		switch {
		case len(o.Files) > 0 && f.Changed("table"):
			return exit.Usage(errors.New("--file is the proof of a single account: open that account without --table"))
		case len(o.Files) > 0 && o.Document == "":
			return exit.Usage(errors.New("--file needs --document: give the document number of the opening"))
		}
		return nil
	}
}

// addAccountFlags registers the details of a new account, and returns the function that reads them.
func addAccountFlags(cmd *cobra.Command, o *tx.OpenAccount) func(args []string) (tx.Operation, error) {
	var role, sector string
	var proven []string
	f := cmd.Flags()
	f.StringVar(&role, "role", "", "province, city, registry, exchange, bank, company, auditor, ccer-registry, "+
		"ccer-exchange, ccer-participant, verification-body, court, regulator, certificate-centre or other")
	f.StringVar(&o.Name, "name", "", "name of the party")
	f.StringVar(&o.Region, "region", "", "id or name of the province, for companies and city departments")
	f.StringVar(&o.USCC, "uscc", "", "unified social credit code, for companies and others")
	f.StringVar(&sector, "sector", "", "sectors of a company (default power), comma-separated: "+sectorChoices)
	f.StringArrayVar(&proven, "proven", nil, provenUsage)
	return func(args []string) (op tx.Operation, err error) {
		o.Id = args[0]
		if o.Role, err = parse.Role(role); err != nil {
			return op, fmt.Errorf("--role %w", err)
		}
		if o.Sector, o.MoreSectors, err = parse.Sectors(sector); err != nil {
			return op, fmt.Errorf("--sector %w", err)
		}
		if o.Role == tx.KeyEmittingEntity && o.Sector == tx.SectorUnspecified {
			printNotes(cmd, []string{"without --sector, the sector of " + o.Id + " will be power"})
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
		Short: "Change your contact details, or as the registry any account's details (any party)",
		Long: `Change a party's account details; what is not given stays as it is. A party changes its
own contact, and the registry changes everything else on the basis of a document.
Both provinces cosign a move between them. The company's province also cosigns a change of sectors,
and each institution signs with two persons.`,
		Example: "  carbonledger account change plant --name 'Hubei Power Plant II' --document HB-2024-31 --cosign registry-2.key" + AsRegistry +
			"\n  carbonledger account change plant --contact 'Li Wei, +86 27 0000 0000'" + asParty("plant"),
		Args: cobra.ExactArgs(1),
	}
	f := cmd.Flags()
	f.StringVar(&o.Name, "name", "", "new name")
	f.StringVar(&o.Region, "region", "", "id of the new province")
	f.StringVar(&o.USCC, "uscc", "", "new unified social credit code")
	f.StringVar(&sector, "sector", "", "all sectors from now on, comma-separated: "+sectorChoices)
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
