package operation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/bidterms"
	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/previewed"
	"carbonledger/cli/outcome"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// NewInboxCommand returns the commands for signature requests and account applications.
func NewInboxCommand(g *access.Flags, preview Preview) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "inbox",
		Short: "Collect signatures and apply for accounts through the document service",
		Long: `The inbox carries transactions between their signers, and account applications to the
registry. It needs --documents. To start a request, add --send-to to a signing command.
The first 8 or more digits of an ID are enough, except for "inbox account open".`,
	}
	cmd.AddCommand(newInboxListCommand(g), newInboxShowCommand(g), newInboxSignCommand(g, preview), newInboxSubmitCommand(g),
		newInboxSendCommand(g), newInboxReturnCommand(g), newInboxWithdrawCommand(g), newInboxApplicationCommand(g))
	return cmd
}

// inboxSession is one command's connection to the inbox and the ledger.
type inboxSession struct {
	inbox.Client
	*Signing
	cmd      *cobra.Command
	founding tx.Founding
	ledger   *api.Client
	// ledgerDown spares the rest of a list the wait for a node.
	ledgerDown bool
	// unabridged prints all operations, in both languages.
	unabridged bool
}

func connectInbox(cmd *cobra.Command, g *access.Flags) (inbox.Client, tx.Founding, error) {
	service, err := documents.Connect(cmd, g)
	if err != nil {
		return inbox.Client{}, tx.Founding{}, err
	}
	f, err := g.Founding()
	return inbox.Client{Service: service, Domain: f.Hash}, f, err
}

func (s *Signing) withInbox(cmd *cobra.Command, run func(*inboxSession) error) (err error) {
	in := &inboxSession{Signing: s, cmd: cmd}
	if in.Client, in.founding, err = connectInbox(cmd, s.Flags); err != nil {
		return err
	}
	if in.ledger, err = s.Flags.Client(cmd, access.Named); err != nil {
		return err
	}
	defer func() { _ = in.ledger.Close() }()
	return run(in)
}

// inboxCommand completes a command that opens --key.
func inboxCommand(cmd *cobra.Command, arguments cobra.PositionalArgs, run func(args []string) error) *cobra.Command {
	cmd.Flags().String(access.PassphraseFlag, "", "file with the passphrase of the key file")
	cmd.Args, cmd.RunE = arguments, func(_ *cobra.Command, args []string) error { return run(args) }
	return cmd
}

// commandOnID completes an inbox command whose argument is the ID of an item in a collection.
func (s *Signing) commandOnID(cmd *cobra.Command, collection string, run func(*inboxSession, tx.ID) error) *cobra.Command {
	return inboxCommand(cmd, cobra.ExactArgs(1), func(args []string) error {
		if !inbox.IsPrefix(args[0]) {
			return exit.Usage(fmt.Errorf("%q is not an ID: give its first 8 to 64 hexadecimal digits", args[0]))
		}
		return s.withInbox(cmd, func(in *inboxSession) error {
			id, err := in.Resolve(cmd.Context(), collection, args[0])
			if err != nil {
				return err
			}
			return run(in, id)
		})
	})
}

// commandOnOpen completes a command that advances a request. Repeating it after the booking only shows the request.
func (s *Signing) commandOnOpen(cmd *cobra.Command, run func(*inboxSession, *inbox.Request) error) *cobra.Command {
	var known bool
	s.commandOnID(cmd, inbox.RequestsPath, func(in *inboxSession, id tx.ID) error {
		surviveClosedPipe()
		r, err := in.Get(cmd.Context(), id)
		if err != nil {
			return err
		}
		known = true
		switch r.State {
		case inbox.Open:
			return run(in, r)
		case inbox.Booked:
			return in.showRepeated(r)
		default:
			return errors.Join(in.show(r), fmt.Errorf("the request is %s: %s must send a new one", r.State, r.From))
		}
	})
	inner := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		err := inner(cmd, args)
		if !known && documents.Unavailable(err) {
			err = fmt.Errorf("cannot tell whether the request is booked: %w; repeating the command is safe", err)
			return exit.With(exit.Unknown, err)
		}
		return err
	}
	return cmd
}

func newInboxSignCommand(g *access.Flags, preview Preview) *cobra.Command {
	s := &Signing{Flags: g, preview: preview}
	cmd := &cobra.Command{
		Use:   "sign ID",
		Short: "Sign a request, and submit it if it is complete (any party)",
		Long: `Display a request from its signed bytes, and add the signature of --key. The request is
then submitted if every addressee has signed and a dry run passes. Exit code 3 means
that your signature is stored, but the ledger refuses the transaction for another cause.`,
		Example: "  carbonledger inbox sign 3f60…" + asParty("hubei"),
	}
	cmd.Flags().StringArrayVar(&s.cosign, "cosign", nil, personsUsage)
	submit := cmd.Flags().Bool("submit", true, `with --submit=false, leave a complete request for "inbox submit"`)
	s.addConfirmFlags(cmd)
	return s.commandOnOpen(bidterms.WithFlag(cmd), func(in *inboxSession, r *inbox.Request) error {
		keys, err := in.reviewRequest(r)
		if err != nil {
			return err
		}
		if err := r.Series.Sign(in.Domain, keys...); err != nil {
			return err
		}
		if r, err = in.post(r.Series, inbox.Envelope{}); err != nil {
			return err
		}
		if !*submit || len(r.Awaited()) > 0 {
			return in.show(r)
		}
		return in.book(r, false)
	})
}

