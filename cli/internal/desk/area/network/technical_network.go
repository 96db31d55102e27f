package network

import (
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/status"
	"carbonledger/node/api"
	"carbonledger/tx"
	"carbonledger/tx/quorum"
)

// nodeStatus is empty if the query fails.
func nodeStatus(v *core.Visit) *api.StatusResponse {
	s, err := v.Client.Status(api.WithProbe(v.Ctx), &api.StatusRequest{})
	v.Fail(err)
	if err != nil {
		return &api.StatusResponse{}
	}
	return s
}

func admissionForm(v *core.Visit, p *page.Page) []page.Field {
	p.Lead = v.T("准入新的验证节点，或变更同名节点。", "Admit a validator, or change the one of the same name.")
	return []page.Field{
		{Name: sourceField, Control: page.File, Label: v.T("节点信息文件", "The validator's public line"),
			Hint: v.T("节点运营方初始化节点时得到的.line文件。", "The .line file that its operator got when setting it up.")},
		{Name: "Validator-Voter", Control: page.Checkbox, Label: v.T("给予投票权", "Give it a vote"),
			Hint: v.T("新节点应先不投票，同步完成后再给予投票权。", "Let a new validator catch up without a vote first.")},
	}
}

func submitAdmission(v *core.Visit) {
	// A leading @ would name a file on this computer.
	node, err := status.ValidatorOfLine(strings.TrimLeft(sourceText(v), "@"))
	if err != nil {
		v.In.Fail(sourceField, "文件须恰好包含一个节点的完整信息，请向节点运营方重新索取。",
			"The file must hold the whole public line of one validator. Ask its operator for it again.")
	}
	node.Voter = form.Optional[bool](v.In, "Validator-Voter")
	signing.Propose(v, &tx.SetValidator{Validator: node})
}

func validatorRemovalForm(v *core.Visit, p *page.Page) []page.Field {
	s, choice := nodeStatus(v), page.Field{Name: "Name", Control: page.Radios, Label: v.T("要移除的节点", "Validator to remove")}
	for _, m := range status.Members(s) {
		choice.Options = append(choice.Options, page.Option{Value: m.Name, Label: core.JoinNames(m.Name, m.Site)})
	}
	p.Add(validatorsTable(v, s))
	return []page.Field{choice}
}

func submitValidatorRemoval(v *core.Visit) {
	signing.Propose(v, &tx.RemoveValidator{Name: form.Get[string](v.In, "Name")})
}

// membershipRisks warn of a change of validators after which the network survives less.
func membershipRisks(v *core.Visit, op *tx.Operation) []string {
	s := nodeStatus(v)
	before, sites := status.Members(s), int(s.SitesAcknowledged)
	after := slices.DeleteFunc(slices.Clone(before), func(m quorum.Member) bool { return m.Name == op.GetRemoveValidator().GetName() })
	if o := op.GetSetValidator(); o != nil {
		after = status.WithValidator(before, o.Validator)
	}
	switch critical := quorum.NewlyCritical(before, after, sites); {
	case len(before) == 0:
		return []string{v.T("无法读取节点状态，不能判断变更后哪些站点可以故障。", "The status cannot be read, so it is unknown which sites may fail afterwards.")}
	case quorum.Bearable(after, sites).Voters < 0:
		return []string{v.T("变更后在线的投票节点不足，领导节点将拒绝此变更。", "Too few voters would be running afterwards. The leader will refuse this change.")}
	case len(critical) > 0:
		return []string{v.T("变更后，%v一旦故障，账本就会停止。", "Afterwards, the loss of %v would stop the ledger.",
			strings.Join(critical, v.T("或", " or ")))}
	}
	return nil
}

func logKeyForm(v *core.Visit, p *page.Page) []page.Field {
	p.Lead = v.T("请先确认每个验证节点都已安装新密钥。此前的回执仍然有效；外部见证方须另行告知。",
		"Every validator must have the new key first. Earlier receipts stay valid, and outside witnesses must be told.")
	return []page.Field{{Name: sourceField, Control: page.File, Label: v.T("新公钥文件", "File with the new public key"),
		Hint: v.T("由节点运营方提供的.pub文件。", "The .pub file from the validators' operators.")}, orderingDocumentField(v)}
}

func submitLogKey(v *core.Visit) {
	key, err := tx.ParsePublicKey(sourceText(v))
	if err != nil || key.Scheme != tx.Ed25519 {
		v.In.Fail(sourceField, "文件须只含一个Ed25519公钥，请向节点运营方重新索取。",
			"The file must hold only an Ed25519 public key. Ask the operators for it again.")
	}
	signing.Propose(v, &tx.SetLogKey{LogKey: key.Key, Document: form.Get[string](v.In, "Document")})
}

// nextProtocol activates the next version, without the voters whose programs do not support it.
func nextProtocol(v *core.Visit) *tx.SetProtocolVersion {
	o := &tx.SetProtocolVersion{Version: v.Head.ProtocolVersion + 1}
	for _, p := range status.Programs(nodeStatus(v)) {
		if p.Voter && p.Known.Version >= o.Version {
			o.Known = append(o.Known, p.Known)
		} else if p.Voter {
			o.Without = append(o.Without, p.Name)
		}
	}
	return o
}

func protocolForm(v *core.Visit, p *page.Page) (fields []page.Field) {
	o := nextProtocol(v)
	p.Lead = v.T("账本现行协议版本为%v。%v个投票节点的程序支持版本%v，%v个不支持；须过半数支持才能升级。",
		"The ledger runs protocol version %v. The programs of %v voters support version %v, and those of %v do not. An upgrade needs a majority.",
		v.Head.ProtocolVersion, len(o.Known), o.Version, len(o.Without))
	if v.Head.NextVersion != 0 {
		p.Add(&page.Form{Title: v.T("已定于%v升级", "The upgrade is planned for %v", v.Head.NextVersionFrom),
			Buttons: []page.Button{{Label: v.T("取消升级", "Cancel the upgrade"), Value: "cancel", Secondary: true}}})
	}
	if len(o.Known) <= len(o.Without) {
		return nil
	}
	fields = append(fields, form.Field[tx.Day](v.Language, "From", v.T("生效日期", "In force from")))
	for _, name := range o.Without {
		fields = append(fields, page.Field{Name: "without-" + name, Control: page.Checkbox,
			Label: v.T("不等待%v：它将在当日停止，直至程序更新", "Go on without %v, which stops on that day until it is upgraded", name)})
	}
	return fields
}

func submitProtocol(v *core.Visit) {
	if v.In.Values.Get("do") == "cancel" {
		signing.Propose(v, &tx.SetProtocolVersion{Version: v.Head.ProtocolVersion})
		return
	}
	o := nextProtocol(v)
	o.From = form.Get[tx.Day](v.In, "From")
	for _, name := range o.Without {
		if !form.Optional[bool](v.In, "without-"+name) {
			v.In.Fail("without-"+name, "请先更新%v的程序，或确认不等待它。", "Upgrade %v first, or agree to go on without it.", name)
		}
	}
	signing.Propose(v, o)
}
