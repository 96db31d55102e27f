package proof

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"fmt"

	"carbonledger/tx"
)

// stateHeader is the first line of an encoded StateReceipt.
const stateHeader = "carbonledger/state-proof@v1"

// MaxStateReceiptBytes bounds the size of an encoded StateReceipt.
const MaxStateReceiptBytes = MaxReceiptBytes + 2*MaxStateProofBytes

// StateReceipt proves the value or the absence of one state record under a published state root, such as that of a
// business day's close. It consists of an ICS-23 proof up to the root, and a receipt for the log entry that contains
// the root.
type StateReceipt struct {
	Key, Proof []byte
	Receipt    *Receipt
}

// Encode returns the state proof file: a header line, the key and the proof in base64, an empty line, and the encoded
// receipt.
func (s *StateReceipt) Encode() []byte {
	b := fmt.Appendf(nil, "%s\nkey %s\nproof %s\n\n", stateHeader, base64.StdEncoding.EncodeToString(s.Key), base64.StdEncoding.EncodeToString(s.Proof))
	return append(b, s.Receipt.Encode()...)
}

// ParseStateReceipt parses a state proof file without verifying it. It accepts only the exact form that
// StateReceipt.Encode writes.
func ParseStateReceipt(file []byte) (*StateReceipt, error) {
	if len(file) > MaxStateReceiptBytes {
		return nil, fmt.Errorf("proof: a state proof of %d bytes: the limit is %d", len(file), MaxStateReceiptBytes)
	}
	head, rest, ok := bytes.Cut(file, []byte("\n\n"))
	lines := bytes.Split(head, []byte("\n"))
	if !ok || len(lines) != 3 || string(lines[0]) != stateHeader {
		return nil, fmt.Errorf("proof: this is no state proof: it begins with %q, a key, a proof, and an empty line", stateHeader)
	}
	s := new(StateReceipt)
	for i, field := range []struct {
		name string
		into *[]byte
	}{{"key ", &s.Key}, {"proof ", &s.Proof}} {
		text, named := bytes.CutPrefix(lines[i+1], []byte(field.name))
		b, err := base64.StdEncoding.DecodeString(string(text))
		if !named || err != nil {
			return nil, fmt.Errorf("proof: line %d of the state proof is not %q and base64", i+2, field.name)
		}
		*field.into = b
	}
	var err error
	if s.Receipt, err = ParseReceipt(rest); err != nil {
		return nil, err
	}
	if !bytes.Equal(s.Encode(), file) {
		return nil, fmt.Errorf("proof: the state proof is not written as its format says")
	}
	return s, nil
}

// StateProven is the result of verifying a StateReceipt: a record's value, or its absence, under a state root in the
// log.
type StateProven struct {
	Key []byte
	// Value is the value of the state record. Exists is false if the proof shows that no record has the key.
	Value  []byte
	Exists bool
	// Root is the state root that the proof leads to, with its block height and the business day that the block closed.
	Root       tx.StateRoot
	Checkpoint Checkpoint
	// Index is the index of the log entry that contains the state root.
	Index        uint64
	Cosignatures []Cosignature
	// Later is set if a later release wrote the log entry that names the root.
	Later bool
}

// Verify checks offline that the receipt is valid under p, and that the ICS-23 proof leads to the state root in the
// receipt's log entry.
func (s *StateReceipt) Verify(p *Policy) (*StateProven, error) {
	log, err := s.Receipt.Verify(p)
	if err != nil {
		return nil, err
	}
	root := log.Record.StateRoot
	if root == nil {
		return nil, fmt.Errorf("proof: the log's entry %d names no root of a state", s.Receipt.Index)
	}
	out := &StateProven{Key: s.Key, Root: *root, Checkpoint: log.Checkpoint, Index: s.Receipt.Index, Cosignatures: log.Cosignatures}
	out.Later = log.Later
	if out.Value, out.Exists, err = VerifyState(Hash(root.Root), s.Proof, s.Key); err != nil {
		return nil, err
	}
	return out, nil
}

// Absence reports whether an encoded ICS-23 proof is a proof of absence and not of existence. It does not verify the
// proof.
func Absence(stateProof []byte) (bool, error) {
	_, absent, err := decodeStateProof(stateProof)
	return absent != nil, err
}

// First bytes of state keys, which identify the kind of record (docs/format.md).
const (
	rangeHolding    = 0x06
	rangeObligation = 0x15
	rangeStatement  = 0x31
	rangeSerial     = 0x58
)

