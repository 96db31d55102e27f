# shellcheck shell=sh
# Functions for the hidden steps of the pages. A page itself must not call those that begin with t_.

# kill -9 returns when its targets are gone. A reader types the next command later than that anyway.
kill() {
  command kill "$@" || return
  if [ "$1" = -9 ]; then
    shift
    t_gone "$@"
  fi
}

# t_gone PID... waits for processes to end, also for those that are not children of this shell.
t_gone() {
  wait "$@" 2>/dev/null || true
  for t_pid in "$@"; do
    while grep -qs '^State:.[^Z]' "/proc/$t_pid"/task/*/status; do sleep 0.05; done
  done
}

# t_network N [FLAG...] creates N validators in net/, starts them, and makes the first one's configuration the default.
t_network() {
  t_count=$1
  shift
  carbonledger init --all "$t_count" --dir net "$@" >/dev/null
  for t_dir in net/nodes/*; do t_start "${t_dir##*/}"; done
  cp net/wuhan-1.toml carbonledger.toml
  carbonledger status --wait >/dev/null
}

# t_start NAME... starts validators from net/NAME.toml.
t_start() {
  for t_name in "$@"; do
    carbonledger node --config "net/$t_name.toml" >>"net/$t_name.log" 2>&1 &
    echo $! >"net/$t_name.pid"
  done
}

# t_crash NAME... kills validators.
t_crash() {
  for t_name in "$@"; do kill -9 "$(cat "net/$t_name.pid")"; done
}

# t_setting NAME KEY prints a value of net/NAME.toml, such as http-listen.
t_setting() { sed -n "s/^$2 = \"\(.*\)\"/\1/p" "net/$1.toml"; }

# t_await COMMAND... repeats a command until it succeeds. The test's own time limit ends it.
t_await() {
  until GUIDE_MAY_FAIL=1 "$@" >/dev/null 2>&1; do sleep 0.2; done
}

# t_prints TEXT COMMAND... succeeds if the command prints TEXT: t_await t_prints 'lag 0' carbonledger status
t_prints() {
  t_text=$1
  shift
  GUIDE_MAY_FAIL=1 "$@" 2>&1 | grep -e "$t_text" >/dev/null
}

# t_as PARTY ARGUMENT... signs with one person of a party in net/keys, t_both with two.
t_as() {
  t_party=$1
  shift
  carbonledger "$@" --party "$t_party" --key "net/keys/$t_party.key" --yes
}
t_both() { t_as "$@" --cosign "net/keys/$1-2.key"; }
