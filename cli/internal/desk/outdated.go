package desk

import (
	"net/http"
	"strings"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
)

// changeCheck names the records that a draft was made from, and that have changed since.
type changeCheck func(*visit) []string

// stillCurrent reports whether a draft's basis is known to be unchanged. If it has changed, the answer leads back to the form.
func (v *visit) stillCurrent(d *draft.Draft) bool {
	from := originOf(d)
	if len(from.basis) == 0 {
		return true
	}
	var changed []string
	for _, check := range from.basis {
		changed = append(changed, check(v)...)
	}
	if now, _ := v.desk.drafts.Get(d.ID); now.State != draft.Unsigned { // the change is that of an earlier click
		return true
	}
	if v.err != nil || len(changed) == 0 {
		return v.err == nil
	}
	p := &page.Page{Caption: v.heading(d), Title: v.T("数据已有更新，没有签名", "The data have changed, so nothing was signed")}
	p.Add(&page.Message{Tone: page.Bad,
		Title: v.T("签名页生成后，以下内容有了新的提交：%v。", "Filed since the signing page was made: %v.", strings.Join(changed, v.T("；", "; "))),
		Lines: []string{v.T("此时签名会覆盖或忽略较新的数据。您所填的内容已保留，请返回，对照最新数据核对后再提交。",
			"Signing would overwrite or overlook the newer data. Your input is kept: go back, check it against them, and continue.")},
	}, page.Buttons{{Text: v.T("返回修改", "Return to the form"), Href: v.link("") + from.back, Primary: true}})
	v.write(http.StatusConflict, p)
	v.answered = true
	return false
}
