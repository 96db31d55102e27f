package outcome

import (
	"fmt"
	"strings"

	"carbonledger/cli/amount"
	"carbonledger/cli/output"
	"carbonledger/tx"
)

func printOrders(b *strings.Builder, orders []tx.ReceiptOrder) {
	for _, o := range orders {
		state := "open"
		if o.Remaining == 0 {
			state = "filled"
		}
		fmt.Fprintf(b, "  order %d (%s) is %s: %s of %s traded\n",
			o.Number, o.Reference, state, amount.Tonnes(o.Filled), amount.Tonnes(o.Filled+o.Remaining))
		for _, f := range o.Fills {
			fmt.Fprintf(b, "    trade %d: %s at %s", f.Trade, amount.Tonnes(f.Tonnes), f.Price)
			if f.Fee > 0 {
				fmt.Fprintf(b, ", fee %s", amount.Yuan(f.Fee))
			}
			b.WriteByte('\n')
		}
	}
}

// OrderRecords returns orders and their fills as --json prints them.
func OrderRecords(orders []tx.ReceiptOrder) []output.Record {
	all := make([]output.Record, len(orders))
	for i, o := range orders {
		fills := make([]output.Record, len(o.Fills))
		for k, f := range o.Fills {
			fills[k].Add("trade", f.Trade)
			fills[k].Add("price", output.Price(f.Price))
			fills[k].Add("tonnes", f.Tonnes)
			fills[k].Add("fee", f.Fee)
		}
		all[i].Add("party", o.Party)
		all[i].Add("reference", o.Reference)
		all[i].Add("number", o.Number)
		all[i].Add("filled", o.Filled)
		all[i].Add("remaining", o.Remaining)
		all[i].Add("fills", fills)
	}
	return all
}
