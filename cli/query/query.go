// Package query asks a node what the ledger holds, and who read it: the commands query
// and reads.
package query

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"

	"carbonledger/cli/access"
	"carbonledger/cli/choice"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/listing"
	"carbonledger/cli/internal/paging"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/outcome"
	"carbonledger/cli/output"
	"carbonledger/cli/receipt"
	"carbonledger/cli/sentence"
	"carbonledger/genesis"
	"carbonledger/internal/readwork"
	"carbonledger/node/api"
	"carbonledger/tx"
	"carbonledger/tx/durable"

	"github.com/spf13/cobra"
)

// querying are the flags of every query.
type querying struct {
	g         *access.Flags
	minHeight uint64
	all       bool
	cursor    string
	limit     uint32
	// lists read the list of a command.
	lists map[*cobra.Command]func(context.Context, *api.Client, []string) (*output.Table, error)
}

// List reads a list whole, as "carbonledger query" does with these words and --all.
func List(ctx context.Context, c *api.Client, words ...string) (*output.Table, error) {
	q := &querying{g: &access.Flags{}}
	cmd, rest, err := q.command().Find(words)
	if err == nil {
		err = cmd.ParseFlags(rest)
	}
	if err == nil && q.lists[cmd] == nil {
		err = fmt.Errorf("query: %v is not a list", words)
	}
	if err != nil {
		return nil, err
	}
	q.all = true
	return q.lists[cmd](ctx, c, cmd.Flags().Args())
}

func NewCommand(g *access.Flags) *cobra.Command { return (&querying{g: g}).command() }

func (q *querying) command() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "query",
		Short: "Read accounts, holdings, market data and other records",
		Long: `Read the ledger's records. Every answer states its height. A list also says whether it is
complete, and gives its total unless you use --cursor or it is too long to count.

Queries for "anyone" need no key; some show more with one. The others need --party, --genesis
and a --key with the right to view. "The party" is whoever the records concern. A list has
only the rows and fields that you may read: see docs/reference/read-access.md.`,
		Example: `  carbonledger query holdings 91420000MA49 --genesis genesis.toml --party 91420000MA49 --key plant.key
  carbonledger query obligations 2023 --region hubei --all --csv
  carbonledger query bulletin 2024-01-02 --json`,
	}
	f := cmd.PersistentFlags()
	f.Uint64Var(&q.minHeight, "min-height", 0, "wait until the node has this height")
	f.String(access.PassphraseFlag, "", "file with the passphrase of the key file")
	receipt := receipt.NewOutcomeCommand(q.g)
	receipt.Flags().Lookup("min-height").Hidden = true
	cmd.AddCommand(
		q.party(), q.parties(), q.holdings(), q.money(), receipt, q.transaction(), q.block(),
		q.obligations(), q.regions(), q.year(), q.bulletin(), q.bulletins(), q.totals(), q.order(),
		q.trades(), q.settlement(), q.session(), q.lots(), q.allocation(), q.verifications(), q.applications(), q.voluntary(), q.prepared(),
		q.cancellations(), q.reductions(), q.ccer(), q.freezes(), q.pledges(), q.drills(), q.refoundings(), q.carryOver(), q.risks(), q.penalty(),
		q.parameters(), q.volumes(), q.instruments(), q.calendar(), q.validators(), q.policy(), q.voters(), q.conservation(),
		q.groups(), q.groupMembers(), q.notices(), q.notice(), q.corrections(), q.supplements(), q.credits(), q.cuts(),
		q.voided(), q.movements(),
	)
	cmd.AddCommand(q.marketData()...)
	q.addDeclared(cmd)
	return cmd
}

// one makes the command of a query for one thing.
func (q *querying) one(cmd *cobra.Command, a access.Identity, f func(ctx context.Context, c *api.Client, args []string) (output.Record, error)) *cobra.Command {
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return q.g.Ask(cmd, a, func(ctx context.Context, c *api.Client) error {
			if err := resolveAccounts(ctx, c, cmd, args); err != nil {
				return err
			}
			r, err := f(ctx, c, args)
			if err != nil {
				return err
			}
			return r.Print(cmd.OutOrStdout(), q.g.JSON)
		})
	}
	return cmd
}

// defaultLimit is the size of a page without --limit.
const defaultLimit = 1000

// pageRequest says which page of a list is wanted.
type pageRequest struct {
	cursor    string
	limit     uint32
	minHeight uint64
}

// list makes the command of a query for a list; next fetches a page and adds
// its rows.
func (q *querying) list(cmd *cobra.Command, a access.Identity, name string, columns []string, paged bool, next func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error)) *cobra.Command {
	return q.listAs(cmd, func() access.Identity { return a }, name, columns, paged, next)
}

