# shellcheck shell=sh
#- before: --timeout 2s
for t_name in shanghai-1 shanghai-2; do
  t_await t_prints "$t_name: no quorum" carbonledger status
done
#- before: audit http://127.0.0.1:7112
# The newest checkpoint may still be one from before the last vote.
t_await carbonledger audit http://127.0.0.1:7112 --policy net/policy.txt --refounding refounding.tx --party auditor --key net/keys/auditor.key
#- before: mv net net-recovered
t_crash wuhan-3 wuhan-4
rm net/wuhan-*.pid
t_both bank deposit --to entity-1 --yuan 1.00 --api 127.0.0.1:7111,127.0.0.1:7131
#- after: mv net net-recovered
carbonledger node --config net-recovered/beijing-2.toml --drill-bug  # exit code 1
#- output
...
...--drill-bug needs a practice network...
#- after: head -n 14
grep -q 'executing block 2 panics in transaction .*panic.json.*poisoned-block.md' net/*.log
# A validator that joins after the recovery has no report, and must keep the transaction out too.
rm net/nodes/*/panic.json
#- after: --yuan 250.00
grep -q '"kept_out": true' net/nodes/*/panic.json
t_prints 'a rule has panicked' carbonledger status
#- before: kill "$node"
t_cleared() { ! t_prints 'a rule has panicked' carbonledger status; }
t_await t_cleared
carbonledger query money entity-1 --party auditor --key net/keys/auditor.key
#- output
...
...1,016.66...
...
