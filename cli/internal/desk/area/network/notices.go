package network

import (
	"fmt"
	"strconv"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/internal/fileref"
	"carbonledger/node/api"
	"carbonledger/node/api/notices"
	"carbonledger/tx"
)

// newestNotices returns up to limit notices, after a cursor.
func newestNotices(v *core.Visit, cursor string, limit uint32) ([]tx.Notice, api.Page) {
	if v.Err != nil {
		return nil, api.Page{Complete: true}
	}
	out, err := notices.NewNoticesClient(v.Client.Conn()).ListNotices(v.Ctx,
		&notices.ListNoticesRequest{Cursor: cursor, Limit: limit})
	v.Fail(err)
	return out.GetNotices(), out.GetPage()
}

func noticeLink(v *core.Visit, number uint32) string { return v.Link(fmt.Sprint("notices/", number)) }

func noticeItem(v *core.Visit, n *tx.Notice) page.Task {
	item := page.Task{
		Text: n.Content.Title, Href: noticeLink(v, n.Number),
		Detail: v.T("%v · %v · %v", "%v · %v · %v", n.Published.Day(), v.Name(n.Publisher), n.Content.Document),
	}
	switch {
	case n.ReplacedBy != 0:
		item.Status = v.T("已被取代", "Replaced")
	case n.Content.Kind == tx.IncidentNotice && n.Content.Ended == 0:
		item.Status, item.Tone = v.T("事件处理中", "Ongoing incident"), page.Bad
	case n.Content.Kind == tx.IncidentNotice:
		item.Status, item.Tone = v.T("事件已结束", "Incident resolved"), page.Good
	}
	return item
}

// addLatestNotices puts the newest notices that have not been replaced on the home page.
func addLatestNotices(v *core.Visit, p *page.Page) {
	const read, shown = 20, 3
	latest := &page.Tasks{Title: v.T("最新公告", "Latest notices")}
	all, _ := newestNotices(v, "", read)
	for i := range all {
		if all[i].ReplacedBy == 0 && len(latest.Items) < shown {
			latest.Items = append(latest.Items, noticeItem(v, &all[i]))
		}
	}
	if len(latest.Items) > 0 {
		p.Add(latest)
	}
}

func showNotices(v *core.Visit) *page.Page {
	const perPage = 50
	all, extent := newestNotices(v, v.In.Values.Get("after"), perPage)
	items := &page.Tasks{Title: v.T("按发布时间排列", "Newest first"),
		Empty: v.T("暂无公告。发布后在此列出。", "There are no notices. They appear here once published.")}
	for i := range all {
		items.Items = append(items.Items, noticeItem(v, &all[i]))
	}
	p := &page.Page{Title: v.T("公告", "Notices")}
	if v.MayAsk("PublishNotice") {
		p.Add(page.Buttons{{Text: v.T("发布公告", "Publish a notice"), Href: v.Action("PublishNotice"), Primary: true}})
	}
	p.Add(items)
	if !extent.Complete {
		p.Add(page.Buttons{{Text: v.T("更早的公告", "Older notices"), Href: v.Link("notices", "after", extent.Cursor)}})
	}
	return p
}

func showNotice(v *core.Visit) *page.Page {
	number, err := strconv.ParseUint(v.Request.PathValue("number"), 10, 32)
	if err != nil || number == 0 {
		return v.NotFound()
	}
	out, err := notices.NewNoticesClient(v.Client.Conn()).GetNotice(v.Ctx, &notices.GetNoticeRequest{Number: uint32(number)})
	v.Fail(err)
	if err != nil {
		return nil
	}
	n, content := &out.Notice, &out.Notice.Content
	p := &page.Page{Caption: v.Name(n.Publisher) + " · " + content.Document, Title: content.Title}
	if n.ReplacedBy != 0 {
		p.Add(&page.Message{Tone: page.Waiting, Title: v.T("本公告已被新的公告取代。", "A later notice replaces this one."),
			Links: []page.Link{{Text: v.T("查看新公告", "Read the later notice"), Href: noticeLink(v, n.ReplacedBy)}}})
	}
	for _, paragraph := range content.Paragraphs {
		p.Add(page.Paragraph(paragraph))
	}
	if len(content.Files) > 0 {
		files := v.Table(text("附件", "Attachments"), text("文件|字节数", "File|Bytes"))
		for i, link := range domain.FileLinks(v, fileref.Notices, content.Files...) {
			files.Row(link, content.Files[i].Length)
		}
		p.Add(files)
	}
	facts := page.Facts{
		{Label: v.T("类别", "Kind"), Value: v.Label(content.Kind)},
		{Label: v.T("发布时间", "Published"), Value: v.Show(n.Published)},
	}
	if content.Kind == tx.IncidentNotice {
		facts = append(facts, page.Fact{Label: v.T("事件开始", "The incident began"), Value: v.Show(content.Began)},
			page.Fact{Label: v.T("事件结束", "It ended"), Value: v.Show(content.Ended)})
	}
	p.Add(facts)
	if n.Publisher == v.Self.Id && n.ReplacedBy == 0 {
		p.Add(page.Buttons{{Text: v.T("发布更新", "Publish an update"),
			Href: v.Action("PublishNotice", "Replaces", content.Document, "Kind", int(content.Kind))}})
	}
	return p
}

func replaceableNotices(v *core.Visit) (all []page.Option) {
	const newest = 500
	published, _ := newestNotices(v, "", newest)
	for _, n := range published {
		if n.Publisher == v.Self.Id && n.ReplacedBy == 0 {
			all = append(all, page.Option{Value: n.Content.Document, Label: core.JoinNames(n.Content.Title, n.Content.Document)})
		}
	}
	return all
}
