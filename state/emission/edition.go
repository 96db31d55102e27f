package emission

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"slices"
	"sync"

	"carbonledger/state/edition"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/meter"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var editionRules = []*rule.Rule{
	{
		Operation: "SetEdition", Chinese: "发布核算规则版本", English: "announcement of an edition",
		Roles: rule.Ministry, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut:      wayout.Amend("SetEdition").Note("with a new edition of the year", "即发布该年度的新版本"),
		Effects:     effect.SetRules,
		Audience:    rule.Everybody,
		Says:        "announce by document {Document} a new edition of the forms, factors and rules of the data year {Year}{PageSha256}",
		SaysChinese: "依据文件{Document}发布{Year}年度的表单、参数及校验规则的新版本",
		Source:      "accounting and reporting guidelines CETS-AG-01 to 04; allocation plans",
		Promise: "Announces the hashes of an edition's 1 to 16 pages. It replaces the year's edition when its last page arrives. " +
			"Filed months keep their results; verification and tables use the newest edition.",
		Reasons: []tx.Reason{tx.BadDocument, tx.BadYear, tx.FileMissing},
		Run:     rule.By((*tx.Operation).GetSetEdition, setEdition),
	},
	{
		Operation: "AddEditionPage", Chinese: "提交核算规则版本分页", English: "page of an edition",
		Roles: rule.Ministry, Right: tx.RightPrepare, Persons: 1, Since: 2,
		WayOut:      wayout.Amend("SetEdition").Note("with a new edition of the year", "即发布该年度的新版本"),
		Effects:     effect.Unique,
		Audience:    rule.Everybody,
		Says:        "deliver the next page of the announced edition of {Year}",
		SaysChinese: "提交{Year}年度已发布版本的下一分页",
		Source:      "design: an edition is larger than a transaction",
		Promise: "Delivers the next page of the year's newest announcement. With the last one, every formula must parse and use only " +
			"declared names. From version 3 on, every numeric input needs a unit and a range.",
		Reasons: []tx.Reason{tx.PageNotExpected, tx.BadFormula},
		Run:     rule.By((*tx.Operation).GetAddEditionPage, addEditionPage),
	},
}

const maxEditionPages = 16

// plausibleSince is the protocol version that requires ranges in an edition, and knows small firms and editions without
// allocation figures.
const plausibleSince = 3

// checkDataYear also accepts next year: firms are listed, and file their plans, before a data year begins.
func checkDataYear(x *rule.Tx, year tx.Year) *tx.Rejection {
	if year == x.Today().Year()+1 {
		return nil
	}
	return x.CheckYear(year)
}

func editionCount(x *rule.Tx, year tx.Year) (c *rule.Cell, announced, effective int64) {
	c = x.At(key(rangeEditionCount, year))
	rule.Numbers(c.Value, &announced, &effective)
	return c, announced, effective
}

// hasEditions reports, without a charge, whether an edition of a year was announced. Nothing is filed before that.
func hasEditions(x *rule.Tx, year tx.Year) bool {
	return x.Uncharged(key(rangeEditionCount, year)) != nil
}

func setEdition(x *rule.Tx, o *tx.SetEdition) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	if n := checkDataYear(x, o.Year); n != nil {
		return n
	}
	if n := len(o.PageSha256); n == 0 || n > maxEditionPages || slices.ContainsFunc(o.PageSha256, func(h []byte) bool { return len(h) != sha256.Size }) {
		return rule.About(tx.FileMissing, fmt.Sprintf("an edition has 1 to %d pages", maxEditionPages))
	}
	c, announced, effective := editionCount(x, o.Year)
	x.Set(c, rule.AppendNumbers(nil, announced+1, effective))
	number := uint32(announced + 1)
	put(x, key(rangeEdition, o.Year, number), &tx.Edition{Year: o.Year, Number: number, Document: o.Document, PageSha256: o.PageSha256})
	return nil
}

