package web_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"google.golang.org/grpc"

	"carbonledger/cli/clitest"
	"carbonledger/cli/internal/worstcase"
	"carbonledger/cli/web"
	"carbonledger/internal/longtest"
	"carbonledger/internal/readwork"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/node/api/preview"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

const floodDay tx.Day = 20240102

var floodHash = []byte(strings.Repeat("h", 32))

func floodOffer(reference, instrument string) *tx.OfferBlock {
	return &tx.OfferBlock{Reference: reference, Day: floodDay, Instrument: instrument, Side: tx.Buy, Price: 8000, Tonnes: 100_000}
}

func floodCancellation(i int) any {
	return &tx.CancelVoluntarily{Application: fmt.Sprint(i), Instrument: "CEA22", Tonnes: 1, Purpose: "p"}
}

// flood is about an hour's quota of bytes of one firm. Protocol version 2 has no other bound on it.
type flood struct {
	name  string
	count int
	nth   func(i int) any
}

var floods = []flood{
	{"withdrawn-offers", 48_000, func(i int) any {
		if i%2 == 1 {
			return &tx.WithdrawOrder{Reference: fmt.Sprint("w", i-1)}
		}
		return floodOffer(fmt.Sprint("w", i), "CEA22")
	}},
	{"open-offers", 24_000, func(i int) any { return floodOffer(fmt.Sprint("o", i), "CEA22") }},
	{"bidding-applications", 40_000, func(i int) any {
		return &tx.ApplyBidding{Session: fmt.Sprint("s", i), Instrument: "CEA22", Tonnes: 100_000, Mode: tx.UniformPrice}
	}},
	{"cancellation-applications", 45_000, floodCancellation},
	{"projects", 10_500, func(i int) any {
		return &tx.PublishProject{
			Name: "p", Methodology: "m", Version: "1", Facility: fmt.Sprint("f", i), Region: "hubei", Body: "verifier",
			Built: 2020_01_01, CreditingFrom: 2021_01_01, CreditingUntil: 2030_12_31, DesignSha256: floodHash,
		}
	}},
}

// flooded is a node whose ledger e0 has flooded. Behind that, e1 has one offer and one application.
type flooded struct {
	*clitest.Solo
	tb      testing.TB
	world   *worstcase.World
	receipt tx.Receipt
	url     string
	mu      sync.Mutex
	// most is the largest work of one view.
	most readwork.Work
}

func newFlooded(tb testing.TB, floods ...flood) *flooded { return newFloodedOn(tb, 2, floods...) }

func newFloodedOn(tb testing.TB, version uint32, floods ...flood) *flooded {
	n := &flooded{tb: tb}
	stage := &worstcase.Stage{Found: func(f *tx.Founding) {
		f.ProtocolVersion = version
		for _, engine := range []string{"day", "listed", "block", "bidding"} {
			f.Parameters = append(f.Parameters, tx.SetParameter{Name: "engine." + engine, From: floodDay, Value: "ledger"})
		}
	}}
	builder := &worstcase.Builder{Dir: tb.TempDir()}
	trial, err := builder.Build(&worstcase.Case{On: stage, Build: func(w *worstcase.World) worstcase.Input {
		for _, firm := range []string{"e0", "e1"} {
			w.Do("bank", &tx.Deposit{Party: firm, Amount: 1e14})
			w.Do("registry+hubei", &tx.IssueAllowances{
				To: firm, Instrument: "CEA22", Tonnes: 1e6, Document: "d", Stage: tx.Adjustment, TableSha256: floodHash,
			})
		}
		if version == 2 { // for the flood of projects
			w.Do("ministry", &tx.PublishMethodology{
				Code: "m", Version: "1", Name: "m", Field: "f", From: floodDay, TextSha256: floodHash, Document: "d",
			})
			w.Do("ministry+registry", w.Account("regulator", tx.MarketRegulator))
			w.Do("regulator+ministry", &tx.ApproveBody{Body: "verifier", Field: "f", Document: "d"})
		}
		w.At(floodDay.At(13*60 + 1))
		for _, f := range floods {
			w.Each("e0", f.count, f.nth)
		}
		w.Do("registry", &tx.TakeStateRoot{})
		n.receipt = w.Do("e1", floodOffer("honest", "CEA23"), floodCancellation(0))
		return worstcase.Input{By: "e0"}
	}})
	n.must(err)
	n.world, n.Solo = trial.World, &clitest.Solo{Ledger: trial.Ledger, Dir: tb.TempDir()}
	n.must(n.Ledger.Flush())
	n.OpenReads()
	n.Lies = func(v api.View) api.View { return &countedView{View: v.(*state.View), node: n} }
	n.Server, err = api.NewServer(api.Config{Listen: "127.0.0.1:0"}, n)
	n.must(err)
	n.Server.SetProblem("")
	go func() { _ = n.Server.Serve() }()
	routes := httptest.NewServer(n.Server.Handler())
	n.url = routes.URL
	tb.Cleanup(func() {
		routes.Close()
		n.must(errors.Join(n.Server.Shutdown(context.Background()), n.ReadLog.Close(), trial.Close(), builder.Close()))
	})
	return n
}

