package sentence

import (
	"fmt"
	"maps"
	"strconv"
	"strings"

	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

func init() {
	unspecified := bilingual.Text{ZH: "未指明", EN: "unspecified"}
	maps.Copy(valueNames, map[any]bilingual.Text{
		tx.CityDepartment: {ZH: "市级生态环境主管部门", EN: "city department"},

		tx.BodyKindUnspecified: unspecified, tx.VerifyingBody: {ZH: "核查机构", EN: "verification body"},
		tx.ConsultingBody: {ZH: "咨询机构", EN: "consultant"}, tx.TestingBody: {ZH: "检测机构", EN: "laboratory"},

		tx.BodyGradeUnspecified: unspecified, tx.GradeGood: {ZH: "良好", EN: "good"}, tx.GradeAdequate: {ZH: "合格", EN: "adequate"},
		tx.GradeInadequate: {ZH: "不合格", EN: "inadequate"},

		tx.BanTermUnspecified: unspecified, tx.BanFiveYears: {ZH: "禁止从业五年", EN: "banned for five years"},
		tx.BanPermanent: {ZH: "终身禁止从业", EN: "banned permanently"}, tx.BanLifted: {ZH: "解除禁止", EN: "ban lifted"},

		tx.OffenceUnspecified: unspecified, tx.FalseData: {ZH: "数据弄虚作假", EN: "false data"}, tx.LateSurrender: {ZH: "未按时足额清缴", EN: "late surrender"},
		tx.OtherOffence: {ZH: "其他违法行为", EN: "another offence"},
	})
}

// emissionLines returns one line for each item of a list in an emission operation, so that a signer sees every value.
// Like other details, they follow only the English sentence.
func emissionLines(value any) (text string, ok bool) {
	var lines []string
	switch all := value.(type) {
	case [][]byte:
		lines = each(all, func(hash []byte) string { return fmt.Sprintf("page SHA-256 %x", hash) })
	case tx.FileDigest:
		lines = []string{fileLine(all)}
	case *tx.FileDigest:
		if all != nil {
			lines = []string{fileLine(*all)}
		}
	case []tx.FileDigest:
		lines = each(all, fileLine)
	case []tx.FiledValue:
		lines = each(all, filedValue)
	case []tx.FacilityValues:
		lines = each(all, func(f tx.FacilityValues) string {
			return plainly(f.Facility) + ": " + strings.Join(each(f.Values, filedValue), ", ")
		})
	case []tx.Reading:
		lines = each(all, func(r tx.Reading) string {
			parts := append([]string{filedValue(tx.FiledValue{Field: r.Field, Value: r.Value})}, each(r.Facts, filedValue)...)
			return strings.Join(append(parts, each(r.Files, fileLine)...), ", ")
		})
	case []tx.PlanItem:
		lines = each(all, func(p tx.PlanItem) string {
			return fmt.Sprintf("%s: %s, source %q, rank %d, meter %q, if data are missing %q",
				plainly(p.Parameter), plainly(p.Method), p.Source, p.Rank, p.Meter, p.MissingRule)
		})
	case []tx.ValueCorrection:
		lines = each(all, func(c tx.ValueCorrection) string {
			return fmt.Sprintf("%s month %d: %s = %q, because %q", plainly(c.Facility), c.Month, plainly(c.Field), c.Value, c.Reason)
		})
	case []tx.TableEntry:
		lines = each(all, tableEntry)
	default:
		return "", false
	}
	return strings.Join(append([]string{""}, lines...), "\n"), true
}

func each[T any](all []T, line func(T) string) (lines []string) {
	for _, item := range all {
		lines = append(lines, line(item))
	}
	return lines
}

func filedValue(v tx.FiledValue) string { return plainly(v.Field) + " = " + plainly(v.Value) }

func fileLine(f tx.FileDigest) string {
	return fmt.Sprintf("file %s (%d bytes, SHA-256 %x)", strconv.Quote(f.Name), f.Length, f.Sha256)
}

func tableEntry(e tx.TableEntry) string {
	line := plainly(e.Entity)
	if e.Share != 0 {
		line += fmt.Sprintf(", share lowered to %d %%", e.Share)
	}
	if e.ToProvince {
		line += ", into the province's account"
	}
	return line
}
