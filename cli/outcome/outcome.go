// Package outcome says what the ledger answered to a transaction: accepted, or rejected,
// why, and by how much something was short.
package outcome

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/remedy"
	"carbonledger/cli/output"
	"carbonledger/internal/bilingual"
	"carbonledger/internal/refusal"
	"carbonledger/tx"
)

// Measure is what the numbers of a rejection count.
type Measure string

// MeasureOf is that of Have and Want.
func MeasureOf(r *tx.Rejection) Measure {
	unit, _ := refusal.Wording(r)
	return Measure(unit)
}

// Show is a number with its unit.
func (m Measure) Show(n int64) string { return refusal.Show(string(m), n).String() }

// Numbers says what was short or over, and by how much; empty where the reason
// has no numbers.
func Numbers(r *tx.Rejection) string { return refusal.Numbers(r).String() }

// Rejection is the ledger's no in words.
func Rejection(r *tx.Rejection) string { return explain(r).String() }

// nextCommands name the commands that remove the cause of a rejection. The desk has its own advice.
var nextCommands = map[tx.Reason]bilingual.Text{
	tx.NoObligation: {ZH: "须先有核查结果（verification record），" +
		"再由省级主管部门核定（obligation set或emission confirm）",
		EN: `the province sets it with "obligation set" after a verification body's "verification record", ` +
			`or with "emission confirm"`},
	tx.DiffersFromVerified: {ZH: "核查排放量（verification record或emission confirm）可用query verifications查询",
		EN: `"query verifications YEAR" shows what "verification record" or "emission confirm" has recorded`},
	tx.NotBusinessDay: {ZH: "周末（含调休工作日）和节假日均不交易，请选择交易日（query calendar）",
		EN: `holidays and weekends never trade, not even working weekends: choose a trading day ("query calendar")`},
	tx.DayNotOpen: {ZH: "上一交易日对账后，由账本时钟在交易时段开市（query books），" +
		"未启用时由交易机构开市（day open）；周末不开市，" +
		"如需随时演练，请在空目录中运行practice start quickstart",
		EN: `once the last one is reconciled, the ledger's clock opens it for the hours in "query books", or the ` +
			`exchange does ("day open") where it runs the day; weekends (Beijing time) never trade: ` +
			`to rehearse at any time, run "practice start quickstart" in an empty directory`},
	tx.OutsideHours: {ZH: "交易时段（北京时间）见参数hours.*（query parameters），" +
		"竞价场次另有各自的时段（query session）",
		EN: `the parameters hours.* set the hours in Beijing time ("query parameters"), ` +
			`and a session has its own slot ("query session")`},
	tx.BetterPriceStands: {ZH: "请用order take摘牌（不加--pick）；属本单位的申报请先撤单",
		EN: `use "order take" without --pick, or withdraw that order if it is your own`},
	tx.BadStatement: {ZH: "交易机构填写--trades、--tonnes、--yuan，" +
		"配额市场还须为每个品种填写--tradable；银行只填写--money",
		EN: `an exchange gives --trades, --tonnes and --yuan, and for allowances --tradable for every instrument; ` +
			`a bank gives only --money`},
	tx.WrongEngine: {ZH: "参数engine.*的值为ledger时由账本办理（如order place），" +
		"否则由交易机构办理（如order sign）；生态环境部可自次日起更改",
		EN: `where an engine.* parameter is "ledger", the ledger does it (such as "order place"), and otherwise the ` +
			`exchange (such as "order sign"); the ministry can change that from the next day, with "parameter set"`},
}

// explain adds the command line's remedy to a rejection's sentence.
func explain(r *tx.Rejection) bilingual.Text {
	text := refusal.Sentence(r)
	if r.Reason == tx.MissingSecondPerson && r.Want != 0 {
		text = bilingual.New("%v：请加上--cosign FILE，或用--prepare制单后交他人复核",
			"%v: add --cosign FILE, or --prepare it for the others", text)
	}
	if chinese, english := remedy.For(r); english != "" {
		return bilingual.New("%v；%v", "%v; %v", text, bilingual.Pair(chinese, english))
	}
	if next, ok := nextCommands[r.Reason]; ok {
		return bilingual.New("%v；%v", "%v; %v", text, next)
	}
	if r.Reason == tx.InsufficientHolding && strings.Contains(r.Subject, "CEA") { // the desk has its own advice
		return bilingual.New("%v；当日买入的配额收盘后才交收；"+
			"单位的配额也可能在其另一持仓中（holding move），或仍在省级账户中，"+
			"须由注册登记机构释放（transfer-by-law --kind release）或从该账户清缴（force-surrender）",
			`%v; purchases are delivered at the day's close, and a company's units may be in its other holding `+
				`("holding move"), or still in its province's account, from which the registry releases them `+
				`("transfer-by-law --kind release") or surrenders them ("force-surrender")`, text)
	}
	return text
}

