package query

import (
	"context"
	"fmt"
	"reflect"
	"regexp"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/choice"
	"carbonledger/cli/output"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// addDeclared adds a command for each list of a party's records in the interface of a node that
// has none by hand: "query orders" for ListOrders.
func (q *querying) addDeclared(cmd *cobra.Command) {
	calls := reflect.TypeFor[api.LedgerClient]()
	for i := range calls.NumMethod() {
		call := calls.Method(i)
		name, isList := strings.CutPrefix(call.Name, "List")
		if !isList || !ofParty(call.Type.In(1).Elem()) {
			continue
		}
		name = snake.ReplaceAllString(name, "$1-$2")
		if known, _, err := cmd.Find([]string{strings.ToLower(name)}); err != nil || known == cmd {
			cmd.AddCommand(q.declared(call, strings.ToLower(name)))
		}
	}
}

// declaredSummaries has the summary of each command that addDeclared adds.
var declaredSummaries = map[string]string{
	"orders":             "A party's orders, with all fields (the party, exchanges, registry, ministry, auditor)",
	"reduction-holdings": `Only the total tonnes of each row of "query ccer" ` + ccerReaders,
}

var snake = regexp.MustCompile("([a-z0-9])([A-Z])")

// ofParty says whether a request asks for a page of a party's records, and for nothing else but a past height or time.
func ofParty(request reflect.Type) bool {
	_, party := request.FieldByName("Party")
	_, cursor := request.FieldByName("Cursor")
	_, past := request.FieldByName("AtHeight")
	return party && cursor && (request.NumField() == 4 || past && request.NumField() == 6)
}

func (q *querying) declared(call reflect.Method, name string) *cobra.Command {
	answer := call.Type.Out(0).Elem()
	items := answer.Field(1)
	var columns []string
	for i := range items.Type.Elem().NumField() {
		columns = append(columns, strings.ToLower(snake.ReplaceAllString(items.Type.Elem().Field(i).Name, "${1}_$2")))
	}
	cmd := &cobra.Command{
		Use: name + " [PARTY]", Args: cobra.MaximumNArgs(1),
		Short: declaredSummaries[name],
	}
	return q.list(cmd, access.Named, name, columns, true, func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
		in := reflect.New(call.Type.In(1).Elem())
		for field, value := range map[string]any{"Party": optional(args, 0), "Cursor": p.cursor, "Limit": p.limit, "MinHeight": p.minHeight} {
			in.Elem().FieldByName(field).Set(reflect.ValueOf(value))
		}
		out := reflect.ValueOf(c).MethodByName(call.Name).Call([]reflect.Value{reflect.ValueOf(ctx), in})
		if err, failed := out[1].Interface().(error); failed {
			return api.Page{}, err
		}
		all := out[0].Elem().FieldByName(items.Name)
		for i := range all.Len() {
			var row []any
			for k := range columns {
				row = append(row, cell(all.Index(i).Field(k).Interface()))
			}
			t.Row(row...)
		}
		return out[0].Elem().FieldByName("Page").Interface().(api.Page), nil
	})
}

// cell is a field as tables show it.
func cell(v any) any {
	switch v := v.(type) {
	case tx.Instant:
		return sometime(v)
	case tx.PublicKey:
		if v.Scheme == 0 {
			return output.Unset(v.String())
		}
		return v.String()
	case []tx.PublicKey:
		keys := []string{}
		for _, key := range v {
			keys = append(keys, key.String())
		}
		return keys
	case tx.EndCause:
		if v == tx.EndCauseUnspecified {
			return output.Unset(choice.Word(v))
		}
		return choice.Word(v)
	case fmt.Stringer:
		if word := choice.Word(v); word != "" {
			return word
		}
	}
	return v
}
