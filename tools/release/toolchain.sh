# shellcheck shell=bash
# Selects the Go toolchain and the flags that build and check releases.
# The go command downloads the toolchain like a module. To try another one, name its version in GOTOOLCHAIN.
[[ ${GOTOOLCHAIN:-} =~ ^go1[.0-9a-z]*$ ]] || export GOTOOLCHAIN=go1.27.5

# Without paths, a build is reproducible, and all clones share the build cache. A release has no debug information.
release_flags='-trimpath -buildvcs=false -gcflags=all=-dwarf=false'
# Inlining takes a third of the compiler's time, and a tool does not need it. The standard library stays as above.
tool_flags="$release_flags '-gcflags=all=-dwarf=false -l' -gcflags=std=-dwarf=false"

# build_tool MODULE PACKAGE DIR builds a program that a module pins into DIR.
# "go tool" would ignore the flags, and compile the standard library again. "go run" also caches what it links.
build_tool() {
  GOFLAGS=$tool_flags CGO_ENABLED=0 go run -C "$1" -exec=cp "$2" "$3"
}
