package api

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

// TestEveryMethodHasARow: who may ask a new method is decided, not forgotten.
func TestEveryMethodHasARow(t *testing.T) {
	methods := map[string]bool{}
	for _, m := range Ledger_serviceDesc.Methods {
		methods[m.MethodName] = true
	}
	for _, m := range Ledger_serviceDesc.Streams {
		methods[m.StreamName] = true
	}
	for method := range methods {
		if _, ok := rights[method]; !ok {
			t.Errorf("%s has no row: say in rights.go who may ask it", method)
		}
	}
	for method := range rights {
		if !methods[method] {
			t.Errorf("%s has a row, and the service has no such method", method)
		}
	}
}

// TestMethodWithoutARowIsRefused, whatever its handler would answer.
func TestMethodWithoutARowIsRefused(t *testing.T) {
	row := rights["ListParameters"]
	delete(rights, "ListParameters")
	defer func() { rights["ListParameters"] = row }()
	s := newSolo(t, 1)
	address := start(t, s, Config{}).Address()
	for _, party := range []string{"", "ministry"} {
		if _, err := as(t, s, party, address).ListParameters(t.Context(), &ListParametersRequest{}); status.Code(err) != codes.PermissionDenied {
			t.Errorf("%q asks: %v", party, err)
		}
	}
}

// asker is somebody who asks, in a column of the table.
type asker struct {
	name   string
	column int
	*Client
}

// full is a ledger with records of everybody, among them f01, an entity of another
// region than the others.
type full struct {
	*solo
	ids    map[string]tx.ID // a transaction of each party
	askers []asker
}

func newFull(t *testing.T) *full {
	t.Helper()
	f := &full{solo: market(t), ids: map[string]tx.ID{}}
	proof, err := tx.ProveKey(f.domain(), "f01", keyOf("f01"))
	if err != nil {
		t.Fatal(err)
	}
	f.must(t, "registry", "open-f01", tx.Operation{Operation: &tx.Operation_OpenAccount{OpenAccount: &tx.OpenAccount{
		Id: "f01", Role: tx.KeyEmittingEntity, Name: "f01", Region: "hunan", USCC: usccOf("f01"), Keys: []tx.ProvenKey{proof},
	}}})
	f.must(t, "bank", "deposit-f01", deposit("f01", 7))
	f.must(t, "e03", "to-f01", transfer("f01", "CEA22", 10))
	f.must(t, "e03", "ccer", transfer("f01", "CEA23", 10))
	f.must(t, "f01", "pledge", tx.Operation{Operation: &tx.Operation_Pledge{Pledge: &tx.Pledge{Pledgee: "bank", Instrument: "CEA22", Tonnes: 2, Registration: "P-2", Condition: "loan"}}})
	f.must(t, "court", "freeze-f01", tx.Operation{Operation: &tx.Operation_Freeze{Freeze: &tx.Freeze{Party: "f01", Instrument: "CEA22", Tonnes: 1, Document: "F-2"}}})
	f.must(t, "f01", "cancel", tx.Operation{Operation: &tx.Operation_CancelVoluntarily{CancelVoluntarily: &tx.CancelVoluntarily{Instrument: "CEA22", Tonnes: 3, Purpose: "A meeting", Application: "V-2"}}})
	f.must(t, "e01", "session", tx.Operation{Operation: &tx.Operation_ApplyBidding{ApplyBidding: &tx.ApplyBidding{
		Session: "S-e01", Instrument: "CEA22", Tonnes: 100_000, Mode: tx.UniformPrice,
	}}})
	v, err := f.ledger.View()
	if err != nil {
		t.Fatal(err)
	}
	parties, _, _, err := v.Parties(0, "", "", 1000)
	if err := errors.Join(err, v.Close()); err != nil {
		t.Fatal(err)
	}
	for i := range parties {
		id := parties[i].Id
		receipts, err := f.Submit(t.Context(), [][]byte{f.sign(t, id, "own", transfer("e05", "CEA22", 1))}) // most have none
		if err != nil || receipts[0].Index == 0 {
			t.Fatalf("a transaction of %s: %v, %v", id, receipts, err)
		}
		f.ids[id] = tx.ID(receipts[0].Id)
	}
	f.must(t, "auditor", "root", tx.Operation{Operation: &tx.Operation_TakeStateRoot{TakeStateRoot: &tx.TakeStateRoot{}}})
	f.must(t, "bank", "after", deposit("e00", 1)) // its record names the root
	address := start(t, f.solo, Config{}).Address()
	node := keyOf("node/n1")
	f.askers = []asker{
		{"", byAnybody, as(t, f.solo, "", address)},
		{"n1", byValidator, newClient(t, ClientConfig{Addresses: []string{address}, Party: "n1", Key: &node, Domain: f.domain()})},
	}
	for i := range parties {
		if p := &parties[i]; p.Role != tx.KeyEmittingEntity || p.Id == "e01" || p.Id == "f01" {
			f.askers = append(f.askers, asker{p.Id, columnOf(p.Role), as(t, f.solo, p.Id, address)})
		}
	}
	return f
}

