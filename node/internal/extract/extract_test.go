package extract

import (
	"slices"
	"testing"

	"carbonledger/state"
	"carbonledger/tx"
)

// documents is a ledger on which each freeze and pledge is that of the party whose name it has.
type documents struct{}

func (documents) FreezeHolder(document string) (string, error) { return document, nil }
func (documents) Pledgor(registration string) (string, error)  { return registration, nil }

func TestAudiencesExcludeStrangers(t *testing.T) {
	for _, r := range state.Rules() {
		// This panics on a field name that the operation lacks.
		op, _ := tx.NewOperation(r.Operation)
		if shown, err := visible(documents{}, &op, "stranger"); err != nil || shown != nil && !Public(&op) {
			t.Errorf("%s is shown to a party that it does not name: %v, %v", r.Operation, shown, err)
		}
	}
}

func entryOf(t *testing.T, receipt tx.Receipt, operations ...tx.Operation) []byte {
	t.Helper()
	key, err := tx.NewPrivateKey(tx.Ed25519, make([]byte, 32))
	if err != nil {
		t.Fatal(err)
	}
	raw, err := tx.NewTransaction(tx.Domain{}, &tx.Body{ChainId: "c", Party: "office", Reference: "r", Operations: operations}, key)
	if err != nil {
		t.Fatal(err)
	}
	receipt.Id, receipt.Height, receipt.Position, receipt.Index = make([]byte, 32), 2, 1, 7
	receipt.Party, receipt.Reference = "office", "r"
	entry, err := (&tx.OutcomeRecord{Height: 2, PreviousHash: make([]byte, 32), Transaction: raw, Receipt: &receipt}).Marshal()
	if err != nil {
		t.Fatal(err)
	}
	return entry
}

func deposit(party string) tx.Operation {
	return tx.Operation{Operation: &tx.Operation_Deposit{Deposit: &tx.Deposit{Party: party, Amount: 5}}}
}

func unfreeze(document string) tx.Operation {
	return tx.Operation{Operation: &tx.Operation_Unfreeze{Unfreeze: &tx.Unfreeze{Freeze: document, Tonnes: 5}}}
}

func TestMake(t *testing.T) {
	batch := entryOf(t, tx.Receipt{}, deposit("a"), deposit("b"), unfreeze("b"), unfreeze("a"))
	refused := entryOf(t, tx.Receipt{Reason: tx.InsufficientMoney, Subject: "money of a", Have: 3, Want: 5}, deposit("a"))
	for name, c := range map[string]struct {
		entry   []byte
		request Request
		whole   bool
		numbers []string
		sender  string
	}{
		"the sender reads its batch":        {entry: batch, request: Request{Party: "office"}, whole: true},
		"a party reads its own operations":  {entry: batch, request: Request{Party: "a"}, numbers: []string{"1", "4"}, sender: "office"},
		"a party not named learns no name":  {entry: batch, request: Request{Party: "c"}},
		"all of it concerns the party":      {entry: entryOf(t, tx.Receipt{}, deposit("a")), request: Request{Party: "a"}, whole: true},
		"figures are withheld from senders": {entry: refused, request: Request{Party: "office", WithholdFigures: true}, numbers: []string{"1"}, sender: "office"},
	} {
		c.request.Index = 7
		e, err := Make(documents{}, c.entry, c.request)
		if err != nil || (e == nil) != c.whole {
			t.Fatalf("%s: %v, %v", name, e, err)
		}
		if c.whole {
			continue
		}
		var numbers []string
		for _, o := range e.Operations {
			numbers = append(numbers, o.Number)
		}
		if !slices.Equal(numbers, c.numbers) || e.Receipt.Party != c.sender || e.Receipt.Have != 0 || RequestOf(e) != c.request {
			t.Errorf("%s: %v", name, e)
		}
	}
}

func TestPageHasOnlyOwnRows(t *testing.T) {
	pledge := tx.PledgeRecord{Registration: "P", Pledgor: "b", Pledgee: "a", Tonnes: 3}
	own := tx.OpeningPage{Holdings: []tx.OpeningHolding{{Party: "a", Tonnes: 1}}, Pledges: []tx.PledgeRecord{pledge}}
	page := own
	page.Holdings = append(page.Holdings, tx.OpeningHolding{Party: "b", Tonnes: 2})
	page.Money = []tx.OpeningMoney{{Party: "b", Amount: 4}}
	raw, err := page.Marshal()
	if err != nil {
		t.Fatal(err)
	}
	op := tx.Operation{Operation: &tx.Operation_BringForwardPage{BringForwardPage: &tx.BringForwardPage{Page: raw}}}
	e, err := Make(documents{}, entryOf(t, tx.Receipt{}, op), Request{Index: 7, Party: "a"})
	if err != nil {
		t.Fatal(err)
	}
	var got tx.OpeningPage
	if err := got.Unmarshal(e.Operations[0].Operation.GetBringForwardPage().Page); err != nil || !got.Equal(&own) {
		t.Errorf("the extract has %v, want %v (%v)", &got, &own, err)
	}
}
