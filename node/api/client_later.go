package api

import (
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"carbonledger/tx"
)

// markLater keeps the decoding of an answer from hiding that operations had unknown fields. It ends their list with an
// empty operation, which is also what an unknown operation decodes as, so that tx.KnownOperations is false in both cases.
func markLater(answer any, data []byte) {
	const eventOperations, listPrepared, preparedOperations, transactionExtract = 7, 2, 3, 4
	switch m := answer.(type) {
	case *Event:
		if m.Size() != len(data) {
			m.Operations = marked(m.Operations, fieldValues(data, eventOperations))
		}
	case *ListPreparedResponse:
		for i, raw := range fieldValues(data, listPrepared) {
			m.Prepared[i].Operations = marked(m.Prepared[i].Operations, fieldValues(raw, preparedOperations))
		}
	case *GetTransactionResponse:
		for _, raw := range fieldValues(data, transactionExtract) {
			known := !slices.ContainsFunc(m.Extract.Done(), func(o tx.Done) bool { return !tx.KnownOperations(*o.Operation) })
			if known && tx.HasUnknownParts(m.Extract, raw) {
				m.Extract.Operations = append(m.Extract.Operations, tx.ExtractedOperation{})
			}
		}
	}
}

func marked(operations []tx.Operation, encoded [][]byte) []tx.Operation {
	later := slices.ContainsFunc(encoded, func(raw []byte) bool { return tx.HasUnknownParts(new(tx.Operation), raw) })
	if later && tx.KnownOperations(operations...) {
		return append(operations, tx.Operation{})
	}
	return operations
}

// fieldValues returns the encoded values of a message field.
func fieldValues(data []byte, field protowire.Number) (values [][]byte) {
	for len(data) > 0 {
		number, _, size := protowire.ConsumeField(data)
		if size < 0 {
			break
		}
		if number == field {
			_, _, tag := protowire.ConsumeTag(data)
			value, _ := protowire.ConsumeBytes(data[tag:])
			values = append(values, value)
		}
		data = data[size:]
	}
	return values
}
