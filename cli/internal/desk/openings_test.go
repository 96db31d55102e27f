package desk_test

import (
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/internal/longtest"
)

func TestOpeningKeepsTheApplicationAsProof(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := newNetwork(t, "one.person=on")
	service := n.documents().URL
	clerk, registry, auditor := computer(t, t.TempDir()), n.personAt(service, "registry"), n.personAt(service, "auditor")
	clerk.load(string(n.networkFile(service)))
	clerk.newKey("apply", "", "李伟")
	clerk.apply(newCode)
	code := clerk.letterCode()

	application := registry.linkTo(registry.get("en/openings"), newName)
	draft := registry.propose(application, "decision", "open", "code", code, "attachments", "@"+writeFile(t, "licence.pdf", "the licence"))
	contains(t, draft.text(), code, "application-", "licence.pdf", "application.json", "The account, its opener, the ministry and auditors")
	registry.post(draft.path)
	contains(t, clerk.get("en/").text(), "Your account is ready")
	contains(t, registry.get(application).text(), "The account is open")

	folder := auditor.linkTo(auditor.get("en/firms/"+newCode), "Proof for the opening")
	auditor.opens(folder, "the licence")
	kept := auditor.get(auditor.linkTo(auditor.get(folder), "application.json"))
	contains(t, kept.html, "carbonledger-key-request/1", newName, `"application"`)
	if province := n.personAt(service, "region"); strings.Contains(province.get(folder).text(), "licence.pdf") {
		t.Error("the province reads the proof")
	}
}

func TestOpeningBeforeVersion4NamesNoProof(t *testing.T) {
	t.Parallel()
	n, clerk := wrap(t, clitest.NewSoloOn(t, 3, "--parameter", "one.person=on")), computer(t, t.TempDir())
	clerk.load(string(n.networkFile()))
	clerk.newKey("apply", "", "李伟")
	clerk.apply(newCode)
	registry := n.person("registry")
	for _, path := range []string{"en/openings/file", "en/actions/OpenAccount"} {
		if strings.Contains(registry.get(path).text(), "Proof for the opening") {
			t.Errorf("%s asks for a proof that the network refuses", path)
		}
	}
	registry.sign("en/openings/file", "file-content", clerk.keyRequest(), "code", clerk.letterCode())
	contains(t, clerk.get("en/").text(), "Your account is ready")
}
