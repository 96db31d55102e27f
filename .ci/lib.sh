# shellcheck shell=bash
# Shared by the steps. A step ends at a failed command, unless the command is run with "check".
set -euo pipefail
export PATH=$PATH:/usr/sbin${CI_RUN:+:$CI_RUN/install/bin}
source tools/release/toolchain.sh

# work is a directory that lasts as long as the step.
work=$(mktemp -d)
finish() {
  local status=$?
  [ ! -e "$work/failed" ] || status=1
  rm -rf "$work"
  exit $status
}
trap finish EXIT
trap 'exit 130' INT

# check COMMAND... runs a command. If it fails, the step goes on, and fails at its end.
# A function that is run this way does not stop at a failed command: it must return the status itself.
check() {
  "$@" || { echo "FAIL: $*" >&2; touch "$work/failed"; }
}

# go_test ARGUMENT... runs "go test", and records the duration of each test for the summary.
go_test() {
  "$CI_RUN/install/gotestsum" --format standard-quiet --hide-summary skipped --jsonfile "$(mktemp "$CI_STEP/tests.XXXXXX")" \
    --raw-command -- go test -json "$@"
}

# go_test_in MODULE ARGUMENT... is go_test for another module.
go_test_in() (
  cd "$1" && go_test "${@:2}"
)

# staticcheck_in MODULE ARGUMENT... runs the staticcheck of go.mod in a module.
staticcheck_in() {
  CGO_ENABLED=0 go run -exec=cp honnef.co/go/tools/cmd/staticcheck "$work" && env -C "$1" "$work/staticcheck" "${@:2}"
}

# The build tags of the suites that have their own steps. They select no product code.
# shellcheck disable=SC2034 # the steps use it
suite_tags=container,foreign,nginx,production,retries,upgrade

# long_suites prints the packages that run only their smoke tests without -long.
long_suites() {
  git grep --untracked -l 'MainWithSmoke(m,' -- '*_test.go' | sed 's|^|carbonledger/|; s|/[^/]*$||'
}

# The commit of each release, by the protocol version that it closed.
releases=([1]=e3f1a5c [2]=4f746d7 [3]=0e068f1e [4]=994735b3)

# tested_versions prints the oldest and the newest released version, or with --all-releases every one.
tested_versions() {
  if [ "${CI_ALL_RELEASES:-}" = true ]; then echo "${!releases[@]}"; else echo 1 "${#releases[@]}"; fi
}
