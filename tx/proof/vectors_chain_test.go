package proof

import (
	"bytes"
	"crypto/ed25519"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/extractpage"
	"carbonledger/internal/voterchain"
	"carbonledger/tx"
)

// The layout of validators.json.
type (
	chainVectors struct {
		About    []string          `json:"about"`
		Policies map[string]string `json:"policies"`
		Accepted []chainVector     `json:"accepted"`
		Refused  []chainVector     `json:"refused"`
	}
	chainVector struct {
		Name   string `json:"name"`
		Policy string `json:"policy"`
		Kind   string `json:"kind"`
		File   string `json:"file"`
		Reason string `json:"reason,omitempty"`
	}
)

var aboutChainVectors = []string{
	"Test vectors of the validator chain and of extracts, docs/format.md sections 7 and 8.",
	"Each file is a checkpoint, a receipt or a statement, and is verified under the named one of \"policies\".",
	"The log has the voters a b c from size 1, b c d from size 4, and d e f with a new log key and a new key of d from size 7.",
	"A key's seed is the SHA-256 of its name: log, witness, or the voter's. A rotated key's name ends with an apostrophe.",
	"The transactions in the records are samples. What is refused has the reason in our words.",
}

// The keys of the three periods: the log's, then the voters'.
const firstKeys, middleKeys, lastKeys = "log a b c", "log b c d", "log' d' e f"

func voterOf(key string) string { return strings.TrimSuffix(key, "'") }

// change describes a validator set: the log size from which it applies, its keys, and the keys that signed it.
type change struct {
	size          uint64
	keys, signers string
}

var founders, firstChange, secondChange = change{1, firstKeys, ""}, change{4, middleKeys, "a b"}, change{7, lastKeys, "b d"}

func chainFor(origin string, changes ...change) (c voterchain.Chain) {
	public := func(key string) voterchain.Key { return voterchain.Key(publicOf(testKey(key))) }
	for i, ch := range changes {
		keys := strings.Fields(ch.keys)
		set := voterchain.Set{Size: ch.size, LogKey: public(keys[0]), Signatures: voterchain.Signatures{}}
		for _, key := range keys[1:] {
			set.Voters = append(set.Voters, voterchain.Voter{Name: voterOf(key), Key: public(key)})
		}
		c = append(c, set)
		for key := range strings.FieldsSeq(ch.signers) {
			position := slices.IndexFunc(c[i-1].Voters, func(v voterchain.Voter) bool { return v.Name == voterOf(key) })
			set.Signatures[position] = ed25519.Sign(testKey(key), c.Messages(origin)[i])
		}
	}
	return c
}

func chainOf(changes ...change) voterchain.Chain { return chainFor(testOrigin, changes...) }

func chainLine(parts ...[]byte) string {
	return "— carbonledger/validator-chain/v1 " + base64.StdEncoding.EncodeToString(slices.Concat(parts...)) + "\n"
}

func lineOf(changes ...change) string { return chainLine(chainOf(changes...).Encode()) }

func policyOf(keys string, k int) string {
	all := strings.Fields(keys)
	var names, vkeys []string
	for _, key := range all[1:] {
		names = append(names, voterOf(key))
		vkeys = append(vkeys, CosignerVKey(CosignerName(testOrigin, voterOf(key)), publicOf(testKey(key))))
	}
	return WritePolicy(OriginVKey(testOrigin, publicOf(testKey(all[0]))), names, vkeys, k)
}

