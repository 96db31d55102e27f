module carbonledger/cmd/carbonledger-pkcs11

go 1.26.0

require (
	github.com/emmansun/gmsm v0.41.1
	github.com/miekg/pkcs11 v1.1.2
	golang.org/x/sys v0.50.0
	golang.org/x/term v0.48.0
)

require golang.org/x/crypto v0.58.0 // indirect
