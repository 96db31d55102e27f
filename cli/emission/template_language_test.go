package emission

import (
	"bytes"
	"fmt"
	"regexp"
	"testing"

	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/table"
	"carbonledger/cli/internal/workbook"
	"carbonledger/internal/longtest"
	"carbonledger/tx"

	"github.com/xuri/excelize/v2"
)

func TestEnglishTemplate(t *testing.T) {
	for sector := tx.Power; sector <= tx.Aluminium; sector++ {
		var out bytes.Buffer
		must(t, Template{English: true}.Write(&out, "year.xlsx", bundled(t, 2025), sector, nil, false))
		f, err := excelize.OpenReader(&out)
		must(t, err)
		for _, tab := range englishTabs {
			rows, err := f.GetRows(tab)
			must(t, err)
			panes, err := f.GetPanes(tab)
			must(t, err)
			if chinese := regexp.MustCompile(`\p{Han}+`).FindString(fmt.Sprint(rows)); chinese != "" || !panes.Freeze {
				t.Errorf("%v, %s: Chinese %q, frozen %v", sector, tab, chinese, panes.Freeze)
			}
		}
		lists, err := f.GetCols(workbook.ListSheet)
		must(t, err)
		contains(t, fmt.Sprint(lists), "measured default")
		must(t, f.Close())
	}
}

// A verifier copies a label and a value from a screen into a correction.
func TestShownValuesAreReadBack(t *testing.T) {
	longtest.Slow(t)
	e := bundled(t, 2025)
	for sector := tx.Power; sector <= tx.Aluminium; sector++ {
		top := formOf(e, sector, "")
		s, labels := &sheet{edition: e}, newLabels(e)
		for _, in := range s.monthInputs(&sheetFacility{SetFacility: tx.SetFacility{Sector: sector}, items: emissionname.Items(e, top)}) {
			if in.field.Type != tx.NumberField {
				continue
			}
			shown := emissionname.At(e, top, in.path())
			label, value := shown.Label(), shown.Show("1200")
			rows, err := table.Parse("t", fmt.Appendf(nil, "period\tfield\tvalue\n1\t%s\t%s\n1\t%s\t%s\n",
				label, value, label.Chinese(), value.Chinese()), table.Schema{Columns: valueColumns})
			must(t, err)
			for _, r := range rows.Rows {
				if got, ok := labels.find(top, r); !ok || got.path() != in.path() || readCell(cell{r, "value"}, got) != "1200" {
					t.Fatalf("%s: %s, %s is read as %s: %v", in.path(), r.Cell("field"), r.Cell("value"), got.path(), rows.Err())
				}
			}
		}
	}
}
