package operation

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/choice"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/parse"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// addDeclared adds the commands of operations whose row in the table of rules says how they
// are typed. A group that has no command by hand is called after its first one.
func addDeclared(g *access.Flags, wanted func(line string) bool, all []*cobra.Command) []*cobra.Command {
	for _, r := range state.Rules() {
		if r.Command.Use == "" || !wanted(r.Command.Use) {
			continue
		}
		words, cmd := newDeclaredCommand(g, &r)
		if len(words) == 1 {
			all = append(all, cmd)
			continue
		}
		i := slices.IndexFunc(all, func(c *cobra.Command) bool { return c.Name() == words[0] })
		if i < 0 {
			group := &cobra.Command{Use: words[0], Short: cmd.Short, Annotations: maps.Clone(cmd.Annotations)}
			i, all = len(all), append(all, group)
		}
		all[i].AddCommand(cmd)
	}
	return all
}

// place is where a field of the message stands in a command line.
var place = regexp.MustCompile(`(\[)?(?:--([\w-]+) )?\{(\w+)(?:\|([^}]*))?\}\]?`)

// newDeclaredCommand makes the command of an operation from its row; words are its name.
func newDeclaredCommand(g *access.Flags, r *state.Rule) (words []string, cmd *cobra.Command) {
	c := &r.Command
	operation, message := tx.NewOperation(r.Operation)
	name, _, _ := strings.Cut(place.ReplaceAllString(c.Use, "\x00"), "\x00")
	words = strings.Fields(name)
	cmd = &cobra.Command{
		Use: words[len(words)-1], Short: c.Short, Long: c.Long, Annotations: map[string]string{"heading": c.Heading},
		Example: strings.Join(strings.Fields("  carbonledger "+strings.Join(words, " ")+" "+c.Example), " ") + asParty(c.By),
	}
	cmd.Example = "  " + cmd.Example
	var positions []pflag.Value
	var required []string
	var needed int // positions that are not optional
	for _, p := range place.FindAllStringSubmatch(c.Use, -1) {
		optional, flag, field, text := p[1] != "", p[2], p[3], p[4]
		to := valueOf(message.FieldByName(field).Addr().Interface())
		if hash, ok := to.(idFlag); ok && strings.HasSuffix(field, "Sha256") {
			to = HashFlag(hash.to)
		}
		if field == "Paragraphs" {
			to = &paragraphsFlag{to: message.FieldByName(field).Addr().Interface().(*[]string)}
		}
		if flag == "" {
			if text == "" {
				text = strings.ToUpper(field)
			}
			if optional {
				text = "[" + text + "]"
			} else {
				needed++
			}
			cmd.Use, positions = cmd.Use+" "+text, append(positions, to)
			continue
		}
		if text == "" {
			text = usageOf(flag, to)
		}
		if f := cmd.Flags().VarPF(to, flag, "", text); to.Type() == "bool" {
			f.NoOptDefVal = "true"
		}
		if !optional {
			required = append(required, flag)
		}
	}
	cmd.Args = cobra.ExactArgs(needed)
	if needed < len(positions) {
		cmd.Args = cobra.RangeArgs(needed, len(positions))
	}
	s := &Signing{Flags: g, bid: operation.GetBid()}
	if s.bid != nil {
		s.addBidFlags(cmd)
	}
	return words, s.command(cmd, required, func(_ *cobra.Command, args []string) ([]tx.Operation, error) {
		for i, to := range positions[:len(args)] {
			if err := to.Set(args[i]); err != nil {
				return nil, exit.Usage(err)
			}
		}
		if len(args) < len(positions) && !cmd.Flags().Changed("batch") { // only a batch can replace an argument
			return nil, exit.Usage(errors.New("give PROJECT or --batch"))
		}
		if policy := operation.GetSetPolicy(); policy != nil {
			notePolicyCover(cmd.ErrOrStderr(), policy.Operation)
		}
		return []tx.Operation{operation}, nil
	})
}

// usages of flags that mean the same everywhere.
var usages = map[string]string{
	"instrument": "vintage, such as CEA22", "tonnes": "whole tonnes", "yuan": "amount with at most two decimals",
	"entity": "id of the company", "year": "obligation year", "application": applicationUsage,
}

func usageOf(flag string, to pflag.Value) string {
	if words, ok := to.(interface{ Words() string }); ok {
		return words.Words()
	}
	return usages[flag]
}

// valueOf reads what is typed into a field, by the field's type.
func valueOf(field any) pflag.Value {
	switch to := field.(type) {
	case *tx.Tonnes:
		return amount.TonnesFlag(to)
	case *tx.Fen:
		return amount.YuanFlag(to)
	case *tx.Day:
		return amount.DayFlag(to)
	case *tx.Year:
		return amount.YearFlag(to)
	case *[]tx.Day:
		return amount.DaysFlag(to)
	case *tx.Instant:
		return amount.InstantFlag(to)
	case *tx.Minute:
		return minuteFlag{to}
	case *[]byte:
		return idFlag{to}
	case *[]tx.FileDigest:
		return attachment.Flag(to)
	case *tx.ProjectNumber:
		return amount.ProjectFlag(to)
	case *int64:
		return integerFlag{to}
	case *string, *bool, *uint32, *[]string:
		return plainFlag(to)
	}
	if v := choice.Flag(field); v != nil {
		return v
	}
	panic(fmt.Sprintf("operation: a field of the type %v is typed by hand", reflect.TypeOf(field)))
}

// plainFlag is the library's own value for a text, a number, or yes and no.
func plainFlag(to any) pflag.Value {
	var f pflag.FlagSet
	switch to := to.(type) {
	case *string:
		f.StringVar(to, "x", "", "")
	case *bool:
		f.BoolVar(to, "x", false, "")
	case *uint32:
		f.Uint32Var(to, "x", 0, "")
		return countFlag{f.Lookup("x").Value}
	case *[]string:
		f.StringArrayVar(to, "x", nil, "")
	}
	return f.Lookup("x").Value
}

// countFlag replaces the parser's error, which names a Go function.
type countFlag struct{ pflag.Value }

func (f countFlag) Set(s string) error {
	if f.Value.Set(s) != nil {
		return fmt.Errorf("use a whole number from 0 to %d", uint32(math.MaxUint32))
	}
	return nil
}

// minuteFlag is a time of day.
type minuteFlag struct{ to *tx.Minute }

func (f minuteFlag) Type() string { return "HH:MM" }

func (f minuteFlag) String() string {
	if *f.to == 0 {
		return ""
	}
	return f.to.String()
}

func (f minuteFlag) Set(s string) (err error) {
	*f.to, err = parse.Minute(s)
	return err
}

// idFlag is a transaction's id.
type idFlag struct{ to *[]byte }

func (f idFlag) Type() string   { return "id" }
func (f idFlag) String() string { return fmt.Sprintf("%x", *f.to) }

func (f idFlag) Set(s string) error {
	id, err := tx.ParseID(s)
	*f.to = id[:]
	return err
}

// integerFlag is a whole number, as people type it.
type integerFlag struct{ to *int64 }

func (f integerFlag) Type() string   { return "number" }
func (f integerFlag) String() string { return strconv.FormatInt(*f.to, 10) }

func (f integerFlag) Set(s string) (err error) {
	*f.to, err = parse.Integer(s)
	return err
}

// HashFlag is a flag that takes a file, or its SHA-256 in hexadecimal.
func HashFlag(to *[]byte) pflag.Value { return attachment.Flag(to) }