// reviewRequest displays a request as "cosign" displays a file, and returns the keys once the signer has confirmed.
func (in *inboxSession) reviewRequest(r *inbox.Request) ([]tx.PrivateKey, error) {
	if err := r.Series.CheckKnown(); err != nil {
		return nil, errors.Join(in.show(r), err)
	}
	var bodies []*tx.Body
	for _, t := range r.Series { // also booked ones: only the service says that they are
		bodies = append(bodies, t.Body)
		for _, o := range t.Body.Operations {
			if a := o.GetApprove(); a != nil {
				err := look(in.Flags, in.cmd, func(l *looking) error {
					l.party = t.Body.Party
					return in.seePrepared(in.cmd, l, tx.ID(a.Prepared))
				})
				if err != nil {
					return nil, fmt.Errorf("read the transaction that the request approves: %w", err)
				}
			}
		}
	}
	if r.Note != "" {
		fmt.Fprintf(in.cmd.ErrOrStderr(), "The sender's note, which is not signed: %q\n", r.Note)
	}
	notes, err := in.applicationNotes(r)
	if err != nil {
		return nil, err
	}
	notes = append(notes, in.absentFiles(r)...)
	if files := r.Series.Files(); len(files) > 0 {
		notes = append(notes, fmt.Sprintf("This names %s. To read before you sign:\n  %s",
			countFiles(len(files)), attachment.CommandLine(in.cmd, "get", "--request", r.ID)))
	}
	in.summary = strings.Join(notes, "\n")
	in.requestFiles = inbox.FilesRoute(r.Series.ID())
	ask := func(keys ...tx.PrivateKey) *previewed.Answer { return in.previewRequest(r, keys...) }
	return in.review(in.cmd, &in.founding, signerLines(r, nil), ask, bodies...)
}

// previewRequest previews the transactions that are not booked yet, without the signatures that are void.
func (in *inboxSession) previewRequest(r *inbox.Request, keys ...tx.PrivateKey) *previewed.Answer {
	rest := r.Series[r.Accepted:]
	for {
		answer := in.askPreview(in.cmd, &in.founding, rest, r.Height, keys...)
		signatures := rest[0].Signed.Signatures
		void := cosigning.Void(answer.Rejected(), signatures)
		if void < 0 {
			return answer
		}
		rest = rest.Without(signatures[void].Key)
	}
}

func newInboxSubmitCommand(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "submit ID",
		Short: "Submit a request that has enough signatures (any party)",
		Long: `Submit a request's transactions in order, each after a dry run. Use this after a timeout,
or once the cause of a refusal is removed. Repeating it is safe. It shows the preview first,
and at a terminal it asks before it undoes newer records.

A dry run cannot count signatures that came in a .tx file. --force submits in spite of
it. If the ledger then rejects the transaction, everybody must sign a new one.`,
		Example: "  carbonledger inbox submit 3f60…" + AsRegistry,
	}
	force := cmd.Flags().Bool("force", false, "submit even if the dry run fails")
	return (&Signing{Flags: g}).commandOnOpen(cmd, func(in *inboxSession, r *inbox.Request) error {
		in.shown = in.previewRequest(r)
		printLines(cmd, slices.Concat(in.shown.Lines(), in.shown.Since()))
		again := func(int) *previewed.Answer { return in.previewRequest(r) }
		if err := confirmOutdated(cmd, []*previewed.Answer{in.shown}, again); err != nil {
			return err
		}
		if err := in.book(r, *force); err != nil || r.State == inbox.Booked {
			return err
		}
		return exit.With(exit.Rejected, errors.New("the dry run lacks signatures, so the request stays open"))
	})
}

