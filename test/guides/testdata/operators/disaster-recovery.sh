# shellcheck shell=sh
# The setup is the disaster. Until the recovery is complete, nothing runs that is not on the page, except one wait.
#- setup
export CARBONLEDGER_PASSPHRASE="ten words that nobody guesses"
# The page shows heights. On the wall clock, an idle minute would add an empty block.
t_network 5 --clock script --start 2026-11-02T09:00:00+08:00
cp net/shanghai-1.toml carbonledger.toml
t_both bank deposit --to entity-1 --yuan 100.00 --out payment.tx
carbonledger submit payment.tx --journal payments.journal
for t_name in shanghai-1 shanghai-2; do
  t_await carbonledger query parameters --min-height 1 --api "$(t_setting $t_name api-listen)"
done
t_crash wuhan-1 wuhan-2 beijing-1
rm -r net/nodes/wuhan-* net/nodes/beijing-1
#- before: carbonledger audit
# The newest checkpoint may still be one from before the last vote.
t_await carbonledger audit http://127.0.0.1:7112 --policy policy-2.txt --refounding refounding.tx --party auditor --key net/keys/auditor.key
#- before: kill $(cat net/*.pid)
t_crash wuhan-3 wuhan-4
t_both bank deposit --to entity-1 --yuan 1.00 --api 127.0.0.1:7111,127.0.0.1:7131
# Going back starts from a new network, whose time jumps after the first block.
t_crash shanghai-1 beijing-2 shanghai-3
mv net net-before
rm carbonledger.toml
t_network 3 --clock script --start 2026-11-02T09:00:00+08:00
t_both bank deposit --to entity-1 --yuan 100.00 >/dev/null
t_as timekeeper clock set 2026-11-25T09:00:00+08:00 >/dev/null
t_both bank deposit --to entity-1 --yuan 250.00 >/dev/null
for t_name in wuhan-1 shanghai-1 beijing-1; do
  t_await carbonledger query parameters --min-height 3 --api "$(t_setting $t_name api-listen)"
done
#- output
...
accepted at height ...
...
#- end
carbonledger query money entity-1 --party auditor --key net/keys/auditor.key
#- output
...
...350.00...
...
