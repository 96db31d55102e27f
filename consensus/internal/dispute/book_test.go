package dispute

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/internal/doublesign"
	"carbonledger/tx"
)

// The histories "ours" and "theirs" have the same blocks below this height.
const parting = 10

var domain = tx.Domain{1}

func keyOf(name string) tx.PrivateKey {
	seed := sha256.Sum256([]byte(name))
	key, err := tx.NewPrivateKey(tx.Ed25519, seed[:])
	if err != nil {
		panic(err)
	}
	return key
}

func hashOf(history string, height uint64) tx.ID {
	if height < parting {
		history = "ours"
	}
	return sha256.Sum256(fmt.Append(nil, history, height))
}

func sign(name, history string, height uint64) tx.Attestation {
	hash := hashOf(history, height)
	a := tx.Attestation{Validator: name, Height: height, Hash: hash[:], Stored: tx.Stored{Executed: height}}
	if history == "ours" { // a recovery may have come between
		a.Stored.Executed += 100
	}
	var err error
	if a.Signature, err = keyOf(name).Sign(tx.AttestMessage(domain, &a)); err != nil {
		panic(err)
	}
	return a
}

// replica is the voter n1, with the history "ours".
type replica struct {
	*Book
	t          *testing.T
	voters     []tx.Validator
	recoveries []tx.Refound
}

func newReplica(t *testing.T, voters int, head uint64) *replica {
	r := &replica{t: t}
	for i := range voters {
		name := fmt.Sprint("n", i+1)
		r.voters = append(r.voters, tx.Validator{Name: name, Voter: true, NodeKey: keyOf(name).Public().Key})
	}
	r.open(Saved{}, head)
	return r
}

func (r *replica) open(saved Saved, head uint64) {
	r.Book = Open(Replica{
		Domain: domain,
		HashAt: func(height uint64) (tx.ID, bool, error) { return hashOf("ours", height), true, nil },
		Validator: func(name string) (tx.Validator, bool) {
			at := slices.IndexFunc(r.voters, func(v tx.Validator) bool { return v.Name == name })
			return r.voters[max(at, 0)], at >= 0
		},
		Voters:     func() []tx.Validator { return r.voters },
		Recoveries: func() ([]tx.Refound, error) { return r.recoveries, nil },
		Changed:    func() {},
	}, saved)
	r.advance(head)
}

func (r *replica) restart(head uint64) {
	raw, err := json.Marshal(r.Save())
	var saved Saved
	if err != nil || json.Unmarshal(raw, &saved) != nil {
		r.t.Fatalf("cannot save the book: %v", err)
	}
	r.open(saved, head)
}

func (r *replica) advance(head uint64) { r.Advance(sign("n1", "ours", head), keyOf("n1").Public().Key) }

func (r *replica) report(history string, height uint64, names ...string) {
	for _, name := range names {
		r.Observe(sign(name, history, height), keyOf(name).Public().Key)
	}
}

func (r *replica) hear(from string, shown ...tx.Attestation) { r.Hear(from, Testimony{Ours: shown}) }

func (r *replica) want(when string, held bool, named ...string) {
	r.t.Helper()
	var got []string
	for _, p := range r.Proofs() {
		got = append(got, p.Validator())
	}
	if v := r.Verdict(); (v.Height != 0) != held || !slices.Equal(got, named) {
		r.t.Errorf("%s: the verdict is %+v, with proofs against %q", when, v, got)
	}
}

func TestDoubleSignerCountsForNeither(t *testing.T) {
	r := newReplica(t, 3, 12)
	r.report("ours", 12, "n2")
	r.report("theirs", 11, "n3")
	r.want("before the opponent's testimony", true)
	r.hear("n3", sign("n2", "theirs", 11))
	r.want("with signatures of different heights", true)
	r.hear("n2", sign("n2", "ours", 11))
	r.want("with signatures of one height", true, "n2")
	r.restart(5)
	r.want("during the replay", true, "n2")
	r.advance(20)
	r.report("ours", 20, "n2")
	r.want("after a restart", true, "n2")
}

func TestClaimAboveTheHead(t *testing.T) {
	r := newReplica(t, 3, 12)
	r.report("ours", 12, "n2")
	r.hear("n3", sign("n3", "theirs", 12), sign("n2", "theirs", 200))
	r.restart(12)
	r.hear("n3")
	r.want("far behind", true)
	r.advance(200)
	r.report("ours", 200, "n2")
	r.want("at the claimed height", true, "n2")
}