// answer is what the table says of a method, an asker and whose record it is.
func (f *full) wanted(method string, a *asker, about string) reach {
	r := rights[method][a.column]
	if r&ownMarket != 0 && a.name == "exchange" { // this ledger has orders, freezes and pledges of allowances only
		return all
	}
	r &^= ownMarket | custody
	region := map[byte]string{'e': "hubei", 'f': "hunan"}
	switch r &^ part {
	case all:
		return all
	case own:
		if about == a.name {
			return all
		}
	case its:
		if about == a.name || isEntity(about) && region[about[0]] == a.name {
			return all
		}
	}
	return r & part
}

// question asks a method about one party, and says whether the answer was only a part.
type question func(c *Client, party string) (shortened bool, err error)

// errNothing is a question about a party that has nothing of the kind: any answer fits.
var errNothing = errors.New("the party has nothing of this kind")

func isEntity(party string) bool { return len(party) == 3 }

// questions has one for each method. Those that are about nobody leave the party out.
func (f *full) questions(t *testing.T) map[string]question {
	ctx := t.Context()
	// of is a question whose answer is whole or an error.
	of := func(ask func(c *Client, party string) error) question {
		return func(c *Client, party string) (bool, error) { return false, ask(c, party) }
	}
	q := map[string]question{}
	f.transactions(t, q)
	f.records(ctx, q, of)
	f.published(ctx, q, of)
	return q
}

// transactions asks about what was submitted.
func (f *full) transactions(t *testing.T, q map[string]question) {
	ctx := t.Context()
	q["Submit"] = func(c *Client, party string) (bool, error) {
		_, err := c.Submit(ctx, [][]byte{f.sign(t, party, "own", transfer("e05", "CEA22", 1))}) // again
		return false, err
	}
	q["SubmitStream"] = func(c *Client, party string) (bool, error) {
		stream, err := c.nodes[0].ledger.SubmitStream(ctx)
		if err != nil {
			return false, err
		}
		if err := stream.Send(&SubmitRequest{Transactions: [][]byte{f.sign(t, party, "own", transfer("e05", "CEA22", 1))}}); err != nil {
			return false, err
		}
		_, err = stream.Recv()
		return false, errors.Join(err, stream.CloseSend())
	}
	q["Check"] = func(c *Client, party string) (bool, error) {
		dry, err := tx.NewDryRun(f.domain(), &tx.Body{ChainId: chainID, Party: party, Reference: "dry", Operations: []tx.Operation{transfer("e05", "CEA22", 1<<40)}}, signersOf(party)...)
		if err != nil {
			return false, err
		}
		out, err := c.Check(ctx, &CheckRequest{Transaction: dry})
		switch {
		case err == nil && !isEntity(party):
			err = errNothing
		case err == nil && out.Receipt.Reason != tx.InsufficientHolding:
			err = fmt.Errorf("the receipt is %v", out.Receipt)
		}
		return err == nil && out.Receipt.Want == 0, err
	}
	q["GetReceipt"] = func(c *Client, party string) (bool, error) {
		id := f.ids[party]
		out, err := c.GetReceipt(ctx, &GetReceiptRequest{Id: id[:]})
		if err == nil && (!out.Found || out.Block == 0 || out.Accepted != isEntity(party)) {
			err = fmt.Errorf("the answer is %v", out)
		}
		return err == nil && out.Receipt == nil, err
	}
	q["GetTransaction"] = func(c *Client, party string) (bool, error) {
		id := f.ids[party]
		_, err := c.GetTransaction(ctx, &GetTransactionRequest{Id: id[:]})
		return false, err
	}
	q["GetProof"] = func(c *Client, party string) (bool, error) {
		id := f.ids[party]
		_, err := c.GetProof(ctx, &GetProofRequest{Id: id[:]})
		return false, err
	}
	q["Blocks"] = func(c *Client, _ string) (bool, error) {
		return false, c.EachBlock(ctx, 1, 1, false, func(*tx.BlockRecord) error { return nil })
	}
}

