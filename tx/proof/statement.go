package proof

import (
	"encoding/binary"
	"errors"

	"carbonledger/internal/digest"
)

// statementTag is the domain-separation tag in the hash chain of a party's account statement.
const statementTag = "carbonledger/statement/v1\x00"

// StatementEntry is one entry in a party's statement, the hash-chained list of all recorded transactions that affected
// the party.
type StatementEntry struct {
	Index uint64 // log index of the transaction's outcome record
	Leaf  Hash   // LeafHash of the transaction's outcome record
	Puts  []byte // the party's state records that the transaction wrote, encoded by AppendPut in key order
}

// StatementHead returns the head of a statement's hash chain after appending entries. An empty statement's head is 32
// zero bytes. An entry e changes the head h to SHA-256(tag ‖ h ‖ e.Index as 8 bytes, big endian ‖ e.Leaf ‖
// SHA-256(e.Puts)). A list of entries that leads to a head proven in the state is therefore complete.
func StatementHead(head Hash, entries ...StatementEntry) Hash {
	b := make([]byte, 0, len(statementTag)+8+3*len(head))
	for i := range entries {
		e := &entries[i]
		puts := digest.Sum(e.Puts)
		b = append(append(b[:0], statementTag...), head[:]...)
		b = append(binary.BigEndian.AppendUint64(b, e.Index), e.Leaf[:]...)
		head = digest.Sum(append(b, puts[:]...))
	}
	return head
}

// AppendPut appends the encoding of one state write to b: the key and the value, each prefixed with its length as a
// uvarint.
func AppendPut[K ~string | ~[]byte](b []byte, key K, value []byte) []byte {
	b = append(binary.AppendUvarint(b, uint64(len(key))), key...)
	return append(binary.AppendUvarint(b, uint64(len(value))), value...)
}

// Put is one write to the ledger's state: a record's key and its new value.
type Put struct{ Key, Value []byte }

// DecodePuts decodes a sequence of state writes that AppendPut encoded. The results share memory with b.
func DecodePuts(b []byte) (all []Put, err error) {
	cut := func() []byte {
		n, used := binary.Uvarint(b)
		if used <= 0 || n > uint64(len(b)-used) {
			err, b = errors.New("proof: a list of puts is cut short"), nil
			return nil
		}
		part := b[used : used+int(n)]
		b = b[used+int(n):]
		return part
	}
	for len(b) > 0 {
		p := Put{Key: cut()}
		p.Value = cut()
		all = append(all, p)
	}
	if err != nil {
		return nil, err
	}
	return all, nil
}
