# shellcheck shell=bash
# Shared by the steps. A step ends at a failed command, unless the command is run with "check".
set -euo pipefail
export PATH=$PATH:/usr/sbin

# work is a directory that lasts as long as the step.
work=$(mktemp -d)
failed=false
trap 'rm -rf "$work"; if $failed; then exit 1; fi' EXIT

# check COMMAND... runs a command. If it fails, the step goes on, and fails at its end.
# A function that is run this way does not stop at a failed command: it must return the status itself.
check() {
  "$@" || { echo "FAIL: $*" >&2; failed=true; }
}

# need PROGRAM[=PACKAGE]... installs the Debian packages of the programs that are missing.
need() {
  local wanted missing=()
  for wanted; do
    command -v "${wanted%=*}" >/dev/null || missing+=("${wanted#*=}")
  done
  [ ${#missing[@]} = 0 ] || need_packages "${missing[@]}"
}

# need_packages PACKAGE... installs the Debian packages that are missing.
need_packages() {
  local wanted missing=()
  for wanted; do
    dpkg -s "$wanted" 2>/dev/null | grep -x 'Status: .* installed' >/dev/null || missing+=("$wanted")
  done
  [ ${#missing[@]} -gt 0 ] || return 0
  if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then
    echo "$0: install ${missing[*]} first" >&2
    exit 1
  fi
  apt-get update -qq
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}"
}
