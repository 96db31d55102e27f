package api

import (
	"context"
	"fmt"
	"slices"

	gogoproto "github.com/cosmos/gogoproto/proto"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"

	"carbonledger/node/api/asjson"
	"carbonledger/tx"
)

// Module is a gRPC service for the queries of one rule module. It lives in a package of its own, with its proto
// file, its handlers and the small view interface that they need. See docs/extending.md.
//
// Its methods get the limits, authentication, read log, JSON encoding and metrics of the Ledger service.
type Module struct {
	Service *grpc.ServiceDesc
	// Handlers returns the implementation of the service for a server.
	Handlers func(*Server) any
	// Methods has one entry for each method of the service.
	Methods []Method
}

// Method declares where a query is served over HTTP and who may read it.
type Method struct {
	// Name must be unique among all services, because tokens and the read log use it without the service.
	Name string
	// Route is the path for GET requests, with request fields in braces; empty for none.
	Route string
	Read  Rights
}

// Scope says whose records a reader may see.
type Scope uint8

const (
	// ScopeNone refuses the request.
	ScopeNone = Scope(none)
	// ScopeOwn shows the reader's own records.
	ScopeOwn = Scope(own)
	// ScopeRegion shows a provincial department its own records and those of its entities.
	ScopeRegion = Scope(its)
	// ScopeAll shows every party's records.
	ScopeAll = Scope(all)
	// ScopePart shows every record, but the handler clears the fields for which MayRead is false.
	ScopePart = Scope(part)
	// ScopeMarket shows an exchange the records of its own market, and those that name it. It refuses any other role.
	ScopeMarket = Scope(ownMarket)
)

// Rights gives the scope of each kind of reader. The zero value lets nobody read.
type Rights struct {
	// Anonymous is a client that has not authenticated.
	Anonymous Scope
	// Entity also covers every role that has no field of its own.
	Entity, Region, Registry, Exchange, Bank Scope
	// CCER covers the CCER registry and the CCER exchange; Auditor also covers the ministry.
	CCER, Auditor, Validator Scope
}

// Public lets everybody read everything.
func Public() Rights {
	return Rights{ScopeAll, ScopeAll, ScopeAll, ScopeAll, ScopeAll, ScopeAll, ScopeAll, ScopeAll, ScopeAll}
}

func (r Rights) row() row {
	return row{
		byAnybody: reach(r.Anonymous), byEntity: reach(r.Entity), byRegion: reach(r.Region), byRegistry: reach(r.Registry),
		byExchange: reach(r.Exchange), byBank: reach(r.Bank), byCCER: reach(r.CCER), byAuditor: reach(r.Auditor),
		byValidator: reach(r.Validator),
	}
}

var modules []Module

// Register adds a module to every server that is created later, and tells clients which of its requests to sign.
// Call it from the init function of the module's package. It panics if a method is declared twice or not at all.
func Register(m Module) {
	var names []string
	for _, method := range m.Service.Methods {
		names = append(names, method.MethodName)
	}
	for _, stream := range m.Service.Streams {
		names = append(names, stream.StreamName)
	}
	if len(names) != len(m.Methods) {
		panic(fmt.Sprintf("api: %s has %d methods and declares %d", m.Service.ServiceName, len(names), len(m.Methods)))
	}
	for _, method := range m.Methods {
		if _, taken := rights[method.Name]; taken || !slices.Contains(names, method.Name) {
			panic(fmt.Sprintf("api: %s declares %s, which is taken or not one of its methods", m.Service.ServiceName, method.Name))
		}
		rights[method.Name] = method.Read.row()
		if method.Route != "" {
			asjson.Routes = append(asjson.Routes, asjson.Route{Path: method.Route, Method: method.Name})
		}
	}
	modules = append(modules, m)
}

// Modules returns the registered modules.
func Modules() []Module { return slices.Clone(modules) }

// Backend is for a module that needs more of the node than a view.
func (s *Server) Backend() Backend { return s.backend }

// Request is a query that can wait for a height.
type Request interface {
	gogoproto.Message
	GetMinHeight() uint64
}

// Query authenticates a request, opens a view, runs a module's query on it and records the read. V is the module's
// view interface. Lists of the view that are not public contain only what the reader may see.
//
// party names whose records are asked for; empty means all that the reader may see. The request is refused before
// the query runs if the reader may not see them.
func Query[V, T any](ctx context.Context, s *Server, in Request, party string, query func(view V, height uint64) (*T, error)) (*T, error) {
	if err := mayName("party", party, maxPartyBytes); err != nil {
		return nil, err
	}
	return read(ctx, s, in, in.GetMinHeight(), func(v View, height uint64, who *access) (*T, error) {
		if rights[who.method] == forAll || rights[who.method][byAnybody] == part {
			if err := accounts(v, party); err != nil {
				return nil, err
			}
		} else if err := who.may(party); err != nil {
			return nil, err
		}
		view, ok := v.(V)
		if !ok {
			return nil, failure{code: codes.Unimplemented, reason: reasonFailed, text: "this server's backend cannot answer " + who.method}.err()
		}
		return query(view, height)
	})
}

