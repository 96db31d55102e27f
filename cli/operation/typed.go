package operation

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/accounts"
	"carbonledger/cli/internal/longtext"
	"carbonledger/cli/internal/parse"
	"carbonledger/node/api"
	"carbonledger/state/rule"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// normalize turns what people typed into what the ledger takes, before it is shown for signing: it removes invisible
// characters, resolves credit codes and provinces, and drops weekends from a list of holidays.
func normalize(cmd *cobra.Command, operations []tx.Operation, r *accounts.Resolver) error {
	for i := range operations {
		switch o := operations[i].Operation.(type) {
		case *tx.Operation_SetParameter: // its value may be longer than other text
			ungroupCap(o.SetParameter)
			continue
		case *tx.Operation_SetCalendar:
			dropWeekends(cmd, o.SetCalendar)
		}
		if err := normalizeFields(reflect.ValueOf(operations[i].Operation).Elem().Field(0).Elem(), r); err != nil {
			return err
		}
	}
	return nil
}

// ungroupCap takes a cap as tonnes are typed elsewhere. It leaves any other value for the ledger's check.
func ungroupCap(o *tx.SetParameter) {
	if n, err := parse.Integer(o.Value); err == nil && rule.CappedVintage(o.Name) != 0 {
		o.Value = strconv.FormatInt(n, 10)
	}
}

// resolver knows the founding accounts when signing offline, and asks a node otherwise.
func (s *Signing) resolver(cmd *cobra.Command, f *tx.Founding) *accounts.Resolver {
	return &accounts.Resolver{Load: func() (all []tx.Party, err error) {
		if s.out != "" {
			return accounts.Founding(f), nil
		}
		err = s.Flags.Ask(cmd, access.Anonymous, func(ctx context.Context, c *api.Client) error {
			all, err = accounts.List(ctx, c)
			return err
		})
		return all, err
	}}
}

func normalizeFields(message reflect.Value, r *accounts.Resolver) (err error) {
	for i := 0; i < message.NumField() && err == nil; i++ {
		field, name := message.Field(i), message.Type().Field(i).Name
		if field.Kind() == reflect.Struct {
			err = normalizeFields(field, r)
		}
		if field.Kind() != reflect.String || field.String() == "" {
			continue
		}
		text, read := field.String(), parse.Text
		switch {
		case name == "USCC":
			if text, err = parse.CreditCode(text); err != nil {
				err = exit.Usage(fmt.Errorf("--uscc %w", err))
			}
		case name == longtext.Field:
			read = parse.Paragraph
		case name == "Region":
			text, err = r.Region(text)
		case slices.Contains(partyFields, name):
			text, err = r.ID(text)
		}
		if clean, problem := read(text); problem != nil && err == nil {
			err = exit.Usage(fmt.Errorf("%s: %w", strings.ToLower(name), problem))
		} else if clean != strings.TrimSpace(text) {
			text = clean
		}
		field.SetString(text)
	}
	return err
}

func dropWeekends(cmd *cobra.Command, c *tx.SetCalendar) {
	weekends := slices.DeleteFunc(slices.Clone(c.Closed), func(d tx.Day) bool { return !parse.Weekend(d) || slices.Contains(c.Working, d) })
	if len(weekends) > 0 {
		c.Closed = slices.DeleteFunc(c.Closed, func(d tx.Day) bool { return slices.Contains(weekends, d) })
		printNotes(cmd, []string{"weekends are closed anyway, and are left out: " + amount.Days(weekends)})
	}
}