// listAs is list for a command whose flags decide whether it needs a key.
func (q *querying) listAs(cmd *cobra.Command, a func() access.Identity, name string, columns []string, paged bool,
	next func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error),
) *cobra.Command {
	format := listing.AddFlags(cmd)
	if paged {
		cmd.Flags().BoolVar(&q.all, "all", false, "fetch all pages")
		cmd.Flags().StringVar(&q.cursor, "cursor", "", "continue from the cursor that the previous page printed")
		cmd.Flags().Uint32Var(&q.limit, "limit", 0, "items on a page, at most 1000 (default 1000)")
	}
	read := func(ctx context.Context, c *api.Client, args []string) (*output.Table, error) {
		t := &output.Table{Name: name, Columns: columns}
		minHeight, first, limit := q.minHeight, uint64(0), q.limit
		err := paging.From(q.cursor, func(cursor string) (api.Page, error) {
			// Short pages are joined here, so that the table can name the heights of all of them.
			page, err := next(readwork.WithShortPages(ctx), c, args, pageRequest{cursor, limit, minHeight}, t)
			if err != nil {
				return page, err
			}
			t.Page, minHeight = page, page.Height // no later page is older than the one before
			if page.Counted != nil {
				t.Total = new(page.GetTotal())
			}
			if first == 0 {
				first = page.Height
			} else if page.Height != first {
				t.From = first
			}
			if !q.all {
				missing := int(cmp.Or(q.limit, defaultLimit)) - len(t.Rows)
				if missing <= 0 || !readwork.EndedEarly(page.Cursor) {
					return page, paging.ErrSkipRest
				}
				limit = uint32(missing)
			}
			return page, nil
		})
		if err != nil {
			return nil, err
		}
		return t, nil
	}
	if q.lists == nil {
		q.lists = map[*cobra.Command]func(context.Context, *api.Client, []string) (*output.Table, error){}
	}
	q.lists[cmd] = read
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := format.Check(q.g.JSON); err != nil {
			return err
		}
		return q.g.Ask(cmd, a(), func(ctx context.Context, c *api.Client) error {
			if err := resolveAccounts(ctx, c, cmd, args); err != nil {
				return err
			}
			t, err := read(ctx, c, args)
			if err != nil {
				return err
			}
			return format.Print(cmd, t, q.g.JSON)
		})
	}
	return cmd
}

// sometime is an instant, or nothing where it is 0.
func sometime(at tx.Instant) string {
	if at == 0 {
		return ""
	}
	return at.String()
}

// optional is the argument at i, or nothing.
func optional(args []string, i int) string {
	if i < len(args) {
		return args[i]
	}
	return ""
}

func (q *querying) party() *cobra.Command {
	cmd := &cobra.Command{
		Use: "party ID", Short: "An account's details (anyone)", Args: cobra.ExactArgs(1),
		Long: `Show an account. Only the party, its province, the registry, the ministry and auditors see its
contact, keys, persons and policies.`,
	}
	return q.one(cmd, access.Known,
		func(ctx context.Context, c *api.Client, args []string) (output.Record, error) {
			out, err := c.GetParty(ctx, &api.GetPartyRequest{Id: args[0], MinHeight: q.minHeight})
			if err != nil {
				return output.Record{}, err
			}
			p := &out.Party
			r := output.Record{Title: "party"}
			r.Add("height", out.Height)
			r.Add("id", p.Id)
			r.Add("role", genesis.RoleName(p.Role))
			r.Add("name", p.Name)
			r.Add("region", p.Region)
			r.Add("opened_height", p.OpenedHeight)
			r.Add("uscc", p.USCC)
			r.Add("sector", genesis.SectorNames(p))
			r.Add("restriction", choice.Restrictions.Word(p.Restriction))
			r.Add("restrictions", restrictionsOf(p))
			r.Add("closed_height", p.ClosedHeight)
			r.Add("successor", p.Successor)
			if len(p.Keys) == 0 {
				for _, name := range []string{"contact", "recovered_height", "policies", "keys"} {
					r.Add(name, output.NotShown)
				}
				return r, nil
			}
			r.Add("contact", p.Contact)
			r.Add("recovered_height", p.RecoveredHeight)
			if p.Recovery != nil {
				r.Add("new_keys_from", p.Recovery.From)
			}
			policies := []string{}
			for _, o := range p.Policies {
				policies = append(policies, fmt.Sprintf("%s:%d", o.Operation, o.Persons))
			}
			r.Add("policies", policies)
			if err := addAuthority(ctx, c, &r, p); err != nil {
				return r, err
			}
			keys := []output.Record{}
			for i := range p.Keys {
				k := output.Record{}
				k.Add("key", p.Keys[i].Key.String())
				k.Add("added_height", p.Keys[i].AddedHeight)
				k.Add("revoked_height", p.Keys[i].RevokedHeight)
				k.Add("rights", tx.Right(p.Keys[i].Rights).String())
				k.Add("person", personName(&p.Keys[i]))
				k.Add("valid_from", sometime(p.Keys[i].ValidFrom))
				k.Add("valid_until", sometime(p.Keys[i].ValidUntil))
				keys = append(keys, k)
			}
			r.Add("keys", keys)
			return r, nil
		})
}

