name: carbonledger-pkcs11
arch: ${ARCH}
version: ${VERSION}
version_schema: none
section: database
maintainer: ${MAINTAINER}
description: |
  PKCS #11 signer for carbonledger
  Lets carbonledger sign with keys in a hardware security module or on a smart card.
depends: ["libc6 (>= ${GLIBC})"]
umask: 0o022
contents:
  - {src: carbonledger-pkcs11, dst: /usr/bin/carbonledger-pkcs11}
  - {src: LICENSE, dst: /usr/share/doc/carbonledger-pkcs11/copyright}
  - {src: THIRD-PARTY-NOTICES-pkcs11.txt, dst: /usr/share/doc/carbonledger-pkcs11/THIRD-PARTY-NOTICES.txt}
