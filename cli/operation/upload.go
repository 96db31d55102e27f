package operation

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"carbonledger/cli/exit"
	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/terminal"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// uploadMode is the value of --upload. The zero value means auto.
type uploadMode string

const (
	uploadAuto     uploadMode = "auto"
	uploadRequired uploadMode = "required"
	uploadNever    uploadMode = "never"
)

const uploadUsage = "`WHEN` to send the named files to --documents: auto (not with --out; an outage only warns), required or never"

func (m *uploadMode) Type() string   { return "string" }
func (m *uploadMode) String() string { return string(cmp.Or(*m, uploadAuto)) }

func (m *uploadMode) Set(text string) error {
	if *m = uploadMode(text); *m != uploadAuto && *m != uploadRequired && *m != uploadNever {
		return errors.New("use auto, required or never")
	}
	return nil
}

// uploads are the files that a command sends between the confirmation and the signature.
type uploads struct {
	client   *documents.Client
	files    []attachment.File
	required bool
	// requesting is set if the transaction itself goes to the service.
	requesting bool
}

// planUploads tells the signer what happens to the files that the operations name. It sends nothing.
func (s *Signing) planUploads(cmd *cobra.Command, operations []tx.Operation) (u uploads, err error) {
	u.required, u.requesting = s.upload == uploadRequired, s.requesting()
	if len(s.Flags.Documents) == 0 && !u.required {
		return u, nil
	}
	named := attachment.Of(cmd).Named(s.Flags.Party, operations)
	for _, f := range named {
		if f.Path == "" && u.required {
			return u, exit.Usage(fmt.Errorf("--upload required: only the SHA-256 %s is known, not its content: name a regular file", f.SHA256))
		}
	}
	notifyPublic(cmd, named)
	local := attachment.Local(named)
	if n := len(named) - len(local); n > 0 {
		notify(cmd, "Not uploaded: %s of which only the SHA-256 is known. Unless that was done before, run:\n  %s",
			countFiles(n), attachment.CommandLine(cmd, "upload", "FILE..."))
	}
	switch {
	case len(local) == 0:
	case s.dryRun:
		notify(cmd, "This names %s. A dry run uploads nothing.", countFiles(len(local)))
	case s.upload == uploadNever:
		notify(cmd, "--upload never: %s", uploadLater(cmd, local))
	case s.out != "" && !u.required:
		notify(cmd, "--out only signs: %s", uploadLater(cmd, local))
	default:
		if u.client, err = documents.Connect(cmd, s.Flags); err == nil {
			u.files = local
			notify(cmd, "Signing uploads %s to %s.", countFiles(len(local)), u.client.URLs[0])
		}
	}
	return u, err
}

func notifyPublic(cmd *cobra.Command, files []attachment.File) {
	for _, f := range files {
		if f.Folder.Public() {
			notify(cmd, "PUBLIC 公开: anybody can download %q once it is uploaded and this is booked.", cmp.Or(f.Path, f.Name, f.SHA256))
		}
	}
}

// namesFiles reports whether a signed transaction names any file.
func namesFiles(raw []byte) bool {
	d, err := tx.Decode(raw)
	return err == nil && len(attachment.Sources{}.Named(d.Body.Party, d.Body.Operations)) > 0
}

// send returns an error if nothing must be signed. The ledger does not depend on the service, so an outage only warns.
func (u uploads) send(cmd *cobra.Command) error {
	if len(u.files) == 0 {
		return nil
	}
	bar := terminal.NewProgress(cmd, "upload")
	progress := func(done int) { bar.Set(uint64(done), uint64(len(u.files))) }
	progress(0)
	left, err := attachment.Upload(cmd.Context(), u.client, u.files, progress)
	bar.End()
	failed, ofFile := errors.AsType[*attachment.Error](err)
	switch {
	case cmd.Context().Err() != nil:
		return errors.New("nothing was signed: the upload was interrupted")
	case err == nil:
		notify(cmd, "Uploaded %s.", countFiles(len(u.files)))
	case documents.Unavailable(err) && u.requesting:
		return fmt.Errorf("nothing was signed: %w; %s", err, withoutInbox)
	case documents.Unavailable(err) && !u.required:
		notify(cmd, "warning: %v\nThe transaction goes ahead, with %s", err, uploadLater(cmd, left))
	case ofFile:
		return fmt.Errorf("nothing was signed: upload %s: %w; or sign without uploading, with --upload never", failed.File.Path, err)
	default:
		return fmt.Errorf("nothing was signed: %w", err)
	}
	return nil
}

// maxListedFiles are named one by one in a suggested command.
const maxListedFiles = 20

// uploadLater ends a message with the command that uploads these files.
func uploadLater(cmd *cobra.Command, files []attachment.File) string {
	args := []string{"upload"}
	switch folder := files[0].Folder; {
	case len(files) <= maxListedFiles:
		for _, f := range files {
			if strings.HasPrefix(f.Path, "-") {
				f.Path = "./" + f.Path
			}
			args = append(args, f.Path)
		}
	case slices.ContainsFunc(files, func(f attachment.File) bool { return f.Folder != folder }):
		args = append(args, "FILE...")
	default:
		args = append(args, commonDirectory(files), "--folder", string(folder))
	}
	return fmt.Sprintf("%s not uploaded. Once it is booked, run:\n  %s", countFiles(len(files)), attachment.CommandLine(cmd, args...))
}

// commonDirectory returns the directory that holds all files, or a placeholder if only the root does.
func commonDirectory(files []attachment.File) (dir string) {
	for _, f := range files {
		path, err := filepath.Abs(f.Path)
		for dir = cmp.Or(dir, path); !strings.HasPrefix(path, dir+string(filepath.Separator)); dir = filepath.Dir(dir) {
			if err != nil || dir == filepath.Dir(dir) {
				return "DIR..."
			}
		}
	}
	return dir
}

func countFiles(n int) string {
	if n == 1 {
		return "1 file"
	}
	return fmt.Sprintf("%d files", n)
}

func notify(cmd *cobra.Command, format string, a ...any) {
	fmt.Fprintln(cmd.ErrOrStderr(), terminal.Visible(fmt.Sprintf(format, a...)))
}
