package operation

import (
	"errors"
	"fmt"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/terminal"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func newApplicationDecideCommand(g *access.Flags) *cobra.Command {
	var approve, refuse bool
	var remark string
	cmd := &cobra.Command{
		Use:   "decide APPLICANT/NUMBER…",
		Short: "Approve or refuse surrenders, cancellations and carry-overs (province, registry)",
		Long: `Approve or refuse applications, atomically. Their details are displayed and are part of
what you sign, so the ledger rejects the decision if its own records differ. The
company's province decides surrenders. The registry decides voluntary cancellations and
carry-overs. Two persons sign, with --cosign or with --prepare and "approve".`,
		Example: "  carbonledger application decide plant/S-1 mill/S-4 --approve --prepare" + asParty("hubei"),
		Args:    cobra.MinimumNArgs(1),
	}
	f := cmd.Flags()
	f.BoolVar(&approve, "approve", false, "approve them: their units are surrendered, cancelled or exchanged")
	f.BoolVar(&refuse, "refuse", false, "refuse them: their units return to the applicant")
	f.StringVar(&remark, "remark", "", "explanation for the applicant")
	return verbSeeing(g, cmd, nil, func(cmd *cobra.Command, args []string) (all []tx.Operation, err error) {
		if approve == refuse {
			return nil, exit.Usage(errors.New("give --approve or --refuse"))
		}
		for _, arg := range args {
			if _, _, err := pairOf("the application", arg); err != nil {
				return nil, exit.Usage(err)
			}
		}
		err = look(g, cmd, func(l *looking) error {
			for _, arg := range args {
				applicant, number, _ := pairOf("", arg)
				a, err := l.application(applicant, number)
				if err != nil {
					return err
				}
				d := a.Decision(approve)
				d.Remark = remark
				all = append(all, tx.Operation{Operation: &tx.Operation_DecideApplication{DecideApplication: d}})
			}
			beside, err := l.beside(all)
			fmt.Fprint(cmd.ErrOrStderr(), terminal.Visible(beside))
			return err
		})
		return all, err
	})
}
