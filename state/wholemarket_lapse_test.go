package state_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/state/rule"
)

// simGovernors can recover each other's keys. The closing driver signs for the first three with their founding keys.
var simGovernors = []string{"ministry", "registry", "exchange", "auditor"}

// simRenewalVersion is the first protocol version under which no end of a key is a dead end.
const simRenewalVersion = 4

// simKeyLife is how long after the founding a dated key ends, which is after all other business.
const simKeyLife = 4 * 365 * rule.DayLength

// dateGovernors gives the governing parties dated keys, and tries what would make the ledger depend on them.
func (w *simWorld) dateGovernors() {
	if w.head.ProtocolVersion < simRenewalVersion {
		return
	}
	w.send("ministry", "account id=auditor role=auditor keys=auditor,auditor/2")
	for _, party := range simGovernors {
		w.send(party, "add-key key=%s/a::::%d ; add-key key=%[1]s/b::::%[2]d", party, simKeyLife)
	}
	for range 4 {
		switch party := simPick(w, simGovernors...); w.random.IntN(3) {
		case 0:
			w.sendSigned(party, "", "policy operation=RecoverKeys n=%d", simPick(w, 2, 3))
		case 1:
			w.sendSigned("ministry", "", "parameter name=persons.RecoverKeys value=3 from=20290101")
		default:
			w.sendSigned(party, "", "add-key key=%s/$", party)
		}
	}
}

// validKeys names the keys with which a party can sign now.
func (r *simRun) validKeys(party string) (names []string) {
	for _, k := range r.party(party).Keys {
		if k.RevokedHeight == 0 && k.ValidFrom <= r.head.Time && (k.ValidUntil == 0 || r.head.Time <= k.ValidUntil) {
			names = append(names, strings.TrimPrefix(r.script.names[k.Key.String()], "key:"))
		}
	}
	return names
}

// sendSigned signs with all valid keys of a party and of its cosigners.
func (w *simWorld) sendSigned(party, cosigners, format string, args ...any) bool {
	var keys []string
	for _, signer := range strings.Fields(party + " " + cosigners) {
		if w.validKeys(signer) == nil {
			return false
		}
		keys = append(keys, w.validKeys(signer)...)
	}
	return w.send(party+" by="+strings.Join(keys, ","), format, args...)
}

// outliveKeys ends the closing driver. The governing parties give up as many undated keys as the ledger lets them, and
// every dated key lapses. It must then be possible to govern again. A wall clock would need too many blocks for that.
func (w *simWorld) outliveKeys() {
	if w.party("auditor").Id == "" || !w.head.Chain.ScriptClock {
		return
	}
	order := rand.New(rand.NewPCG(uint64(w.generated), 0))
	for _, i := range order.Perm(len(simGovernors)) {
		for _, k := range w.party(simGovernors[i]).Keys {
			if name := strings.TrimPrefix(w.script.names[k.Key.String()], "key:"); k.ValidUntil == 0 {
				w.sendSigned(simGovernors[i], "", "revoke-key key=%s", name)
			}
		}
	}
	last := w.head.Time
	for _, p := range w.parties {
		for _, k := range p.Keys {
			last = max(last, k.ValidUntil)
		}
	}
	w.moveClock(last.Day().Next(), 0, false)
	if !w.sendSigned("ministry", "", "add-key key=ministry/$") {
		w.sendSigned("registry", "exchange auditor", "recover-keys party=ministry keys=m/1,m/2,m/3 doc=$")
		w.moveClock((w.head.Time + 15*rule.DayLength).Day(), 0, false)
	}
	renewed := w.sendSigned("ministry", "", "recover-keys party=registry keys=r/1,r/2,r/3 doc=$") &&
		w.sendSigned("registry", "ministry", "recover-keys party=auditor keys=a/1,a/2,a/3 doc=$") &&
		w.sendSigned("ministry", "", "parameter name=prepared.days value=9 from=%d", w.head.Day.Next())
	if !renewed {
		panic(&simFailure{simDeadEnd, "keys", "nobody can renew the governing parties' keys after the dated ones have ended"})
	}
}

// The search finds the dead end that version 3 allows, and none from version 4 on.
func TestWholeMarketOutlivesDatedKeys(t *testing.T) {
	longtest.Slow(t)
	for _, version := range []uint32{3, state.ProtocolVersion} {
		failure := runSimulation(t, simOptions{version: version, only: simDeadEnd}, func(r *simRun) {
			r.play(simStep{command: fmt.Sprintf("found version=%d start=20260105 carry", version)})
			steps := []string{"ministry a: account id=auditor role=auditor keys=auditor,auditor/2"}
			for _, party := range simGovernors {
				steps = append(steps, fmt.Sprintf("%s b: 2x add-key key=%[1]s/d{n}::::%d", party, simKeyLife))
			}
			r.replay(simSteps(strings.Join(steps, "\n")))
			r.finish()
		}).failure
		if found := failure != nil; found != (version < simRenewalVersion) || found && failure.kind != "keys" {
			t.Errorf("version %d: %v", version, failure)
		}
	}
}
