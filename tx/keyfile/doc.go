// Package keyfile stores a private key in a file of mode 0600. The file begins with three lines of plain text:
//
//	carbonledger key v1
//	public: ed25519:…
//	protected: passphrase
//
// The secret follows, encrypted by age with the passphrase (scrypt). A file written without a passphrase has
// "protected: no" and holds the secret in hexadecimal, which is for tests and demonstrations only.
package keyfile
