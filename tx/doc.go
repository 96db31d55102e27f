// Package tx defines the ledger's messages: the operations that an institution can request, how they are encoded and
// signed, and the ledger's responses.
//
// A transaction consists of the exact bytes of a Body and signatures over those bytes. Each message has one canonical
// encoding, and Decode rejects every other. Only a Verifier creates a Verified, so code that holds a Verified need not
// check the encoding or the signatures again. This package does not decide whether a key may act for a party, because
// that depends on the ledger's state at the time of execution.
package tx
