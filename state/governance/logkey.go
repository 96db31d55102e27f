package governance

import (
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/meter"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var logKeyRules = []*rule.Rule{
	{
		Operation: "SetLogKey", Chinese: "更换日志密钥", English: "rotation of the log key",
		Roles: rule.Ministry, Right: tx.RightPrepare, Persons: 2, Since: 3, Preparable: true,
		WayOut:      wayout.Amend("SetLogKey"),
		Effects:     effect.SetValidators,
		Audience:    rule.Everybody,
		Says:        "sign the log's checkpoints with the key {LogKey} from now on, by document {Document}",
		SaysChinese: "依据文件{Document}，自即时起以密钥{LogKey}签署日志检查点",
		Fields: map[string]rule.Field{
			"LogKey":   {Chinese: "日志公钥", English: "Key of the log"},
			"Document": {Chinese: "文件号", English: "Document"},
		},
		Source:  "design: trust follows the ledger",
		Promise: "Replaces the log's key from this block on. The log keeps its name, and earlier receipts stay valid. The old key is not needed.",
		Reasons: []tx.Reason{tx.BadDocument, tx.BadKey},
		Run:     rule.By((*tx.Operation).GetSetLogKey, setLogKey),
	},
}

// RangeLogKey holds the key of the last SetLogKey. A later refounding overrides it.
const RangeLogKey byte = 0xc0

var logKeyRecords = []rule.Record{{Range: RangeLogKey, Name: "log key", Past: rule.Kept, Value: "Ed25519 key"}}

func setLogKey(x *rule.Tx, o *tx.SetLogKey) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	x.Meter.Add(meter.KeyCheck)
	if key := (tx.PublicKey{Scheme: tx.Ed25519, Key: o.LogKey}); key.Validate() != nil {
		return rule.About(tx.BadKey, "log key")
	}
	// Past this point the key changes.
	x.Set(x.At([]byte{RangeLogKey}), o.LogKey)
	return nil
}
