package desk

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// waiting returns what the own party has prepared and can still approve: all of it, or that with an ID.
func (v *visit) waiting(id []byte) []tx.Prepared {
	all := list(v, func(cursor string) ([]tx.Prepared, api.Page, error) {
		out, err := v.desk.client.ListPrepared(v.ctx, &api.ListPreparedRequest{Party: v.self.Id, Id: id, Cursor: cursor})
		return out.GetPrepared(), out.GetPage(), err
	})
	return slices.DeleteFunc(all, func(p tx.Prepared) bool {
		return p.State != tx.PreparedWaiting || p.Lapses < v.head.Time || len(p.Operations) == 0
	})
}

func (v *visit) stillWaiting(id tx.ID) bool { return len(v.waiting(id[:])) > 0 }

// signedByMe reports whether the desk's person has signed, with this key or another.
func (v *visit) signedByMe(p *tx.Prepared) bool {
	me := v.person(v.desk.config.Client.Key.Public())
	return slices.ContainsFunc(p.Signers, func(k tx.PublicKey) bool { return v.person(k) == me })
}

func showReview(v *visit) *page.Page {
	p := &page.Page{Title: v.T("复核与会签", "Review"), Lead: v.T("同事提交的业务经您复核后才会生效。下一步会显示全部内容。",
		"What a colleague has prepared takes effect when you approve it. The next page shows all of it.")}
	mine, theirs := []page.Block{}, []page.Block{}
	for _, prepared := range v.waiting(nil) {
		facts := append(v.sums(prepared.Operations),
			page.Fact{Label: v.T("已签名", "Signed by"),
				Value: v.T("%v（共需%v人）", "%v (%v people needed)", v.persons(prepared.Signers), prepared.Persons)},
			page.Fact{Label: v.T("复核期限", "Approve by"), Value: v.Show(prepared.Lapses)})
		f := &page.Form{Action: v.link("review", "id", fmt.Sprintf("%x", prepared.Id))}
		withdraw := page.Button{Label: v.T("撤回", "Withdraw"), Value: "withdraw", Secondary: true}
		if f.Buttons = []page.Button{withdraw}; v.signedByMe(&prepared) {
			mine = append(mine, facts, f)
			continue
		}
		f.Buttons = []page.Button{{Label: v.T("查看并复核", "Review and approve"), Value: "approve"}, withdraw}
		theirs = append(theirs, facts, f)
	}
	if p.Add(page.Heading(v.T("待我复核", "Waiting for you"))); len(theirs) == 0 {
		p.Add(page.Paragraph(v.T("没有待您复核的业务。", "Nothing waits for your approval.")))
	}
	if p.Add(theirs...); len(mine) > 0 {
		p.Add(page.Heading(v.T("待同事复核", "Waiting for a colleague")))
		p.Add(mine...)
	}
	p.Add(page.Heading(v.T("会签", "Files to sign")),
		page.Paragraph(v.T("须由多个单位或三人签署的业务，以文件形式依次传递。",
			"What several institutions or three people must sign goes from one to the next as a file.")),
		page.Buttons{{Text: v.T("签署文件", "Sign a file"), Href: v.link("review/file")}})
	return p
}

func submitReview(v *visit) {
	id, err := tx.ParseID(v.in.Values.Get("id"))
	if err != nil {
		v.notFound()
		return
	}
	op := form.Wrap(&tx.Approve{Prepared: id[:]})
	if v.in.Values.Get("do") == "withdraw" {
		op = form.Wrap(&tx.WithdrawPrepared{Prepared: id[:]})
	}
	from := &origin{back: "review"}
	v.lookUpPrepared(from, "", v.self.Id, []tx.Operation{op})
	v.proposeFor(v.self.Id, []tx.Operation{op}, from)
}

// lookUpPrepared finds what approvals are about, so that nobody signs a bare ID. It recomputes the ID, and so does not
// have to trust the node. What it cannot show is an error of the field.
func (v *visit) lookUpPrepared(from *origin, field, party string, operations []tx.Operation) {
	from.prepared = map[tx.ID]*tx.Prepared{}
	for i := range operations {
		id, ok := preparedID(&operations[i])
		if !ok {
			continue
		}
		if party != v.self.Id {
			v.in.Fail(field, "该文件复核的是其他单位制单的内容，工作台无法显示，因此不予签署。请对方改发业务本身。",
				"This file approves something that another institution prepared, which the desk cannot show you. Ask for the action itself.")
			return
		}
		found := v.waiting(id[:])
		if len(found) == 0 {
			v.in.Fail(field, "该业务已被复核、撤回或已过期。", "This has been approved or withdrawn already, or it has lapsed.")
			return
		}
		founding := &v.desk.config.Founding
		if actual, err := tx.BodyID(founding.Hash, found[0].Body(founding.ChainID)); err != nil || actual != id {
			v.in.Fail(field, "节点显示的内容与其编号不符，不予签署。请告知网络运营方。",
				"What the node shows does not match its ID, so it cannot be signed. Tell the network's operators.")
			return
		}
		from.prepared[id] = &found[0]
	}
}

