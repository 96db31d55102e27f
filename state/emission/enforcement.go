package emission

import (
	"slices"
	"strings"

	"carbonledger/state/internal/attachment"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var (
	enforcers      = []tx.Role{tx.RegionDepartment, tx.Ministry}
	enforcersSince = map[tx.Role]uint32{tx.Ministry: 4}
)

// anyTraderSince is the protocol version from which a decision can name a trader that is not a company.
const anyTraderSince = 5

var enforcementRules = []*rule.Rule{
	{
		Operation: "RecordEnforcement", Chinese: "登记处理决定", English: "enforcement decision",
		Roles: enforcers, RolesSince: enforcersSince, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut:   wayout.Correct("CloseEnforcement"),
		Effects:  effect.Unique,
		Audience: rule.Audience{Public: true, Parties: "Entity"},
		Says: "publish the decision {Document} against [the {Kind} ]{Entity}[ ({\"Name\"})] " +
			"for {Offence}[ ({OtherOffence})] in {Year}, due by {Due}[\nfine: {Fine}][\norder to correct: {\"Order\"}]{File}",
		SaysChinese: "公布因{Year}年度{Offence}[（{OtherOffence}）]对[{Kind}]{Entity}[（{\"Name\"}）]作出的决定{Document}，" +
			"履行期限{Due}[\n罚款：{Fine}][\n责令改正：{\"Order\"}]",
		Fields: map[string]rule.Field{
			"File":         {Chinese: "决定书（公开）", English: "Text of the decision (public)", Optional: true},
			"OtherOffence": {Chinese: "其他违法行为", English: "Other offence", Optional: true},
			"Kind":         {Chinese: "技术服务机构类别", English: "Kind of service body", Optional: true},
			"Name":         {Chinese: "技术服务机构名称", English: "Name of the service body", Optional: true},
		},
		Source: "Interim Regulations, Art. 21 to 26",
		Promise: "Publishes a fine, an order to correct, or both, for false data or late surrender. It moves no money and no units. " +
			"The company need not be enrolled. From version 3 on, it may name a public file with the text of the decision. " +
			"From version 4 on, the ministry may record too, the subject may be a service body, and the offence may be " +
			"one that the year's edition lists. From version 5 on, the subject may be any open account that trades allowances " +
			"or CCER. A province names only those that are registered in it, and only a company can surrender late.",
		Reasons: []tx.Reason{tx.BadDocument, tx.BadYear, tx.UnknownCounterparty, tx.NotOwnEntity, tx.BadValue, tx.DocumentUsed,
			tx.NoEdition, tx.FileMissing, tx.TooMany},
		Run: rule.By((*tx.Operation).GetRecordEnforcement, recordEnforcement),
	},
	{
		Operation: "CloseEnforcement", Chinese: "登记处理决定的履行或撤销", English: "fulfilment or revocation of an enforcement decision",
		Roles: enforcers, RolesSince: enforcersSince, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut: wayout.Correct("CloseEnforcement RecordEnforcement").
			Note("as a revocation and a new decision", "即撤销后重新作出决定"),
		Effects:     effect.Unique,
		Audience:    rule.Audience{Public: true, Parties: "Entity"},
		Says:        "publish by document {Document} that the decision {Decision} against {Entity} was {Revoked?revoked|fulfilled} on {Day}",
		SaysChinese: "依据文件{Document}公布：对{Entity}的决定{Decision}已于{Day}{Revoked?撤销|履行}",
		Source:      "Interim Regulations, Art. 21 to 26",
		Promise: "Records that the sender's own decision was fulfilled or revoked. A fulfilled decision can still be revoked. " +
			"That lifts its cut.",
		Reasons: []tx.Reason{tx.BadDocument, tx.UnknownDecision, tx.NotOwnEntity, tx.BadValue, tx.OverVintageCap},
		Run:     rule.By((*tx.Operation).GetCloseEnforcement, closeEnforcement),
	},
}

func enforcementKey(entity, document string) []byte {
	return rule.KeyOf2(nil, rangeEnforcement, entity, document)
}

func recordEnforcement(x *rule.Tx, o *tx.RecordEnforcement) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	if n := x.CheckYear(o.Year); n != nil {
		return n
	}
	name, n := checkOffender(x, o)
	if n != nil {
		return n
	}
	at := enforcementKey(o.Entity, o.Document)
	switch {
	case o.Offence == tx.OffenceUnspecified:
		return rule.About(tx.BadValue, "offence: use false-data or late-surrender")
	case o.Fine < 0 || o.Fine == 0 && o.Order == "":
		return rule.About(tx.BadValue, "a decision has a fine above 0, an order to correct, or both")
	case !o.Due.Valid() || o.Due.Year() < o.Year:
		return rule.About(tx.BadValue, "due: use a day from the data year on")
	case x.At(at).Exists():
		return rule.About(tx.DocumentUsed, o.Document)
	}
	if n := checkOtherOffence(x, o); n != nil {
		return n
	}
	if n := attachment.CheckOptional("decision", o.File); n != nil {
		return n
	}
	e := &tx.Enforcement{Decision: *o, Region: x.Asker.Id, Recorded: x.Today()}
	e.Decision.Name = name
	put(x, at, e)
	return openEnforcements.Take(x, countsUntil(x.Today()))
}

