// Package consensus orders transactions with Raft, and gives receipts that are final. DESIGN.md describes its parts,
// goroutines and locks, and why each mechanism around hashicorp/raft exists.
//
// [Node.Submit] takes signed transactions on any node. A follower forwards them to the leader, which batches them into
// timestamped blocks and proposes those to Raft. Every replica executes every committed block on its own ledger, and
// signs the resulting running hash. A node returns a receipt only after a majority of voters has signed the same hash,
// so an acknowledged transaction is both stored and executed with the same result by a majority.
//
// [ErrNoLeader], [ErrOverloaded], [ErrDiskFull] and a [Refused] mean that nothing was submitted. After
// [ErrUnknownOutcome] the transactions may or may not be on the ledger. Sending the same bytes again is always safe, and
// returns the first receipt if there is one.
//
// A read of the ledger may trail the other replicas. After [Node.WaitCurrent], it sees every earlier receipt.
package consensus
