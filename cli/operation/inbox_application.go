package operation

import (
	"errors"
	"fmt"
	"slices"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/pending"
	"carbonledger/cli/output"
	"carbonledger/cli/sentence"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func newInboxApplicationCommand(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{Use: "account", Short: "Apply for an account, and decide such applications"}
	cmd.AddCommand(newApplyCommand(g), newApplicationStatusCommand(g), newApplicationListCommand(g),
		newApplicationOpenCommand(g), newApplicationReturnCommand(g))
	return cmd
}

const asApplicant = " --genesis genesis.toml --key plant.key"

// applicant is a caller that has a key but no account.
type applicant struct {
	inbox.Client
	founding tx.Founding
	key      tx.PrivateKey
}

func connectApplicant(cmd *cobra.Command, g *access.Flags) (a applicant, err error) {
	if g.Key == "" {
		return a, exit.Usage(errors.New(`give --key FILE: the applicant's key, which "keys new" creates`))
	}
	if a.Client, a.founding, err = connectInbox(cmd, g); err == nil {
		a.key, err = g.OpenKey(cmd, g.Key)
	}
	return a, err
}

func newApplyCommand(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "apply ID",
		Short: "Apply for an account with a new key (anyone)",
		Long: `Apply for the account ID. --key signs the application and becomes the account's first key,
with all rights. --proven adds the keys of further persons. The application goes to the
institution that opens accounts of the role. Applying again replaces an open application.`,
		Example: "  carbonledger inbox account apply plant --role entity --name 'Hubei Power Plant' --region hubei \\\n" +
			"    --uscc 91420000MA4KXRK357 --contact 'Li Wei, +86 27 0000 0000'" + asApplicant,
	}
	account := addAccountFlags(cmd, &tx.OpenAccount{})
	contact := cmd.Flags().String("contact", "", "person and telephone number for questions; not stored on the ledger")
	person := cmd.Flags().String("person", "", "name of the holder of --key")
	for _, name := range []string{"role", "name", "contact"} {
		_ = cmd.MarkFlagRequired(name)
	}
	return inboxCommand(cmd, cobra.ExactArgs(1), func(args []string) error {
		op, e1 := account(args)
		reach, e2 := parse.Text(*contact)
		holder, e3 := parse.Text(*person)
		if err := errors.Join(e1, e2, e3); err != nil {
			return exit.Usage(err)
		}
		a, err := connectApplicant(cmd, g)
		if err != nil {
			return err
		}
		if err := normalize(cmd, []tx.Operation{op}, (&Signing{Flags: g}).resolver(cmd, &a.founding)); err != nil {
			return err
		}
		o := op.GetOpenAccount()
		own, err := tx.ProveKey(a.Domain, o.Id, a.key)
		if err != nil {
			return err
		}
		for _, k := range o.Keys {
			if k.Key.Equal(&own.Key) {
				return exit.Usage(errors.New("--proven repeats --key: give it only for further keys"))
			}
		}
		own.Person = holder
		o.Keys = append([]tx.ProvenKey{own}, o.Keys...)
		sent, err := a.Apply(cmd.Context(), a.founding.ChainID, inbox.Form{Account: o, Contact: reach}, a.key)
		if err != nil {
			return err
		}
		return printApplication(cmd, g, sent)
	})
}

func newApplicationStatusCommand(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "status",
		Short:   "Show the progress of your application (anyone)",
		Long:    "Show the newest application that --key has signed, with the reason if it was returned.",
		Example: "  carbonledger inbox account status" + asApplicant,
	}
	return inboxCommand(cmd, cobra.NoArgs, func([]string) error {
		a, err := connectApplicant(cmd, g)
		if err != nil {
			return err
		}
		own, err := a.OwnApplication(cmd.Context(), a.key)
		if err != nil {
			return err
		}
		return printApplication(cmd, g, own)
	})
}

func newApplicationListCommand(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "list",
		Short:   "List open applications (ministry, registries)",
		Long:    "List the open applications for the roles whose accounts you open, oldest first.",
		Example: "  carbonledger inbox account list" + AsRegistry,
	}
	return inboxCommand(cmd, cobra.NoArgs, func([]string) error {
		c, _, err := connectInbox(cmd, g)
		if err != nil {
			return err
		}
		all, err := c.Applications(cmd.Context())
		if err != nil {
			return err
		}
		return printEach(cmd, g, "applications", all, func(a *inbox.Application) error { return printApplication(cmd, g, a) })
	})
}

