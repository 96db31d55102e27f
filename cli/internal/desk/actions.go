package desk

import (
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// commands make the operations whose content no person types, such as the pages of an edition. The desk signs their files.
var commands = map[string]string{
	"BringForward": "opening bring-forward", "BringForwardPage": "opening page", "Refound": "recover plan",
	"SetEdition": "emission edition publish", "AddEditionPage": "emission edition publish",
	"SetMethodologyLimits": "ccer set-limits", "SetLogKey": "validator set-log-key",
	"PublishMethodology": "ccer publish-methodology", "SetProtocolVersion": "protocol set",
}

// omitted are the fields of shared operations that are another role's.
var omitted = map[tx.Role][]string{
	tx.Exchange:       {"StateTotals.Money"},
	tx.SettlementBank: {"StateTotals.Trades", "StateTotals.Tonnes", "StateTotals.Amount", "StateTotals.Tradable"},
}

// implied are the operations that the desk itself adds to what needs them.
var implied = []string{"Prepare", "SummarizeMonth", "VerifyFacility"}

// ownRules returns the operations that the desk's role may ask for on this network.
func (v *visit) ownRules() []state.Rule {
	return slices.DeleteFunc(state.Rules(), func(r state.Rule) bool {
		return r.Roles != nil && !v.is(r.Roles...) || max(r.Since, r.RolesSince[v.self.Role]) > v.head.ProtocolVersion ||
			slices.Contains(implied, r.Operation) || r.Operation == "Transfer" && !v.head.Chain.FreeTransfers
	})
}

// mayAsk reports whether the desk's role has an operation on this network.
func (v *visit) mayAsk(operation string) bool {
	return slices.ContainsFunc(v.ownRules(), func(r state.Rule) bool { return r.Operation == operation })
}

// actionLink links to an operation's form under its name.
func (v *visit) actionLink(operation string, pairs ...any) page.Link {
	link := page.Link{Text: v.ruleName(rule.Named[operation]), Href: v.action(operation, pairs...)}
	if path, ok := v.ownScreen(operation); ok {
		link.Href = v.link(path)
	}
	return link
}

func showActions(v *visit) *page.Page {
	own, common := &page.Directory{Title: v.T("业务", "Business")},
		&page.Directory{Title: v.T("账户、密钥及其他", "Account, keys and other actions")}
	for _, r := range v.ownRules() {
		if r.Roles == nil {
			common.Links = append(common.Links, v.actionLink(r.Operation))
		} else {
			own.Links = append(own.Links, v.actionLink(r.Operation))
		}
	}
	if v.desk.config.Documents != nil {
		common.Links = append(common.Links, v.uploadLaterLink())
	}
	return &page.Page{
		Title: v.T("全部业务", "All actions"), Blocks: []page.Block{own, common},
		Lead: v.T("每项业务经您核对并签名后才会登记。须多人签名的业务，账本在最后一人签名时才检查其内容。",
			"Nothing is booked until you have checked and signed it. If several people sign, the ledger checks the content only at the last."),
	}
}

// operationForm returns the form that the address names, or nil.
func (v *visit) operationForm() *form.Operation {
	rules := v.ownRules()
	i := slices.IndexFunc(rules, func(r state.Rule) bool { return r.Operation == v.r.PathValue("operation") })
	if i < 0 {
		v.notFound()
		return nil
	}
	if path, ok := v.ownScreen(rules[i].Operation); ok {
		v.redirect(v.link(path))
		return nil
	}
	f := &form.Operation{Rule: rules[i], Omit: omitted[v.self.Role]}
	f.Choices.Parties = slices.DeleteFunc(v.parties(), func(p tx.Party) bool { return p.ClosedHeight != 0 })
	f.Choices.Instruments = v.instrumentChoices(f.Rule.Operation)
	f.Choices.List = v.listOf
	return f
}

// listOf returns the choices that a screen offers for a field, if any screen does.
func (v *visit) listOf(message, field string) ([]page.Option, bool) {
	all := screens()
	for _, key := range []string{message + "." + field, field} {
		for _, s := range all {
			if options, ok := s.lists[key]; ok {
				return options(v), true
			}
		}
	}
	return nil, false
}

func showAction(v *visit) *page.Page {
	f := v.operationForm()
	if f == nil {
		return nil
	}
	p := &page.Page{Title: v.ruleName(&f.Rule)}
	if command, ok := commands[f.Rule.Operation]; ok {
		p.Add(page.Paragraph(v.T("此业务的内容由程序生成。请技术人员运行“carbonledger %v --out 文件名”，再在此核对并签署该文件。",
			`A program builds the content of this action. Have a technician run "carbonledger %v --out FILE", then check and sign the file here.`,
			command)), page.Buttons{{Text: v.T("签署文件", "Sign a file"), Href: v.link("review/file"), Primary: true}})
		return p
	}
	p.Add(&page.Form{Fields: f.Fields(v.Language), Buttons: v.continueButton()})
	return p
}

func (v *visit) continueButton() []page.Button {
	return []page.Button{{Label: v.T("下一步", "Continue")}}
}

func submitAction(v *visit) {
	if f := v.operationForm(); f != nil && commands[f.Rule.Operation] == "" {
		f.Methodology = v.enteredMethodology()
		op, from := f.Read(v.in), v.newOrigin()
		details, routed := v.inputDetails(), v.routeIssues(op)
		from.details = func(v *visit) []page.Block { return append(v.routedNote(routed), details(v)...) }
		v.proposeFor(v.self.Id, []tx.Operation{op}, from)
	}
}

// inputDetails shows what an operation does not keep of its form: how a table was read, and the names of the files of
// which only a hash is signed. With a document service, the page lists the files anyway.
func (v *visit) inputDetails() func(*visit) []page.Block {
	var names []string
	for field, files := range v.in.Files {
		if strings.HasSuffix(field, "Sha256") && len(files) > 0 && v.desk.config.Documents == nil {
			names = append(names, files[0].Name)
		}
	}
	slices.Sort(names)
	notes := v.in.Notes
	return func(v *visit) (blocks []page.Block) {
		if len(names) > 0 {
			blocks = append(blocks, page.Facts{{Label: v.T("所选文件", "Files chosen"), Value: strings.Join(names, "\n")}})
		}
		if len(notes) > 0 {
			blocks = append(blocks, &page.Message{Title: v.T("表格读取说明", "How the table was read"), Lines: form.Notes(v.Language, notes)})
		}
		return blocks
	}
}
