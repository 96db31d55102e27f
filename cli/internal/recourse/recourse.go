// Package recourse tells signers what can be done if an operation turns out to be wrong. The text follows from the
// rows' WayOut. It is separate from the operation's sentence, which stored certificates repeat.
package recourse

import (
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/internal/term"
	"carbonledger/internal/bilingual"
	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Title introduces the ways out.
var Title = bilingual.Text{EN: "If this is wrong", ZH: "如有错误"}

// Naming names an operation that is a way out.
type Naming func(*rule.Rule) bilingual.Text

// ByCommand names an operation as it is typed.
func ByCommand(r *rule.Rule) bilingual.Text { return bilingual.Plain(command(r)) }

// ByTitle names an operation as the desk lists it.
func ByTitle(r *rule.Rule) bilingual.Text { return bilingual.Text{EN: r.English, ZH: r.Chinese} }

var verbs = map[string]bilingual.Text{
	"withdraw": {EN: "withdrawn", ZH: "撤回"}, "amend": {EN: "amended", ZH: "变更"}, "correct": {EN: "corrected", ZH: "更正"},
}

var (
	finalCancellation = final("CancelCCER")
	finalRetirement   = final("RetireCCER")
	finalRelease      = final("TransferByLaw")
)

func final(operation string) *rule.Rule {
	r := *rule.Named[operation]
	r.WayOut = nil
	return &r
}

// ruleOf returns an operation's rule. That of a release has no way out, nor has that of a CCER cancellation unless it is
// voluntary.
func ruleOf(op *tx.Operation) *rule.Rule {
	if o := op.GetCancelCCER(); o != nil && !o.Kind.Voluntary() {
		return finalCancellation
	}
	if o := op.GetRetireCCER(); o != nil && !o.Kind.Voluntary() {
		return finalRetirement
	}
	if op.GetTransferByLaw().GetKind() == tx.Release {
		return finalRelease
	}
	return rule.For(op)
}

// Kinds returns the rule of each kind of operation once, including those of prepared operations.
func Kinds(operations []tx.Operation) (kinds []*rule.Rule) {
	for i := range operations {
		for _, r := range append(Kinds(operations[i].GetPrepare().GetOperations()), ruleOf(&operations[i])) {
			if r.Operation != "" && !slices.Contains(kinds, r) {
				kinds = append(kinds, r)
			}
		}
	}
	return kinds
}

// Of returns an operation's ways out in a protocol version, as whole sentences.
func Of(r *rule.Rule, version uint32, name Naming) bilingual.Text {
	var english, chinese []string
	ways := r.WaysOut(max(version, r.Since))
	for _, way := range ways {
		t := bilingual.Text{EN: "It is final", ZH: "不可撤销"}
		if verb, ok := verbs[way.Kind]; ok {
			var en, zh []string
			for _, operation := range way.By {
				by := name(rule.Named[operation])
				en, zh = append(en, `"`+by.EN+`"`), append(zh, "“"+by.ZH+"”")
			}
			t.EN = "It can be " + verb.EN + " with " + strings.Join(en, " and ")
			t.ZH = "可通过" + strings.Join(zh, "、") + verb.ZH
		}
		if way.English != "" {
			t = bilingual.Text{EN: t.EN + " (" + way.English + ")", ZH: t.ZH + "（" + term.FromLedger(way.Chinese, "").ZH + "）"}
		}
		english, chinese = append(english, t.EN), append(chinese, t.ZH)
	}
	if ways[len(ways)-1].Kind == "withdraw" && r.Operation != "Prepare" && r.Operation != "Approve" {
		english, chinese = append(english, "Otherwise it is final"), append(chinese, "除此之外不可撤销")
	}
	return bilingual.Text{EN: strings.Join(english, ". ") + ".", ZH: strings.Join(chinese, "。") + "。"}
}

// Varies reports whether the ways out of any of the kinds change after a protocol version.
func Varies(kinds []*rule.Rule, version uint32) bool {
	return slices.ContainsFunc(kinds, func(r *rule.Rule) bool { return len(steps(r, version, state.ProtocolVersion)) > 1 })
}

// steps returns the first of a range of versions, and each one in which an operation's ways out change.
func steps(r *rule.Rule, oldest, newest uint32) []uint32 {
	versions := []uint32{max(oldest, r.Since)}
	for v := versions[0] + 1; v <= newest; v++ {
		if Of(r, v, ByCommand) != Of(r, v-1, ByCommand) {
			versions = append(versions, v)
		}
	}
	return versions
}

// Lines returns the text for a terminal. The ledger's protocol version lies between oldest and newest.
func Lines(kinds []*rule.Rule, oldest, newest uint32) string {
	var b strings.Builder
	for _, r := range kinds {
		versions := steps(r, oldest, newest)
		for i, version := range versions {
			title := Title
			if len(kinds) > 1 {
				title = bilingual.Text{EN: title.EN + " (" + term.FromLedger("", r.English).EN + ")", ZH: r.Chinese + title.ZH}
			}
			if i > 0 {
				title.EN += fmt.Sprintf(", from protocol version %d on", version)
				title.ZH += fmt.Sprintf("（协议版本%d起）", version)
			} else if len(versions) > 1 {
				title.EN += fmt.Sprintf(", before protocol version %d", versions[1])
				title.ZH += fmt.Sprintf("（协议版本%d之前）", versions[1])
			}
			t := Of(r, version, ByCommand)
			fmt.Fprintf(&b, "  %s: %s\n  %s：%s\n", title.EN, t.EN, title.ZH, t.ZH)
		}
	}
	return b.String()
}
