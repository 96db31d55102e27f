package api_test

import (
	"context"
	"fmt"
	"log"

	"carbonledger/node/api"
	"carbonledger/tx"
)

// Sign a transaction, submit it twice, and read the result. docs/reference/go-client.md shows how a real program gets
// the genesis document and its keys from files.
func ExampleClient_Submit() {
	network := api.StartPracticeNetwork()
	defer network.Stop()
	chain, keys := network.Genesis, network.Keys("bank")

	client, err := api.NewClient(api.ClientConfig{Addresses: network.Addresses, Domain: chain.Hash, Party: "bank", Key: &keys[0]})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()

	signed, err := tx.NewTransaction(chain.Hash, &tx.Body{
		ChainId: chain.ChainID, Party: "bank", Reference: "payment-1",
		Operations: []tx.Operation{{Operation: &tx.Operation_Deposit{Deposit: &tx.Deposit{Party: "e00", Amount: 100_00}}}},
	}, keys...)
	if err != nil {
		log.Fatal(err)
	}
	ctx := context.Background()
	for range 2 { // a retry returns the first receipt
		receipts, err := client.Submit(ctx, [][]byte{signed})
		if err != nil {
			log.Fatal(err) // after api.ErrUnknownOutcome, submit the same bytes again
		}
		fmt.Println(receipts[0].Reason, "at height", receipts[0].Height)
	}

	balances, err := client.ListMoney(ctx, &api.ListMoneyRequest{Party: "e00"})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("%d fen\n", balances.Money[0].Amount)
	// Output:
	// ACCEPTED at height 1
	// ACCEPTED at height 1
	// 10000 fen
}

// A rejection by the ledger is a receipt, not an error.
func ExampleClient_Submit_rejected() {
	network := api.StartPracticeNetwork()
	defer network.Stop()
	chain := network.Genesis

	client, err := api.NewClient(api.ClientConfig{Addresses: network.Addresses, Domain: chain.Hash})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()

	signed, err := tx.NewTransaction(chain.Hash, &tx.Body{
		ChainId: chain.ChainID, Party: "bank", Reference: "withdrawal-1",
		Operations: []tx.Operation{{Operation: &tx.Operation_Withdraw{Withdraw: &tx.Withdraw{Party: "e00", Amount: 5_00}}}},
	}, network.Keys("bank")...)
	if err != nil {
		log.Fatal(err)
	}
	receipts, err := client.Submit(context.Background(), [][]byte{signed})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(receipts[0].Reason, "have", receipts[0].Have, "want", receipts[0].Want)
	// Output: INSUFFICIENT_MONEY have 0 want 500
}

// Read a list page by page. Public data needs no key.
func ExampleClient_paging() {
	network := api.StartPracticeNetwork()
	defer network.Stop()

	client, err := api.NewClient(api.ClientConfig{Addresses: network.Addresses})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()

	request := &api.ListPartiesRequest{Role: tx.KeyEmittingEntity, Limit: 2}
	for {
		list, err := client.ListParties(context.Background(), request)
		if err != nil {
			log.Fatal(err)
		}
		for _, party := range list.Parties {
			fmt.Println(party.Id)
		}
		if list.Page.Complete {
			break
		}
		request.Cursor = list.Page.Cursor
	}
	// Output:
	// e00
	// e01
	// e02
}

// Follow a party's events. Store the number of the last one, and pass it as After to resume at any validator.
func ExampleClient_EachEvent() {
	network := api.StartPracticeNetwork()
	defer network.Stop()
	chain, keys := network.Genesis, network.Keys("bank")

	client, err := api.NewClient(api.ClientConfig{Addresses: network.Addresses, Domain: chain.Hash, Party: "bank", Key: &keys[0]})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()

	ctx := context.Background()
	for _, entity := range []string{"e00", "e01"} {
		signed, err := tx.NewTransaction(chain.Hash, &tx.Body{
			ChainId: chain.ChainID, Party: "bank", Reference: "payment-" + entity,
			Operations: []tx.Operation{{Operation: &tx.Operation_Deposit{Deposit: &tx.Deposit{Party: entity, Amount: 1_00}}}},
		}, keys...)
		if err != nil {
			log.Fatal(err)
		}
		if _, err := client.Submit(ctx, [][]byte{signed}); err != nil {
			log.Fatal(err)
		}
	}

	// Without Once, EachEvent waits for new events until ctx ends.
	err = client.EachEvent(ctx, &api.EventsRequest{Party: "bank", After: 0, Once: true}, func(e *api.Event) error {
		fmt.Println(e.Number, "deposit for", e.Operations[0].GetDeposit().Party)
		return nil
	})
	if err != nil {
		log.Fatal(err)
	}
	// Output:
	// 1 deposit for e00
	// 2 deposit for e01
}