// restrictionsOf lists AUTHORITY:RESTRICTION for each authority that restricts an account.
func restrictionsOf(p *tx.Party) []string {
	all := []string{}
	for _, authority := range []tx.Role{tx.Registry, tx.Exchange, tx.CCERExchange} {
		if r := p.RestrictionBy(authority); r != tx.Unrestricted {
			all = append(all, genesis.RoleName(authority)+":"+choice.Restrictions.Word(r))
		}
	}
	return all
}

func (q *querying) parties() *cobra.Command {
	var role, region string
	cmd := &cobra.Command{Use: "parties", Short: "Accounts by role and province (anyone)", Args: cobra.NoArgs}
	cmd.Flags().StringVar(&role, "role", "", "only this role: "+parse.Roles)
	cmd.Flags().StringVar(&region, "region", "", "only this province")
	columns := []string{"id", "role", "region", "name", "keys", "opened_height", "restrictions"}
	return q.list(cmd, access.Known, "parties", columns, true, func(ctx context.Context, c *api.Client, _ []string, p pageRequest, t *output.Table) (page api.Page, err error) {
		in := &api.ListPartiesRequest{Region: region, Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight}
		if role != "" {
			if in.Role, err = parse.Role(role); err != nil {
				return page, exit.Usage(fmt.Errorf("--role %w", err))
			}
		}
		out, err := c.ListParties(ctx, in)
		if err != nil {
			return page, err
		}
		for i := range out.Parties {
			o := &out.Parties[i]
			keys := any(len(o.Keys))
			if len(o.Keys) == 0 {
				keys = output.NotShown
			}
			t.Row(o.Id, genesis.RoleName(o.Role), o.Region, o.Name, keys, o.OpenedHeight, restrictionsOf(o))
		}
		return out.Page, nil
	})
}

func (q *querying) holdings() *cobra.Command {
	var instrument, at string
	cmd := &cobra.Command{
		Use: "holdings [PARTY]", Args: cobra.MaximumNArgs(1),
		Short: "Allowance holdings (the party, its province, exchange, registry, ministry, auditor)",
	}
	cmd.Flags().StringVar(&instrument, "instrument", "", "only this vintage")
	cmd.Flags().StringVar(&at, "at", "", "as of a height, or of the end of a day")
	columns := []string{"party", "instrument", "tonnes", "registry", "trading", "locked", "pending", "pledged", "frozen", "receivable", "brought_forward"}
	return q.list(cmd, access.Named, "holdings", columns, true, func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
		w, err := receipt.ParseWhen("at", at)
		if err != nil {
			return api.Page{}, err
		}
		if err := w.Sure(ctx, q.g, c); err != nil {
			return api.Page{}, err
		}
		out, err := c.ListHoldings(ctx, &api.ListHoldingsRequest{Party: optional(args, 0), Instrument: instrument, Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight, AtHeight: w.Height, AtTime: w.Time})
		if err != nil {
			return api.Page{}, err
		}
		for _, h := range out.Holdings {
			t.Row(h.Party, h.Instrument, h.Tonnes, h.RegistryAvailable, h.TradingAvailable, h.Locked, h.Pending, h.Pledged, h.Frozen, h.Receivable, h.BroughtForward)
		}
		if at != "" && instrument == "" && p.cursor == "" {
			noteCCER(ctx, cmd, c, optional(args, 0), at, out.Page.Height)
		}
		t.Hide(len(out.Holdings), out.Page.Hidden, map[string]string{"registry_available": "registry"})
		return out.Page, nil
	})
}

func (q *querying) money() *cobra.Command {
	var at string
	cmd := &cobra.Command{
		Use: "money [PARTY]", Args: cobra.MaximumNArgs(1),
		Short: "Money balances (the party, bank, registry, ministry, auditor)",
	}
	cmd.Flags().StringVar(&at, "at", "", "as of a height, or of the end of a day")
	columns := []string{"party", "yuan", "locked_yuan", "proceeds_yuan", "brought_forward_yuan"}
	return q.list(cmd, access.Named, "money", columns, true, func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
		w, err := receipt.ParseWhen("at", at)
		if err != nil {
			return api.Page{}, err
		}
		if err := w.Sure(ctx, q.g, c); err != nil {
			return api.Page{}, err
		}
		out, err := c.ListMoney(ctx, &api.ListMoneyRequest{Party: optional(args, 0), Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight, AtHeight: w.Height, AtTime: w.Time})
		if err != nil {
			return api.Page{}, err
		}
		for _, m := range out.Money {
			t.Row(m.Party, m.Amount, m.Locked, m.Proceeds, m.BroughtForward)
		}
		t.Hide(len(out.Money), out.Page.Hidden, map[string]string{"locked": "locked_yuan"})
		return out.Page, nil
	})
}

