package desk

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/term"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// maxTries bounds the dry runs and previews of one list. For further requests, who is next follows from who has signed.
const maxTries = 50

// try runs open requests dry and previews them, for as long as a page can afford it.
func (v *visit) try(w wait, requests ...*request) {
	ctx, cancel := context.WithTimeout(v.ctx, v.config.Timeout/time.Duration(w))
	defer cancel()
	tries := 0
	for _, r := range requests {
		switch {
		case tries == maxTries || ctx.Err() != nil:
			return
		case r.stored != nil && (r.state == inbox.Open || r.state == inbox.Rejected):
			tries++
			_ = v.drafts.Inspect(ctx, &r.content) // the list works without a preview
			if p, err := r.stored.Try(ctx, v.client); err == nil {
				if p.Untried > 0 && p.Void == nil && r.content.AnsweredByPreview() { // which counts real signatures too
					p.Refusal, p.Untried = r.content.Preview.AsSigned.Rejection(), 0
					p.Incomplete = p.Refusal != nil && cosigning.LacksSigners(p.Refusal)
				}
				p.Incomplete = p.Incomplete || p.Refusal != nil && p.Refusal.Reason == tx.MissingRight
				r.progress = &p
			}
		case r.prepared != nil && r.state == inbox.Open && r.signers[0].Equal(new(v.ownKey())):
			tries++
			r.content.Preview, _ = v.drafts.InspectPrepared(ctx, r.prepared)
		}
	}
}

// doomed returns why the ledger would refuse an open request that still lacks signatures, or nil.
func (r *request) doomed() *tx.Rejection {
	if r.state != inbox.Open || r.complete() || r.progress != nil && len(r.progress.Void) > 0 {
		return nil
	}
	return r.content.Foreseen()
}

// complete reports whether the dry run asks for no further signature. It may still refuse the request.
func (r *request) complete() bool { return r.progress != nil && !r.progress.Incomplete }

func (r *request) untried() bool { return r.progress != nil && r.progress.Untried > 0 }

func (v *visit) isVoid(r *request, key tx.PublicKey) bool {
	k := v.keyRecord(key)
	return r.state == inbox.Open && (k != nil && k.RevokedHeight != 0 || r.progress != nil && slices.Contains(r.progress.Void, key.String()))
}

// signedByMe reports whether the desk's person has signed, with this key or another that still counts.
func (v *visit) signedByMe(r *request) bool {
	me := v.keyRecord(v.ownKey())
	return slices.ContainsFunc(r.signers, func(key tx.PublicKey) bool {
		k := v.keyRecord(key)
		return k != nil && me != nil && k.Person == me.Person && !v.isVoid(r, key)
	})
}

// signedFor counts the valid signatures of a party.
func (v *visit) signedFor(r *request, party string) (n int) {
	for _, key := range r.signers {
		if !v.isVoid(r, key) && (r.content.Parties[key.String()] == party || party == v.self.Id && v.keyRecord(key) != nil) {
			n++
		}
	}
	return n
}

// keyHas reports whether the desk's key has one of the rights.
func (v *visit) keyHas(rights tx.Right) bool {
	k := v.keyRecord(v.ownKey())
	return k != nil && tx.Right(k.Rights)&rights != 0
}

// maySign reports whether the desk's key has a right with which its signature can count.
func (v *visit) maySign(r *request) bool {
	rights := tx.RightApprove
	approver := slices.ContainsFunc(r.signers, func(key tx.PublicKey) bool {
		k := v.keyRecord(key)
		return k != nil && tx.Right(k.Rights)&tx.RightApprove != 0
	})
	if r.prepared == nil && (approver || v.signedFor(r, v.self.Id) == 0) {
		for _, op := range r.content.Operations() {
			rights |= rule.For(&op).Right
		}
		if r.content.Parts[0].Body.Party != v.self.Id {
			rights |= tx.RightPrepare | tx.RightTrade
		}
	}
	return v.keyHas(rights)
}