const requestField = "request" + form.ContentSuffix

func showSignFile(v *visit) *page.Page {
	return &page.Page{Title: v.T("签署文件", "Sign a file"), Blocks: []page.Block{&page.Form{
		Fields: []page.Field{{
			Name: requestField, Control: page.File, Label: v.T("会签文件", "File"),
			Hint: v.T("其他工作台生成的.request.json文件，或命令行生成的.tx文件。下一步会显示全部内容。",
				"A .request.json file from another desk, or a .tx file from the command line. The next page shows all of it."),
		}},
		Buttons: v.continueButton(),
	}}}
}

func submitSignFile(v *visit) {
	file, from := v.in.File(requestField), &origin{back: "review/file"}
	if v.in.Failed() {
		return
	}
	d, err := v.desk.drafts.Import(v.ctx, file.Content, func(party string, operations []tx.Operation) (any, bool) {
		v.lookUpPrepared(from, requestField, party, operations)
		from.details = v.drawnTableDetails(requestField, operations)
		return from, v.err == nil && !v.in.Failed()
	})
	switch {
	case errors.Is(err, draft.ErrNotARequest):
		v.in.Fail(requestField, "%v不是本网络的会签文件，或已损坏。请对方重新发送。",
			"%v is damaged, or is not a file to sign on this network. Ask for it again.", file.Name)
	case errors.Is(err, draft.ErrDeclined):
	case err != nil:
		v.fail(err)
	case d.State == draft.Answered:
		v.redirect(v.link("check/"+d.ID, "repeated", 1))
	default:
		v.redirect(v.link("check/" + d.ID))
	}
}

// reviewTasks are the approvals that wait for the desk's person, and those that they wait for.
func (v *visit) reviewTasks() (todo, waiting []page.Task) {
	for _, p := range v.waiting(nil) {
		var sums []string
		for _, fact := range v.sums(p.Operations) {
			sums = append(sums, fact.Label+v.T("：", ": ")+fact.Value)
		}
		task := page.Task{Link: page.Link{Href: v.link("review")}, Detail: strings.Join(sums, v.T("；", "; "))}
		if v.signedByMe(&p) {
			task.Text, task.Status, task.Tone = v.title(p.Operations), v.T("待同事复核", "With a colleague"), page.Waiting
			waiting = append(waiting, task)
			continue
		}
		task.Text = v.T("复核同事提交的业务", "Approve a colleague's work")
		task.Status, task.Tone = v.due(p.Lapses.Day())
		todo = append(todo, task)
	}
	return todo, waiting
}

// addCirculating lists the files that this desk has signed since it started, until the ledger has them.
func (v *visit) addCirculating(a *agenda) {
	for _, d := range v.desk.drafts.InState(draft.Circulating) {
		out, err := v.desk.client.GetReceipt(v.ctx, &api.GetReceiptRequest{Id: d.Parts[len(d.Parts)-1].ID[:]})
		if v.fail(err); !out.GetFound() {
			a.waiting = append(a.waiting, page.Task{
				Link:   page.Link{Text: v.title(d.Operations()), Href: v.link("check/" + d.ID)},
				Detail: v.T("您已签名。会签文件可再次下载。", "You have signed. The file can be downloaded again."),
				Status: v.T("待他人会签", "With other signers"), Tone: page.Waiting,
			})
		}
	}
}

// addInbox lists the requests that wait for the desk's person, and those that they wait for.
func (v *visit) addInbox(a *agenda) {
	todo, waiting := v.reviewTasks()
	a.todo, a.waiting = append(a.todo, todo...), waiting
	v.addCirculating(a)
}

func inboxScreens() []*screen {
	return []*screen{
		{path: "review", menu: text("复核与会签", "Review"), show: showReview, submit: submitReview},
		{path: "review/file", show: showSignFile, submit: submitSignFile},
	}
}
