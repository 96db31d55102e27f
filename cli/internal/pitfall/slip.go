package pitfall

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"math"
	"slices"
	"strconv"

	"carbonledger/node/api"
	"carbonledger/tx"
)

var (
	// SlipTitle introduces slips.
	SlipTitle = Text{EN: "Unusual value: check it for a typing error", ZH: "数值异常，请核对是否录入有误"}
	// SlipsUnchecked says that a reference could not be read.
	SlipsUnchecked = Text{EN: "Some values could not be compared with the ledger's earlier figures.",
		ZH: "部分数值未能与账本中的已有数据比对。"}
)

// Slip is a value that is far from its reference. See ADR 055.
type Slip struct {
	// Text names the value, the reference and the factor between them.
	Text
	// Value is the number without its unit. It is empty if a document is at fault, which only Code confirms.
	Value string
	// Gross says that hardly any sensible value is this far off. At a terminal, --yes does not confirm it.
	Gross bool
}

// Slips are the slips in what one person signs.
type Slips []Slip

// OnlyValues reports whether every slip is about a number.
func (s Slips) OnlyValues() bool {
	return !slices.ContainsFunc(s, func(slip Slip) bool { return slip.Value == "" })
}

// Title introduces the slips.
func (s Slips) Title() Text {
	if s.OnlyValues() {
		return SlipTitle
	}
	return Text{EN: "Unusual: check this before you sign", ZH: "情况异常，请核实后再签名"}
}

// Code identifies the slips, so that a confirmation covers no others. Scripts contain it, so its input is fixed.
func (s Slips) Code() string {
	var all []string
	for _, slip := range s {
		all = append(all, fmt.Sprintf("{{%s %s} %s %t}", slip.EN, slip.ZH, slip.Value, slip.Gross))
	}
	sum := sha256.Sum256(fmt.Append(nil, all))
	return fmt.Sprintf("all-%x", sum[:4])
}

// Source is where the references come from.
type Source struct {
	Founding *tx.Founding
	// Client reads as the party Reader, or anonymously if that is empty. Without a client, only the genesis document and
	// typical values are references.
	Client *api.Client
	Reader string
}

// FindSlips compares the values in a sender's operations with their references, and reports whether it could read all
// of those. For an approval, pass the approved operations.
func FindSlips(ctx context.Context, from Source, sender string, operations []tx.Operation) (_ Slips, complete bool) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	f := &slipFinder{ledger: newLedger(ctx, from.Client, nil, from.Reader), founding: from.Founding, sender: sender}
	f.adjustments = map[string][]tx.Lot{}
	operations = unwrap(operations)
	for _, op := range operations {
		f.checkPrices(&op)
		f.checkAmounts(&op)
		f.repeatedRelease(op.GetTransferByLaw(), len(operations) > 1)
		f.checkFactors(&op)
		f.checkLimits(&op)
		f.checkSectors(&op)
		f.checkTradingTerms(op.GetSetParameter())
		f.checkCap(op.GetSetParameter())
		f.checkCertificates(op.GetReportCertificates())
		f.checkReport(op.GetCorrectProject())
	}
	return f.slips, !f.incomplete
}

type slipFinder struct {
	*ledger
	founding *tx.Founding
	sender   string
	slips    Slips
	// adjustments are those among the operations so far, by company.
	adjustments map[string][]tx.Lot
}

// figure is a value or a reference. One that is not above 0 is absent.
type figure struct {
	name, unit Text
	number     float64
	digits     string
}

func textf(english, chinese string, args ...any) Text {
	return Text{EN: fmt.Sprintf(english, args...), ZH: fmt.Sprintf(chinese, args...)}
}

func inTonnes(t tx.Tonnes, name Text) figure {
	return figure{name, Text{EN: " t", ZH: "吨"}, float64(t), tx.Grouped(int64(t))}
}

func inYuan(f tx.Fen, name Text) figure {
	return figure{name, Text{EN: " yuan", ZH: "元"}, float64(f), fmt.Sprintf("%s.%02d", tx.Grouped(int64(f/100)), f%100)}
}

// decimal is absent if the text is not a number, which the ledger refuses.
func decimal(digits string, name Text) figure {
	number, err := strconv.ParseFloat(digits, 64)
	if err != nil || math.IsNaN(number) || math.IsInf(number, 0) {
		return figure{}
	}
	return figure{name: name, number: number, digits: digits}
}

func (a figure) absent() bool { return a.number <= 0 }

func (a figure) factor(b figure) float64 { return max(a.number/b.number, b.number/a.number) }

// tolerance says from which factors a value is a slip, and a gross one.
type tolerance struct {
	unusual, gross float64
	// onlyAbove accepts any value below a reference.
	onlyAbove bool
	// negligible is a difference that is never a slip.
	negligible float64
}

const never = math.MaxFloat64

// compare records a slip if a value is far from all its references, and reports whether it did.
func (f *slipFinder) compare(value figure, t tolerance, references ...figure) bool {
	references = slices.DeleteFunc(slices.Clone(references), figure.absent)
	if value.absent() || len(references) == 0 || slices.ContainsFunc(references, func(r figure) bool {
		return value.factor(r) < t.unusual || t.onlyAbove && value.number < r.number || math.Abs(value.number-r.number) < t.negligible
	}) {
		return false
	}
	r := slices.MinFunc(references, func(a, b figure) int { return cmp.Compare(value.factor(a), value.factor(b)) })
	factor := strconv.FormatFloat(math.Round(100*value.factor(r))/100, 'f', -1, 64)
	relation := textf("%s times", "的%s倍", factor)
	if value.number < r.number {
		relation = textf("1/%s of", "的1/%s", factor)
	}
	f.slips = append(f.slips, Slip{Value: value.digits, Gross: value.factor(r) >= t.gross, Text: Text{
		EN: fmt.Sprintf("%s: %s is %s %s (%s).",
			value.name.EN, value.digits+value.unit.EN, relation.EN, r.name.EN, r.digits+r.unit.EN),
		ZH: fmt.Sprintf("%s为%s，是%s（%s）%s。",
			value.name.ZH, value.digits+value.unit.ZH, r.name.ZH, r.digits+r.unit.ZH, relation.ZH),
	}})
	return true
}

func anyPresent(references []figure) bool {
	return slices.ContainsFunc(references, func(r figure) bool { return !r.absent() })
}
