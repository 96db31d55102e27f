package desk_test

import (
	"crypto/rand"
	"slices"
	"testing"

	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

func TestInboxListsAbridgeLargeRequests(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	o := newOffice(newNetwork(t, ""))
	key := o.key("bank")
	c := inbox.Client{Service: documents.Client{URLs: []string{o.url}}.As(o.Domain, "bank", key), Domain: o.Domain}
	send := func(transactions ...[]tx.Operation) {
		var parts []cosigning.Part
		for _, operations := range transactions {
			body := &tx.Body{ChainId: "other", Party: "bank", Reference: rand.Text(), Operations: operations}
			raw, err := tx.NewTransaction(o.Domain, body, key)
			must(t, err)
			parts = append(parts, cosigning.Part{Signed: raw})
		}
		series, err := inbox.ReadSeries(o.Domain, parts)
		must(t, err)
		_, err = c.Post(t.Context(), series, inbox.Envelope{To: []string{"registry"}})
		must(t, err)
	}
	deposit := func(party string, amount tx.Fen) []tx.Operation {
		return []tx.Operation{{Operation: &tx.Operation_Deposit{Deposit: &tx.Deposit{Party: party, Amount: amount}}}}
	}
	table := slices.Repeat(deposit("entity-2", 100), 2000)
	send(table, table, table, table, table, deposit("entity-1", 500_00))
	readings := &tx.FileEvidence{Readings: make([]tx.Reading, 29_000)}
	send([]tx.Operation{{Operation: &tx.Operation_FileEvidence{FileEvidence: readings}}})

	p := o.seat("registry")
	for _, path := range []string{"en/", "en/review"} {
		list := p.get(path)
		contains(t, list.text(), "large request that begins with")
		p.doesNotSee(list, "5.00") // the sum of the operations that a list keeps
	}

	// The check for a repetition reads the part that a list leaves out.
	sender := o.seat("bank")
	contains(t, sender.get("en/").text(), "does not count the content of large open requests")
	contains(t, sender.propose(depositForm, depositOf500...).text(), "The same action already waits")
}