// records asks about what parties have.
func (f *full) records(ctx context.Context, q map[string]question, of func(func(*Client, string) error) question) {
	only := func(_ any, err error) error { return err }
	for method, ask := range map[string]func(c *Client, party string) error{
		"GetStateProof": func(c *Client, p string) error { return only(c.GetStateProof(ctx, &GetStateProofRequest{Party: p})) },
		"ListStatement": func(c *Client, p string) error { return only(c.ListStatement(ctx, &ListStatementRequest{Party: p})) },
		"ListPrepared":  func(c *Client, p string) error { return only(c.ListPrepared(ctx, &ListPreparedRequest{Party: p})) },
		"ListLots":      func(c *Client, p string) error { return only(c.ListLots(ctx, &ListLotsRequest{Entity: p})) },
		"ListFreezes":   func(c *Client, p string) error { return only(c.ListFreezes(ctx, &ListFreezesRequest{Party: p})) },
		"ListPledges":   func(c *Client, p string) error { return only(c.ListPledges(ctx, &ListPledgesRequest{Party: p})) },
		"ListReductionHoldings": func(c *Client, p string) error {
			return only(c.ListReductionHoldings(ctx, &ListReductionHoldingsRequest{Party: p}))
		},
		"GetOrder": func(c *Client, p string) error {
			return only(c.GetOrder(ctx, &GetOrderRequest{Party: p, Reference: "buy-1"}))
		},
		"ListApplications": func(c *Client, p string) error {
			return only(c.ListApplications(ctx, &ListApplicationsRequest{Applicant: p}))
		},
		"GetCarryOver": func(c *Client, p string) error { return only(c.GetCarryOver(ctx, &GetCarryOverRequest{Entity: p})) },
		"GetPenalty": func(c *Client, p string) error {
			return only(c.GetPenalty(ctx, &GetPenaltyRequest{Entity: p, Year: 2023}))
		},
		"ListRisks": func(c *Client, p string) error {
			return only(c.ListRisks(ctx, &ListRisksRequest{Year: 2023, Entity: p}))
		},
		"GetAllocation": func(c *Client, p string) error {
			return only(c.GetAllocation(ctx, &GetAllocationRequest{Entity: p, Instrument: "CEA22"}))
		},
		"ListVerifications": func(c *Client, p string) error {
			return only(c.ListVerifications(ctx, &ListVerificationsRequest{Year: 2023, Entity: p}))
		},
		"ListObligations": func(c *Client, p string) error {
			return only(c.ListObligations(ctx, &ListObligationsRequest{Year: 2023, Entity: p}))
		},
		"ListCancellations": func(c *Client, p string) error {
			return only(c.ListCancellations(ctx, &ListCancellationsRequest{Owner: p}))
		},
	} {
		q[method] = of(ask)
	}
	q["ListHoldings"] = func(c *Client, party string) (bool, error) {
		out, err := c.ListHoldings(ctx, &ListHoldingsRequest{Party: party})
		for _, h := range out.GetHoldings() {
			if hidden := len(out.Page.Hidden) > 0; hidden != (h.Tonnes+h.RegistryAvailable+h.Pending+h.Pledged+h.Frozen+h.Receivable+h.BroughtForward == 0) {
				return hidden, fmt.Errorf("of %v this is hidden: %v", h, out.Page.Hidden)
			}
		}
		if err == nil && len(out.Holdings) == 0 {
			err = errNothing
		}
		return len(out.GetPage().Hidden) > 0, err
	}
	q["ListMoney"] = func(c *Client, party string) (bool, error) {
		out, err := c.ListMoney(ctx, &ListMoneyRequest{Party: party})
		return len(out.GetPage().Hidden) > 0, err
	}
	q["GetSession"] = func(c *Client, party string) (bool, error) {
		if party != "e01" {
			return false, errNothing
		}
		out, err := c.GetSession(ctx, &GetSessionRequest{Session: "S-e01"})
		return out.GetSession().Seller == "", err
	}
	q["CheckConservation"] = func(c *Client, _ string) (bool, error) {
		out, err := c.CheckConservation(ctx, &CheckConservationRequest{})
		return err == nil && out.Conservation.Instruments[0].RegistryAvailable == 0, err
	}
	q["GetParty"] = func(c *Client, party string) (bool, error) {
		out, err := c.GetParty(ctx, &GetPartyRequest{Id: party})
		if err != nil {
			return false, err
		}
		return publicForm(&out.Party)
	}
	q["ListParties"] = func(c *Client, party string) (bool, error) {
		out, err := c.ListParties(ctx, &ListPartiesRequest{})
		if err != nil {
			return false, err
		}
		i := slices.IndexFunc(out.Parties, func(p tx.Party) bool { return p.Id == party })
		return publicForm(&out.Parties[i])
	}
	q["ListTrades"] = func(c *Client, party string) (bool, error) {
		out, err := c.ListTrades(ctx, &ListTradesRequest{Day: today})
		switch {
		case err == nil && party != "e01":
			err = errNothing
		case err == nil && len(out.Trades) == 0:
			err = status.Error(codes.PermissionDenied, "its trade is not in the list")
		}
		return false, err
	}
}