func pageKey(hash []byte) []byte { return append([]byte{rangeEditionPage}, hash...) }

func addEditionPage(x *rule.Tx, o *tx.AddEditionPage) *tx.Rejection {
	c, announced, _ := editionCount(x, o.Year)
	at, hash := key(rangeEdition, o.Year, uint32(announced)), sha256.Sum256(o.Page)
	record := get[tx.Edition](x, at)
	if record == nil || record.Sha256 != nil || len(o.Page) == 0 || !bytes.Equal(record.PageSha256[record.PagesReceived], hash[:]) {
		return rule.About(tx.PageNotExpected, "edition of "+rule.YearName(o.Year))
	}
	x.Set(x.At(pageKey(hash[:])), bytes.Clone(o.Page))
	if record.PagesReceived++; int(record.PagesReceived) == len(record.PageSha256) {
		content := joinPages(x, record)
		e, err := edition.DecodeMetered(content, &x.Meter)
		if err == nil && e.Content.Year != o.Year {
			err = fmt.Errorf("the edition is for %d", e.Content.Year)
		}
		if err == nil && x.Version >= plausibleSince {
			err = e.CheckRanges()
		}
		if err != nil {
			return rule.About(tx.BadFormula, err.Error())
		}
		hash := sha256.Sum256(content)
		record.Sha256, record.Height = hash[:], x.Height
		x.Set(c, rule.AppendNumbers(nil, announced, announced))
	}
	put(x, at, record)
	return nil
}

// joinPages is not charged, because most calls depend on the cache of compiled editions.
func joinPages(x *rule.Tx, record *tx.Edition) (content []byte) {
	for _, hash := range record.PageSha256 {
		content = append(content, x.Uncharged(pageKey(hash))...)
	}
	return content
}

// EditionOf returns an edition in effect and its content; number 0 is the newest. It returns nil if there is none.
func EditionOf(x *rule.Tx, year tx.Year, number uint32) (*tx.Edition, []byte) {
	if number == 0 {
		_, _, effective := editionCount(x, year)
		number = uint32(effective)
	}
	record := get[tx.Edition](x, key(rangeEdition, year, number))
	if record == nil || record.Sha256 == nil {
		return nil, nil
	}
	content := joinPages(x, record)
	x.Meter.Add(meter.ReadByte * meter.Work(len(content)))
	return record, content
}

// compiled caches editions by the hash of their content, so it cannot answer differently from the store. Filling it
// is not charged, so each year has its own entries: otherwise operations on many years could evict each other's.
var compiled = struct {
	sync.Mutex
	byYear map[tx.Year]map[string]*edition.Edition
}{byYear: map[tx.Year]map[string]*edition.Edition{}}

const maxCompiled = 8 // of a year

// newestEdition returns the edition in effect for a year, and its number.
func newestEdition(x *rule.Tx, year tx.Year) (*edition.Edition, uint32, *tx.Rejection) {
	_, _, effective := editionCount(x, year)
	record := get[tx.Edition](x, key(rangeEdition, year, uint32(effective)))
	if record == nil {
		return nil, 0, rule.About(tx.NoEdition, rule.YearName(year))
	}
	compiled.Lock()
	defer compiled.Unlock()
	e := compiled.byYear[year][string(record.Sha256)]
	if e == nil {
		var err error
		if e, err = edition.Decode(joinPages(x, record)); err != nil {
			panic(fmt.Sprintf("state: edition %d of %d no longer compiles: %v", record.Number, year, err))
		}
		if n := len(compiled.byYear[year]); n == 0 || n == maxCompiled {
			compiled.byYear[year] = map[string]*edition.Edition{}
		}
		compiled.byYear[year][string(record.Sha256)] = e
	}
	return e.Metered(&x.Meter), record.Number, nil
}

// rejection is the part of a refusal that may go into the log.
func rejection(r *edition.Refusal) *tx.Rejection {
	if r == nil {
		return nil
	}
	return &r.Rejection
}