func TestMajorityGoesOnWithoutTheDoubleSigner(t *testing.T) {
	r := newReplica(t, 5, 12)
	r.report("ours", 12, "n2", "n3")
	r.hear("n5", sign("n5", "theirs", 12), sign("n2", "theirs", 12))
	r.want("with two honest voters", true, "n2")
	r.report("ours", 12, "n4")
	r.want("with three", false, "n2")
}

func TestLiarCannotStopAMajority(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newReplica(t, 3, 12)
		r.report("ours", 12, "n2")
		r.report("theirs", 12, "n3")
		time.Sleep(time.Second)
		r.Expire(time.Second)
		r.want("when its testimony is overdue", false)

		forged := sign("n3", "theirs", 12)
		forged.Validator = "n2"
		r.Hear("n3", Testimony{
			Ours:   []tx.Attestation{forged},
			Proofs: []doublesign.Proof{{NodeKey: r.voters[1].NodeKey, First: sign("n2", "ours", 12), Second: forged}},
		})
		r.want("after a forgery", false)

		r.hear("n3", sign("n2", "ours", 13))
		r.advance(13)
		r.want("once its claim can be checked", false)
		r.hear("n3", sign("n2", "ours", 14))
		r.want("after a second claim", false)

		r.report("ours", 13, "n3")
		r.advance(14)
		r.report("theirs", 14, "n3")
		r.want("when it differs again", false)
	})
}

func TestRepairedReplicaCountsAgain(t *testing.T) {
	r := newReplica(t, 3, 12)
	r.report("ours", 12, "n3")
	r.hear("n2", sign("n2", "theirs", 12))
	r.report("ours", 12, "n2")
	r.want("after the repair", false, "n2")
	r.advance(20)
	r.report("ours", 19, "n3")
	r.report("ours", 20, "n2")
	r.hear("n3", sign("n3", "theirs", 20), sign("n2", "theirs", 12))
	r.want("in a later dispute", false, "n2")
}

func TestRecoveryVoidsAttestations(t *testing.T) {
	r := newReplica(t, 3, 12)
	r.recoveries = []tx.Refound{{Validators: r.voters[1:2]}}
	r.recoveries[0].Kept.Height = parting - 1
	r.report("ours", 12, "n2")
	voided := sign("n2", "theirs", 12)
	r.Hear("n3", Testimony{
		Ours:   []tx.Attestation{sign("n3", "theirs", 12), voided, sign("n2", "theirs", 15)},
		Proofs: []doublesign.Proof{{NodeKey: r.voters[1].NodeKey, First: sign("n2", "ours", 12), Second: voided}},
	})
	r.want("with what the survivor signed before the recovery", false)
}

// TestRepairIsSeenFromFarBehind: the repaired replica's reports are above the head, so only an exchange can clear it.
func TestRepairIsSeenFromFarBehind(t *testing.T) {
	r := newReplica(t, 3, 12)
	repaired := r.voters[1]
	r.report("ours", parting-1, "n2")
	r.report("theirs", parting, "n2")
	question, _ := r.Question(repaired)
	for _, height := range question.Sign {
		r.hear("n2", sign("n2", "ours", height), sign("n3", "ours", 1000))
	}
	if r.Opposes(repaired) {
		t.Errorf("n2 is still an opponent after it has signed the heights %v", question.Sign)
	}
}

func TestDismissalDuringReplayLasts(t *testing.T) {
	r := newReplica(t, 3, 5)
	proof := doublesign.Proof{NodeKey: r.voters[1].NodeKey, First: sign("n2", "ours", 12), Second: sign("n2", "theirs", 12)}
	r.Hear("n3", Testimony{Proofs: []doublesign.Proof{proof}})
	r.want("with the proof", false, "n2")
	r.Dismiss(proof)
	r.Hear("n3", Testimony{Proofs: []doublesign.Proof{proof}})
	r.want("when a peer repeats it", false)
}

func TestQueryWithAnotherKeyChangesNothing(t *testing.T) {
	r := newReplica(t, 3, 12)
	r.report("theirs", 12, "n2")
	replaced := tx.Validator{Name: "n2", NodeKey: keyOf("other").Public().Key}
	r.Question(replaced)
	if r.Opposes(replaced) || r.Agreed(replaced) != 0 || !r.Opposes(r.voters[1]) {
		t.Error("the records of two keys were mixed up")
	}
}