func chainPolicies() map[string]string {
	genesis, newest, history := policyOf(firstKeys, 2), policyOf(lastKeys, 2), chainOf(founders, firstChange, secondChange).PolicyLine()
	witnessed := strings.TrimSuffix(genesis, "quorum validators\n") + "witness w " + CosignerVKey("witness", publicOf(testKey("witness"))) + "\n"
	return map[string]string{
		"genesis": genesis, "middle": policyOf(middleKeys, 2), "newest": newest,
		"middle with history":   policyOf(middleKeys, 2) + chainOf(founders, firstChange).PolicyLine(),
		"newest with history":   newest + history,
		"history in spaces":     newest + strings.NewReplacer("v1 ", "v1 \t", "\n", " \n").Replace(history),
		"history twice":         newest + history + history,
		"history cut short":     newest + history[:len(history)-9] + "\n",
		"history of others":     genesis + history,
		"all founders":          policyOf(firstKeys, 3),
		"all with history":      policyOf(lastKeys, 3) + history,
		"any founder":           policyOf(firstKeys, 1),
		"genesis and a witness": witnessed + "group both all validators w\nquorum both\n",
		"only a witness":        witnessed + "quorum w\n",
	}
}

// chainCases builds the vectors over a log of 8 entries, and checks each verdict as it is added.
type chainCases struct {
	chainVectors
	t     *testing.T
	log   *closed
	nodes Nodes
}

// add expects an error that contains want, or none if that is empty.
func (c *chainCases) add(name, policy, file, want string) {
	c.t.Helper()
	v := chainVector{Name: name, Policy: policy, File: file, Kind: "checkpoint"}
	p, err := ParsePolicy(c.Policies[policy])
	switch {
	case err != nil:
	case strings.HasPrefix(file, "{"):
		v.Kind = "statement"
		_, err = must(ParseStatement([]byte(file))).Verify(p)
	case strings.HasPrefix(file, "c2sp"):
		v.Kind = "receipt"
		_, err = verifyFile([]byte(file), p)
	default:
		_, _, err = p.Open([]byte(file))
	}
	if want != "" {
		refused(c.t, name, err, want)
		v.Reason = fmt.Sprint(err)
		c.Refused = append(c.Refused, v)
	} else if c.Accepted = append(c.Accepted, v); err != nil {
		c.t.Errorf("%s: %v", name, err)
	}
}

// note returns the checkpoint of a size, signed by a log key and then by cosigners.
func (c *chainCases) note(size uint64, keys string) string {
	point, all := Checkpoint{Origin: testOrigin, Size: size, Root: must(Root(min(size, 8), c.nodes))}, strings.Fields(keys)
	lines := [][]byte{must(point.SignOrigin(testKey(all[0])))}
	for _, key := range all[1:] {
		name := CosignerName(testOrigin, voterOf(key))
		if key == "witness" {
			name = key
		}
		lines = append(lines, must(point.Cosign(name, testKey(key), testTime)))
	}
	return string(point.Note(lines...))
}

// receipt returns the receipt file of entry 1.
func (c *chainCases) receipt(record []byte, size uint64, note string) string {
	return string((&Receipt{Index: 1, Path: must(Inclusion(1, size, c.nodes)), Record: record, Checkpoint: []byte(note)}).Encode())
}

const (
	unknownKeys = "no verifiable signatures"
	tooFew      = "lacks cosignatures"
	unsigned    = "not signed by a majority of the previous voters"
)

