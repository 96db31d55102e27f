package state_test

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/internal/readwork"
	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"

	"github.com/cockroachdb/datadriven"
)

// confidentialLists gives, for each confidential list, the fields of an item that name the parties who may see it.
// An empty entry stands for items that do not name them all: a reader who sees no party must still get none.
var confidentialLists = map[string]string{
	"Holdings": "Party", "HoldingsAt": "Party", "Money": "Party", "MoneyAt": "Party", "ReductionHoldings": "Party",
	"ReductionHoldingsAt": "Party",
	"Trades":              "Buy.Party Sell.Party", "Alerts": "Parties", "Offers": "", "OffersPage": "", "BiddingApplications": "Seller",
	"Lots": "To Beneficiary", "Applications": "Applicant Beneficiary Decider", "Prepared": "Party",
	"Freezes": "Party Court", "Pledges": "Pledgor Pledgee",
	"Risks": "Entity", "GroupMembers": "Party", "GroupPositions": "",
	"EmissionProgress": "Enrolment.Entity", "EmissionResults": "Entity", "Findings": "Entity",
	"AllocationTables": "Region", "Corrections": "Party Sender", "ObligationCredits": "Entity",
	"OpenOrders": "Party", "OrderEvents": "Party", "Fees": "Party Payee",
}

// wholeLists are the lists that Only does not shorten. All are public, except for the last line, whose callers check
// the reader.
var wholeLists = strings.Fields(`
	Parties Validators Refoundings Parameters Drills DrillStandings
	Bulletins Listings Volumes MarketEvents Tape TapePage Candles Sessions SessionsPage UpcomingSessions Outages Books RestingOrders
	Obligations RegionObligations Verifications VoluntaryCancellations Cancellations Reductions
	Editions Enrolments BalancePoints BodyEvaluations BodyBans Enforcements
	CCER.Methodologies CCER.GridFactors CCER.Approvals CCER.Projects CCER.Files CCER.Comments CCER.Issues
	CCER.CertificateMonths CCER.Sanctions CCER.Products CCER.Bulletins CCER.SerialRanges Notices.List
	PublicCorrections ObligationDetails
	Evidence AllocationCuts`)

// notLists return a slice of messages, but do not list records.
var notLists = strings.Fields("Compare Suspects Preview PreviewCorrections ShownRecords Encumbered EncumberedAt Signers SettledTrades")

// TestListsFilter calls every list of a view with and without Only, after each block of some rule scripts.
func TestListsFilter(t *testing.T) {
	longtest.Slow(t)
	longtest.Sequential(t)
	seen := map[string][]reflect.Value{}
	for _, name := range strings.Fields(`bidding_lapse
		application bulk ccer_credit ccer_project cancellation drill emission-allocation
		emission-filing emission-verification freeze group listed notice outage pledge prepared refound risk scheduled trade
		correct_closed cut fee_lists`) {
		s := newScript(t)
		playRules(t, "testdata/rules/"+name+".txt", func(t *testing.T, d *datadriven.TestData) string {
			answer := s.run(d)
			if d.Cmd == "block" {
				v, err := s.ledger.View()
				s.must(err)
				defer v.Close()
				checkLists(t, d.Pos, v, seen)
			}
			return answer
		})
		s.close()
	}
	for _, name := range slices.Concat(wholeLists, slices.Sorted(maps.Keys(confidentialLists))) {
		if len(seen[name]) == 0 {
			t.Errorf("%s is always empty, so its filter is not tested: add a script that fills it", name)
		}
	}
}