// Proof, Attestations and SignExtracts stand in for the validators' signatures.
func (*flooded) Proof(context.Context, uint64) (*proof.Receipt, error) { return &proof.Receipt{}, nil }

func (*flooded) Attestations() []tx.Attestation { return nil }

func (*flooded) SignExtracts(_ context.Context, all []*tx.Extract) ([]tx.SignedExtract, error) {
	return make([]tx.SignedExtract, len(all)), nil
}

func (n *flooded) must(err error) {
	if n.tb.Helper(); err != nil {
		n.tb.Fatal(err)
	}
}

func (n *flooded) client(party string) *api.Client {
	config := api.ClientConfig{Addresses: []string{n.Server.Address()}, Party: party, Domain: n.world.Founding.Hash}
	if party != "" {
		config.Key = new(worstcase.Key(party, 0))
	}
	c, err := api.NewClient(config)
	n.must(err)
	n.tb.Cleanup(func() { _ = c.Close() })
	return c
}

func (n *flooded) get(path string) string {
	response, err := http.Get(n.url + path)
	n.must(err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if n.must(err); response.StatusCode >= http.StatusTooManyRequests {
		n.tb.Fatalf("%s: %s", path, body)
	}
	return string(body)
}

// page renders a page on a site with an empty cache.
func (n *flooded) page(c *api.Client, path string) string {
	w := httptest.NewRecorder()
	if (&web.Site{Client: c}).Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil)); w.Code != http.StatusOK {
		n.tb.Fatalf("%s: status %d", path, w.Code)
	}
	return w.Body.String()
}

// work returns the largest work of one view since the last call.
func (n *flooded) work() (most readwork.Work) {
	n.mu.Lock()
	defer n.mu.Unlock()
	most, n.most = n.most, 0
	return most
}

type countedView struct {
	*state.View
	node  *flooded
	meter *readwork.Meter
}

func (v *countedView) CountWork(m *readwork.Meter) { v.meter = m; v.View.CountWork(m) }

func (v *countedView) Close() error {
	v.node.mu.Lock()
	defer v.node.mu.Unlock()
	v.node.most = max(v.node.most, v.meter.Used())
	return v.View.Close()
}

