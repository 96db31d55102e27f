package rule

import (
	"encoding/binary"
	"fmt"
	"slices"

	"carbonledger/tx"
)

// Records that no query shows have a form of their own: numbers of 8 bytes,
// big endian, one after the other. Their decoders panic on anything else: the
// bytes were written here, and Pebble checks that they are the same.

func AppendNumbers(b []byte, all ...int64) []byte {
	for _, n := range all {
		b = binary.BigEndian.AppendUint64(b, uint64(n))
	}
	return b
}

// Numbers reads exactly len(into) numbers; no bytes at all read as zeros.
func Numbers(b []byte, into ...*int64) {
	if len(b) == 0 {
		for _, p := range into {
			*p = 0
		}
		return
	}
	if len(b) != 8*len(into) {
		panic(fmt.Sprintf("state: a record of %d numbers has %d bytes", len(into), len(b)))
	}
	for i, p := range into {
		*p = int64(binary.BigEndian.Uint64(b[8*i:]))
	}
}

func Number(b []byte) int64 {
	var n int64
	Numbers(b, &n)
	return n
}

// Message is a record that queries show, in tx's encoding.
type Message interface {
	Size() int
	MarshalToSizedBuffer([]byte) (int, error)
	Unmarshal([]byte) error
}

func Decode(b []byte, into Message) {
	if err := into.Unmarshal(b); err != nil {
		panic(fmt.Sprintf("state: a record does not decode as %T: %v", into, err))
	}
}

func Encode(b []byte, m Message) []byte {
	n := m.Size()
	b = append(b, make([]byte, n)...)
	if _, err := m.MarshalToSizedBuffer(b[len(b)-n:]); err != nil {
		panic(fmt.Sprintf("state: encode %T: %v", m, err))
	}
	return b
}

// A list is short messages in one record, each after its length.

func AppendToList(b []byte, m Message) []byte {
	return Encode(binary.AppendUvarint(b, uint64(m.Size())), m)
}

func eachInList(b []byte, f func(item []byte)) {
	for len(b) > 0 {
		n, used := binary.Uvarint(b)
		if used <= 0 || n > uint64(len(b)-used) {
			panic("state: a list's record is cut short")
		}
		f(b[used : used+int(n)])
		b = b[used+int(n):]
	}
}

func DecodeParameters(b []byte) []tx.ParameterValue {
	count := 0
	eachInList(b, func([]byte) { count++ })
	all := slices.Grow([]tx.ParameterValue(nil), count)
	eachInList(b, func(item []byte) {
		all = all[:len(all)+1]
		Decode(item, &all[len(all)-1])
	})
	return all
}

func DecodeValidators(b []byte) []tx.Validator {
	var all []tx.Validator
	eachInList(b, func(item []byte) {
		var v tx.Validator
		Decode(item, &v)
		all = append(all, v)
	})
	return all
}