// checkLists checks the lists of a view, except for contents that seen already has.
func checkLists(t *testing.T, at string, v *state.View, seen map[string][]reflect.Value) {
	parties, _, _, err := v.Parties(tx.RoleUnspecified, "", "", 1000)
	if err != nil {
		t.Fatal(err)
	}
	for name, method := range listsOf(v) {
		fields, confidential := confidentialLists[name]
		if !confidential && !slices.Contains(wholeLists, name) {
			t.Fatalf("%s is a new list: add it to confidentialLists or wholeLists", name)
		}
		for _, arguments := range listArguments(name, method.Type(), v.Head()) {
			list := func(whose func(string) bool) reflect.Value {
				v.Only(whose)
				out := method.Call(arguments)
				if err := out[len(out)-1].Interface(); err != nil {
					t.Fatalf("%s: %s: %v", at, name, err)
				}
				if len(out) == 4 && out[1].CanInt() && out[1].Int() != int64(out[0].Len()) {
					t.Fatalf("%s: %s has %d items and the total %d", at, name, out[0].Len(), out[1].Int())
				}
				if whose != nil { // each new content is read with a filter
					checkShortPages(t, v, name, arguments, out[0])
				}
				return out[0]
			}
			whole := list(nil)
			if whole.Len() == 0 || slices.ContainsFunc(seen[name], func(old reflect.Value) bool { return sameItems(old, whole) }) {
				continue
			}
			seen[name] = append(seen[name], whole)
			forNobody := list(func(string) bool { return false })
			switch {
			case confidential && forNobody.Len() > 0:
				t.Fatalf("%s: %s shows %v to a reader who may see no party", at, name, forNobody)
			case !confidential && !sameItems(forNobody, whole):
				t.Fatalf("%s: Only shortens the public list %s: read it from public() or Source.Public()", at, name)
			case fields == "":
				continue
			}
			for _, p := range parties {
				have, want := list(func(party string) bool { return party == p.Id }), itemsOf(whole, fields, p.Id)
				if name == "OpenOrders" { // a party's index has the same orders
					checkShortPages(t, v, name, append([]reflect.Value{reflect.ValueOf(p.Id)}, arguments[1:]...), want)
				}
				alerts, _ := want.Interface().([]tx.Alert)
				for i, a := range alerts { // an alert names only the parties that its reader may see
					alerts[i].Parties = make([]string, len(a.Parties))
					alerts[i].Parties[slices.Index(a.Parties, p.Id)] = p.Id
				}
				if !sameItems(have, want) {
					t.Fatalf("%s: %s shows %s %v, want %v", at, name, p.Id, have, want)
				}
			}
		}
	}
}

// checkShortPages reads a list with a cursor in pages of the least work, from two nodes in turn.
func checkShortPages(t *testing.T, v *state.View, name string, arguments []reflect.Value, want reflect.Value) {
	cursorAt := len(arguments) - 2
	if cursorAt < 0 || arguments[cursorAt].Kind() != reflect.String || want.Len() == 0 {
		return
	}
	defer v.CountWork(nil)
	arguments, have := slices.Clone(arguments), reflect.Zero(want.Type())
	var nodes [2]*readwork.Cursors
	for i := range nodes {
		nodes[i], _ = readwork.NewCursors()
	}
	for page := range 1000 {
		m := &readwork.Meter{Page: 1, Cursors: nodes[page%2]}
		v.CountWork(m)
		out := listsOf(v)[name].Call(arguments)
		if len(out) != 4 || !out[1].CanInt() {
			return
		}
		if !out[3].IsNil() || m.Used() == 0 {
			t.Fatalf("%s counts the work %d, with the error %v", name, m.Used(), out[3])
		}
		// Groups are sums, notices are read by number, and the few books of allowances come together.
		if out[0].Len() > 1 && name != "GroupPositions" && name != "Notices.List" && name != "Books" {
			t.Fatalf("%s goes on after its page is full: read it with page.scan or Source.Page", name)
		}
		if total := int(out[1].Int()); total != -1 && total != want.Len() {
			t.Fatalf("%s has the total %d for %d items", name, total, want.Len())
		}
		if have, arguments[cursorAt] = reflect.AppendSlice(have, out[0]), out[2]; out[2].Len() == 0 {
			if !sameItems(have, want) {
				t.Fatalf("%s in short pages is %v, want %v", name, have, want)
			}
			return
		}
	}
	t.Fatalf("the short pages of %s do not end", name)
}

// listsOf returns the methods that return a slice of messages, of a view and of the modules' queries that it offers.
func listsOf(v *state.View) map[string]reflect.Value {
	all := map[string]reflect.Value{}
	var add func(prefix string, of reflect.Value)
	add = func(prefix string, of reflect.Value) {
		for m, method := range of.Methods() {
			_, ofSource := reflect.TypeFor[rule.Source]().MethodByName(m.Name)
			if ofSource && prefix != "" || m.Type.NumOut() == 0 || slices.Contains(notLists, m.Name) {
				continue
			}
			switch out := m.Type.Out(0); {
			case out.Kind() == reflect.Slice && reflect.PointerTo(out.Elem()).Implements(reflect.TypeFor[rule.Message]()):
				all[prefix+m.Name] = method
			case out.Kind() == reflect.Struct && out.NumField() > 0 && out.Field(0).Type == reflect.TypeFor[rule.Source]():
				add(m.Name+".", method.Call(nil)[0])
			}
		}
	}
	add("", reflect.ValueOf(v))
	return all
}

