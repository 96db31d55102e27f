package operation

import (
	"reflect"

	"carbonledger/tx"
)

// withReference is a copy of a body under a reference. An order that has no reference yet, or that of the body,
// gets it too: a trader names an order and its transaction with one --reference.
func withReference(b *tx.Body, reference string) *tx.Body {
	named := *b
	named.Reference, named.Operations = reference, renameOrders(b.Operations, b.Reference, reference)
	return &named
}

func renameOrders(operations []tx.Operation, from, to string) []tx.Operation {
	renamed := make([]tx.Operation, len(operations))
	for i, o := range operations {
		if p := o.GetPrepare(); p != nil {
			o.Operation = &tx.Operation_Prepare{Prepare: &tx.Prepare{Operations: renameOrders(p.Operations, from, to)}}
		} else if name := o.OrderReference(); name != nil && (*name == "" || *name == from) {
			copied, message := tx.NewOperation(o.Name())
			message.Set(reflect.ValueOf(o.Operation).Elem().Field(0).Elem())
			o, *copied.OrderReference() = copied, to
		}
		renamed[i] = o
	}
	return renamed
}
