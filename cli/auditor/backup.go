package auditor

import (
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/backupmetrics"
	"carbonledger/cli/internal/expiry"
	"carbonledger/cli/internal/service"
	"carbonledger/cli/output"
	"carbonledger/node/audit"

	"github.com/spf13/cobra"
)

// backup keeps copies of a log, each on its own: a slow place holds up no other.
type backup struct {
	every time.Duration
	to    []string
	// metrics is the address of the Prometheus page, or empty.
	metrics string
}

// shortestBackup is how often logs may be asked. Checkpoints are a second apart: who asks
// once a second as well just misses one now and then, and is two seconds behind.
const shortestBackup = time.Second / 2

func (b *backup) run(cmd *cobra.Command, g *access.Flags, from *Source, args []string) error {
	if b.every < shortestBackup {
		return exit.Usage(fmt.Errorf("--follow %s: give at least %s", b.every, shortestBackup))
	}
	if len(b.to) == 0 {
		return exit.Usage(errors.New("--follow needs a place for the copy: give --to DIR or --to s3://HOST/BUCKET/PREFIX"))
	}
	ctx, log := cmd.Context(), access.AsService(cmd, slog.LevelInfo, g.JSON)
	var logs []audit.Log
	err := service.Await(ctx, log, func() (err error) {
		logs, err = from.Logs(cmd, g, args)
		return err
	}, service.Signer)
	if err != nil {
		return backupNotStarted(ctx, err)
	}
	policy, err := ReadPolicy(from.Policy)
	if err != nil {
		return err
	}
	var stores []audit.Store
	for _, to := range b.to {
		store, err := openDestination(g, to)
		if err != nil {
			return err
		}
		warnIncomplete(cmd, to)
		stores = append(stores, store)
	}
	metrics := backupmetrics.New(b.to)
	if b.metrics != "" {
		var stop func() error
		err := service.Await(ctx, log, func() (err error) {
			stop, err = metrics.Serve(b.metrics)
			return err
		}, service.Address)
		if err != nil {
			return backupNotStarted(ctx, fmt.Errorf("--backup-metrics-listen: %w", err))
		}
		defer stop()
	}
	var all sync.WaitGroup
	all.Go(func() { from.watchExpiry(ctx, expiry.NewWatcher(log, metrics.Registry()), g.Party, logs) })
	var mu sync.Mutex // one line at a time
	for i, store := range stores {
		f := &audit.Follower{Policy: policy, Logs: logs, To: store}
		said, warned := "", false
		all.Go(func() {
			if f.To == nil {
				if f.To = awaitDirectory(ctx, log, b.to[i]); f.To == nil {
					return
				}
			}
			f.FollowEvery(ctx, b.every, func(done audit.Followed, err error) {
				mu.Lock()
				defer mu.Unlock()
				if err == nil {
					metrics.Succeeded(b.to[i], done.Size)
				}
				if done.Warning != nil && !warned {
					warned = true
					fmt.Fprintf(cmd.ErrOrStderr(), "carbonledger: warning: %s is complete, but keeps superseded partial tiles: %s\n",
						done.To, exit.Message(done.Warning))
				}
				// A problem is reported once, not at each attempt.
				switch {
				case done.Unverified != nil && err.Error() != said:
					said = err.Error()
					fmt.Fprintf(cmd.ErrOrStderr(), "carbonledger: %s gets new entries, but is not known to restore the ledger: %s\n",
						done.To, exit.Message(err))
				case err != nil && err.Error() != said:
					said = err.Error()
					fmt.Fprintf(cmd.ErrOrStderr(), "carbonledger: %s stays at size %d: %s\n", done.To, done.Size, exit.Message(err))
				case err == nil && (done.Added > 0 || said != ""):
					said = ""
					b.tell(cmd, g.JSON, done)
				}
			})
		})
	}
	all.Wait()
	return nil // Ctrl-C is how it ends
}

// tell prints a line for each step.
func (b *backup) tell(cmd *cobra.Command, asJSON bool, done audit.Followed) {
	now := time.Now().UTC().Format(time.RFC3339)
	if asJSON {
		r := output.Record{Title: "backup"}
		r.Add("time", now)
		r.Add("to", done.To)
		r.Add("size", done.Size)
		r.Add("added", done.Added)
		_ = r.Print(cmd.OutOrStdout(), true)
		return
	}
	fmt.Fprintf(cmd.OutOrStdout(), "%s %s: %d entries, %d of them new\n", now, done.To, done.Size, done.Added)
}