// fieldValues has the values to try for each field of a request, besides zero. A field takes those of its type.
func (n *flooded) fieldValues() map[string][]any {
	body := &tx.Body{ChainId: n.world.Founding.ChainID, Party: "e1", Reference: "dry"}
	for i := range 1500 {
		body.Operations = append(body.Operations, tx.Operation{Operation: &tx.Operation_OfferBlock{OfferBlock: floodOffer(fmt.Sprint(i), "CEA22")}})
	}
	dryRun, err := tx.NewDryRun(n.world.Founding.Hash, body, worstcase.Key("e1", 0))
	n.must(err)
	ids := [][]byte{n.receipt.Id}
	for i := range 999 {
		ids = append(ids, fmt.Appendf(nil, "%032d", i))
	}
	values := map[string][]any{}
	for fields, tried := range map[string][]any{
		// Zero is the most expensive: the first and largest page.
		"Cursor Limit MinHeight After Last Behind Keys Wanted Known Applied AtTime Report Edition Table Answered": nil,
		"Party Entity Applicant Beneficiary Owner Reader":                                                         {"e0", "e2"},
		"Group Code Methodology Batch Cancellation Facility Reference Session Kind Subject":                       {"none"},
		"Day From To Until InForce": {floodDay},
		"Late Registered Open Uncancelled ByBatch Block Walk WithChain Backup Copy Opening Upcoming": {true},

		"Height AtHeight":                     {n.receipt.Height - 1},
		"Project Number Minutes Month Serial": {tx.ProjectNumber(1), uint32(1), int64(1), "2024-01"},
		"Market":                              {"ccer"},
		"Role State Standing Sector Turn":     {tx.Court, tx.ApplicationApproved, tx.StandingLate, tx.Steel, tx.PublicsTurn},
		"Id":                                  {"e0", n.receipt.Id},
		"Region":                              {"hunan"},
		"Instrument":                          {"CEA23"},
		"Year":                                {floodDay.Year()},
		"Transaction":                         {dryRun},
		"Parts":                               {[]preview.Part{{DryRun: dryRun}}},
		"MoreIds":                             {ids},
		"SinceHeight":                         {uint64(1)},
	} {
		for field := range strings.FieldsSeq(fields) {
			values[field] = tried
		}
	}
	values["Until"] = append(values["Until"], uint64(1), uint64(1000)) // entries of a statement
	values["Kind"] = append(values["Kind"], "merger")                  // no movement has it
	return values
}

// everyRequest returns a request for each combination of values.
func everyRequest(t *testing.T, message reflect.Type, values map[string][]any) []reflect.Value {
	all := []reflect.Value{reflect.New(message)}
	for field := range message.Fields() {
		tried, known := values[field.Name]
		without := all
		for _, value := range tried {
			for _, other := range without {
				if reflect.TypeOf(value) == field.Type {
					request := reflect.New(message)
					request.Elem().Set(other.Elem())
					request.Elem().FieldByIndex(field.Index).Set(reflect.ValueOf(value))
					all = append(all, request)
				}
			}
		}
		if !known || tried != nil && len(all) == len(without) {
			t.Errorf("add the expensive values of %s.%s to fieldValues", message.Name(), field.Name)
		}
	}
	return all
}

// beyondOnePage are the queries that cannot stop at a cursor, with the work that they may take on the flooded ledger.
var beyondOnePage = map[string]readwork.Work{
	"Check": readwork.Long, "CheckConservation": readwork.Long, "ListAlerts": 6 * readwork.Long,
	"Preview": previewLimit,
}

// TestFloodedQueries calls every method of every service with every combination of filters, as four kinds of reader.
func TestFloodedQueries(t *testing.T) {
	longtest.Slow(t)
	n := newFlooded(t, floods...)
	ctx, values := t.Context(), n.fieldValues()
	readers := map[string]*api.Client{}
	for _, party := range []string{"", "e1", "hunan", "ministry"} {
		readers[party] = n.client(party)
	}
	streams := map[string]func() error{
		"Events": func() error {
			return readers[""].EachEvent(ctx, &api.EventsRequest{Once: true}, func(*api.Event) error { return nil })
		},
		"MarketFeed": func() error {
			return marketdata.Follow(ctx, readers[""], &marketdata.MarketFeedRequest{Once: true}, func(*tx.MarketEvent) error { return nil })
		},
		"OrderEvents": func() error { return n.replayOrderEvents(t) },
		"Blocks": func() error {
			return readers["ministry"].EachBlock(ctx, 1, 0, false, func(*tx.BlockRecord) error { return nil })
		},
	}
	services := []*grpc.ServiceDesc{{ServiceName: "carbonledger.api.v1.Ledger", HandlerType: (*api.LedgerServer)(nil)}}
	for _, m := range api.Modules() {
		services = append(services, m.Service)
	}
	for _, service := range services {
		for method := range reflect.TypeOf(service.HandlerType).Elem().Methods() {
			switch {
			case strings.HasPrefix(method.Name, "Submit"):
			case method.Type.NumOut() == 2:
				n.checkQuery(t, service.ServiceName, method, readers, everyRequest(t, method.Type.In(1).Elem(), values))
			case streams[method.Name] == nil:
				t.Errorf("add a replay of %s to this test", method.Name)
			default:
				n.must(streams[method.Name]())
				if work := n.work(); work == 0 || work > readwork.PublicPage {
					t.Errorf("%s reads %d units in one chunk", method.Name, work/readwork.Unit)
				}
			}
		}
	}
	t.Run("nothing is lost", func(t *testing.T) { n.checkComplete(t) })
}