// publicForm reports whether an account is shown without what is not for everybody.
func publicForm(p *tx.Party) (bool, error) {
	if p.Name == "" || p.Role == 0 || p.USCC == "" {
		return false, fmt.Errorf("the account lacks what everybody may know: %v", p)
	}
	return len(p.Keys) == 0 && p.Contact == "" && len(p.Policies) == 0, nil
}

// published asks for what is about no party.
func (f *full) published(ctx context.Context, q map[string]question, of func(func(*Client, string) error) question) {
	only := func(_ any, err error) error { return err }
	for method, ask := range map[string]func(c *Client, _ string) error{
		"ListRegionObligations": func(c *Client, _ string) error {
			return only(c.ListRegionObligations(ctx, &ListRegionObligationsRequest{Year: 2023}))
		},
		"GetYearObligation": func(c *Client, _ string) error {
			return only(c.GetYearObligation(ctx, &GetYearObligationRequest{Year: 2023}))
		},
		"GetBulletin":   func(c *Client, _ string) error { return only(c.GetBulletin(ctx, &GetBulletinRequest{Day: today})) },
		"ListBulletins": func(c *Client, _ string) error { return only(c.ListBulletins(ctx, &ListBulletinsRequest{})) },
		"ListVolumes":   func(c *Client, _ string) error { return only(c.ListVolumes(ctx, &ListVolumesRequest{Year: 2024})) },
		"GetYearTotals": func(c *Client, _ string) error { return only(c.GetYearTotals(ctx, &GetYearTotalsRequest{Year: 2024})) },
		"GetSettlement": func(c *Client, _ string) error { return only(c.GetSettlement(ctx, &GetSettlementRequest{Day: today})) },
		"ListVoluntaryCancellations": func(c *Client, _ string) error {
			return only(c.ListVoluntaryCancellations(ctx, &ListVoluntaryCancellationsRequest{}))
		},
		"ListReductions":  func(c *Client, _ string) error { return only(c.ListReductions(ctx, &ListReductionsRequest{})) },
		"ListInstruments": func(c *Client, _ string) error { return only(c.ListInstruments(ctx, &ListInstrumentsRequest{})) },
		"GetCalendar":     func(c *Client, _ string) error { return only(c.GetCalendar(ctx, &GetCalendarRequest{Year: 2024})) },
		"ListParameters":  func(c *Client, _ string) error { return only(c.ListParameters(ctx, &ListParametersRequest{})) },
		"ListRefoundings": func(c *Client, _ string) error { return only(c.ListRefoundings(ctx, &ListRefoundingsRequest{})) },
		"ListValidators":  func(c *Client, _ string) error { return only(c.ListValidators(ctx, &ListValidatorsRequest{})) },
		"ListDrills":      func(c *Client, _ string) error { return only(c.ListDrills(ctx, &ListDrillsRequest{})) },
		"Events": func(c *Client, _ string) error {
			return c.EachEvent(ctx, &EventsRequest{Once: true}, func(*Event) error { return nil })
		},
		"ListAttestations": func(c *Client, _ string) error { return only(c.ListAttestations(ctx, &ListAttestationsRequest{})) },
		"ListReads": func(c *Client, p string) error {
			return only(c.ListReads(ctx, &ListReadsRequest{Party: p, From: today, To: today}))
		},
		"CompareReplica": func(c *Client, _ string) error { return only(c.CompareReplica(ctx, &CompareReplicaRequest{Height: 1})) },
	} {
		q[method] = of(ask)
	}
	q["Status"] = func(c *Client, _ string) (bool, error) {
		out, err := c.Status(ctx, &StatusRequest{})
		if err != nil {
			return false, err
		}
		short := &StatusResponse{Head: out.Head, Serving: out.Serving}
		if out.Head.Height == 0 || !out.Serving {
			err = fmt.Errorf("the answer is %v", out)
		}
		return reflect.DeepEqual(out, short), err
	}
}