// HoldingKey parses the state key of an allowance holding. ok is false if key is not such a key.
func HoldingKey(key []byte) (party, instrument string, ok bool) {
	if len(key) == 0 || key[0] != rangeHolding {
		return "", "", false
	}
	before, after, ok := bytes.Cut(key[1:], []byte{0})
	return string(before), string(after), ok
}

// DecodeObligation decodes the state record of a compliance obligation. Its key holds the year in 4 bytes, the region,
// a zero byte and the entity. ok is false for another kind of record. An empty value means that no obligation exists,
// and sets only the fields from the key.
func DecodeObligation(key, value []byte) (o tx.Obligation, ok bool, err error) {
	if len(key) < 5 || key[0] != rangeObligation {
		return o, false, nil
	}
	region, entity, _ := bytes.Cut(key[5:], []byte{0})
	if err := o.Unmarshal(value); err != nil {
		return o, true, fmt.Errorf("proof: the record is not a valid obligation: %w", err)
	}
	o.Entity, o.Region, o.Year = string(entity), string(region), tx.Year(binary.BigEndian.Uint32(key[1:]))
	return o, true, nil
}

// DecodeSerialRange decodes the state record of a CCER retirement. It returns nil for another kind of record, or if
// value is empty.
func DecodeSerialRange(key, value []byte) (*tx.SerialRange, error) {
	if len(key) == 0 || key[0] != rangeSerial || len(value) == 0 {
		return nil, nil
	}
	r := new(tx.SerialRange)
	if err := r.Unmarshal(value); err != nil {
		return nil, fmt.Errorf("proof: the record is not a serial range: %w", err)
	}
	return r, nil
}

// StatementKey returns the party whose statement head is stored under a state key. ok is false if key is not such a
// key.
func StatementKey(key []byte) (party string, ok bool) {
	if len(key) == 0 || key[0] != rangeStatement {
		return "", false
	}
	return string(key[1:]), true
}

// DecodeHolding decodes the state record of an allowance holding. The value has six sub-balances and two years, each as
// 8 bytes, big endian. It ignores any numbers that a later release appends.
func DecodeHolding(key, value []byte) (h tx.Holding, err error) {
	party, instrument, ok := HoldingKey(key)
	if !ok || len(value)%8 != 0 || len(value) < 8*8 && len(value) != 0 {
		return h, fmt.Errorf("proof: the record is not a valid holding")
	}
	h.Party, h.Instrument = party, instrument
	if len(value) == 0 { // a removed record, as after AbandonOpening
		return h, nil
	}
	for i, into := range []*tx.Tonnes{&h.RegistryAvailable, &h.TradingAvailable, &h.Locked, &h.Pending, &h.Pledged, &h.Frozen} {
		*into = tx.Tonnes(binary.BigEndian.Uint64(value[8*i:]))
		h.Tonnes += *into
	}
	return h, nil
}

// StatementFile is a party's account statement between the closes of two business days, with proof that it omits no
// transaction that affected the party.
type StatementFile struct {
	Party string `json:"party"`
	// From and To are encoded StateReceipts that prove the statement's entry count and hash-chain head at the start and
	// at the end of the period. From is empty for a statement that starts at genesis.
	From    string      `json:"from,omitempty"`
	To      string      `json:"to"`
	Entries []Statement `json:"entries"`
	// Annexes hold extra data for computing account movements, each as an encoded tx.SignedExtract. If there are any,
	// they cover all entries, in order.
	Annexes [][]byte `json:"annexes,omitempty"`
}

// Statement is one entry of a StatementFile: a log record that affected the party, with its index in the log.
type Statement struct {
	Index uint64 `json:"index"`
	// Record is the encoded outcome record, or the party's signed extract of it. Puts holds the party's state records
	// that the transaction wrote, as AppendPut encodes them.
	Record []byte `json:"record"`
	Puts   []byte `json:"puts"`
}

// MaxStatementFileBytes bounds the size of an encoded StatementFile.
const MaxStatementFileBytes = 256 << 20

// Encode returns the statement file in the canonical JSON form that docs/format.md specifies.
func (s *StatementFile) Encode() ([]byte, error) {
	one := *s
	one.Entries = append([]Statement{}, s.Entries...)
	for i := range one.Entries { // encode empty fields as "", never as null
		if e := &one.Entries[i]; e.Record == nil {
			e.Record = []byte{}
		}
		if e := &one.Entries[i]; e.Puts == nil {
			e.Puts = []byte{}
		}
	}
	var b bytes.Buffer
	to := json.NewEncoder(&b)
	to.SetEscapeHTML(false)
	to.SetIndent("", " ")
	if err := to.Encode(&one); err != nil {
		return nil, fmt.Errorf("proof: encode the statement: %w", err)
	}
	return b.Bytes(), nil
}