// nextParties returns the parties of an open request in which somebody must still sign.
func (v *visit) nextParties(r *request) (next []string) {
	switch {
	case r.prepared != nil:
		return []string{r.from}
	case r.isFile():
		return nil
	case r.complete():
		return r.stored.Awaited()
	}
	persons, involved := 1, append([]string{r.from}, r.stored.To...)
	for _, op := range r.content.Operations() {
		persons = max(persons, rule.For(&op).Persons)
	}
	for _, party := range involved {
		if v.signedFor(r, party) < persons || r.progress != nil && r.progress.Party == party {
			next = append(next, party)
		}
	}
	if len(next) == 0 && len(v.unaddressed(r)) == 0 {
		return involved
	}
	return next
}

// unaddressed returns the parties of which one must sign, if the request has reached none of them.
func (v *visit) unaddressed(r *request) []string {
	if r.progress != nil {
		asked := v.candidates(cosigning.Cosigner(r.progress.Refusal))
		if !slices.ContainsFunc(asked, r.stored.Involves) && r.progress.Role != v.self.Role {
			return asked
		}
	}
	return nil
}

// myStep names what an open request needs from the desk's person. It is empty if the request waits for others.
func (v *visit) myStep(r *request) string {
	next := v.nextParties(r)
	switch {
	case r.content.Undelivered():
		return v.T("重新发送", "Send again")
	case !v.keyHas(^tx.RightView):
	case r.doomed() != nil && v.signedByMe(r):
		return v.T("处理暂不能登记的业务", "Follow up")
	case r.from == v.self.Id && len(v.unaddressed(r)) > 0:
		return v.T("发送给会签单位", "Send to the next institution")
	case r.complete() && r.progress.Refusal != nil:
		if r.from == v.self.Id || v.signedByMe(r) {
			return v.T("处理暂不能登记的业务", "Follow up")
		}
	case r.complete() && len(next) == 0:
		return v.T("提交登记", "Submit")
	case v.signedByMe(r) || !v.maySign(r) || !slices.Contains(next, v.self.Id):
	case r.from == v.self.Id:
		return v.T("复核同事提交的业务", "Approve a colleague's work")
	default:
		return v.T("会签", "Cosign")
	}
	return ""
}

// nextText says what an open request waits for.
func (v *visit) nextText(r *request) string {
	switch {
	case !tx.KnownOperations(r.content.Operations()...):
		return v.T("须用较新版本签署：请升级工作台", "Only a later release can sign it: upgrade the desk")
	case r.content.Undelivered():
		return v.T("尚未送达，请重新发送", "Not delivered: send it again")
	case r.content.Delivered:
		return v.T("暂时无法查询", "Not known at the moment")
	case r.isFile():
		return v.T("收到会签文件的签署人", "Whoever gets the file")
	case r.doomed() != nil:
		return v.T("按现状会被拒绝：%v", "Would be refused: %v", v.explainRejection(r.doomed(), nil).Title)
	case r.prepared != nil:
		return v.T("本单位同事（共需%v人）", "A colleague (%v people needed)", r.prepared.Persons)
	case r.complete() && r.progress.Refusal != nil:
		return v.heldMessage(r.progress.Refusal, nil).Title
	case r.untried() && !r.complete():
		return v.T("含命令行签名，须人工确认是否签齐", "Signed on the command line: check whether everybody has signed")
	}
	var names []string
	for _, party := range v.nextParties(r) {
		if v.signedFor(r, party) > 0 {
			names = append(names, v.T("%v的另一人", "Another person of %v", v.name(party)))
		} else {
			names = append(names, v.name(party))
		}
	}
	if asked := v.unaddressed(r); len(asked) > 0 {
		who := v.name(asked[0])
		if role := term.Label(r.progress.Role); len(asked) > 1 {
			who = role.In(v.Language)
		}
		names = append(names, v.T("%v（尚未发送）", "%v (not sent yet)", who))
	}
	return cmp.Or(strings.Join(names, v.T("；", "; ")), v.T("已签齐，待提交", "Fully signed: ready to submit"))
}

// signerName names a colleague, or the institution of another signer.
func (v *visit) signerName(d *draft.Draft, key tx.PublicKey) string {
	party := d.Parties[key.String()]
	switch {
	case v.keyRecord(key) != nil || key.Equal(new(v.ownKey())):
		return v.person(key)
	case v.account(party).name == "" || party == v.self.Id && len(v.self.Keys) > 0:
		return v.T("其他单位的签署人", "A person of another institution")
	case !d.Inbox:
		return v.T("%v（据文件所载）", "%v (according to the file)", v.name(party))
	}
	return v.name(party)
}

