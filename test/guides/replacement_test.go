//go:build unix

package guides

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/internal/browsertest"
	"carbonledger/test/process"
)

// The client and the backup speak TLS, and know only the genesis document, its policy and the founders' names.
const replacementSetup = `
t_network 5
for v in wuhan-1 wuhan-2 shanghai-1 shanghai-2 beijing-1; do
  apis="${apis:+$apis,}$v=$(t_setting $v api-listen)"
  logs="${logs:-} $v=https://$(t_setting $v http-listen)"
done
printf 'genesis = "net/genesis.toml"\napi = "%s"\ntls = true\n' "$apis" >client.toml
pay() {
  t_both bank deposit --to entity-1 --yuan 1.00 --reference $1 --out $1.tx --config client.toml &&
  carbonledger submit $1.tx --config client.toml &&
  carbonledger receipt get $1.tx --party entity-1 --key net/keys/entity-1.key --out $1.proof --config client.toml &&
  carbonledger receipt verify $1.proof --policy net/policy.txt --config client.toml
}
pay first
carbonledger archive $logs --follow 500ms --to backup --policy net/policy.txt --config client.toml \
  --party auditor --key net/keys/auditor.key >backup.log 2>&1 & backup=$!
( (n=0; while [ ! -e stop ] && pay load-$((n += 1)); do :; done; touch stopped) >load.log 2>&1 & )
`

const replacementChecks = `
test ! -e stopped
kill -0 $backup
touch stop
t_await test -e stopped
pay last
carbonledger query policy --config client.toml >today.txt
for policy in net/policy.txt today.txt; do
  for proof in first.proof last.proof; do carbonledger receipt verify $proof --policy $policy; done
done
backed_up() { [ "$(sed -n 2p backup/checkpoint)" -gt "$(sed -n 's/^index //p' last.proof)" ]; }
t_await backed_up
if grep 'stays at size' backup.log; then exit 1; fi
carbonledger audit backup --policy net/policy.txt --config client.toml
carbonledger web --listen 127.0.0.1:8080 --log "http://$(t_setting beijing-2 http-listen)" --config client.toml >web.log 2>&1 &
`

// TestReplaceAllValidators runs the manual's "A lost machine" for each of five founders under load.
func TestReplaceAllValidators(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile(filepath.Join(root, "docs/operators/maintenance.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(text), "\n### A lost machine\n")
	section, _, _ = strings.Cut(section, "\n##")
	manual, err := page{text: section}.steps()
	if err != nil || len(manual) == 0 {
		t.Fatalf("%d steps in the manual: %v", len(manual), err)
	}
	steps, all := []step{{where: "setup", commands: replacementSetup}}, replacementChecks
	for i, v := range [][3]string{
		{"beijing-1", "beijing-2", "Beijing"}, {"shanghai-1", "shanghai-3", "Shanghai"}, {"wuhan-1", "wuhan-3", "Wuhan"},
		{"shanghai-2", "shanghai-4", "Shanghai"}, {"wuhan-2", "wuhan-4", "Wuhan"},
	} {
		names := strings.NewReplacer("beijing-1", v[0], "beijing-2", v[1], "Beijing", v[2], "tcp/7004", fmt.Sprint("tcp/", 7004+i))
		for _, s := range manual {
			steps = append(steps, step{where: v[0] + ", " + s.where, commands: names.Replace(s.commands), output: s.output})
		}
		// The operator moves to a machine that stays.
		steps = append(steps, step{where: v[0], commands: "cp net/beijing-2.toml carbonledger.toml\n"})
		all += names.Replace(section)
	}
	s := newGuideShell(t, all)
	for _, step := range append(steps, step{where: "checks", commands: replacementChecks}) {
		if err := s.run(step.commands, step.output); err != nil {
			t.Fatalf("%s: %v", step.where, err)
		}
	}
	t.Run("browser", func(t *testing.T) {
		browser, site := browsertest.Start(t), s.fit("http://127.0.0.1:8080")
		process.Until(t, "the site serves", func() error { return process.Get(site + "/en/verify") })
		founders, err := os.ReadFile(filepath.Join(s.dir, "net/policy.txt"))
		if err != nil {
			t.Fatal(err)
		}
		for whose, policy := range map[string]string{"the founders'": string(founders), "the site's": ""} {
			for _, receipt := range []string{"first.proof", "last.proof"} {
				if ok, text := browsertest.Verify(browser, t, site, filepath.Join(s.dir, receipt), policy); !ok {
					t.Errorf("%s under %s policy: %s", receipt, whose, text)
				}
			}
		}
	})
}