func (q *querying) transaction() *cobra.Command {
	var out string
	cmd := &cobra.Command{
		Use: "transaction ID", Args: cobra.ExactArgs(1),
		Short: "A transaction and its receipt (the party, registry, ministry, auditor)",
	}
	cmd.Flags().StringVar(&out, "out", "", "write its exact bytes into this new file")
	return q.one(cmd, access.Named, func(ctx context.Context, c *api.Client, args []string) (output.Record, error) {
		id, err := tx.ParseID(args[0])
		if err != nil {
			return output.Record{}, exit.Usage(err)
		}
		got, err := c.GetTransaction(ctx, &api.GetTransactionRequest{Id: id[:], MinHeight: q.minHeight})
		if err != nil {
			return output.Record{}, err
		}
		r := output.Record{Title: "transaction"}
		r.Add("height", got.Height)
		if got.Extract != nil && len(got.Transaction) == 0 {
			if out != "" {
				return output.Record{}, fmt.Errorf("transaction %s also concerns other parties, so you may not read its bytes: "+
					"leave out --out, or fetch a signed extract with \"receipt get\"", id)
			}
			receipt.AddExtract(&r, got.Extract, sentence.Figures)
			r.Add("receipt", outcome.Record(&got.Receipt))
			return r, nil
		}
		d, err := tx.ReadTransaction(got.Transaction)
		if err != nil || len(d.Transaction.Signatures) == 0 {
			return output.Record{}, errors.New("the node sent an invalid transaction, or one that needs a later release")
		}
		if out != "" {
			if err := durable.Create(out, got.Transaction, 0o644); err != nil {
				return output.Record{}, err
			}
		}
		receipt.AddTransaction(&r, d, sentence.Figures)
		if err := addSigners(ctx, q.g, c, &r, d); err != nil { // the transaction is worth showing without names
			r.Add("signers_not_read", err.Error())
		}
		r.Add("receipt", outcome.Record(&got.Receipt))
		return r, nil
	})
}

func (q *querying) block() *cobra.Command {
	cmd := &cobra.Command{Use: "block HEIGHT", Short: "A block and its transactions (ministry, auditor)", Args: cobra.ExactArgs(1)}
	return q.one(cmd, access.Named, func(ctx context.Context, c *api.Client, args []string) (output.Record, error) {
		var height uint64
		if _, err := fmt.Sscanf(args[0], "%d", &height); err != nil || height == 0 || height == math.MaxUint64 || fmt.Sprint(height) != args[0] {
			return output.Record{}, exit.Usage(fmt.Errorf("%q is not a height: heights begin at 1", args[0]))
		}
		f, err := q.g.Founding()
		if err != nil {
			return output.Record{}, err
		}
		var got *tx.BlockRecord
		if err := c.EachBlock(ctx, height, height, false, func(b *tx.BlockRecord) error { got = b; return nil }); err != nil {
			return output.Record{}, err
		}
		if got == nil {
			return output.Record{}, fmt.Errorf("there is no block at height %d yet", height)
		}
		return blockRecord(f.Hash, got), nil
	})
}

func blockRecord(d tx.Domain, b *tx.BlockRecord) output.Record {
	r := output.Record{Title: "block"}
	r.Add("height", b.Height)
	r.Add("hash", b.Hash)
	r.Add("time", b.Time)
	r.Add("bytes", len(b.Block))
	block, ok := tx.DecodeBlock(b.Block, b.Height)
	if !ok && tx.HasUnknownParts(block, b.Block) {
		block = new(tx.Block)
		ok = block.Unmarshal(b.Block) == nil
	}
	if !ok {
		r.Add("problem", "the bytes are no block")
		return r
	}
	r.Add("proposer", block.Proposer)
	r.Add("stamp", block.Stamp)
	all := []output.Record{}
	for _, raw := range block.Transactions {
		t := output.Record{}
		decoded, err := tx.ReadTransaction(raw)
		if err != nil {
			t.Add("problem", err.Error())
		} else {
			t.Add("id", decoded.ID(d).String())
			receipt.AddTransaction(&t, decoded, sentence.Figures)
		}
		all = append(all, t)
	}
	r.Add("transactions", all)
	return r
}

// personName shows who holds a key, unless it is nobody but the key.
func personName(k *tx.KeyRecord) string {
	if k.Person == k.Key.String() {
		return ""
	}
	return k.Person
}