// Sentences words the error of a refusal that has no receipt, as a line in each language. It is empty for other errors.
func Sentences(err error) string {
	no, ok := errors.AsType[*tx.Rejection](err)
	if !ok || exit.CodeOf(err) != exit.Rejected {
		return ""
	}
	return fmt.Sprintf("  %s\n  %s\n", Rejection(no), explain(no).Chinese())
}

// Line is a receipt in one line.
func Line(r *tx.Receipt) string {
	if no := r.Rejection(); no != nil {
		return fmt.Sprintf("rejected at height %d: %s", r.Height, Rejection(no))
	}
	return fmt.Sprintf("accepted at height %d", r.Height)
}

// Clock says where a ledger's time comes from. That of a script network is
// set by its timekeeper, and its dates mean nothing outside of it.
func Clock(script bool) string {
	if script {
		return "SCRIPT CLOCK"
	}
	return "wall"
}

// Usage is the work and storage that a transaction used.
func Usage(r *tx.Receipt) string {
	return fmt.Sprintf("%s units, %s bytes stored", amount.Grouped(r.Work), amount.Grouped(r.Stored))
}

// Print writes a receipt in words, or as one JSON object.
func Print(to io.Writer, r *tx.Receipt, asJSON bool) error {
	if asJSON {
		rec := Record(r)
		return rec.Print(to, true)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n", Line(r))
	if r.Reason != tx.Accepted {
		fmt.Fprintf(&b, "  %s\n", r.Reason.TextChinese())
	}
	fmt.Fprintf(&b, "  transaction %x\n", r.Id)
	if r.Index > 0 { // else it left no record in the log
		fmt.Fprintf(&b, "  registration number %d\n", r.Index)
	}
	fmt.Fprintf(&b, "  reference   %s of %s\n", r.Reference, r.Party)
	fmt.Fprintf(&b, "  ledger time %s, position %d in the block\n", r.Time, r.Position)
	if r.Work > 0 {
		fmt.Fprintf(&b, "  work        %s\n", Usage(r))
	}
	if r.ScriptClock {
		fmt.Fprintf(&b, "  %s\n", Clock(true))
	}
	if len(r.FirstId) > 0 {
		fmt.Fprintf(&b, "  the reference belongs to transaction %x\n", r.FirstId)
	}
	printOrders(&b, r.Orders)
	_, err := io.WriteString(to, b.String())
	return err
}

// Record is a receipt for programs: numbers in the units that "unit"
// names.
func Record(r *tx.Receipt) output.Record {
	rec := output.Record{Title: "receipt"}
	rec.Add("id", r.Id)
	rec.Add("accepted", r.Reason == tx.Accepted)
	rec.Add("height", r.Height)
	rec.Add("position", r.Position)
	if r.Index > 0 {
		rec.Add("registration_number", r.Index)
	}
	rec.Add("time", r.Time)
	rec.Add("clock", Clock(r.ScriptClock))
	rec.Add("party", r.Party)
	rec.Add("reference", r.Reference)
	rec.Add("reason", r.Reason.String())
	rec.Add("reason_number", uint32(r.Reason))
	if no := r.Rejection(); no != nil {
		rec.Add("text", no.Reason.Text())
		rec.Add("text_zh", no.Reason.TextChinese())
		rec.Add("operation", no.Operation)
		rec.Add("subject", no.Subject)
		if no.Have != 0 || no.Want != 0 {
			rec.Add("have", no.Have)
			rec.Add("want", no.Want)
			rec.Add("unit", string(MeasureOf(no)))
		}
		rec.Add("explanation", Rejection(no))
		rec.Add("explanation_zh", explain(no).Chinese())
	}
	if len(r.FirstId) > 0 {
		rec.Add("first_id", r.FirstId)
	}
	if r.Work > 0 {
		rec.Add("work", r.Work)
		rec.Add("stored_bytes", r.Stored)
	}
	if len(r.Orders) > 0 {
		rec.Add("orders", OrderRecords(r.Orders))
	}
	return rec
}

// Error is the error of a command whose transaction the ledger refused.
func Error(r *tx.Receipt) error {
	if r.Reason == tx.Accepted {
		return nil
	}
	return exit.With(exit.Rejected, fmt.Errorf("the ledger rejected the transaction: %s", r.Reason))
}
