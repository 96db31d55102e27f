//go:build unix

package compat

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"html/template"
	"maps"
	"slices"
	"strings"
	"testing"

	gogoproto "github.com/cosmos/gogoproto/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"carbonledger/state/rule"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// author writes evidence as a network would, with valid hashes and signatures. Each encoded message passes through
// edit before it is hashed or signed, and each part of a file through emit afterwards.
type author struct {
	t        *testing.T
	founding tx.Founding
	edit     func(layer string, message protoreflect.FullName, raw []byte) []byte
	emit     func([]byte) []byte
}

const (
	holder     = "plant"
	entryTime  = tx.Instant(1_735_606_800_000)
	laterRange = 0xef
)

var (
	cosigners = []string{"wuhan-1", "shanghai-1"}
	someHash  = bytes.Repeat([]byte{7}, 32)
	deposit   = tx.Operation{Operation: &tx.Operation_Deposit{Deposit: &tx.Deposit{Party: holder, Amount: 12_300}}}
	move      = tx.Operation{Operation: &tx.Operation_MoveHolding{MoveHolding: &tx.MoveHolding{Instrument: "CEA24", Tonnes: 50, To: 1}}}
)

func seed(name string) []byte {
	sum := sha256.Sum256([]byte(name))
	return sum[:]
}

