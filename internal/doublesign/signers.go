package doublesign

import (
	"bytes"
	"encoding/base64"
	"slices"
	"strings"

	"carbonledger/tx/proof"
)

// Signers are the validators that cosigned two conflicting checkpoints. The error of a fork wraps them.
type Signers []string

func (s Signers) Error() string {
	if len(s) == 0 {
		return "no validator can be named as a cosigner of both histories"
	}
	return "cosigned both histories: " + strings.Join(s, ", ")
}

// Cosigners returns the validators of a log that are among the verified cosignatures of both checkpoints. A cosigner's
// name begins with its log's origin, so nobody is named across a forced recovery, and no witness. The key must be the
// same too, because a new validator may have taken over a name.
func Cosigners(origin string, first, second []proof.Cosignature) (both Signers) {
	for _, a := range first {
		name, validator := strings.CutPrefix(a.Name, proof.CosignerName(origin, ""))
		same := func(b proof.Cosignature) bool { return a.Name == b.Name && keyID(a) == keyID(b) }
		if validator && slices.ContainsFunc(second, same) {
			both = append(both, name)
		}
	}
	slices.Sort(both)
	return both
}

// keyID returns the four bytes with which a signature begins (c2sp.org/signed-note).
func keyID(c proof.Cosignature) (id [4]byte) {
	signature, _ := base64.StdEncoding.DecodeString(string(c.Line[bytes.LastIndexByte(c.Line, ' ')+1:]))
	copy(id[:], signature)
	return id
}

// VotersToFork is how many of the voters must sign twice to undo a receipt during a partition: as many as any two
// majorities share.
func VotersToFork(voters int) int { return min(voters, 2*(voters/2+1)-voters) }