// ParseStatement parses a statement file without verifying it. It accepts only the exact form that StatementFile.Encode
// writes, because JSON parsers disagree about trailing data and duplicate keys.
func ParseStatement(file []byte) (*StatementFile, error) {
	s := new(StatementFile)
	if err := json.NewDecoder(bytes.NewReader(file)).Decode(s); err != nil {
		return nil, fmt.Errorf("proof: this is no statement: %w", err)
	}
	b, err := s.Encode()
	if err != nil {
		return nil, err
	}
	if !bytes.Equal(b, file) {
		return nil, fmt.Errorf("proof: the statement is not written as its format says")
	}
	return s, nil
}

// StatementProven is the result of verifying a StatementFile: the complete list of a party's log records in a period.
type StatementProven struct {
	Party string
	// Before is the number of the party's statement entries that precede those in the file.
	Before uint64
	From   *StateProven // nil if the statement starts at genesis
	To     *StateProven
	// Records holds the outcome record of each entry, in order, without any parts that a later release added: see
	// IsLater.
	Records []*tx.OutcomeRecord
	// Extracts has one element per entry: its verified extract, or nil if the file holds the whole record. For an
	// extract, the corresponding element of Records has no transaction.
	Extracts []*tx.Extract
	// Annex merges the file's annexes, which hold extra data for computing account movements. It is nil if there are
	// none.
	Annex *tx.Annex
}

// Verify checks the state proofs at the start and the end of the statement under p, and that the entries hash from one
// proven head to the other. That proves that no entry is missing, added, altered or out of order.
func (s *StatementFile) Verify(p *Policy) (*StatementProven, error) {
	out := &StatementProven{Party: s.Party}
	var last *Receipt
	end := func(what, file string) (proven *StateProven, size uint64, head Hash, err error) {
		r, err := ParseStateReceipt([]byte(file))
		if err == nil {
			last = r.Receipt
			proven, err = r.Verify(p)
		}
		if err != nil {
			return nil, 0, head, fmt.Errorf("the statement's %s: %w", what, err)
		}
		party, ok := StatementKey(proven.Key)
		if !ok || party != s.Party || proven.Exists && len(proven.Value) != 40 {
			return nil, 0, head, fmt.Errorf("proof: the statement's %s is not of the statement of %s", what, s.Party)
		}
		if proven.Exists {
			size, head = binary.BigEndian.Uint64(proven.Value), Hash(proven.Value[8:])
		}
		return proven, size, head, nil
	}
	var head Hash
	var err error
	if s.From != "" {
		if out.From, out.Before, head, err = end("beginning", s.From); err != nil {
			return nil, err
		}
	}
	to, size, want, err := end("end", s.To)
	if err != nil {
		return nil, err
	}
	if out.To = to; size != out.Before+uint64(len(s.Entries)) {
		return nil, fmt.Errorf("proof: the statement of %s has %d entries, the file holds those from %d to %d", s.Party, size, out.Before+1, out.Before+uint64(len(s.Entries)))
	}
	p = p.forEvidence(last.Checkpoint).policy
	if p, _, _, err = p.resolve(last.Checkpoint); err != nil { // that checkpoint's validators signed the extracts
		return nil, err
	}
	leaves := make([]Hash, len(s.Entries))
	for i, e := range s.Entries {
		extract, leaf, err := e.open(p, s.Party)
		if err != nil {
			return nil, fmt.Errorf("proof: entry %d of the statement: %w", out.Before+uint64(i)+1, err)
		}
		head = StatementHead(head, StatementEntry{Index: e.Index, Leaf: leaf, Puts: e.Puts})
		out.Extracts, leaves[i] = append(out.Extracts, extract), leaf
	}
	if head != want {
		return nil, fmt.Errorf("proof: the entries do not lead to the head of the statement of %s: one is missing, added, altered or out of order", s.Party)
	}
	if out.Annex, err = s.openAnnexes(p, out.Before, leaves); err != nil {
		return nil, err
	}
	out.Records = make([]*tx.OutcomeRecord, len(s.Entries))
	for i, extract := range out.Extracts {
		if extract != nil {
			out.Records[i] = extract.Record()
			continue
		}
		record := s.Entries[i].Record
		if out.Records[i], err = tx.ReadRecord(record); err != nil {
			return nil, fmt.Errorf("proof: entry %d of the statement: %w", out.Before+uint64(i)+1, unreadable(record, err))
		}
	}
	return out, nil
}
