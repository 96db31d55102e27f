name: carbonledger-pkcs11
arch: ${ARCH}
version: ${VERSION}
version_schema: none
section: database
maintainer: ${MAINTAINER}
description: |
  PKCS #11 signer for carbonledger
  Lets carbonledger sign with keys in a hardware security module or on a smart card.
license: Apache-2.0
overrides:
  deb:
    depends: ["libc6 (>= ${GLIBC})"]
  rpm:
    depends: ["glibc >= ${GLIBC}"]
rpm:
  buildhost: localhost # the default is the name of the build machine
umask: 0o022
contents:
  - {src: carbonledger-pkcs11, dst: /usr/bin/carbonledger-pkcs11}
  - {dst: /usr/share/doc/carbonledger-pkcs11, type: dir}
  - {src: LICENSE, dst: /usr/share/doc/carbonledger-pkcs11/copyright}
  - {src: THIRD-PARTY-NOTICES-pkcs11.txt, dst: /usr/share/doc/carbonledger-pkcs11/THIRD-PARTY-NOTICES.txt}
