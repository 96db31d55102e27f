package inbox

import (
	"errors"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/tx"
)

const requestField = "request" + form.ContentSuffix

func showSignFile(v *core.Visit) *page.Page {
	return &page.Page{Title: v.T("签署文件", "Sign a file"), Blocks: []page.Block{&page.Form{
		Fields: []page.Field{{
			Name: requestField, Control: page.File, Label: v.T("会签文件", "File"),
			Hint: v.T("其他工作台生成的.request.json文件，或命令行生成的.tx文件。下一步会显示全部内容。",
				"A .request.json file from another desk, or a .tx file from the command line. The next page shows all of it."),
		}},
		Buttons: v.ContinueButton(),
	}}}
}

func submitSignFile(v *core.Visit) {
	file := v.In.File(requestField)
	if v.In.Failed() {
		return
	}
	d, err := v.Drafts.Read(file.Content)
	if errors.Is(err, tx.ErrLaterRelease) {
		v.Fail(err)
		return
	}
	if err != nil {
		v.In.Fail(requestField, "%v不是本网络的会签文件，或已损坏。请对方重新发送。",
			"%v is damaged, or is not a file to sign on this network. Ask for it again.", file.Name)
		return
	}
	stored, err := signing.StoredRequest(v, signing.Briefly, d.RequestID())
	if stored == nil || stored.State == inbox.Booked {
		signing.ImportDraft(v, &d, requestField, &signing.Origin{Back: "review/file", InboxDown: err != nil})
		return
	}
	known := len(stored.Signers)
	if stored.State == inbox.Open {
		stored, err = d.Post(v.Ctx, signing.Inbox(v, signing.Patiently))
		if err != nil {
			v.Fail(err)
			return
		}
	}
	switch r := signing.FromInbox(v, stored); {
	case len(stored.Signers) > known:
		v.Redirect(v.Link("review", "id", r.ID, "added", 1))
	case r.State != inbox.Open || signing.SignedByMe(v, r):
		v.Redirect(signing.RequestLink(v, r))
	default:
		signing.ImportDraft(v, &r.Content, requestField, &signing.Origin{Back: signing.RequestPath(r.ID)})
	}
}

func serveRequestFile(v *core.Visit) *page.Page {
	d, ok := v.Drafts.Get(v.Request.PathValue("draft"))
	if !ok || d.State != draft.Circulating {
		return v.NotFound()
	}
	return v.SendFile(d.Export())
}

// serveStoredRequest saves an open request for a signer who has no access to the inbox.
func serveStoredRequest(v *core.Visit) *page.Page {
	r := signing.ChosenRequest(v)
	if r == nil || r.State != inbox.Open || r.Stored == nil {
		return v.NotFound()
	}
	if v.In.Values.Get("format") == "tx" {
		r.Content.Route = draft.Unchecked
	}
	return v.SendFile(r.Content.Export())
}

func offerFiles(v *core.Visit, p *page.Page, r *signing.Request) {
	links := page.Buttons{{Text: v.T("下载会签文件", "Download the file"), Href: v.Link("review/download", "id", r.ID)}}
	if len(r.Content.Parts) == 1 {
		links = append(links, page.Link{Text: v.T("下载命令行格式", "Download for the command line"),
			Href: v.Link("review/download", "id", r.ID, "format", "tx")})
	}
	p.Add(page.Heading(v.T("离线签署", "Offline signers")),
		append(links, page.Link{Text: v.T("上传已签文件", "Upload the signed file"), Href: v.Link("review/file")}))
}
