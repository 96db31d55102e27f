package sentence

import (
	"fmt"
	"math/big"
	"reflect"
	"slices"
	"strings"

	"carbonledger/cli/amount"
	"carbonledger/internal/cut"
	"carbonledger/tx"
)

// ControlTotal is the control total of several operations: nobody adds forty lines up. It is
// empty where they have no amounts.
func ControlTotal(operations []tx.Operation) []string {
	if !tx.KnownOperations(operations...) { // it may have amounts too
		return nil
	}
	var t, f big.Int
	for i := range operations {
		o := reflect.ValueOf(operations[i].Operation).Elem().Field(0).Interface()
		if o, ok := o.(interface{ GetTonnes() tx.Tonnes }); ok {
			t.Add(&t, big.NewInt(int64(o.GetTonnes())))
		}
		if o, ok := o.(interface{ GetAmount() tx.Fen }); ok {
			f.Add(&f, big.NewInt(int64(o.GetAmount())))
		}
	}
	text := fmt.Sprintf("in all %d operations", len(operations))
	switch {
	case len(operations) < 2 || t.Sign() == 0 && f.Sign() == 0:
		return nil
	case !t.IsInt64() || !f.IsInt64():
		return []string{text + " of more than can be: do not sign them"}
	}
	if t.Sign() != 0 {
		text += ", " + amount.Tonnes(tx.Tonnes(t.Int64()))
	}
	if f.Sign() != 0 {
		text += ", " + amount.Yuan(tx.Fen(f.Int64()))
	}
	return []string{text}
}

// DescribeBody says what a signature under the body is good for.
func (w Wording) DescribeBody(b *tx.Body, genesisHash string) string {
	var s strings.Builder
	fmt.Fprintf(&s, "%s asks, on chain %s", b.Party, b.ChainId)
	if genesisHash != "" {
		fmt.Fprintf(&s, " (genesis %s)", genesisHash)
	}
	s.WriteString(":\n")
	for i := range b.Operations {
		lines := w.Describe(&b.Operations[i], b.Party)
		fmt.Fprintf(&s, "  %d. %s\n", i+1, lines[0])
		if w == Words {
			lines = slices.Insert(lines, 1, Chinese.Describe(&b.Operations[i], b.Party)...)
		}
		for _, line := range lines[1:] {
			fmt.Fprintf(&s, "     %s\n", line)
		}
	}
	for _, line := range ControlTotal(b.Operations) {
		fmt.Fprintf(&s, "  %s\n", line)
	}
	if warning := cut.Warning(b); warning != "" {
		fmt.Fprintf(&s, "  %s\n", warning)
	}
	expiry := ""
	if b.Expiry != 0 {
		expiry = "; expires after " + b.Expiry.String()
	}
	fmt.Fprintf(&s, "  reference %s%s\n", b.Reference, expiry)
	return s.String()
}