func (c *chainCases) periods() {
	line := lineOf(founders, firstChange, secondChange)
	firstDay, newest := c.receipt(c.log.entries[1], 2, c.note(2, "log a b")), c.note(8, "log' e f")+line
	lastDay := c.receipt(c.log.entries[1], 8, newest)
	for _, policy := range []string{"genesis", "middle with history", "newest with history"} {
		c.add("a receipt of the first day", policy, firstDay, "")
		c.add("a receipt of the last day", policy, lastDay, "")
	}
	c.add("a policy from the middle of the chain", "middle", newest, "")
	c.add("a policy from the end of the chain", "newest", newest, "")
	c.add("a policy's history needs no chain", "history in spaces", c.note(5, "log c d"), "")
	c.add("a chain shorter than the history", "newest with history", c.note(5, "log c d")+lineOf(founders, firstChange), "")
	c.add("the chain before a cosignature", "genesis", strings.Replace(c.note(8, lastKeys), "\n\n", "\n\n"+line, 1), "")
	c.add("the last size of a period", "genesis", c.note(3, "log a b")+line, "")
	c.add("the next set signs early", "genesis", c.note(3, "log c d")+line, "")
	c.add("the set after the next signs", "genesis", c.note(3, lastKeys)+line, unknownKeys)
	c.add("a removed voter at the size of its removal", "genesis", c.note(4, "log a b")+line, tooFew)
	c.add("retired voters leave out the chain", "newest with history", c.note(8, firstKeys), unknownKeys)
	c.add("the retired log key", "genesis", c.note(8, "log e f")+line, "not signed by the log")
	c.add("a retired cosigning key", "genesis", c.note(8, "log' d e")+line, tooFew)
	c.add("new voters without a chain", "genesis", c.note(8, lastKeys), unknownKeys)
	c.add("trust does not go backwards", "newest", c.note(2, firstKeys)+line, unknownKeys)

	four := change{4, "log a b c d", "a b"}
	c.add("three of four voters", "genesis", c.note(8, "log a b d")+lineOf(founders, four), "")
	c.add("two of four voters", "genesis", c.note(8, "log a b")+lineOf(founders, four), tooFew)
	c.add("a change by two of four", "genesis", c.note(8, lastKeys)+lineOf(founders, four, secondChange), unsigned)

	gap, back := change{4, middleKeys, ""}, change{6, firstKeys, "b c"}
	c.add("a gap after the policy", "genesis", c.note(8, lastKeys)+lineOf(founders, gap, secondChange), unsigned)
	c.add("a gap before the policy", "middle", c.note(8, lastKeys)+lineOf(founders, gap, secondChange), "")
	c.add("a gap within the history", "middle with history", c.note(8, lastKeys)+lineOf(founders, gap, secondChange), "")
	c.add("the policy's voters sign beyond a gap", "genesis", c.note(8, "log b c")+lineOf(founders, gap), "")
	c.add("between a set and its return", "genesis", c.note(5, "log c d")+lineOf(founders, firstChange, back), "")
	c.add("a set returns after a gap", "genesis", c.note(8, lastKeys)+lineOf(founders, gap, back, change{7, lastKeys, "a c"}), "")
	c.add("within the gap before a return", "genesis", c.note(5, "log c d")+lineOf(founders, gap, back), tooFew)

	c.add("with the witness", "genesis and a witness", c.note(8, "log' e f witness")+line, "")
	c.add("without the witness", "genesis and a witness", newest, tooFew)
	for _, policy := range []string{"all founders", "any founder", "only a witness"} {
		c.add("a policy that does not follow", policy, c.note(8, lastKeys+" witness")+line, "simple majority")
	}
	c.add("a strict policy ignores a malformed chain", "all founders", c.note(8, firstKeys)+chainLine([]byte("noise")), "")
	c.add("a strict policy ignores its history", "all with history", firstDay, unknownKeys)
	for _, policy := range []string{"history twice", "history cut short", "history of others"} {
		c.add("a damaged policy", policy, newest, "validator-chain line")
	}
}

func (c *chainCases) forgeries() {
	const forgers, invalid = "log x y z", "invalid signature"
	forged := c.note(8, forgers)
	c.add("a change by one voter", "genesis", forged+lineOf(founders, change{4, forgers, "a"}), unsigned)
	c.add("a change by other keys", "genesis", forged+lineOf(founders, change{4, forgers, "a' b'"}), invalid)
	c.add("an invalid signature beside a majority", "genesis", forged+lineOf(founders, change{4, forgers, "a b c'"}), invalid)
	c.add("other founders", "genesis", forged+lineOf(change{1, "log x", ""}, change{4, forgers, "x"}), "not in the checkpoint's")
	c.add("founders with another log key", "genesis", forged+lineOf(change{1, "log' a b c", ""}, change{4, forgers, "a b"}), "not in the checkpoint's")
	c.add("an invented past", "genesis", forged+lineOf(change{1, forgers, ""}, change{9, firstKeys, "x y"}), tooFew)
	c.add("a fork by retired voters", "middle with history", forged+lineOf(founders, change{4, forgers, "a b"}), "contradicts")
	c.add("an unsigned end of the history", "middle with history", forged+lineOf(founders, firstChange, change{7, forgers, ""}), unsigned)
	c.add("a second chain is ignored", "genesis", forged+lineOf(founders, firstChange)+lineOf(founders, change{4, forgers, "a b"}), tooFew)

	middle := c.note(9, middleKeys)
	c.add("signatures for another log", "genesis", middle+chainLine(chainFor("other.example", founders, firstChange).Encode()), invalid)
	moved := chainOf(founders, firstChange)
	moved[1].Size++
	c.add("a change moved to another size", "genesis", middle+chainLine(moved.Encode()), invalid)
	replayed := chainOf(change{2, firstKeys, ""}, firstChange)
	replayed[1] = chainOf(founders, firstChange)[1]
	c.add("a change after another past", "genesis", middle+chainLine(replayed.Encode()), invalid)
}

