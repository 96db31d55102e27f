package emission

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/table"
	"carbonledger/internal/bilingual"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func (c commands) file() *cobra.Command {
	return group("file", "File facilities, the plan, months and the annual report from a spreadsheet",
		c.fileFacilities(), c.filePlan(), c.fileMonth(), c.fileReport())
}

func noMonth(uint32) bool { return false }

// filesSheet completes a command whose one argument is a sheet.
func (c commands) filesSheet(cmd *cobra.Command, required string, months func(uint32) bool, build func(*sheet) (transactions, error)) *cobra.Command {
	cmd.Args = cobra.ExactArgs(1)
	from := sheetSource{load: c.editionFlag(cmd, fromLedger), wanted: months}
	table.AddFlags(cmd.Flags())
	cmd.Flags().Var(amount.YearFlag(&from.givenYear), "year", "data year, if the sheet names none")
	var origin string
	originFlag(cmd, &origin)
	return c.signs(cmd, required, func(args []string) (transactions, error) {
		if facility := cmd.Flags().Lookup("facility"); facility != nil { // the sheet may have only months
			from.givenFacility, from.declared = facility.Value.String(), c.declared(cmd, origin)
		}
		s, err := readSheet(cmd, args[0], from)
		if err != nil {
			return nil, err
		}
		s.origin = origin
		return build(s)
	})
}

// declared returns the query for a firm's facilities and plan, or nil for a command that has no firm or no network.
func (c commands) declared(cmd *cobra.Command, origin string) func(tx.Year) (*tx.EmissionYear, error) {
	if c.g.Party == "" || offline(cmd) {
		return nil
	}
	return func(year tx.Year) (firm *tx.EmissionYear, err error) {
		err = c.ask(cmd, access.Named, func(l ledger) error {
			firm, err = l.firmYear(cmp.Or(origin, c.g.Party), year)
			return err
		})
		return firm, err
	}
}

func (c commands) fileFacilities() *cobra.Command {
	cmd := &cobra.Command{
		Use: "facilities SHEET", Short: "Declare the sheet's facilities (company)",
		Long: `Declare the sheet's facilities, or change their data. Months are due from a facility's day
"started" until its day "closed", and no other month counts.
A facility that the sheet lacks stays: see "emission remove-facility".` + afterReportHelp,
		Example: example("file facilities 2025.xlsx", "plant", 1),
	}
	return c.filesSheet(cmd, "", noMonth, func(s *sheet) (transactions, error) {
		var all []any
		for _, f := range s.facilities {
			f.Origin = s.origin
			all = append(all, &f.SetFacility)
		}
		if len(all) == 0 {
			return nil, exit.Usage(fmt.Errorf("%s has no facility: each needs a row with the field sector (行业)", s.path))
		}
		warn(cmd, s.checkFacilities())
		return transactions{all}, nil
	})
}

const afterReportHelp = `

After the annual report, this needs an open finding of a reviewer. A change
then reopens the report and outdates the verification. "emission status" shows each next step.`

func (c commands) removeFacility() *cobra.Command {
	o := &tx.RemoveFacility{}
	cmd := &cobra.Command{
		Use: "remove-facility FACILITY", Args: cobra.ExactArgs(1), Short: "Remove a facility that was declared by mistake (company)",
		Long: `Take a facility and its filed months out of a data year. They stay in the log. If it has filed
months and no reviewer's finding is open, the ledger opens a finding. Delete its rows from your sheet too.` + afterReportHelp,
		Example: example("remove-facility unit-3 --year 2025 --reason 'The same unit as unit-1'", "plant", 1),
	}
	yearFlag(cmd, &o.Year)
	originFlag(cmd, &o.Origin)
	cmd.Flags().StringVar(&o.Reason, "reason", "", "why it does not belong in the year")
	return c.signs(cmd, "year reason", func(args []string) (transactions, error) {
		o.Facility = args[0]
		return one(o), nil
	})
}

func (c commands) filePlan() *cobra.Command {
	o := &tx.FilePlan{}
	cmd := &cobra.Command{
		Use: "plan SHEET", Short: "File or revise the quality-control plan (company)",
		Long:    "File the sheet's plan, and the hash of the plan's document. Declare the facilities first.",
		Example: example("file plan 2025.xlsx --file plan.pdf", "plant", 1),
	}
	file := cmd.Flags().String("file", "", "the plan's document"+fileUsage)
	cmd.Flags().StringVar(&o.Reason, "reason", "", "why the plan is revised; required for a revision")
	return c.filesSheet(cmd, "file", noMonth, func(s *sheet) (_ transactions, err error) {
		o.Year, o.Items, o.Origin = s.year, s.plan, s.origin
		o.File, err = attachment.Of(cmd).Digest(*file)
		return one(o), err
	})
}

