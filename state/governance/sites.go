package governance

import (
	"slices"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

const ParameterSites = "sites.acknowledged"

// With 2 what anybody was told survives the loss of the leader's site, also where a majority
// votes there.
var sitesParameters = []*rule.Parameter{
	{Name: ParameterSites, Default: "1", Values: rule.Words("1", "2"),
		Means: "number of sites that must execute a block before its transactions are acknowledged", Source: rule.OperatorsChoice},
}

// checkVoters: somebody votes, and at two sites as long as the ledger asks for two, today
// or from a later day on. Without a second site nothing would be acknowledged any more,
// and the ministry could not change that.
func checkVoters(x *rule.Tx, all []tx.Validator, changed string) *tx.Rejection {
	sites := votingSites(all)
	if sites == 0 {
		return rule.About(tx.LastVoter, changed)
	}
	if need := sitesAsked(x); int64(sites) < need {
		return rule.Counted(tx.LastVoter, changed, sites, int(need))
	}
	return nil
}

// sitesAsked is the most that sites.acknowledged is today, or will be.
func sitesAsked(x *rule.Tx) int64 {
	need := x.WholeOn(ParameterSites, x.Today())
	for _, v := range rule.DecodeParameters(x.At(rule.KeyOf1(x.Key(), rule.RangeParameter, ParameterSites)).Value) {
		if later, _ := rule.ParseWhole(v.Value); v.From > x.Today() {
			need = max(need, later)
		}
	}
	return need
}

// AskOneSite takes back that two are asked for, today and later: who votes alone after a
// refounding would wait for another site for ever.
func AskOneSite(x *rule.Tx) {
	if sitesAsked(x) < 2 {
		return
	}
	for _, v := range rule.DecodeParameters(x.At(rule.KeyOf1(x.Key(), rule.RangeParameter, ParameterSites)).Value) {
		if v.From > x.Today() {
			x.PutParameter(&tx.SetParameter{Name: ParameterSites, From: v.From, Value: "1"})
		}
	}
	x.PutParameter(&tx.SetParameter{Name: ParameterSites, From: x.Today(), Value: "1"})
}

// CheckSites: the ministry does not ask for more sites than there are voters at.
func CheckSites(x *rule.Tx, o *tx.SetParameter) *tx.Rejection {
	if o.Name != ParameterSites {
		return nil
	}
	need, _ := rule.ParseWhole(o.Value)
	if sites := votingSites(Validators(x)); int64(sites) < need {
		return rule.Counted(tx.BadParameterValue, o.Name, sites, int(need))
	}
	return nil
}

// votingSites is at how many sites there are voters.
func votingSites(all []tx.Validator) int {
	var sites []string
	for _, v := range all {
		if v.Voter && !slices.Contains(sites, v.Site) {
			sites = append(sites, v.Site)
		}
	}
	return len(sites)
}