const confirmApplication = "An application does not prove who sent it. Confirm its ID with the company before you sign.\n" +
	"申请不能证明申请人的身份，请在签署前向该单位核实申请编号。"

// applicationNotes names the applications whose accounts a request opens, to the colleagues of its sender.
func (in *inboxSession) applicationNotes(r *inbox.Request) (notes []string, err error) {
	for _, text := range r.Applications {
		id, err := tx.ParseID(text)
		if err != nil {
			return nil, inbox.ErrAltered
		}
		a, err := in.Application(in.cmd.Context(), id)
		if err != nil {
			return nil, fmt.Errorf("read the application for the account: %w", err)
		}
		notes = append(notes, fmt.Sprintf("Application 申请编号: %s (%s)", id, a.State), confirmApplication)
		if !slices.ContainsFunc(r.Series.Openings(), a.Form.OpenedBy) {
			notes = append(notes, "carbonledger: warning: the account's details differ from those of this application")
		}
	}
	return notes, nil
}

func newApplicationOpenCommand(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "open APPLICATION",
		Short: "Open the account that an application asks for (ministry, registries)",
		Long: `Sign "account open" with the details and keys of an application. Anybody can apply in any
name, so first have the company confirm the application's ID through a channel you trust.`,
		Example: "  carbonledger inbox account open 9c1e… --send-to registry" + AsRegistry,
		Args:    cobra.ExactArgs(1),
	}
	s, proof := &Signing{Flags: g, summary: confirmApplication}, &tx.OpenAccount{}
	addProofFlags(cmd, proof)
	return s.command(cmd, nil, func(cmd *cobra.Command, args []string) ([]tx.Operation, error) {
		id, err := tx.ParseID(args[0]) // no prefix: an impostor could make an application that has it
		if err != nil {
			return nil, exit.Usage(err)
		}
		c, _, err := connectInbox(cmd, g)
		if err != nil {
			return nil, err
		}
		switch a, err := c.Application(cmd.Context(), id); {
		case err != nil:
			return nil, err
		case a.State == inbox.Open:
			a.Form.Account.Document, a.Form.Account.Files = proof.Document, proof.Files
			return []tx.Operation{a.Form.Opening()}, nil
		case a.State == inbox.Booked:
			pending.Continue(cmd, 1)
			return nil, unreported(printApplication(cmd, g, a))
		default:
			return nil, fmt.Errorf(`nothing was signed: the application is %s; "inbox account list" shows the open ones`, a.State)
		}
	})
}

func newApplicationReturnCommand(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "return APPLICATION",
		Short:   "Return an application with a reason (ministry, registries)",
		Long:    "Close an application. The applicant reads the reason, and can apply again.",
		Example: "  carbonledger inbox account return 9c1e… --reason 'The name differs from the licence'" + AsRegistry,
	}
	reason := cmd.Flags().String("reason", "", reasonUsage)
	_ = cmd.MarkFlagRequired("reason")
	return (&Signing{Flags: g}).commandOnID(cmd, inbox.ApplicationsPath, func(in *inboxSession, id tx.ID) error {
		a, err := in.ReturnApplication(cmd.Context(), id, *reason)
		if err != nil {
			return err
		}
		return printApplication(cmd, g, a)
	})
}

var applicationSteps = map[inbox.State]string{
	inbox.Open:     "the institution confirms the application's ID with the applicant, and opens the account",
	inbox.Booked:   "the account is ready for use",
	inbox.Returned: "the applicant corrects it and applies again",
	inbox.Expired:  "the applicant applies again",
	inbox.Taken:    "this account was opened with other keys: the applicant asks the registry, or applies for another ID",
}

func printApplication(cmd *cobra.Command, g *access.Flags, a *inbox.Application) error {
	out := statusRecord("application", a.Status)
	out.Add("account", a.Form.Account.Id)
	out.Add("operations", output.Lines(sentence.Figures.Describe(new(a.Form.Opening()), "")))
	out.Add("contact", a.Form.Contact)
	out.Add("next", applicationSteps[a.State])
	out.AddJSON("name", a.Form.Account.Name)
	out.AddJSON("uscc", a.Form.Account.USCC)
	return out.Print(cmd.OutOrStdout(), g.JSON)
}
