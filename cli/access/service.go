package access

import (
	"io"
	"log/slog"
	"time"

	"carbonledger/cli/internal/service"
	"carbonledger/cli/terminal"

	"github.com/spf13/cobra"
)

// AsService prepares a command that runs until it is stopped. From now on SIGHUP is ignored, and neither a closed
// nor a full pipe on the command's outputs can end or block it. The returned logger writes to standard error, as text
// unless asJSON is set.
func AsService(cmd *cobra.Command, level slog.Level, asJSON bool) *slog.Logger {
	service.SurviveSignals()
	var log *slog.Logger
	guard := func(to io.Writer, name string) io.Writer {
		return service.NewOutput(to, func(dropped int) {
			log.Warn("output was dropped because its reader did not keep up", "output", name, "lines", dropped)
		})
	}
	root := cmd.Root()
	if out, ok := root.OutOrStdout().(*terminal.Writer); ok {
		out.To = guard(out.To, "stdout")
	}
	root.SetErr(guard(root.ErrOrStderr(), "stderr"))
	options := &slog.HandlerOptions{Level: level}
	if asJSON {
		log = slog.New(slog.NewJSONHandler(root.ErrOrStderr(), options))
	} else {
		log = slog.New(slog.NewTextHandler(root.ErrOrStderr(), options))
	}
	return log
}

// flushTime is how long an ending service waits for the reader of each output.
const flushTime = 2 * time.Second

// FlushService writes what AsService has queued, unless the reader has stalled. For other commands it does nothing.
func FlushService(root *cobra.Command) {
	outputs := []io.Writer{root.ErrOrStderr()}
	if out, ok := root.OutOrStdout().(*terminal.Writer); ok {
		outputs = append(outputs, out.To)
	}
	for _, w := range outputs {
		if queued, ok := w.(*service.Output); ok {
			queued.Flush(flushTime)
		}
	}
}
