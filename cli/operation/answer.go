package operation

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/outcome"
	"carbonledger/cli/output"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// answer is a receipt as the command that submitted its transaction reports it.
type answer struct {
	*api.Answer
	booking api.Booking
	// ordersOpen is yes, no or unknown for a withdrawal of all orders that may be an old one, and otherwise empty.
	ordersOpen string
	// failure is set for an old withdrawal that is no success.
	failure error
}

// heightNow is the height for api.Answer.Booking. It is 0 unless a validator is current.
func heightNow(ctx context.Context, c *api.Client) uint64 {
	if status, err := c.Status(ctx, &api.StatusRequest{}); err == nil && status.Serving {
		return status.Head.Height
	}
	return 0
}

// judge decides whether a receipt is an old one. before is the height before the first attempt, or 0.
func judge(g *access.Flags, cmd *cobra.Command, raw []byte, received *api.Answer, before uint64) *answer {
	a := &answer{Answer: received, booking: received.Booking(before)}
	t, err := tx.Decode(raw)
	if err != nil || a.Reason != tx.Accepted || a.booking == api.BookingNew {
		return a
	}
	var cause error
	for _, o := range t.Body.Operations {
		if o.GetWithdrawAllOrders() != nil && cause == nil {
			a.ordersOpen, cause = openOrders(g, cmd, a.Party, a.Party)
		} else if removal := o.GetRemoveAllOrders(); removal != nil && cause == nil {
			a.ordersOpen, cause = openOrders(g, cmd, a.Party, removal.Party)
		}
	}
	const remedy = "to end the orders, sign it again with a new --reference"
	if cause != nil && a.booking == api.BookingFound {
		a.failure = fmt.Errorf("%s was booked earlier, at %s, and withdrew nothing now: %v; %s",
			a.Reference, a.Time, cause, remedy)
	} else if a.ordersOpen == "yes" {
		notify(cmd, "carbonledger: warning: %v after %s; %s", cause, a.Reference, remedy)
	}
	return a
}

// openOrders looks for orders of a trader, or of all, with the sender's rights: an exchange sees its own market.
func openOrders(g *access.Flags, cmd *cobra.Command, sender, trader string) (open string, cause error) {
	var out *marketdata.ListOpenOrdersResponse
	err := fmt.Errorf("give --party, --key and --genesis of %s", sender)
	if g.Party == sender {
		err = g.Ask(cmd, access.Named, func(ctx context.Context, c *api.Client) (err error) {
			in := &marketdata.ListOpenOrdersRequest{Party: trader, Limit: 1}
			out, err = marketdata.NewTradingClient(c.Conn()).ListOpenOrders(ctx, in)
			return err
		})
	}
	switch {
	case err != nil:
		return "unknown", fmt.Errorf("open orders were not checked (%w)", err)
	case len(out.Orders) > 0:
		return "yes", errors.New("orders are open")
	}
	return "no", nil
}

// note follows the receipt, after a separator, unless the receipt is new as far as anybody knows.
func (a *answer) note(separator string) string {
	switch {
	case a.booking == api.BookingFound:
		return fmt.Sprintf("%sbooked earlier, at %s: this request changed nothing", separator, a.Time)
	case a.booking == api.BookingUnknown && a.Retried && a.Index > 0:
		return fmt.Sprintf("%sbooked at %s, by this attempt or an earlier one", separator, a.Time)
	}
	return ""
}

func (a *answer) line() string {
	if a.failure != nil {
		return "booked earlier, and withdrew nothing now"
	}
	return outcome.Line(&a.Receipt) + a.note("; ")
}

// print leaves a failure to the command's error.
func (a *answer) print(to io.Writer) error {
	if a.failure != nil {
		return nil
	}
	err := outcome.Print(to, &a.Receipt, false)
	if note := a.note("  "); note != "" && err == nil {
		_, err = fmt.Fprintln(to, note)
	}
	return err
}

func (a *answer) record() output.Record {
	rec := outcome.Record(&a.Receipt)
	rec.Add("booking", strings.ToLower(strings.TrimPrefix(a.booking.String(), "BOOKING_")))
	if a.ordersOpen != "" {
		rec.Add("orders_open", a.ordersOpen)
	}
	return rec
}
