package export

import (
	"cmp"
	"encoding/hex"
	"maps"

	"carbonledger/tx"
)

func init() {
	titles["allocations"] = "配额分配"
	maps.Copy(headings, map[string]string{
		"lot": "发放序号", "stage": "分配阶段", "issued_to": "发放至账户", "table_sha256": "分配表SHA-256",
	})
}

// allocation is a lot that was issued for a company, or taken back. A province's account may hold it for the company.
type allocation struct {
	Lot         ordinal   `parquet:"lot"`
	Day         *int32    `parquet:"day,optional,date"`
	Party       string    `parquet:"party"`
	Name        string    `parquet:"name"`
	Region      string    `parquet:"region,dict"`
	Instrument  string    `parquet:"instrument,dict"`
	Stage       string    `parquet:"stage,dict"`
	Tonnes      tx.Tonnes `parquet:"tonnes"`
	IssuedTo    string    `parquet:"issued_to"`
	Document    string    `parquet:"document"`
	TableSHA256 string    `parquet:"table_sha256"`
	Height      ordinal   `parquet:"height"`
}

func (e *export) allocations() error {
	return writeTable(e, "allocations", uncounted, func(take func(allocation) error) error {
		return listOf2(e.v.Lots).each(func(l *tx.Lot) error {
			if l.Stage == tx.StageUnspecified { // from an auction or a carry-over
				return nil
			}
			block, err := e.v.At(l.Height)
			if err != nil {
				return err
			}
			company := cmp.Or(l.Beneficiary, l.To)
			return take(allocation{
				Lot: ordinal(l.Number), Day: dateOf(block.Time().Day()), Party: company, Name: e.partyAt(company, l.Height).Name,
				Region: l.Region, Instrument: l.Instrument, Stage: enumWord(l.Stage, "STAGE_"), Tonnes: l.Tonnes, IssuedTo: l.To,
				Document: l.Document, TableSHA256: hex.EncodeToString(l.TableSha256), Height: ordinal(l.Height),
			})
		})
	})
}
