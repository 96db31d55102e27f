package operation

import (
	"fmt"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/choice"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func NewDrillRecordCommand(g *access.Flags) *cobra.Command {
	o := &tx.RecordDrill{}
	var kind, began, ended string
	cmd := &cobra.Command{
		Use:   "record",
		Short: "Record a drill that was measured elsewhere (registry, with an auditor)",
		Long: `Record a drill on the ledger. Every drill prints this command with its measurements.
An auditor who attended also signs, with --cosign or with "cosign" on the --out file.`,
		Example: `  carbonledger drill record --kind site --site Wuhan --began 2026-11-02T09:00:00+08:00 --ended 2026-11-02T09:01:00+08:00 --rto-ms 2800 --rpo-records 0 \
    --checkpoint 5210 --document DR-2026-2 --out drill.tx --cosign registry-2.key` + AsRegistry,
		Args: cobra.NoArgs,
	}
	f := cmd.Flags()
	f.StringVar(&kind, "kind", "", choice.DrillKinds.String())
	f.StringVar(&o.Site, "site", "", "site that was stopped, for the kind site")
	f.StringVar(&began, "began", "", "when it began, such as 2026-11-02T09:00:00+08:00")
	f.StringVar(&ended, "ended", "", "when it ended")
	f.Uint64Var(&o.RTOMillis, "rto-ms", 0, "duration of the outage in milliseconds")
	f.Uint64Var(&o.RPORecords, "rpo-records", 0, "how many records would have been lost")
	f.Uint64Var(&o.Checkpoint, "checkpoint", 0, "size of the checkpoint that the result was compared with")
	f.StringVar(&o.Document, "document", "", "number of the drill's written report, which identifies the drill")
	return verb(g, cmd, []string{"kind", "began", "ended", "rto-ms", "rpo-records", "checkpoint", "document"}, func([]string) (op tx.Operation, err error) {
		if o.Kind, err = choice.DrillKinds.Parse("kind", kind); err != nil {
			return op, err
		}
		if o.Began, err = amount.ParseInstant(began); err != nil {
			return op, fmt.Errorf("--began: %w", err)
		}
		if o.Ended, err = amount.ParseInstant(ended); err != nil {
			return op, fmt.Errorf("--ended: %w", err)
		}
		return tx.Operation{Operation: &tx.Operation_RecordDrill{RecordDrill: o}}, nil
	})
}
