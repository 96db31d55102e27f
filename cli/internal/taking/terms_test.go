package taking

import (
	"reflect"
	"testing"

	"carbonledger/tx"
)

func TestEveryOperationWithASideHasTerms(t *testing.T) {
	values := map[string]any{
		"Day": tx.Day(2025_09_01), "Instrument": "CEA24", "Side": tx.Buy, "Price": tx.Fen(7100), "Tonnes": tx.Tonnes(5),
		"Partial": true, "Picks": []tx.Pick{{Price: 7000, Tonnes: 2}, {Price: 7100, Tonnes: 3}},
	}
	kinds := map[string]Kind{"PlaceOrder": Placed, "TakeBest": AtBest, "TakeOrders": Picked, "OfferBlock": Block}
	for _, w := range new(tx.Operation).XXX_OneofWrappers() {
		op, message := tx.NewOperation(reflect.TypeOf(w).Elem().Field(0).Name)
		var want Terms
		if message.FieldByName("Side").IsValid() {
			for name, value := range values {
				if field := message.FieldByName(name); field.IsValid() {
					field.Set(reflect.ValueOf(value))
				}
			}
			want = Terms{kinds[op.Name()], 2025_09_01, "CEA24", tx.Buy, 7100, 5, message.FieldByName("Partial").IsValid()}
		}
		if got := TermsOf(&op); got != want {
			t.Errorf("%s: got %+v, want %+v", op.Name(), got, want)
		}
		if built := want.BestOperation(); want.Kind == AtBest && !reflect.DeepEqual(built, op) {
			t.Errorf("built %v, want %v", built, op)
		}
	}
}
