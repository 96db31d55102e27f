//go:build foreign

package foreign

import (
	"fmt"
	"strings"
	"testing"

	"carbonledger/test/process"
)

// TestWitnessesAfterARecovery: a witness that got the spare key beforehand cosigns the new log at once, although it has
// seen more of the old one. For the other, status prints what it needs, and the validator continues once it has that.
func TestWitnessesAfterARecovery(t *testing.T) {
	for _, need := range []int{1, 2} {
		t.Run(fmt.Sprint(need, " needed"), func(t *testing.T) {
			prepared, late := newWitness(t, "witness.example/prepared"), newWitness(t, "witness.example/late")
			witnesses := fmt.Sprintf("log.witnesses=%d prepared %s %s, late %s %s", need, prepared.vkey, prepared.url(), late.vkey, late.url())
			l := live{process.Found(t, process.Options{
				Sites: []string{"Wuhan"}, InitFlags: scriptClock("--parameter", witnesses), Env: []string{passphrase},
			})}
			v, spare := l.Validators[0], l.Path("spare.key")
			l.run("keys", "new", spare, "--work-factor=10")
			old, next := witnessed{l.Founding.LogOrigin, l.vkey()}, witnessed{origin: l.Founding.LogOrigin + "/2"}
			next.vkey = strings.TrimSpace(l.run("keys", "show", spare, "--log-origin", next.origin))
			prepared.start(t, old, next)
			unprepared := late.start(t, old)
			l.Start(v)
			kept := l.publish(3).Height
			l.publish(20)
			l.goBack(kept, spare)
			cosigned := func(w *witness) bool { return strings.Contains(checkpointOf(v), "\n— "+w.name+" ") }
			status := func() process.Result {
				return l.CLI.Run("status", "--api", v.API, "--data", v.Dir, "--genesis", l.Genesis)
			}
			last := l.deposits(1)
			if need == 1 {
				l.awaitEntry(last.Index)
			}
			process.Until(t, "status prints the key", func() error {
				if out := status().Output(); !strings.Contains(out, next.vkey) {
					return fmt.Errorf("it prints\n%s", out)
				}
				return nil
			})
			if cosigned(prepared) != (need == 1) || cosigned(late) {
				t.Errorf("while one witness lacks the key, the checkpoint is\n%s", checkpointOf(v))
			}

			unprepared.Kill()
			late.start(t, old, next)
			l.publish(30)
			if out := status().Must().Output(); !cosigned(prepared) || !cosigned(late) || strings.Contains(out, "witness") {
				t.Errorf("both witnesses have the key:\n%s\n%s", checkpointOf(v), out)
			}
		})
	}
}