// ofParty asks for a page of a party's records by a method's name, false where the method is no
// such list.
func ofParty(ctx context.Context, c *Client, method, party, cursor string, limit uint32) (page Page, records reflect.Value, is bool, err error) {
	call := reflect.ValueOf(c).MethodByName(method)
	if !call.IsValid() {
		return page, records, false, nil
	}
	in := reflect.New(call.Type().In(1).Elem())
	if _, is := in.Interface().(listRequest); !is || in.Elem().NumField() != 4 {
		return page, records, false, nil
	}
	in.Elem().FieldByName("Party").SetString(party)
	in.Elem().FieldByName("Cursor").SetString(cursor)
	in.Elem().FieldByName("Limit").SetUint(uint64(limit))
	out := call.Call([]reflect.Value{reflect.ValueOf(ctx), in})
	if err, _ := out[1].Interface().(error); err != nil {
		return page, records, true, err
	}
	return out[0].Elem().Field(0).Interface().(Page), out[0].Elem().Field(1), true, nil
}

// TestRights asks every method as everybody: about the asker's own records, and about
// those of entities of two regions.
func TestRights(t *testing.T) {
	longtest.Slow(t)
	f := newFull(t)
	questions := f.questions(t)
	for _, method := range slices.Sorted(maps.Keys(rights)) {
		ask := questions[method]
		if _, _, is, _ := ofParty(t.Context(), f.askers[0].Client, method, "", "", 1); ask == nil && is {
			ask = func(c *Client, party string) (bool, error) {
				_, _, _, err := ofParty(t.Context(), c, method, party, "", 0)
				return false, err
			}
		}
		if ask == nil {
			t.Errorf("%s is not asked: add a question", method)
			continue
		}
		for i := range f.askers {
			a := &f.askers[i]
			for _, about := range []string{a.name, "e01", "f01"} {
				if f.ids[about] == (tx.ID{}) {
					continue // nobody, or a validator: these have no records
				}
				got := all
				shortened, err := ask(a.Client, about)
				switch code := status.Code(err); {
				case errors.Is(err, errNothing):
					continue
				case code == codes.Unauthenticated && a.name == "", code == codes.PermissionDenied && a.name != "":
					got = none
				case err != nil && code != codes.NotFound:
					t.Errorf("%s of %s by %q: %v", method, about, a.name, err)
					continue
				case shortened:
					got = part
				}
				want := f.wanted(method, a, about)
				ccer := map[string]reach{"ccer-exchange": ownMarket, "ccer-registry": custody}[a.name]
				if rights[method][a.column]&ccer != 0 && method != "ListTrades" { // that question looks for a trade
					want = all // it may ask about anybody; the tests of lists show what it gets
				}
				if got != want {
					t.Errorf("%s of %s by %q: reach %d, want %d (%v)", method, about, a.name, got, want, err)
				}
			}
		}
	}
}

// item is an entry of a list and whom it is about.
type item struct {
	parties []string
	text    string
}

func items[T any](all []T, of func(*T) ([]string, string)) (out []item) {
	for i := range all {
		parties, text := of(&all[i])
		out = append(out, item{parties, text})
	}
	return out
}

type listing func(c *Client, cursor string, limit uint32) (Page, []item, error)

