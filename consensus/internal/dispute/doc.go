// Package dispute decides whether a validator may give receipts after a voter has signed a conflicting history.
//
// A [Book] classifies each attestation as ours, if its hash is this replica's at that height, or else as theirs.
// Running hashes are chained, so an attestation covers all earlier blocks too. The book reads the ledger through
// [Replica], and neither sends nor writes anything.
//
//   - An opponent is a voter whose highest attestation is theirs. If it is honest, the histories fork above the highest
//     height at which it signed ours. That height is the floor of the dispute.
//   - A voter that signed theirs above the floor is excluded from the dispute, whatever else it signed.
//   - The dispute is settled once a majority without the excluded voters has signed ours past the fork point. Until then
//     receipts are withheld. The book decides this again with every attestation, so late evidence reopens a dispute.
//
// # Safety
//
// Two histories both have receipts only if a voter T signed both. An honest voter Y of the first has T's attestation
// of it, and sends that in its [Testimony] to any honest voter X of the second as soon as either sees the other's hash.
// X then excludes T. The remaining voters of the two histories are disjoint, so at most one history keeps a majority.
//
// X may be too far behind to classify T's attestation. An opponent's testimony then counts as a claim, which excludes T
// until X has reached that height and can check it.
//
// # Liveness
//
// Only T's own signature excludes T, so a Byzantine voter cannot exclude an honest one. It can cause one wait for its
// testimony, and one false claim, which ends when X catches up. It is granted neither again for ten minutes.
//
// A replica that diverged by a fault and was repaired is no opponent, because its highest attestation is ours. Its old
// attestation is below the floor of every opponent that has signed ours since. An opponent that has not can exclude it
// again: that cannot be told from a fork in which the two were a majority.
package dispute
