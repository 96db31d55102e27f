package emission

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/bulk"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/cli/internal/yearparts"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

const storageWarning = `Every validator stores an enrolled company's monthly values unencrypted, including the validators
that the exchange operates, and so does every snapshot and archive of the log. Their operators
can read them without leaving a trace in the read log, and the values can never be deleted.
Only contracts and the separation of duties protect against that.`

// entityColumns are those of "emission entities", whose CSV can be read again.
var entityColumns = []string{"entity", "region", "city", "sectors", "enrolled", "ended", "document", "body",
	"verified_last_year", "verified_year_before", "successor"}

// firmList adds --table to a command that names firms. The returned function yields each firm with its value of one
// more column, or with the flag's value where the column has none.
func firmList(cmd *cobra.Command, kind *bulk.Kind, read func(r table.Row, column string) string,
) func(args []string, flag string) ([][2]string, error) {
	column := kind.Offline.Columns[1]
	table.AddFlags(cmd.Flags())
	path := cmd.Flags().String("table", "", fmt.Sprintf("`SHEET` with the columns entity and %s, in place of the arguments", column.Name))
	return func(args []string, flag string) (all [][2]string, err error) {
		if (*path == "") == (len(args) == 0) {
			return nil, exit.Usage(errors.New("name the companies, or give --table"))
		}
		for _, firm := range args {
			all = append(all, [2]string{firm, flag})
		}
		if *path == "" {
			return all, nil
		}
		t, err := readTable(cmd, *path, kind.Offline)
		if err != nil {
			return nil, err
		}
		for _, r := range t.Rows {
			firm := table.Value(r, "entity", parse.Party)
			if successor := r.Text("successor"); successor != "" && cmd.Name() == "enrol" {
				fmt.Fprintf(cmd.ErrOrStderr(), "%s is left out: it has merged into %q.\n", firm, successor)
				continue
			}
			if r.Bool("ended") {
				if !cmd.Flags().Changed("end") {
					fmt.Fprintf(cmd.ErrOrStderr(), "%s is left out: the table marks its enrolment as ended.\n", firm)
					continue
				}
				// Skipping the row would end exactly the companies that are not marked.
				r.Reject("ended", "--end移出表中的每个单位，请只保留要移出的单位，并清空此列",
					"--end ends every company of the table: keep only those rows, and clear this column")
			}
			if firm != "" && slices.ContainsFunc(all, func(row [2]string) bool { return row[0] == firm }) {
				r.Reject("entity", "%s重复出现，请只保留一行", "%s is listed twice", firm)
			}
			all = append(all, [2]string{firm, cmp.Or(read(r, column.Name), flag)})
		}
		if len(all) == 0 {
			return nil, exit.Usage(fmt.Errorf("%s lists no company", *path))
		}
		if err := t.Err(); err != nil {
			return nil, exit.Usage(err)
		}
		return all, nil
	}
}

func readParty(r table.Row, column string) string { return table.Value(r, column, parse.Party) }

func (c commands) enrol() *cobra.Command {
	var o tx.SetEnrolment
	cmd := &cobra.Command{
		Use: "enrol [COMPANY…]", Args: cobra.ArbitraryArgs,
		Short: "Put companies on the list of a data year, or end their enrolment (province)",
		Long: `Enrol companies for a data year. The ledger then computes their verified emissions and allocations,
and refuses "verification record" and "issue" for them. Enrolling a company again changes its city.
It also restores an ended enrolment, at any stage; give --city again.
--table also reads the CSV of "emission entities", and leaves out its ended enrolments.

` + storageWarning,
		Example: example("enrol plant mill --year 2025 --city wuhan --document HB-2024-31", "hubei", 2),
	}
	yearFlag(cmd, &o.Year)
	documentFlag(cmd, &o.Document)
	reasonFlag(cmd, &o.Reason)
	city := cmd.Flags().String("city", "", "id of the city department that reviews first (default: the province does)")
	cmd.Flags().BoolVar(&o.Ended, "end", false, "end the enrolment; the company can then have a typed result again")
	firms := firmList(cmd, bulk.Enrolments, readParty)
	return c.signs(cmd, "year document", func(args []string) (transactions, error) {
		rows, err := firms(args, *city)
		var all []any
		for _, row := range rows {
			o.Entity, o.City = row[0], row[1]
			all = append(all, new(o))
		}
		if err == nil && !o.Ended {
			fmt.Fprintln(cmd.ErrOrStderr(), storageWarning)
		}
		return batched(all), err
	})
}

