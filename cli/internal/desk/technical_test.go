package desk_test

import (
	"bytes"
	"context"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"

	"carbonledger/cli/clitest"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/internal/editionfile"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/node/datadir"
	"carbonledger/tx"
)

func sources(t *testing.T, dir string, pairs ...string) []string {
	files, err := filepath.Glob(filepath.Join(dir, "*"))
	must(t, err)
	for _, file := range files {
		pairs = append(pairs, "source-content", "@"+file)
	}
	return pairs
}

func TestEditionFromTheDesk(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	o := newOffice(newNetwork(t, ""))
	first, second := o.seat("ministry"), o.seat("ministry-2")
	first.sign("en/actions/SetEdition", "Year", "2024", "Document", "E-1")
	check := second.propose(second.onlyRequest(), "do", "approve")
	contains(t, check.text(), "equals the edition that comes with this program")
	contains(t, second.post(check.path).text(), "Receipt")
	contains(t, first.post("en/actions/SetEdition", "Year", "2024", "Document", "E-2").text(), "nothing to publish")

	content, err := editionfile.Build(editionfile.Bundled(), 2025)
	must(t, err)
	interrupted, _, err := editionfile.Publish(content, "E-3")
	must(t, err)
	o.submit("ministry", "ministry ministry-2", interrupted)
	dir := t.TempDir()
	clitest.MustRun(t, "emission", "edition", "export", dir)
	draft := sources(t, dir, "Year", "2025", "Document", "E-3")
	contains(t, first.post("en/actions/AddEditionPage", draft[:len(draft)-2]...).text(), "cannot be used", "steps.json")
	contains(t, first.sign("en/actions/AddEditionPage", draft...).text(), "Receipt")
	contains(t, first.post("en/actions/SetEdition", draft...).text(), "nothing to publish")
}

func TestTechnicalFormsAgreeWithTheirCommands(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "")
	p := n.person("ministry")
	agree := func(command, operation, fields, content string) {
		t.Helper()
		tableReader{n, p, command, "actions/" + operation, fields}.agree(t, writeFile(t, "file", content))
	}
	key, node := n.key("entity-1").Public(), n.founding.Validators[0]
	agree("validator set-log-key --document D "+key.String(), "SetLogKey", "Document D source-content @FILE", "\ufeff"+key.String()+"\r\n")
	agree("validator set @FILE --voter", "SetValidator", "Validator-Voter yes source-content @FILE", datadir.FormatLine(node))
	for _, operation := range []string{"SetLogKey", "SetValidator"} {
		pointer := writeFile(t, "pointer", "@"+writeFile(t, "line", datadir.FormatLine(node)))
		contains(t, p.post("en/actions/"+operation, "source-content", "@"+pointer).text(), "The file must hold")
	}
	agree("ccer publish-methodology CCER-01-002 --text FILE", "PublishMethodology?methodology=CCER-01-002+V01", "TextSha256 @FILE", "text")
	agree("ccer set-limits CCER-01-002 --document D", "SetMethodologyLimits?methodology=CCER-01-002+V01", "Document D", "unused")
	contains(t, p.post("en/actions/SetMethodologyLimits", "methodology", "CCER-01-002 V02", "Document", "D").text(), "has no definition")
}

func TestOpeningPositionFromTheDesk(t *testing.T) {
	t.Parallel()
	n, dir := newNetwork(t, ""), t.TempDir()
	putFile(t, dir, "register.csv", "as_of,money_yuan,cumulative_tonnes,cumulative_amount_yuan\n2023-12-29,0,0,0\n")
	putFile(t, dir, "instruments.csv", "instrument,tonnes\nCEA23,1500\n")
	putFile(t, dir, "holdings.csv", "party,instrument,tonnes\nentity-1,CEA23,1400\n")
	registry := n.person("registry")
	contains(t, registry.post("en/actions/BringForward", sources(t, dir)...).text(), "cannot be used", "CEA23")
	putFile(t, dir, "holdings.csv", "party,instrument,tonnes\nentity-1,CEA23,1500\n")
	contains(t, registry.post("en/actions/BringForwardPage", sources(t, dir)...).text(), "not signed yet")
	signer, signed := registry, registry.sign("en/actions/BringForward", sources(t, dir)...)
	for _, name := range []string{"registry-2", "ministry", "ministry-2"} {
		next := n.person(name)
		signer, signed = next, next.sign("en/review/file", "request-content", "@"+signer.save(signed))
	}
	contains(t, registry.get("en/").text(), "Pages missing: 1")
	registry.sign("en/actions/BringForwardPage", sources(t, dir)...)
	contains(t, n.person("entity-1").get("en/account").text(), "CEA23 1,500")
}

