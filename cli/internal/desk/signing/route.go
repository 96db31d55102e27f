package signing

import (
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/node/api/preview"
)

// routeMessage says what happens once a draft is signed.
func routeMessage(v *core.Visit, d *draft.Draft) *page.Message {
	r := requestOf(v, d)
	switch {
	case r != nil && r.State != inbox.Open:
		return ClosedMessage(v, r)
	case !d.Inbox || d.Route != draft.Circulate:
		m := directRouteMessage(v, d)
		if d.Route == draft.Circulate {
			m.Lines = append(m.Lines, v.T("还须签署：%v。", "It still needs the signatures of: %v.", missingText(v, d)))
		}
		if from := OriginOf(d); from.InboxDown && !from.Proposed {
			m.Tone, m.Lines = page.Waiting, append(m.Lines, v.T("文件服务暂时不可用，无法核实此业务是否已被退回或撤回。",
				"The inbox is unavailable, so the desk cannot tell whether this was returned or withdrawn."))
		} else if from.InboxDown {
			m.Lines = append(m.Lines,
				v.T("文件服务暂时不可用，因此改用此方式。", "It goes this way because the inbox is unavailable."))
		}
		return m
	case d.Held():
		return HeldMessage(v, d.Obstacle, d.Operations())
	}
	return &page.Message{Title: othersTitle(v, d), Lines: []string{v.JoinSentences(
		v.T("签名后将转交%v。", "Once you sign, it is in the inbox of: %v.", missingText(v, d)),
		whenChecked(v, d))}}
}

func othersTitle(v *core.Visit, d *draft.Draft) string {
	if n := missingPersons(d, v.Self.Id); n > 0 && missingText(v, d) == v.T("本单位同事", "your colleagues") {
		return v.Count(n, "除您之外，还须%v位同事签名。",
			"After you, 1 more colleague must sign.", "After you, %v more colleagues must sign.")
	}
	return v.T("此业务还须其他人会签。", "Other people must sign this too.")
}

// missingPersons returns how many more people of a party must sign, or 0 if the preview does not say.
func missingPersons(d *draft.Draft, party string) int {
	return int(core.Find(d.Preview.GetMissing(), func(s preview.Signer) bool { return s.Party == party }).Persons)
}

// missingText names who must sign after the desk's person: whom the ledger asks for, and whom the request waits for.
func missingText(v *core.Visit, d *draft.Draft) string {
	var names []string
	for _, s := range missingSigners(v, d) {
		if s.Party == v.Self.Id {
			names = slices.Insert(names, 0, v.T("本单位同事", "your colleagues"))
		} else if asked := candidates(v, s.Party, s.Role); len(asked) == 1 {
			names = core.AppendNew(names, v.Name(asked[0]))
		} else {
			names = append(names, v.T("您随后选定的%v", "the %v that you choose next", v.Term(s.Role)))
		}
	}
	for _, party := range d.Awaited {
		if party != v.Self.Id {
			names = core.AppendNew(names, v.Name(party))
		}
	}
	return strings.Join(names, v.T("、", "; "))
}

// whenChecked says how far the ledger has checked a draft that others must still sign.
func whenChecked(v *core.Visit, d *draft.Draft) string {
	if d.Preview.GetVerdict() == preview.Accepted && d.Preview.Explanation == "" {
		return v.T("目前符合登记条件，签齐后即登记。",
			"As things stand, the ledger accepts it, and carries it out when the last person signs.")
	}
	return v.T("最后一人签名时，账本会检查其内容；届时可能还须其他单位会签。",
		"The ledger checks its content when the last person signs, and may ask for further signers.")
}

// directRouteMessage says what happens after the signature to a draft that will not wait in the inbox.
func directRouteMessage(v *core.Visit, d *draft.Draft) *page.Message {
	switch d.Route {
	case draft.Prepare:
		return &page.Message{Title: othersTitle(v, d), Lines: []string{
			v.JoinSentences(v.T("签名后将转交本单位同事。", "Once you sign, it appears on your colleagues' desks."),
				whenChecked(v, d)),
		}}
	case draft.Circulate:
		return &page.Message{Title: othersTitle(v, d), Lines: []string{
			v.JoinSentences(v.T("您签名后会得到一个文件，请转交下一位签署人。", "Once you sign, you get a file to pass on."),
				whenChecked(v, d)),
		}}
	case draft.Unchecked:
		return &page.Message{Tone: page.Waiting, Title: v.T("此文件由命令行签署，无法试运行。",
			"This file was signed on the command line, so it allows no dry run."), Lines: []string{
			v.T("仅当您是最后一位签署人时才提交：缺少签名会被拒绝，并须重新制作文件。",
				"Submit it only if you are the last signer. With a signature missing it is rejected, and must be made again."),
		}}
	}
	if len(d.Preview.GetMissing()) > 0 { // an approval that is not the last one
		return &page.Message{Title: othersTitle(v, d), Lines: []string{whenChecked(v, d)}}
	}
	for _, caveat := range v.Catalog.Caveats {
		if m := caveat(v, d); m != nil {
			return m
		}
	}
	if d.Preview.GetVerdict() == preview.Accepted && d.Preview.Explanation != "" { // the verdict has the condition
		return &page.Message{Title: v.T("尚未登记。请核对后签名。", "Nothing is booked until you sign.")}
	}
	return &page.Message{Tone: page.Good,
		Title: v.T("试运行通过，尚未登记。请核对后签名。", "The dry run passed. Nothing is booked until you sign.")}
}

// SigningButtons say what signing a draft does.
func SigningButtons(v *core.Visit, d *draft.Draft) []page.Button {
	route, verb := d.Route, Verb(v, d)
	submit := page.Button{Label: v.T("签名并%v", "Sign and %v", verb)}
	passOn := page.Button{Label: v.T("签名并转交会签：%v", "Sign and pass on: %v", verb), Value: "circulate"}
	switch {
	case route == draft.Send:
	case route == draft.Unchecked:
		submit.Secondary = true
		return []page.Button{passOn, submit}
	case d.Held():
		submit.Label = v.T("签名并留待提交：%v", "Sign and keep for later: %v", verb)
	case d.Inbox && len(allSigners(d)) > 0:
		submit.Label = v.T("签名并转交下一人：%v", "Sign and send on: %v", verb)
	case route == draft.Prepare || d.Inbox:
		submit.Label = v.T("签名并提交复核：%v", "Sign and send for approval: %v", verb)
	default:
		submit = passOn
	}
	return []page.Button{submit}
}
