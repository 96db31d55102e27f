//go:build unix

package canary

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/state"
	"carbonledger/test/process"
)

var protocol = flag.Uint("protocol", uint(state.ProtocolVersion), "protocol version of the network")

func TestMain(m *testing.M) { os.Exit(process.Main(m)) }

func TestCanary(t *testing.T) {
	longtest.Slow(t)
	version := uint32(*protocol)
	t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
		n := start(t, version, 1)
		n.previewing = true
		for _, s := range slices.Concat(steps, laterSteps) {
			if s.since <= version {
				s.play(n)
			}
		}
		closeHistory(n)
		n.checkEveryOperationIsPlayed()
		n.visitAsEveryRole()
		n.previewing = false
		if version >= 3 {
			cosignersForesee(n)
		}
	})
	t.Run("guessing", func(t *testing.T) {
		t.Parallel()
		if version < 3 {
			t.Skip("it needs the operations of protocol version 3")
		}
		guessing(start(t, version, 1))
	})
	t.Run("open slot", func(t *testing.T) {
		t.Parallel()
		openSlot(start(t, version, 1))
	})
	t.Run("ended relations", func(t *testing.T) {
		t.Parallel()
		endedRelations(start(t, version, 1))
	})
}

func (n *network) checkEveryOperationIsPlayed() {
	for _, r := range state.Rules() {
		if r.Since <= n.version && !n.played[r.Operation] && !r.Audience.Public && withoutFigures[r.Operation] == "" {
			n.t.Errorf("no step sends %s: append one to steps that gives the canary a figure with it, "+
				"or say in withoutFigures why it has none", r.Operation)
		}
	}
}

func (n *network) visitAsEveryRole() {
	t := n.t
	// Wait until a checkpoint covers the whole history.
	_, err := n.client.GetProof(t.Context(), &api.GetProofRequest{Id: n.sent[len(n.sent)-1].receipt.Id})
	conn, dialErr := grpc.NewClient(n.Validators[0].API, grpc.WithTransportCredentials(insecure.NewCredentials()))
	must(t, err, dialErr)
	defer conn.Close()
	table, scanner := readRights(t), newScanner(t, n.figures)
	succeeded, lastRefusal, found := map[string]bool{}, map[string]string{}, map[*figure]bool{}
	var routes map[string]*route
	for _, reader := range n.readers() {
		reported := map[string]bool{}
		v := visit{n, reader, n.token(reader), func(endpoint, detail string, ok bool, answer []byte) {
			if succeeded[endpoint] = succeeded[endpoint] || ok; !succeeded[endpoint] {
				lastRefusal[endpoint] = fmt.Sprintf("%.200s: %.300q", detail, answer)
			}
			for _, f := range scanner.news(endpoint, detail, answer) {
				found[f] = true
				if !table.allows(n, reader, f) && !reported[endpoint+f.what] {
					reported[endpoint+f.what] = true
					t.Errorf("%q reads the canary's %s (%d) from %s: %.150s", reader, f.what, f.number, endpoint, detail)
				}
			}
		}}
		if routes == nil {
			routes = v.routes()
		}
		for _, s := range n.sent {
			if s.party == reader {
				answer, err := s.receipt.Marshal()
				must(t, err)
				v.got("first submission", s.receipt.Reference, true, answer)
			}
		}
		v.callMethods(conn, true)
		v.getRoutes(routes)
		v.getFiles()
		v.getDocuments()
		if reader == anonymous {
			v.crawlSite()
		} else if reader == "auditor" || !table.allows(n, reader, &figure{method: "Blocks"}) {
			v.export() // for the other readers of the whole log it is the same
		}
	}
	// The search means nothing where all requests failed, or a figure is in no answer at all.
	for endpoint, ok := range succeeded {
		if method := endpoint[strings.LastIndexAny(endpoint, "/ ")+1:]; !ok && foundSince[method] <= n.version {
			t.Errorf("%s succeeded for nobody: add to samples or steps what it needs. Last: %s", endpoint, lastRefusal[endpoint])
		}
	}
	for _, f := range n.figures {
		if !found[f] {
			t.Errorf("nobody reads the canary's %s (%d): it is not on the ledger, or in an encoding that the scanner lacks", f.what, f.number)
		}
	}
}
