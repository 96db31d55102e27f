package api

import (
	"bytes"
	"context"
	"errors"
	"path"
	"reflect"
	"slices"
	"time"

	gogoproto "github.com/cosmos/gogoproto/proto"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"carbonledger/tx"
)

// reach is whose records a reader sees.
type reach uint8

const (
	none reach = iota
	// own records, those that are about the party that asks.
	own
	// its are its own records and those of the entities of its region.
	its
	all
	// part, alone or with one of the others: of everybody else's records a part, which
	// the method picks.
	part reach = 4
	// ownMarket gives an exchange every party's records of its own market, and custody gives the CCER registry those of
	// CCER. Other roles in the column have the reach without them.
	ownMarket, custody reach = 8, 16
)

// Who asks: the columns of the table.
const (
	byAnybody = iota
	byEntity  // and by every party that no other column is for
	byRegion
	byRegistry
	byExchange
	byBank
	byCCER // its registry and its exchange
	byAuditor
	byValidator // with its node key
	columns
)

type row [columns]reach

// Rows that several methods have.
var (
	// forAll is what the law has published, and what shows no party.
	forAll = row{all, all, all, all, all, all, all, all, all}
	// transactions are the own ones. Of its entities a region sees what they hold and ask
	// of it, but not all that they do.
	transactions = row{none, own, own, all, own, own, own, all, none}
	// ofRegion: lots, applications and what belongs to them.
	ofRegion = row{none, own, its, all, own, own, own, all, none}
	// trading is what the exchange made; day's sums are in bulletins, for everybody.
	trading = row{none, own, own, all, ownMarket, own, own | ownMarket, all, none}
	// encumbrances: the CCER registry executes judicial transfers of CCER.
	encumbrances = row{none, own, its, all, own, own, own | custody, all, none}
	// history shows everybody's transactions and records. The registry needs none of it
	// for its work: what it may see it asks for by party.
	history = row{none, none, none, none, none, none, none, all, all}
)

// rights say who may read what: one row for each method of the service. A list of a party's
// records that has none is for the party itself and for who oversees all; any other method
// without a row is refused. docs/reference/read-access.md shows the same, and a test compares.
var rights = map[string]row{
	//                  anybody  entity  region  registry  exchange  bank  CCER  auditor  validator

	// What is submitted has signatures of its own.
	"Submit": forAll, "SubmitStream": forAll,
	// A dry run is signed by its party, but whoever has the bytes can ask again: it learns
	// whether they would be accepted, and why not, without the numbers of the holding.
	"Check":      {part, own | part, own | part, all, own | part, own | part, own | part, all, part},
	"GetReceipt": {part, own | part, own | part, all, own | part, own | part, own | part, all, part},

	"GetTransaction": transactions, "GetProof": transactions, "GetStateProof": transactions, "ListStatement": transactions,
	"ListPrepared": transactions,

	// Everybody sees who has an account; contact, keys, persons and policies are the rest.
	"GetParty":    {part, own | part, its | part, all, own | part, own | part, own | part, all, part},
	"ListParties": {part, own | part, its | part, all, own | part, own | part, own | part, all, part},

	// The exchange sees what is in trading holdings.
	"ListHoldings": {none, own, its, all, own | part, own, own, all, none},
	// The registry keeps the settlement account with a sub-ledger for each party
	// (Interim Regulations, Art. 5; Trial Measures, Art. 23), which is all this money.
	// The bank does not see what orders lock.
	"ListMoney": {none, own, own, all, own, own | part, own, all, none},
	// Freezes are also for the court that ordered them, pledges for both sides.
	"ListLots": ofRegion, "ListFreezes": encumbrances, "ListPledges": encumbrances,
	// Who gives CCER out and who trades them know who has them.
	"ListReductionHoldings": {none, own, its, all, own, own, all, all, none},

	"GetOrder": trading, "ListOrders": trading, "ListTrades": trading,
	// A session is public once it has a day. Its seller is as confidential as the owner of an order.
	"GetSession": {part, own | part, own | part, all, all, own | part, own | part, all, part},

	// An application is for the applicant, for the entity whose obligation it is, and for
	// who decides it. CCER that are offset need none: they are in ListCancellations.
	"ListApplications": ofRegion, "GetCarryOver": ofRegion,
	// The range of a fine that nobody has decided yet.
	"GetPenalty": ofRegion,
	// What a region does not see otherwise, money, is left out for it.
	"ListRisks": {none, own, its, all, none, none, none, all, none},

	// Public by law (Interim Regulations, Art. 12): obligations and what is submitted for
	// them, verified emissions, allocations.
	"ListObligations": forAll, "ListRegionObligations": forAll, "GetYearObligation": forAll,
	"ListVerifications": forAll, "GetAllocation": forAll,
	"GetBulletin": forAll, "ListBulletins": forAll, "GetYearTotals": forAll, "ListVolumes": forAll, "GetSettlement": forAll,
	"ListVoluntaryCancellations": forAll, "ListCancellations": forAll, "ListReductions": forAll,
	"ListParameters": forAll, "ListInstruments": forAll, "GetCalendar": forAll,
	// The totals are public, but not their split into sub-balances.
	"CheckConservation": {part, part, part, all, part, part, part, all, all},
	// Whoever checks the log needs the validators' keys; their addresses stand in the
	// genesis document, which is public.
	"ListValidators": forAll, "ListAttestations": forAll, "ListRefoundings": forAll,
	// That the register comes through a disaster is for whoever relies on it.
	"ListDrills": forAll,

	"Blocks": history, "CompareReplica": history,
	// What is public of every transaction; those of a party are its statement, with its rights.
	"Events": forAll,
	// Who read one's own data.
	"ListReads": {none, own, own, all, own, own, own, all, none},
	// Sites, lag, disk and version help an attacker more than a visitor.
	"Status": {part, part, part, part, part, part, part, all, all},
}

