package desk

import (
	"errors"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/tx"
)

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
	file := v.in.File(requestField)
	if v.in.Failed() {
		return
	}
	d, err := v.drafts.Read(file.Content)
	if errors.Is(err, tx.ErrLaterRelease) {
		v.fail(err)
		return
	}
	if err != nil {
		v.in.Fail(requestField, "%v不是本网络的会签文件，或已损坏。请对方重新发送。",
			"%v is damaged, or is not a file to sign on this network. Ask for it again.", file.Name)
		return
	}
	stored, err := v.storedRequest(briefly, d.RequestID())
	if stored == nil || stored.State == inbox.Booked {
		v.importDraft(&d, requestField, &origin{back: "review/file", inboxDown: err != nil})
		return
	}
	known := len(stored.Signers)
	if stored.State == inbox.Open {
		if stored, err = d.Post(v.ctx, v.inbox(patiently)); err != nil {
			v.fail(err)
			return
		}
	}
	switch r := v.fromInbox(stored); {
	case len(stored.Signers) > known:
		v.redirect(v.link("review", "id", r.id, "added", 1))
	case r.state != inbox.Open || v.signedByMe(r):
		v.redirect(v.requestLink(r))
	default:
		v.importDraft(&r.content, requestField, &origin{back: requestPath(r.id)})
	}
}

// inspect looks up what others' transactions name only by a hash, and reports whether all of it can be shown.
func (v *visit) inspect(d *draft.Draft, field string, from *origin) bool {
	v.lookUpPrepared(from, field, d.Parts[0].Body.Party, d.Operations())
	for _, check := range v.catalog.Inspect {
		check(v, field, d.Operations())
	}
	d.Note = from
	return v.err == nil && !v.in.Failed()
}

// importDraft leads to the page on which others' transactions are signed.
func (v *visit) importDraft(d *draft.Draft, field string, from *origin) {
	if !v.inspect(d, field, from) {
		return
	}
	switch err := v.drafts.Import(v.ctx, d); {
	case err != nil:
		v.fail(err)
	case d.State == draft.Answered:
		v.redirect(v.link("check/"+d.ID, "repeated", 1))
	default:
		v.redirect(v.link("check/" + d.ID))
	}
}

func serveRequestFile(v *visit) *page.Page {
	d, ok := v.drafts.Get(v.r.PathValue("draft"))
	if !ok || d.State != draft.Circulating {
		return v.notFound()
	}
	return v.sendFile(d.Export())
}

// serveStoredRequest saves an open request for a signer who has no access to the inbox.
func serveStoredRequest(v *visit) *page.Page {
	r := v.chosenRequest()
	if r == nil || r.state != inbox.Open || r.stored == nil {
		return v.notFound()
	}
	if v.in.Values.Get("format") == "tx" {
		r.content.Route = draft.Unchecked
	}
	return v.sendFile(r.content.Export())
}
