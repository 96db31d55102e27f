package main

import (
	"debug/elf"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/crypto/x509roots/fallback/bundle"
)

const (
	// user is the user ID and the group ID. The manifests in packaging/kubernetes repeat it.
	user        = 65532
	programPath = "usr/bin/carbonledger"
	homePath    = "var/lib/carbonledger"
)

const rootsNotice = `/etc/ssl/certs/ca-certificates.crt holds root certificates of Mozilla's NSS trust store,
taken from the Go module golang.org/x/crypto/x509roots/fallback.

Licence: Mozilla Public License 2.0, https://mozilla.org/MPL/2.0/
Source:  lib/ckfw/builtins/certdata.txt in NSS
`

// rootFS returns the image's files.
func rootFS(dir string) ([]entry, error) {
	program, programErr := os.ReadFile(filepath.Join(dir, "carbonledger"))
	licence, licenceErr := os.ReadFile(filepath.Join(dir, "LICENSE"))
	notices, noticesErr := os.ReadFile(filepath.Join(dir, "THIRD-PARTY-NOTICES.txt"))
	if err := errors.Join(programErr, licenceErr, noticesErr); err != nil {
		return nil, err
	}
	passwd := fmt.Appendf(nil, "carbonledger:x:%d:%d::/%s:/sbin/nologin\n", user, user, homePath)
	return []entry{
		{name: "etc/", mode: 0o755},
		{name: "etc/group", mode: 0o644, content: fmt.Appendf(nil, "carbonledger:x:%d:\n", user)},
		{name: "etc/passwd", mode: 0o644, content: passwd},
		{name: "etc/ssl/", mode: 0o755},
		{name: "etc/ssl/certs/", mode: 0o755},
		{name: "etc/ssl/certs/ca-certificates.crt", mode: 0o644, content: rootCertificates()},
		{name: "licenses/", mode: 0o755},
		{name: "licenses/CA-CERTIFICATES.txt", mode: 0o644, content: []byte(rootsNotice)},
		{name: "licenses/LICENSE", mode: 0o644, content: licence},
		{name: "licenses/THIRD-PARTY-NOTICES.txt", mode: 0o644, content: notices},
		{name: "tmp/", mode: 0o1777},
		{name: "usr/", mode: 0o755},
		{name: "usr/bin/", mode: 0o755},
		{name: programPath, mode: 0o755, content: program},
		{name: "var/", mode: 0o755},
		{name: "var/lib/", mode: 0o755},
		{name: homePath + "/", mode: 0o755, owner: user},
	}, nil
}

// rootCertificates returns Mozilla's roots as PEM. It omits the partly distrusted ones, because a PEM file cannot
// express their constraints.
func rootCertificates() []byte {
	var text []byte
	for root := range bundle.Roots() {
		if root.Constraint == nil {
			text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate})...)
		}
	}
	return text
}

// architecture returns the architecture of a program that can run without a C library.
func architecture(program string) (string, error) {
	file, err := elf.Open(program)
	if err != nil {
		return "", fmt.Errorf("%s is not a Linux program: %w", program, err)
	}
	defer file.Close()
	switch {
	case file.Section(".interp") != nil:
		return "", fmt.Errorf("%s is linked dynamically: build it with CGO_ENABLED=0", program)
	case file.Machine == elf.EM_X86_64:
		return "amd64", nil
	case file.Machine == elf.EM_AARCH64:
		return "arm64", nil
	}
	return "", fmt.Errorf("%s is for %s: build it for amd64 or arm64", program, file.Machine)
}
