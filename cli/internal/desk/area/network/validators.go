package network

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/status"
	"carbonledger/node/api"
	"carbonledger/tx"
	"carbonledger/tx/quorum"
)

// nodeStatus returns the status of a node and its peers. It is empty if the query fails.
func nodeStatus(v *core.Visit) *api.StatusResponse {
	s, err := v.Client.Status(api.WithProbe(v.Ctx), &api.StatusRequest{})
	v.Fail(err)
	return cmp.Or(s, &api.StatusResponse{})
}

func showAdmission(f *core.Form) {
	f.Page.Lead = f.T("准入新的验证节点，或变更同名节点。", "Admit a validator, or change the one of the same name.")
	f.Inputs.Fields = []page.Field{
		{Name: sourceField, Control: page.File, Label: f.T("节点信息文件", "The validator's public line"),
			Hint: f.T("节点运营方初始化节点时得到的.line文件。", "The .line file that its operator got when setting it up.")},
		{Name: "Validator-Voter", Control: page.Checkbox, Label: core.FieldLabel[tx.SetValidator](f.Visit, "Voter"),
			Hint: f.T("新节点应先不投票，同步完成后再给予投票权。", "Let a new validator catch up without a vote first.")},
	}
}

func readAdmission(f *core.Form) []any {
	// A leading @ would name a file on this computer.
	node, err := status.ValidatorOfLine(strings.TrimLeft(sourceText(f.Visit), "@"))
	if err != nil {
		f.In.Fail(sourceField, "文件须恰好包含一个节点的完整信息，请向节点运营方重新索取。",
			"The file must hold the whole public line of one validator. Ask its operator for it again.")
	}
	node.Voter = form.Optional[bool](f.In, "Validator-Voter")
	return []any{&tx.SetValidator{Validator: node}}
}

func showRemoval(f *core.Form) {
	f.Generate()
	s, choice := nodeStatus(f.Visit), f.Field("Name")
	choice.Control = page.Radios
	for _, m := range status.Members(s) {
		choice.Options = append(choice.Options, page.Option{Value: m.Name, Label: core.JoinNames(m.Name, m.Site)})
	}
	f.Page.Add(validatorsTable(f.Visit, s))
}

// membershipRisks warns if a change of validators leaves the network less tolerant of failures.
func membershipRisks(v *core.Visit, op *tx.Operation) []string {
	s := nodeStatus(v)
	before, sites := status.Members(s), int(s.SitesAcknowledged)
	removed := op.GetRemoveValidator().GetName()
	after := slices.DeleteFunc(slices.Clone(before), func(m quorum.Member) bool { return m.Name == removed })
	if o := op.GetSetValidator(); o != nil {
		after = status.WithValidator(before, o.Validator)
	}
	switch critical := quorum.NewlyCritical(before, after, sites); {
	case len(before) == 0:
		return []string{v.T("无法读取节点状态，不能判断变更后哪些站点可以故障。",
			"The status cannot be read, so it is unknown which sites may fail afterwards.")}
	case quorum.Bearable(after, sites).Voters < 0:
		return []string{v.T("变更后在线的投票节点不足，领导节点将拒绝此变更。",
			"Too few voters would be running afterwards. The leader will refuse this change.")}
	case len(critical) > 0:
		return []string{v.T("变更后，%v一旦故障，账本就会停止。", "Afterwards, the loss of %v would stop the ledger.",
			strings.Join(critical, v.T("或", " or ")))}
	}
	return nil
}

func showLogKey(f *core.Form) {
	f.Page.Lead = f.T("请先确认每个验证节点都已安装新密钥。此前的回执仍然有效；外部见证方须另行告知。",
		"Every validator must have the new key first. Earlier receipts stay valid, and outside witnesses must be told.")
	f.Inputs.Fields = []page.Field{{Name: sourceField, Control: page.File,
		Label: f.T("新公钥文件", "File with the new public key"),
		Hint:  f.T("由节点运营方提供的.pub文件。", "The .pub file from the validators' operators.")},
		documentInput[tx.SetLogKey](f)}
}

func readLogKey(f *core.Form) []any {
	key, err := tx.ParsePublicKey(sourceText(f.Visit))
	if err != nil || key.Scheme != tx.Ed25519 {
		f.In.Fail(sourceField, "文件须只含一个Ed25519公钥，请向节点运营方重新索取。",
			"The file must hold only an Ed25519 public key. Ask the operators for it again.")
	}
	return []any{&tx.SetLogKey{LogKey: key.Key, Document: form.Get[string](f.In, "Document")}}
}

// nextProtocol returns the upgrade to the next version, which leaves behind the voters that do not support it.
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

func showUpgrade(f *core.Form) {
	o := nextProtocol(f.Visit)
	f.Page.Lead = f.T("账本现行协议版本为%v。"+
		"%v个投票节点的程序支持版本%v，%v个不支持；须过半数支持才能升级。",
		"The ledger runs protocol version %v. "+
			"The programs of %v voters support version %v, and those of %v do not. An upgrade needs a majority.",
		f.Head.ProtocolVersion, len(o.Known), o.Version, len(o.Without))
	if f.Head.NextVersion != 0 {
		f.Page.Add(&page.Form{Title: f.T("已定于%v升级", "The upgrade is planned for %v", f.Head.NextVersionFrom),
			Buttons: []page.Button{{Label: f.T("取消升级", "Cancel the upgrade"), Value: "cancel", Secondary: true}}})
	}
	if len(o.Known) <= len(o.Without) {
		f.Inputs = nil
		return
	}
	fields := []page.Field{form.Field[tx.Day](f.Language, "From", core.FieldLabel[tx.SetProtocolVersion](f.Visit, "From"))}
	for _, name := range o.Without {
		fields = append(fields, page.Field{Name: "without-" + name, Control: page.Checkbox,
			Label: f.T("不等待%v：它将在当日停止，直至程序更新",
				"Go on without %v, which stops on that day until it is upgraded", name)})
	}
	f.Inputs.Fields = fields
}

func readUpgrade(f *core.Form) []any {
	if f.In.Values.Get("do") == "cancel" {
		return []any{&tx.SetProtocolVersion{Version: f.Head.ProtocolVersion}}
	}
	o := nextProtocol(f.Visit)
	o.From = form.Get[tx.Day](f.In, "From")
	for _, name := range o.Without {
		if !form.Optional[bool](f.In, "without-"+name) {
			f.In.Fail("without-"+name, "请先更新%v的程序，或确认不等待它。", "Upgrade %v first, or agree to go on without it.", name)
		}
	}
	return []any{o}
}
