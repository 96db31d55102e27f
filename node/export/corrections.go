package export

import (
	"encoding/hex"
	"maps"
	"strconv"
	"strings"

	"carbonledger/internal/correctiontext"
	"carbonledger/tx"
)

func init() {
	maps.Copy(titles, map[string]string{
		"corrections": "更正", "supplements": "补缴义务", "credits": "抵扣额", "cuts": "配额核减",
	})
	maps.Copy(headings, map[string]string{
		"correction": "更正编号", "public": "公开", "entry": "更正对象", "booked_year": "计入年度", "before": "更正前",
		"after": "更正后", "unit": "单位", "grounds": "理由", "original_document": "原文件号", "sender": "提交账户",
		"original_height": "原区块高度", "open": "尚缺（吨）", "percent": "核减比例（%）", "withheld": "已核减（吨）",
		"decision": "处理决定", "credited": "抵缴（吨）", "returned": "关闭后退回（吨）", "unused": "未使用（吨）",
		"surrendered_to_credit": "清缴转抵扣（吨）", "offset_to_credit": "抵销转抵扣（吨）",
		"before_tonnes": "更正前（吨）", "after_tonnes": "更正后（吨）", "before_yuan": "更正前（元）", "after_yuan": "更正后（元）",
	})
}

// correction is one changed value of a record.
type correction struct {
	Number           ordinal `parquet:"correction"`
	Public           bool    `parquet:"public"`
	Day              *int32  `parquet:"day,optional,date"`
	Kind             string  `parquet:"kind,dict"`
	Party            string  `parquet:"party"`
	Name             string  `parquet:"name"`
	Entry            string  `parquet:"entry"`
	Year             ordinal `parquet:"year"`
	BookedYear       ordinal `parquet:"booked_year"`
	Field            string  `parquet:"field,dict"`
	Meaning          string  `parquet:"meaning,dict"`
	Before           string  `parquet:"before"`
	After            string  `parquet:"after"`
	Unit             string  `parquet:"unit,dict"`
	Document         string  `parquet:"document"`
	Grounds          string  `parquet:"grounds"`
	OriginalDocument string  `parquet:"original_document"`
	OriginalHeight   ordinal `parquet:"original_height"`
	Sender           string  `parquet:"sender,dict"`
	Height           ordinal `parquet:"height"`
	ID               string  `parquet:"id"`
	// Before and After are texts, with money in fen. These columns have quantities and money as numbers.
	BeforeTonnes       *tx.Tonnes `parquet:"before_tonnes,optional"`
	AfterTonnes        *tx.Tonnes `parquet:"after_tonnes,optional"`
	BeforeYuan         *tx.Fen    `parquet:"before_yuan,decimal(2:18)"`
	AfterYuan          *tx.Fen    `parquet:"after_yuan,decimal(2:18)"`
	RegistrationNumber *ordinal   `parquet:"registration_number,optional"`
	Signers            string     `parquet:"signers,dict"`
}

type supplement struct {
	Party      string    `parquet:"party"`
	Name       string    `parquet:"name"`
	Year       ordinal   `parquet:"year"`
	BookedYear ordinal   `parquet:"booked_year"`
	Tonnes     tx.Tonnes `parquet:"tonnes"`
	Open       tx.Tonnes `parquet:"open"`
	Due        *int32    `parquet:"due_on,optional,date"`
	Completed  *int32    `parquet:"completed,optional,date"`
}

// credit explains how a year's surrendered tonnes differ from the units cancelled. Unused credit has the year 0.
type credit struct {
	Party               string    `parquet:"party"`
	Name                string    `parquet:"name"`
	Year                ordinal   `parquet:"year"`
	Credited            tx.Tonnes `parquet:"credited"`
	Returned            tx.Tonnes `parquet:"returned"`
	SurrenderedToCredit tx.Tonnes `parquet:"surrendered_to_credit"`
	OffsetToCredit      tx.Tonnes `parquet:"offset_to_credit"`
	Unused              tx.Tonnes `parquet:"unused"`
}

type cut struct {
	Party    string    `parquet:"party"`
	Name     string    `parquet:"name"`
	Year     ordinal   `parquet:"year"`
	Percent  ordinal   `parquet:"percent"`
	Withheld tx.Tonnes `parquet:"withheld"`
	Decision string    `parquet:"decision"`
	Document string    `parquet:"document"`
}

type entityYear struct {
	entity string
	year   tx.Year
}

func (e *export) eachCorrection(take func(*tx.CorrectionRecord) error) error {
	return list[tx.CorrectionRecord](func(after string, limit int) ([]tx.CorrectionRecord, int, string, error) {
		return e.v.Corrections(nil, nil, after, limit)
	}).each(take)
}

func (e *export) eachDetail(take func(*tx.ObligationDetail) error) error {
	return list[tx.ObligationDetail](func(after string, limit int) ([]tx.ObligationDetail, int, string, error) {
		return e.v.ObligationDetails(0, "", after, limit)
	}).each(take)
}