func ok[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func (a *author) key(name string) tx.PrivateKey { return ok(tx.NewPrivateKey(tx.Ed25519, seed(name))) }

func (a *author) encode(layer string, m gogoproto.Message) []byte {
	return a.edit(layer, protoreflect.FullName(gogoproto.MessageName(m)), ok(gogoproto.Marshal(m)))
}

func (a *author) signed(tag string, body []byte) []byte {
	return slices.Concat([]byte("carbonledger/"+tag+"/v1\x00"), a.founding.Hash[:], body)
}

func (a *author) body(layer string, operations ...tx.Operation) []byte {
	return a.encode(layer, &tx.Body{
		ChainId: a.founding.ChainID, Party: holder, Reference: "r-1", Salt: someHash[:tx.SaltBytes], Operations: operations,
	})
}

func head() *tx.BlockHead {
	return &tx.BlockHead{Proposer: "wuhan-1", Stamp: entryTime, AppliedHash: someHash}
}

func receiptAt(index uint64, id []byte) *tx.Receipt {
	return &tx.Receipt{Id: id, Height: index + 1, Index: index, Time: entryTime, Party: holder, Reference: "r-1"}
}

func (a *author) transaction(index uint64, body []byte, carried ...tx.CarriedOut) []byte {
	key, id := a.key(holder), sha256.Sum256(a.signed("tx", body))
	signature := tx.Signature{Key: key.Public(), Signature: ok(key.Sign(a.signed("tx", body)))}
	return a.encode("record", &tx.OutcomeRecord{
		Height: index + 1, PreviousHash: someHash, Head: head(), Records: 1, Receipt: receiptAt(index, id[:]), CarriedOut: carried,
		Transaction: a.encode("transaction", &tx.Transaction{Body: body, Signatures: []tx.Signature{signature}}),
	})
}

// nested is an entry with messages within messages: a prepared transaction, an order, a key and a list of values.
func (a *author) nested(index uint64) []byte {
	prepared := a.body("prepared", tx.Operation{Operation: &tx.Operation_Prepare{Prepare: &tx.Prepare{Operations: []tx.Operation{move}}}})
	id, trader := sha256.Sum256(a.signed("tx", prepared)), a.key("trader")
	order := tx.SignedOrder{Body: a.encode("order", &tx.OrderBody{Party: "trader", Reference: "o-1", Side: tx.Buy, Kind: tx.Listed})}
	order.Signature = tx.Signature{Key: trader.Public(), Signature: ok(trader.Sign(a.signed("order", order.Body)))}
	return a.transaction(index, a.body("body",
		tx.Operation{Operation: &tx.Operation_RegisterOrder{RegisterOrder: &tx.RegisterOrder{Order: order}}},
		tx.Operation{Operation: &tx.Operation_Approve{Approve: &tx.Approve{Prepared: id[:]}}},
		tx.Operation{Operation: &tx.Operation_AddKey{AddKey: &tx.AddKey{Key: ok(tx.ProveKey(a.founding.Hash, holder, trader))}}},
		tx.Operation{Operation: &tx.Operation_ChangeAccount{ChangeAccount: &tx.ChangeAccount{Party: holder, Document: "d"}}},
	), tx.CarriedOut{Operation: 1, Index: 1, Body: prepared})
}

// dueWork is an entry of time-driven work. Its one further variant is a kind of entry that does not exist yet.
func (a *author) dueWork(index uint64) []byte {
	r := &tx.OutcomeRecord{Height: index + 1, PreviousHash: someHash, Head: head(), Records: 1}
	if unknown := a.edit("kind of entry", "", nil); unknown != nil {
		return append(ok(r.Marshal()), unknown...)
	}
	r.Work = &tx.DueWork{Time: entryTime, Steps: []tx.WorkStep{{Kind: tx.WorkSettleDay, Day: 20241231}}}
	return a.encode("due work", r)
}

func (a *author) extract(layer string, e *tx.Extract) []byte {
	signed := &tx.SignedExtract{Extract: a.encode(layer, e)}
	for _, name := range cosigners {
		signature := ed25519.Sign(ed25519.NewKeyFromSeed(seed(name)), proof.ExtractMessage(a.founding.LogOrigin, signed.Extract))
		signed.Signatures = append(signed.Signatures, tx.ExtractSignature{Validator: name, Signature: signature})
	}
	return a.encode("signed extract", signed)
}

func (a *author) ownExtract(index uint64) []byte {
	return a.extract("extract", &tx.Extract{
		Party: holder, Index: index, Leaf: someHash, Height: index + 1, ChainId: a.founding.ChainID,
		Receipt: receiptAt(index, someHash), Operations: []tx.ExtractedOperation{{Number: "2", Operation: move}},
	})
}

func leafOf(record []byte) proof.Hash {
	if proof.IsExtract(record) {
		return proof.Hash(someHash)
	}
	return proof.LeafHash(record)
}

// receipt proves a record as the last entry of a log.
func (a *author) receipt(index uint64, record []byte) *proof.Receipt {
	leaves := append(make([]proof.Hash, index), leafOf(record))
	nodes := func(_ uint, first uint64, count int) ([]proof.Hash, error) { return leaves[first:][:count], nil }
	c := proof.Checkpoint{Origin: a.founding.LogOrigin, Size: index + 1, Root: ok(proof.Root(index+1, nodes))}
	lines := [][]byte{ok(c.SignOrigin(ed25519.NewKeyFromSeed(seed("log"))))}
	for _, name := range cosigners {
		lines = append(lines, ok(c.Cosign(proof.CosignerName(c.Origin, name), ed25519.NewKeyFromSeed(seed(name)), 1_735_606_900)))
	}
	return &proof.Receipt{Index: index, Path: ok(proof.Inclusion(index, c.Size, nodes)), Checkpoint: c.Note(lines...), Record: a.emit(record)}
}

func (a *author) policy() string {
	public := func(name string) ed25519.PublicKey {
		return ed25519.NewKeyFromSeed(seed(name)).Public().(ed25519.PublicKey)
	}
	var keys []string
	for _, name := range cosigners {
		keys = append(keys, proof.CosignerVKey(proof.CosignerName(a.founding.LogOrigin, name), public(name)))
	}
	return proof.WritePolicy(proof.OriginVKey(a.founding.LogOrigin, public("log")), cosigners, keys, 2)
}

// stateProof proves a record under a root that an entry names, or an extract of one.
func (a *author) stateProof(put proof.Put, extract bool) []byte {
	tree := ok(proof.BuildStateTree(func(yield func([]byte, proof.Hash) bool) { yield(put.Key, sha256.Sum256(put.Value)) }))
	hash := tree.Root()
	root := &tx.StateRoot{Height: 8, Day: 20241231, Records: 1, Root: hash[:]}
	var record []byte
	if extract {
		record = a.extract("root", &tx.Extract{Index: 8, Leaf: someHash, Height: 9, StateRoot: root})
	} else {
		record = a.encode("root", &tx.OutcomeRecord{Height: 9, PreviousHash: someHash, Head: head(), StateRoot: root})
	}
	path := ok(tree.Prove(put.Key, func([]byte) ([]byte, error) { return put.Value, nil }))
	return (&proof.StateReceipt{Key: put.Key, Proof: a.emit(path), Receipt: a.receipt(8, record)}).Encode()
}

// holding is 700 t. Its variants are a further number, and a record of an unknown range.
func (a *author) holding() (own, unknown proof.Put) {
	value := append(binary.BigEndian.AppendUint64(nil, 700), make([]byte, 7*8)...)
	own = proof.Put{Key: []byte("\x06" + holder + "\x00CEA24"), Value: append(value, a.edit("number", "", nil)...)}
	return own, proof.Put{Key: append([]byte{laterRange}, holder...), Value: a.edit("range", "", nil)}
}

func (a *author) statement() []byte {
	own, unknown := a.holding()
	correction := &tx.CorrectionRecord{Number: 1, Kind: "payment", Party: holder, Document: "V-1"}
	puts := proof.AppendPut(nil, own.Key, own.Value)
	puts = proof.AppendPut(puts, append([]byte{rule.RangeOf[tx.CorrectionRecord]()}, holder...), a.encode("correction", correction))
	if unknown.Value != nil {
		puts = proof.AppendPut(puts, unknown.Key, unknown.Value)
	}
	s, last := &proof.StatementFile{Party: holder}, proof.Hash{}
	for i, record := range [][]byte{a.transaction(1, a.body("body", deposit)), a.dueWork(2), a.ownExtract(3)} {
		index := uint64(i + 1)
		last = proof.StatementHead(last, proof.StatementEntry{Index: index, Leaf: leafOf(record), Puts: puts})
		s.Entries = append(s.Entries, proof.Statement{Index: index, Record: a.emit(record), Puts: a.emit(puts)})
		puts = proof.AppendPut(nil, own.Key, own.Value[:8*8])
	}
	end := proof.Put{Key: []byte("\x31" + holder), Value: append(binary.BigEndian.AppendUint64(nil, 3), last[:]...)}
	s.To = string(a.stateProof(end, false))
	return ok(s.Encode())
}

// certificate is a page around a receipt. A reader that cannot write the page itself can check nothing else of it.
func (a *author) certificate() []byte {
	var page bytes.Buffer
	form := template.Must(template.New("").Parse(`<!DOCTYPE html><pre id="tlog-proof">{{.}}</pre>`))
	must(a.t, form.Execute(&page, string(a.receipt(2, a.transaction(2, a.body("body", deposit))).Encode())))
	return page.Bytes()
}

// evidence is a kind of file, and the places in it that get additions: layers, or paths within them.
type evidence struct {
	kind, name, places string
	write              func(*author) []byte
}

var allEvidence = []evidence{
	{"receipt", "a deposit", "record,transaction", func(a *author) []byte {
		return a.receipt(2, a.transaction(2, a.body("body", deposit))).Encode()
	}},
	{"receipt", "a batch", "record.carried_out,body,prepared,order", func(a *author) []byte {
		return a.receipt(2, a.nested(2)).Encode()
	}},
	{"receipt", "due work", "due work,kind of entry", func(a *author) []byte { return a.receipt(2, a.dueWork(2)).Encode() }},
	{"receipt", "an extract", "extract,signed extract", func(a *author) []byte { return a.receipt(2, a.ownExtract(2)).Encode() }},
	{"certificate", "a deposit", "body", (*author).certificate},
	{"state proof", "a holding", "root,number,range", func(a *author) []byte {
		own, unknown := a.holding()
		if unknown.Value != nil {
			own = unknown
		}
		return a.stateProof(own, false)
	}},
	{"state proof", "an obligation", "root,value", func(a *author) []byte {
		key := append(binary.BigEndian.AppendUint32([]byte{0x15}, 2024), "hubei\x00"+holder...)
		return a.stateProof(proof.Put{Key: key, Value: a.encode("value", &tx.Obligation{Due: 700})}, true)
	}},
	{"state proof", "a retirement", "value", func(a *author) []byte {
		retired := &tx.SerialRange{Batch: "CCER.000001.2023", First: 1, Last: 700, Owner: holder, Day: 20241231}
		return a.stateProof(proof.Put{Key: []byte("\x58serial"), Value: a.encode("value", retired)}, false)
	}},
	{"statement", "three entries", "body,due work,kind of entry,extract,correction,number,range", (*author).statement},
}

// laterCase is a genuine file. The cases without Later are the controls.
type laterCase struct {
	Kind  string `json:"kind"`
	Name  string `json:"name"`
	Later bool   `json:"later"`
	File  string `json:"file"`
	// Change is a text of the file and its replacement. That alters one byte, in the addition if a hash covers it.
	Change [2]string `json:"change"`
}

func (c laterCase) changed() string { return strings.Replace(c.File, c.Change[0], c.Change[1], 1) }

// cases returns the control, and the file with each addition to each of its places.
func (e evidence) cases(a author) []laterCase {
	additions := map[string][]variant{}
	a.emit = func(b []byte) []byte { return b }
	a.edit = func(layer string, message protoreflect.FullName, raw []byte) []byte {
		if message == "" { // eight bytes, which serve as a field, a number or a record's value
			additions[layer] = []variant{{kind: "addition", raw: bytesField(laterField, []byte("later")).raw}}
		} else {
			additions[layer] = variants(message, raw)
		}
		return raw
	}
	all := []laterCase{{Kind: e.kind, Name: e.name, File: string(e.write(&a))}}
	for _, layer := range slices.Sorted(maps.Keys(additions)) {
		for _, v := range additions[layer] {
			if slices.ContainsFunc(strings.Split(e.places, ","), func(p string) bool { return strings.HasPrefix(layer+v.path, p) }) {
				all = append(all, e.with(a, layer, v))
			}
		}
	}
	return all
}

func (e evidence) with(a author, layer string, v variant) laterCase {
	altered := bytes.Clone(v.raw)
	a.edit = func(at string, _ protoreflect.FullName, raw []byte) []byte {
		if at != layer {
			return raw
		}
		return v.raw
	}
	at := max(bytes.LastIndex(altered, []byte("later")), bytes.LastIndex(altered, binary.AppendUvarint(nil, laterValue)))
	if layer == "signed extract" { // nothing signs this layer, so the byte is in the extract
		at = bytes.Index(altered, []byte("CEA24"))
	}
	altered[at] ^= 1
	c := laterCase{Kind: e.kind, Name: e.name + ": unknown " + v.kind + " in " + layer + v.path, Later: true, File: string(e.write(&a))}
	a.emit = func(b []byte) []byte { return bytes.Replace(b, v.raw, altered, 1) }
	changed := string(e.write(&a))
	start, end := 0, 0
	for c.File[start] == changed[start] {
		start++
	}
	for c.File[len(c.File)-1-end] == changed[len(changed)-1-end] {
		end++
	}
	c.Change = [2]string{c.File[start-24 : len(c.File)-end], changed[start-24 : len(changed)-end]}
	if c.changed() != changed {
		a.t.Fatalf("%s: the change %q is ambiguous", c.Name, c.Change)
	}
	return c
}