// listings ask for lists without naming a party.
func listings(ctx context.Context, height uint64) map[string]listing {
	holding := func(h *tx.Holding) ([]string, string) { return []string{h.Party}, h.Party + h.Instrument }
	money := func(m *tx.Money) ([]string, string) { return []string{m.Party}, m.Party }
	return map[string]listing{
		"ListHoldings": func(c *Client, cursor string, limit uint32) (Page, []item, error) {
			out, err := c.ListHoldings(ctx, &ListHoldingsRequest{Cursor: cursor, Limit: limit})
			return out.GetPage(), items(out.GetHoldings(), holding), err
		},
		"ListHoldings then": func(c *Client, cursor string, limit uint32) (Page, []item, error) {
			out, err := c.ListHoldings(ctx, &ListHoldingsRequest{Cursor: cursor, Limit: limit, AtHeight: height})
			return out.GetPage(), items(out.GetHoldings(), holding), err
		},
		"ListMoney": func(c *Client, cursor string, limit uint32) (Page, []item, error) {
			out, err := c.ListMoney(ctx, &ListMoneyRequest{Cursor: cursor, Limit: limit})
			return out.GetPage(), items(out.GetMoney(), money), err
		},
		"ListMoney then": func(c *Client, cursor string, limit uint32) (Page, []item, error) {
			out, err := c.ListMoney(ctx, &ListMoneyRequest{Cursor: cursor, Limit: limit, AtHeight: height})
			return out.GetPage(), items(out.GetMoney(), money), err
		},
		"ListOrders": func(c *Client, cursor string, limit uint32) (Page, []item, error) {
			out, err := c.ListOrders(ctx, &ListOrdersRequest{Cursor: cursor, Limit: limit})
			return out.GetPage(), items(out.GetOrders(), func(x *tx.OrderRecord) ([]string, string) { return []string{x.Party}, x.Party + x.Reference }), err
		},
		"ListTrades": func(c *Client, cursor string, limit uint32) (Page, []item, error) {
			out, err := c.ListTrades(ctx, &ListTradesRequest{Day: today, Cursor: cursor, Limit: limit})
			return out.GetPage(), items(out.GetTrades(), func(x *tx.TradeRecord) ([]string, string) {
				return []string{x.Buy.Party, x.Sell.Party}, fmt.Sprint(x.Number)
			}), err
		},
		"ListLots": func(c *Client, cursor string, limit uint32) (Page, []item, error) {
			out, err := c.ListLots(ctx, &ListLotsRequest{Cursor: cursor, Limit: limit})
			return out.GetPage(), items(out.GetLots(), func(x *tx.Lot) ([]string, string) { return []string{x.To, x.Beneficiary}, fmt.Sprint(x.Number) }), err
		},
		"ListApplications": func(c *Client, cursor string, limit uint32) (Page, []item, error) {
			out, err := c.ListApplications(ctx, &ListApplicationsRequest{Cursor: cursor, Limit: limit})
			return out.GetPage(), items(out.GetApplications(), func(x *tx.Application) ([]string, string) {
				return []string{x.Applicant, x.Beneficiary, x.Decider}, x.Applicant + x.Application
			}), err
		},
		"ListPrepared": func(c *Client, cursor string, limit uint32) (Page, []item, error) {
			out, err := c.ListPrepared(ctx, &ListPreparedRequest{Cursor: cursor, Limit: limit})
			return out.GetPage(), items(out.GetPrepared(), func(x *tx.Prepared) ([]string, string) { return []string{x.Party}, string(x.Id) }), err
		},
		"ListFreezes": func(c *Client, cursor string, limit uint32) (Page, []item, error) {
			out, err := c.ListFreezes(ctx, &ListFreezesRequest{Cursor: cursor, Limit: limit})
			return out.GetPage(), items(out.GetFreezes(), func(x *tx.FreezeRecord) ([]string, string) { return []string{x.Party, x.Court}, x.Document }), err
		},
		"ListPledges": func(c *Client, cursor string, limit uint32) (Page, []item, error) {
			out, err := c.ListPledges(ctx, &ListPledgesRequest{Cursor: cursor, Limit: limit})
			return out.GetPage(), items(out.GetPledges(), func(x *tx.PledgeRecord) ([]string, string) { return []string{x.Pledgor, x.Pledgee}, x.Registration }), err
		},
		"ListReductionHoldings": func(c *Client, cursor string, limit uint32) (Page, []item, error) {
			out, err := c.ListReductionHoldings(ctx, &ListReductionHoldingsRequest{Cursor: cursor, Limit: limit})
			return out.GetPage(), items(out.GetHoldings(), func(x *tx.ReductionHolding) ([]string, string) { return []string{x.Party}, x.Party + x.Batch }), err
		},
		"ListRisks": func(c *Client, cursor string, limit uint32) (Page, []item, error) {
			out, err := c.ListRisks(ctx, &ListRisksRequest{Year: 2023, Cursor: cursor, Limit: limit})
			for _, r := range out.GetRisks() {
				if hidden := slices.Equal(out.Page.Hidden, []string{"money"}); hidden != (r.Money == 0) {
					err = errors.Join(err, fmt.Errorf("of %v this is hidden: %v", r, out.Page.Hidden))
				}
			}
			return out.GetPage(), items(out.GetRisks(), func(x *tx.Risk) ([]string, string) { return []string{x.Entity}, x.Entity }), err
		},
	}
}