func (c commands) fileMonth() *cobra.Command {
	var months []uint
	cmd := &cobra.Command{
		Use: "month SHEET", Short: "File or correct the evidence of months (company)",
		Long: `File months of the sheet, one transaction for each facility and month. The ledger gets the
names, sizes and SHA-256 of the files that it names, and --documents the files. Filing a
month again corrects it. After the annual report, that needs --finding, unless a change of
facilities has reopened the report.

A table with only parameters and months needs --year. It takes the facilities and the plan
from the ledger.

A filing of over 256 kB leaves out the months that the ledger has already. If it is interrupted,
or your hourly quota ends it, repeat the command.

"emission trial" checks the sheet first, and shows a broken rule with your numbers.`,
		Example: example("file month 2025.xlsx --month 3", "plant", 1),
	}
	f := cmd.Flags()
	f.UintSliceVar(&months, "month", nil, "months to file, such as 3 or 1,2,3")
	f.Lookup("month").DefValue = ""
	facility := f.String("facility", "", "only this facility; also that of a table that names none")
	finding := f.Uint32("finding", 0, "number of the finding that the correction answers")
	wanted := func(month uint32) bool { return slices.Contains(months, uint(month)) }
	return c.filesSheet(cmd, "month", wanted, func(s *sheet) (all transactions, err error) {
		size := 0
		for _, month := range slices.Compact(slices.Sorted(slices.Values(months))) {
			if month < 1 || month > 12 {
				return nil, exit.Usage(errors.New("--month: use 1 to 12"))
			}
			filings, err := s.evidence(uint32(month), *facility)
			if err != nil {
				return nil, exit.Usage(err)
			}
			for _, filing := range filings {
				warn(cmd, s.checkFiling(filing))
				filing.Finding = *finding
				all, size = append(all, []any{filing}), size+filing.Size()
			}
		}
		if size > largeFiling && !offline(cmd) {
			err = c.ask(cmd, access.Named, func(l ledger) (err error) {
				all, err = l.unfiled(cmd, cmp.Or(s.origin, c.g.Party), s.year, all)
				return err
			})
		}
		return all, err
	})
}

// evidence returns the filings of a month: that of one facility, or those of all if none is named.
func (s *sheet) evidence(month uint32, facility string) (all []*tx.FileEvidence, err error) {
	for _, f := range s.facilities {
		if readings := f.months[month-1]; len(readings) > 0 && (facility == "" || facility == f.Facility) {
			all = append(all, &tx.FileEvidence{Year: s.year, Month: month, Facility: f.Facility, Readings: readings, Origin: s.origin})
		}
	}
	if len(all) == 0 {
		return nil, bilingual.Errorf("%s没有%d月的数据%s", "%s has no values for month %d%s",
			s.path, month, strings.TrimRight(" "+facility, " "))
	}
	return all, nil
}

// stated returns the values of the period "year".
func (s *sheet) stated() (all []tx.FacilityValues) {
	for _, f := range s.facilities {
		if len(f.stated) > 0 {
			all = append(all, tx.FacilityValues{Facility: f.Facility, Values: f.stated})
		}
	}
	return all
}

func (c commands) fileReport() *cobra.Command {
	o := &tx.FileReport{}
	cmd := &cobra.Command{
		Use: "report SHEET", Short: "File the annual emission report (company)",
		Long: `File the annual report with the sheet's yearly values. The ledger adds up the months
that are filed. All of them must be there, and every finding must be closed.` + partsHelp,
		Example: example("file report 2025.xlsx --file report.pdf --declare", "plant", 1),
	}
	f := cmd.Flags()
	file := f.String("file", "", "the report's document"+fileUsage)
	f.BoolVar(&o.Declared, "declare", false, "declare that the report is true and complete")
	f.StringVar(&o.Writer, "writer", "", "account id or credit code of the consultant who wrote the report")
	f.StringVar(&o.Explanation, "explanation", "", "why emissions differ from those of the year before")
	return c.filesSheet(cmd, "file declare", noMonth, func(s *sheet) (_ transactions, err error) {
		warn(cmd, s.checkStated())
		o.Year, o.Facilities, o.Origin = s.year, s.stated(), s.origin
		if o.File, err = attachment.Of(cmd).Digest(*file); err != nil {
			return nil, err
		}
		parts, err := c.reportParts(cmd, o.Origin, o.Year)
		return append(parts, one(o)...), err
	})
}

func yearFlag(cmd *cobra.Command, to *tx.Year) {
	cmd.Flags().Var(amount.YearFlag(to), "year", "data year")
}

func documentFlag(cmd *cobra.Command, to *string) {
	cmd.Flags().StringVar(to, "document", "", "number of the official document")
}

func originFlag(cmd *cobra.Command, to *string) {
	cmd.Flags().StringVar(to, "origin", "", "act for this company, which was merged into yours")
}

func reasonFlag(cmd *cobra.Command, to *string) {
	cmd.Flags().StringVar(to, "reason", "", "what was wrong in the entry that this corrects; it is published")
}

const fileUsage = "; the ledger gets its name, size and SHA-256, and --documents the file"

func filesFlag(cmd *cobra.Command) *[]string {
	return cmd.Flags().StringArray("file", nil, "a supporting file (repeatable)"+fileUsage)
}

func (c commands) object() *cobra.Command {
	o := &tx.FileObjection{}
	cmd := &cobra.Command{
		Use: "object", Args: cobra.NoArgs, Short: "Object to the confirmed emissions, within seven working days (company)",
		Example: example("object --year 2025 --text 'The belt scale was calibrated' --file certificate.pdf", "plant", 1),
	}
	yearFlag(cmd, &o.Year)
	cmd.Flags().StringVar(&o.Text, "text", "", "the grounds"+textLimit)
	originFlag(cmd, &o.Origin)
	files := filesFlag(cmd)
	return c.signs(cmd, "year text", func([]string) (_ transactions, err error) {
		o.Files, err = attachment.Of(cmd).Digests(*files...)
		return one(o), err
	})
}
