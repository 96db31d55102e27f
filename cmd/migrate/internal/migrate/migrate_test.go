package migrate

import (
	"bytes"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"carbonledger/genesis"
	"carbonledger/tx"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func key(t *testing.T, n byte) tx.PublicKey {
	k, err := tx.NewPrivateKey(tx.Ed25519, bytes.Repeat([]byte{n}, 32))
	must(t, err)
	return k.Public()
}

// input is a ledger that test/migration exported, and what a new network adds to it.
type input struct {
	old     *Ledger
	network tx.Founding
	keys    map[string][]tx.PublicKey
}

func newInput(t *testing.T) *input {
	content, err := os.ReadFile("testdata/ledger.json")
	must(t, err)
	in := &input{keys: map[string][]tx.PublicKey{}}
	in.old, err = Parse(content)
	must(t, err)
	in.network = tx.Founding{ChainID: "script-new", Start: in.old.Time, Validators: []tx.Validator{{
		Name: "a", Site: "A", Address: "/ip4/127.0.0.1/tcp/7070", Voter: true, NodeKey: key(t, 1).Key, CosignKey: key(t, 2).Key,
		IncarnationSha256: key(t, 3).Key, TlsKeySha256: key(t, 4).Key,
	}}}
	for i, party := range []string{"ministry", "exchange", "bank", "auditor", "verifier", "ccer-exchange", "court"} {
		in.keys[party] = []tx.PublicKey{key(t, byte(10+i))}
	}
	return in
}

func (in *input) party(id string) *tx.Party {
	return &in.old.Parties[slices.IndexFunc(in.old.Parties, func(p tx.Party) bool { return p.Id == id })]
}

// migrate goes through the genesis document, as the command does.
func (in *input) migrate() (*Plan, error) {
	plan, err := Convert(in.old, in.network, in.keys)
	if err != nil {
		return nil, err
	}
	text, err := genesis.Encode(&plan.Founding)
	if err != nil {
		return nil, err
	}
	document, err := genesis.Parse(text)
	if err != nil {
		return nil, err
	}
	plan.Founding = document.Founding()
	return plan, Rehearse(plan.Founding, &plan.Position)
}

func TestAccountsKeepTheirLimits(t *testing.T) {
	in := newInput(t)
	in.party("plant").Keys[1].ValidFrom = 1
	plan, err := in.migrate()
	must(t, err)
	ledger, err := book(t.TempDir(), plan.Founding, &plan.Position)
	must(t, err)
	defer ledger.Close()
	view, err := ledger.View()
	must(t, err)
	defer view.Close()
	for _, id := range []string{"plant", "entity-2", "mill", "registry"} {
		want := *in.party(id)
		want.OpenedHeight, want.Keys = 0, slices.DeleteFunc(want.Keys, func(k tx.KeyRecord) bool { return k.RevokedHeight != 0 })
		for i := range want.Keys {
			want.Keys[i].AddedHeight = 0
		}
		if got, _, err := view.Party(id); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %v, %v\nwant %v", got, err, want)
		}
	}
}

func TestWhatIsLeftOutIsNoted(t *testing.T) {
	in := newInput(t)
	in.old.Prepared = 2
	in.old.Cancellations[0].Booked = 0
	in.old.Parameters = append(in.old.Parameters,
		tx.ParameterValue{Name: "persons.BookOffset", From: 20240101, Value: "2"}, tx.ParameterValue{Name: "log.witnesses", From: 20240101, Value: "none"})
	in.party("registry").Policies = []tx.Policy{{Operation: "BookOffset", Persons: 2}}
	in.old.Obligations = append(in.old.Obligations, tx.Obligation{Entity: "closed", Year: 2022, Due: 70})
	plan, err := in.migrate()
	must(t, err)
	notes := strings.Join(plan.Notes, "\n")
	for _, want := range []string{"2 prepared", "4000 t of CCER are cancelled but not booked", "persons.BookOffset", "log.witnesses",
		"policy of registry", "closed account closed is not carried: 70 t were due", "account merged is closed"} {
		if !strings.Contains(notes, want) {
			t.Errorf("no %q in:\n%s", want, notes)
		}
	}
}

func TestRefusals(t *testing.T) {
	for want, change := range map[string]func(*input){
		"trading day 2025-01-02 is open": func(in *input) { in.old.OpenDay = 20250102 },
		"in orders or applications":      func(in *input) { in.old.Holdings[0].Pending = 1 },
		"unsettled trades":               func(in *input) { in.old.Money[0].Proceeds = 1 },
		"choose another":                 func(in *input) { in.network.ChainID = in.old.ChainID },
		"choose a later one":             func(in *input) { in.network.Start-- },
		"these have one: bank;":          func(in *input) { delete(in.keys, "bank") },
		"has no open account":            func(in *input) { in.keys["merged"] = []tx.PublicKey{key(t, 99)} },
		"every key has one owner":        func(in *input) { in.keys["bank"] = in.keys["court"] },
		"does not add up":                func(in *input) { in.old.Pledges[0].Tonnes = 1 << 40 },
		"UNKNOWN_COUNTERPARTY":           func(in *input) { in.party("entity-2").ClosedHeight = 9 },
		"TOO_FEW_PERSONS":                func(in *input) { in.party("plant").Policies[0].Persons = 3 },
		"BAD_POLICY":                     func(in *input) { in.party("plant").Policies[0].Operation = "Nothing" },
		"BAD_CONTACT":                    func(in *input) { in.party("plant").Contact = strings.Repeat("a", 201) },
		"is not a restriction":           func(in *input) { in.party("plant").Restriction = 7 },
	} {
		in := newInput(t)
		change(in)
		if _, err := in.migrate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	for _, text := range []string{"", "{}", "null", "[]", `{"ChainID":"a","Parties":[{}],"More":1}`} {
		if _, err := Parse([]byte(text)); err == nil {
			t.Errorf("%q is read as a ledger", text)
		}
	}
}
