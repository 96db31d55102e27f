module carbonledger/cmd/carbonledger-pkcs11

go 1.27.3

require (
	github.com/emmansun/gmsm v0.45.7
	github.com/miekg/pkcs11 v1.1.2
	golang.org/x/sys v0.51.0
	golang.org/x/term v0.49.0
)

require golang.org/x/crypto v0.62.0 // indirect
