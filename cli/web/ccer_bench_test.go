package web_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"testing"

	"carbonledger/cli/ccerdemo"
	"carbonledger/cli/clitest"
	"carbonledger/cli/localnet"
	"carbonledger/cli/web"
	"carbonledger/node/api"
	"carbonledger/state"
	"carbonledger/tx"
)

// BenchmarkCCER renders pages that are not cached, from a ledger on disk with 10,000 projects, through gRPC.
func BenchmarkCCER(b *testing.B) {
	const projects = 10_000
	must := func(err error) {
		b.Helper()
		if err != nil {
			b.Fatal(err)
		}
	}
	play := ccerdemo.Projects(projects)
	var limits []tx.SetParameter // the defaults allow one owner far fewer
	for _, name := range []string{"open.projects", "open.projects.yearly", "open.reports", "open.cancellations.yearly"} {
		limits = append(limits, tx.SetParameter{Name: name, From: ccerdemo.Start.Day(), Value: "1000000"})
	}
	n, err := localnet.Found(localnet.Options{
		Dir: b.TempDir(), P2PPorts: []int{1}, Sites: localnet.Sites(1), ChainID: "script-test", ScriptClock: true,
		Parties: play.Parties(), Instruments: []tx.Instrument{{Code: "CEA24", Vintage: 2024}}, Start: ccerdemo.Start, Parameters: limits,
	})
	must(err)
	ledger, err := state.Open(filepath.Join(n.Dir, "ledger"), n.Document.Founding(), tx.NewVerifier(n.Document.Hash()), state.Options{})
	must(err)
	defer ledger.Close()
	solo := &clitest.Solo{Ledger: ledger}
	for step, err := range play.Steps(n.Document.ChainID, n.Document.Hash()) {
		must(err)
		receipts, err := solo.Submit(b.Context(), step.Transactions)
		must(err)
		for i := range receipts {
			if r := receipts[i].Rejection(); r != nil {
				b.Fatal(r)
			}
		}
	}
	server, err := api.NewServer(api.Config{Listen: "127.0.0.1:0", Name: "wuhan-1"}, solo)
	must(err)
	server.SetProblem("")
	go func() { _ = server.Serve() }()
	defer func() { must(server.Shutdown(context.Background())) }()
	client, err := api.NewClient(api.ClientConfig{Addresses: []string{server.Address()}})
	must(err)
	defer client.Close()
	for _, page := range [][2]string{
		{"project", "/en/ccer/projects/%06d?report=1"}, {"serial", "/en/ccer/serial?q=CCER.%06d.2022:50"}, {"overview", "/en/ccer?%d"},
	} {
		b.Run(page[0], func(b *testing.B) {
			for i := 0; b.Loop(); i++ {
				w := httptest.NewRecorder()
				(&web.Site{Client: client}).Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, fmt.Sprintf(page[1], 1+i*7919%projects), nil))
				if w.Code != http.StatusOK {
					b.Fatalf("status %d", w.Code)
				}
			}
		})
	}
}
