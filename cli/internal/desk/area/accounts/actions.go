package accounts

import (
	"fmt"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api/groups"
	"carbonledger/tx"
)

func actions() []*core.Action {
	registryOnly := core.Field{Is: form.MayBeEmpty, For: []tx.Role{tx.Registry}}
	return []*core.Action{
		{Op: new(tx.MoveHolding), Heading: domain.UnderTrading, OfferedOn: "account",
			Verb: text("划转持仓", "move allowances"), Preparatory: true,
			NextScreens: []string{"account"}},
		{Op: new(tx.Transfer), Heading: domain.UnderTransfers, Verb: text("划出配额", "transfer allowances"),
			Says:    text("向{To}无偿划转{Instrument} {Tonnes}", "transfer {Tonnes} of {Instrument} to {To} without payment"),
			Offered: func(v *core.Visit) bool { return v.Head.Chain.FreeTransfers }, Spends: true, NextScreens: []string{"account"},
			Fields: core.Fields{"To": {Accounts: domain.Counterparties(domain.Traders...)}}},
		{Op: new(tx.Freeze), Heading: domain.UnderTransfers, OfferedOn: "freezes",
			Verb: text("冻结持仓", "freeze the holding"), Shortcut: tx.Court,
			FromAccount: core.AccountLink{Order: 40, Field: "Party", Accounts: domain.AnyHolder}, Result: reportFreeze,
			Outcome:     freezeOutcome,
			NextScreens: []string{"freezes"}, Fields: core.Fields{"Instrument": {Choices: domain.ProductChoices}}},
		{Op: new(tx.Unfreeze), Heading: domain.UnderTransfers, OfferedOn: "freezes",
			Verb: text("解除冻结", "lift the freeze"), Shortcut: tx.Court,
			Referent: referToFreeze, NextScreens: []string{"freezes"},
			Fields: core.Fields{"Freeze": {Choices: domain.FreezeChoices(true)}}},
		{Op: new(tx.Pledge), Heading: domain.UnderTransfers, Verb: text("质押持仓", "pledge the holding"),
			Concerns: domain.ConcernsSender, Spends: true, Ended: pledgeReleased, NextScreens: []string{"account"},
			Fields: core.Fields{
				"Pledgee":    {Accounts: domain.Counterparties(core.With(domain.Traders, tx.SettlementBank)...)},
				"Instrument": {Choices: domain.ProductChoices},
				"Registration": {Is: form.NewName | form.Unique,
					Hint: text("见动产融资统一登记公示系统的登记证明。",
						"It is on the certificate from the register of movables.")},
			}},
		{Op: new(tx.ReleasePledge), Heading: domain.UnderTransfers, Verb: text("解除质押", "release the pledge"),
			Says:     text("", "{verb} {Registration}"),
			Referent: referToPledge, NextScreens: []string{"account"},
			Fields: core.Fields{"Registration": {Choices: pledgeChoices}}},
		{Op: new(tx.ChangeAccount), Heading: domain.UnderAccounts, Verb: text("变更账户信息", "change the account"),
			Says: text("", "change the account {Party}[ by document {Document}][, new name {Name}][, new province {Region}]"+
				"[, new credit code {USCC}][, new sector {Sector}][ and {MoreSectors}][, new contact {Contact}]"),
			Shortcut: tx.Registry, FromAccount: core.AccountLink{Order: 110, Field: "Party"},
			NextScreens: []string{"accounts", "account"},
			Fields: core.Fields{
				"Party":       {Accounts: changeableAccounts},
				"Name":        registryOnly,
				"Region":      registryOnly,
				"USCC":        registryOnly,
				"Sector":      registryOnly,
				"Contact":     {Is: form.MayBeEmpty},
				"Document":    {Is: form.MayBeEmpty},
				"MoreSectors": {For: []tx.Role{tx.Registry}},
			}},
		{Op: new(tx.RestrictAccount), Heading: domain.UnderAccounts, Verb: text("限制账户", "restrict the account"),
			VerbOf:      domain.VerbIf(text("解除账户限制", "lift the restriction"), liftsRestriction),
			FromAccount: core.AccountLink{Order: 50, Field: "Party", Accounts: restrictableAccounts},
			Referent:    referToAccount, NextScreens: []string{"accounts", "account"},
			Fields: core.Fields{
				"Party":       {Accounts: restrictableAccounts},
				"Restriction": {Is: form.FixedList, Choices: restrictionChoices},
			}},
		{Op: new(tx.MergeAccounts), Heading: domain.UnderAccounts, Verb: text("合并账户", "merge the accounts"),
			Meaning: text("全部持仓、资金和义务转入存续单位。",
				"All holdings, money and duties pass to the company that continues."),
			FromAccount: core.AccountLink{Order: 160, Field: "From", Accounts: domain.AnyCompany},
			NextScreens: []string{"accounts", "account"},
			Fields: core.Fields{
				"From": {Label: text("被合并单位", "Company that is closed"), Accounts: domain.AnyCompany},
				"To":   {Label: text("存续单位", "Company that continues"), Accounts: domain.AnyCompany},
			}},
		{Op: new(tx.CloseAccount), Heading: domain.UnderAccounts, Verb: text("注销账户", "close the account"),
			FromAccount: core.AccountLink{Order: 130, Field: "Party"}, NextScreens: []string{"accounts", "account"},
			Fields: core.Fields{"Party": {Accounts: domain.Counterparties(tx.Roles()...)}}},
		{Op: new(tx.SetGroup), Heading: domain.UnderAccounts, Verb: text("登记所属集团", "record the corporate group"),
			FromAccount: core.AccountLink{Order: 140, Field: "Party", Accounts: domain.AnyTrader},
			Fields: core.Fields{
				"Party": {Accounts: domain.AnyTrader},
				"Group": {Is: form.FixedList, Choices: groupChoices, Empty: text("不属于任何集团", "No group"),
					Other: text("或填写新集团的名称", "Or the name of a new group"),
					Hint:  text("不选也不填写，则退出所在集团。", "With no group, the account leaves its present one.")},
			}},
	}
}

