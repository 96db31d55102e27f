# shellcheck shell=sh
#- before: validator remove beijing-1 $ministry
# Removing the wrong voter would leave no majority.
GUIDE_MAY_FAIL=1 t_both ministry validator remove shanghai-1 2>&1 || true
#- output
...
...UNSAFE_VALIDATOR_CHANGE...1 of 2 voters would be running, which is no majority: first start or remove beijing-1...

#- end
t_gone "$(cat net/beijing-2.pid)"
carbonledger practice start
