// Package proof implements the proofs that anyone can verify with public keys alone: the transparency log's Merkle tree
// (RFC 6962), its checkpoints and their cosignatures (c2sp.org/signed-note, tlog-checkpoint, tlog-cosignature,
// tlog-policy), the paths and entry bundles of its static files (tlog-tiles), receipts (tlog-proof), and state proofs
// (ICS-23). Its functions are pure: they use no disk, network or clock.
package proof
