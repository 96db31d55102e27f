package cli_test

import (
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/pagetest"
	"carbonledger/cli/localnet"
	"carbonledger/internal/longtest"
)

func TestKeyRightsChangeAtOnce(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	s := clitest.NewSolo(t)
	set := func(flags string) []string {
		command := []string{"key", "rights", localnet.PartyKeyPath(s.Dir, "entity-1"), "--yes"}
		return s.As("entity-1", append(command, strings.Fields(flags)...)...)
	}
	refused := func(args []string, want string) {
		t.Helper()
		result := clitest.Run(args...)
		pagetest.RequireShown(t, result.Out+result.Err, want)
	}
	for flags, want := range map[string]string{
		"": "required flags:\n      --rights", "--rights=": "key revoke", "--rights sign": "use prepare",
	} {
		clitest.MustFail(t, exit.BadUsage, want, set(flags)...)
	}
	refused(set("--rights all"), "NOTHING_CHANGED")
	refused(set("--rights view"), "TOO_FEW_PERSONS")

	clitest.MustRun(t, set("--rights view,prepare")...)
	pagetest.RequireShown(t, clitest.MustRun(t, s.As("entity-1", "query", "party", "entity-1")...), "prepare,view")
	refused(set("--rights all"), "MISSING_RIGHT")

	holdings := s.As("entity-1", "query", "holdings", "entity-1")
	clitest.MustRun(t, holdings...)
	clitest.MustRun(t, set("--rights prepare")...)
	refused(holdings, "right to read")
}