// encodings adds cases that attach a chain to a checkpoint that is valid without one, so that only the chain's encoding
// can cause a rejection.
func (c *chainCases) encodings() {
	note, first := c.note(2, "log a b"), chainOf(founders).Encode()
	key := func(name string) string { return string(publicOf(testKey(name))) }
	const size = "\x00\x00\x00\x00\x00\x00\x00\x04"
	a := string(chainOf(founders, change{4, "log a", "a"})[1].Signatures[0])
	b := string(chainOf(founders, change{4, "log a", "b"})[1].Signatures[1])
	c.add("a set written by hand", "genesis", note+chainLine(first, []byte(size+"\x00\x01\x01\x02\x00"+a+"\x01"+b)), "")
	for _, bad := range [][2]string{
		{"a byte behind the chain", "\x00"},
		{"a chain cut short", size + "\x00\x01\x01"},
		{"a size that does not grow", size[:7] + "\x01\x00\x01\x01\x00"},
		{"an unchanged log key in full", size + "\x01" + key("log") + "\x01\x01\x00"},
		{"a log key after 02", size + "\x02" + key("log'") + "\x01\x01\x00"},
		{"no voters", size + "\x00\x00\x00"},
		{"a reference beyond the previous set", size + "\x00\x01\x04\x00"},
		{"voters out of order", size + "\x00\x02\x02\x01\x00"},
		{"one name twice", size + "\x00\x02\x01\x00\x01a" + key("x") + "\x00"},
		{"one key twice", size + "\x00\x02\x01\x00\x01x" + key("a") + "\x00"},
		{"an unchanged voter in full", size + "\x00\x01\x00\x01a" + key("a") + "\x00"},
		{"an empty name", size + "\x00\x01\x00\x00" + key("x") + "\x00"},
		{"a name with a newline", size + "\x00\x01\x00\x02x\n" + key("x") + "\x00"},
		{"a name of 25 letters", size + "\x00\x01\x00\x19" + strings.Repeat("x", 25) + key("x") + "\x00"},
		{"one signature twice", size + "\x00\x01\x01\x02\x00" + a + "\x00" + a},
		{"signatures out of order", size + "\x00\x01\x01\x02\x01" + b + "\x00" + a},
		{"a signer beyond the previous set", size + "\x00\x01\x01\x01\x03" + a},
	} {
		c.add(bad[0], "genesis", note+chainLine(first, []byte(bad[1])), "malformed")
	}
	c.add("a first set without a log key", "genesis", note+chainLine(first[:8], []byte{0}, first[41:]), "malformed")
	c.add("a first set of size 0", "genesis", note+lineOf(change{0, firstKeys, ""}), "malformed")
	c.add("base64 with an unused bit set", "genesis", note+string(otherForm([]byte(chainLine(first)))), "malformed")
	c.add("an empty chain", "genesis", note+chainLine(), "malformed")

	changes := []change{founders}
	for i := range uint64(70) {
		changes = append(changes, change{2 + i, fmt.Sprintf("log a b v%d", i), "a b"})
	}
	long := c.note(100, "log a v69") + lineOf(changes...)
	if len(long) <= MaxCheckpointBytes {
		c.t.Errorf("the long checkpoint has only %d bytes", len(long))
	}
	c.add("a checkpoint above 16 KiB", "genesis", long, "")
}

