package proof

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"slices"
	"strings"

	"carbonledger/internal/voterchain"
	"carbonledger/tx"
)

var (
	testNetwork = tx.Domain(sha256.Sum256([]byte("genesis")))
	logChanges  = [][]change{
		{founders, firstChange},
		{{13, "log2 p", ""}, {16, "log2 p q r", "p"}},
		{{21, "log3 s", ""}, {24, "log3' s t u", "s"}},
	}
)

func originOf(log int) string { return voterchain.Origin(testOrigin, log) }

func personKey(name string) tx.PrivateKey {
	if name == "sm2" {
		return must(tx.NewPrivateKey(tx.SM2, testKey(name).Seed()))
	}
	return must(tx.NewPrivateKey(tx.Ed25519, testKey(name).Seed()))
}

// sm2Signature is the signature of firstPlan by the key sm2. It is recorded because SM2 signatures are randomized.
const sm2Signature = "c64bb5094c04df86a7c87c45a40914cb9d769056c8f4db6598f5fdba00bd3ce9" +
	"6991e5a50ccbcd04ab51ba19408a49b8ff9c9e92ba552386799a8ec5f27b64dc"

// signersOf describes parties of two persons each. A key is NAME, or NAME:PERSON:RIGHTS.
func signersOf(ministry, registry, auditor string) voterchain.Signers {
	s := voterchain.NewSigners(testNetwork)
	for i, party := range []string{ministry, registry, auditor} {
		var keys []voterchain.SignerKey
		for person, key := range strings.Fields(party) {
			name, details, _ := strings.Cut(key, ":")
			k := voterchain.SignerKey{Key: personKey(name).Public(), Person: byte(person), First: true, Further: true}
			if details != "" {
				k.Person, k.First, k.Further = details[0]-'0', details[2]&1 != 0, details[2]&2 != 0
			}
			keys = append(keys, k)
		}
		s = s.With([]tx.Role{tx.Ministry, tx.Registry, tx.Auditor}[i], 2, keys)
	}
	return s
}

func foundingSigners() voterchain.Signers { return signersOf("m1 m2", "r1 r2", "u1 u2") }

// laterSigners has a second key of m3's person, an SM2 key, and keys with one right each.
func laterSigners() voterchain.Signers {
	return signersOf("m3 m4 m3':0:3 sm2", "r3 r4 first:2:1 first':3:1 further:4:2 further':5:2", "u3 u4")
}

// attested is a voter's statement about the log sizes from since to until.
type attested struct {
	key          string
	since, until uint64
}

func attest(origin string, signers voterchain.Signers, by ...attested) voterchain.Attested {
	t := voterchain.Attested{Signers: signers}
	for _, one := range by {
		a := voterchain.Attestation{Key: voterchain.Key(publicOf(testKey(one.key))), Since: one.since, Until: one.until}
		copy(a.Signature[:], ed25519.Sign(testKey(one.key), a.Message(origin, signers)))
		t.By = append(t.By, a)
	}
	return t
}

// plan holds the inputs from which a test builds a link, the proof of one forced recovery.
type plan struct {
	origin           string
	changes          []change
	refound          tx.Refound
	extra            []tx.Operation
	network          tx.Domain
	persons, applier string
	signers          voterchain.Signers
	by               []attested
}

// planOf returns the recovery that ends a log, and continues with one voter and a non-voter that is listed first.
func planOf(log int, kept uint64, by ...attested) plan {
	keys := strings.Fields(logChanges[log+1][0].keys)
	validator := func(name string, voter bool) tx.Validator {
		return tx.Validator{Name: name, NodeKey: publicOf(testKey("node-" + name)), CosignKey: publicOf(testKey(name)), Voter: voter}
	}
	return plan{
		origin: originOf(log), changes: logChanges[log], network: testNetwork,
		persons: laterPersons, applier: "node-" + keys[1], signers: laterSigners(), by: by,
		refound: tx.Refound{
			Number: uint32(log + 1), Document: "D-1", Kept: tx.Kept{Height: kept - 1, LogSize: kept}, LogOrigin: originOf(log + 1),
			LogKey: publicOf(testKey(keys[0])), Validators: []tx.Validator{validator("learner", false), validator(keys[1], true)},
		},
	}
}

func firstPlan() plan  { return planOf(0, 12, attested{"b", 6, 12}, attested{"c", 6, 9}) }
func secondPlan() plan { return planOf(1, 20, attested{"p", 13, 18}, attested{"r", 16, 20}) }

// revokedPlan is signed by the founding persons, with the genuine attestations of their time.
func revokedPlan(kept uint64) plan {
	p := planOf(0, kept, attested{"b", 1, 5}, attested{"c", 1, 5})
	p.persons, p.signers = foundingPersons, foundingSigners()
	return p
}

func (p plan) link() voterchain.Link {
	operations := append([]tx.Operation{{Operation: &tx.Operation_Refound{Refound: &p.refound}}}, p.extra...)
	body := tx.Body{ChainId: "chain", Party: "ministry", Reference: "recovery", Salt: make([]byte, 16), Operations: operations}
	t := tx.Transaction{Body: must(body.Marshal())}
	message := slices.Concat([]byte("carbonledger/tx/v1\x00"), p.network[:], t.Body)
	for name := range strings.FieldsSeq(p.persons) {
		s := tx.Signature{Key: personKey(name).Public(), Signature: must(personKey(name).Sign(message))}
		if name == "sm2" {
			s.Signature = must(hex.DecodeString(sm2Signature))
		}
		t.Signatures = append(t.Signatures, s)
	}
	l := voterchain.Link{Chain: chainFor(p.origin, p.changes...), Transaction: must(t.Marshal())}
	l.Attested = attest(p.origin, p.signers, p.by...)
	if p.applier != "" {
		l.Applied = ed25519.Sign(testKey(p.applier), voterchain.AppliedMessage(sha256.Sum256(message)))
	}
	return l
}

func genuineLinks() voterchain.Links {
	return voterchain.Links{firstPlan().link(), secondPlan().link()}
}

func linksLine(parts ...[]byte) string {
	return "— carbonledger/recoveries/v1 " + base64.StdEncoding.EncodeToString(slices.Concat(parts...)) + "\n"
}

func linkLine(links ...voterchain.Link) string { return linksLine(voterchain.Links(links).Encode()) }
