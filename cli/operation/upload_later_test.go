package operation

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/terminal"
	"carbonledger/internal/fileref"

	"github.com/spf13/cobra"
)

func TestUploadLater(t *testing.T) {
	dir := t.TempDir()
	file := func(firm string, path ...string) []attachment.File {
		return []attachment.File{{Ref: fileref.Ref{Folder: fileref.FirmYear(firm, 2025)}, Path: filepath.Join(path...)}}
	}
	many := slices.Repeat(file("plant", dir, "1", "a.pdf"), maxListedFiles)
	for want, files := range map[string][]attachment.File{
		`./-a.pdf '化验 (1).pdf'`: slices.Concat(file("plant", "-a.pdf"), file("plant", "化验 (1).pdf")),
		"FILE...":               slices.Concat(many, file("mill", dir, "b.pdf")),

		terminal.ShellLine([]string{dir, "--folder", "firms/plant/2025"}): slices.Concat(many, file("plant", dir, "10", "b.pdf")),
	} {
		if got := uploadLater(&cobra.Command{}, files); !strings.HasSuffix(got, "carbonledger documents upload "+want) {
			t.Errorf("got %q, want the arguments %s", got, want)
		}
	}
}
