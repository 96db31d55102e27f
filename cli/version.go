package cli

import (
	"runtime"

	"carbonledger/cli/access"
	"carbonledger/cli/output"
	"carbonledger/node/audit"

	"github.com/spf13/cobra"
)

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