// checkOffender checks the subject of a decision, and returns the name to publish for a service body. Before version 4,
// the engine refuses the ministry, Kind and Name.
func checkOffender(x *rule.Tx, o *tx.RecordEnforcement) (name string, n *tx.Rejection) {
	switch {
	case o.Kind != tx.BodyKindUnspecified && o.Offence == tx.LateSurrender:
		n = rule.About(tx.BadValue, "offence: a service body surrenders nothing; use another offence")
	case o.Kind != tx.BodyKindUnspecified || o.Name != "":
		name, n = bodyName(x, o.Entity, o.Name, o.Kind)
	case x.Version >= anyTraderSince:
		n = checkTrader(x, o)
	case x.Asker.Role == tx.Ministry:
		_, n = x.Entity(o.Entity)
	default:
		_, n = ownEntity(x, o.Entity)
	}
	return name, n
}

// checkTrader checks a subject that trades allowances or CCER. Only a company must have a province.
func checkTrader(x *rule.Tx, o *tx.RecordEnforcement) *tx.Rejection {
	a, n := x.CCERHolder(o.Entity) // every role that trades allowances can also hold CCER
	byProvince := x.Asker.Role != tx.Ministry
	switch {
	case n != nil:
		return n
	case byProvince && a.Region == "":
		return rule.About(tx.NotOwnEntity, a.Id+" is registered in no province: ask the ministry to record the decision")
	case byProvince && a.Region != x.Asker.Id:
		return rule.About(tx.NotOwnEntity, a.Id+" of "+a.Region)
	case o.Offence == tx.LateSurrender && a.Role != tx.KeyEmittingEntity:
		return rule.About(tx.BadValue, "offence: only a company surrenders; use another offence")
	}
	return nil
}

// checkOtherOffence reads nothing for the offences that exist before version 4.
func checkOtherOffence(x *rule.Tx, o *tx.RecordEnforcement) *tx.Rejection {
	if o.Offence != tx.OtherOffence {
		if o.OtherOffence != "" {
			return rule.About(tx.BadValue, "other offence: leave it out, or use the offence other")
		}
		return nil
	}
	e, _, n := newestEdition(x, o.Year)
	if n != nil {
		return n
	}
	switch words := e.Offences(); {
	case len(words) == 0:
		return rule.About(tx.BadValue, "other offence: the year's edition lists none; ask the ministry for a new edition")
	case !slices.Contains(words, o.OtherOffence):
		return rule.About(tx.BadValue, "other offence: use one of "+strings.Join(words, ", "))
	}
	return nil
}

func closeEnforcement(x *rule.Tx, o *tx.CloseEnforcement) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	at := enforcementKey(o.Entity, o.Decision)
	e := get[tx.Enforcement](x, at)
	switch {
	case e == nil || e.Revoked || e.Closed != 0 && !o.Revoked:
		return rule.About(tx.UnknownDecision, o.Decision)
	case e.Region != x.Asker.Id:
		return rule.About(tx.NotOwnEntity, "a decision of "+e.Region)
	case !o.Day.Valid() || o.Day > x.Today() || o.Day.Year() < e.Decision.Year:
		return rule.About(tx.BadValue, "day: use one from the data year until today")
	}
	if e.Closed == 0 {
		openEnforcements.Free(x, e.Region, countsUntil(e.Recorded))
	}
	e.Closed, e.Revoked, e.ClosingDocument = o.Day, o.Revoked, o.Document
	put(x, at, e)
	if e.Revoked {
		return liftCuts(x, e)
	}
	return nil
}

// ownEntity returns an open firm of the asking province.
func ownEntity(x *rule.Tx, id string) (rule.Account, *tx.Rejection) {
	e, n := x.Entity(id)
	if n == nil && e.Region != x.Asker.Id {
		n = rule.About(tx.NotOwnEntity, e.Id+" of "+e.Region)
	}
	return e, n
}
