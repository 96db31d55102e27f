package state_test

import (
	"fmt"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/state/party"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// However many keys a governing party's record holds, no step towards safety is refused, and all four parties sign
// again after the dated keys have ended.
func TestRenewalWithAnyNumberOfKeys(t *testing.T) {
	longtest.Slow(t)
	for _, who := range simGovernors {
		for keys := 56; keys <= party.MaxKeys; keys++ {
			for _, steps := range []string{"", "add", "recover", "dated", "dated recover", "recover keep", "recover add"} {
				if who != "ministry" && steps != "" && steps != "add" { // only the ministry's recovery is ever pending
					continue
				}
				t.Run(fmt.Sprint(who, "/", keys, "/", steps), func(t *testing.T) {
					r := runSimulation(t, simOptions{version: state.ProtocolVersion, only: simDeadEnd}, func(r *simRun) {
						renewWith(t, r, who, keys, strings.Fields(steps))
					})
					if r.failure != nil {
						t.Error(r.failure)
					}
				})
			}
		}
	}
}

func renewWith(t *testing.T, r *simRun, who string, keys int, steps []string) {
	const end = int64(30 * rule.DayLength)
	sent := 0
	send := func(signers, format string, args ...any) {
		var by []string
		for _, signer := range strings.Fields(signers) {
			valid := r.validKeys(signer)
			by = append(by, valid[:min(2, len(valid))]...)
		}
		sent++
		operation := fmt.Sprintf(format, args...)
		r.replay(simSteps(fmt.Sprintf("%s s%d by=%s: %s", strings.Fields(signers)[0], sent, strings.Join(by, ","), operation)))
		if r.receipt.Reason != tx.Accepted && !t.Failed() {
			t.Errorf("%s: %s (%s)", operation, r.receipt.Reason, r.receipt.Subject)
		}
	}
	recoverKeys := func(suffix string) {
		signers := map[string]string{"ministry": "registry exchange auditor", "registry": "ministry"}[who]
		if signers == "" {
			signers = "registry ministry"
		}
		send(signers, "recover-keys party=%s doc=d keys=a%d%s,b%[2]d%[3]s", who, sent, suffix)
	}
	r.play(simStep{command: fmt.Sprintf("found version=%d start=20260105", state.ProtocolVersion)})
	send("ministry", "account id=auditor role=auditor keys=auditor,auditor/2")
	send(who, "%dx add-key key=d{n}::::%d ; revoke-key key=%s ; revoke-key key=%[3]s/2", keys-2, end, who)
	for _, step := range steps {
		switch {
		case step == "add" && len(r.party(who).Keys) < party.MaxKeys:
			send(who, "add-key key=undated")
		case step == "recover":
			recoverKeys("")
		case step == "dated":
			recoverKeys(fmt.Sprint("::::", end))
		case step == "keep":
			send(who, "stop-recovery")
		}
	}
	send("timekeeper", "clock day=20260301")
	if len(r.validKeys(who)) < 2 {
		recoverKeys("")
		recoverKeys("") // replaces the ministry's pending recovery
		send("timekeeper", "clock day=20260316")
	}
	for _, governor := range simGovernors {
		send(governor, "policy operation=RecoverKeys n=2")
	}
}