// TestListsHoldWhatTheReaderMaySee: who names nobody gets, page by page, all that the
// table gives it, and a total of that.
func TestListsHoldWhatTheReaderMaySee(t *testing.T) {
	f := newFull(t)
	i := slices.IndexFunc(f.askers, func(a asker) bool { return a.name == "auditor" })
	for name, list := range listings(t.Context(), f.ledger.Head().Height-1) {
		method, _, _ := strings.Cut(name, " ")
		_, everything, err := list(f.askers[i].Client, "", 0)
		if err != nil || len(everything) == 0 {
			t.Fatalf("%s by the auditor: %v, %v", name, everything, err)
		}
		for k := range f.askers {
			a := &f.askers[k]
			if rights[method][a.column] == none {
				continue // see TestRights
			}
			var want []string
			for _, x := range everything {
				if slices.ContainsFunc(x.parties, func(p string) bool { return p != "" && f.wanted(method, a, p) != none }) {
					want = append(want, x.text)
				}
			}
			got, total, err := walkList(list, a.Client)
			if err != nil || !slices.Equal(got, want) || total != len(want) {
				t.Errorf("%s by %s: %d items of a total of %d, want %d (%v)", name, a.name, len(got), total, len(want), err)
			}
		}
	}
}

func walkList(list listing, c *Client) (all []string, total int, err error) {
	for cursor := ""; ; {
		page, found, err := list(c, cursor, 3)
		if err != nil {
			return nil, 0, err
		}
		if cursor == "" {
			total = int(page.GetTotal())
		}
		for _, x := range found {
			all = append(all, x.text)
		}
		if cursor = page.Cursor; page.Complete {
			return all, total, nil
		}
	}
}

// TestPageOfRights compares docs/reference/read-access.md with the table.
func TestPageOfRights(t *testing.T) {
	page, err := os.ReadFile(filepath.Join("..", "..", "docs", "reference", "read-access.md"))
	if err != nil {
		t.Fatal(err)
	}
	words := map[string]reach{"–": none, "own": own, "its": its, "all": all, "part": part, "own, part": own | part, "its, part": its | part,
		"market": ownMarket, "own, market": own | ownMarket, "own, custody": own | custody}
	shown := map[string]bool{}
	for line := range strings.Lines(string(page)) {
		cells := strings.Split(strings.Trim(strings.TrimSpace(line), "|"), " | ")
		if len(cells) != columns+2 || !strings.Contains(cells[columns+1], "`") {
			continue
		}
		var r row
		for i, word := range cells[1 : columns+1] {
			reach, ok := words[word]
			if !ok {
				t.Errorf("%q in %s", word, line)
			}
			r[i] = reach
		}
		for _, method := range strings.Fields(strings.ReplaceAll(cells[columns+1], "`", "")) {
			if _, ours := rights[method]; !ours {
				continue // a module's: test/canary compares those
			}
			if rights[method] != r || shown[method] {
				t.Errorf("%s is shown with %v, the table has %v; twice: %v", method, r, rights[method], shown[method])
			}
			shown[method] = true
		}
	}
	for method := range rights {
		if !shown[method] && !slices.Contains(ownRecords, method) {
			t.Errorf("%s is not shown", method)
		}
	}
}