// optionalCredentials are the methods that were released as public. They answer a request whose token or signature is
// not valid for them as an unsigned one, because programs send the same token with every request.
var optionalCredentials = map[string]bool{"GetSession": true, "CheckConservation": true, "ListBalancePoints": true}

// ownRecords are the lists that have no row above.
var ownRecords = listsWithoutRow()

func init() {
	for _, method := range ownRecords {
		rights[method] = transactions
	}
}

func listsWithoutRow() (methods []string) {
	service, list := reflect.TypeFor[LedgerServer](), reflect.TypeFor[listRequest]()
	for i := range service.NumMethod() {
		m := service.Method(i)
		if _, ok := rights[m.Name]; !ok && m.Type.NumIn() == 2 && m.Type.In(1).Implements(list) {
			methods = append(methods, m.Name)
		}
	}
	return methods
}

// columnOf is where a party's rights stand.
func columnOf(role tx.Role) int {
	switch role {
	case tx.Ministry, tx.Auditor:
		return byAuditor
	case tx.RegionDepartment:
		return byRegion
	case tx.Registry:
		return byRegistry
	case tx.Exchange:
		return byExchange
	case tx.SettlementBank:
		return byBank
	case tx.CCERRegistry, tx.CCERExchange:
		return byCCER
	}
	return byEntity
}

// column is where the reader's rights stand; false: the ledger knows no such key, or
// the key may not read.
func (r reader) column(v View) (int, bool, error) {
	if r.operator {
		return byValidator, true, nil
	}
	if r.auditor {
		return byAuditor, true, nil
	}
	party, ok, err := v.Party(r.party)
	if err != nil {
		return 0, false, broken(err)
	}
	if ok && holds(&party, r.key, v.Head().Time) {
		return columnOf(party.Role), true, nil
	}
	if r.key.Scheme != tx.Ed25519 {
		return 0, false, nil
	}
	validators, err := v.Validators()
	if err != nil {
		return 0, false, broken(err)
	}
	for i := range validators {
		if validators[i].Name == r.party && bytes.Equal(validators[i].NodeKey, r.key.Key) {
			return byValidator, true, nil
		}
	}
	return 0, false, nil
}

