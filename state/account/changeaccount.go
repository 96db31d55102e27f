package account

import (
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/internal/change"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/party"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var changeAccountRules = []*rule.Rule{
	{
		Operation: "ChangeAccount", Chinese: "账户信息变更", English: "change of an account",
		Roles: nil, Right: tx.RightPrepare, Persons: 1, InstitutionPairSince: 2, Since: 1, Preparable: true,
		WayOut:      wayout.Correct("ChangeAccount"),
		Effects:     effect.ChangeAccount,
		Audience:    rule.Audience{Parties: "Party"},
		Says:        "change the account {Party}[ by document {Document}][\nname: {\"Name\"}][\nregion: {\"Region\"}][\nunified social credit code: {\"USCC\"}][\nsector: {\"Sector\"}][\nfurther sectors: {MoreSectors}][\ncontact: {\"Contact\"}]",
		SaysChinese: "变更账户{Party}[（文件{Document}）][，名称{\"Name\"}][，地区{Region}][，统一社会信用代码{USCC}][，行业{Sector}][，另有{MoreSectors}][，联系方式{\"Contact\"}]",
		Source:      "Trial Measures, Art. 18; registration rules: changes",
		Promise: "A party changes its own contact details. The registry changes the name, province, credit code and sectors, citing " +
			"a document. Empty fields are unchanged. If a company moves to another province, both provinces sign and its " +
			"obligations of all years move with it. From version 2 on, its province also signs a change of sectors.",
		Reasons: []tx.Reason{
			tx.UnknownCounterparty, tx.WrongRole, tx.BadContact, tx.BadDocument, tx.NothingChanged, tx.BadName, tx.UnknownRegion, tx.BadUSCC,
			tx.USCCInUse, tx.BadSector, tx.MissingCosignature, tx.OpenBusiness,
		},
		Run: rule.By((*tx.Operation).GetChangeAccount, changeAccount),
	},
}

// maxContact bounds a party's contact, in characters.
const maxContact = 200

// changeAccount changes what the register says of a party (Trial Measures, Art.
// 18). Empty fields stay.
func changeAccount(x *rule.Tx, o *tx.ChangeAccount) *tx.Rejection {
	a, ok := x.Account(o.Party)
	if !ok || a.Closed {
		return rule.About(tx.UnknownCounterparty, o.Party)
	}
	registered := o.Name != "" || o.Region != "" || o.USCC != "" || o.Sector != tx.SectorUnspecified || len(o.MoreSectors) > 0
	own := x.Asker.Id == o.Party
	if registered && x.Asker.Role != tx.Registry || o.Contact != "" && !own || !own && x.Asker.Role != tx.Registry {
		return rule.About(tx.WrongRole, x.Asker.Role.String()+" "+x.Asker.Id)
	}
	if o.Contact != "" && !rule.PrintableText(o.Contact, maxContact) {
		return rule.Counted(tx.BadContact, o.Party, maxContact, len(o.Contact))
	}
	if registered || o.Document != "" {
		if n := rule.ValidDocument(o.Document); n != nil {
			return n
		}
	}
	p := x.Party(o.Party)
	if sameOrEmpty(o.Name, p.Name) && sameOrEmpty(o.Region, p.Region) && sameOrEmpty(o.USCC, p.USCC) &&
		sameOrEmpty(o.Contact, p.Contact) && (o.Sector == tx.SectorUnspecified && len(o.MoreSectors) == 0 || o.Sector == p.Sector && slices.Equal(o.MoreSectors, p.MoreSectors)) {
		return rule.About(tx.NothingChanged, o.Party)
	}
	if n := checkChange(x, o, &a); n != nil {
		return n
	}
	events := changesOf(o, &a)
	for _, e := range events {
		if n := x.CheckChange(e); n != nil {
			return n
		}
	}
	// Past this point the account changes.
	for _, e := range events {
		x.ApplyChange(e)
	}
	if o.Region != "" {
		p.Region = o.Region
	}
	if o.USCC != "" {
		p.USCC = o.USCC
		x.Set(x.At(rule.KeyOf1(x.Key(), party.RangeUSCC, o.USCC)), []byte(o.Party))
	}
	if o.Name != "" {
		p.Name = o.Name
	}
	if o.Contact != "" {
		p.Contact = o.Contact
	}
	if o.Sector != tx.SectorUnspecified {
		p.Sector, p.MoreSectors = o.Sector, o.MoreSectors
	}
	x.PutParty(&p)
	return nil
}

// changesOf returns the changes that concern the account's open business.
func changesOf(o *tx.ChangeAccount, a *rule.Account) (all []change.Event) {
	if !sameOrEmpty(o.Region, a.Region) {
		all = append(all, change.Event{Kind: change.NewProvince, Party: a.Id, To: o.Region})
	}
	if sectors := newSectors(o, a); sectors != nil {
		all = append(all, change.Event{Kind: change.NewSector, Party: a.Id, Sectors: sectors})
	}
	return all
}

// newSectors returns nil if the sectors stay.
func newSectors(o *tx.ChangeAccount, a *rule.Account) []tx.Sector {
	sectors := append([]tx.Sector{o.Sector}, o.MoreSectors...)
	if o.Sector == tx.SectorUnspecified || slices.Equal(sectors, a.Sectors) {
		return nil
	}
	return sectors
}

func sameOrEmpty(asked, have string) bool { return asked == "" || asked == have }

// checkChange checks what the registry registers. An entity changes its region when both regions agree.
func checkChange(x *rule.Tx, o *tx.ChangeAccount, a *rule.Account) *tx.Rejection {
	if len(o.Name) > rule.MaxName {
		return rule.Counted(tx.BadName, o.Party, rule.MaxName, len(o.Name))
	}
	if o.Region != "" {
		if r, ok := x.Account(o.Region); !ok || r.Closed || r.Role != tx.RegionDepartment {
			return rule.About(tx.UnknownRegion, o.Region)
		}
	}
	if o.USCC != "" {
		if n := party.CheckUSCC(x, a.Id, a.Role, o.USCC); n != nil {
			return n
		}
		// A ban is kept under the body's code.
		if old := x.Party(a.Id).USCC; x.Version >= change.Since && old != "" && old != o.USCC && book.Banned(x, a.Id) {
			return rule.About(tx.OpenBusiness, "ban of "+a.Id)
		}
	}
	if n := party.CheckSectors(a.Id, a.Role, o.Sector, o.MoreSectors); n != nil {
		return n
	}
	// The sectors decide the allocation and the carry-over maximum.
	if x.Version >= 2 && newSectors(o, a) != nil {
		if n := regionAgrees(x, a.Region); n != nil {
			return n
		}
	}
	if o.Region == "" || o.Region == a.Region {
		return nil
	}
	for _, region := range []string{a.Region, o.Region} {
		if n := regionAgrees(x, region); n != nil {
			return n
		}
	}
	return nil
}

// regionAgrees checks that a region signed the change, unless its account is closed and it no longer can.
func regionAgrees(x *rule.Tx, region string) *tx.Rejection {
	if r, ok := x.Account(region); !ok || r.Closed {
		return nil
	}
	return x.Agrees(region, "ChangeAccount", rule.Consenting)
}
