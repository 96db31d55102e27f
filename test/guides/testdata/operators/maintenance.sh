# shellcheck shell=sh
#- before: kill -9
# A validator restarts.
carbonledger practice stop shanghai-1
carbonledger practice start
carbonledger status --wait --check
# It moves from its IP address to a host name and another port.
carbonledger practice stop shanghai-1
carbonledger init address --dir net/nodes/shanghai-1 --p2p /dns4/localhost/tcp/7005 >shanghai-1.line
sed -i.old '/^p2p-listen/d' net/shanghai-1.toml
carbonledger practice start
carbonledger status --wait --check --ignore unlisted_address
t_both ministry validator set @shanghai-1.line --voter
carbonledger status --wait --check

#- before: validator remove beijing-1 $ministry
# Removing the wrong voter would leave no majority.
GUIDE_MAY_FAIL=1 t_both ministry validator remove shanghai-1 2>&1 || true
#- output
...
...UNSAFE_VALIDATOR_CHANGE...1 of 2 voters would be running, which is no majority: first start or remove beijing-1...

#- end
# Two of the three earlier voters sign an introduction.
carbonledger introduction new introduction.toml
carbonledger introduction sign introduction.toml --data net/nodes/wuhan-1 --yes
carbonledger introduction sign introduction.toml --data net/nodes/shanghai-1 --yes
carbonledger introduction check introduction.toml
kill "$(cat net/beijing-2.pid)"
rm -r net/nodes/beijing-1
carbonledger practice stop
t_gone "$(cat net/beijing-2.pid)"
carbonledger practice start
