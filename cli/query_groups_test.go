package cli_test

import (
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
)

func TestGroups(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	s := clitest.Traded(t)
	s.Does("verifier", "verification", "record", "--entity", "entity-2", "--year", "2022", "--tonnes", "2,000", "--report", clitest.TextFile(t, "r"))
	s.Does("region", "obligation", "set", "--entity", "entity-2", "--year", "2022", "--tonnes", "2,000")
	for _, firm := range []string{"entity-1", "entity-2"} {
		s.Does("registry", "account", "group", firm, "--group", "青岚", "--document", "G-1")
	}
	expect := func(party, query, want string) {
		t.Helper()
		out := clitest.MustRun(t, s.As(party, append([]string{"query", "--json"}, strings.Fields(query)...)...)...)
		if !strings.Contains(out, want) {
			t.Errorf("%s asks for %s and gets %s, want %s", party, query, out, want)
		}
	}
	// entity-1 has 3,190 t and no obligation. entity-2 owes 2,000 t and has 1,500 t and 45 CCER.
	both := `"groups":[{"group":"青岚","members":2,"due":2000,"covered":0,"usable":4690,"surplus":3190,"deficit":455,"net":2735}]`
	for _, party := range []string{"registry", "ministry", "region"} {
		expect(party, "groups 2022", both)
	}
	for _, party := range []string{"entity-1", "exchange", "bank", "court"} {
		clitest.MustFail(t, exit.Failed, "ListGroupPositions", s.As(party, "query", "groups", "2022")...)
	}
	expect("entity-1", "group-members", `"members":[{"party":"entity-1","group":"青岚","document":"G-1"}]`)
	clitest.MustFail(t, exit.Failed, "entity-2", s.As("entity-1", "query", "group-members", "entity-2")...)
	expect("exchange", "group-members --limit 1 --all", `{"party":"entity-1","group":"青岚","document":"G-1"},{"party":"entity-2"`)

	s.Does("registry", "account", "group", "entity-1", "--group", "Other", "--document", "G-2")
	expect("registry", "groups 2022 --limit 1", `"total":2,"complete":false`)
	expect("registry", "groups 2022 --limit 1 --all", `"net":3190},{"group":"青岚","members":1`)
	s.Does("registry", "account", "group", "entity-1", "--document", "G-3")
	expect("registry", "groups 2022 --group Other", `"total":0`)
}
