package desk

import (
	"cmp"
	"errors"
	"net/http"
	"time"

	"carbonledger/cli/exit"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/documents"
	"carbonledger/internal/bilingual"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// writeFailure answers with the page for v.err.
func (v *visit) writeFailure() {
	status, message := v.explainError(v.err)
	p := &page.Page{Title: v.T("无法显示此页", "This page cannot be shown"), Blocks: []page.Block{message}}
	if v.r.Method == http.MethodPost {
		p.Title = v.T("未能办理", "Nothing was done")
		if id := v.cacheInput(); id != "" && v.err != errNoPage {
			message.Lines = append(message.Lines, v.T("没有签署任何内容。所填内容和文件已暂存。", "Nothing was signed. Your input and files are kept."))
			message.Links = append(message.Links, page.Link{Text: v.T("返回表单", "Return to the form"), Href: v.link("") + v.resumePath(id)})
		} else {
			message.Lines = append(message.Lines, v.T("没有签署任何内容。可用浏览器的“后退”返回表单。",
				"Nothing was signed. The browser's Back button returns to the form."))
		}
	}
	p.Add(page.Buttons{{Text: v.T("返回首页", "Go to the home page"), Href: v.link("")}})
	if api.IsUnavailable(v.err) {
		for _, add := range v.catalog.OutagePage {
			add(v, p)
		}
	}
	for _, d := range v.drafts.InState(draft.Unconfirmed) {
		message.Links = append(message.Links, v.unconfirmedTask(&d).Link)
	}
	page.Write(v.w, status, v.frame(), p)
}

// isLedgerFailure tells an error of a query from one of the user's input.
func isLedgerFailure(err error) bool {
	return api.IsUnavailable(err) || api.IsDenied(err) || api.NotSigned(err) || api.IsNotFound(err) ||
		errors.Is(err, tx.ErrSigner)
}

// explainError words a failure that is not the ledger's answer to a transaction, and returns its HTTP status.
func (v *visit) explainError(err error) (int, *page.Message) {
	say := func(status int, title, remedy string) (int, *page.Message) {
		lines := []string{remedy, v.T("技术信息：%v", "Technical detail: %v", exit.Message(err))}
		return status, &page.Message{Tone: page.Bad, Title: title, Lines: lines}
	}
	no, rejected := errors.AsType[*tx.Rejection](err)
	_, signerFailed := errors.AsType[*draft.SignerError](err)
	recovery, recovered := errors.AsType[*api.RefoundedError](err)
	switch {
	case recovered:
		return say(http.StatusConflict, v.T("账本已经过强制恢复", "The ledger continues after a forced recovery"),
			v.T("此前在账本高度%v之后登记的业务均已作废。请刷新本页，并核对最近的业务。",
				"What had been booked above height %v is void. Reload this page, and check your recent business.", recovery.Kept))
	case errors.Is(err, errNoPage):
		return http.StatusNotFound,
			&page.Message{Title: v.T("没有这个页面，或您的角色不使用此页。", "There is no such page for your role.")}
	case errors.Is(err, tx.ErrLaterRelease):
		return say(http.StatusUnprocessableEntity, v.T("其中部分内容由较新版本写入", "Part of this was written by a later release"),
			v.T("本程序无法完整显示其内容，因此不予签署或出具证明。请升级工作台。",
				"This program cannot show all of it, so it neither signs nor certifies it. Upgrade the desk."))
	case errors.Is(err, form.ErrTooLarge):
		return say(http.StatusRequestEntityTooLarge, v.T("提交的内容过大", "The form is too large"),
			v.T("表格不能超过%v MB，全部文件合计不能超过%v GB。", "A spreadsheet may have %v MB, and all files together %v GB.",
				form.MaxKeptBytes>>20, form.MaxBytes>>30))
	case errors.Is(err, form.ErrSpool):
		return say(http.StatusInsufficientStorage, v.T("无法暂存所选文件", "The chosen files cannot be kept for the upload"),
			v.T("请清理本机的临时目录，或分几次提交。", "Free some space in this computer's temporary directory, or send fewer files at a time."))
	case documents.StatusOf(err) != 0 || errors.Is(err, documents.ErrMismatch):
		title, remedy := v.explainService(err)
		return say(cmp.Or(documents.StatusOf(err), http.StatusBadGateway), title, remedy)
	case signerFailed || errors.Is(err, tx.ErrSigner):
		return say(http.StatusServiceUnavailable, v.T("密钥未能签名", "Your key could not sign"),
			v.T("请检查签名设备是否已连接并解锁，然后重试。",
				"Check that the signing device is connected and unlocked, then try again."))
	case rejected:
		return http.StatusUnprocessableEntity, v.explainRejection(no, nil)
	case errors.Is(err, errOtherNetwork):
		return say(http.StatusBadGateway, v.T("节点属于另一个网络", "The node belongs to another network"),
			v.T("请管理员核对--api和--genesis。", "Ask your administrator to check --api and --genesis."))
	case (api.IsDenied(err) || api.NotSigned(err)) && v.self.ClosedHeight != 0:
		return http.StatusForbidden, v.unreadableAccount()
	case api.IsDenied(err) || api.NotSigned(err):
		return say(http.StatusForbidden, v.T("您的密钥无权查看这些数据", "Your key may not read this"),
			v.T("查看本单位数据需要“查看”权限的有效密钥，且本机时间准确。请联系本单位的密钥管理员。",
				"Reading needs a current key with the right to view, and a correct clock on this computer. Ask whoever manages your keys."))
	case api.IsNotFound(err):
		return say(http.StatusNotFound, v.T("账本中没有这条记录", "The ledger has no such record"),
			v.T("请核对所填内容。", "Check what you entered."))
	case api.IsReadAllowanceUsedUp(err):
		return say(http.StatusTooManyRequests, v.T("本单位的查询额度暂时用完", "Your institution has used up its read allowance for now"),
			v.T("请暂停本单位大量读取账本的程序，然后重试。",
				"Pause programs of your institution that read much from the ledger, then try again."))
	case api.RetryAfter(err) > time.Second:
		return say(http.StatusTooManyRequests, v.T("本单位的额度暂时用完", "Your institution has used up its quota for now"),
			v.T("请在%v分钟后重试。撤单和撤销密钥不受影响。",
				"Try again in %v min. You can still withdraw orders and revoke keys.", int(api.RetryAfter(err).Minutes())+1))
	case api.IsUnavailable(err):
		return say(http.StatusServiceUnavailable, v.T("暂时无法连接账本", "The ledger cannot be reached"),
			v.T("请检查网络连接，稍后重试。", "Check your network connection, and try again in a moment."))
	}
	return say(http.StatusInternalServerError, v.T("发生错误", "Something went wrong"),
		v.T("请重试；如仍然出现，请将以下信息告知管理员。",
			"Try again. If it happens again, give your administrator the detail below."))
}

// unreadableAccount says why the desk's key sees nothing of its own account.
func (v *visit) unreadableAccount() *page.Message {
	if v.self.ClosedHeight != 0 {
		return &page.Message{Tone: page.Bad, Title: v.closureText(&v.self),
			Lines: []string{v.T("该账户的密钥均已失效。", "The keys of this account no longer work.")}}
	}
	return &page.Message{Tone: page.Bad, Title: v.T("您的密钥无权查看本单位的数据", "Your key may not read this account's data"),
		Lines: []string{
			v.T("它没有“查看”权限、已被撤销，或不属于本单位。请联系本单位的密钥管理员。",
				"It lacks the right to view, has been revoked, or belongs to another account. Ask whoever manages your keys."),
			v.T("如果您已更换密钥，请锁定工作台，再用新密钥解锁。", "If it has been replaced, lock the desk and unlock your new key."),
		}}
}

func (v *visit) closureText(p *tx.Party) string {
	if p.Successor == "" {
		return v.T("%v已销户。", "The account of %v is closed.", p.Name)
	}
	out, _ := v.client.GetParty(v.ctx, &api.GetPartyRequest{Id: p.Successor}) // its ID will do
	return v.T("%v已并入%v。", "%v has been merged into %v.", p.Name, cmp.Or(out.GetParty().Name, p.Successor))
}

// cause words an error in the reader's language, if it has one.
func (v *visit) cause(err error) string { return bilingual.Of(err).In(v.Language) }
