// Package filedata serves the queries of a document service: which files the ledger names, and who may read them.
// Clients call NewFilesClient with api.Client.Conn.
package filedata

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"google.golang.org/grpc/metadata"

	"carbonledger/internal/fileref"
	"carbonledger/internal/readwork"
	"carbonledger/node/api"
	"carbonledger/state/party"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// View is what these queries read from the ledger.
type View interface {
	Head() tx.Head
	LogSize() uint64
	Archive() (first uint64, url string, err error)
	Nodes(level uint, first uint64, count int) ([]proof.Hash, error)
	Entries(from, to uint64, f func(index uint64, entry []byte) error) error
	Party(id string) (tx.Party, bool, error)
	IsEmissionDelegate(year tx.Year, entity, reader string) (bool, error)
}

func init() {
	api.Register(api.Module{
		Service:  &_Files_serviceDesc,
		Handlers: func(s *api.Server) any { return handlers{s} },
		Methods: []api.Method{
			{Name: "ScanFiles", Route: "/v1/file-operations", Read: api.Rights{Registry: api.ScopeAll, Auditor: api.ScopeAll}},
			// As for emission data, except that every party has files of its own.
			{Name: "AuthorizeFiles", Route: "/v1/file-access", Read: api.Rights{
				Entity: api.ScopeOwn, Region: api.ScopeRegion, Exchange: api.ScopeOwn, Bank: api.ScopeOwn, CCER: api.ScopeOwn,
				Registry: api.ScopeAll, Auditor: api.ScopeAll,
			}},
		},
	})
}

// WithToken makes a client that has no key send another party's token.
func WithToken(ctx context.Context, token string) context.Context {
	return metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+token)
}

type handlers struct{ server *api.Server }

func (h handlers) AuthorizeFiles(ctx context.Context, in *AuthorizeFilesRequest) (*AuthorizeFilesResponse, error) {
	if err := api.CheckYear(in.Year); in.Year != 0 && err != nil {
		return nil, err
	}
	delegation := api.Delegation[View]{Party: in.Party, Covers: func(v View, reader string) (bool, error) {
		if in.Opening {
			return readsOpening(v, reader, in.Party)
		}
		return v.IsEmissionDelegate(in.Year, in.Party, reader)
	}}
	return api.QueryDelegated(ctx, h.server, in, delegation, func(v View, height uint64, _ string) (*AuthorizeFilesResponse, error) {
		reader, key := api.Caller(ctx)
		if in.Opening { // the province and the registry read a company's other files, but not necessarily these
			allowed, err := readsOpening(v, reader, in.Party)
			if err != nil || !allowed {
				return nil, cmp.Or(err, api.Denied(height, "%s may not read the proof for the opening of %s", reader, in.Party))
			}
		}
		account, _, err := v.Party(reader)
		out := &AuthorizeFilesResponse{Height: height, Reader: reader, Role: account.Role}
		for i := range account.Keys {
			if k := &account.Keys[i]; k.RevokedHeight == 0 && k.Key.String() == key.String() {
				out.Rights = tx.Right(k.Rights)
			}
		}
		return out, err
	})
}

// readsOpening reports whether the reader may download the proof on which an account was opened.
func readsOpening(v View, reader, account string) (bool, error) {
	who, _, readerErr := v.Party(reader)
	opened, _, accountErr := v.Party(account)
	roles := append(party.Openers(opened.Role), tx.Ministry, tx.Auditor)
	return reader == account || slices.Contains(roles, who.Role), cmp.Or(readerErr, accountErr)
}

// priceEntryByte is the work of decoding one byte of a log entry.
const priceEntryByte readwork.Work = 50

var errPageFull = errors.New("the page is full")

func (h handlers) ScanFiles(ctx context.Context, in *ScanFilesRequest) (*ScanFilesResponse, error) {
	return api.Query(ctx, h.server, in, "", func(v View, height uint64) (*ScanFilesResponse, error) {
		out := &ScanFilesResponse{Height: height, Next: min(in.After, v.LogSize()), LogSize: v.LogSize(), ProtocolVersion: v.Head().ProtocolVersion}
		first, url, err := v.Archive()
		if err != nil || in.After > out.LogSize {
			return out, err
		}
		if in.After < first {
			out.ArchiveUrl, out.Next = url, (in.After/proof.TileWidth+1)*proof.TileWidth
			out.ArchivedLeaves, err = leaves(v, in.After, out.Next)
		} else {
			err = scan(v, out, readwork.FromContext(ctx))
		}
		previous, previousErr := leaves(v, max(in.After, 1)-1, in.After)
		last, lastErr := leaves(v, max(out.Next, 1)-1, out.Next)
		out.PreviousLeaf, out.LastLeaf = slices.Concat(previous...), slices.Concat(last...)
		return out, cmp.Or(err, previousErr, lastErr)
	})
}

func leaves(v View, from, to uint64) (all [][]byte, err error) {
	if from == to {
		return nil, nil
	}
	hashes, err := v.Nodes(0, from, int(to-from))
	for i := range hashes {
		all = append(all, hashes[i][:])
	}
	return all, err
}

// scan fills a page from the entry out.Next on.
func scan(v View, out *ScanFilesResponse, meter *readwork.Meter) error {
	var work readwork.Work
	err := v.Entries(out.Next, out.LogSize, func(index uint64, entry []byte) error {
		if work >= readwork.SignedPage/4 { // the rest is for sending
			return errPageFull
		}
		work += priceEntryByte * readwork.Work(len(entry))
		out.Next = index + 1
		return fileref.InEntry(entry, func(r *tx.Receipt, o *tx.Operation) {
			out.Operations = append(out.Operations, FileOperation{Index: index, Time: r.Time, Sender: r.Party, Operation: *o})
		})
	})
	meter.Add(work)
	if errors.Is(err, errPageFull) {
		return nil
	}
	return err
}
