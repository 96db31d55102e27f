package signing

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"

	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/term"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// maxTries bounds the dry runs and previews of one list. For further requests, who is next follows from who has signed.
const maxTries = 50

// TryRequests runs open requests dry and previews them, and reads the signers of booked ones, for as long as a page
// can afford it.
func TryRequests(v *core.Visit, w Patience, requests ...*Request) {
	ctx, cancel := context.WithTimeout(v.Ctx, w.limit(v))
	defer cancel()
	tries := 0
	for _, r := range requests {
		switch {
		case tries == maxTries || ctx.Err() != nil:
			return
		case r.Stored != nil && (r.State == inbox.Open || r.State == inbox.Rejected):
			tries++
			if !r.Abridged() {
				_ = v.Drafts.Inspect(ctx, &r.Content) // the list works without a preview
			}
			if p, err := r.Stored.Try(ctx, v.Client); err == nil {
				if p.Untried > 0 && p.Void == nil && r.Content.AnsweredByPreview() { // which counts real signatures too
					p.Refusal, p.Untried = r.Content.Preview.AsSigned.Rejection(), 0
					p.Incomplete = p.Refusal != nil && cosigning.LacksSigners(p.Refusal)
				}
				p.Incomplete = p.Incomplete || p.Refusal != nil && p.Refusal.Reason == tx.MissingRight
				r.Progress = &p
			}
		case r.Prepared == nil && r.State == inbox.Booked:
			tries++
			var ids []tx.ID
			for _, part := range r.Content.Parts {
				ids = append(ids, part.ID)
			}
			r.booked, _ = inbox.BookedSigners(ctx, v.Client, ids) // ProgressFacts reports a failure
		case r.Prepared != nil && r.State == inbox.Open && r.signers[0].Equal(new(v.OwnKey())):
			tries++
			r.Content.Preview, _ = v.Drafts.InspectPrepared(ctx, r.Prepared)
		}
	}
}

// Doomed returns why the ledger would refuse an open request that still lacks signatures, or nil.
func (r *Request) Doomed() *tx.Rejection {
	if r.State != inbox.Open || r.Complete() || r.Progress != nil && len(r.Progress.Void) > 0 {
		return nil
	}
	return r.Content.Foreseen()
}

// Complete reports whether the dry run asks for no further signature. It may still refuse the request.
func (r *Request) Complete() bool { return r.Progress != nil && !r.Progress.Incomplete }

// Untried reports whether the dry run had to leave out signatures that were made on the command line.
func (r *Request) Untried() bool { return r.Progress != nil && r.Progress.Untried > 0 }

func isVoid(v *core.Visit, r *Request, key tx.PublicKey) bool {
	k := v.KeyRecord(key)
	return r.State == inbox.Open &&
		(k != nil && k.RevokedHeight != 0 || r.Progress != nil && slices.Contains(r.Progress.Void, key.String()))
}

// SignedByMe reports whether the desk's person has signed, with this key or another that still counts.
func SignedByMe(v *core.Visit, r *Request) bool {
	me := v.KeyRecord(v.OwnKey())
	return slices.ContainsFunc(r.signers, func(key tx.PublicKey) bool {
		k := v.KeyRecord(key)
		return k != nil && me != nil && k.Person == me.Person && !isVoid(v, r, key)
	})
}

// signedFor counts the valid signatures of a party.
func signedFor(v *core.Visit, r *Request, party string) (n int) {
	for _, key := range r.signers {
		if !isVoid(v, r, key) && (r.Content.Parties[key.String()] == party || party == v.Self.Id && v.KeyRecord(key) != nil) {
			n++
		}
	}
	return n
}

// KeyHas reports whether the desk's key has one of the rights.
func KeyHas(v *core.Visit, rights tx.Right) bool {
	k := v.KeyRecord(v.OwnKey())
	return k != nil && tx.Right(k.Rights)&rights != 0
}

