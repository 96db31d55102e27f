// Package voided serves the transactions that forced recoveries have voided. Clients call NewVoidedClient with
// api.Client.Conn.
package voided

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"

	"carbonledger/internal/readwork"
	"carbonledger/node/api"
	"carbonledger/node/internal/voidlist"
	"carbonledger/tx"
)

// backend is an api.Backend that keeps lists of voided transactions.
type backend interface {
	// Voided returns the lists of a recovery, and the sources that are configured.
	Voided(recovery []byte) (files []voidlist.File, configured []string)
}

func init() {
	const own, all = api.ScopeOwn, api.ScopeAll
	api.Register(api.Module{
		Service:  &_Voided_serviceDesc,
		Handlers: func(s *api.Server) any { return handlers{s} },
		Methods: []api.Method{{Name: "ListVoided", Route: "/v1/voided", Read: api.Rights{
			Entity: own, Region: own, Registry: all, Exchange: own, Bank: own, CCER: own, Auditor: all,
		}}},
	})
}

type handlers struct{ server *api.Server }

// list is a file, and the number of its recovery.
type list struct {
	voidlist.File
	recovery uint32
}

func (h handlers) ListVoided(ctx context.Context, in *ListVoidedRequest) (*ListVoidedResponse, error) {
	if len(in.Id) != 0 && len(in.Id) != len(tx.ID{}) {
		return nil, api.BadRequest("id must have %d bytes", len(tx.ID{}))
	}
	var covered []VoidedCoverage
	items, page, err := api.List(ctx, h.server, in, in.Party,
		func(v api.View, after string, limit int) (found []VoidedTransaction, total int, next string, err error) {
			var lists []list
			if lists, covered, err = h.sources(v); err == nil {
				found, next, err = readPage(ctx, v, in, lists, after, limit)
			}
			return found, -1, next, err
		})
	return &ListVoidedResponse{Page: page, Transactions: items, Recoveries: covered}, err
}

// sources returns the lists of all recoveries, and how far they reach.
func (h handlers) sources(v api.View) (lists []list, covered []VoidedCoverage, err error) {
	recoveries, err := v.Refoundings()
	for _, r := range recoveries {
		c := VoidedCoverage{Recovery: r.Refound.Number}
		var files []voidlist.File
		if b, ok := h.server.Backend().(backend); ok {
			files, c.Unread = b.Voided(r.Id)
		}
		for _, f := range files {
			lists, c.Sources = append(lists, list{f, c.Recovery}), append(c.Sources, f.Source)
			c.UnknownAfterHeight, c.UnknownAfter = max(c.UnknownAfterHeight, f.Height), max(c.UnknownAfter, f.Time)
		}
		c.Unread = slices.DeleteFunc(c.Unread, func(source string) bool { return slices.Contains(c.Sources, source) })
		if c.UnknownAfterHeight == 0 {
			kept, _, err := v.Block(r.Refound.Kept.Height)
			if err != nil {
				return nil, nil, err
			}
			c.UnknownAfterHeight, c.UnknownAfter = r.Refound.Kept.Height, kept.Time
		}
		covered = append(covered, c)
	}
	return lists, covered, err
}

// readPage reads from a position, which names a list and an offset in it.
func readPage(ctx context.Context, v api.View, in *ListVoidedRequest, lists []list, after string, limit int,
) (found []VoidedTransaction, next string, err error) {
	var from list
	var offset int64
	if after != "" {
		_, _ = fmt.Sscan(after, &from.recovery, &from.Height, &from.Source, &offset) // what is malformed names no list
		i := slices.IndexFunc(lists, func(l list) bool {
			return l.recovery == from.recovery && l.Height == from.Height && l.Source == from.Source
		})
		if i < 0 {
			return nil, "", api.BadRequest("the cursor is of another validator, or the list has grown: begin again without it")
		}
		lists = lists[i:]
	}
	meter := readwork.FromContext(ctx)
	for _, l := range lists {
		unread := l.Read(offset, func(r *tx.OutcomeRecord, at int64) bool {
			if len(found) == limit || meter.PageFull() {
				next = fmt.Sprint(l.recovery, l.Height, " "+l.Source+" ", at)
				return false
			}
			meter.Add(5*readwork.Unit + 10*readwork.Work(len(r.Transaction)))
			was := r.Receipt
			wanted := cmp.Or(in.Party, was.Party) == was.Party && (len(in.Id) == 0 || bytes.Equal(in.Id, was.Id))
			if !wanted || !api.MayRead(ctx, "ListVoided", was.Party, nil) {
				return true
			}
			meter.AddItem(len(r.Transaction))
			t := VoidedTransaction{
				Recovery: l.recovery, Height: was.Height, Time: was.Time, Id: was.Id, Party: was.Party, Reference: was.Reference,
				Outcome: outcome(was), Transaction: r.Transaction, Membership: membership(r),
			}
			now, booked, failed := v.Receipt(tx.ID(was.Id))
			if booked {
				t.Booked = outcome(&now)
			}
			found, err = append(found, t), failed
			return err == nil
		})
		if err = cmp.Or(err, unread); err != nil || next != "" {
			break
		}
		offset = 0
	}
	return found, next, err
}

// membership is false for a transaction that cannot be decoded, which no ledger executes.
func membership(r *tx.OutcomeRecord) bool {
	t, err := tx.Decode(r.Transaction)
	if err != nil {
		return false
	}
	done, _ := r.Done(&t.Body)
	return voidlist.Membership(done)
}

func outcome(r *tx.Receipt) string {
	switch {
	case r.Index == 0:
		return "unknown"
	case r.Reason == tx.Accepted:
		return "accepted"
	}
	return "rejected"
}
