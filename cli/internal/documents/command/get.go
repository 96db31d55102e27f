package command

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/cli/output"
	"carbonledger/internal/fileref"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func newGet(g *access.Flags) *cobra.Command {
	var selected selection
	var out, sum, request string
	cmd := &cobra.Command{
		Use:   "get",
		Short: "Fetch public files, or with a key those that you may read (anyone)",
		Long: `Fetch files into DIR/RECORD/NAME, and verify each against its SHA-256. Files that a later
filing has replaced go to DIR/superseded. Run the command again to resume or to update the
folder: it never overwrites a file that you have changed.

With --sha256 and no company or project, it fetches one of your own party's uploads, such as
the file of a transaction that a colleague has prepared. Public files need no key.
The exit code is 1 if a file could not be fetched.`,
		Example: `  carbonledger documents get --entity plant --year 2026 --party verifier --key verifier.key
  carbonledger documents get --project 1 --out wind-farm
  carbonledger documents get --folder accounts/plant --party auditor --key auditor.key`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := documents.Connect(cmd, g)
			if err != nil {
				return err
			}
			sum = strings.ToLower(sum)
			d := download{client: c, dir: out}
			switch {
			case request != "":
				err = d.fromRequest(cmd.Context(), g, request)
			case selected != selection{} || sum == "":
				err = d.fromFolder(cmd, g, &selected)
			case store.IsHash(sum):
				d.route, d.dir = "/v1/uploads/"+url.PathEscape(g.Party), cmp.Or(out, ".")
				d.files = []documents.File{{Ref: fileref.Ref{Record: "upload", SHA256: sum}}}
			default:
				err = exit.Usage(errors.New("--sha256: give all 64 hexadecimal digits, or name the company and year or the project"))
			}
			if err != nil {
				return err
			}
			if !slices.ContainsFunc(d.files, func(f documents.File) bool { return strings.HasPrefix(f.SHA256, sum) }) {
				return errors.New(`no record there names such a file: check the flags with "carbonledger documents list"`)
			}
			return d.run(cmd, g, sum)
		},
	}
	selected.addFlags(cmd)
	cmd.Flags().StringVar(&out, "out", "", "`DIR` to write to (default: COMPANY/YEAR, projects/NUMBER or the folder's name)")
	cmd.Flags().StringVar(&sum, "sha256", "", "fetch only files whose SHA-256 starts with these `DIGITS`")
	cmd.Flags().StringVar(&request, "request", "", "fetch the files that the open signature request with this `ID` names")
	for _, other := range []string{"entity", "year", "project", "folder"} {
		cmd.MarkFlagsMutuallyExclusive("request", other)
	}
	return cmd
}

// download writes the files of one folder or request to a directory.
type download struct {
	client *documents.Client
	files  []documents.File
	// route is where the service has them.
	route     string
	anonymous bool
	dir       string
}

func (d *download) fromFolder(cmd *cobra.Command, g *access.Flags, selected *selection) error {
	folder, err := selected.folder(g)
	if err != nil {
		return err
	}
	d.route, d.anonymous, d.dir = "/v1/files/"+string(folder), folder.Public(), cmp.Or(d.dir, strings.TrimPrefix(string(folder), "firms/"))
	d.files, err = selected.fetch(cmd, g, d.client)
	return err
}

// fromRequest takes the hashes from the bytes that will be signed.
func (d *download) fromRequest(ctx context.Context, g *access.Flags, text string) error {
	id, err := tx.ParseID(text)
	if err != nil {
		return exit.Usage(err)
	}
	founding, err := g.Founding()
	if err != nil {
		return err
	}
	request, err := inbox.Client{Service: d.client, Domain: founding.Hash}.Get(ctx, id)
	if err != nil {
		return err
	}
	d.route, d.dir = inbox.RequestsPath+"/"+id.String()+"/files", cmp.Or(d.dir, "request-"+id.String()[:8])
	for _, f := range request.Series.Files() {
		d.files = append(d.files, documents.File{Ref: f.Ref})
	}
	return nil
}

