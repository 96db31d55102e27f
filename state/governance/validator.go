package governance

import (
	"bytes"
	"slices"

	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/meter"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var validatorRules = []*rule.Rule{
	{
		Operation: "SetValidator", Chinese: "准入验证节点", English: "admission of a validator",
		Roles: rule.Ministry, Right: tx.RightPrepare, Persons: 2, Since: 1, Opening: true, Preparable: true,
		WayOut: wayout.Amend("SetValidator RemoveValidator").
			Note("while a majority of the voters runs", "须有过半数投票节点在运行"),
		Effects:     effect.SetValidators,
		Audience:    rule.Everybody,
		Says:        "admit or change the validator {Validator.Name} at {Validator.Site}, {Validator.Voter?with a vote|without a vote}\naddress {Validator.Address}\nnode key {Validator.NodeKey}\ncosigning key {Validator.CosignKey}\nincarnation SHA-256 {Validator.IncarnationSha256}\nTLS key SHA-256 {Validator.TlsKeySha256}",
		SaysChinese: "准入或变更{Validator.Site}的验证节点{Validator.Name}（{Validator.Voter?有投票权|无投票权}）",
		Source:      "design: membership is ledger data",
		Promise:     "Admits a validator or changes it.",
		Reasons: []tx.Reason{
			tx.BadValidator, tx.LastVoter, tx.TooMany,
		},
		Run: rule.By((*tx.Operation).GetSetValidator, setValidator),
	},
	{
		Operation: "RemoveValidator", Chinese: "移除验证节点", English: "removal of a validator",
		Roles: rule.Ministry, Right: tx.RightPrepare, Persons: 2, Since: 1, Opening: true, Preparable: true,
		WayOut:      wayout.Amend("SetValidator").Note("while a majority of the voters runs", "须有过半数投票节点在运行"),
		Effects:     effect.SetValidators,
		Audience:    rule.Everybody,
		Says:        "remove the validator {Name}",
		SaysChinese: "移除验证节点{Name}",
		Source:      "design: membership is ledger data",
		Promise:     "Removes a validator from the validator set.",
		Reasons: []tx.Reason{
			tx.UnknownValidator, tx.LastVoter,
		},
		Run: rule.By((*tx.Operation).GetRemoveValidator, removeValidator),
	},
}

const MaxAddress = 200

// maxValidators bounds the list, which is one record, from version 3 on. A longer list from before can still change.
const maxValidators = 100

const RangeValidators byte = 0x17

var validatorRecords = []rule.Record{
	{Range: RangeValidators, Name: "validators", Past: rule.KeptAndProven, Value: "list of tx.Validator"},
}

func Validators(x *rule.Tx) []tx.Validator {
	return rule.DecodeValidators(x.At([]byte{RangeValidators}).Value)
}

// PutValidators keeps the list in order of name.
func PutValidators(x *rule.Tx, all []tx.Validator) {
	slices.SortFunc(all, func(a, b tx.Validator) int { return bytes.Compare([]byte(a.Name), []byte(b.Name)) })
	b := []byte{}
	for i := range all {
		b = rule.AppendToList(b, &all[i])
	}
	x.Set(x.At([]byte{RangeValidators}), b)
}

// CheckValidator checks a description by itself and against the other
// validators: no two share a key or a data directory.
func CheckValidator(x *rule.Tx, v *tx.Validator) *tx.Rejection { return CheckAmong(v, Validators(x)) }

func CheckAmong(v *tx.Validator, others []tx.Validator) *tx.Rejection {
	bad := func(what string) *tx.Rejection { return rule.About(tx.BadValidator, what+" of "+v.Name) }
	switch {
	case !rule.ValidID(v.Name):
		return bad("name")
	case !rule.ValidID(v.Site):
		return bad("site")
	case v.Address == "" || len(v.Address) > MaxAddress:
		return bad("address")
	case len(v.IncarnationSha256) != 32:
		return bad("incarnation")
	case len(v.TlsKeySha256) != 32:
		return bad("TLS key")
	case bytes.Equal(v.NodeKey, v.CosignKey):
		return bad("cosigning key")
	}
	keys := []struct {
		what string
		key  []byte
	}{{"node key", v.NodeKey}, {"cosigning key", v.CosignKey}}
	for _, k := range keys {
		public := tx.PublicKey{Scheme: tx.Ed25519, Key: k.key}
		if public.Validate() != nil {
			return bad(k.what)
		}
	}
	for _, other := range others {
		if other.Name == v.Name {
			continue
		}
		for _, k := range keys {
			if bytes.Equal(k.key, other.NodeKey) || bytes.Equal(k.key, other.CosignKey) {
				return bad(k.what + ", which is one of " + other.Name + ",")
			}
		}
		if bytes.Equal(other.IncarnationSha256, v.IncarnationSha256) {
			return bad("incarnation, which is that of " + other.Name + ",")
		}
		if bytes.Equal(other.TlsKeySha256, v.TlsKeySha256) {
			return bad("TLS key, which is that of " + other.Name + ",")
		}
	}
	return nil
}

// setValidator admits a validator or changes it. The consensus layer follows
// the list one step at a time.
func setValidator(x *rule.Tx, o *tx.SetValidator) *tx.Rejection {
	x.Meter.Add(2 * meter.KeyCheck)
	before := Validators(x)
	if n := CheckAmong(&o.Validator, before); n != nil {
		return n
	}
	all := slices.DeleteFunc(slices.Clone(before), func(v tx.Validator) bool { return v.Name == o.Validator.Name })
	all = append(all, o.Validator)
	if n := checkVoters(x, all, o.Validator.Name); n != nil {
		return n
	}
	if x.Version >= 3 && len(all) > max(len(before), maxValidators) {
		return rule.Counted(tx.TooMany, "validators", maxValidators, len(all))
	}
	// Past this point the validator is set.
	PutValidators(x, all)
	return nil
}

// removeValidator takes a validator off the list; peers no longer admit it.
func removeValidator(x *rule.Tx, o *tx.RemoveValidator) *tx.Rejection {
	before := Validators(x)
	all := slices.DeleteFunc(slices.Clone(before), func(v tx.Validator) bool { return v.Name == o.Name })
	if len(all) == len(before) {
		return rule.About(tx.UnknownValidator, o.Name)
	}
	if n := checkVoters(x, all, o.Name); n != nil {
		return n
	}
	// Past this point the validator is gone.
	PutValidators(x, all)
	return nil
}
