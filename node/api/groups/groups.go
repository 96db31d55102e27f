// Package groups serves the queries about corporate groups. Clients call NewGroupsClient with api.Client.Conn.
package groups

import (
	"context"

	"carbonledger/node/api"
	"carbonledger/tx"
)

// View is what these queries read from the ledger.
type View interface {
	GroupMembers(group, party, after string, limit int) ([]tx.GroupMembership, int, string, error)
	GroupPositions(year tx.Year, group, after string, limit int) ([]tx.GroupPosition, int, string, error)
}

func init() {
	api.Register(api.Module{
		Service:  &_Groups_serviceDesc,
		Handlers: func(s *api.Server) any { return handlers{s} },
		Methods: []api.Method{
			// The exchange needs the members to watch for trades within a group.
			{Name: "ListGroupMembers", Route: "/v1/group-members", Read: api.Rights{
				Entity: api.ScopeOwn, Region: api.ScopeRegion, Registry: api.ScopeAll, Exchange: api.ScopeAll, Auditor: api.ScopeAll,
			}},
			// A member could subtract its own figures from the sums, so firms may not read them.
			{Name: "ListGroupPositions", Route: "/v1/years/{year}/groups", Read: api.Rights{
				Region: api.ScopeRegion, Registry: api.ScopeAll, Auditor: api.ScopeAll,
			}},
		},
	})
}

type handlers struct{ server *api.Server }

func (h handlers) ListGroupMembers(ctx context.Context, in *ListGroupMembersRequest) (*ListGroupMembersResponse, error) {
	members, page, err := api.List(ctx, h.server, in, in.Party,
		func(v View, after string, limit int) ([]tx.GroupMembership, int, string, error) {
			return v.GroupMembers(in.Group, in.Party, after, limit)
		})
	return &ListGroupMembersResponse{Page: page, Members: members}, err
}

func (h handlers) ListGroupPositions(ctx context.Context, in *ListGroupPositionsRequest) (*ListGroupPositionsResponse, error) {
	if err := api.CheckYear(in.Year); err != nil {
		return nil, err
	}
	groups, page, err := api.List(ctx, h.server, in, "",
		func(v View, after string, limit int) ([]tx.GroupPosition, int, string, error) {
			return v.GroupPositions(in.Year, in.Group, after, limit)
		})
	return &ListGroupPositionsResponse{Page: page, Groups: groups}, err
}
