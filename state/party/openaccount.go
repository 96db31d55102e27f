package party

import (
	"slices"

	"carbonledger/internal/sector"
	"carbonledger/state/internal/attachment"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/renewal"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var openAccountRules = []*rule.Rule{
	{
		Operation: "OpenAccount", Chinese: "开户", English: "opening of an account",
		Roles: []tx.Role{tx.Ministry, tx.Registry, tx.CCERRegistry}, RolesSince: map[tx.Role]uint32{tx.CCERRegistry: 2},
		Right: tx.RightPrepare, Persons: 2, Since: 1, Opening: true, Preparable: true,
		WayOut:   wayout.Correct("ChangeAccount RecoverKeys").Note("except for the ID and the role", "账户编号和角色除外"),
		Effects:  effect.Unique,
		Audience: rule.Audience{Parties: "Id"},
		Says: "open the account {Id} for {\"Name\"} as {Role}[ in the region {Region}][, unified social credit code {USCC}]" +
			"[, sector {Sector}][, also {MoreSectors}][, by document {Document}]{Files}",
		SaysChinese: "为{\"Name\"}开立账户{Id}（{Role}）[，地区{Region}][，统一社会信用代码{USCC}]" +
			"[，行业{Sector}][，另有{MoreSectors}][，依据文件{Document}]",
		Fields: map[string]rule.Field{
			"Document": {Chinese: "文号", English: "Document", Optional: true},
			"Files":    {Chinese: "开户证明材料", English: "Proof for the opening", Optional: true},
		},
		Source: "Interim Regulations, Art. 5; GB 32100-2015 for the code",
		Promise: "Registers a party. One account serves for reporting, and for holding and trading allowances and CCER. Its keys " +
			"must belong to enough persons to sign its operations. From version 4 on, it may name its proof: a document " +
			"number and up to 10 files, which the account, its opener, the ministry and auditors can download.",
		Reasons: []tx.Reason{
			tx.RoleNotOpenable, tx.WrongRole, tx.RoleOff, tx.BadAccountID, tx.BadName, tx.AccountExists, tx.BadUSCC, tx.USCCInUse, tx.BadSector,
			tx.LastKey, tx.TooManyKeys, tx.BadKey, tx.KeyInUse, tx.BadRights, tx.TooFewPersons, tx.UnknownRegion,
			tx.BadDocument, tx.BadValue, tx.FileMissing,
		},
		Run: rule.By((*tx.Operation).GetOpenAccount, openAccount),
	},
}

const parameterOthers = "other.institutions"

var openAccountParameters = []*rule.Parameter{
	{Name: parameterOthers, Default: "off", Values: rule.Words("on", "off"),
		Means:  "whether the registry may open accounts for other institutions, which trade but have no obligation",
		Source: "Interim Regulations, Art. 9"},
}

// opener says who opens accounts of a role; the ministry and the timekeeper
// exist by genesis only.
var opener = map[tx.Role][]tx.Role{
	tx.RegionDepartment:  {tx.Ministry},
	tx.Registry:          {tx.Ministry},
	tx.Exchange:          {tx.Ministry},
	tx.SettlementBank:    {tx.Ministry},
	tx.KeyEmittingEntity: {tx.Registry},
	tx.Auditor:           {tx.Ministry}, // one helps to recover the ministry's keys
	tx.CCERRegistry:      {tx.Ministry},
	tx.CCERExchange:      {tx.Ministry},
	tx.VerificationBody:  {tx.Ministry},
	tx.Court:             {tx.Ministry},
	tx.OtherInstitution:  {tx.Registry},
	tx.CCERParticipant:   {tx.CCERRegistry},
	tx.MarketRegulator:   {tx.Ministry},
	tx.CertificateCentre: {tx.Ministry},
	tx.CityDepartment:    {tx.Ministry},
}

const RangeUSCC byte = 0x19

var openAccountRecords = []rule.Record{
	{Range: RangeUSCC, Name: "unified social credit code", Key: "code", Value: "party"},
}

// openAccount registers a party (Interim Regulations, Art. 5: the registration
// institution opens and manages accounts).
func openAccount(x *rule.Tx, o *tx.OpenAccount) *tx.Rejection {
	roles, ok := opener[o.Role]
	if !ok {
		return rule.About(tx.RoleNotOpenable, o.Role.String())
	}
	if !slices.Contains(roles, x.Asker.Role) {
		return rule.About(tx.WrongRole, x.Asker.Role.String()+" "+x.Asker.Id)
	}
	if o.Role == tx.OtherInstitution && x.Parameter(parameterOthers, x.Facts.Day()) != "on" {
		return rule.About(tx.RoleOff, o.Role.String())
	}
	if n := CheckAccount(x, o); n != nil {
		return n
	}
	if n := CheckRegion(x, o); n != nil {
		return n
	}
	if n := checkProof(o); n != nil {
		return n
	}
	// Past this point the account opens.
	PutAccount(x, o)
	return nil
}

// checkProof validates the optional proof of an opening. Before version 4, the version gate refuses both fields.
func checkProof(o *tx.OpenAccount) *tx.Rejection {
	if o.Document == "" && len(o.Files) == 0 {
		return nil
	}
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	return attachment.Check("proof", o.Files...)
}

