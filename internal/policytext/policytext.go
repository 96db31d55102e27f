// Package policytext writes the default policy of a log.
package policytext

import (
	"carbonledger/internal/voterchain"
	"carbonledger/tx/proof"
)

// Majority returns the policy that needs the log's key and more than half of the voters.
func Majority(origin string, logKey []byte, voters []voterchain.Voter) string {
	var names, keys []string
	for _, v := range voters {
		names, keys = append(names, v.Name), append(keys, proof.CosignerVKey(proof.CosignerName(origin, v.Name), v.Key[:]))
	}
	return proof.WritePolicy(proof.OriginVKey(origin, logKey), names, keys, len(names)/2+1)
}

// Of returns the policy of a chain's last set, which also accepts the earlier sets for their periods, and those of the
// logs that forced recoveries have ended for the entries that were kept.
func Of(origin string, chain voterchain.Chain, ended ...voterchain.Link) string {
	last := chain.Last()
	text := Majority(origin, last.LogKey[:], last.Voters)
	if len(chain) == 1 && len(ended) == 0 || chain.Encode() == nil {
		return text
	}
	text += "# Earlier validators, for the receipts of their time. Delete the next line to stop trusting their keys.\n" + chain.PolicyLine()
	earlier := "# The validators before each forced recovery. Receipts of entries that it did not keep are void.\n" +
		voterchain.Links(ended).PolicyLine()
	if len(ended) == 0 || len(text)+len(earlier) > proof.MaxPolicyBytes {
		return text
	}
	return text + earlier
}
