package network

import (
	"context"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/tx"
)

// recoverySigners sign the forced recovery of a network that has lost its majority.
var recoverySigners = []tx.Role{tx.Ministry, tx.Registry, tx.Auditor}

func recoveryPlanLink(v *core.Visit) page.Link {
	return page.Link{Text: v.T("签署网络恢复方案", "Sign a recovery plan"), Href: v.Action("Refound")}
}

func showRecoveryPlan(v *core.Visit) *page.Page {
	return &page.Page{
		Title: recoveryPlanLink(v).Text,
		Lead: v.T("仅用于多数验证节点永久丢失时，无须连接网络。"+
			"生态环境部、注册登记机构和审计方依次签署，最后将文件交回节点运营方执行。",
			"Only for a network that has lost most validators for good. It needs no connection. "+
				"The ministry, the registry and an auditor sign in turn, and the operator applies the last file."),
		Blocks: []page.Block{&page.Form{Buttons: v.ContinueButton(), Fields: []page.Field{{
			Name: sourceField, Control: page.File, Label: v.T("恢复方案文件", "Recovery plan"),
			Hint: v.T("来自节点运营方或上一位签署人。", "From the surviving validator's operator, or from the previous signer."),
		}}}},
	}
}

func submitRecoveryPlan(v *core.Visit) {
	d, err := v.Drafts.Read(v.In.File(sourceField).Content)
	if err != nil || !d.IsRecovery() {
		v.In.Fail(sourceField, "这不是本网络的恢复方案，请重新索取。",
			"This is not a recovery plan of this network. Ask for it again.")
		return
	}
	signing.ImportDraft(v, &d, sourceField, &signing.Origin{Back: "actions/Refound"})
}

// recoveryPlanPage shows a recovery plan before and after it is signed. It asks no node, because none would answer.
func recoveryPlanPage(v *core.Visit, d *draft.Draft) *page.Page {
	defer v.Tolerate()()
	v.Err = context.Canceled // suppresses all queries
	p := &page.Page{Caption: v.T("核对并签名", "Check and sign"),
		Title: signing.Heading(v, d), Lead: v.Show(v.Catalog.Of(&d.Operations()[0]).Meaning)}
	if d.State != draft.Unsigned {
		p.Caption, p.Title = p.Title, v.T("请转交下一位签署人", "Pass the file on")
		p.Lead = v.T("您已签名。请将文件交给下一位签署人；三方均签齐后，交回节点运营方执行。",
			"You have signed. Give the file to the next signer or, once all three institutions have signed, to the operator.")
		p.Add(page.Buttons{{Text: v.T("下载会签文件", "Download the file"), Href: v.Link("check/" + d.ID + "/file"), Primary: true}})
		p.Add(signing.Summary(v, d)...)
		return p
	}
	if d.Failure != nil {
		_, cause := v.ExplainError(d.Failure)
		p.Add(cause)
	}
	p.Title = signing.Sentence(v, d)
	p.Add(append(signing.Summary(v, d), signing.Progress(v, d)...)...)
	p.Add(signing.WayOut(v, d)...)
	p.Add(&page.Form{Action: v.Link("check/" + d.ID + "/recovery"), Buttons: signing.SigningButtons(v, d)})
	return p
}

// signRecoveryPlan leaves out the checks of other drafts, which need a node.
func signRecoveryPlan(v *core.Visit) {
	d, ok := v.Drafts.Get(v.Request.PathValue("draft"))
	if ok && d.IsRecovery() && d.State == draft.Unsigned {
		v.Fail(v.Drafts.Sign(d.ID, draft.Choice{InTime: true, Repeats: func(*draft.Draft) bool { return false }}))
	}
}

func offerRecovery(v *core.Visit, p *page.Page) {
	if v.Self.Id == "" || v.Is(recoverySigners...) {
		p.Add(&page.Fold{Label: v.T("网络已永久丢失？", "Is the network lost for good?"),
			Blocks: []page.Block{page.Buttons{recoveryPlanLink(v)}}})
	}
}