// CheckAccount checks what genesis must keep to as well.
func CheckAccount(x *rule.Tx, o *tx.OpenAccount) *tx.Rejection {
	switch {
	case !rule.ValidID(o.Id):
		return rule.About(tx.BadAccountID, o.Id)
	case len(o.Name) < 1 || len(o.Name) > rule.MaxName:
		return rule.Counted(tx.BadName, o.Id, rule.MaxName, int64(len(o.Name)))
	case x.At(rule.KeyOf1(x.Key(), rule.RangeOf[tx.Party](), o.Id)).Exists():
		return rule.About(tx.AccountExists, o.Id)
	}
	if n := CheckUSCC(x, o.Id, o.Role, o.USCC); n != nil {
		return n
	}
	// The version gate does not see a genesis document.
	later := func(s tx.Sector) bool { return sector.Of(s).Since > x.Version }
	if later(o.Sector) || slices.ContainsFunc(o.MoreSectors, later) {
		return rule.About(tx.BadSector, o.Id)
	}
	if n := CheckSectors(o.Id, o.Role, o.Sector, o.MoreSectors); n != nil {
		return n
	}
	return checkKeys(x, &rule.Account{Id: o.Id, Role: o.Role}, o.Keys, 0)
}

// CheckSectors: key emitting entities alone have sectors, each once.
func CheckSectors(id string, role tx.Role, first tx.Sector, more []tx.Sector) *tx.Rejection {
	bad := (first != tx.SectorUnspecified || len(more) > 0) && role != tx.KeyEmittingEntity
	for i, s := range more {
		_, known := tx.Sector_name[int32(s)]
		bad = bad || !known || s == tx.SectorUnspecified || first == tx.SectorUnspecified || s == first || slices.Contains(more[:i], s)
	}
	if bad {
		return rule.About(tx.BadSector, id)
	}
	return nil
}

// CheckUSCC: trading parties have a unified social credit code of their own
// (GB 32100-2015); others may have one. A code that a party once had stays its own.
func CheckUSCC(x *rule.Tx, id string, role tx.Role, uscc string) *tx.Rejection {
	if uscc == "" && !slices.Contains(rule.Traders, role) {
		return nil
	}
	if !tx.ValidUSCC(uscc) {
		return rule.About(tx.BadUSCC, uscc)
	}
	if c := x.At(rule.KeyOf1(x.Key(), RangeUSCC, uscc)); c.Exists() && string(c.Value) != id {
		return rule.About(tx.USCCInUse, uscc+" of "+string(c.Value))
	}
	return nil
}

// checkKeys checks the keys that a party is to have from the beginning, or after
// all others, of which there were so many, are revoked.
func checkKeys(x *rule.Tx, a *rule.Account, keys []tx.ProvenKey, had int) *tx.Rejection {
	if !renewal.CountsOldKeys(x, a.Role) {
		had = 0
	}
	switch {
	case len(keys) == 0:
		return rule.About(tx.LastKey, a.Id)
	case had+len(keys) > MaxKeys:
		return rule.Counted(tx.TooManyKeys, a.Id, MaxKeys, had+len(keys))
	}
	var records []tx.KeyRecord
	for i := range keys {
		if n := checkNewKey(x, &keys[i].Key); n != nil {
			return n
		}
		for _, other := range keys[:i] {
			if other.Key.Equal(&keys[i].Key) {
				return rule.About(tx.KeyInUse, other.Key.String())
			}
		}
		if n := CheckGrant(&keys[i]); n != nil {
			return n
		}
		records = append(records, keyRecord(x, &keys[i]))
	}
	return checkPersons(x, a, records)
}

// CheckRegion: an entity and a city department need their province's department; others may name one.
func CheckRegion(x *rule.Tx, o *tx.OpenAccount) *tx.Rejection {
	if o.Region == "" && o.Role != tx.KeyEmittingEntity && o.Role != tx.CityDepartment {
		return nil
	}
	if r, ok := x.Account(o.Region); !ok || r.Closed || r.Role != tx.RegionDepartment {
		return rule.About(tx.UnknownRegion, o.Region)
	}
	return nil
}

func PutAccount(x *rule.Tx, o *tx.OpenAccount) {
	p := tx.Party{Id: o.Id, Role: o.Role, Name: o.Name, Region: o.Region, OpenedHeight: x.Height, USCC: o.USCC, Sector: o.Sector, MoreSectors: o.MoreSectors}
	if o.Role == tx.KeyEmittingEntity && o.Sector == tx.SectorUnspecified {
		p.Sector = tx.Power
	}
	if o.USCC != "" {
		x.Set(x.At(rule.KeyOf1(x.Key(), RangeUSCC, o.USCC)), []byte(o.Id))
	}
	for i := range o.Keys {
		PutNewKey(x, &p, &o.Keys[i])
	}
	x.PutParty(&p)
}

// Openers says who opens accounts of a role; roles that it lacks exist by genesis
// only.
func Openers(r tx.Role) []tx.Role { return slices.Clone(opener[r]) }