// access is what the reader of one request may see, in one view.
type access struct {
	reader // without a party where nobody signed
	method string
	view   View
	column int
	reach  reach
	// oversees accepts the instruments of which the reader also sees other parties' records; nil for none.
	oversees func(instrument string) bool
	// predecessors are the parties whose orders and trades the reader sees like its own.
	predecessors []string
	// region remembers which parties are of the reader's region.
	region map[string]bool
	// unfiltered suspends the filter of the view's lists, for a lookup that is not part of the answer.
	unfiltered bool
	// failed is an error of a filter, which cannot return one.
	failed error
	// subject is whose records the answer shows, or would show, that not everybody may see;
	// empty for none.
	subject string
}

// access finds what a reader may see; nil is who did not sign. From then on the
// view's lists have nothing else.
func (r *reader) access(v View, method string) (*access, error) {
	a := &access{method: method, view: v, region: map[string]bool{}, reach: rights[method][byAnybody]}
	if r == nil {
		return a, nil
	}
	if err := r.expired(); err != nil {
		return nil, err
	}
	a.reader = *r
	column, known, err := r.column(v)
	switch {
	case err != nil:
		return nil, err
	case known:
		a.column, a.reach = column, rights[method][column]
	case a.reach == none:
		return nil, r.denied(v, "the key is not a current key of %s with the right to read", r.party)
	default:
		a.reader = reader{} // and sees what everybody may
	}
	if err := first(a.overseeMarket(), a.findPredecessors()); err != nil {
		return nil, err
	}
	if a.reach == own || a.reach == its {
		v.Only(func(party string) bool {
			sees, err := a.whole(party)
			a.failed = first(a.failed, err)
			return sees || a.unfiltered
		})
	}
	return a, nil
}

// whole reports whether the reader sees all of a party's records.
func (a *access) whole(party string) (bool, error) {
	switch a.reach &^ part {
	case all:
		return true, nil
	case own:
		return party != "" && party == a.party || slices.Contains(a.predecessors, party), nil
	case its:
		sees, asked := a.region[party]
		if !asked && party != "" {
			p, err := finalSuccessor(party, a.view.Party)
			if err != nil {
				return false, broken(err)
			}
			// The records of a court or a bank are about firms of any region, wherever its own seat is.
			sees = party == a.party || p.Region == a.party && columnOf(p.Role) == byEntity && p.Role != tx.Court
			a.region[party] = sees
		}
		return sees, nil
	}
	return false, nil
}

// finalSuccessor returns a party's account or, after mergers, the account that continues it.
func finalSuccessor(party string, account func(id string) (tx.Party, bool, error)) (tx.Party, error) {
	for {
		p, _, err := account(party)
		if party = p.Successor; err != nil || party == "" {
			return p, err
		}
	}
}

// sees reports whether the reader sees all that another method answers about a party.
func (a *access) sees(method, party string) (bool, error) {
	there := *a
	there.reach = rights[method][a.column] &^ (ownMarket | custody)
	return there.whole(party)
}

// may refuses a reader that does not see a party's records; an empty name asks for all
// that the reader sees. Who sees all is told of an owner that has no account: an empty
// answer about a mistyped name would pass for one about a party.
func (a *access) may(owner string) error {
	a.subject = a.about(owner)
	sees, err := a.whole(owner)
	switch {
	case err != nil:
		return err
	case sees || a.reach&part != 0 || a.oversees != nil:
		return accounts(a.view, owner)
	case a.reach == none:
		return a.denied(a.view, "access to %s is denied to %s", a.method, a.party)
	case owner == "":
		return nil
	}
	return a.denied(a.view, "%s may not read the data of %s", a.party, owner)
}

