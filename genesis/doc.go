// Package genesis reads and writes the document that defines a network: a TOML file that a person can read and edit.
// The SHA-256 of its exact bytes is part of every signature's domain and of every p2p protocol name, so two documents
// that differ only in a comment define two networks.
package genesis
