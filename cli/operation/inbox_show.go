package operation

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/pending"
	"carbonledger/cli/internal/previewed"
	"carbonledger/cli/outcome"
	"carbonledger/cli/output"
	"carbonledger/cli/sentence"
	"carbonledger/genesis"
	"carbonledger/node/api"
	"carbonledger/tx"
	"carbonledger/tx/durable"

	"github.com/spf13/cobra"
)

func newInboxListCommand(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List your party's signature requests (any party)",
		Long: `List the open requests from and to your party, oldest first. Your own requests that were
returned or rejected, or have expired, are listed until you withdraw them.`,
		Example: "  carbonledger inbox list" + asParty("hubei"),
	}
	all := cmd.Flags().Bool("all", false, "list every request of the last 60 days")
	return inboxCommand(cmd, cobra.NoArgs, func([]string) error {
		return (&Signing{Flags: g}).withInbox(cmd, func(in *inboxSession) error {
			count := 0
			err := in.Each(cmd.Context(), *all, func(r *inbox.Request) error {
				count++
				err := in.show(r)
				if err == nil && !g.JSON {
					fmt.Fprintln(cmd.OutOrStdout())
				}
				return err
			})
			if err == nil {
				fmt.Fprintf(cmd.ErrOrStderr(), "requests: %d\n", count)
			}
			return err
		})
	})
}

func printEach[T any](cmd *cobra.Command, g *access.Flags, name string, all []T, show func(T) error) error {
	for _, item := range all {
		if err := show(item); err != nil {
			return err
		}
		if !g.JSON {
			fmt.Fprintln(cmd.OutOrStdout())
		}
	}
	fmt.Fprintf(cmd.ErrOrStderr(), "%s: %d\n", name, len(all))
	return nil
}

func newInboxShowCommand(g *access.Flags) *cobra.Command {
	s := &Signing{Flags: g}
	cmd := &cobra.Command{
		Use:   "show ID",
		Short: "Show a request, who has signed and who is next (any party)",
		Long: `Show all operations of a request, who has signed and who is next, with the ledger's
preview and the records that have changed since it was made. --out also saves an open
request for "cosign" or, if the name ends in .json, for a desk.`,
		Example: "  carbonledger inbox show 3f60…" + asParty("hubei"),
	}
	cmd.Flags().StringVar(&s.out, "out", "", "new `FILE` for the transaction; several go to FILE.1, FILE.2 and so on")
	return s.commandOnID(cmd, inbox.RequestsPath, func(in *inboxSession, id tx.ID) error {
		r, err := in.Get(cmd.Context(), id)
		if err == nil && s.out != "" {
			err = s.saveRequest(r)
		}
		if err != nil {
			return err
		}
		in.unabridged, s.out = true, "" // this command asks a node in any case
		if err := in.showWithPreview(r); err != nil {
			return err
		}
		in.forgetRequest(r)
		return nil
	})
}

// forgetRequest removes the pending files of a request that its sender has seen, so that an equal one is new.
func (in *inboxSession) forgetRequest(r *inbox.Request) {
	files, _ := requestStore(&in.founding).List()
	key, _ := in.Flags.OpenKey(in.cmd, in.Flags.Key) // the session has opened it
	public := key.Public()
	forget(in.cmd, slices.DeleteFunc(files, func(file *pending.File) bool {
		shown := slices.ContainsFunc(r.Series, func(t inbox.Transaction) bool { return t.ID == file.ID })
		own := slices.ContainsFunc(file.Signers, func(s tx.Signature) bool { return s.Key.Equal(&public) })
		return !shown || !own || !file.Hold()
	}))
}

// showWithPreview is show for a command that has printed no preview before.
func (in *inboxSession) showWithPreview(r *inbox.Request) error {
	if r.State == inbox.Open && in.shown == nil {
		in.shown = in.previewRequest(r)
		defer printLines(in.cmd, slices.Concat(in.shown.Lines(), in.shown.Since()))
	}
	return in.show(r)
}

