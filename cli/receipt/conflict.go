package receipt

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"

	"carbonledger/cli/access"
	"carbonledger/cli/output"
	"carbonledger/internal/doublesign"
	"carbonledger/tx"
	"carbonledger/tx/proof"

	"github.com/spf13/cobra"
)

// provenFile is a verified receipt or certificate.
type provenFile struct {
	*proof.Proven
	receipt *proof.Receipt
	// unchecked is set if only a later release can check the certificate's text.
	unchecked error
}

// span is the entries of a subtree of the log: from the first number up to, but without, the second.
type span [2]uint64

// subtrees returns every hash that the receipt's path gives or leads to, from its leaf to its checkpoint's root.
func (f *provenFile) subtrees() map[span]proof.Hash {
	hash := proof.LeafHash(f.receipt.Record)
	if f.Extract != nil {
		hash = proof.Hash(f.Extract.Leaf)
	}
	own := span{f.receipt.Index, f.receipt.Index + 1}
	all := map[span]proof.Hash{own: hash}
	for width, path := uint64(1), f.receipt.Path; len(path) > 0; width *= 2 {
		switch {
		case own[0]&width != 0:
			all[span{own[0] - width, own[0]}] = path[0]
			own[0] -= width
			hash = proof.Fold([]proof.Hash{path[0], hash})
		case own[1] < f.Checkpoint.Size:
			end := own[1] + min(width, f.Checkpoint.Size-own[1])
			all[span{own[1], end}] = path[0]
			own[1] = end
			hash = proof.Fold([]proof.Hash{hash, path[0]})
		default: // at the tree's right edge, this level has no sibling
			continue
		}
		all[own] = hash
		path = path[1:]
	}
	return all
}

const conflict = "conflict"

// compare returns the verdict on two verified receipts, and its reason.
func compare(a, b *provenFile) (verdict, why string) {
	if a.Checkpoint.Origin != b.Checkpoint.Origin {
		return "not compared", "a forced recovery lies between the two receipts, so they accuse nobody"
	}
	first, second := a.subtrees(), b.subtrees()
	number := a.receipt.Index
	if entry := (span{number, number + 1}); number == b.receipt.Index && first[entry] != second[entry] {
		return conflict, fmt.Sprintf("registration number %d has two different entries", number)
	}
	for entries, hash := range first {
		if other, both := second[entries]; both && other != hash {
			return conflict, "their checkpoints have different hashes for the same entries"
		}
	}
	return "no conflict found", `receipts show only a part of their logs: "audit --known" compares each with a whole log`
}

// printCompared prints two verified receipts and their comparison. It returns an error if they conflict.
func printCompared(cmd *cobra.Command, g *access.Flags, a, b *provenFile) error {
	var first, second bytes.Buffer
	if err := errors.Join(printProven(&first, g, a), printProven(&second, g, b)); err != nil {
		return err
	}
	verdict, why := compare(a, b)
	out := output.Record{Title: "comparison"}
	out.Add("verdict", verdict)
	out.Add("why", why)
	failure := errors.Join(a.unchecked, b.unchecked)
	if verdict == conflict {
		both := doublesign.Cosigners(a.Checkpoint.Origin, a.Cosignatures, b.Cosignatures)
		out.Add("cosigned_both", output.List(both))
		failure = fmt.Errorf("the receipts conflict: %s; %w; keep both files, and give them to the auditors", why, both)
	}
	out.AddJSON("receipts", []json.RawMessage{first.Bytes(), second.Bytes()})
	if !g.JSON {
		fmt.Fprintf(cmd.OutOrStdout(), "== First receipt\n%s\n== Second receipt\n%s\n== Comparison\n", &first, &second)
	}
	return errors.Join(out.Print(cmd.OutOrStdout(), g.JSON), failure)
}

// doubleSigningStart matches the beginning of a proof of double signing, or of a list of them.
var doubleSigningStart = regexp.MustCompile(`^[\s\[]*\{\s*"(node_key|first|second)"|^\s*\[\s*\]`)

// verifyDoubleSigning checks the proofs of double signing in a file. It always returns an error, so that no program
// takes such a file for a valid receipt.
func verifyDoubleSigning(cmd *cobra.Command, g *access.Flags, path string, file []byte) error {
	proofs, err := doublesign.Parse(file)
	if err != nil {
		return fmt.Errorf("%s is not a valid proof of double signing: %w: copy it from the validator again", path, err)
	}
	if len(proofs) == 0 {
		return fmt.Errorf("%s lists no proof of double signing: ask another validator", path)
	}
	f, err := g.Founding()
	if err != nil {
		return err
	}
	r, err := g.Refounded()
	if err != nil {
		return err
	}
	newest, err := g.Trust(true)
	if err != nil {
		return err
	}
	warnUnapplied(cmd, g)
	trusted := slices.Concat(f.Validators, r.Operation().GetValidators(), newest.Validators)
	notes := output.Lines{"this does not show intent: a replica that was repaired after a fault has signed twice too"}
	var recoveries []tx.Refound
	if r == nil {
		notes = append(notes, "a forced recovery is not taken into account: if there was one, give --refounding")
	} else {
		recoveries = append(recoveries, *r.Refound)
	}
	if number := r.Operation().GetNumber(); number > 1 {
		notes = append(notes, fmt.Sprintf("recoveries before refounding %d are not checked: repeat with each file", number))
	}
	var all []error
	for _, p := range proofs {
		out := output.Record{Title: "double signing"}
		switch err = p.Attribute(f.Hash, trusted, recoveries); {
		case err == nil:
			out.Add("verdict", "double signing")
			out.Add("validator", p.Validator())
			out.Add("height", p.Height())
			out.Add("first_hash", p.First.Hash)
			out.Add("second_hash", p.Second.Hash)
			out.Add("note", notes)
			err = fmt.Errorf("%s signed two hashes at height %d: give the file to the auditors", p.Validator(), p.Height())
		case errors.Is(err, doublesign.ErrVoided):
			out.Add("verdict", "void")
			err = fmt.Errorf("this proof accuses nobody: %w", err)
		case errors.Is(err, doublesign.ErrUnknownKey):
			out.Add("verdict", "not checked")
			err = fmt.Errorf("%w: if the validator joined later, give --introduce with a list that has it", err)
		default:
			out.Add("verdict", "not valid")
			err = fmt.Errorf("this proof accuses nobody: %w: check --genesis, and copy the file from the validator again", err)
		}
		all = append(all, out.Print(cmd.OutOrStdout(), g.JSON), err)
	}
	return errors.Join(all...)
}