func (c commands) transferFacility() *cobra.Command {
	var o tx.TransferFacility
	cmd := &cobra.Command{
		Use: "transfer-facility FACILITY…", Args: cobra.MinimumNArgs(1),
		Short: "Pass facilities to another company (province, with both companies)",
		Long: `Pass facilities to another company for a whole data year, with their filed months. Use it for a sale,
and before a merger. The seller's province sends it. The buyer and its province also sign, and so
does the seller, or the registry in its place.`,
		Example: example("transfer-facility unit-1 --from mill --to plant --as unit-3 --year 2025 --document HB-2025-40", "hubei", 2) +
			" --cosign mill.key --cosign plant.key",
	}
	yearFlag(cmd, &o.Year)
	documentFlag(cmd, &o.Document)
	cmd.Flags().StringVar(&o.From, "from", "", "ID of the seller")
	cmd.Flags().StringVar(&o.To, "to", "", "ID of the buyer")
	cmd.Flags().StringVar(&o.NewId, "as", "", "a single facility's ID at the buyer, if it changes")
	return c.signs(cmd, "from to year document", func(args []string) (transactions, error) {
		if o.NewId != "" && len(args) > 1 {
			return nil, exit.Usage(errors.New("--as renames one facility: run the command once for each"))
		}
		var all transactions // the year of a large facility fills a transaction
		for _, o.Facility = range args {
			all = append(all, []any{new(o)})
		}
		return all, nil
	})
}

func (c commands) commission() *cobra.Command {
	var o tx.CommissionBody
	cmd := &cobra.Command{
		Use: "commission [COMPANY…]", Args: cobra.ArbitraryArgs, Short: "Name the verification body for companies (province)",
		Long: `Commission a verification body for companies' data year. The body can then read that year. A new
commission calls for a new verification, also after a result was confirmed.`,
		Example: example("commission plant mill --year 2025 --body verifier --document HB-2026-04", "hubei", 2),
	}
	yearFlag(cmd, &o.Year)
	documentFlag(cmd, &o.Document)
	body := cmd.Flags().String("body", "", "id of the verification body")
	firms := firmList(cmd, bulk.Commissions, readParty)
	return c.signs(cmd, "year document", func(args []string) (transactions, error) {
		rows, err := firms(args, *body)
		var all []any
		for _, row := range rows {
			if o.Entity, o.Body = row[0], row[1]; o.Body == "" {
				return nil, exit.Usage(fmt.Errorf("%s has no body: give --body", o.Entity))
			}
			all = append(all, new(o))
		}
		return batched(all), err
	})
}

func (c commands) correctWriter() *cobra.Command {
	var o tx.CorrectWriter
	cmd := &cobra.Command{
		Use: "correct-writer COMPANY", Args: cobra.ExactArgs(1), Short: "Correct who wrote a company's annual report (province)",
		Long: `Record who wrote a company's annual report, in place of the company's own statement. A body that wrote a
report in the province cannot be commissioned there for that year. Without --writer, the company wrote
the report itself. Later versions of the report keep the correction.`,
		Example: example("correct-writer plant --year 2025 --document HB-2026-03", "hubei", 2),
	}
	yearFlag(cmd, &o.Year)
	documentFlag(cmd, &o.Document)
	cmd.Flags().StringVar(&o.Writer, "writer", "", "account id or unified social credit code of the writer")
	return c.signs(cmd, "year document", func(args []string) (transactions, error) {
		o.Entity = args[0]
		return batched([]any{&o}), nil
	})
}

