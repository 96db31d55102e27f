// Package api is how the world talks to a node: one gRPC service, its server
// over whatever the node hands it as a Backend, and a client that knows several
// nodes.
//
// # Answers
//
// Every answer to a query is true at one height, which it names; a list says
// whether it is complete, and gives the cursor of the rest. Its first page, the one
// without a cursor, also gives the total of up to 50,000 items; a page behind a cursor has none, so
// that a walk over all pages does not read the list anew for each. A query with
// min_height waits until the node has applied that height, at most ten seconds
// and never past the caller's deadline; one more than 1,000 blocks above the newest
// height that the node knows of is refused at once with HEIGHT_NOT_KNOWN.
//
// A node that is cut off, catching up or without a leader refuses reads with NOT_CURRENT,
// and the client moves on to another node. A request with the metadata
// "carbonledger-allow-stale: true" is answered from the state that the node has, with the
// header carbonledger-problem-bin. Submissions, Status and the diagnostic methods
// (ListRefoundings, ListAttestations, CompareReplica, ListReads) are never refused for this.
//
// A current node may still be a few blocks behind. A request with the metadata "carbonledger-linearizable: true"
// sees every receipt from before it, or is refused, even if it is for Status: see ClientConfig.Linearizable.
//
// # Rights
//
// One table, rights, says which role may read what of each method: its own records,
// those of its region's entities, all, or a part; docs/reference/read-access.md shows it. What is not
// for everybody needs four metadata entries, all text, by a key with the right to view:
//
//	carbonledger-party      the party that asks, or a validator's name
//	carbonledger-key        its public key: "ed25519:<hex>" or "sm2:<hex>"
//	carbonledger-time       milliseconds since 1970, decimal
//	carbonledger-signature  64 bytes in hexadecimal over tx.ReadMessage
//
// The signed message holds the genesis hash, the full method name such as
// "/carbonledger.api.v1.Ledger/ListHoldings", the SHA-256 of the request, and
// the time, which may differ from the node's clock by 60 seconds. The request
// enters in its canonical encoding: fields in the order of their numbers,
// fields with their default value left out, which is what protobuf encoders
// write.
//
// In their place "authorization" may have "Bearer " and a token (tx.NewToken), over TLS or
// from the same machine. A validator signs with its node key and its name. A copied request shows the same
// again for a minute and to nobody without the metadata, which TLS hides. The party's
// record decides at the height of the answer, so a revoked key opens nothing more. Lists
// are filtered before they are cut into pages: a total counts what the reader may see.
//
// # Errors
//
// A failed call carries a gRPC code and an ErrorInfo of domain "carbonledger",
// whose reason is stable and whose metadata holds the numbers: height, have,
// want. RetryInfo is there where waiting helps. A transaction that a block
// refused is no failed call: its receipt says why.
package api
