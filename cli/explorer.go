package cli

import (
	"bufio"
	"fmt"
	"io"

	"carbonledger/cli/exit"

	"github.com/spf13/cobra"
)

// runFromExplorer is Run for a double click or a shortcut on Windows, whose console closes when the program ends.
func runFromExplorer(args []string, in io.Reader, out, errOut io.Writer) int {
	cobra.MousetrapHelpText = ""
	if len(args) == 0 {
		args = []string{"desk"}
	}
	code := run(args, in, out, errOut)
	if code != exit.Done {
		fmt.Fprintln(errOut, "按回车键关闭此窗口。 Press Enter to close this window.")
		bufio.NewScanner(in).Scan()
	}
	return code
}