func (d *download) run(cmd *cobra.Command, g *access.Flags, prefix string) error {
	t := &output.Table{Name: "files", Columns: []string{"file", "result"}}
	taken, verified, failed := map[string]string{}, 0, 0
	absent := "never uploaded"
	if g.OnCopy() {
		absent = "not in the backup"
	}
	var stopped error
	for i := range d.files {
		file, ref := &d.files[i], &d.files[i].Ref
		if !store.IsHash(ref.SHA256) {
			return fmt.Errorf("the document service lists the invalid hash %.80q: notify its operator", ref.SHA256)
		}
		path := d.place(file, taken)
		if path == "" || !strings.HasPrefix(ref.SHA256, prefix) {
			continue
		}
		if file.Superseded && !file.Uploaded {
			t.Row(path, "superseded, and "+absent)
			continue
		}
		result, err := d.fetch(cmd.Context(), ref, &path)
		if err == nil && file.Superseded {
			err = d.retire(ref, path)
		}
		if err != nil {
			result = err.Error()
			failed++
		} else {
			verified++
		}
		t.Row(path, result)
		if documents.Unavailable(err) || cmd.Context().Err() != nil {
			stopped = fmt.Errorf("%w; run the command again to resume", err)
			break
		}
	}
	summary := output.Record{Names: []string{"directory", "verified", "failed"}, Values: []any{d.dir, verified, failed}}
	if err := cmp.Or(printTable(cmd, g, t, summary), stopped); err != nil || failed == 0 {
		return err
	}
	return fmt.Errorf("%d of %d files could not be fetched: the list has the causes", failed, len(t.Rows))
}

// place picks a path that no other content has, also where case is ignored. It is empty if the file already has it.
func (d *download) place(file *documents.File, taken map[string]string) string {
	ref, dir, suffix := &file.Ref, d.dir, ""
	if file.Superseded { // the hash keeps a comparison from taking it for a changed current file
		dir, suffix = filepath.Join(dir, "superseded"), "."+ref.SHA256[:documents.PrefixDigits]
	}
	dir = filepath.Join(dir, documents.RecordPath(ref.Record))
	name := documents.FileName(ref, nil)
	extension := filepath.Ext(name)
	if ref.Name == "" {
		name, extension, suffix = strings.TrimSuffix(name, extension), "", "" // it has the hash, and fetch adds the real extension
	}
	for ; ; suffix += "." + ref.SHA256[:documents.PrefixDigits] {
		path := filepath.Join(dir, strings.TrimSuffix(name, extension)+suffix+extension)
		switch key := strings.ToLower(path); taken[key] {
		case "":
			taken[key] = ref.SHA256
			return path
		case ref.SHA256:
			return ""
		}
	}
}

// retire removes the copy that an earlier run saved while the file was current. It is now at path.
func (d *download) retire(ref *fileref.Ref, path string) error {
	current := func(f documents.File) bool { return !f.Superseded && f.Record == ref.Record && f.SHA256 == ref.SHA256 }
	old := filepath.Join(d.dir, documents.RecordPath(ref.Record), documents.SafeName(cmp.Or(ref.Name, filepath.Base(path))))
	if sum, _ := attachment.HashFile(old); sum != ref.SHA256 || slices.ContainsFunc(d.files, current) {
		return nil
	}
	return os.Remove(old)
}

// fetch downloads a file unless it is there. It completes the path of a file that has no name.
func (d *download) fetch(ctx context.Context, ref *fileref.Ref, path *string) (result string, err error) {
	if ref.Name != "" {
		if there, err := d.present(ref, *path); there || err != nil {
			return "present", err
		}
	}
	response, err := d.client.OpenIn(ctx, d.route, ref.SHA256, d.anonymous)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body := bufio.NewReaderSize(response.Body, documents.HeadBytes)
	if ref.Name == "" {
		head, err := body.Peek(documents.HeadBytes)
		if err != nil && !errors.Is(err, io.EOF) {
			return "", err
		}
		*path += filepath.Ext(documents.FileName(ref, head))
		if there, err := d.present(ref, *path); there || err != nil {
			return "present", err
		}
	}
	return "fetched", save(*path, body)
}

// present reports whether a path has the file. Other content may be replaced only if the service has a copy of it.
func (d *download) present(ref *fileref.Ref, path string) (bool, error) {
	sum, err := attachment.HashFile(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return false, nil
	case err != nil || sum == ref.SHA256:
		return err == nil, err
	case slices.ContainsFunc(d.files, func(f documents.File) bool { return f.SHA256 == sum && f.Uploaded }):
		return false, nil
	}
	return false, errors.New("a different file has this name: move it, or use another --out")
}

// save gives the file its name only once it is complete.
func save(path string, content io.Reader) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(path), ".download-")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	_, err = io.Copy(f, content)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	return os.Rename(f.Name(), path)
}
