package warning

import (
	"fmt"
	"strings"
)

// UnsignedChange warns that clients and verifiers cannot follow the change of validators at a log size.
func UnsignedChange(size uint64, lacking int, missing []string) Warning {
	return Warning{
		Kind: KindUnsignedChange,
		Text: fmt.Sprintf("too few voters have signed the change of validators at log size %d, so clients and backups cannot follow it", size),
		Remedy: fmt.Sprintf("run this release, with a working signer, on %d more of %s, and erase none of them until then; "+
			"or restore a lost validators.json from any copy",
			lacking, strings.Join(missing, ", ")),
	}
}

// UnlistedKey warns of a rotation that the ministry has not completed.
func UnlistedKey(validator string) Warning {
	return Warning{
		Kind: KindUnlistedKey, Subject: validator,
		Text:   fmt.Sprintf("the ledger does not list the newest cosigning key or TLS key of %s", validator),
		Remedy: `have the ministry run "validator set" with the line in the file "validator" of its data directory; keep its old keys until then`,
	}
}

// UnlistedAddress warns that peers and clients look for a validator at another address than its descriptor's. Nothing
// else shows that, because the validator still dials its peers.
func UnlistedAddress(validator, listed, own string) Warning {
	return Warning{
		Kind: KindUnlistedAddress, Subject: validator,
		Text: fmt.Sprintf("the ledger lists %s at %s, but its data directory has %s", validator, listed, own),
		Remedy: `have the ministry run "validator set" with the line in the file "validator" of its data directory; ` +
			`if the ledger is right, run "init address"`,
	}
}

// Pending warns of the steps that Raft has yet to take after a change of validators. Until then it counts other votes.
func Pending(steps []string) []Warning {
	if len(steps) == 0 {
		return nil
	}
	return []Warning{{
		Kind: KindMembership, Text: "a change of validators is not complete: " + strings.Join(steps, ", "),
		Remedy: "wait until the change of validators is done",
	}}
}
