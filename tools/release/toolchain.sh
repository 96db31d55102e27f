# shellcheck shell=bash
# Selects the Go toolchain that builds and checks releases. The go command downloads it like a module.
# To try another one, name its version in GOTOOLCHAIN.
[[ ${GOTOOLCHAIN:-} =~ ^go1[.0-9a-z]*$ ]] || export GOTOOLCHAIN=go1.27.3
