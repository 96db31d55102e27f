# tools/release/build runs nfpm in a directory in which it has staged these files.
name: carbonledger
arch: ${ARCH}
version: ${VERSION}
version_schema: none
section: database
maintainer: ${MAINTAINER}
description: |
  replicated ledger for a national carbon market
  One program that runs validators, signs and submits transactions, queries the
  ledger and audits its history. Includes systemd units, Prometheus alert rules,
  Grafana dashboards and the manual.
depends: [passwd]
recommends: [ca-certificates]
suggests: [carbonledger-pkcs11]
umask: 0o022
contents:
  - {src: carbonledger, dst: /usr/bin/carbonledger}
  - {src: debian/carbonledger.service, dst: /lib/systemd/system/carbonledger.service}
  - {src: debian/carbonledger-backup.service, dst: /lib/systemd/system/carbonledger-backup.service}
  - {src: debian/carbonledger-documents.service, dst: /lib/systemd/system/carbonledger-documents.service}
  - {src: debian/carbonledger-keeper.service, dst: /lib/systemd/system/carbonledger-keeper.service}
  - {src: debian/node.toml, dst: /etc/carbonledger/node.toml, type: config}
  - {src: debian/backup.toml, dst: /etc/carbonledger/backup.toml, type: config}
  - {src: debian/documents.toml, dst: /etc/carbonledger/documents.toml, type: config}
  - {src: debian/keeper.toml, dst: /etc/carbonledger/keeper.toml, type: config}
  - {src: debian/needrestart.conf, dst: /etc/needrestart/conf.d/carbonledger.conf, type: config}
  - {src: monitoring, dst: /usr/share/carbonledger/monitoring, type: tree}
  - {src: docs, dst: /usr/share/doc/carbonledger/docs, type: tree}
  - {src: README.md, dst: /usr/share/doc/carbonledger/README.md}
  - {src: CHANGELOG.md, dst: /usr/share/doc/carbonledger/CHANGELOG.md}
  - {src: LICENSE, dst: /usr/share/doc/carbonledger/copyright}
  - {src: THIRD-PARTY-NOTICES.txt, dst: /usr/share/doc/carbonledger/THIRD-PARTY-NOTICES.txt}
deb:
  breaks: ["systemd (<< 247)"] # for LoadCredential and ProtectProc
scripts:
  postinstall: debian/postinst
  preremove: debian/prerm
  postremove: debian/postrm
