package corrected

import (
	"encoding/json"
	"fmt"
	"strings"

	"carbonledger/cli/output"
	"carbonledger/internal/correctiontext"
	"carbonledger/state/rule"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// InStatement returns the records among what an entry of a statement wrote.
func InStatement(puts []proof.Put) (records []tx.CorrectionRecord, _ error) {
	for _, put := range puts {
		if len(put.Key) > 0 && put.Key[0] == rule.RangeOf[tx.CorrectionRecord]() {
			var r tx.CorrectionRecord
			if err := r.Unmarshal(put.Value); err != nil {
				return nil, fmt.Errorf("decode a correction: %w", err)
			}
			records = append(records, r)
		}
	}
	return records, nil
}

// Columns are the names of a record's Values.
var Columns = []string{
	"number", "public", "day", "kind", "party", "subject", "year", "booked_year", "changes", "document", "reason",
	"original_document", "original_height", "sender", "height", "transaction",
}

// Values returns a record's row.
func Values(r *tx.CorrectionRecord) []any {
	return []any{
		r.Number, r.Public, r.Day, r.Kind, r.Party, r.Subject, int(r.Year), int(r.BookedYear), changes{r}, r.Document, r.Reason,
		r.OriginalDocument, r.OriginalHeight, r.Sender, r.Height, r.Transaction,
	}
}

// JSON returns records as --json prints them.
func JSON(records []tx.CorrectionRecord) (all []output.Record) {
	for i := range records {
		all = append(all, output.Record{Names: Columns, Values: Values(&records[i])})
	}
	return all
}

// changes are words in CSV, and objects in JSON.
type changes struct{ of *tx.CorrectionRecord }

func (c changes) Format(f fmt.State, _ rune) {
	fmt.Fprint(f, strings.Join(correctiontext.English.Changes(c.of), "; "))
}

func (c changes) MarshalJSON() ([]byte, error) {
	all := []output.Record{}
	for _, v := range c.of.Changes {
		all = append(all, output.Record{
			Names: []string{"name", "before", "after", "unit", "confidential"}, Values: []any{v.Name, v.Before, v.After, v.Unit, v.Confidential},
		})
	}
	return json.Marshal(all)
}
