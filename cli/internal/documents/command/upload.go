package command

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"slices"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/output"
	"carbonledger/internal/userdir"

	"github.com/spf13/cobra"
)

func newUpload(g *access.Flags) *cobra.Command {
	var owner string
	var selected selection
	cmd := &cobra.Command{
		Use:   "upload FILE|DIR...",
		Short: "Upload the files of your earlier records (any party)",
		Long: `Upload files that your records name: after an outage, after signing offline, or for
records from before the service existed. It is safe to repeat. Others can read a file only
if one of your own transactions names its SHA-256, and a file that none names expires.

With --year, --project or --folder, only the files that your records there name are sent.
A directory needs one of these flags, so that keys and other files in it stay with you.`,
		Example: "  carbonledger documents upload evidence/ --year 2026 --party plant --key plant.key",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			c, err := connectAsParty(cmd, g)
			if err != nil {
				return err
			}
			u := uploader{client: c, party: cmp.Or(owner, g.Party), filter: selected != selection{}}
			paths, err := expand(args, u.filter)
			if err != nil {
				return exit.Usage(err)
			}
			if u.filter {
				selected.entity = cmp.Or(selected.entity, u.party)
				if u.named, err = selected.fetch(cmd, g, c); err != nil {
					return err
				}
			}
			return u.run(cmd, g, paths)
		},
	}
	selected.addFlags(cmd)
	cmd.Flags().StringVar(&owner, "for", "", "`ID` of the closed account that sent the records, if you are its successor or the registry")
	return cmd
}

// expand replaces each directory with the regular files below it.
func expand(args []string, directories bool) (paths []string, err error) {
	for _, arg := range args {
		switch info, err := os.Stat(arg); {
		case err != nil:
			return nil, err
		case info.Mode().IsRegular():
			paths = append(paths, arg)
			continue
		case !info.IsDir():
			return nil, fmt.Errorf("%s is not a regular file: save it to one first", arg)
		case !directories:
			return nil, fmt.Errorf("%s is a directory: add --year, --project or --folder, so that only the files that records name are sent", arg)
		}
		err := userdir.Walk(arg, nil, func(path string, entry fs.DirEntry, err error) error {
			if err == nil && entry.Type().IsRegular() {
				paths = append(paths, path)
			}
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return paths, nil
}

type uploader struct {
	client *documents.Client
	party  string
	// With filter, only those of named that the party has sent are uploaded.
	filter bool
	named  []documents.File
}

func (u *uploader) run(cmd *cobra.Command, g *access.Flags, paths []string) error {
	t := &output.Table{Name: "files", Columns: []string{"file", "sha256", "named"}}
	var failures []error
	skipped, sent := 0, map[string]bool{}
	for _, path := range paths {
		sum, err := attachment.HashFile(path)
		if err == nil && u.filter && !slices.ContainsFunc(u.named, func(f documents.File) bool { return f.SHA256 == sum && f.Sender == u.party }) {
			skipped++
			continue
		}
		if err == nil && !sent[sum] {
			err = u.client.UploadFile(cmd.Context(), u.party, sum, path)
		}
		named := u.filter
		if err == nil && !named {
			named, err = u.client.IsNamed(cmd.Context(), u.party, sum)
		}
		if err == nil {
			sent[sum] = true
			if t.Row(path, sum, named); !named {
				cmd.PrintErrf("warning: no record of %s names %q yet: if you have already filed it, upload the unchanged original\n",
					u.party, path)
			}
			continue
		}
		failures = append(failures, fmt.Errorf("%s: %w", path, err))
		if sum != "" && documents.StatusOf(err) != http.StatusRequestEntityTooLarge {
			break // the other files would fail in the same way
		}
	}
	summary := output.Record{Names: []string{"uploaded"}, Values: []any{len(t.Rows)}}
	if u.filter {
		absent := output.Lines{}
		for _, f := range u.named {
			if f.Due() && !sent[f.SHA256] {
				absent = append(absent, fmt.Sprintf("%s (from %s)", strings.TrimSpace(f.Record+" "+f.Name), f.Sender))
			}
		}
		summary.Add("skipped", skipped)
		summary.Add("not_uploaded", absent)
		if skipped == len(paths) {
			failures = append(failures, fmt.Errorf("no record of %s there names any of these files: check the year, and that the files are unchanged", u.party))
		}
	}
	return errors.Join(printTable(cmd, g, t, summary), errors.Join(failures...))
}