func (c *chainCases) extracts() {
	var all [][]byte
	for _, entry := range c.log.entries[1:7] {
		r, leaf := must(tx.DecodeRecord(entry)), LeafHash(entry)
		all = append(all, must((&tx.Extract{Party: "plant", Index: r.Receipt.Index, Leaf: leaf[:], Height: r.Height, Receipt: r.Receipt}).Marshal()))
	}
	sign := func(extract, pageProof, message []byte, keys string) []byte {
		s := tx.SignedExtract{Extract: extract, PageProof: pageProof}
		for key := range strings.FieldsSeq(keys) {
			s.Signatures = append(s.Signatures, tx.ExtractSignature{Validator: voterOf(key), Signature: ed25519.Sign(testKey(key), message)})
		}
		return must(s.Marshal())
	}
	page, note := extractpage.New([]byte("seed"), all), c.note(8, "log' e f")+lineOf(founders, firstChange, secondChange)
	first, path, root, alone := all[0], page.Proof(0), page.Message(testOrigin), ExtractMessage(testOrigin, all[0])
	add := func(name string, record []byte, want string) {
		c.add(name, "genesis", c.receipt(record, 8, note), want)
	}
	const invalid = "invalid or repeated"
	add("an extract by the checkpoint's voters", sign(first, nil, alone, "d' e"), "")
	add("an extract by retired voters", sign(first, nil, alone, "a b c"), tooFew)
	add("an extract by a retired key", sign(first, nil, alone, "d e f"), invalid)
	add("one extract of a page", sign(first, path, root, "e f"), "")
	add("a page by one voter", sign(first, path, root, "e"), tooFew)
	add("a page by one voter twice", sign(first, path, root, "e e"), invalid)
	add("a changed extract of a page", sign(bytes.ReplaceAll(first, []byte("plant"), []byte("plank")), path, root, "e f"), invalid)
	add("the page proof of another extract", sign(first, page.Proof(1), root, "e f"), invalid)
	add("a page proof with a byte behind it", sign(first, append(page.Proof(0), 0), root, "e f"), "353 bytes")
	add("a page's signatures without its proof", sign(first, nil, root, "e f"), invalid)
	add("a page proof with an extract's signatures", sign(first, path, alone, "e f"), invalid)
	add("a page of another log", sign(first, path, page.Message("other.example"), "e f"), invalid)

	statement := func(keys string) string {
		s, end := c.log.statement(c.t), c.log.prove(c.t, "\x31plant")
		end.Receipt.Checkpoint = []byte(note)
		s.To, s.Entries[0].Record = string(end.Encode()), sign(first, nil, alone, keys)
		for _, i := range []int{1, 2, 5} {
			s.Entries[i].Record = sign(all[i], page.Proof(i), root, keys)
		}
		return string(must(s.Encode()))
	}
	c.add("a statement with both forms of extract", "genesis", statement("e f"), "")
	c.add("a statement with extracts by retired voters", "genesis", statement("a b"), tooFew)
}

func TestChainVectorsGolden(t *testing.T) {
	stored, tree := kept{}, NewTree()
	c := &chainCases{chainVectors{About: aboutChainVectors, Policies: chainPolicies()}, t, newClosed(t, 6), stored.nodes}
	for _, entry := range c.log.entries {
		tree.Append(LeafHash(entry), stored.keep)
	}
	c.periods()
	c.forgeries()
	c.encodings()
	c.extracts()
	golden(t, "validators.json", c.chainVectors, new(chainVectors))

	line := lineOf(founders, firstChange, secondChange)
	genesis, newest, retired := parsePolicy(t, c.Policies["genesis"]), []byte(c.note(8, lastKeys)+line), []byte(c.note(8, firstKeys))
	_, _, err := must(genesis.Updated(newest)).Open(retired)
	refused(t, "retired voters under an updated policy", err, unknownKeys)
	_, _, err = genesis.Pinned().Open(newest)
	refused(t, "new voters under a pinned policy", err, unknownKeys)
}