// MaySign reports whether the desk's key has a right with which its signature can count.
func MaySign(v *core.Visit, r *Request) bool {
	rights := tx.RightApprove
	approver := slices.ContainsFunc(r.signers, func(key tx.PublicKey) bool {
		k := v.KeyRecord(key)
		return k != nil && tx.Right(k.Rights)&tx.RightApprove != 0
	})
	if r.Prepared == nil && (approver || signedFor(v, r, v.Self.Id) == 0) {
		for _, op := range r.Content.Operations() {
			rights |= rule.For(&op).Right
		}
		if r.Abridged() { // the other operations may need any right
			rights |= ^tx.RightView
		}
		if r.Content.Sender() != v.Self.Id {
			rights |= tx.RightPrepare | tx.RightTrade
		}
	}
	return KeyHas(v, rights)
}

// NextParties returns the parties of an open request in which somebody must still sign.
func NextParties(v *core.Visit, r *Request) (next []string) {
	switch {
	case r.Prepared != nil:
		return []string{r.From}
	case r.IsFile():
		return nil
	case r.Complete():
		return r.Stored.Awaited()
	}
	persons, involved := 1, append([]string{r.From}, r.Stored.To...)
	if r.Abridged() { // the other operations may need a second person
		persons = 2
	}
	for _, op := range r.Content.Operations() {
		persons = max(persons, rule.For(&op).Persons)
	}
	for _, party := range involved {
		if signedFor(v, r, party) < persons || r.Progress != nil && r.Progress.Party == party {
			next = append(next, party)
		}
	}
	if len(next) == 0 && len(Unaddressed(v, r)) == 0 {
		return involved
	}
	return next
}

// Unaddressed returns the parties of which one must sign, if the request has reached none of them.
func Unaddressed(v *core.Visit, r *Request) []string {
	if r.Progress != nil {
		party, role := cosigning.Cosigner(r.Progress.Refusal)
		asked := candidates(v, party, role)
		if !slices.ContainsFunc(asked, r.Stored.Involves) && r.Progress.Role != v.Self.Role {
			return asked
		}
	}
	return nil
}

// MyStep names what an open request needs from the desk's person. It is empty if the request waits for others.
func MyStep(v *core.Visit, r *Request) string {
	next := NextParties(v, r)
	switch {
	case r.Content.Undelivered():
		return v.T("重新发送", "Send again")
	case !KeyHas(v, ^tx.RightView):
	case r.Doomed() != nil && SignedByMe(v, r):
		return v.T("处理暂不能登记的业务", "Follow up")
	case r.From == v.Self.Id && len(Unaddressed(v, r)) > 0:
		return v.T("发送给会签单位", "Send to the next institution")
	case r.Complete() && r.Progress.Refusal != nil:
		if r.From == v.Self.Id || SignedByMe(v, r) {
			return v.T("处理暂不能登记的业务", "Follow up")
		}
	case r.Complete() && len(next) == 0:
		return v.T("提交登记", "Submit")
	case SignedByMe(v, r) || !MaySign(v, r) || !slices.Contains(next, v.Self.Id):
	case r.From == v.Self.Id:
		return v.T("复核同事提交的业务", "Approve a colleague's work")
	default:
		return v.T("会签", "Cosign")
	}
	return ""
}