// changeableAccounts offers every account to the registry, and to others only their own.
func changeableAccounts(v *core.Visit, p *tx.Party) bool {
	return v.Is(tx.Registry) || p.Id == v.Self.Id
}

// restrictableAccounts offers the holders. From VenuesSince on, the exchange restricts only allowance traders.
func restrictableAccounts(v *core.Visit, p *tx.Party) bool {
	if v.Is(tx.Exchange) && v.Head.ProtocolVersion >= domain.VenuesSince {
		return domain.AnyTrader(v, p)
	}
	return domain.AnyHolder(v, p)
}

// restrictionChoices offers the restrictions that the desk's role can set.
func restrictionChoices(v *core.Visit) []page.Option {
	option := func(r tx.Restriction) page.Option { return page.Option{Value: fmt.Sprintf("%d", r), Label: v.Label(r)} }
	none, trading := option(tx.Unrestricted), option(tx.NoTrading)
	if v.Head.ProtocolVersion >= domain.VenuesSince {
		none.Label = v.T("解除本机构的限制（其他机构的限制不变）", "Lift your own restriction; those of others stay")
		trading.Label = v.T("限制在%v交易", "No trading in the %v", domain.VenueOf(v.Self.Role).Name)
	}
	if v.Is(tx.Registry) { // its restrictions apply to both markets
		return []page.Option{none, option(tx.NoTrading), option(tx.NoUse)}
	}
	return []page.Option{none, trading}
}

func liftsRestriction(op *tx.Operation) bool {
	return op.GetRestrictAccount().Restriction == tx.Unrestricted
}

func referToAccount(r *core.Referent, op *tx.Operation) {
	r.Title = r.Visit.T("账户现状", "The account now")
	if p := r.Record(op.GetRestrictAccount().Party); p.Id != "" {
		r.Fact("账户状态", "Account status", domain.AccountState(r.Visit, &p).Text)
	}
}

func groupChoices(v *core.Visit) []page.Option {
	members := core.List(v, groups.NewGroupsClient(v.Client.Conn()).ListGroupMembers, &groups.ListGroupMembersRequest{},
		(*groups.ListGroupMembersResponse).GetMembers)
	return domain.DistinctOptions(members, func(m tx.GroupMembership) string { return m.Group })
}