// listArguments returns arguments that ask for a whole list: one set for each recent year, if it takes a year.
func listArguments(name string, method reflect.Type, head tx.Head) (sets [][]reflect.Value) {
	today := head.Time.Day()
	required := map[string]map[int]any{
		"HoldingsAt": {0: head.Height}, "MoneyAt": {0: head.Height}, "Bulletins": {0: tx.Day(0), 2: tx.Day(0)},
		"Candles": {1: "CEA22", 2: tx.Instant(60_000)}, "Evidence": {1: "e0"}, "RestingOrders": {0: "CEA22"}, "OrderEvents": {0: "e0"},
		"CCER.Comments": {0: tx.ProjectNumber(1)}, "CCER.Issues": {1: tx.Day(0)}, "ReductionHoldingsAt": {0: head.Height},
	}[name]
	for year := today.Year() - 2; year <= today.Year(); year++ {
		var set []reflect.Value
		for i := range method.NumIn() {
			value := reflect.Zero(method.In(i))
			for _, usual := range []any{year, today, 1000, required[i]} {
				if reflect.TypeOf(usual) == method.In(i) {
					value = reflect.ValueOf(usual)
				}
			}
			set = append(set, value)
		}
		if sets = append(sets, set); !slices.Contains(slices.Collect(method.Ins()), reflect.TypeOf(year)) {
			break
		}
	}
	return sets
}

// itemsOf returns the items that name a party in one of the fields.
func itemsOf(items reflect.Value, fields, party string) reflect.Value {
	kept := reflect.Zero(items.Type())
	for _, item := range items.Seq2() {
		if slices.ContainsFunc(strings.Fields(fields), func(path string) bool {
			field := item
			for name := range strings.SplitSeq(path, ".") {
				field = field.FieldByName(name)
			}
			several, _ := field.Interface().([]string)
			return field.String() == party || slices.Contains(several, party)
		}) {
			kept = reflect.Append(kept, item)
		}
	}
	return kept
}

func sameItems(a, b reflect.Value) bool {
	return a.Len()+b.Len() == 0 || reflect.DeepEqual(a.Interface(), b.Interface())
}

// TestSourceIsClosedByDefault reads ranges as a module's query does that forgets about confidentiality.
func TestSourceIsClosedByDefault(t *testing.T) {
	longtest.Sequential(t)
	s := newScript(t)
	playRules(t, "testdata/rules/emission-filing.txt", func(_ *testing.T, d *datadriven.TestData) string { return s.run(d) })
	defer s.close()
	v, err := s.ledger.View()
	s.must(err)
	defer v.Close()
	count := func(source rule.Source, r byte) (scanned int) {
		source.Scan([]byte{r}, nil, func([]byte) bool { scanned++; return true })
		if values, total, _ := source.Page([]byte{r}, "", 1000, nil); len(values) != scanned || total != scanned {
			t.Errorf("range %02x: Scan yields %d records, Page %d of %d", r, scanned, len(values), total)
		}
		return scanned
	}
	owned, ownerless := rule.RangeOf[tx.Finding](), rule.RangeOf[tx.Edition]()
	findings, editions := count(v.Source(), owned), count(v.Source(), ownerless)
	if findings == 0 || editions == 0 {
		t.Fatalf("the script leaves %d findings and %d editions", findings, editions)
	}
	for reader, want := range map[string]int{"e0": findings, "e1": 0} {
		v.Only(func(party string) bool { return party == reader })
		source := v.Source()
		if have := count(source, owned); have != want {
			t.Errorf("%s sees %d findings of e0, want %d", reader, have, want)
		}
		if have := count(source, ownerless); have != 0 {
			t.Errorf("%s sees %d records that declare no party", reader, have)
		}
		if have := count(source.Public(), ownerless); have != editions {
			t.Errorf("%s sees %d of %d records in a public list", reader, have, editions)
		}
	}
}
