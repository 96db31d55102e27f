package cli

import (
	"runtime"
	"slices"

	"carbonledger/cli/access"
	"carbonledger/cli/output"
	"carbonledger/node/audit"

	"github.com/spf13/cobra"
)

// expandVersionFlag turns --version into the command of that name, unless the line names a command. It is not declared
// as a flag, because CARBONLEDGER_VERSION would then set it.
func expandVersionFlag(args []string) []string {
	i := slices.Index(args, "--version")
	if i < 0 {
		return args
	}
	others := slices.Concat(args[:i], args[i+1:])
	cmd, _, err := Commands().Find(others)
	if err != nil || cmd.HasParent() {
		return args
	}
	return append([]string{"version"}, others...)
}

func newVersionCommand(g *access.Flags) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the release, commit, Go version and protocol version (anyone)",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			r := output.Record{Title: "version"}
			r.Add("version", output.ProgramVersion())
			r.Add("commit", output.ProgramCommit())
			r.Add("go", runtime.Version())
			r.Add("platform", runtime.GOOS+"/"+runtime.GOARCH)
			r.Add("protocol_version", audit.ProtocolVersion)
			return r.Print(cmd.OutOrStdout(), g.JSON)
		},
	}
}