// book submits transactions until one lacks signatures or is refused, and prints the request with the receipts.
func (in *inboxSession) book(r *inbox.Request, force bool) error {
	if err := r.Series.CheckKnown(); err != nil {
		return err
	}
	var receipts []*answer
	var failure error
	again := in.cmd.Name() == "submit" // that command continues an earlier attempt
	first := r.Accepted
	defer func() { in.showBooked(in.cmd, &in.founding, r.Series[first:r.Accepted]) }()
	for r.State == inbox.Open {
		p, err := in.try(r)
		if err == nil && p.Refusal != nil && p.Refusal.Reason == tx.ReferenceReused {
			return errors.Join(in.reportUsedReference(r, &p, receipts), failure)
		}
		if err == nil && p.Refusal != nil && !force {
			if !p.Incomplete {
				err = exit.With(exit.Rejected, fmt.Errorf("the ledger would reject it (%s); the signatures are stored, "+
					"so remove the cause and run:\n  carbonledger inbox submit %s", p.Refusal.Reason, r.ID))
			}
			unprinted := in.print(r, &p, receipts)
			if len(receipts) > 0 {
				unprinted = unreported(unprinted)
			}
			return errors.Join(unprinted, err)
		}
		var answers []api.Answer
		var before uint64
		if err == nil {
			ctx, cancel := in.Flags.Patience(in.cmd)
			if !again {
				before = heightNow(ctx, in.ledger)
			}
			answers, err = in.ledger.SubmitDetailed(ctx, [][]byte{p.Raw})
			cancel()
		}
		if err != nil {
			err = fmt.Errorf("%w; the signatures are stored, and this continues safely:\n  carbonledger inbox submit %s", err, r.ID)
			if exit.CodeOf(err) == exit.Failed { // that code would promise that nothing has changed
				err = exit.With(exit.Unknown, err)
			}
			return err
		}
		answers[0].Retried = answers[0].Retried || again
		a := judge(in.Flags, in.cmd, r.Series[r.Accepted:r.Accepted+1], &answers[0], before)
		receipts, failure = append(receipts, a), errors.Join(failure, a.failure)
		if err := outcome.Error(&a.Receipt); err != nil {
			if answers[0].Index > 0 {
				r.State = inbox.Rejected
			}
			return errors.Join(in.print(r, nil, receipts), err)
		}
		in.bookedAt = answers[0].Height
		warnOfBreaks(in.cmd, in.ledger, &answers[0].Receipt, slices.Concat(r.Series[r.Accepted].Body.Operations, in.approved))
		if r.Accepted++; r.Accepted == len(r.Series) {
			r.State = inbox.Booked
		}
	}
	return errors.Join(unreported(in.print(r, nil, receipts)), failure)
}

// reportUsedReference ends a request that can never be booked, because another transaction has its reference.
func (in *inboxSession) reportUsedReference(r *inbox.Request, p *inbox.Progress, receipts []*answer) error {
	body := r.Series[r.Accepted].Body
	if a := bookedInstead(in.Flags, in.cmd, body); a != nil && r.Accepted == len(r.Series)-1 {
		notify(in.cmd, `carbonledger: note: the same was booked in another way; close this request with "inbox withdraw"`)
		err := in.print(r, nil, append(receipts, a))
		r.State = inbox.Booked // for this command's exit code
		return errors.Join(unreported(err), a.failure)
	}
	return errors.Join(in.print(r, p, receipts), exit.With(exit.Rejected, fmt.Errorf("the ledger would reject it (%s): "+
		`%s must look at its transaction %s, which may be the same request, and close this one with "inbox withdraw"`,
		tx.ReferenceReused, body.Party, body.Reference)))
}

func (in *inboxSession) try(r *inbox.Request) (inbox.Progress, error) {
	ctx, cancel := in.Flags.Patience(in.cmd)
	defer cancel()
	return r.Try(ctx, in.ledger)
}

func newInboxReturnCommand(g *access.Flags) *cobra.Command {
	cmd := closingCommand(g, inbox.Client.Return, &cobra.Command{
		Use:     "return ID",
		Short:   "Return a request to its sender with a reason (any party)",
		Long:    "Close a request that you will not sign. The sender and all addressees see the reason.",
		Example: "  carbonledger inbox return 3f60… --reason 'The table has 8,000 t'" + asParty("hubei"),
	})
	_ = cmd.MarkFlagRequired("reason")
	return cmd
}

func newInboxWithdrawCommand(g *access.Flags) *cobra.Command {
	return closingCommand(g, inbox.Client.Withdraw, &cobra.Command{
		Use:   "withdraw ID",
		Short: "Withdraw your party's request (any party)",
		Long: `Close your party's request, or take one that failed off your list. This revokes no
signature: whoever has a copy can complete and submit it until the transaction expires,
or until your party uses its reference for another transaction.`,
		Example: "  carbonledger inbox withdraw 3f60…" + AsRegistry,
	})
}

const reasonUsage = "one line of at most 1,000 bytes"

func closingCommand(g *access.Flags, end func(inbox.Client, context.Context, tx.ID, string) (*inbox.Request, error),
	cmd *cobra.Command,
) *cobra.Command {
	reason := cmd.Flags().String("reason", "", reasonUsage)
	return (&Signing{Flags: g}).commandOnID(cmd, inbox.RequestsPath, func(in *inboxSession, id tx.ID) error {
		r, err := end(in.Client, cmd.Context(), id, *reason)
		if err != nil {
			return err
		}
		if r.State == inbox.Returned || r.State == inbox.Withdrawn {
			body, until := r.Series[r.Accepted].Body, ""
			if body.Expiry != 0 {
				until = fmt.Sprintf("%s, or until ", body.Expiry)
			}
			fmt.Fprintf(cmd.ErrOrStderr(), "carbonledger: note: this revokes no signature. A copy can be completed and booked until %s%s uses the reference %s.\n",
				until, body.Party, body.Reference)
		}
		return in.show(r)
	})
}
