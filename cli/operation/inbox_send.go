package operation

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/tx"
	"carbonledger/tx/limited"

	"github.com/spf13/cobra"
)

// requesting reports whether the transactions go to the inbox. An empty --send-to must not submit them instead.
func (s *Signing) requesting() bool { return s.sendTo != nil }

func (s *Signing) checkRequest() error {
	switch {
	case !s.requesting() && s.note != "":
		return exit.Usage(errors.New("--send-note needs --send-to"))
	case !s.requesting():
	case len(s.sendTo) == 0:
		return exit.Usage(errors.New("--send-to is empty: name the parties that sign, or your own for colleagues"))
	case s.out != "" || s.prepare || s.dryRun:
		return exit.Usage(errors.New("--send-to cannot be combined with --out, --prepare or --dry-run: give one of them"))
	case len(s.Flags.Documents) == 0:
		return exit.Usage(errors.New("--send-to needs the document service: give --documents URL, or write a file with --out"))
	}
	return nil
}

const withoutInbox = "to collect signatures in a file, give --out FILE in place of --send-to"

// reachInbox finds an outage before anything is sent, while the outcome is still certain.
func (s *Signing) reachInbox(cmd *cobra.Command) error {
	service, err := documents.Connect(cmd, s.Flags)
	if err == nil {
		_, err = attachment.Reach(cmd.Context(), service)
	}
	return err
}

// absentFiles returns a warning for each file of an open request that the service does not hold. It skips those that
// this command has read, whose upload it has reported.
func (in *inboxSession) absentFiles(r *inbox.Request) (warnings []string) {
	for _, f := range r.Series.Files() {
		if r.State != inbox.Open || attachment.Of(in.cmd)[f.SHA256] != "" {
			continue
		}
		name := cmp.Or(f.Name, f.SHA256)
		if held, err := in.HasFile(in.cmd.Context(), r.Series.ID(), f.SHA256); err != nil {
			return append(warnings, fmt.Sprintf("carbonledger: warning: cannot tell whether all files were uploaded: %q: %v", name, err))
		} else if !held {
			warnings = append(warnings, fmt.Sprintf(`carbonledger: warning: %q is not uploaded, so no signer can read it: %s must run "documents upload FILE"`,
				name, f.Sender))
		}
	}
	return warnings
}

// expireWithRequest gives transactions the request's lifetime by default, because signatures cannot be revoked.
func (s *Signing) expireWithRequest(cmd *cobra.Command, f *tx.Founding, bodies []*tx.Body) {
	if s.expiry != "" {
		return
	}
	now := tx.Instant(time.Now().Unix() * 1000)
	if head := s.head(cmd, f); head != nil && f.ScriptClock {
		now = max(now, head.Time)
	}
	for _, b := range bodies {
		b.Expiry = now + tx.Instant(inbox.Lifetime.Milliseconds())
	}
}

// request is all that --send-to does with signed transactions.
func (s *Signing) request(cmd *cobra.Command, f *tx.Founding, keys []tx.PrivateKey, all []signed) error {
	return s.withInbox(cmd, func(in *inboxSession) error {
		var parts []cosigning.Part
		for _, t := range all {
			parts = append(parts, cosigning.Part{Signed: t.raw})
		}
		series, err := inbox.ReadSeries(in.Domain, parts)
		if err != nil {
			return err
		}
		if all[len(all)-1].recorded != nil {
			r, err := in.Get(cmd.Context(), series.ID())
			if err != nil || r.State != inbox.Booked { // it did not go through the inbox, or was rejected
				return s.send(cmd, f, keys[0], all)
			}
			err = in.showRepeated(r)
			s.answered = exit.CodeOf(err) != exit.Unknown
			return err
		}
		// The fingerprint leaves out what differs when a command is repeated.
		sum := sha256.New()
		for _, t := range series {
			id, err := tx.BodyID(in.Domain, withReference(&tx.Body{Reference: t.Body.Reference, Operations: t.Body.Operations}, s.reference))
			if err != nil {
				return err
			}
			if s.bidTerms.Tonnes != 0 { // the envelope differs with the reference, and an unsalted hash would betray the terms
				context := []byte("fingerprint " + s.bid.Session + " " + s.reference)
				id = tx.ID(s.typedTerms(cmd, context).Commitment(context))
			}
			op := flat(t.Body.Operations)[0]
			if day, _ := timesOf(op); day != nil && (op.GetTakeOrders() != nil || lapsesAfterDuration(cmd)) {
				id = sha256.Sum256([]byte(s.digest + day.String()))
			}
			sum.Write(id[:])
		}
		for i := range all {
			_ = s.keep(cmd, f, &all[i]) // without the file, the fingerprint still stops a second open request
		}
		e := inbox.Envelope{Fingerprint: hex.EncodeToString(sum.Sum(nil)), Height: s.knownHead.GetHeight()}
		err = in.dispatch(series, keys, e)
		s.answered = documents.StatusOf(err) != 0 && !documents.Unavailable(err) // the service has refused it
		return err
	})
}

