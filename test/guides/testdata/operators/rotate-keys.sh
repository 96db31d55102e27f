# shellcheck shell=sh
#- before: init cosign-key --dir
# t_receipt NAME pays, and verifies the receipt under the policy of genesis.
t_receipt() {
  t_both bank deposit --to entity-1 --yuan 1.00 --reference "$1" --out "$1.tx"
  carbonledger submit "$1.tx"
  carbonledger receipt get "$1.tx" --party entity-1 --key net/keys/entity-1.key --out "$1.proof"
  carbonledger receipt verify "$1.proof" --policy net/policy.txt
}
t_receipt first
cp net/nodes/shanghai-1/validator old-shanghai.line
cp net/nodes/beijing-1/validator old-beijing.line
#- after: init cosign-key --dir
t_receipt cosign
t_await carbonledger query validators --tls --api "shanghai-1=$(t_setting shanghai-1 api-listen)"
t_await carbonledger query validators --tls --introduce net/nodes/wuhan-1/validators.json
#- before: query voters
carbonledger practice stop beijing-1
carbonledger init node-key --dir net/nodes/beijing-1 >beijing-1.line
t_both ministry validator set @beijing-1.line --voter
carbonledger practice start
carbonledger status --wait --check
# Keys that nobody runs with are refused.
t_prints 'beijing-1 is running with another node key' t_both ministry validator set @old-beijing.line --voter
t_key=ed25519:d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a
t_prints 'this log key is not installed on' t_both ministry validator set-log-key $t_key --document K-0
(umask 077; echo 'choose a long passphrase' >passphrase)
carbonledger keys new log-2.key --passphrase-file passphrase
for t_node in wuhan-1 shanghai-1 beijing-1; do
  carbonledger init log-key log-2.key --key-passphrase-file passphrase --dir net/nodes/$t_node >log-2.pub
  carbonledger practice stop $t_node
  carbonledger practice start
  carbonledger status --wait --check
done
t_both ministry validator set-log-key "$(cat log-2.pub)" --document K-2031-1
t_receipt log
carbonledger query policy >today.txt
for t_name in first cosign log; do carbonledger receipt verify $t_name.proof --policy today.txt; done
sed '$d' today.txt >revoked.txt
carbonledger receipt verify log.proof --policy revoked.txt
carbonledger receipt verify first.proof --policy revoked.txt # exit code 1
#- end
t_prints 'new log key.*true' carbonledger query voters
rm -r net/nodes/shanghai-1/old-keys net/nodes/beijing-1/old-keys net/nodes/*/origin.key
carbonledger practice stop
# The network restarts without the old keys, and one validator restores the chain from its peers.
rm net/nodes/wuhan-1/validators.json
t_start wuhan-1 shanghai-1 beijing-1
carbonledger status --wait --check
t_prints 'shanghai-1 is not running with this cosigning key' t_both ministry validator set @old-shanghai.line --voter
t_receipt last