// NextText says what an open request waits for.
func NextText(v *core.Visit, r *Request) string {
	switch {
	case !tx.KnownOperations(r.Content.Operations()...):
		return v.T("须用较新版本签署：请升级工作台", "Only a later release can sign it: upgrade the desk")
	case r.Content.Undelivered():
		return v.T("尚未送达，请重新发送", "Not delivered: send it again")
	case r.Content.Delivered:
		return v.T("暂时无法查询", "Not known at the moment")
	case r.IsFile():
		return v.T("收到会签文件的签署人", "Whoever gets the file")
	case r.Doomed() != nil:
		return v.T("按现状会被拒绝：%v", "Would be refused: %v", v.ExplainRejection(r.Doomed(), nil).Title)
	case r.Prepared != nil:
		return v.T("本单位同事（共需%v人）", "A colleague (%v people needed)", r.Prepared.Persons)
	case r.Complete() && r.Progress.Refusal != nil:
		return HeldMessage(v, r.Progress.Refusal, nil).Title
	case r.Untried() && !r.Complete():
		return v.T("含命令行签名，须人工确认是否签齐", "Signed on the command line: check whether everybody has signed")
	}
	var names []string
	for _, party := range NextParties(v, r) {
		name := v.Name(party)
		if n := missingPersons(&r.Content, party); n > 0 {
			name = v.T("%v还须%v签名", "%[2]v of %[1]v", name, v.Count(n, "%v人", "1 more person", "%v more people"))
		}
		if party == v.Self.Id && !SignedByMe(v, r) && MaySign(v, r) {
			name += v.T("（您可以签名）", " (you can sign)")
		}
		names = append(names, name)
	}
	if asked := Unaddressed(v, r); len(asked) > 0 {
		who := v.Name(asked[0])
		if role := term.Label(r.Progress.Role); len(asked) > 1 {
			who = role.In(v.Language)
		}
		names = append(names, v.T("%v（尚未发送）", "%v (not sent yet)", who))
	}
	return cmp.Or(strings.Join(names, v.T("；", "; ")), v.T("已签齐，待提交", "Fully signed: ready to submit"))
}

// signerName names a colleague, or the institution of another signer.
func signerName(v *core.Visit, d *draft.Draft, key tx.PublicKey) string {
	party := d.Parties[key.String()]
	switch {
	case v.KeyRecord(key) != nil || key.Equal(new(v.OwnKey())):
		return v.Person(key)
	case v.Account(party).Name == "" || party == v.Self.Id && len(v.Self.Keys) > 0:
		return v.T("其他单位的签署人", "A person of another institution")
	case !d.Inbox:
		return v.T("%v（据文件所载）", "%v (according to the file)", v.Name(party))
	}
	return v.Name(party)
}

// SignersText says who has signed a request. The ledger's copy counts, if it was read.
func SignersText(v *core.Visit, r *Request) string {
	var names []string
	count, signers := map[string]int{}, r.signers
	if r.booked != nil {
		signers = r.booked
	}
	for _, key := range signers {
		name := signerName(v, &r.Content, key)
		if isVoid(v, r, key) {
			name += v.T("（密钥已失效，不计入）", " (does not count: the key is no longer valid)")
		}
		count[name]++
		names = core.AppendNew(names, name)
	}
	for i, name := range names {
		if count[name] > 1 {
			names[i] = v.T("%v（%v人）", "%v (%v people)", name, count[name])
		}
	}
	return cmp.Or(strings.Join(names, v.T("、", ", ")), v.T("尚无", "Nobody yet"))
}

// RequestStates names the ways in which a request can end.
var RequestStates = map[inbox.State]page.Text{
	inbox.Booked: text("已登记", "Booked"), inbox.Returned: text("已退回", "Returned"), inbox.Withdrawn: text("已撤回", "Withdrawn"),
	inbox.Expired: text("已过期", "Expired"), inbox.Rejected: text("账本已拒绝", "Rejected by the ledger"),
}

// EndedApplication matches the reason with which the document service closes the opening of an account.
var EndedApplication = regexp.MustCompile(`^the application [0-9a-f]{64} was \w+$`)

// ClosingText says who has closed a request and why, if they gave a reason.
func ClosingText(v *core.Visit, r *Request) string {
	switch {
	case r.Reason == "" || !r.Failed():
		return ""
	case EndedApplication.MatchString(r.Reason):
		return v.T("开户申请已被修改或退回，请按最新的申请办理。",
			"The application was changed or returned. Use the latest one.")
	case r.closedBy == v.Self.Id || r.closedBy == "":
		return v.T("理由：%v", "Reason: %v", r.Reason)
	}
	return v.T("%v的理由：%v", "Reason given by %v: %v", v.Name(r.closedBy), r.Reason)
}

// ClosedMessage says how a request has ended.
func ClosedMessage(v *core.Visit, r *Request) *page.Message {
	m := &page.Message{Tone: page.Bad, Title: v.T("%v，无须再签名。", "%v. It takes no more signatures.", RequestStates[r.State])}
	if r.State == inbox.Booked {
		m.Tone = page.Good
	} else if why := ClosingText(v, r); why != "" {
		m.Lines = []string{why}
	}
	return m
}

