package pitfall

import (
	"fmt"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

// ReplaceTitle introduces the warnings of Replacements.
var ReplaceTitle = Text{EN: "Replace old programs before the activation", ZH: "启用前须更换旧程序"}

// superseded lists, for each protocol version, the last release that lacks it, and what then fails in that release.
// docs/reference/compatibility.md has the details.
var superseded = map[uint32]struct {
	release string
	failure Text
}{
	2: {"e3f1a5c (0.646.0)", Text{
		EN: "It calls genuine state proofs and statements invalid.",
		ZH: "该版会将真实的状态证明和对账单判为无效。",
	}},
	3: {"4f746d7 (0.677.0)", Text{
		EN: "It calls genuine statements and receipts invalid.",
		ZH: "该版会将真实的对账单和回执判为无效。",
	}},
	4: {"0e068f1e (0.1214.0)", Text{
		EN: "Its document service stops, its commands call entries with new parts MALFORMED, " +
			"and its desk panics on a new operation.",
		ZH: "其文件服务将停止，命令会将含有新内容的记录判为MALFORMED，工作台遇到新操作时会崩溃。",
	}},
	5: {"994735b3 (0.1870.0)", Text{
		EN: "Its document service stops too. It shows the six new sectors as numbers, and cannot open accounts in them.",
		ZH: "其文件服务也将停止。该版将新增的六个行业显示为数字，且无法为这些行业开户。",
	}},
	6: {"5d08354b (0.2099.0)", Text{EN: "Its document service stops too.", ZH: "其文件服务也将停止。"}},
}

// Replacements returns a warning for each operation that plans an activation. It needs no network.
func Replacements(operations []tx.Operation) (all []Warning) {
	for _, op := range unwrap(operations) {
		o := op.GetSetProtocolVersion()
		old, known := superseded[o.GetVersion()]
		if o.GetFrom() == 0 || !known && o.Version <= rule.ProtocolVersion {
			continue
		}
		if !known {
			all = append(all, Warning{Outcome: Text{
				EN: fmt.Sprintf("This release lacks protocol version %d, so its validators, audits and document service stop.", o.Version),
				ZH: fmt.Sprintf("本版本不支持协议版本%d，其验证节点、审计和文件服务将停止。", o.Version),
			}, Remedy: Text{
				EN: "The upgrade guide of the release that has this version lists the programs to replace first.",
				ZH: "须先更换的程序见支持该协议版本的新版升级指南。",
			}})
			continue
		}
		all = append(all, Warning{Outcome: Text{
			EN: fmt.Sprintf("Under protocol version %d, validators and audits of release %s stop. %s",
				o.Version, old.release, old.failure.EN),
			ZH: fmt.Sprintf("协议版本%d生效后，%s版的验证节点和审计将停止。%s", o.Version, old.release, old.failure.ZH),
		}, Remedy: Text{
			EN: fmt.Sprintf("Before %s, operators, auditors, institutions, companies and whoever verifies their files must replace "+
				"release %s and earlier ones.", o.From, old.release),
			ZH: fmt.Sprintf("运维人员、审计人、各机构、各单位及核验其文件的各方须在%s之前更换%s版及更早的程序。", o.From, old.release),
		}})
	}
	return all
}
