//go:build linux

package campaign

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"carbonledger/node/api"
	"carbonledger/test/process"
)

// TestRefoundingRefused: what tired people do at night is refused by name, and nothing is lost.
func TestRefoundingRefused(t *testing.T) {
	t.Parallel()
	n := start(t, process.Options{Sites: process.ThreeSites()})
	wuhan, shanghai, beijing := n.Validators[0], n.Validators[1], n.Validators[2]
	n.fill(300)
	n.AwaitSame()
	genesis, key := n.Genesis, n.Path("some.key")
	n.command("keys", "new", "--work-factor", "10", key)
	plan := func(sources ...string) []string {
		return append([]string{"recover", "plan", "--genesis", genesis, "--document", "d", "--off", "o", "--log-key", n.command("keys", "show", key),
			"--out", filepath.Join(t.TempDir(), "refound.tx")}, sources...)
	}
	apply := func(r refounding, to *validator) []string {
		return []string{"recover", "apply", r.file, "--data", to.Dir, "--log-key", r.logKey, "--genesis", genesis}
	}
	n.refuses("is in use by process", plan(beijing.Dir)...)
	if n.command("query", "policy", "--api", beijing.API, "--genesis", genesis) == "" {
		t.Fatal("the running validator returns no policy")
	}
	n.Kill(n.Validators...)

	r := n.planOnly(beijing, shanghai)
	on := n.voter(r)
	other := shanghai
	if on == shanghai {
		other = beijing
	}
	asked := r
	asked.file = r.unsigned()
	n.refuses("is not signed", apply(asked, on)...)
	n.refuses("the refounding goes on with "+on.Name, apply(r, other)...)
	n.refuses("the refounding names another key of the log", "recover", "apply", r.file, "--data", on.Dir, "--log-key", key, "--genesis", genesis)
	// Nothing of that has touched them: all three are the register again.
	n.Start(n.Validators...)
	n.takes(wuhan)
	n.AwaitSame()
	n.Kill(n.Validators...)
	n.refuses("make a new plan", apply(r, on)...) // the register went on after the plan

	r = n.plan(beijing, shanghai)
	on = n.voter(r)
	n.apply(r, on)
	n.apply(r, on) // once more changes nothing
	n.Start(on)
	n.takes(on)
	n.Kill(on)
	contains(t, n.command(plan(wuhan.Dir, on.Dir, "--json")...), `"goes_on":"`+on.Name, `"before_refounding":1`)
	if _, err := os.Stat(filepath.Join(on.Dir, "before-refounding-1", "state")); err != nil {
		t.Error("the old stores are gone:", err)
	}

	// A client that knows the first refounding alone hears of the second one, once.
	knows := n.Client("auditor", on)
	n.apply(n.plan(on), on)
	n.Start(on)
	var news *api.RefoundedError
	if _, err := knows.Head(t.Context()); !errors.As(err, &news) || news.Number != 2 {
		t.Errorf("the first answer after a second refounding: %v", err)
	}
	if head, err := knows.Head(t.Context()); err != nil || head.Height == 0 {
		t.Errorf("the next answer: %v %v", head, err)
	}
}