// about is how the read log names an owner whose records are asked for. Transactions of an
// office are about others.
func (a *access) about(owner string) string {
	if owner != "" && owner != a.party && rights[a.method] == transactions {
		if p, ok, err := a.view.Party(owner); err == nil && ok && columnOf(p.Role) != byEntity {
			return "*"
		}
	}
	switch {
	case owner != "":
		return owner
	case a.reach == own && a.oversees == nil:
		return a.party
	case a.reach&^part == its:
		return a.party + "/*"
	}
	return "*"
}

// list is may for a list by party. A reader that sees its own alone need not name
// itself: the party to list is then returned, so that no others are passed over.
func (a *access) list(party string) (string, error) {
	if party == "" && a.reach == own && a.oversees == nil {
		party = a.party
	}
	return party, a.may(party)
}

// readerOf is who signed a request; nil where nobody did and everybody may ask.
func (s *Server) readerOf(ctx context.Context, method string, in gogoproto.Message) (*reader, error) {
	if c := callOf(ctx); c.reader != nil {
		return c.reader, nil
	}
	if rights[path.Base(method)][byAnybody] != none && !signs(ctx) {
		return nil, nil
	}
	if rights[path.Base(method)] == forAll && len(metadata.ValueFromIncomingContext(ctx, metadataSignature)) == 0 {
		return nil, nil // programs send their token with every request
	}
	who, err := s.authenticate(ctx, method, in)
	if err != nil && optionalCredentials[path.Base(method)] {
		return nil, nil
	}
	return &who, err
}

// read is look for what not everybody sees, or not all of: query asks the access
// that it is given.
func read[T any](ctx context.Context, s *Server, in gogoproto.Message, minHeight uint64, query func(View, uint64, *access) (*T, error)) (*T, error) {
	method, _ := grpc.Method(ctx)
	who, err := s.readerOf(ctx, method, in)
	if err != nil {
		return nil, err
	}
	var a *access
	var height uint64
	out, err := look(ctx, s, minHeight, func(v View, h uint64) (*T, error) {
		var err error
		if a, err = who.access(v, path.Base(method)); err != nil {
			return nil, err
		}
		height, callOf(ctx).access = h, a
		out, err := query(v, h, a)
		return out, first(a.failed, err)
	})
	if unsaid := s.note(a, height, err); unsaid != nil {
		return nil, unsaid
	}
	return out, err
}

// note writes down what was read, or was refused to a party that the ledger knows, before
// the answer leaves. What fails in between shows nothing, and has no line; strangers are
// refused without one, so that they cannot fill the disk.
func (s *Server) note(a *access, height uint64, answer error) error {
	if a == nil || a.party == "" || a.subject == "" {
		return nil
	}
	code := status.Code(answer)
	if code != codes.OK && code != codes.NotFound && code != codes.PermissionDenied {
		return nil
	}
	err := s.backend.Note(Read{Reader: a.party, Key: a.key.String(), Method: a.method, Subject: a.subject, Height: height, Allowed: code != codes.PermissionDenied})
	var busy interface {
		error
		Busy()
	}
	switch {
	case err == nil:
		return nil
	case errors.As(err, &busy):
		return broken(err)
	}
	s.log.Error("api: cannot write the access log; serving public data only", "error", err)
	return failure{
		code: codes.Unavailable, reason: reasonFailed, retry: time.Second,
		text: "this node cannot write its access log, so it serves public data only: ask another node, and notify this one's operator",
	}.err()
}

// accounts refuses names that no account has; what is not named is not looked for.
func accounts(v View, names ...string) error {
	for _, name := range names {
		if name == "" {
			continue
		}
		_, ok, err := v.Party(name)
		if err != nil {
			return broken(err)
		}
		if !ok {
			return notFound(v.Head().Height, "there is no account %s", name)
		}
	}
	return nil
}

// instrument refuses a code that no allowances have; everybody may know which do.
func instrument(v View, code string) error {
	if code != "" && !v.HasInstrument(code) {
		return notFound(v.Head().Height, "there is no instrument %s", code)
	}
	return nil
}
