package operation

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/choice"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/openorders"
	"carbonledger/cli/internal/pitfall"
	"carbonledger/cli/outcome"
	"carbonledger/cli/output"
	"carbonledger/internal/protection"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// answer is a receipt as the command that submitted its transaction reports it.
type answer struct {
	*api.Answer
	booking api.Booking
	// ordersOpen is yes, no or unknown for a withdrawal of all orders that may be an old one, and otherwise empty.
	ordersOpen string
	// bidsFinalIn names the sessions whose bids the transaction cannot end.
	bidsFinalIn []string
	// failure is set for an old withdrawal after which orders are open.
	failure error
	// prepared is the present record of what an old transaction prepared or approved, if it could be read.
	prepared *tx.Prepared
	// firstAccepted is the outcome of the transaction that has used the reference, if it could be read.
	firstAccepted *bool
	// order is the present record of an order that the receipt does not describe, or nil.
	order *tx.OrderRecord
}

// wasAccepted returns the outcome of a recorded transaction, which anybody may read. It is nil if no node tells it.
func wasAccepted(g *access.Flags, cmd *cobra.Command, id []byte) (accepted *bool) {
	_ = g.Ask(cmd, access.Anonymous, func(ctx context.Context, c *api.Client) error {
		out, err := c.GetReceipt(ctx, &api.GetReceiptRequest{Id: id})
		if out.GetFound() {
			accepted = &out.Accepted
		}
		return err
	})
	return accepted
}

func acceptedOrRefused(accepted bool) string {
	if accepted {
		return "accepted"
	}
	return "refused"
}

// heightNow is the height for api.Answer.Booking. It is 0 unless a validator is current.
func heightNow(ctx context.Context, c *api.Client) uint64 {
	if status, err := c.Status(ctx, &api.StatusRequest{}); err == nil && status.Serving {
		return status.Head.Height
	}
	return 0
}

// judge decides whether the receipt of a series' last transaction is an old one. before is the height before the first
// attempt, or 0.
func judge(g *access.Flags, cmd *cobra.Command, series inbox.Series, received *api.Answer, before uint64) *answer {
	a := &answer{Answer: received, booking: received.Booking(before)}
	if len(a.FirstId) > 0 {
		a.firstAccepted = wasAccepted(g, cmd, a.FirstId)
	}
	if len(series) == 0 || a.Reason != tx.Accepted {
		return a
	}
	a.checkFinalBids(g, cmd, series)
	if a.booking == api.BookingNew {
		return a
	}
	sender, reference := series.Sender(), series[len(series)-1].Body.Reference
	var cause error
	for _, o := range a.carriedOut(g, cmd, series) {
		if trader, ok := protection.EndsOrdersOf(&o, sender); ok && a.ordersOpen != "yes" {
			a.ordersOpen, cause = openOrders(g, cmd, sender, trader, o.GetWithdrawAllOrders())
		}
		if a.ordersOpen == "unknown" {
			break
		}
	}
	remedy := "to end open orders, sign it again with a new --reference"
	if len(a.bidsFinalIn) > 0 {
		remedy = "to end open orders other than final bids, sign it again with a new --reference"
	}
	if a.ordersOpen == "yes" && a.booking == api.BookingFound {
		a.failure = fmt.Errorf("%s was booked earlier, at %s, and withdrew nothing now: %v; %s",
			reference, a.Time, cause, remedy)
	} else if cause != nil {
		notify(cmd, "carbonledger: warning: %v after %s; %s", cause, reference, remedy)
	}
	return a
}

// checkFinalBids warns if a series was meant to end bids while some are final. The warning before signing is not
// enough, because a slot can end between signing and booking.
func (a *answer) checkFinalBids(g *access.Flags, cmd *cobra.Command, series inbox.Series) {
	mayEndBids := func(o tx.Operation) bool { return pitfall.EndsBids(o) || o.GetApprove() != nil }
	relevant := false
	for _, t := range series {
		relevant = relevant || slices.ContainsFunc(t.Body.Operations, mayEndBids)
	}
	if !relevant {
		return
	}
	var sessions []string
	err := g.Ask(cmd, access.Anonymous, func(ctx context.Context, c *api.Client) (err error) {
		sessions, err = pitfall.SessionsWithFinalBids(ctx, c, a.Height)
		return err
	})
	if err == nil && len(sessions) == 0 {
		return
	}
	done := a.carriedOut(g, cmd, series)
	if a.prepared != nil && !slices.ContainsFunc(done, pitfall.EndsBids) { // an unread approval may be a withdrawal
		return
	}
	if err != nil {
		notify(cmd, "carbonledger: warning: could not check whether final bids remain: %v", err)
		return
	}
	a.bidsFinalIn = sessions
	notify(cmd, "carbonledger: warning: any open bids in %[1]s are final and can still win "+
		"场次%[1]s的未结出价不可撤回，仍可能成交", strings.Join(sessions, ", "))
}

