//go:build unix

package binary

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"carbonledger/state/disk"
	"carbonledger/test/process"
)

// alter changes one bit of a record in a directory in which no node runs, with good
// checksums, as a bit that flipped in memory or somebody with root does.
func alter(t *testing.T, v *process.Validator, key []byte, at int) {
	t.Helper()
	db, err := disk.Open(stateDir(t, v), disk.Options{DisableWAL: true})
	if err != nil {
		t.Fatal(err)
	}
	value, closer, err := db.Get(key)
	if err != nil {
		t.Fatal(err)
	}
	altered := slices.Clone(value)
	altered[at] ^= 0x01
	b := db.NewBatch()
	if err := errors.Join(closer.Close(), b.Set(key, altered, nil), db.Commit(b, false), db.Flush(), db.Close()); err != nil {
		t.Fatal(err)
	}
}

// TestDiverge: a holding is damaged in one node's store. It stops when a block reads
// it, and diverge names height, transaction and record, from its directory and a
// node that runs, and from two directories.
func TestDiverge(t *testing.T) {
	t.Parallel()
	o := three("--max-raft-log", "1", "--check-conservation=false")
	o.Diverges = true
	n := process.Start(t, o)
	n.Does("registry", issue(n, "--to", "entity-1", "--instrument", "CEA22", "--tonnes", "100", "--document", "d-1")...)
	v := n.Others(n.Leader())[0]
	fillUntilSnapshot(n, v)
	n.Stop(v)
	v.Flags = []string{"--max-raft-log", "128"} // no snapshot that takes the damage over
	alter(t, v, []byte("\x06entity-1\x00CEA22"), 7)
	n.Start(v)
	file := signedFile(n, "entity-1", "transfer", "--to", "entity-2", "--instrument", "CEA22", "--tonnes", "10")
	receipt := n.As("entity-1", "submit", file, "--json").Must().JSON()
	n.AwaitExit(v).Want(1, `"carbonledger diverge" names the record`)
	n.AwaitSame()
	process.Run(t, "status", "--data", v.Dir, "--api", v.API, "--genesis", n.Genesis, "--timeout", "2s").
		Want(1, "has stopped", `"carbonledger diverge" names the record`)

	rest := n.Others(v)
	auditor := func(args ...string) process.Result {
		return process.Run(t, append(append([]string{"diverge"}, args...), "--genesis", n.Genesis, "--party", "auditor", "--key", n.KeyFile("auditor"))...)
	}
	found := func(r process.Result) {
		t.Helper()
		d := r.Want(1).JSON()
		if d["agree"] != false || d["height"] != receipt["height"] || d["transaction"] != receipt["id"] || d["comparisons"].(float64) > 12 {
			t.Errorf("it finds %v of %v", r.Stdout, receipt)
		}
		first := d["records"].([]any)[0].(map[string]any)
		if first["range"] != "holding" || first["record"] != "entity-1 CEA22" || first["at"] != "as the block left it" {
			t.Errorf("the first record is %v", first)
		}
		for field, registry := range map[string]string{"first": "registry=91 ", "second": "registry=90 ", "before": "registry=100 "} {
			if value := first[field].(string); !strings.HasPrefix(value, registry) {
				t.Errorf("%s is %q, want %q", field, value, registry)
			}
		}
	}
	found(auditor(v.Dir, rest[0].API, "--json"))
	auditor(v.Dir, rest[1].API).Want(1, "differ from height", "entity-1 CEA22", v.Dir+": registry=91", rest[1].API+": registry=90")
	auditor(rest[0].API, rest[1].API).Want(0, "the replicas agree up to height")

	// Another record, which no block has read yet.
	alter(t, v, []byte("\x07entity-1"), 7)
	auditor(v.Dir, rest[0].API).Want(1, "changed outside of any block", "money", "entity-1")

	n.Subtest("two directories", func(t *testing.T) {
		fillUntilSnapshot(n, rest[0])
		n.AwaitSame()
		auditor(v.Dir, rest[0].Dir).Want(1, "is in use by process", "give the address of its API")
		n.Stop(rest[0])
		found(auditor(v.Dir, rest[0].Dir, "--json"))
		auditor(rest[0].Dir, rest[1].API).Want(0, "the replicas agree up to height")
	})
	n.Subtest("another network", func(t *testing.T) {
		other := process.Found(t, one())
		for _, args := range [][]string{{v.Dir, rest[0].Dir}, {rest[1].API, v.Dir}} {
			process.Run(t, append([]string{"diverge", "--genesis", other.Genesis, "--party", "auditor", "--key", other.KeyFile("auditor")}, args...)...).
				Want(1, "use the", "genesis")
		}
		auditor(other.Validators[0].Dir, rest[1].API).Want(1, "holds no state of a ledger")
	})
	n.Subtest("usage", func(t *testing.T) {
		auditor(v.Dir).Want(2)
		auditor(v.Dir, "nowhere").Want(2, "neither a directory nor the HOST:PORT")
		process.Run(t, "diverge", v.Dir, rest[1].API, "--genesis", n.Genesis).Want(2, "give --party, --key and --genesis")
		process.Run(t, "diverge", v.Dir, rest[1].API).Want(2, "--genesis")
		process.Run(t, "diverge", v.Dir, rest[1].API, "--genesis", n.Genesis, "--party", "entity-1", "--key", n.KeyFile("entity-1")).Want(1, "access to CompareReplica is denied to entity-1")
	})
}