func (c commands) confirm() *cobra.Command {
	var o tx.ConfirmVerification
	cmd := &cobra.Command{
		Use: "confirm [COMPANY]", Args: cobra.MaximumNArgs(1),
		Short: "Make verified emissions binding and public, and set the obligation (province)",
		Long: `Confirm a company's newest verification. Give the tonnes that "emission status" shows: the ledger
refuses if it has another result. An objection must later be decided by a person who does not sign here.
Unless --out is given, the command warns of corrected values that break an automatic check.

Confirming a new verification corrects the earlier result, also after
the surrender or the year's close. Say why with --reason. An adjustment table corrects the allocation.`,
		Example: example("confirm plant --year 2025 --tonnes 2,355,364 --document HB-2026-19", "hubei", 2),
	}
	yearFlag(cmd, &o.Year)
	documentFlag(cmd, &o.Document)
	reasonFlag(cmd, &o.Reason)
	var tonnes tx.Tonnes
	cmd.Flags().Var(amount.TonnesFlag(&tonnes), "tonnes", "the verified emissions, in whole tonnes")
	firms := firmList(cmd, bulk.Confirmations, func(r table.Row, column string) string { return r.Tonnes(column).String() })
	return c.signs(cmd, "year document", func(args []string) (transactions, error) {
		if cmd.Flags().Changed("tonnes") != (len(args) == 1) {
			return nil, exit.Usage(errors.New("name a company and give --tonnes, or give --table"))
		}
		given := ""
		if len(args) == 1 {
			given = tonnes.String()
		}
		rows, err := firms(args, given)
		var all []any
		for _, row := range rows {
			if o.Tonnes, err = parse.Tonnes(row[1]); err != nil {
				return nil, exit.Usage(fmt.Errorf("tonnes of %s: %w", row[0], err))
			}
			o.Entity = row[0]
			all = append(all, new(o))
		}
		if len(all) > yearparts.Confirmations && !offline(cmd) {
			err = c.ask(cmd, access.Named, func(l ledger) (err error) {
				all, err = l.unconfirmed(cmd, o.Year, all)
				return err
			})
		}
		if err == nil && !offline(cmd) {
			c.previewConfirmations(cmd, all)
		}
		return slices.Collect(slices.Chunk(all, yearparts.Confirmations)), err
	})
}

// unconfirmed leaves out the confirmations that an interrupted command has booked.
func (l ledger) unconfirmed(cmd *cobra.Command, year tx.Year, all []any) ([]any, error) {
	firms, _, err := l.progress(year, "")
	return slices.DeleteFunc(all, func(message any) bool {
		o := message.(*tx.ConfirmVerification)
		booked := slices.ContainsFunc(firms, func(p tx.EmissionProgress) bool {
			return p.Enrolment.Entity == o.Entity && bulk.Confirmed(&p, o.Tonnes)
		})
		if booked {
			fmt.Fprintf(cmd.ErrOrStderr(), "%s is left out: this result is confirmed already.\n", o.Entity)
		}
		return booked
	}), err
}

func (c commands) decide() *cobra.Command {
	o := &tx.DecideObjection{}
	cmd := &cobra.Command{
		Use: "decide COMPANY", Args: cobra.ExactArgs(1), Short: "Uphold or dismiss an objection (province)",
		Long: `Decide a company's objection. If it is upheld, the body verifies again. Two persons sign, and
one of them did not confirm the result, if the province has such a person.`,
		Example: example("decide plant --year 2025 --uphold --text 'The calibration was valid' --document HB-2026-22", "hubei", 2),
	}
	yearFlag(cmd, &o.Year)
	documentFlag(cmd, &o.Document)
	cmd.Flags().BoolVar(&o.Upheld, "uphold", false, "uphold the objection")
	dismiss := cmd.Flags().Bool("dismiss", false, "dismiss the objection")
	cmd.Flags().StringVar(&o.Text, "text", "", "the reasons"+textLimit)
	return c.signs(cmd, "year document text", func(args []string) (transactions, error) {
		if o.Entity = args[0]; o.Upheld == *dismiss {
			return nil, exit.Usage(errors.New("give --uphold or --dismiss"))
		}
		return one(o), nil
	})
}

