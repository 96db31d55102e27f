// Package reversed finds and words the reversals of cancellations and offsets.
package reversed

import (
	"context"
	"fmt"

	"carbonledger/cli/amount"
	"carbonledger/cli/ccerview"
	"carbonledger/cli/internal/paging"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/node/api/corrections"
	"carbonledger/tx"
)

// Of says what was reversed of a cancellation. It is empty if all of it stands.
func Of(r *tx.SerialRange) ccerview.Words {
	if r.Reversed == 0 {
		return ccerview.Words{}
	}
	args := []any{
		r.Cancellation, amount.Grouped(int64(r.Reversed)), r.ReversedOn, r.ReversalDocument, r.VoidSerials(),
		amount.Grouped(int64(r.Tonnes())),
	}
	return ccerview.Words{
		EN: fmt.Sprintf("Cancellation %s: %s t were reversed (last on %s, document %s). "+
			"The serial numbers %s are void, and %s t stand.", args...),
		ZH: fmt.Sprintf("注销%s中的%s吨已撤销（最近一次：%s，文件%s）。序列号%s已作废，仍有效的为%s吨。", args...),
	}
}

// InTransaction asks the ledger which cancellations and offsets of a booked transaction were reversed.
func InTransaction(ctx context.Context, c *api.Client, booked *tx.Receipt, done []tx.Done) (all []ccerview.Words, err error) {
	if booked.GetReason() != tx.Accepted {
		return nil, nil
	}
	for _, d := range done {
		number := cancellationOf(d.Operation, booked.Party)
		if number == "" {
			continue
		}
		found, err := Find(ctx, c, number, booked.Height)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	return all, nil
}

// cancellationOf returns the number of the cancellation that an operation makes or applies for, or "".
func cancellationOf(op *tx.Operation, sender string) string {
	switch o := op.Operation.(type) {
	case *tx.Operation_CancelCCER:
		return o.CancelCCER.Cancellation
	case *tx.Operation_RetireCCER:
		return o.RetireCCER.Cancellation
	case *tx.Operation_Offset:
		return sender + "/" + o.Offset.Application
	case *tx.Operation_CancelVoluntarily:
		return sender + "/" + o.CancelVoluntarily.Application
	case *tx.Operation_DecideApplication:
		if d := o.DecideApplication; d.Kind == tx.OffsetApplication || d.Kind == tx.CancellationApplication {
			return d.Applicant + "/" + d.Application
		}
	}
	return ""
}

// Find returns what was reversed of one cancellation. One without serial numbers, such as of allowances, is
// looked up in the public corrections.
func Find(ctx context.Context, c *api.Client, number string, minHeight uint64) (all []ccerview.Words, err error) {
	found, err := ccerdata.NewCCERDataClient(c.Conn()).GetSerialRange(ctx,
		&ccerdata.GetSerialRangeRequest{Cancellation: number, MinHeight: minHeight})
	if err == nil && found.Range.Reversed > 0 {
		return []ccerview.Words{Of(&found.Range)}, nil
	}
	if !api.IsNotFound(err) {
		return nil, err
	}
	records, err := paging.List(ctx, corrections.NewCorrectionsClient(c.Conn()).ListCorrections,
		&corrections.ListCorrectionsRequest{Kind: "voluntary,offset", Subject: number, MinHeight: minHeight},
		(*corrections.ListCorrectionsResponse).GetCorrections)
	for _, r := range records {
		all = append(all, ccerview.Words{
			EN: fmt.Sprintf("Cancellation %s was reversed (%s, document %s).", number, r.Day, r.Document),
			ZH: fmt.Sprintf("注销%s已撤销（%s，文件%s）。", number, r.Day, r.Document),
		})
	}
	return all, err
}