// signersText says who has signed a request.
func (v *visit) signersText(r *request) string {
	var names []string
	count := map[string]int{}
	for _, key := range r.signers {
		name := v.signerName(&r.content, key)
		if v.isVoid(r, key) {
			name += v.T("（密钥已失效，不计入）", " (does not count: the key is no longer valid)")
		}
		if count[name]++; count[name] == 1 {
			names = append(names, name)
		}
	}
	for i, name := range names {
		if count[name] > 1 {
			names[i] = v.T("%v（%v人）", "%v (%v people)", name, count[name])
		}
	}
	return cmp.Or(strings.Join(names, v.T("、", ", ")), v.T("尚无", "Nobody yet"))
}

var requestStates = map[inbox.State]page.Text{
	inbox.Booked: text("已登记", "Booked"), inbox.Returned: text("已退回", "Returned"), inbox.Withdrawn: text("已撤回", "Withdrawn"),
	inbox.Expired: text("已过期", "Expired"), inbox.Rejected: text("账本已拒绝", "Rejected by the ledger"),
}

// endedApplication matches the reason with which the document service closes the opening of an account.
var endedApplication = regexp.MustCompile(`^the application [0-9a-f]{64} was \w+$`)

// closingText says who has closed a request and why, if they gave a reason.
func (v *visit) closingText(r *request) string {
	switch {
	case r.reason == "" || !r.failed():
		return ""
	case endedApplication.MatchString(r.reason):
		return v.T("开户申请已被修改或退回，请按最新的申请办理。", "The application was changed or returned. Use the latest one.")
	case r.closedBy == v.self.Id || r.closedBy == "":
		return v.T("理由：%v", "Reason: %v", r.reason)
	}
	return v.T("%v的理由：%v", "Reason given by %v: %v", v.name(r.closedBy), r.reason)
}

// closedMessage says how a request has ended.
func (v *visit) closedMessage(r *request) *page.Message {
	m := &page.Message{Tone: page.Bad, Title: v.T("%v，无须再签名。", "%v. It takes no more signatures.", requestStates[r.state])}
	if r.state == inbox.Booked {
		m.Tone = page.Good
	} else if why := v.closingText(r); why != "" {
		m.Lines = []string{why}
	}
	return m
}

// progressFacts say where a request stands.
func (v *visit) progressFacts(r *request) (facts page.Facts) {
	add := func(zh, en, value string) { facts = append(facts, page.Fact{Label: v.T(zh, en), Value: value}) }
	if r.stored != nil {
		add("发起单位", "Sent by", v.name(r.from))
		if r.stored.Note != "" {
			add("留言（未经签名）", "Note (not signed)", r.stored.Note)
		}
		if n := r.stored.Accepted; n > 0 && r.state != inbox.Booked {
			add("已登记部分", "Partly booked", v.T("%v笔，共%v笔", "%v of %v transactions", n, len(r.content.Parts)))
		}
	}
	if add("已签名", "Signed by", v.signersText(r)); r.state == inbox.Open && !r.isFile() {
		add("下一步", "Next", v.nextText(r))
		if r.deadline != 0 {
			add("签署期限", "Deadline", v.Show(r.deadline))
		}
	}
	return facts
}

// requestProgress says who has signed a draft, or what it approves, and who is next.
func (v *visit) requestProgress(d *draft.Draft) []page.Block {
	if d.ID == "" { // the request's own page has it above the content
		return nil
	}
	var r *request
	if d.Failure == nil {
		r = v.requestOf(d)
	}
	if r == nil {
		if r = v.fromFile(d); len(r.signers) == 0 || len(r.signers) == 1 && d.State == draft.Answered {
			return nil
		}
	}
	v.try(briefly, r)
	blocks := []page.Block{page.Heading(v.T("签署进度", "Signatures")), v.progressFacts(r)}
	if d.State == draft.Unsigned && r.state == inbox.Open && !r.isFile() && v.hasInbox() {
		blocks = append(blocks, page.Buttons{v.returnLink(r)})
	}
	return blocks
}
