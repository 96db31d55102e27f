// Package pitfall warns a signer before signing. Commands and the desk share it.
//
// Check finds operations to which protocol version 2 gives a known wrong outcome. Released rules never change, so until
// a network activates version 3 only its users can avoid them. FindSlips finds likely typing errors, on every version.
// Replacements names the releases that must be replaced before an activation. CheckKeepers is about sealed bids.
package pitfall

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"carbonledger/internal/bilingual"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// Version is the protocol version whose faults this package knows.
const Version = 2

const (
	// timeout bounds all queries of one Check.
	timeout = 10 * time.Second
	// maxSubjects bounds the names in one warning.
	maxSubjects = 12
)

// Text is a text in both languages.
type Text = bilingual.Text

// Title introduces every warning.
var Title = Text{EN: "Known fault of protocol version 2", ZH: "协议版本2的已知缺陷"}

// Warning is a wrong outcome, and the way to avoid it.
type Warning struct{ Outcome, Remedy Text }

// fault is the template of a Warning. Its outcome has one %s, for the parties or operations concerned.
type fault Warning

// finding is a fault that applies to its subjects, or that could not be ruled out for them.
type finding struct {
	fault     *fault
	uncertain bool
	subjects  []string
}

// checker examines the operations that one person is about to sign.
type checker struct {
	*ledger
	sender     string
	operations []tx.Operation
	findings   []finding
}

// Relevant reports whether Check can warn of any of the operations. It needs no network.
func Relevant(operations []tx.Operation) bool {
	return slices.ContainsFunc(unwrap(operations), func(op tx.Operation) bool { return new(checker).checkOf(&op) != nil })
}

// Check returns the warnings for operations of a sender. The client reads as the party reader, or anonymously if that
// is empty. For an approval, pass the approved operations. Check never fails: if the state that decides a warning
// cannot be read, the warning says so.
func Check(ctx context.Context, client *api.Client, head *tx.Head, reader, sender string, operations []tx.Operation) []Warning {
	if head.ProtocolVersion != Version {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	c := &checker{ledger: newLedger(ctx, client, head, reader), sender: sender, operations: unwrap(operations)}
	for i := range c.operations {
		if check := c.checkOf(&c.operations[i]); check != nil {
			check()
		}
	}
	return c.warnings()
}

func (c *checker) warnings() (all []Warning) {
	for _, f := range c.findings {
		all = append(all, f.warning())
	}
	return all
}

// unwrap replaces each Prepare with its content.
func unwrap(operations []tx.Operation) (all []tx.Operation) {
	for _, op := range operations {
		if p := op.GetPrepare(); p != nil {
			all = append(all, p.Operations...)
		} else {
			all = append(all, op)
		}
	}
	return all
}

// checkOf returns the check of an operation, or nil if it has none.
func (c *checker) checkOf(op *tx.Operation) func() {
	switch o := op.Operation.(type) {
	case *tx.Operation_MergeAccounts:
		return func() { c.merge(o.MergeAccounts) }
	case *tx.Operation_ChangeAccount:
		return func() { c.changeAccount(o.ChangeAccount) }
	case *tx.Operation_SetObligation:
		return func() { c.successor(obligationReplaced, o.SetObligation.Entity, o.SetObligation.Year) }
	case *tx.Operation_ConfirmVerification:
		return func() { c.confirm(o.ConfirmVerification) }
	case *tx.Operation_FixBalance:
		return func() { c.fixBalance(o.FixBalance) }
	case *tx.Operation_DrawTable:
		return func() { c.drawTable(o.DrawTable) }
	case *tx.Operation_IssueTable:
		return func() { c.issueTable(o.IssueTable) }
	case *tx.Operation_IssueAllowances:
		return func() { c.issue(o.IssueAllowances) }
	case *tx.Operation_RestrictAccount:
		return func() { c.restrict(o.RestrictAccount) }
	case *tx.Operation_Freeze:
		return func() { c.freeze(o.Freeze) }
	case *tx.Operation_RevokeKey:
		return func() { c.revoke(c.sender, &o.RevokeKey.Key) }
	case *tx.Operation_RecoverKeys:
		return func() { c.revoke(o.RecoverKeys.Party, nil) }
	case *tx.Operation_WithdrawOrder:
		return func() { c.withdraw(c.sender, o.WithdrawOrder.Reference) }
	case *tx.Operation_RemoveOrder:
		return func() { c.withdraw(o.RemoveOrder.Party, o.RemoveOrder.Reference) }
	case *tx.Operation_SubmitVerification:
		return func() { c.independence(o.SubmitVerification.Entity, o.SubmitVerification.Year) }
	case *tx.Operation_CorrectWriter:
		return func() { c.correctWriter(o.CorrectWriter) }
	case *tx.Operation_BanBody:
		return func() { c.ban(o.BanBody) }
	case *tx.Operation_PublishProject:
		return func() {
			c.ccerBody(o.PublishProject.Body)
			c.ccerDesign(0, o.PublishProject)
		}
	case *tx.Operation_PublishReport:
		return func() {
			c.ccerBody(o.PublishReport.Body)
			c.ccerSink(o.PublishReport.Project, o.PublishReport.From)
		}
	case *tx.Operation_AttestFile:
		return func() {
			c.ccerBody(c.sender)
			c.ccerCredit(o.AttestFile.Project, o.AttestFile.Report)
		}
	case *tx.Operation_ApplyFile:
		return func() { c.ccerFile(o.ApplyFile.Project, o.ApplyFile.Report) }
	case *tx.Operation_ReviewFile:
		if !o.ReviewFile.Returned {
			return func() { c.ccerFile(o.ReviewFile.Project, o.ReviewFile.Report) }
		}
	case *tx.Operation_SetPolicy:
		return func() { c.policy(o.SetPolicy) }
	case *tx.Operation_SetParameter:
		return func() { c.parameter(o.SetParameter) }
	}
	return nil
}

// warn records a fault for a subject if the condition holds, or if one of the condition's reads fails.
func (c *checker) warn(f *fault, subject string, condition func() bool) {
	c.incomplete = false
	if !condition() && !c.incomplete {
		return
	}
	i := slices.IndexFunc(c.findings, func(other finding) bool { return other.fault == f && other.uncertain == c.incomplete })
	if i < 0 {
		c.findings = append(c.findings, finding{f, c.incomplete, []string{subject}})
	} else if !slices.Contains(c.findings[i].subjects, subject) {
		c.findings[i].subjects = append(c.findings[i].subjects, subject)
	}
}

// warnIfUnread runs the read that finds a fault's subjects, and warns about a more general subject if it fails.
func (c *checker) warnIfUnread(f *fault, subject string, read func()) {
	c.warn(f, subject, func() bool {
		read()
		return false
	})
}

func (f finding) warning() Warning {
	shown := f.subjects[:min(len(f.subjects), maxSubjects)]
	english, chinese := strings.Join(shown, ", "), strings.Join(shown, "、")
	if more := len(f.subjects) - len(shown); more > 0 {
		english += fmt.Sprintf(" and %d more", more)
		chinese += fmt.Sprintf("等%d个", len(f.subjects))
	}
	w := Warning(*f.fault)
	w.Outcome = Text{EN: fmt.Sprintf(w.Outcome.EN, english), ZH: fmt.Sprintf(w.Outcome.ZH, chinese)}
	if f.uncertain {
		w.Outcome.EN = "This may apply; the records that would show it could not be read. " + w.Outcome.EN
		w.Outcome.ZH = "未能读取相关记录，以下情形可能存在。" + w.Outcome.ZH
	}
	return w
}
