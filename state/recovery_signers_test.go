package state_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/internal/voterchain"
	"carbonledger/tx"
)

// TestLinksAgreeWithTheLedger tries every subset of each signing party's keys. A link must verify exactly if the ledger
// accepts the signatures of the valid keys among them.
func TestLinksAgreeWithTheLedger(t *testing.T) {
	longtest.Slow(t)
	s := newScript(t)
	s.open()
	defer s.close()
	parties := []string{"ministry", "registry", "auditor"}
	lines := []string{"ministry o1: account id=auditor role=auditor keys=auditor,auditor/2"}
	for _, party := range parties {
		// Two keys of one person with different rights, two approvers, a reader, a revoked key, and one that is not yet valid.
		for i, key := range []string{"3:1:Third", "4:2:Third", "5:2:Fifth", "6:16:Sixth", "7::Seventh", "8::Eighth:9000000", "9:2:Ninth"} {
			lines = append(lines, fmt.Sprintf("%s k%d: add-key key=%[1]s/%[3]s", party, i, key))
		}
		lines = append(lines, fmt.Sprintf("%s r: revoke-key key=%[1]s/7", party))
	}
	lines = append(lines, "ministry p: policy operation=Refound n=3")
	if out := s.apply(benchBlockOf(s, lines)); strings.Count(out, "ACCEPTED") != len(lines) {
		t.Fatal(out)
	}
	v, err := s.ledger.View()
	s.must(err)
	defer func() { s.must(v.Close()) }()
	ids, err := v.RecoveryParties()
	s.must(err)
	link := voterchain.Link{Chain: voterchain.Chain{voterchain.Beginning(&s.f, nil).Set()}}
	link.Signers, err = v.RecoverySigners(ids)
	s.must(err)
	attestation := voterchain.Attestation{Key: link.Chain[0].Voters[0].Key, Since: 1, Until: v.LogSize()}
	signature, err := s.key("cosign/n1").Sign(attestation.Message(s.f.LogOrigin, link.Signers))
	s.must(err)
	copy(attestation.Signature[:], signature)
	link.By = []voterchain.Attestation{attestation}
	refound := tx.Operation{Operation: &tx.Operation_Refound{Refound: s.refound(map[string]string{"validators": "n1+"})}}
	body := &tx.Body{ChainId: s.f.ChainID, Party: "ministry", Reference: "recovery", Operations: []tx.Operation{refound}}
	sign := func(names []string) []byte {
		var keys []tx.PrivateKey
		for _, name := range names {
			keys = append(keys, s.key(name))
		}
		raw, err := tx.NewTransaction(s.f.Hash, body, keys...)
		s.must(err)
		return raw
	}

	for _, party := range parties {
		verdicts := map[bool]int{}
		for subset := range 1 << 9 {
			signers := slices.DeleteFunc([]string{"ministry", "ministry/2", "ministry/5", "registry", "registry/2", "auditor", "auditor/2"},
				func(name string) bool { return strings.HasPrefix(name, party) })
			for i, suffix := range []string{"", "/2", "/3", "/4", "/5", "/6", "/7", "/8", "/9"} {
				if subset>>i&1 == 1 {
					signers = append(signers, party+suffix)
				}
			}
			link.Transaction = sign(signers)
			id, err := tx.TransactionID(s.f.Hash, link.Transaction)
			s.must(err)
			link.Applied, err = s.key("node/n1").Sign(voterchain.AppliedMessage(id))
			s.must(err)
			_, byLink := link.Verify(s.f.LogOrigin, func(voterchain.Chain, int) bool { return true })
			valid := slices.DeleteFunc(slices.Clone(signers), func(name string) bool { return name == party+"/7" || name == party+"/8" })
			if byLedger := v.VerifyRefounding(sign(valid)); (byLink == nil) != (byLedger == nil) {
				t.Errorf("%v: the link says %v, the ledger %v", signers, byLink, byLedger)
			}
			verdicts[byLink == nil]++
		}
		if verdicts[true] == 0 || verdicts[false] == 0 {
			t.Errorf("%s: %v", party, verdicts)
		}
	}
}