// carriedOut returns a series' operations, and those that it prepared or approved, unless they still wait or
// were withdrawn.
func (a *answer) carriedOut(g *access.Flags, cmd *cobra.Command, series inbox.Series) (all []tx.Operation) {
	for _, t := range series {
		for _, o := range t.Body.Operations {
			id, inner := o.GetApprove().GetPrepared(), o.GetPrepare().GetOperations()
			if inner != nil {
				id = a.Id
			}
			if id != nil && g.Party == t.Body.Party {
				_ = g.Ask(cmd, access.Named, func(ctx context.Context, c *api.Client) error { // a failure is ignored
					out, err := c.ListPrepared(ctx, &api.ListPreparedRequest{Party: g.Party, Id: id, MinHeight: a.Height})
					if err == nil && len(out.Prepared) > 0 {
						a.prepared = &out.Prepared[0]
						inner = a.prepared.Operations
						if a.prepared.State != tx.PreparedCarriedOut {
							inner = nil
						}
					}
					return err
				})
			}
			all = append(append(all, o), inner...)
		}
	}
	return all
}

// waiting says what has become of an accepted --prepare.
func (a *answer) waiting() string {
	switch p := a.prepared; {
	case p != nil && p.State != tx.PreparedWaiting:
		return "it is " + choice.PreparedStates.Word(p.State) + " already"
	case a.booking != api.BookingFound:
		return fmt.Sprintf("it waits for another person of %s: carbonledger approve %x", a.Party, a.Id)
	case p != nil:
		return fmt.Sprintf("its time for approval ends at %s: carbonledger approve %x", p.Lapses, a.Id)
	}
	return `"query prepared" shows whether it was approved`
}

// openOrders looks for orders of a trader, or of all, with the sender's rights: an exchange sees its own market.
// A withdrawal limits it to the orders that it selects.
func openOrders(g *access.Flags, cmd *cobra.Command, sender, trader string, of *tx.WithdrawAllOrders) (open string, cause error) {
	var found bool
	err := fmt.Errorf("give --party, --key and --genesis of %s", sender)
	if g.Party == sender {
		err = g.Ask(cmd, access.Named, func(ctx context.Context, c *api.Client) (err error) {
			found, err = openorders.Any(ctx, c, trader, of)
			return err
		})
	}
	switch {
	case err != nil:
		return "unknown", fmt.Errorf("open orders were not checked (%w)", err)
	case found:
		return "yes", errors.New("orders are open")
	}
	return "no", nil
}

// note follows the receipt, after a separator, unless the receipt is new as far as anybody knows.
func (a *answer) note(separator string) string {
	verb := "booked"
	if a.Reason != tx.Accepted {
		verb = "refused"
	}
	switch {
	case a.firstAccepted != nil:
		return separator + "the transaction that has this reference was " + acceptedOrRefused(*a.firstAccepted)
	case a.booking == api.BookingFound:
		return fmt.Sprintf("%s%s earlier, at %s: this request changed nothing", separator, verb, a.Time)
	case a.booking == api.BookingUnknown && a.Retried && a.Index > 0:
		return fmt.Sprintf("%s%s at %s, by this attempt or an earlier one", separator, verb, a.Time)
	}
	return ""
}

func (a *answer) line() string {
	if a.failure != nil {
		return "booked earlier, and withdrew nothing now"
	}
	return outcome.Line(&a.Receipt) + a.note("; ")
}

// print leaves a failure to the command's error. It writes once, because a reader such as "head" may leave early.
func (a *answer) print(to io.Writer) error {
	if a.failure != nil {
		return nil
	}
	var text strings.Builder
	_ = outcome.Print(&text, &a.Receipt, false)
	if note := a.note("  "); note != "" {
		fmt.Fprintln(&text, note)
	}
	if o := a.order; o != nil {
		state := choice.OrderStates.Word(o.State)
		if len(a.Orders) > 0 { // the receipt has shown its state at the booking
			state = "now " + state
		}
		fmt.Fprintf(&text, "  order %d (%s) is %s: %s of %s traded\n",
			o.Number, o.Reference, state, amount.Tonnes(o.Filled), amount.Tonnes(o.Quantity))
	}
	_, err := io.WriteString(to, text.String())
	return err
}

func (a *answer) record() output.Record {
	rec := outcome.Record(&a.Receipt)
	rec.Add("booking", strings.ToLower(strings.TrimPrefix(a.booking.String(), "BOOKING_")))
	if a.ordersOpen != "" {
		rec.Add("orders_open", a.ordersOpen)
	}
	if a.firstAccepted != nil {
		rec.Add("first_accepted", *a.firstAccepted)
	}
	if o := a.order; o != nil {
		rec.Add("order", output.Record{
			Names:  []string{"reference", "number", "state", "tonnes", "filled"},
			Values: []any{o.Reference, o.Number, choice.OrderStates.Word(o.State), o.Quantity, o.Filled},
		})
	}
	if len(a.bidsFinalIn) > 0 {
		rec.AddJSON("bids_final_in", a.bidsFinalIn)
	}
	return rec
}
