package signing

import (
	"regexp"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/pitfall"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// findSlips returns a draft's unusual values, followed by those that other checks have found.
func findSlips(v *core.Visit, d *draft.Draft, found pitfall.Slips) (_ pitfall.Slips, complete bool) {
	from := pitfall.Source{Founding: &v.Config.Founding, Client: v.Client, Reader: v.Config.Client.Party}
	slips, complete := pitfall.FindSlips(v.Ctx, from, d.Sender(), v.Catalog.Revealed(v, Effective(d)...))
	return append(slips, found...), complete
}

// addSlips shows a draft's unusual values, and adds the box that confirms them to the signing form.
func addSlips(v *core.Visit, p *page.Page, sign *page.Form, d *draft.Draft, found pitfall.Slips) {
	slips, complete := findSlips(v, d, found)
	if !complete {
		p.Add(&page.Message{Tone: page.Waiting, Title: pitfall.SlipsUnchecked.In(v.Language)})
	}
	if len(slips) == 0 {
		return
	}
	warning := &page.Message{Tone: page.Bad, Title: slips.Title().In(v.Language)}
	named := nameReplacer(v, Effective(d))
	for _, s := range slips {
		for _, reword := range v.Catalog.SlipWords {
			s.ZH = reword(Effective(d), s.ZH)
		}
		warning.Lines = append(warning.Lines, v.T(named(s.ZH), s.EN))
	}
	p.Prepend(warning)
	label := v.T("我已核对上述异常数值，确认无误", "I have checked the unusual values, and they are right")
	if !slips.OnlyValues() {
		label = v.T("我已核实上述异常情况，仍要签名", "I have checked what is unusual, and sign nevertheless")
	}
	sign.Fields = append(sign.Fields,
		page.Field{Name: "slips", Control: page.Hidden, Value: slips.Code()},
		page.Field{Name: "unusual", Control: page.Checkbox, Label: label})
}

// slipsConfirmed reports whether the signer has confirmed the unusual values that the page showed, and no others have
// appeared since.
func slipsConfirmed(v *core.Visit, id string) bool {
	d, ok := v.Drafts.Get(id)
	if !ok || d.State != draft.Unsigned || d.Refusal != nil || d.Expired() {
		return true
	}
	shown := v.In.Values.Get("slips")
	_, found := runChecks(v, &d)
	if slips, _ := findSlips(v, &d, found); len(slips) > 0 && slips.Code() != shown {
		v.In.Values.Del("unusual")
	} else if shown == "" || v.In.Values.Has("unusual") {
		return true
	}
	v.In.Fail("unusual", "没有签名。请返回修改，或在核对无误后勾选此项。",
		"Nothing was signed. Change the unusual values, or tick this box if they are right.")
	return false
}

// runChecks joins the results of the areas' checks of a draft.
func runChecks(v *core.Visit, d *draft.Draft) (blocks []page.Block, slips pitfall.Slips) {
	for _, check := range v.Catalog.Checks {
		shown, found := check(v, d)
		blocks, slips = append(blocks, shown...), append(slips, found...)
	}
	return blocks, slips
}

// pitfalls warns of the known wrong outcomes of a draft.
func pitfalls(v *core.Visit, d *draft.Draft) (blocks []page.Block) {
	named := nameReplacer(v, Effective(d))
	say := func(t pitfall.Text) string { return v.T(named(t.ZH), t.EN) }
	warn := func(title pitfall.Text, warnings []pitfall.Warning) {
		for _, w := range warnings {
			blocks = append(blocks, &page.Message{Tone: page.Bad, Title: say(title), Lines: []string{say(w.Outcome), say(w.Remedy)}})
		}
	}
	warn(pitfall.ReplaceTitle, pitfall.Replacements(Effective(d)))
	warn(pitfall.Title, pitfall.Check(v.Ctx, v.Client, &v.Head, v.Self.Id, d.Sender(), Effective(d)))
	warn(pitfall.KeepersTitle, pitfall.CheckKeepers(v.Ctx, v.Client, &v.Head, Effective(d), v.Catalog.Revealed(v, Effective(d)...)))
	return blocks
}

var identifier = regexp.MustCompile(`[\w-]+`)

// nameReplacer returns a function that replaces identifiers by names in a Chinese warning about operations. A
// parameter's name contains an operation's identifier, so a warning about one keeps those.
func nameReplacer(v *core.Visit, operations []tx.Operation) func(string) string {
	accounts := v.Catalog.Accounts(operations)
	parameter := slices.ContainsFunc(operations, func(op tx.Operation) bool { return v.Catalog.Of(&op).NamesOperations })
	name := func(id string) string {
		if r := rule.Named[id]; r != nil && !parameter {
			return "“" + v.RuleName(r) + "”"
		} else if slices.Contains(accounts, id) {
			return v.Name(id)
		}
		return id
	}
	return func(warning string) string { return identifier.ReplaceAllStringFunc(warning, name) }
}

// conflicts warns of what a dry run does not see: a draft works against the party's other requests, obligations or orders.
func conflicts(v *core.Visit, d *draft.Draft) (blocks []page.Block) {
	defer v.Tolerate()() // a key that cannot read can still sign
	if d.Sender() != v.Self.Id {
		return nil
	}
	for _, check := range v.Catalog.Conflicts {
		for _, m := range check(v, d) {
			if len(m.Lines) > 0 {
				blocks = append(blocks, m)
			}
		}
	}
	return blocks
}

// RaiseWarnings moves each red or yellow message to the top, and counts them. No message below one is green.
func RaiseWarnings(p *page.Page) int {
	var top, rest []page.Block
	for _, b := range p.Blocks {
		if m, ok := b.(*page.Message); ok && (m.Tone == page.Bad || m.Tone == page.Waiting) {
			top = append(top, m)
		} else {
			rest = append(rest, b)
		}
	}
	for _, b := range rest {
		if m, ok := b.(*page.Message); ok && top != nil && m.Tone == page.Good {
			m.Tone = ""
		}
	}
	p.Blocks = append(top, rest...)
	return len(top)
}