// replayOrderEvents uses a ledger of version 3, which has them, and counts the work as that of n.
func (n *flooded) replayOrderEvents(t *testing.T) error {
	const events = 3000
	newer, got := newFloodedOn(t, 3, flood{count: events, nth: floods[0].nth}), 0
	open, err := marketdata.NewTradingClient(newer.client("e1").Conn()).ListOpenOrders(t.Context(), &marketdata.ListOpenOrdersRequest{})
	if work := newer.work(); err != nil || len(open.Orders) != 1 || work > readwork.Small/10 {
		t.Errorf("another party's open orders take %d units: %v, %v", work/readwork.Unit, open, err)
	}
	in := &marketdata.OrderEventsRequest{Party: "e0", Once: true}
	err = marketdata.FollowOrders(t.Context(), newer.client("e0"), in, func(*tx.OrderEvent) error { got++; return nil })
	if got != events {
		t.Errorf("%d order events, want %d", got, events)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.most = newer.work()
	return err
}

func (n *flooded) checkQuery(t *testing.T, service string, method reflect.Method, readers map[string]*api.Client, requests []reflect.Value) {
	answered, most := false, readwork.Work(0)
	for party, c := range readers {
		page := readwork.SignedPage
		if party == "" {
			page = readwork.PublicPage
		}
		// A query may look up more about the items of a full page.
		limit := max(2*page, beyondOnePage[method.Name])
		for _, in := range requests {
			out := reflect.New(method.Type.Out(0).Elem()).Interface()
			err := c.Conn().Invoke(readwork.WithShortPages(t.Context()), "/"+service+"/"+method.Name, in.Interface(), out)
			work, ran := n.work(), err == nil || api.IsNotFound(err)
			if work > limit || !ran && !api.IsBadRequest(err) && !api.IsDenied(err) && !api.NotSigned(err) {
				t.Errorf("%s(%.200v) by %q takes %d of %d units: %v", method.Name, in, party, work/readwork.Unit, limit/readwork.Unit, err)
				return
			}
			answered, most = answered || ran, max(most, work)
		}
	}
	if t.Logf("%s: %d units", method.Name, most/readwork.Unit); !answered {
		t.Errorf("%s refuses every request: add valid values to fieldValues", method.Name)
	}
}

// checkComplete finds what lies behind the floods, or a note that there may be more.
func (n *flooded) checkComplete(t *testing.T) {
	c := n.client("e1")
	offers, err := marketdata.NewMarketDataClient(c.Conn()).ListOffers(t.Context(), &marketdata.ListOffersRequest{Instrument: "CEA23"})
	if err != nil || len(offers.Offers) != 1 || !offers.Page.Complete || offers.Page.GetTotal() != 1 {
		t.Errorf("offers: %v, %v", offers, err)
	}
	if own, err := c.ListApplications(t.Context(), &api.ListApplicationsRequest{}); err != nil || len(own.Applications) != 1 {
		t.Errorf("applications: %v, %v", own, err)
	}
	if out := fmt.Sprint(clitest.MustRun(t, "query", "offers", "CEA23", "--api", n.Server.Address())); !strings.Contains(out, "1 offers") {
		t.Errorf("query offers: %s", out)
	}
	for _, path := range []string{"/en/trading?instrument=CEA23", "/en/disclosure"} {
		if page := n.page(c, path); !strings.Contains(page, "may be incomplete") || strings.Contains(page, "No open offers") {
			t.Errorf("%s does not say that it is incomplete", path)
		}
	}
	n.work()
	if n.page(c, "/ccer/projects"); n.work() > readwork.Small {
		t.Error("the site makes the node count all projects")
	}
	// A replay is read in chunks, and has every event once.
	for route, window := range map[string][2]int{"/v1/market/feed": {70_000, 72_000}, "/v1/events": {1, int(n.receipt.Index)}} {
		ids := regexp.MustCompile(`(?m)^id: \d+`).FindAllString(n.get(fmt.Sprint(route, "?once&after=", window[0])), -1)
		if slices.Index(ids, fmt.Sprint("id: ", window[1])) != window[1]-window[0]-1 {
			t.Errorf("%s has %d events", route, len(ids))
		}
	}
}
