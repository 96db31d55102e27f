package operation

import (
	"context"
	"fmt"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/parse"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

const lapseFlag = "lapses-at"

func addLapseFlag(cmd *cobra.Command) {
	cmd.Flags().String(lapseFlag, "", "`TIME` from which it cannot trade: 14:30, 2025-03-03T14:30:00+08:00, or 10m from now "+
		"(default: the close)")
}

// lapseTime reads that flag for an order of a day. It is 0 without the flag.
func lapseTime(g *access.Flags, cmd *cobra.Command, day tx.Day) (tx.Instant, error) {
	text := cmd.Flag(lapseFlag).Value.String()
	if !cmd.Flags().Changed(lapseFlag) {
		return 0, nil
	}
	if d, err := time.ParseDuration(text); err == nil && d > 0 {
		now, err := ledgerNow(g, cmd)
		return now + tx.Instant(d.Milliseconds()), err
	}
	for _, form := range []string{text, day.String() + " " + text} {
		if at, err := parse.Instant(form); err == nil && at > day.Start() && at <= day.Next().Start() {
			return at, nil
		}
	}
	return 0, exit.Usage(fmt.Errorf("--%s %q: use a time on %s, such as 14:30, or a duration such as 10m", lapseFlag, text, day))
}

// ledgerNow asks a node only for a script clock: the newest block of a wall clock can be a minute old.
func ledgerNow(g *access.Flags, cmd *cobra.Command) (now tx.Instant, err error) {
	if f, err := g.Founding(); err != nil || !f.ScriptClock {
		return tx.Instant(time.Now().UnixMilli()), err
	}
	err = g.Ask(cmd, access.Anonymous, func(ctx context.Context, c *api.Client) error {
		head, err := c.Head(ctx)
		now = head.GetTime()
		return err
	})
	return now, err
}

// lapsesAfterDuration reports whether the flag is a duration, which gives another time whenever the command is repeated.
func lapsesAfterDuration(cmd *cobra.Command) bool {
	text, _ := cmd.Flags().GetString(lapseFlag) // most commands lack the flag
	_, err := time.ParseDuration(text)
	return err == nil
}
