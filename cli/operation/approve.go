package operation

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/choice"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/bidterms"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/paging"
	"carbonledger/cli/internal/previewed"
	"carbonledger/cli/output"
	"carbonledger/cli/sentence"
	"carbonledger/cli/terminal"
	"carbonledger/internal/previewing"
	"carbonledger/node/api"
	"carbonledger/node/api/preview"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func newApproveCommand(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "approve [ID|FILE]…",
		Short: "Approve a transaction that a colleague prepared (any party)",
		Long: `Approve a transaction that another person of your party stored with --prepare. It is
displayed first, with the ledger's preview and the records that have changed since, and
nothing is signed unless its hash matches the ID. It takes effect with the last required
approval. Without an ID, lists what is waiting for you.

To approve offline (--out), give the signed FILE that prepared the transaction.
"query transaction ID --out FILE" fetches it.`,
		Example: "  carbonledger approve 3f60…" + asParty("hubei"),
	}
	cmd.Args = cobra.ArbitraryArgs
	s := &Signing{Flags: g}
	return s.command(bidterms.WithFlag(cmd), nil, func(cmd *cobra.Command, args []string) (all []tx.Operation, err error) {
		if len(args) == 0 {
			return nil, look(g, cmd, func(l *looking) error { return l.waiting(cmd, g) })
		}
		for _, arg := range args {
			id, err := tx.ParseID(arg)
			if _, none := os.Stat(arg); err != nil && none == nil {
				var f tx.Founding
				if f, err = g.Founding(); err == nil {
					id, err = s.seePreparedFile(cmd, f, g.Party, arg)
				}
			} else if err == nil {
				err = look(g, cmd, func(l *looking) error { return s.seePrepared(cmd, l, id) })
			} else {
				err = exit.Usage(err)
			}
			if err != nil {
				return nil, err
			}
			all = append(all, tx.Operation{Operation: &tx.Operation_Approve{Approve: &tx.Approve{Prepared: id[:]}}})
		}
		return all, nil
	})
}

// seePrepared shows what an approval of the id signs.
func (s *Signing) seePrepared(cmd *cobra.Command, l *looking, id tx.ID) error {
	p, err := l.prepared(id)
	if err != nil {
		return err
	}
	signers, err := l.signers(&p)
	if err != nil {
		return err
	}
	beside, err := l.beside(p.Operations)
	if err != nil {
		return err
	}
	s.approved = append(s.approved, p.Operations...)
	fmt.Fprint(cmd.ErrOrStderr(), preparedText(id, &p, l.f), terminal.Visible(fmt.Sprintf("  signed by %s; can be approved until %s\n%s", signedText(&p, signers), p.Lapses, beside)))
	return nil
}

// preparedText shows what was prepared as it shows what one signs oneself.
func preparedText(id tx.ID, p *tx.Prepared, f tx.Founding) string {
	b := p.Body(f.ChainID)
	b.Operations = p.Operations
	text := fmt.Sprintf("Prepared as %s: %s", id, sentence.Words.DescribeBody(b, f.Hash.String()))
	if previewing.HeightOf(p.Reference) == 0 {
		text += "  Changed records are reported only since it was stored, and it may be older. 仅核对其存入账本后的变更。\n"
	}
	return text
}

// conflictingApprovals previews each of a transaction's approvals alone, and warns if one may undo another.
func (s *Signing) conflictingApprovals(cmd *cobra.Command, f *tx.Founding, body tx.Body) []string {
	if len(body.Operations) == 1 || s.shown.Verdict != preview.Accepted {
		return nil
	}
	if len(body.Operations) > mostExplained {
		const note = "carbonledger: note: more than %d approvals are not compared with each other"
		return []string{fmt.Sprintf(note, mostExplained)}
	}
	keys, _ := s.Keys(cmd) // the first preview has opened them
	var answers []*previewed.Answer
	for _, approval := range body.Operations {
		body.Operations = []tx.Operation{approval}
		answers = append(answers, s.askPreview(cmd, f, inbox.Series{{Body: &body}}, 0, keys...))
	}
	return previewed.Conflicts(answers)
}

func signedText(p *tx.Prepared, signers []string) string {
	text := fmt.Sprintf("%s: %d of %s", strings.Join(signers, ", "), len(signers), sentence.Persons(p.Persons))
	if p.State != tx.PreparedWaiting {
		text += "; it is " + choice.PreparedStates.Word(p.State) + " already"
	}
	return text
}

