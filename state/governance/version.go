package governance

import (
	"slices"

	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/meter"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var versionRules = []*rule.Rule{
	{
		Operation: "SetProtocolVersion", Chinese: "升级协议版本", English: "change of the protocol version",
		Roles: rule.Ministry, Right: tx.RightPrepare, Persons: 2, Since: 1, Opening: true, Preparable: true,
		WayOut:   wayout.Amend("SetProtocolVersion").Note("before the day of activation", "限于启用日之前"),
		Effects:  effect.Unique,
		Audience: rule.Everybody,
		Source:   "design: the ledger, not the program, determines the version",
		Promise: "Activates the next protocol version from a later day. Voters sign that their program supports it. Those that have " +
			"not signed must be named and be fewer than half, and they stop if they lack the version. Until that day, setting the " +
			"current version cancels the change.",
		Reasons: []tx.Reason{
			tx.VersionNotNewer, tx.DateInPast, tx.VersionNotKnown,
		},
		Run: rule.By((*tx.Operation).GetSetProtocolVersion, setProtocolVersion),
	},
}

// setProtocolVersion moves every replica to the next rule set from a later day on, once the
// programs of all voters know it. Until then it can be taken back. A replica whose
// program lacks the rules stops there and goes on with a newer program (ErrVersion).
func setProtocolVersion(x *rule.Tx, o *tx.SetProtocolVersion) *tx.Rejection {
	f := &x.Facts
	if o.Version == f.Version && f.NextVersion != 0 {
		f.NextVersion, f.NextFrom = 0, 0
		return nil
	}
	switch {
	case o.Version != f.Version+1:
		return rule.Counted(tx.VersionNotNewer, "", f.Version, o.Version)
	case !o.From.Valid() || o.From <= f.Day():
		return rule.Counted(tx.DateInPast, o.From.String(), f.Day().Next(), o.From)
	}
	if n := checkKnown(x, o); n != nil {
		return n
	}
	// Past this point the version is set.
	f.NextVersion, f.NextFrom = o.Version, o.From
	return nil
}

// checkKnown: every voter said that its program knows the version, but for those that are
// named and are no half of all: the others go on without them.
func checkKnown(x *rule.Tx, o *tx.SetProtocolVersion) *tx.Rejection {
	voters, ready := 0, 0
	for _, v := range Validators(x) {
		if !v.Voter {
			continue
		}
		x.Meter.Add(meter.Comparison * meter.Work(len(o.Without)+len(o.Known)))
		if voters++; slices.Contains(o.Without, v.Name) {
			continue
		}
		x.Meter.Add(meter.KeyCheck + 2*meter.Signature) // not verified in a batch
		i := slices.IndexFunc(o.Known, func(k tx.KnownVersion) bool { return k.Validator == v.Name })
		if i < 0 || !tx.VerifyKnownVersion(x.Chain.Hash, &o.Known[i], v.NodeKey) {
			return rule.Counted(tx.VersionNotKnown, v.Name, 0, o.Version)
		}
		if o.Known[i].Version < o.Version {
			return rule.Counted(tx.VersionNotKnown, v.Name, o.Known[i].Version, o.Version)
		}
		ready++
	}
	if ready <= voters/2 {
		return rule.Counted(tx.VersionNotKnown, "a majority of voters", ready, voters/2+1)
	}
	return nil
}

// VersionBegins takes up the version that was set for a day that has come: the next block
// follows it.
func VersionBegins(f *rule.Facts) {
	if f.NextVersion != 0 && f.Day() >= f.NextFrom {
		f.Version, f.NextVersion, f.NextFrom = f.NextVersion, 0, 0
	}
}