const bodyHelp = "BODY is an account id, or the unified social credit code of a body without an account, which also needs --name."

func (c commands) evaluate() *cobra.Command {
	o := &tx.EvaluateBody{}
	cmd := &cobra.Command{
		Use: "evaluate BODY", Args: cobra.ExactArgs(1),
		Short:   "Evaluate a verification body, consultant or laboratory (province, ministry)",
		Long:    "Publish an evaluation of a service body's work for a data year.\n" + bodyHelp,
		Example: example("evaluate verifier --kind verifier --year 2025 --grade good --document HB-2026-40", "hubei", 2),
	}
	yearFlag(cmd, &o.Year)
	documentFlag(cmd, &o.Document)
	addEnum(cmd, "kind", &o.Kind, tx.TestingBody)
	addEnum(cmd, "grade", &o.Grade, tx.GradeInadequate)
	cmd.Flags().StringVar(&o.Name, "name", "", "name of a body without an account")
	cmd.Flags().StringVar(&o.Remark, "remark", "", "a remark, which is published")
	return c.signs(cmd, "year document kind grade", func(args []string) (transactions, error) {
		o.Body = args[0]
		return one(o), nil
	})
}

func (c commands) enforcement() *cobra.Command {
	return group("enforcement", "Record and list fines and orders to correct", c.recordEnforcement(), c.closeEnforcement(), c.enforcements())
}

func (c commands) recordEnforcement() *cobra.Command {
	o := &tx.RecordEnforcement{}
	cmd := &cobra.Command{
		Use: "record TRADER|BODY", Args: cobra.ExactArgs(1),
		Short: "Publish a fine or an order to correct (province, ministry)",
		Long: `Publish a decision. It moves no money. "query penalty" shows the range of a fine for late surrender.

TRADER is a company, another institution or a CCER participant.
A province can name only a trader that is registered in it.

The ministry may record too, and --offence other takes a word of the
year's edition. With --kind, the decision is against a service body.
` + bodyHelp,
		Example: example("enforcement record plant --year 2025 --offence false-data --fine 500,000.00 --due 2026-12-31 --document HB-2026-51", "hubei", 2),
	}
	yearFlag(cmd, &o.Year)
	documentFlag(cmd, &o.Document)
	addEnum(cmd, "offence", &o.Offence, tx.OtherOffence)
	cmd.Flags().StringVar(&o.OtherOffence, "other-offence", "", "with --offence other: a `WORD` such as records-not-kept")
	addEnum(cmd, "kind", &o.Kind, tx.TestingBody)
	cmd.Flags().StringVar(&o.Name, "name", "", "name of a body without an account")
	cmd.Flags().Var(amount.YuanFlag(&o.Fine), "fine", "the fine, in yuan")
	cmd.Flags().StringVar(&o.Order, "order", "", "what the offender must correct; it is published")
	cmd.Flags().Var(amount.DayFlag(&o.Due), "due", "the last day to pay and to correct")
	cmd.Flags().Var(attachment.Flag(&o.File), "file", "`FILE` with the text of the decision, which is public")
	return c.signs(cmd, "year document offence due", func(args []string) (transactions, error) {
		o.Entity = args[0]
		return one(o), nil
	})
}

func (c commands) closeEnforcement() *cobra.Command {
	o := &tx.CloseEnforcement{}
	cmd := &cobra.Command{
		Use: "close TRADER|BODY DECISION", Args: cobra.ExactArgs(2),
		Short:   "Record that your decision was fulfilled or revoked (province, ministry)",
		Example: example("enforcement close plant HB-2026-51 --day 2026-12-10 --document receipt-118", "hubei", 2),
	}
	documentFlag(cmd, &o.Document)
	cmd.Flags().Var(amount.DayFlag(&o.Day), "day", "the day of fulfilment or revocation")
	cmd.Flags().BoolVar(&o.Revoked, "revoked", false, "the decision was revoked, not fulfilled")
	return c.signs(cmd, "day document", func(args []string) (transactions, error) {
		o.Entity, o.Decision = args[0], args[1]
		return one(o), nil
	})
}
