package operation

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"carbonledger/tx"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// clockSkew is how far ahead the clock of an earlier attempt's machine may be, in milliseconds.
const clockSkew = 60_000

// repeats reports whether an earlier body has the same request as a new one. They may differ in what the command
// derived, and the user did not type: a random reference, a salt, a time from now, an envelope, or what it read from the
// ledger. For anyFewer, see attempt.sameTerms.
func (s *Signing) repeats(cmd *cobra.Command, earlier, b *tx.Body, anyFewer bool) bool {
	if s.reference != "" && earlier.Reference != b.Reference {
		return false
	}
	b, _ = s.unsealed(cmd, b)
	earlier, _ = s.unsealed(cmd, earlier)
	same := &tx.Body{}
	raw, err := withReference(earlier, b.Reference).Marshal()
	if err != nil || same.Unmarshal(raw) != nil {
		return false
	}
	same.Expiry = b.Expiry
	same.Salt = b.Salt
	if old, own := flat(same.Operations), flat(b.Operations); len(old) == 1 && len(own) == 1 {
		s.copyDerived(cmd, old[0], own[0], anyFewer)
	}
	return same.Equal(b)
}

// copyDerived gives an earlier operation the values that the command derived for its own.
func (s *Signing) copyDerived(cmd *cobra.Command, earlier, own *tx.Operation, anyFewer bool) {
	if a, b := earlier.GetSetProtocolVersion(), own.GetSetProtocolVersion(); a != nil && b != nil {
		a.Known = b.Known
	}
	earlierDay, earlierLapse := timesOf(earlier)
	day, lapse := timesOf(own)
	if earlierDay == nil || day == nil || *earlierDay != *day && cmd.Flags().Changed("day") {
		return
	}
	if s.sameTerms != nil && s.sameTerms(earlier, anyFewer) {
		*earlier = *own
		return
	}
	bothLapse := earlierLapse != nil && lapse != nil && *earlierLapse != 0 && *lapse != 0
	fromNow := lapsesAfterDuration(cmd) || cmd.Flag(lapseFlag) == nil // a signed file does not show what was typed
	if bothLapse && (fromNow && *earlierLapse <= *lapse+clockSkew || *earlierLapse-earlierDay.Start() == *lapse-day.Start()) {
		*earlierLapse = *lapse
	}
	*earlierDay = *day
}

// timesOf points to an order's day and time of lapse, if it has them.
func timesOf(op *tx.Operation) (*tx.Day, *tx.Instant) {
	switch o := op.Operation.(type) {
	case *tx.Operation_PlaceOrder:
		return &o.PlaceOrder.Day, &o.PlaceOrder.LapsesAt
	case *tx.Operation_OfferBlock:
		return &o.OfferBlock.Day, &o.OfferBlock.LapsesAt
	case *tx.Operation_TakeBest:
		return &o.TakeBest.Day, nil
	case *tx.Operation_TakeOrders:
		return &o.TakeOrders.Day, nil
	case *tx.Operation_AcceptBlock:
		return &o.AcceptBlock.Day, nil
	}
	return nil, nil
}

// digestOf identifies a command line by what it asks for, and not by how it signs or connects. It leaves out the terms
// of a bid, which could be guessed from it.
func (s *Signing) digestOf(cmd *cobra.Command, args []string) string {
	var signing cobra.Command
	new(Signing).AddFlags(&signing)
	words := slices.Concat([]string{cmd.CommandPath(), s.reference, fmt.Sprint(s.prepare)}, args)
	cmd.NonInheritedFlags().VisitAll(func(f *pflag.Flag) {
		if f.Changed && signing.Flags().Lookup(f.Name) == nil && s.bid == nil {
			words = append(words, f.Name, f.Value.String())
		}
	})
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q", words)))
}
