package operation

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/internal/pending"
	"carbonledger/cli/terminal"
	"carbonledger/internal/previewing"
	"carbonledger/internal/protection"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// A request books once because every command that signs follows one rule. It first finds an earlier attempt, among the
// pending files and on the ledger (findEarlier). It forgets its own attempt last, after it has reported the outcome
// (conclude). ADR 014 has the reasons.

// attempt is what a command knows about its request, beyond its transactions.
type attempt struct {
	// digest identifies the command line.
	digest string
	// sameTerms replaces the comparison of operations if the command completes its operation from the order book.
	// anyFewer also allows a taking that was cut to what the book had, which does not show the tonnes that were typed.
	sameTerms func(earlier *tx.Operation, anyFewer bool) bool
	// obstacle stops a new request, but not a repetition: the first attempt may have caused it.
	obstacle error
	// doubt is set if the reference belongs to a transaction that may be this request.
	doubt error
	// searched is set once the pending files were compared with the request.
	searched bool
	// answered is set while nothing that was sent can still take effect unreported.
	answered bool
}

func (s *Signing) store(cmd *cobra.Command, f *tx.Founding) pending.Store {
	if s.requesting() {
		return requestStore(f)
	}
	return pending.Store{Dir: s.pending, Suffix: FileSuffix, Domain: f.Hash, PerUser: !cmd.Flags().Changed("pending")}
}

// requestStore has what went to the inbox. Those files lack signatures, so they stay where "submit" does not find them.
func requestStore(f *tx.Founding) pending.Store {
	dir, _ := pending.UserDir() // without it, the files go to the working directory
	return pending.Store{Dir: cmp.Or(dir, "."), Suffix: ".request", Domain: f.Hash}
}

// pendingFiles returns the party's files that this command may resume. Without a reference, it cannot resume a request
// that has one.
func (s *Signing) pendingFiles(cmd *cobra.Command, f *tx.Founding) ([]*pending.File, error) {
	if s.out != "" || s.dryRun {
		return nil, nil
	}
	files, err := s.store(cmd, f).List()
	if err != nil && !s.requesting() { // the inbox needs no directory
		return nil, fmt.Errorf("look for pending transactions (see --pending): %w", err)
	}
	return slices.DeleteFunc(files, func(file *pending.File) bool {
		return file.Body.Party != s.Flags.Party || s.reference == "" && !previewing.IsRandom(file.Body.Reference)
	}), nil
}

// findEarlier replaces the body of each transaction that has an earlier attempt by that attempt's.
func (s *Signing) findEarlier(cmd *cobra.Command, f *tx.Founding, all []signed) error {
	files, err := s.pendingFiles(cmd, f)
	if err != nil {
		return err
	}
	mayBeUsed := s.reference != "" && s.out == ""
	if mayBeUsed || s.bid != nil && len(files) > 0 { // the key asks the ledger, and recognizes a sealed bid
		if _, err := s.Flags.OpenKey(cmd, s.Flags.Key); err != nil {
			return err
		}
	}
	s.searched = true
	for i := range all {
		t := &all[i]
		if err := s.resumePending(cmd, t, files); err != nil {
			return err
		}
		if t.again || !mayBeUsed {
			continue
		}
		// The answer to a submission names the first transaction too, so a command that will submit need not wait.
		patience := hintTimeout
		if s.obstacle != nil || s.requesting() {
			patience = s.Flags.Timeout
		}
		first, err := s.firstUnder(cmd, f, t.body.Reference, patience)
		if s.obstacle != nil && api.IsUnavailable(err) {
			return s.unsettled(err, nil)
		}
		if first != nil {
			s.resumeRecorded(cmd, f, t, first)
		}
		mayBeUsed = t.again
	}
	if !all[0].again {
		return s.obstacle
	}
	return nil
}

// resumePending takes over the pending file that has the same request as a transaction, if there is one.
func (s *Signing) resumePending(cmd *cobra.Command, t *signed, files []*pending.File) error {
	for _, file := range files {
		if !s.repeats(cmd, file.Body, t.body, file.Command == "" || file.Command == s.digest) {
			continue
		}
		if !file.Hold() && s.reference == "" {
			notify(cmd, "carbonledger: note: a running command is sending an equal request, and this one is booked in addition")
			continue
		}
		recent, err := s.isRecent(cmd, file)
		if !recent {
			file.Release()
			if s.preliminary || onlyEndsOrders(t.body) { // doing these twice does no harm
				continue
			}
			return s.tooOld(file)
		}
		t.kept = file
		s.resume(cmd, t, file.Body)
		notify(cmd, "This was signed before, and no receipt came: it is sent again, and booked once. "+
			"For another one like it give a new --reference.")
		return err
	}
	return nil
}

func (s *Signing) resume(cmd *cobra.Command, t *signed, earlier *tx.Body) {
	t.body = earlier
	t.again = true
	_, s.bidTerms = s.unsealed(cmd, earlier)
}

func onlyEndsOrders(b *tx.Body) bool {
	_, ends := protection.EndsOrdersOf(&b.Operations[0], b.Party)
	return ends && len(b.Operations) == 1
}

// recentByWallClock reports whether a file was written today in Beijing. With a reference, any file is recent.
func (s *Signing) recentByWallClock(file *pending.File) bool {
	return s.reference != "" || tx.Instant(file.Written.UnixMilli()).Day() == tx.Instant(time.Now().UnixMilli()).Day()
}

// isRecent also compares ledger time. If that fails, it reports true with the error.
func (s *Signing) isRecent(cmd *cobra.Command, file *pending.File) (recent bool, err error) {
	recent = s.recentByWallClock(file)
	if !recent || s.reference != "" {
		return recent, nil
	}
	err = s.Flags.Ask(cmd, access.Named, func(ctx context.Context, c *api.Client) error {
		head, err := c.Head(ctx)
		if err != nil {
			return err
		}
		day := file.Day
		if day == 0 {
			out, _ := c.GetReceipt(ctx, &api.GetReceiptRequest{Id: file.ID[:]}) // the key may not read it
			if receipt := out.GetReceipt(); receipt != nil {
				day = receipt.Time.Day()
			}
		}
		recent = day == 0 || day == head.Day
		return nil
	})
	return recent, err
}

// tooOld stops a request that may be a repetition, or a new one with the same terms.
func (s *Signing) tooOld(file *pending.File) error {
	settle := "this settles it:\n  " + terminal.ShellLine(submitLine(s.Flags, []string{file.Path}, "--again"))
	if s.requesting() {
		settle = `find it with "inbox list", and run "inbox show" on it. If it is not there, remove the file`
	}
	return fmt.Errorf("nothing was signed: %s has an equal request of an earlier day, without a receipt. "+
		"If you mean a new one, give a --reference. If you mean that one, %s", file.Path, settle)
}