func TestRecoveryPlanIsSignedWithoutANetwork(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := newNetwork(t, "")
	plan := &tx.Refound{Number: 1, Document: "MEE-41", Off: "fire", Validators: n.founding.Validators, Kept: tx.Kept{Height: 4321}}
	body, err := (&tx.Body{ChainId: n.founding.ChainID, Party: "ministry", Reference: "R", Salt: make([]byte, tx.SaltBytes),
		Operations: []tx.Operation{form.Wrap(plan)}}).Marshal()
	must(t, err)
	raw, err := (&tx.Transaction{Body: body}).Marshal()
	must(t, err)
	file := writeFile(t, "refound.tx", string(raw))
	for _, name := range []string{"ministry", "registry"} {
		config := n.config(name)
		config.Client.Addresses, config.Timeout = []string{closedAddress()}, 200*time.Millisecond
		p := sit(t, config)
		check := p.propose("en/actions/Refound", "source-content", "@"+file)
		contains(t, check.text(), "MEE-41", "4,321", "fire")
		contains(t, p.post(check.path+"/recovery").text(), "Pass the file on")
		file = p.save(check)
	}
	raw, err = os.ReadFile(file)
	must(t, err)
	_, err = tx.NewVerifier(n.Domain).Verify(raw)
	must(t, err)
	signed, err := tx.Decode(raw)
	must(t, err)
	if !bytes.Equal(signed.Transaction.Body, body) || len(signed.Transaction.Signatures) != 2 {
		t.Errorf("the file has another plan, or %d signatures", len(signed.Transaction.Signatures))
	}
}

// closedAddress is that of a server that has stopped.
func closedAddress() string {
	server := httptest.NewServer(nil)
	server.Close()
	return server.Listener.Addr().String()
}

// mixedPrograms reports voters of which shanghai-2 does not support protocol version 3.
type mixedPrograms struct{ *clitest.Solo }

func (m mixedPrograms) Status() api.StatusResponse {
	s := m.Solo.Status()
	s.Peers[1].Voter, s.Peers[2].Voter = true, true
	s.Known, s.Peers[1].Known = tx.KnownVersion{Validator: "wuhan-1", Version: 3}, tx.KnownVersion{Validator: "shanghai-1", Version: 3}
	return s
}

func TestNetworkChangesNameTheirRisks(t *testing.T) {
	t.Parallel()
	n := wrap(t, clitest.NewSoloOn(t, 2))
	server, err := api.NewServer(api.Config{Listen: "127.0.0.1:0", Name: "wuhan-1"}, mixedPrograms{n.Solo})
	must(t, err)
	server.SetProblem("")
	go server.Serve()
	t.Cleanup(func() { must(t, server.Shutdown(context.Background())) })
	n.Address = server.Address()
	p := n.person("ministry")
	contains(t, p.post("en/actions/SetProtocolVersion", "From", "2024-02-01").text(), "Upgrade shanghai-2 first")
	tableReader{n, p, "protocol set 3 --from 2024-02-01 --without shanghai-2", "actions/SetProtocolVersion",
		"From 2024-02-01 without-shanghai-2 yes"}.agree(t, writeFile(t, "unused", "x"))
	plan := p.propose("en/actions/SetProtocolVersion", "From", "2024-02-01", "without-shanghai-2", "yes")
	contains(t, plan.text(), "release 4f746d7 (0.677.0)")
	contains(t, p.propose("en/actions/RemoveValidator", "Name", "wuhan-1").text(), "LAST_VOTER")
	removal := tx.Body{Party: "ministry", Operations: []tx.Operation{form.Wrap(&tx.RemoveValidator{Name: "wuhan-1"})}}
	contains(t, mainText(p.signingPage("en", removal)), "Too few voters")
}
