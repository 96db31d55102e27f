package export_test

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"carbonledger/tx"
)

const allRights = "prepare,approve,trade,treasury,view"

// proven returns the key of a name for a party, with the terms of grant.
func (m *market) proven(party, name string, grant tx.ProvenKey) tx.ProvenKey {
	m.t.Helper()
	k, err := tx.ProveKey(m.f.Hash, party, key(name))
	must(m.t, err)
	grant.Key = k.Key
	grant.Proof = k.Proof
	return grant
}

// noon is 12:00 on a day of February 2024, which follows the first day of clockMarket.
func noon(day int) tx.Instant { return tx.Day(20240200 + day).At(12 * 60) }

func (m *market) goTo(day int) { m.does("clock", &tx.SetClock{Time: noon(day)}) }

// wantSigners compares what the table key_history says of a party on a day of February 2024.
func wantSigners(t *testing.T, dir, party string, day int, want ...string) {
	t.Helper()
	date := noon(day).Day().String()
	var got []string
	for _, r := range readCSV(t, dir, "key_history") {
		if r["party"] == party && r["from_time"][:len(date)] <= date && date <= r["until_time"][:len(date)] {
			got = append(got, strings.TrimSpace(r["person"]+" "+strings.ReplaceAll(r["rights"], allRights, "all")+" "+r["limit_yuan"]))
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s on %s: %q, want %q", party, date, got, want)
	}
}

func TestKeysTellViewerFromTreasurer(t *testing.T) {
	m, _ := clockMarket(t)
	m.goTo(1)
	viewer := tx.ProvenKey{Person: "Viewer", Rights: uint32(tx.RightView), ValidFrom: noon(2), ValidUntil: noon(9)}
	m.does("e0", &tx.AddKey{Key: m.proven("e0", "viewer", viewer)})
	m.does("e0", &tx.AddKey{Key: m.proven("e0", "treasurer", tx.ProvenKey{Person: "Treasurer", ValidUntil: 1<<63 - 1})})
	m.goTo(3)
	m.does("e0", &tx.SetKeyLimit{Key: key("treasurer").Public(), Tonnes: 1, Amount: 200, DayAmount: 400})
	m.goTo(4)
	m.does("e0", &tx.RevokeKey{Key: key("viewer").Public()})
	dir := m.exported()
	const people = "person=e0-A,Viewer,Treasurer "
	wantRows(t, dir, "keys", people+"rights added_time changed_time revoked_time",
		allRights+"|"+m.f.Start.String()+"||", joined("view", noon(1), "", noon(4)), joined(allRights, noon(1), noon(3), ""))
	wantRows(t, dir, "keys", people+"valid_from valid_until",
		"|", joined(noon(2), noon(9)), "|9999-12-31T00:00:00.000+08:00")
	wantRows(t, dir, "keys", people+"limit_tonnes limit_yuan day_limit_tonnes day_limit_yuan", "|||", "|||", "1|2.00||4.00")
	if got := strings.Join(rowsOf(t, dir, "keys")[0], ","); !strings.HasPrefix(got, "key,party,person,added_height,revoked_height,") {
		t.Errorf("the released columns have moved: %s", got)
	}
	var granted []string
	for _, r := range readCSV(t, dir, "operations") {
		if _, rights, found := strings.Cut(r["fields"], `"rights":`); found {
			granted = append(granted, strings.Split(rights, ",")[0])
		}
	}
	if !slices.Equal(granted, []string{"16", "0"}) {
		t.Errorf("operations has the rights %v", granted)
	}
}

// A new field of a key needs a column here. If it can change, keys.go must also follow its changes.
func TestKeysHasEveryField(t *testing.T) {
	columnOf := map[string]string{
		"Key": "key", "AddedHeight": "added_height", "RevokedHeight": "revoked_height", "Rights": "rights", "Person": "person",
		"ValidFrom": "valid_from", "ValidUntil": "valid_until",
		"Tonnes": "limit_tonnes", "Amount": "limit_yuan", "DayTonnes": "day_limit_tonnes", "DayAmount": "day_limit_yuan",
	}
	m, _ := clockMarket(t)
	header := rowsOf(t, m.exported(), "keys")[0]
	for _, record := range []reflect.Type{reflect.TypeFor[tx.KeyRecord](), reflect.TypeFor[tx.KeyLimit]()} {
		for field := range record.Fields() {
			if field.Type != reflect.TypeFor[*tx.KeyLimit]() && !slices.Contains(header, columnOf[field.Name]) {
				t.Errorf("keys has no column for %s.%s", record.Name(), field.Name)
			}
		}
	}
}

func TestKeyHistory(t *testing.T) {
	m, _ := clockMarket(t)
	li := key("li").Public()
	m.goTo(2)
	m.does("e0", &tx.AddKey{Key: m.proven("e0", "li", tx.ProvenKey{Person: "Li", Rights: uint32(tx.RightView)})})
	m.does("e0", &tx.AddKey{Key: m.proven("e0", "temp", tx.ProvenKey{Person: "Temp", ValidFrom: noon(4), ValidUntil: noon(5)})})
	m.goTo(4)
	prepared := m.signs("e0", "e0", &tx.Prepare{Operations: []tx.Operation{
		{Operation: &tx.Operation_SetKeyRights{SetKeyRights: &tx.SetKeyRights{Key: li, Rights: uint32(tx.RightTreasury)}}},
	}})
	m.goTo(6)
	m.signs("e0", "e0/2", &tx.Approve{Prepared: prepared})
	m.does("e0", &tx.SetKeyLimit{Key: li, Amount: 500})
	m.ask("e0", "no-rights", &tx.SetKeyRights{Key: li, Rights: 64})
	m.goTo(8)
	m.does("e0", &tx.RevokeKey{Key: li}, &tx.AddKey{Key: m.proven("e0", "li/new", tx.ProvenKey{Person: "Li"})})
	m.goTo(10)
	m.does("e0", &tx.SetKeyLimit{Key: key("li/new").Public()}, &tx.SetKeyLimit{Key: key("e0/2").Public(), Amount: 900})
	m.goTo(12)
	m.cosigner = "ministry"
	m.does("registry", &tx.RecoverKeys{Party: "e0", Document: "K-1", Keys: []tx.ProvenKey{
		m.proven("e0", "wang", tx.ProvenKey{Person: "Wang"}), m.proven("e0", "b/new", tx.ProvenKey{Person: "e0-B"}),
	}})
	m.does("registry", &tx.CloseAccount{Party: "hunan", Document: "C-1"})
	m.goTo(14)
	dir := m.exported()

	const a, b = "e0-A all", "e0-B all"
	wantSigners(t, dir, "e0", 1, a, b)
	wantSigners(t, dir, "e0", 3, a, b, "Li view")
	wantSigners(t, dir, "e0", 5, a, b, "Li view", "Temp all")
	wantSigners(t, dir, "e0", 6, a, b, "Li view", "Li treasury", "Li treasury 5.00")
	wantSigners(t, dir, "e0", 7, a, b, "Li treasury 5.00")
	wantSigners(t, dir, "e0", 9, a, b, "Li all 5.00")
	wantSigners(t, dir, "e0", 11, a, b+" 9.00", "Li all")
	wantSigners(t, dir, "e0", 14, "Wang all", b+" 9.00")
	wantSigners(t, dir, "e0", 15) // after the end of the exported history
	wantSigners(t, dir, "hunan", 11, "hunan-A all", "hunan-B all")
	wantSigners(t, dir, "hunan", 13)
	// A revoked key keeps the limit that it last had, although its person's was lifted later.
	wantRows(t, dir, "keys", "person=Li rights limit_yuan", "treasury|5.00", allRights+"|")

	operations := map[string]string{"": "genesis"}
	for _, r := range readCSV(t, dir, "transactions") {
		operations[r["registration_number"]] = r["operations"]
	}
	causes := map[string]bool{}
	for _, r := range readCSV(t, dir, "key_history") {
		causes[operations[r["registration_number"]]] = true
	}
	const want = "[AddKey Approve RecoverKeys RevokeKey+AddKey SetKeyLimit SetKeyLimit×2 genesis]"
	if got := fmt.Sprint(slices.Sorted(maps.Keys(causes))); got != want {
		t.Errorf("the rows name the transactions %s, want %s", got, want)
	}
}

// Rights that are granted and taken back within one block can be used in between.
func TestKeyHistoryWithinBlock(t *testing.T) {
	m, _ := clockMarket(t)
	m.goTo(2)
	m.ask("e0", "add", &tx.AddKey{Key: m.proven("e0", "li", tx.ProvenKey{Person: "Li"})})
	for i, rights := range []tx.Right{tx.RightView, tx.RightTrade, tx.RightView} {
		m.ask("e0", fmt.Sprint("set", i), &tx.SetKeyRights{Key: key("li").Public(), Rights: uint32(rights)})
	}
	m.block(0)
	wantRows(t, m.exported(), "key_history", "person=Li rights", allRights, "view", "trade", "view")
}

// The ministry's keys change 14 days after their recovery, unless it is stopped.
func TestKeyHistoryOfMinistry(t *testing.T) {
	m, _ := clockMarket(t)
	keysOf := func(party, first, second string) []tx.ProvenKey {
		return []tx.ProvenKey{
			m.proven(party, first, tx.ProvenKey{Person: first}), m.proven(party, second, tx.ProvenKey{Person: second}),
		}
	}
	m.goTo(1)
	auditors := keysOf("auditor", "auditor", "auditor/2")
	m.does("ministry", &tx.OpenAccount{Id: "auditor", Role: tx.Auditor, Name: "Auditor", Keys: auditors})
	m.cosigner = "exchange+auditor"
	m.does("registry", &tx.RecoverKeys{Party: "ministry", Document: "K-1", Keys: keysOf("ministry", "X", "Y")})
	m.goTo(3)
	m.does("ministry", &tx.StopRecovery{})
	m.does("registry", &tx.RecoverKeys{Party: "ministry", Document: "K-2", Keys: keysOf("ministry", "V", "W")})
	wantRows(t, m.exported(), "key_history", "party=ministry person", "ministry-A", "ministry-B")
	m.goTo(20)
	dir := m.exported()
	wantSigners(t, dir, "auditor", 2, "auditor all", "auditor/2 all")
	wantSigners(t, dir, "ministry", 16, "ministry-A all", "ministry-B all")
	wantSigners(t, dir, "ministry", 18, "V all", "W all")
}
