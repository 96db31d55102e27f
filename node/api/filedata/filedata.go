// Package filedata serves the queries of a document service: which files the ledger names, and who may read them.
// Clients call NewFilesClient with api.Client.Conn.
package filedata

import (
	"context"
	"crypto/sha256"
	"errors"

	"google.golang.org/grpc/metadata"

	"carbonledger/internal/fileref"
	"carbonledger/internal/readwork"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// View is what these queries read from the ledger.
type View interface {
	SizeAt(height uint64) (uint64, error)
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
		return v.IsEmissionDelegate(in.Year, in.Party, reader)
	}}
	return api.QueryDelegated(ctx, h.server, in, delegation, func(v View, height uint64, _ string) (*AuthorizeFilesResponse, error) {
		reader, key := api.Caller(ctx)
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

// priceEntryByte is the work of decoding one byte of a log entry.
const priceEntryByte readwork.Work = 50

var errPageFull = errors.New("the page is full")

func (h handlers) ScanFiles(ctx context.Context, in *ScanFilesRequest) (*ScanFilesResponse, error) {
	return api.Query(ctx, h.server, in, "", func(v View, height uint64) (*ScanFilesResponse, error) {
		size, err := v.SizeAt(height)
		out := &ScanFilesResponse{Height: height, Next: min(in.After, size), LogSize: size}
		if err != nil || in.After > size {
			return out, err
		}
		var work readwork.Work
		err = v.Entries(max(in.After, 1)-1, size, func(index uint64, entry []byte) error {
			if work >= readwork.SignedPage/4 { // the rest is for sending
				return errPageFull
			}
			sum := sha256.Sum256(entry)
			if out.Next, out.LastSha256 = index+1, sum[:]; index < in.After {
				out.PreviousSha256 = sum[:]
				return nil
			}
			work += priceEntryByte * readwork.Work(len(entry))
			return fileref.InEntry(entry, func(r *tx.Receipt, o *tx.Operation) {
				out.Operations = append(out.Operations, FileOperation{Index: index, Time: r.Time, Sender: r.Party, Operation: *o})
			})
		})
		readwork.FromContext(ctx).Add(work)
		if errors.Is(err, errPageFull) {
			return out, nil
		}
		return out, err
	})
}