// HeldMessage explains why the ledger does not accept a request at the moment.
func HeldMessage(v *core.Visit, no *tx.Rejection, operations []tx.Operation) *page.Message {
	m := v.ExplainRejection(no, operations)
	if no.Reason == tx.ReferenceReused { // that never ends
		return m
	}
	m.Tone, m.Title = page.Waiting, v.T("账本暂不受理：%v", "Refused for now: %v", m.Title)
	m.Lines = slices.Insert(m.Lines, 0,
		v.T("签名保留至签署期限。原因消除后，请在“复核与会签”中提交，无须重新签名。",
			"Signatures are kept until the deadline. Once the cause is gone, submit it from the inbox. Nobody signs again."))
	return m
}

// ProgressFacts say where a request stands.
func ProgressFacts(v *core.Visit, r *Request) (facts page.Facts) {
	add := func(zh, en, value string) { facts = append(facts, page.Fact{Label: v.T(zh, en), Value: value}) }
	if r.Stored != nil {
		add("发起单位", "Sent by", v.Name(r.From))
		if r.Stored.Note != "" {
			add("留言（未经签名）", "Note (not signed)", r.Stored.Note)
		}
		if n := r.Stored.Accepted; n > 0 && r.State != inbox.Booked {
			add("已登记部分", "Partly booked", v.T("%v笔，共%v笔", "%v of %v transactions", n, len(r.Content.Parts)))
		}
	}
	signers := SignersText(v, r)
	if r.State == inbox.Booked && r.Prepared == nil && r.booked == nil {
		signers += v.T("（据收集的签名，未与账本核对）", " (as collected; not compared with the ledger)")
	}
	add("已签名", "Signed by", signers)
	if r.State == inbox.Open && !r.IsFile() {
		add("下一步", "Next", NextText(v, r))
		if r.Deadline != 0 {
			add("签名有效期至", "Expires", v.Show(r.Deadline))
		}
	}
	return facts
}

// Progress says who has signed a draft, or what it approves, and who is next.
func Progress(v *core.Visit, d *draft.Draft) []page.Block {
	var r *Request
	if d.Failure == nil {
		r = requestOf(v, d)
	}
	if r == nil {
		r = fromFile(d)
		if len(r.signers) == 0 || len(r.signers) == 1 && d.State == draft.Answered {
			return nil
		}
		if d.State == draft.Answered && d.Rejection() == nil {
			r.State = inbox.Booked
		}
	}
	TryRequests(v, Briefly, r)
	blocks := []page.Block{page.Heading(v.T("签署进度", "Signatures")), ProgressFacts(v, r)}
	if d.State != draft.Unsigned || r.State != inbox.Open || r.IsFile() {
		return blocks
	}
	other := page.Link{Text: v.T("其他操作", "Other options"), Href: v.Link("review", "id", r.ID, "options", 1)}
	links := page.Buttons{ReturnLink(v, r), other}
	if !HasInbox(v) {
		links = page.Buttons{{Text: v.T("不同意", "Disagree"), Href: other.Href}}
	}
	return append([]page.Block{links}, blocks...)
}

// reviewed reports whether somebody else has entered the draft.
func (o *Origin) reviewed() bool { return strings.HasPrefix(o.Back, "review") }

// nextRequest leads from an approval to the most urgent request that still needs the desk's person, if there is one.
func nextRequest(v *core.Visit, d *draft.Draft) page.Buttons {
	defer v.Tolerate()()
	if !OriginOf(d).reviewed() || d.Failure != nil {
		return nil
	}
	for _, r := range Requests(v, Briefly).All {
		if r.State == inbox.Open && !belongsTo(d, r.ID) && MyStep(v, r) != "" {
			label := v.T("下一项：%v", "Next request: %v", RequestVerb(v, r))
			return page.Buttons{{Text: label, Href: RequestLink(v, r), Primary: true}}
		}
	}
	return nil
}
