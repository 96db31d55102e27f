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

# beside_validator matches the packages that the step race leaves to race-others: tools that no validator links, and the
# rule modules, whose tests drive a ledger from one goroutine.
# shellcheck disable=SC2034 # the steps use it
beside_validator='^carbonledger/(node/(export|internal/xlsx|diverge|recovery)|state/(account|ccer|compliance|edition|formula|internal/.*|market|methodology))$'

# install_client PYTHON ENVIRONMENT creates a virtual environment with the packages of a Python, and installs the Python
# client in it. pip creates and removes files beside the sources, which would disturb tests that walk the checkout
# meanwhile. So it works in a copy, which stays in $work/checkout.
install_client() {
  local client=$work/checkout/clients/python
  if [ ! -d "$client" ]; then
    mkdir "$work/checkout"
    git ls-files -z --cached --others --exclude-standard | tar -c --null -T - --ignore-failed-read | tar -x -C "$work/checkout"
  fi
  "$1" -m venv --system-site-packages --without-pip "$2"
  "$2/bin/python" -m pip install -q --no-index --no-build-isolation --root-user-action ignore "$client"
  rm -r "$client/build" "$client"/src/*.egg-info
}