// lookAtCorrections notes every correction and every late supplement. It runs before the obligations are written.
func (e *export) lookAtCorrections() error {
	err := e.eachCorrection(func(r *tx.CorrectionRecord) error {
		receipt, found, err := e.v.Receipt(tx.ID(r.Transaction))
		words := correctiontext.English
		x := e.except(amended, r.Day, r.Party, "%s; %s", words.Title(r), strings.Join(append(words.Changes(r), words.Source(r)...), "; "))
		if found {
			x.RegistrationNumber = new(ordinal(receipt.Index))
		}
		return err
	})
	if err != nil {
		return err
	}
	e.openSupplements = map[entityYear]tx.Tonnes{}
	return e.eachDetail(func(d *tx.ObligationDetail) error {
		for _, s := range d.Supplements {
			e.openSupplements[entityYear{d.Entity, d.Year}] += s.Open
			if tonnes := tx.Grouped(int64(s.Tonnes)); s.Open > 0 && e.v.Head().Day > s.Deadline {
				e.except(notInTime, 0, d.Entity, "%s t of a supplement of %s t for %d are missing, due until %s",
					tx.Grouped(int64(s.Open)), tonnes, s.Year, s.Deadline)
			} else if s.Covered > s.Deadline {
				e.except(notInTime, s.Covered, d.Entity, "a supplement of %s t for %d was complete on %s, due until %s",
					tonnes, s.Year, s.Covered, s.Deadline)
			}
		}
		return nil
	})
}

func (e *export) corrections() error {
	return writeTable(e, "corrections", uncounted, func(take func(correction) error) error {
		return e.eachCorrection(func(r *tx.CorrectionRecord) error {
			row, err := e.correction(r)
			if err != nil {
				return err
			}
			for _, c := range r.Changes {
				row.Field, row.Before, row.After, row.Unit = c.Name, c.Before, c.After, c.Unit
				row.Meaning = correctiontext.Chinese.Name(c.Name) + " / " + correctiontext.English.Name(c.Name)
				row.BeforeTonnes, row.AfterTonnes = changedAmounts[tx.Tonnes](&c, "t")
				row.BeforeYuan, row.AfterYuan = changedAmounts[tx.Fen](&c, "fen")
				if err := take(row); err != nil {
					return err
				}
			}
			return nil
		})
	})
}

// correction fills the columns that all changes of a record share.
func (e *export) correction(r *tx.CorrectionRecord) (correction, error) {
	row := correction{
		Number: ordinal(r.Number), Public: r.Public, Day: dateOf(r.Day), Kind: r.Kind, Party: r.Party,
		Name: e.partyAt(r.Party, r.Height).Name, Entry: r.Subject, Year: ordinal(r.Year), BookedYear: ordinal(r.BookedYear),
		Document: r.Document, Grounds: r.Reason, OriginalDocument: r.OriginalDocument, OriginalHeight: ordinal(r.OriginalHeight),
		Sender: r.Sender, Height: ordinal(r.Height), ID: hex.EncodeToString(r.Transaction),
	}
	receipt, found, err := e.v.Receipt(tx.ID(r.Transaction))
	if err != nil || !found {
		return row, err
	}
	row.RegistrationNumber = new(ordinal(receipt.Index))
	err = e.v.Entries(receipt.Index, receipt.Index+1, func(_ uint64, entry []byte) error {
		record, err := tx.DecodeRecord(entry)
		if err == nil {
			row.Signers, err = e.signers(record)
		}
		return err
	})
	return row, err
}

// changedAmounts returns a change's values if it has the unit, and otherwise nil.
func changedAmounts[N ~int64](c *tx.ValueChange, unit string) (before, after *N) {
	parse := func(text string) *N {
		n, err := strconv.ParseInt(text, 10, 64)
		if err != nil || c.Unit != unit {
			return nil
		}
		return new(N(n))
	}
	return parse(c.Before), parse(c.After)
}

func (e *export) supplements() error {
	return writeTable(e, "supplements", uncounted, func(take func(supplement) error) error {
		return e.eachDetail(func(d *tx.ObligationDetail) error {
			for _, s := range d.Supplements {
				err := take(supplement{
					d.Entity, e.named[d.Entity].Name, ordinal(s.Year), ordinal(d.Year), s.Tonnes, s.Open, dateOf(s.Deadline), dateOf(s.Covered),
				})
				if err != nil {
					return err
				}
			}
			return nil
		})
	})
}

func (e *export) credits() error {
	return writeTable(e, "credits", uncounted, func(take func(credit) error) error {
		err := e.eachDetail(func(d *tx.ObligationDetail) error {
			c := credit{Credited: d.Credited, Returned: d.Returned, SurrenderedToCredit: d.SurrenderedToCredit, OffsetToCredit: d.OffsetToCredit}
			if c == (credit{}) {
				return nil
			}
			c.Party, c.Name, c.Year = d.Entity, e.named[d.Entity].Name, ordinal(d.Year)
			return take(c)
		})
		if err != nil {
			return err
		}
		return listOf(e.v.ObligationCredits).each(func(c *tx.ObligationCredit) error {
			return take(credit{Party: c.Entity, Name: e.named[c.Entity].Name, Unused: c.Tonnes})
		})
	})
}

func (e *export) cuts() error {
	return writeTable(e, "cuts", uncounted, func(take func(cut) error) error {
		return list[tx.AllocationCut](func(after string, limit int) ([]tx.AllocationCut, int, string, error) {
			return e.v.AllocationCuts(0, "", after, limit)
		}).each(func(c *tx.AllocationCut) error {
			return take(cut{c.Entity, e.named[c.Entity].Name, ordinal(c.Year), ordinal(c.Percent), c.Withheld, c.Decision, c.Document})
		})
	})
}
