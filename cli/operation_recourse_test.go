package cli_test

import (
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
)

func TestEverySignerReadsTheWayOut(t *testing.T) {
	o, dir := clitest.NewOffline(t), t.TempDir()
	const reopen = `It can be corrected with "ccer reopen"`
	direct, prepared := filepath.Join(dir, "direct"), filepath.Join(dir, "prepared")
	order := strings.Fields("order sign --side buy --instrument CEA22 --tonnes 5 --limit 79.50 --day 2024-01-02 --reference B")
	for _, c := range []struct {
		out, party, want string
		args             []string
	}{
		{"direct", "entity-1", reopen, []string{"ccer", "end", "1"}},
		{"cosigned", "entity-2", reopen, []string{"cosign", direct}},
		{"prepared", "entity-1", reopen, []string{"ccer", "end", "1", "--prepare"}},
		{"approved", "entity-1", reopen, []string{"approve", prepared}},
		{"order", "entity-1", `It can be withdrawn with "order withdraw"`, order},
	} {
		r := clitest.Run(o.As(c.party, append(c.args, "--yes", "--out", filepath.Join(dir, c.out))...)...)
		if r.Code != exit.Done || strings.Count(r.Err, c.want) != 1 || !strings.Contains(r.Err, "如有错误") {
			t.Errorf("%s: exit code %d, want %s once:\n%s", c.out, r.Code, c.want, r.Err)
		}
	}
}
