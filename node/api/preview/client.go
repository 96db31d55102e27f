package preview

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"strconv"

	gogoproto "github.com/cosmos/gogoproto/proto"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"carbonledger/internal/previewing"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// Check returns what a transaction would do once everybody has signed it. The keys sign only for a dry run, so nobody
// who sees the request can book it. The client reads with its own party and key.
func Check(ctx context.Context, c *api.Client, d tx.Domain, body *tx.Body, keys ...tx.PrivateKey,
) (*PreviewResponse, error) {
	raw, err := tx.NewDryRun(d, new(*body), keys...)
	if err != nil {
		return nil, err
	}
	return Ask(ctx, c, &PreviewRequest{Parts: []Part{{DryRun: raw}}})
}

// Ask sends a request. If that is too large, or the validator is older than this service, the verdict is NotChecked.
func Ask(ctx context.Context, c *api.Client, in *PreviewRequest) (*PreviewResponse, error) {
	if len(in.Parts) > previewing.MaxParts || in.Size() > api.DefaultMaxRequestBytes {
		return &PreviewResponse{
			Explanation:        "a preview takes at most 300 transactions and 4 MiB: preview fewer operations at a time",
			ExplanationChinese: "预览最多接受300笔账本交易、4 MiB：请分批预览",
		}, nil
	}
	out, err := NewPreviewsClient(c.Conn()).Preview(ctx, in)
	if status.Code(err) == codes.Unimplemented {
		return &PreviewResponse{
			Explanation:        "this validator's release has no previews: ask another validator, or have it upgraded",
			ExplanationChinese: "此验证节点的版本不支持预览：请改用其他验证节点，或请其升级",
		}, nil
	}
	return out, err
}

// enumerations are the types that a figure's unit can name.
var enumerations = []any{
	tx.Restriction(0), tx.Sector(0), tx.Role(0), tx.Side(0), tx.OrderState(0), tx.ApplicationState(0),
	tx.ObligationState(0), tx.SessionState(0), tx.BiddingMode(0), tx.FileState(0), tx.BodyGrade(0),
}

// Values returns both values with the type of their unit, such as tx.Tonnes, tx.Day, bool or an enumeration. No value
// is nil. A text stays a string, and so does a value of a unit that this release does not know.
func (f *Figure) Values() (before, after any) { return typed(f.Unit, f.Before), typed(f.Unit, f.After) }

var numberTypes = map[string]any{
	"t": tx.Tonnes(0), "fen": tx.Fen(0), "count": int64(0), "day": tx.Day(0), "instant": tx.Instant(0),
	"rights": tx.Right(0),
}

func typed(unit, text string) any {
	as := func(kind any, n int64) any { return reflect.ValueOf(n).Convert(reflect.TypeOf(kind)).Interface() }
	n, err := strconv.ParseInt(text, 10, 64)
	switch {
	case text == "":
		return nil
	case unit == "flag":
		return text == "true"
	case numberTypes[unit] != nil && err == nil:
		return as(numberTypes[unit], n)
	}
	number, known := gogoproto.EnumValueMap("carbonledger.tx.v1." + unit)[text]
	for _, kind := range enumerations {
		if known && reflect.TypeOf(kind).Name() == unit {
			return as(kind, int64(number))
		}
	}
	return text
}

// IsBasis reports whether a transaction may replace a figure or compute from it. The others are balances, which it
// only adds to or takes from.
func IsBasis(f Figure) bool {
	return !slices.Contains([]string{"holding", "money", "ccer", "cap"}, f.Kind) &&
		(f.Kind != "obligation" || f.Name == "due")
}

// Change is a record before and after. Before is nil if the record is new.
type Change[M any] struct{ Before, After *M }

// Written returns the records of one message that a preview has, such as those of tx.EmissionReport.
func Written[M any, P interface {
	*M
	gogoproto.Message
}](out *PreviewResponse) (all []Change[M], err error) {
	for _, r := range out.GetRecords() {
		if r.Type != gogoproto.MessageName(P(nil)) {
			continue
		}
		c := Change[M]{After: new(M)}
		err = errors.Join(err, gogoproto.Unmarshal(r.After, P(c.After)))
		if len(r.Before) > 0 {
			c.Before = new(M)
			err = errors.Join(err, gogoproto.Unmarshal(r.Before, P(c.Before)))
		}
		all = append(all, c)
	}
	return all, err
}
