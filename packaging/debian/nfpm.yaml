# The Debian package and the RPM. tools/release/build runs nfpm in a directory in which it has staged these files.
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
license: Apache-2.0
recommends: [ca-certificates]
suggests: [carbonledger-pkcs11]
umask: 0o022
contents:
  - {src: carbonledger, dst: /usr/bin/carbonledger}
  - {src: debian/*.service, dst: "${SYSTEMD_DIR}/system/", expand: true}
  - {src: debian/systemd-generator, dst: "${SYSTEMD_DIR}/system-generators/carbonledger-generator", expand: true}
  - {dst: /etc/carbonledger, type: dir}
  - {dst: /usr/share/carbonledger, type: dir}
  - {dst: /usr/share/doc/carbonledger, type: dir}
  - {src: debian/node.toml, dst: /etc/carbonledger/node.toml, type: config|noreplace}
  - {src: debian/backup.toml, dst: /etc/carbonledger/backup.toml, type: config|noreplace}
  - {src: debian/documents.toml, dst: /etc/carbonledger/documents.toml, type: config|noreplace}
  - {src: debian/keeper.toml, dst: /etc/carbonledger/keeper.toml, type: config|noreplace}
  - {src: debian/needrestart.conf, dst: /etc/needrestart/conf.d/carbonledger.conf, type: config, packager: deb}
  - {src: monitoring, dst: /usr/share/carbonledger/monitoring, type: tree}
  - {src: kubernetes, dst: /usr/share/carbonledger/kubernetes, type: tree}
  - {src: docs, dst: /usr/share/doc/carbonledger/docs, type: tree}
  - {src: README.md, dst: /usr/share/doc/carbonledger/README.md}
  - {src: CHANGELOG.md, dst: /usr/share/doc/carbonledger/CHANGELOG.md}
  - {src: LICENSE, dst: /usr/share/doc/carbonledger/copyright}
  - {src: THIRD-PARTY-NOTICES.txt, dst: /usr/share/doc/carbonledger/THIRD-PARTY-NOTICES.txt}
overrides:
  deb:
    depends: [passwd]
  rpm:
    depends: [/bin/sh, coreutils, sed]
    conflicts: [systemd < 239]
deb:
  breaks: ["systemd (<< 239)"]
rpm:
  buildhost: localhost # the default is the name of the build machine
  requires:
    post: [coreutils, shadow-utils]
scripts:
  postinstall: debian/postinst
  preremove: debian/prerm
  postremove: debian/postrm
