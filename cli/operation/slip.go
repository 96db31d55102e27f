package operation

import (
	"cmp"
	"errors"
	"fmt"
	"math/big"
	"os"
	"slices"
	"strings"

	"carbonledger/cli/exit"
	"carbonledger/cli/internal/bidterms"
	"carbonledger/cli/internal/pitfall"
	"carbonledger/cli/terminal"
	"carbonledger/tx"

	"github.com/spf13/cobra"
	"golang.org/x/term"
)

func (s *Signing) addConfirmFlags(cmd *cobra.Command) {
	cmd.Flags().BoolVarP(&s.Yes, "yes", "y", false, "do not ask before signing")
	cmd.Flags().StringArrayVar(&s.unusual, "confirm-unusual", nil, "confirm a `VALUE` that is far from its reference (repeatable)")
	cmd.Flags().BoolVar(&s.stopUnusual, "stop-unusual", false, "with --yes, stop for a grossly unusual value even without a terminal")
}

// stopsFor reports whether a slip must be confirmed. With --yes, only a gross one must, and only if a person sees the
// warning or has asked for that: an unattended script may be right.
func (s *Signing) stopsFor(cmd *cobra.Command, slip pitfall.Slip) bool {
	stderr, ok := cmd.ErrOrStderr().(*os.File)
	watched := ok && term.IsTerminal(int(stderr.Fd()))
	return !s.Yes || slip.Gross && (watched || s.stopUnusual)
}

// confirm shows the true terms of sealed bids and the unusual values in what is about to be signed, has those confirmed,
// and then asks whether to sign. Other checks pass the slips that they have found.
func (s *Signing) confirm(cmd *cobra.Command, f *tx.Founding, sender string, operations []tx.Operation, found ...pitfall.Slip) error {
	operations = slices.Concat(operations, s.approved)
	bids, err := bidterms.Show(cmd, sender, operations, s.bidTerms)
	if err != nil {
		return fmt.Errorf("nothing was signed: %w", err)
	}
	s.showKeepers(cmd, f, operations)
	s.warnOfKeepers(cmd, f, operations, bids)
	slips := append(s.findSlips(cmd, f, sender, append(operations, bids...)), found...)
	if len(slips) > 0 {
		fmt.Fprintln(cmd.ErrOrStderr(), "carbonledger: warning:", slips.Title().EN, slips.Title().ZH)
	}
	var open []string
	for _, slip := range slips {
		fmt.Fprint(cmd.ErrOrStderr(), terminal.Visible("  "+slip.EN+"\n  "+slip.ZH+"\n"))
		confirmed := slip.Value != "" && slices.ContainsFunc(s.unusual, func(given string) bool { return sameValue(given, slip.Value) })
		if !confirmed && s.stopsFor(cmd, slip) {
			open = append(open, slip.Value)
		}
	}
	printLines(cmd, s.outdated)
	if len(open) == 0 || s.dryRun || slices.Contains(s.unusual, slips.Code()) {
		return s.confirmPreviewed(cmd)
	}
	want, question := open[0], "Type the value again if it is right. 如确认无误，请再次输入该数值： "
	if !slips.OnlyValues() {
		want = slips.Code()
		question = fmt.Sprintf("Type %s to go on nevertheless. 如仍要继续，请输入%[1]s： ", want)
	} else if len(open) > 1 {
		want = slips.Code()
		question = fmt.Sprintf("Type %s if all these values are right. 如确认全部无误，请输入%[1]s： ", want)
	}
	if !s.Yes {
		if answer, asked := prompt(cmd, question); asked && sameValue(answer, want) {
			return s.confirmPreviewed(cmd)
		} else if asked {
			return errors.New("nothing was signed")
		}
	}
	return exit.Usage(fmt.Errorf("nothing was signed: correct what is unusual above or, if it is right, add --confirm-unusual %s", want))
}

// sameValue ignores thousands separators and trailing zeros.
func sameValue(a, b string) bool {
	x, okX := new(big.Rat).SetString(strings.ReplaceAll(a, ",", ""))
	y, okY := new(big.Rat).SetString(strings.ReplaceAll(b, ",", ""))
	return a == b || okX && okY && x.Cmp(y) == 0
}

// findSlips contacts a node only if a reference is on the ledger, and opens the key only if that one is confidential.
func (s *Signing) findSlips(cmd *cobra.Command, f *tx.Founding, sender string, operations []tx.Operation) pitfall.Slips {
	slips, complete := pitfall.FindSlips(cmd.Context(), pitfall.Source{Founding: f}, sender, operations)
	if complete || s.offline(cmd) {
		return slips
	}
	read := func(reader string) {
		c, err := s.clientOf(cmd, f, reader)
		if err != nil { // signing reports why
			return
		}
		defer func() { _ = c.Close() }()
		ctx, cancel := s.Flags.Patience(cmd)
		defer cancel()
		found, all := pitfall.FindSlips(ctx, pitfall.Source{Founding: f, Client: c, Reader: reader}, sender, operations)
		if all || reader == "" {
			slips, complete = found, all
		}
	}
	if s.head(cmd, f) != nil {
		read("")
		if !complete {
			read(cmp.Or(s.Flags.Party, sender))
		}
	}
	if !complete {
		fmt.Fprintln(cmd.ErrOrStderr(), "carbonledger: note:", pitfall.SlipsUnchecked.EN, pitfall.SlipsUnchecked.ZH)
	}
	return slips
}