// MayRead reports whether the reader may see all that a method answers about a party. A query calls it, inside Query or
// List, for a field that it derives from that method's data. delegate may be nil; it is asked about a reader whose scope
// is ScopeOwn. The read is logged, and a failure to decide fails the query.
func MayRead(ctx context.Context, method, party string, delegate func(reader string) (bool, error)) bool {
	a := callOf(ctx).access
	sees, err := a.sees(method, party)
	if err == nil && !sees && delegate != nil && rights[method][a.column] == own {
		sees, err = delegate(a.party)
	}
	if a.failed = first(a.failed, err); sees && a.subject == "" {
		a.subject = party
	}
	return sees
}

// Caller returns the party and key that a request is authenticated with. A query calls it inside Query or List.
func Caller(ctx context.Context) (party string, key tx.PublicKey) {
	a := callOf(ctx).access
	return a.party, a.key
}

// ListRequest is a query for one page of a list.
type ListRequest interface {
	Request
	GetCursor() string
	GetLimit() uint32
}

// List is Query for one page of a list. The function returns up to limit items after a position, the total (negative
// if not counted) and the position of the next page (empty at the end).
func List[V, Item any](ctx context.Context, s *Server, in ListRequest, party string,
	list func(view V, after string, limit int) (items []Item, total int, next string, err error),
) ([]Item, Page, error) {
	name := gogoproto.MessageName(in)
	limit, e1 := wantLimit(in.GetLimit())
	after, e2 := open(name, in.GetCursor())
	if err := first(e1, e2); err != nil {
		return nil, Page{}, err
	}
	var items []Item
	p, err := Query(ctx, s, in, party, func(view V, height uint64) (*Page, error) {
		found, total, next, err := list(view, after, limit)
		items = found
		return new(page(height, total, name, next)), err
	})
	if err != nil {
		return nil, Page{}, err
	}
	return items, *p, nil
}

// CheckYear returns an INVALID_ARGUMENT error for a year that the ledger cannot have.
func CheckYear(year tx.Year) error { return wantYear(year) }

// BadRequest returns an INVALID_ARGUMENT error.
func BadRequest(format string, a ...any) error { return badRequest(format, a...) }

// NotFound returns a NOT_FOUND error that names the height at which the record was missing.
func NotFound(height uint64, format string, a ...any) error { return notFound(height, format, a...) }

// Denied returns a PERMISSION_DENIED error, for a query that admits fewer readers than its Rights.
func Denied(height uint64, format string, a ...any) error {
	return failure{
		code: codes.PermissionDenied, reason: reasonNoRight, metadata: atHeight(height),
		text: fmt.Sprintf(format, a...) + fmt.Sprintf(" (at height %d)", height),
	}.err()
}

// Delegation lets a reader whose scope is ScopeOwn also read the records of parties that it works on, such as the
// firms that a verification body is commissioned for.
type Delegation[V any] struct {
	// Party is whose records are asked for; empty means all that the reader may see.
	Party string
	// Covers reports whether the reader may read Party's records.
	Covers func(view V, reader string) (bool, error)
}

// QueryDelegated is Query with a delegation. The query gets the reader's id as delegate if its scope is ScopeOwn, and
// must add to a list the records that are delegated to it.
func QueryDelegated[V, T any](ctx context.Context, s *Server, in Request, d Delegation[V],
	query func(view V, height uint64, delegate string) (*T, error),
) (*T, error) {
	if err := mayName("party", d.Party, maxPartyBytes); err != nil {
		return nil, err
	}
	return read(ctx, s, in, in.GetMinHeight(), func(v View, height uint64, who *access) (*T, error) {
		view, ok := v.(V)
		if !ok {
			return nil, failure{code: codes.Unimplemented, reason: reasonFailed, text: "this server's backend cannot answer " + who.method}.err()
		}
		refusal := who.may(d.Party)
		if who.reach != own {
			if refusal != nil {
				return nil, refusal
			}
			return query(view, height, "")
		}
		if d.Party == "" { // the read log must show the firms that their delegate has read
			reader, _, err := v.Party(who.party)
			if err != nil {
				return nil, broken(err)
			}
			if reader.Role == tx.CityDepartment {
				who.subject = reader.Region + "/*"
			} else if reader.Role == tx.VerificationBody {
				who.subject = "*"
			}
		} else if refusal != nil {
			if covered, err := d.Covers(view, who.party); err != nil {
				return nil, broken(err)
			} else if !covered {
				return nil, refusal
			}
		}
		return query(view, height, who.party)
	})
}

// ListDelegated is List with a delegation.
func ListDelegated[V, Item any](ctx context.Context, s *Server, in ListRequest, d Delegation[V],
	list func(view V, delegate, after string, limit int) (items []Item, total int, next string, err error),
) ([]Item, Page, error) {
	name := gogoproto.MessageName(in)
	limit, e1 := wantLimit(in.GetLimit())
	after, e2 := open(name, in.GetCursor())
	if err := first(e1, e2); err != nil {
		return nil, Page{}, err
	}
	var items []Item
	p, err := QueryDelegated(ctx, s, in, d, func(view V, height uint64, delegate string) (*Page, error) {
		found, total, next, err := list(view, delegate, after, limit)
		items = found
		return new(page(height, total, name, next)), err
	})
	if err != nil {
		return nil, Page{}, err
	}
	return items, *p, nil
}
