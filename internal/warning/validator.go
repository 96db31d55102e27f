package warning

import "fmt"

// Stalled warns of a validator that is not ready because some work is too slow. work is empty if there is none.
func Stalled(validator, work string) []Warning {
	if work == "" {
		return nil
	}
	return []Warning{{
		Kind: KindStalled, Subject: validator, Text: fmt.Sprintf("%s is stalled in %s", validator, work),
		Remedy: "check the disk, signer and processor load of " + validator + "; it becomes ready again by itself",
	}}
}

// Snapshot warns of a damaged or refused snapshot. problem is empty if there is none.
func Snapshot(validator, problem string) []Warning {
	if problem == "" {
		return nil
	}
	return []Warning{{
		Kind: KindSnapshot, Subject: validator, Text: validator + ": " + problem,
		Remedy: `if this lasts, remove the cause; "carbonledger snapshot" on its owner's machine replaces a snapshot`,
	}}
}