func (s *Signing) saveRequest(r *inbox.Request) error {
	if r.State != inbox.Open {
		return fmt.Errorf("the request is %s, so it needs no more signatures: leave out --out", r.State)
	}
	if strings.HasSuffix(strings.ToLower(s.out), ".json") {
		content, err := r.File()
		if err != nil {
			return err
		}
		return durable.Create(s.out, content, 0o644)
	}
	for i, p := range r.Parts {
		if err := durable.Create(s.outFile(i, len(r.Parts)), p.Signed, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// show prints a request with the result of a dry run, if a node answers.
func (in *inboxSession) show(r *inbox.Request) error {
	if r.State != inbox.Open && r.State != inbox.Rejected || in.ledgerDown {
		return in.print(r, nil, nil)
	}
	p, err := in.try(r)
	if err != nil {
		in.ledgerDown = api.IsUnavailable(err)
		fmt.Fprintln(in.cmd.ErrOrStderr(), "carbonledger: note: cannot tell who is next:", exit.Message(err))
		return in.print(r, nil, nil)
	}
	return in.print(r, &p, nil)
}

// print writes a request. p may be nil.
func (in *inboxSession) print(r *inbox.Request, p *inbox.Progress, receipts []*answer) error {
	out := statusRecord("request", r.Status)
	out.Add("from", r.From)
	out.Add("to", output.List(r.To))
	out.Add("reference", r.Series[0].Body.Reference)
	in.addBidCode(&out)
	out.Add("operations", in.operationLines(r))
	if r.Abridged {
		out.AddJSON("abridged", true)
	}
	if len(r.Series.Files()) > 0 && r.State == inbox.Open {
		out.Add("fetch", "carbonledger documents get --request "+r.ID)
	}
	if r.Note != "" {
		out.Add("note", r.Note)
	}
	if len(r.Series) > 1 || in.Flags.JSON {
		out.Add("transactions", len(r.Series))
		out.Add("booked", r.Accepted)
	}
	out.Add("signed_by", signerLines(r, p))
	if r.State == inbox.Booked && (in.unabridged || len(receipts) > 0) { // a list would need a query for each request
		if lines, err := in.bookedSigners(r); err != nil {
			out.Add("booked_signers_not_read", exit.Message(err))
		} else {
			out.Add("booked_signers", lines)
		}
	}
	signers := make([]output.Record, len(r.Signers))
	for i, s := range r.Signers {
		signers[i] = output.Record{Names: []string{"party", "person", "key", "time"}, Values: []any{s.Party, s.Person, s.Key, s.Time}}
	}
	out.AddJSON("signers", signers)
	refusal := in.refusal(r, p)
	if p != nil && r.State == inbox.Open {
		out.Add("next", nextStep(r, p, refusal != ""))
		out.AddJSON("next_party", p.Party)
		out.AddJSON("ready", p.Refusal == nil)
	}
	if refusal != "" {
		out.Add("refusal", refusal)
	}
	if in.unabridged && in.shown != nil {
		out.AddJSON("preview", in.shown.Record())
	}
	var lines output.Lines
	var records []output.Record
	for i := range receipts {
		lines, records = append(lines, receipts[i].line()), append(records, receipts[i].record())
	}
	if len(receipts) > 0 {
		out.Add("outcome", lines)
		out.AddJSON("receipts", records)
	}
	return out.Print(in.cmd.OutOrStdout(), in.Flags.JSON)
}

// refusal says why the ledger has refused a request, or would even with all signatures. It is empty if no cause is known.
func (in *inboxSession) refusal(r *inbox.Request, p *inbox.Progress) string {
	switch {
	case p == nil:
		return ""
	case p.Refusal != nil && r.State == inbox.Rejected && (!p.Incomplete || p.Untried == 0):
		return outcome.Rejection(p.Refusal)
	case r.State != inbox.Open:
		return ""
	case p.Refusal != nil && !p.Incomplete:
		return previewed.Refusal(p.Refusal)
	case r.Abridged: // a preview needs all transactions
		return ""
	case in.shown != nil:
		return in.shown.Refusal()
	}
	return in.previewRequest(r).Refusal()
}

func statusRecord(kind string, s inbox.Status) output.Record {
	out := output.Record{Title: kind}
	out.Add(kind, s.ID)
	out.Add("state", string(s.State))
	if s.ClosedBy != "" {
		out.Add("closed_by", s.ClosedBy)
	}
	if s.ClosedBy != "" || s.Reason != "" {
		out.Add("reason", s.Reason)
	}
	out.Add("sent", s.Created)
	if s.State == inbox.Open || s.State == inbox.Expired {
		out.Add("expires", s.Expires)
	}
	return out
}

func (in *inboxSession) operationLines(r *inbox.Request) (lines output.Lines) {
	const brief = 5
	series := r.Series
	var all []tx.Operation
	for _, t := range series {
		all = append(all, t.Body.Operations...)
	}
	for i := range all {
		lines = append(lines, sentence.Figures.Describe(&all[i], series.Sender())...)
		if in.unabridged && !in.Flags.JSON {
			lines = append(lines, sentence.Chinese.Describe(&all[i], series.Sender())...)
		}
	}
	if r.Abridged { // a count or a total would be that of the sample
		return append(lines[:min(len(lines), brief)], `… too large to describe or preview in a list: see "inbox show"`)
	}
	if more := len(lines) - brief; more > 1 && !in.unabridged && !in.Flags.JSON {
		lines = append(lines[:brief], fmt.Sprintf(`… and %d more lines: see "inbox show"`, more))
	}
	return append(lines, sentence.ControlTotal(all)...)
}

func signerLines(r *inbox.Request, p *inbox.Progress) output.Lines {
	lines := output.Lines{}
	for _, s := range r.Signers {
		line := fmt.Sprintf("%s: %s, %s", s.Party, cmp.Or(s.Person, s.Key), s.Time)
		if p != nil && slices.Contains(p.Void, s.Key) {
			line += " (does not count: the key is revoked or not valid now)"
		}
		lines = append(lines, line)
	}
	return lines
}

// bookedSigners names the signers of a booked request according to the ledger.
func (in *inboxSession) bookedSigners(r *inbox.Request) (lines output.Lines, err error) {
	ctx, cancel := in.Flags.Patience(in.cmd)
	defer cancel()
	var ids []tx.ID
	for _, t := range r.Series {
		ids = append(ids, t.ID)
	}
	keys, err := inbox.BookedSigners(ctx, in.ledger, ids)
	if err != nil {
		return nil, err
	}
	names := map[string]string{}
	for _, s := range r.Signers {
		names[s.Key] = s.Party + ": " + cmp.Or(s.Person, s.Key)
	}
	for _, key := range keys {
		lines = append(lines, cmp.Or(names[key.String()], key.String()+" (signed outside the inbox)"))
	}
	return lines, nil
}

// nextStep says what an open request waits for.
func nextStep(r *inbox.Request, p *inbox.Progress, refused bool) string {
	awaited := slices.DeleteFunc(r.Awaited(), func(party string) bool { return party == p.Party })
	next, others := p.Party, strings.Join(awaited, ", ")
	switch {
	case r.Series.CheckKnown() != nil:
		return "only a later release can sign or submit it: install one"
	case refused:
		return "remove the cause of the refusal, or withdraw the request"
	case p.Refusal == nil && others != "":
		return others + `; the ledger needs no more signatures, so "inbox submit" can book it now`
	case p.Refusal == nil:
		return `"inbox submit": the ledger needs no more signatures`
	case p.Untried > 0:
		next = `unknown, because a dry run cannot count signatures from a .tx file; once all have signed, "inbox submit --force"`
	case p.Role != tx.RoleUnspecified:
		next = "a party with the role " + genesis.RoleName(p.Role)
	case p.Party == "":
		next = "another person: " + outcome.Rejection(p.Refusal)
	case !r.Involves(p.Party):
		next += fmt.Sprintf(`, which is not addressed: %s adds it with "inbox send ID --to %s"`, r.From, p.Party)
	case slices.ContainsFunc(r.Signers, func(s inbox.Signer) bool { return s.Party == p.Party }):
		next = "another person of " + p.Party
	}
	if others != "" {
		next += "; not yet signed: " + others
	}
	return next
}

// showRepeated prints a booked request with its last receipt, if a node shows that to this party.
func (in *inboxSession) showRepeated(r *inbox.Request) error {
	ctx, cancel := in.Flags.Patience(in.cmd)
	defer cancel()
	id := r.Series[len(r.Series)-1].ID[:]
	out, err := in.ledger.GetReceipt(ctx, &api.GetReceiptRequest{Id: id})
	if err != nil || out.Receipt == nil {
		judge(in.Flags, in.cmd, r.Series, &api.Answer{Receipt: tx.Receipt{Id: id}}, 0) // it only warns
		return unreported(in.print(r, nil, nil))
	}
	a := judge(in.Flags, in.cmd, r.Series, &api.Answer{Receipt: *out.Receipt}, out.Receipt.Height)
	return errors.Join(unreported(in.print(r, nil, []*answer{a})), a.failure)
}
