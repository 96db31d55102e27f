package access

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestARecoveryIsNotedOnce(t *testing.T) {
	for _, name := range []string{"XDG_CACHE_HOME", "HOME", "LocalAppData"} {
		t.Setenv(name, t.TempDir())
	}
	const genesis = "../../genesis/testdata/genesis.toml"
	for i, c := range []struct {
		genesis, party string
		recovery       uint32
		notes          int
	}{
		{genesis, "bank", 1, 1}, {genesis, "bank", 1, 0}, {genesis, "plant", 1, 1}, {genesis, "bank", 2, 1},
		{"", "bank", 1, 1}, {"", "bank", 1, 1}, // the network is unknown
	} {
		var stderr strings.Builder
		cmd := &cobra.Command{}
		cmd.SetErr(&stderr)
		note := (&Flags{Genesis: c.genesis, Party: c.party}).noteOf(cmd)
		note(c.recovery, 7)
		note(c.recovery, 7)
		if got := strings.Count(stderr.String(), "forced recovery"); got != c.notes {
			t.Errorf("command %d printed %d notes, want %d", i+1, got, c.notes)
		}
	}
}
