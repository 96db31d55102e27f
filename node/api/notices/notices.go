// Package notices serves the published notices. Clients call NewNoticesClient with api.Client.Conn.
package notices

import (
	"context"

	"carbonledger/node/api"
	"carbonledger/state/notice"
	"carbonledger/tx"
)

// View is what these queries read from the ledger.
type View interface {
	Notices() notice.Queries
}

func init() {
	api.Register(api.Module{
		Service:  &_Notices_serviceDesc,
		Handlers: func(s *api.Server) any { return handlers{s} },
		Methods: []api.Method{
			{Name: "ListNotices", Route: "/v1/notices", Read: api.Public()},
			{Name: "GetNotice", Route: "/v1/notices/{number}", Read: api.Public()},
		},
	})
}

type handlers struct{ server *api.Server }

// maxPage keeps a page of the largest notices below 2 MB.
const maxPage = 100

func (h handlers) ListNotices(ctx context.Context, in *ListNoticesRequest) (*ListNoticesResponse, error) {
	items, page, err := api.List(ctx, h.server, in, "", func(v View, after string, limit int) ([]tx.Notice, int, string, error) {
		return v.Notices().List(after, min(limit, maxPage))
	})
	return &ListNoticesResponse{Page: page, Notices: items}, err
}

func (h handlers) GetNotice(ctx context.Context, in *GetNoticeRequest) (*GetNoticeResponse, error) {
	return api.Query(ctx, h.server, in, "", func(v View, height uint64) (*GetNoticeResponse, error) {
		n, err := v.Notices().Get(in.Number)
		if err != nil {
			return nil, err
		}
		if n == nil {
			return nil, api.NotFound(height, "there is no notice %d", in.Number)
		}
		return &GetNoticeResponse{Height: height, Notice: *n}, nil
	})
}