// seePreparedFile shows a signed transaction of the party that prepared something.
func (s *Signing) seePreparedFile(cmd *cobra.Command, f tx.Founding, party, path string) (id tx.ID, err error) {
	raw, err := readKnown(f.Hash, path)
	if err != nil {
		return id, err
	}
	v, err := tx.NewVerifier(f.Hash).Verify(raw)
	if err != nil {
		return id, exit.Usage(fmt.Errorf("%s, on chain %s with genesis %s: %w", path, f.ChainID, f.Hash, err))
	}
	b := v.Body()
	if b.Operations[0].GetPrepare() == nil || b.Party != party {
		return id, exit.Usage(fmt.Errorf("%s holds nothing that %s prepared", path, party))
	}
	p := &tx.Prepared{Party: b.Party, Reference: b.Reference, Expiry: b.Expiry, Operations: b.Operations[0].GetPrepare().Operations}
	s.approved = append(s.approved, p.Operations...)
	fmt.Fprint(cmd.ErrOrStderr(), preparedText(v.ID(), p, f))
	for _, k := range v.Signers() {
		fmt.Fprintf(cmd.ErrOrStderr(), "  signed by %s\n", k)
	}
	return v.ID(), nil
}

// seeApproved shows, from files, what the approvals of a transaction approve, and refuses
// one of which only the id is there.
func (s *Signing) seeApproved(cmd *cobra.Command, f tx.Founding, b *tx.Body, files []string) error {
	var seen []tx.ID
	for _, path := range files {
		id, err := s.seePreparedFile(cmd, f, b.Party, path)
		if err != nil {
			return err
		}
		seen = append(seen, id)
	}
	for i := range b.Operations {
		if a := b.Operations[i].GetApprove(); a != nil && !slices.Contains(seen, tx.ID(a.Prepared)) {
			return exit.Usage(fmt.Errorf("nothing was signed: it approves %x, and only that id is here; give --prepared FILE, which \"query transaction %x --out FILE\" writes", a.Prepared, a.Prepared))
		}
	}
	return nil
}

// waiting lists what the key of --key has not signed yet.
func (l *looking) waiting(cmd *cobra.Command, g *access.Flags) error {
	own, err := access.PublicKey(cmd, g.Key)
	if err != nil {
		return err
	}
	status, err := l.c.Status(l.ctx, &api.StatusRequest{})
	if err != nil {
		return err
	}
	prepared, err := paging.List(l.ctx, l.c.ListPrepared, &api.ListPreparedRequest{Party: l.party},
		(*api.ListPreparedResponse).GetPrepared)
	if err != nil {
		return err
	}
	found := 0
	for i := range prepared {
		p := &prepared[i]
		signed := false
		for k := range p.Signers {
			signed = signed || p.Signers[k].Equal(&own)
		}
		if signed || p.State != tx.PreparedWaiting || p.Lapses < status.Head.Time || len(p.Id) != len(tx.ID{}) {
			continue
		}
		if err := l.list(cmd, g, p); err != nil {
			return err
		}
		found++
	}
	fmt.Fprintf(cmd.ErrOrStderr(), "%d wait for your signature: carbonledger approve ID…\n", found)
	return nil
}

func (l *looking) list(cmd *cobra.Command, g *access.Flags, p *tx.Prepared) error {
	if err := l.same(tx.ID(p.Id), p); err != nil && !errors.Is(err, tx.ErrLaterRelease) {
		return err
	}
	signers, err := l.signers(p)
	if err != nil {
		return err
	}
	operations := output.Lines{}
	for i := range p.Operations {
		operations = append(operations, sentence.Figures.Describe(&p.Operations[i], p.Party)...)
	}
	r := output.Record{Title: "prepared"}
	r.Add("id", p.Id)
	r.Add("operations", append(operations, sentence.ControlTotal(p.Operations)...))
	r.Add("signed_by", signedText(p, signers))
	r.Add("until", p.Lapses)
	refusal, checked := l.listed.Refusal(l.ctx, cmd, g, l.c, p)
	if refusal != "" {
		r.Add("refusal", refusal)
	}
	r.Add("refusal_checked", checked)
	if err := r.Print(cmd.OutOrStdout(), g.JSON); err != nil || g.JSON {
		return err
	}
	_, err = fmt.Fprintln(cmd.OutOrStdout())
	return err
}
