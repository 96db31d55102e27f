//go:build unix

package compat

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"carbonledger/genesis"
	"carbonledger/internal/longtest"
	"carbonledger/test/process"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

var rewrite = flag.Bool("rewrite", false, "write testdata/vectors/later.json")

const laterVectors = "../../testdata/vectors/later.json"

// laterGenesis writes the genesis document of the network that the evidence is from.
func laterGenesis(t *testing.T) string {
	file, key := filepath.Join(t.TempDir(), "genesis.toml"), ok(tx.NewPrivateKey(tx.Ed25519, seed("log"))).Public()
	text := fmt.Appendf(read(t, "../../genesis/testdata/genesis.toml"), "\n[log]\norigin = 'log.example/later'\nkey = '%s'\n", key)
	must(t, os.WriteFile(file, text, 0o600))
	return file
}

// laterFiles is the content of laterVectors, which the browser's and Python's verifiers are tested with too.
type laterFiles struct {
	About       string      `json:"about"`
	GenesisHash string      `json:"genesis_hash"`
	ChainID     string      `json:"chain_id"`
	Policy      string      `json:"policy"`
	Cases       []laterCase `json:"cases"`
}

func writeLater(t *testing.T) laterFiles {
	document, err := genesis.Read(laterGenesis(t))
	must(t, err)
	a := author{t: t, founding: document.Founding()}
	files := laterFiles{
		About:       "Genuine evidence with parts of a later release: docs/format.md, section 3. Each file fails after its change.",
		GenesisHash: a.founding.Hash.String(), ChainID: a.founding.ChainID, Policy: a.policy(),
	}
	for _, e := range allEvidence {
		for _, c := range e.cases(a) {
			if c.Later || c.Kind != "certificate" { // that control is not a page of this release
				files.Cases = append(files.Cases, c)
			}
		}
	}
	return files
}

func TestLaterVectorsAreCurrent(t *testing.T) {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetIndent("", " ")
	encoder.SetEscapeHTML(false)
	must(t, encoder.Encode(writeLater(t)))
	if *rewrite {
		must(t, os.WriteFile(laterVectors, text.Bytes(), 0o644))
	} else if !bytes.Equal(text.Bytes(), read(t, laterVectors)) {
		t.Errorf("%s is out of date: run go test ./test/compat -run LaterVectors -rewrite", laterVectors)
	}
}

// accusing are the words by which a reader calls genuine data forged.
var accusing = regexp.MustCompile(`(?i)malformed|invalid|canonical|altered|damaged|panic|no outcome record|does not match|never prepared`)

func TestLaterEvidence(t *testing.T) {
	longtest.Slow(t)
	files, dir, document := writeLater(t), t.TempDir(), laterGenesis(t)
	policy := filepath.Join(dir, "policy.txt")
	must(t, os.WriteFile(policy, []byte(files.Policy), 0o600))
	commands := map[string]string{"receipt": "receipt", "certificate": "receipt", "state proof": "prove", "statement": "statement"}
	for _, c := range files.Cases {
		t.Run(c.Kind+" of "+c.Name, func(t *testing.T) {
			t.Parallel()
			file := filepath.Join(t.TempDir(), "evidence")
			verify := []string{commands[c.Kind], "verify", file, "--policy", policy, "--genesis", document}
			must(t, os.WriteFile(file, []byte(c.File), 0o600))
			r := process.Run(t, verify...)
			if c.Kind == "certificate" {
				r.Want(5, "not checked: the certificate's text", "plant asked to")
			} else {
				r.Want(0, "verified")
			}
			if strings.Contains(r.Output(), "written by a later release") != c.Later || accusing.MatchString(r.Output()) {
				t.Errorf("later is %t, and the output is:\n%s", c.Later, r.Output())
			}
			if c.Kind == "statement" && strings.Count(r.Stdout, "CEA24 700") != 3 {
				t.Errorf("a balance is missing:\n%s", r.Stdout)
			}
			if c.Later {
				must(t, os.WriteFile(file, []byte(c.changed()), 0o600))
				process.Run(t, verify...).Want(1)
			}
		})
	}
}

// TestLaterReceiptsFailAfterAnyChange flips each byte of an entry with a new field.
func TestLaterReceiptsFailAfterAnyChange(t *testing.T) {
	files := writeLater(t)
	policy, r := ok(proof.ParsePolicy(files.Policy)), ok(proof.ParseReceipt([]byte(files.Cases[1].File)))
	if proven := ok(r.Verify(policy)); !proven.Later {
		t.Fatalf("%s is not reported as later", files.Cases[1].Name)
	}
	for i := range r.Record {
		r.Record[i] ^= 1
		if _, err := r.Verify(policy); err == nil || strings.Contains(err.Error(), "genuine") {
			t.Errorf("byte %d changed: %v", i, err)
		}
		r.Record[i] ^= 1
	}
}