// dispatch posts a series, with dry-run signatures by those of the keys that have signed it.
func (in *inboxSession) dispatch(series inbox.Series, keys []tx.PrivateKey, e inbox.Envelope) error {
	e.Note = in.note
	resolver := in.resolver(in.cmd, &in.founding)
	for _, typed := range in.sendTo {
		party, err := resolver.ID(strings.TrimSpace(typed))
		if err != nil {
			return err
		}
		e.To = append(e.To, party)
	}
	keys = slices.DeleteFunc(slices.Clone(keys), func(k tx.PrivateKey) bool { return !series.SignedBy(k.Public()) })
	if err := series.Sign(in.Domain, keys...); err != nil {
		return err
	}
	r, err := in.post(series, e)
	if err != nil {
		return err
	}
	for _, warning := range in.absentFiles(r) {
		notify(in.cmd, "%s", warning)
	}
	return unreported(in.showWithPreview(r))
}

func (in *inboxSession) post(series inbox.Series, e inbox.Envelope) (*inbox.Request, error) {
	r, err := in.Post(in.cmd.Context(), series, e)
	if documents.Unavailable(err) {
		err = exit.With(exit.Unknown, fmt.Errorf("%w; this shows whether it arrived:\n  carbonledger inbox show %s", err, series.ID()))
	}
	return r, err
}

func newInboxSendCommand(g *access.Flags) *cobra.Command {
	s := &Signing{Flags: g}
	cmd := &cobra.Command{
		Use:   "send FILE…|ID",
		Short: "Send transaction files as a request, or add addressees to one (any party)",
		Long: `Send your party's transaction files, or a desk's .request.json, as one request. Your
colleagues always receive it. If the request exists, the files' signatures are added to
it, which an addressee can do too. With an ID, add the addressees of --to.

This command adds no signature that can be booked, and submits nothing.`,
		Example: "  carbonledger inbox send issue.tx --to hubei" + AsRegistry,
	}
	cmd.Flags().StringSliceVar(&s.sendTo, "to", nil, "other `PARTIES` that must sign, comma-separated")
	cmd.Flags().StringVar(&s.note, "note", "", "message for the signers of a new request: "+reasonUsage)
	return inboxCommand(cmd, cobra.MinimumNArgs(1), func(args []string) error {
		return s.withInbox(cmd, func(in *inboxSession) error {
			series, height, err := in.readSeries(args)
			if err != nil {
				return err
			}
			if err := s.reachInbox(cmd); err != nil {
				return fmt.Errorf(`nothing was sent: %w; or pass the file on for "cosign"`, err)
			}
			keys, err := s.Keys(cmd)
			if err != nil {
				return err
			}
			return in.dispatch(series, keys, inbox.Envelope{Height: height})
		})
	})
}

// readSeries reads files, or the request that an ID names. It also returns the height at which the files were made.
func (in *inboxSession) readSeries(args []string) (_ inbox.Series, height uint64, _ error) {
	if _, err := os.Stat(args[0]); err != nil && len(args) == 1 && inbox.IsPrefix(args[0]) {
		id, err := in.Resolve(in.cmd.Context(), inbox.RequestsPath, args[0])
		if err != nil {
			return nil, 0, err
		}
		r, err := in.Get(in.cmd.Context(), id)
		if err != nil {
			return nil, 0, err
		}
		return r.Series, 0, nil
	}
	var all []cosigning.Part
	for _, path := range args {
		content, err := limited.ReadFile(path, cosigning.MaxFileBytes)
		if err != nil {
			return nil, 0, err
		}
		parts, err := cosigning.Decode(content)
		if err != nil {
			return nil, 0, exit.Usage(fmt.Errorf("nothing was sent: %s: %w", path, err))
		}
		if _, err := inbox.ReadSeries(in.Domain, parts); err != nil {
			return nil, 0, exit.Usage(fmt.Errorf("nothing was sent: %s: %w%s", path, err, savedAsText(parts[0].Signed)))
		}
		all, height = append(all, parts...), cmp.Or(height, cosigning.Height(content))
	}
	series, err := inbox.ReadSeries(in.Domain, all)
	if err != nil {
		return nil, 0, exit.Usage(fmt.Errorf("nothing was sent: %w", err))
	}
	return series, height, nil
}
