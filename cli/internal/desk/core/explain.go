package core

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/exit"
	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/remedy"
	"carbonledger/cli/internal/term"
	"carbonledger/internal/bilingual"
	"carbonledger/internal/refusal"
	"carbonledger/node/api"
	"carbonledger/state"
	"carbonledger/tx"
)

// IsLedgerFailure reports whether an error comes from a query, as opposed to the user's input.
func IsLedgerFailure(err error) bool {
	return api.IsUnavailable(err) || api.IsDenied(err) || api.NotSigned(err) || api.IsNotFound(err) ||
		errors.Is(err, tx.ErrSigner)
}

// Cause returns an error's text, in the reader's language if it has a translation.
func (v *Visit) Cause(err error) string { return bilingual.Of(err).In(v.Language) }

// ExplainError returns the HTTP status and the user's message for an error.
func (v *Visit) ExplainError(err error) (int, *page.Message) {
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
			v.T("请清理本机的临时目录，或分几次提交。",
				"Free some space in this computer's temporary directory, or send fewer files at a time."))
	case documents.StatusOf(err) != 0 || errors.Is(err, documents.ErrMismatch):
		title, remedy := explainService(v, err)
		return say(cmp.Or(documents.StatusOf(err), http.StatusBadGateway), title, remedy)
	case signerFailed || errors.Is(err, tx.ErrSigner):
		return say(http.StatusServiceUnavailable, v.T("密钥未能签名", "Your key could not sign"),
			v.T("请检查签名设备是否已连接并解锁，然后重试。",
				"Check that the signing device is connected and unlocked, then try again."))
	case rejected:
		return http.StatusUnprocessableEntity, v.ExplainRejection(no, nil)
	case errors.Is(err, ErrOtherNetwork):
		return say(http.StatusBadGateway, v.T("节点属于另一个网络", "The node belongs to another network"),
			v.T("请管理员核对--api和--genesis。", "Ask your administrator to check --api and --genesis."))
	case (api.IsDenied(err) || api.NotSigned(err)) && v.Self.ClosedHeight != 0:
		return http.StatusForbidden, unreadableAccount(v)
	case api.IsDenied(err) || api.NotSigned(err):
		return say(http.StatusForbidden, v.T("您的密钥无权查看这些数据", "Your key may not read this"),
			v.T("查看本单位数据需要“查看”权限的有效密钥，且本机时间准确。请联系本单位的密钥管理员。",
				"Reading needs a current key with the right to view, and a correct clock on this computer. "+
					"Ask whoever manages your keys."))
	case api.IsNotFound(err):
		return say(http.StatusNotFound, v.T("账本中没有这条记录", "The ledger has no such record"),
			v.T("请核对所填内容。", "Check what you entered."))
	case api.IsReadAllowanceUsedUp(err):
		return say(http.StatusTooManyRequests,
			v.T("本单位的查询额度暂时用完", "Your institution has used up its read allowance for now"),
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
func unreadableAccount(v *Visit) *page.Message {
	if v.Self.ClosedHeight != 0 {
		return &page.Message{Tone: page.Bad, Title: ClosureText(v, &v.Self),
			Lines: []string{v.T("该账户的密钥均已失效。", "The keys of this account no longer work.")}}
	}
	return &page.Message{Tone: page.Bad, Title: v.T("您的密钥无权查看本单位的数据", "Your key may not read this account's data"),
		Lines: []string{
			v.T("它没有“查看”权限、已被撤销，或不属于本单位。请联系本单位的密钥管理员。",
				"It lacks the right to view, has been revoked, or belongs to another account. Ask whoever manages your keys."),
			v.T("如果您已更换密钥，请锁定工作台，再用新密钥解锁。",
				"If it has been replaced, lock the desk and unlock your new key."),
		}}
}

// explainService describes a failure of the document service.
func explainService(v *Visit, err error) (title, remedy string) {
	switch e, _ := errors.AsType[*documents.Error](err); {
	case errors.Is(err, documents.ErrMismatch) || e.Status == http.StatusGone:
		title, remedy = v.T("保存的文件已丢失或损坏", "The stored file is lost or damaged"),
			v.T("请通知文件服务的运营方，或请提交单位重新上传。",
				"Notify the operator of the document service, or ask the sender to upload it again.")
	case documents.Unavailable(err):
		return v.T("文件服务暂时不可用", "The document service is unavailable"),
			v.T("请稍后重试。其他业务不受影响。", "Try again later. Other work is not affected.")
	case e.Reason == "NOT_UPLOADED":
		title, remedy = v.T("此文件尚未上传", "This file has not been uploaded"),
			v.T("提交单位可在“全部业务”的“补传文件”中上传。",
				`Its sender can do that under All actions, "Upload missing files".`)
	case e.Reason == documents.NotInCopy:
		title, remedy = v.T("此副本只有文件的名称和哈希值", "This copy has only the name and the hash"),
			v.T("文件保存在文件服务和登记系统的完整备份中。请向运营方索取。",
				"The files are at the document service, and in a registry backup. Ask the operator for them.")
	case e.Reason == "TOO_LARGE":
		title, remedy = v.T("文件过大", "The file is too large"),
			v.T("请压缩或拆分后重新选择。", "Compress or split it, and choose it again.")
	case e.Reason == "QUOTA_EXCEEDED":
		title, remedy = v.T("本单位的文件存储额度不足", "Your institution's storage quota is used up"),
			v.T("请用 carbonledger documents remove 删除未被引用的文件，或联系文件服务的运营方提高额度。",
				`Remove unused uploads with "carbonledger documents remove", or ask the operator of the document service to raise it.`)
		if _, upload := errors.AsType[*attachment.Error](err); !upload {
			title, remedy = v.T("已达到文件服务的限额", "A limit of the document service is reached"),
				v.T("请先办结或撤回部分待签业务，或稍后重试。", "Complete or withdraw some requests, or try again later.")
		}
	case e.Status == http.StatusForbidden:
		title, remedy = v.T("您的密钥或本单位没有此项权限", "Your key or your institution has no access"),
			v.T("请核对密钥的权限。其他单位的文件，请向该单位索取。",
				"Check the key's rights. If a file belongs to another institution, ask them for it.")
	case e.Status == http.StatusUnauthorized:
		title, remedy = v.T("您的密钥无权访问这些文件", "Your key has no access to these files"),
			v.T("请核对密钥的权限和本机时间。", "Check the key's rights, and this computer's clock.")
	default:
		title, remedy = v.T("文件服务拒绝了此请求", "The document service refused this"),
			v.T("请将以下信息告知管理员。", "Give your administrator the detail below.")
	}
	if failed, ok := errors.AsType[*attachment.Error](err); ok {
		title += v.T("：%v", ": %v", failed.File.Name)
	}
	return title, remedy
}

// plainReasons has titles for the most frequent rejections that avoid the ledger's terminology.
var plainReasons = map[tx.Reason]page.Text{
	tx.DocumentUsed:        text("该文号已被使用", "This document number has already been used"),
	tx.InsufficientMoney:   {EN: "There is not enough money"},
	tx.InsufficientHolding: {EN: "There are not enough allowances"},
	tx.MissingRight:        {EN: "Your key does not have the right to do this"},
	tx.SamePerson:          {EN: "Another person must sign"},
	tx.DayNotOpen:          {EN: "The market is closed"},
	tx.PriceOutOfLimit:     {EN: "The price is outside today's range"},
}

// ExplainRejection describes a rejection and its remedy. The operations, which may be nil, are those that no.Operation
// indexes.
func (v *Visit) ExplainRejection(no *tx.Rejection, operations []tx.Operation) *page.Message {
	m := &page.Message{Tone: page.Bad,
		Title: cmp.Or(v.T(plainReasons[no.Reason].ZH, plainReasons[no.Reason].EN), v.Label(no.Reason))}
	if numbers := refusal.Numbers(no); numbers.String() != "" {
		m.Lines = append(m.Lines, v.T("%v。", "%v.", v.Label(numbers)))
	}
	no, item := refusal.Inner(no)
	var named string
	mentioned := func(id string) bool { return slices.Contains(strings.Fields(no.Subject), id) }
	if id := Find(v.Catalog.Accounts(operations), mentioned); id != "" {
		v.Attempt(func() { named = v.Aside(v.Name(id)) })
	}
	op := &tx.Operation{}
	if i := int(no.Operation); i < len(operations) {
		op = &operations[i]
		if len(operations) > 1 && (item <= 1 || op.GetApprove() != nil) { // otherwise item is the position in this list
			m.Lines = append(m.Lines, v.T("问题出在第%v项%v。", "This concerns item %v%v.", i+1, named))
		}
	}
	if item > 1 {
		m.Lines = append(m.Lines, v.T("问题出在第%v项%v。", "This concerns item %v%v.", item, named))
	}
	subject := refusal.Subject(no).In(v.Language)
	if day, _, waits := strings.Cut(no.Subject, " waits for "); waits {
		m.Lines = append(m.Lines, v.T("%v。", "The trading day %v.", subject))
		subject = day
	}
	addRemedy(v, m, no, op)
	m.Lines = append(m.Lines,
		strings.TrimSuffix(v.T("错误代码：%v · %v", "Code: %v · %v", no.Reason.String(), subject), " · "))
	return m
}

func addRemedy(v *Visit, m *page.Message, no *tx.Rejection, op *tx.Operation) {
	say := func(zh, en string, values ...any) { m.Lines = append(m.Lines, v.T(zh, en, values...)) }
	if chinese, english := remedy.For(no); english != "" {
		say(chinese+"。", term.Capitalize(english)+".")
	}
	for _, advise := range v.Catalog.Remedies {
		advise(v, m, no, op)
	}
	switch no.Reason {
	case tx.MissingRight:
		if right, ok := tx.ParseRights(no.Subject); ok && right != tx.AllRights {
			say("此业务需要“%v”权限，您的密钥没有。请由有此权限的同事办理。",
				`This needs the right "%v", which your key does not have. Ask a colleague who has it.`, v.Term(right))
		}
	case tx.UnknownKey, tx.KeyRevoked, tx.KeyNotValid:
		say("请联系本单位的密钥管理员。", "Ask whoever manages your institution's keys.")
	case tx.TooFewPersons, tx.LastKey:
		if strings.HasSuffix(no.Subject, state.UndatedOnly) {
			say("该单位须先添加长期有效的密钥。", "The account first needs further keys without an end date.")
			break
		}
		say("该单位须先添加具有“复核”权限的人员。", `The account first needs a further person with the right "approve".`)
	case tx.WorkLimit:
		say("请返回修改，分几次提交。", "Go back, and send fewer items at a time.")
	case tx.SamePerson:
		say("须由另一名同事用其本人的工作台办理。", "A colleague must do this, at their own desk.")
	}
}
