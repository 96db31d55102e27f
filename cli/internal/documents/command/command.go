// Package command implements "carbonledger documents".
package command

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/output"
	"carbonledger/internal/fileref"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// New returns the group of commands.
func New(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{Use: "documents", Short: "Store, fetch and check the files that records name"}
	cmd.AddCommand(newServe(g), newUpload(g), newList(g), newGet(g), newCheck(g), newVerify(g), newQuota(g), newRemove(g))
	return cmd
}

// connectAsParty is for commands about the caller's own uploads.
func connectAsParty(cmd *cobra.Command, g *access.Flags) (*documents.Client, error) {
	c, err := documents.Connect(cmd, g)
	if err == nil && (g.Party == "" || g.Key == "") {
		err = exit.Usage(errors.New("give --party ID and --key FILE: files are stored under the party whose records name them"))
	}
	return c, err
}

// selection is the flags that name a folder.
type selection struct {
	entity, project, name string
	year                  int32
}

func (s *selection) addFlags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&s.entity, "entity", "", "`ID` of the company")
	f.Int32Var(&s.year, "year", 0, "data `YEAR`")
	f.StringVar(&s.project, "project", "", "`NUMBER` of a CCER project")
	f.StringVar(&s.name, "folder", "", "`FOLDER`: notices, penalties, methodologies, projects/NUMBER, firms/ID/YEAR or accounts/ID")
	cmd.MarkFlagsMutuallyExclusive("entity", "project", "folder")
	cmd.MarkFlagsMutuallyExclusive("year", "project", "folder")
	cmd.Flags().String(access.PassphraseFlag, "", "`FILE` with the passphrase of the key file")
}

// folder returns the selected folder. Without --entity, --year selects the caller's own.
func (s *selection) folder(g *access.Flags) (fileref.Folder, error) {
	folder := fileref.Folder(s.name)
	switch firm := cmp.Or(s.entity, g.Party); {
	case s.project != "":
		number, err := tx.ParseProjectNumber(s.project)
		if err != nil {
			return "", exit.Usage(err)
		}
		folder = fileref.Project(number)
	case s.year != 0 && firm != "":
		folder = fileref.FirmYear(firm, tx.Year(s.year))
	case folder == "":
		return "", exit.Usage(errors.New("give --entity ID with --year YEAR, or --project NUMBER, or --folder FOLDER"))
	}
	if err := folder.Check(); err != nil {
		return "", exit.Usage(err)
	}
	return folder, nil
}

// fetch lists the selected folder by record and name, with the newest version of each name first.
func (s *selection) fetch(cmd *cobra.Command, g *access.Flags, c *documents.Client) ([]documents.File, error) {
	folder, err := s.folder(g)
	if err != nil {
		return nil, err
	}
	files, err := c.List(cmd.Context(), folder)
	slices.SortStableFunc(files, func(a, b documents.File) int {
		return cmp.Or(cmp.Compare(a.Record, b.Record), cmp.Compare(a.Name, b.Name), cmp.Compare(b.Index, a.Index))
	})
	return files, err
}

// printTable writes a list that has no pages. Its summary has further JSON keys, and follows the rows for people.
func printTable(cmd *cobra.Command, g *access.Flags, t *output.Table, summary output.Record) error {
	if g.JSON {
		rows := make([]output.Record, len(t.Rows))
		for i, row := range t.Rows {
			rows[i] = output.Record{Names: t.Columns, Values: row}
		}
		summary.Add(t.Name, rows)
	} else if len(t.Rows) > 0 {
		if err := t.PrintRows(cmd.OutOrStdout()); err != nil {
			return err
		}
		fmt.Fprintln(cmd.OutOrStdout())
	}
	return summary.Print(cmd.OutOrStdout(), g.JSON)
}

func newList(g *access.Flags) *cobra.Command {
	var selected selection
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List public files, or with a key those that you may read (anyone)",
		Long: `List the files that the records of a company's year or of a project name, including earlier
versions, and whether each was uploaded. Public files need no key.`,
		Example: "  carbonledger documents list --entity plant --year 2026 --party verifier --key verifier.key",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := documents.Connect(cmd, g)
			if err != nil {
				return err
			}
			files, err := selected.fetch(cmd, g, c)
			if err != nil {
				return err
			}
			held := "uploaded"
			if g.OnCopy() {
				held = "in_backup"
				cmd.PrintErrln(`carbonledger: note: this list does not check the files' contents: use "audit BACKUP --files BACKUP"`)
			}
			t := &output.Table{Name: "files", Columns: []string{"record", "name", "sender", "day", held, "superseded", "sha256"}}
			absent := 0
			for _, f := range files {
				if t.Row(f.Record, f.Name, f.Sender, f.Time.Day(), f.Uploaded, f.Superseded, f.SHA256); f.Due() {
					absent++
				}
			}
			return printTable(cmd, g, t, output.Record{Names: []string{"named", "not_" + held}, Values: []any{len(files), absent}})
		},
	}
	selected.addFlags(cmd)
	return cmd
}
