//go:build unix

package canary

import (
	"maps"
	"slices"
	"strings"

	gogoproto "github.com/cosmos/gogoproto/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"carbonledger/tx"
)

// sample returns the values with which a reader fills a request field. nil among them leaves the field unset.
type sample func(n *network, reader string) []any

func values(all ...any) sample { return func(*network, string) []any { return all } }

var unset = values(nil)

// samples has the values of request fields, by "Method.field" or else by "field". Every combination is sent.
var samples = map[string]sample{
	"party": someParties, "entity": someParties, "applicant": someParties, "beneficiary": someParties,
	"owner": someParties, "GetParty.id": someParties, "region": values(nil, region),
	"instrument": values(nil, instrument, "CEA23"), "year": values(nil, int64(year), int64(firstDay.Year())),
	"day": tradingDays, "reference": values("O-1"), "session": values("S-1", "S-2"),

	"id": transactionIDs, "ListPrepared.id": unset, "Check.transaction": dryRuns, "transactions": ownRefusals,
	"at_height": pastHeights, "once": values(true), "with_chain": values(nil, true),
	"ListReads.from": values(int64(20200101)), "ListReads.to": values(int64(20200102)), "Blocks.from": values(int64(1)),
	"opening": values(nil, true), "more_ids": newestTransactionID,
	"ListReads.backup": values(nil, true), "ListReads.answered": unset, "ListReads.copy": values(nil, true),
	"CompareReplica.height": values(int64(2)), "block": values(true), "walk": values(nil, true),

	// Paging, and filters that only shorten an answer.
	"cursor": unset, "limit": unset, "min_height": unset, "after": unset, "at_time": unset, "from": unset, "to": unset,
	"role": unset, "state": unset, "standing": unset, "reader": unset, "follow": unset, "known": unset, "keys": unset,
	"applied": unset, "behind": unset, "wanted": unset, "allow_stale": unset, "linearizable": unset,
}

// foundSince are methods that can succeed only from a protocol version on.
var foundSince = map[string]uint32{}

func someParties(_ *network, reader string) []any {
	if reader == anonymous || reader == canary {
		return []any{nil, canary}
	}
	return []any{nil, canary, reader}
}

func tradingDays(n *network, _ string) (all []any) {
	for _, day := range n.days {
		all = append(all, int64(day))
	}
	return all
}

func pastHeights(n *network, _ string) []any { return append([]any{nil}, n.heights...) }

func transactionIDs(n *network, _ string) (all []any) {
	for _, s := range n.sent {
		all = append(all, s.receipt.Id)
	}
	return all
}

func newestTransactionID(n *network, _ string) []any {
	return []any{nil, n.sent[len(n.sent)-1].receipt.Id}
}

// dryRuns are the probes and those of the refused transactions. Anybody who has their bytes can repeat them.
func dryRuns(n *network, _ string) []any {
	all := slices.Clone(n.probes)
	for _, s := range n.sent {
		if s.receipt.Reason != tx.Accepted {
			all = append(all, s.dryRun)
		}
	}
	return all
}

// ownRefusals are the reader's refused transactions: submitting one again returns its first receipt.
func ownRefusals(n *network, reader string) (all []any) {
	for _, s := range n.sent {
		if s.party == reader && s.receipt.Reason != tx.Accepted {
			all = append(all, s.raw)
		}
	}
	return all
}

// request has the fields that are set.
type request map[string]any

// requests returns every combination of samples for the fields of a method.
func (n *network) requests(reader, method string, fields []string) []request {
	all := []request{{}}
	for _, field := range fields {
		of := samples[method+"."+field]
		if of == nil {
			of = samples[field]
		}
		if of == nil {
			n.t.Fatalf(`%s has the field %q, which has no sample values: add samples[%[2]q] = values(…), or unset`, method, field)
		}
		var more []request
		for _, value := range of(n, reader) {
			for _, r := range all {
				if value != nil {
					r = maps.Clone(r)
					r[field] = value
				}
				more = append(more, r)
			}
		}
		all = more
	}
	return all
}

// methods returns the methods of all services in the program's .proto files.
func methods() (all []protoreflect.MethodDescriptor) {
	gogoproto.HybridResolver.RangeFiles(func(f protoreflect.FileDescriptor) bool {
		for i := range f.Services().Len() {
			service := f.Services().Get(i)
			for k := range service.Methods().Len() {
				if strings.HasPrefix(string(f.Package()), "carbonledger.") {
					all = append(all, service.Methods().Get(k))
				}
			}
		}
		return true
	})
	return all
}
