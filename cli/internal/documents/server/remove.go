package server

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/admission"
	"carbonledger/cli/internal/documents/catalog"
	"carbonledger/cli/internal/paging"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// preparedPage is small because a decoded transaction can take megabytes.
const preparedPage = 8

// namers returns, for each hash of a party's uploads, what names it; "" if nothing does. It looks in the order in
// which a transaction advances, so it misses none that is booked meanwhile.
func (s *Server) namers(ctx context.Context, now documents.Clocks, party string, sums []string) (map[string]string, error) {
	if err := admission.Hold(ctx, admission.MemoryShare); err != nil {
		return nil, err
	}
	by := map[string]string{}
	for _, sum := range sums {
		by[sum] = ""
	}
	add := func(sum, namer string) {
		if _, asked := by[sum]; asked {
			by[sum] = namer
		}
	}
	err := s.inbox.EachRequestedFile(ctx, party, func(sum, id string) { add(sum, "the open request "+id) })
	if err != nil {
		return nil, err
	}
	ctx = api.WithConfirmation(ctx, new(api.Confirmation))
	err = paging.Each(func(cursor string) (api.Page, error) {
		began := time.Now()
		out, err := s.ledger.ListPrepared(ctx, &api.ListPreparedRequest{Party: party, Cursor: cursor, Limit: preparedPage})
		if err != nil {
			return api.Page{}, documents.ErrLedger
		}
		for _, p := range out.Prepared {
			if p.State == tx.PreparedWaiting && now.Ledger <= p.Lapses {
				for _, f := range (attachment.Sources{}).Named(party, p.Operations) {
					add(f.SHA256, "the prepared transaction "+tx.ID(p.Id).String())
				}
			}
		}
		admission.SpendSince(ctx, began) // a validator searches all parties' records
		return out.Page, nil
	})
	if err := cmp.Or(err, s.sync(ctx)); err != nil {
		return nil, err
	}
	for _, sum := range sums {
		if named, err := s.catalog.IsNamed(party + "/" + sum); err != nil {
			return nil, err
		} else if named {
			add(sum, "a record")
		}
	}
	return by, nil
}

// listUnnamed shows a party its quota, and a page of the uploads that no record names.
func (s *Server) listUnnamed(w http.ResponseWriter, r *http.Request) error {
	ctx, party := r.Context(), r.PathValue("party")
	if _, err := s.uploader(r); err != nil {
		return err
	}
	now, err := s.clocks(ctx)
	if err := cmp.Or(err, s.sync(ctx)); err != nil {
		return err
	}
	uploads, next, err := s.catalog.Unnamed(ctx, party, r.URL.Query().Get("cursor"), pageSize)
	if err != nil {
		return err
	}
	sums := slices.Sorted(maps.Keys(uploads))
	by, err := s.namers(ctx, now, party, sums)
	if err != nil {
		return err
	}
	year := now.Ledger.Day().Year()
	out := documents.Usage{
		Year: year, Used: s.catalog.Used(party, year), Quota: s.quota(party), Files: []documents.UnnamedFile{}, Next: next,
	}
	for _, sum := range sums {
		u := uploads[sum]
		file := documents.UnnamedFile{SHA256: sum, Size: u.Size, Received: cmp.Or(u.Received, now.Stamp()), NamedBy: by[sum]}
		out.Files = append(out.Files, file)
	}
	return documents.WriteJSON(w, out)
}

// removeOwn removes some uploads of a party, or none if something names one of them.
func (s *Server) removeOwn(w http.ResponseWriter, r *http.Request) error {
	ctx, party := r.Context(), r.PathValue("party")
	sums := strings.Split(strings.ToLower(r.PathValue("sha256")), ",")
	if len(sums) > documents.MaxRemovals {
		return documents.Invalid("a request removes at most %d files: divide it", documents.MaxRemovals)
	}
	for _, sum := range sums {
		if _, err := parseHash(sum); err != nil {
			return err
		}
	}
	caller, err := s.uploader(r)
	if err != nil {
		return err
	}
	now, err := s.clocks(ctx)
	if err := cmp.Or(err, s.stores.Complete()); err != nil {
		return err
	}
	by, err := s.namers(ctx, now, party, sums)
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(sums, func(sum string) bool { return by[sum] != "" }); i >= 0 {
		return documents.Errorf(http.StatusConflict, "NAMED", "the file %s cannot be removed, because %s names it: "+
			"withdraw a request or a prepared transaction first; the files of records are permanent", sums[i], by[sums[i]])
	}
	out := documents.Removal{Removed: []string{}}
	for _, sum := range sums {
		id := party + "/" + sum
		err := s.locks.run(ctx, id, func() error {
			e, err := s.stores.Stat(ctx, keyOf(id))
			if err != nil || e.Copies == 0 {
				return cmp.Or(err, s.catalog.SetUpload(id, nil))
			}
			if err := s.touch(ctx, id, now); err != nil {
				return err
			}
			if err := s.delete(ctx, keyOf(id), "removed by "+caller.Party); err != nil {
				return err
			}
			out.Removed = append(out.Removed, sum)
			return s.catalog.Remove(id, catalog.Refunds*s.quota(party))
		})
		if err != nil {
			return err
		}
	}
	if err := s.catalog.Sync(); err != nil {
		return err
	}
	return documents.WriteJSON(w, out)
}
