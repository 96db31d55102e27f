# shellcheck shell=sh
#- setup
# A refused or failed start leaves nothing behind, and overwrites nothing.
carbonledger practice stop  # exit code 1
carbonledger practice start tradng  # exit code 2
carbonledger practice start --validators 10  # exit code 2
carbonledger practice start trading --start 2025-01-02T09:00:00+08:00  # exit code 2
carbonledger practice start --start tomorrow  # exit code 2
env CARBONLEDGER_API=127.0.0.1:7071 carbonledger practice start  # exit code 2
carbonledger practice start corrections --parameter obligation.deadline.2025=2027-12-31  # exit code 1
test -z "$(ls -A)"
touch plant
carbonledger practice start emission-allocation  # exit code 1
echo 'party = "mine"' >carbonledger.toml
carbonledger practice start  # exit code 1
grep -q mine carbonledger.toml
rm plant carbonledger.toml
test -z "$(ls -A)"
export CARBONLEDGER_STORE="$PWD/real-store"
#- output
...no practice network is here...
...there is no setup "tradng": use one of ...
...
...CARBONLEDGER_API is set...
...
...prepare the network with "year close 2025"...
...
...plant exists and is never overwritten...
...carbonledger.toml exists and is never overwritten...

#- before: carbonledger practice stop documents
test ! -e real-store
first=$(cat net/*.pid)
carbonledger practice start
carbonledger practice start compliance  # exit code 1
carbonledger practice stop wuhan-9  # exit code 2
test "$(cat net/*.pid)" = "$first"

#- end
# After a reboot, a PID file may name any process, such as this shell.
echo $$ >net/wuhan-1.pid
carbonledger practice stop
mkdir copy
cp -r net copy
(cd copy && t_prints 'runs only there' carbonledger practice start)
rm -r copy/net/nodes/wuhan-1 carbonledger.toml
(cd copy && t_prints "no validator's data" carbonledger practice start)
carbonledger practice start
t_prints 500,000 carbonledger query holdings --party entity-1 --key net/keys/entity-1.key
validator=$(cat net/wuhan-1.pid) documents=$(cat net/documents.pid)
t_await rm -rf net
t_gone "$validator" "$documents"
