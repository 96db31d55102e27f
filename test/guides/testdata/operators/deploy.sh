# shellcheck shell=sh
#- after: carbonledger init genesis
carbonledger config check --genesis genesis.toml
#- before: kill $(cat
# A document service joins a running network, and serves a notice's file.
carbonledger keys new documents.key
carbonledger key add "$(carbonledger keys prove documents.key --party registry)" --person Documents --rights view \
  --party registry --key registry.key --cosign registry-2.key --yes
carbonledger documents serve --data documents --mirror mirror --listen 127.0.0.1:7095 \
  --party registry --key documents.key >>documents.log 2>&1 &
echo $! >documents.pid
t_await curl -fsS http://127.0.0.1:7095/healthz
echo 'The verification policy is attached.' >notice.txt
carbonledger notice --document N-1 --kind general --title Policy --text notice.txt --file policy.txt \
  --documents http://127.0.0.1:7095 --party ministry --key ministry.key --cosign ministry-2.key --yes
carbonledger documents get --folder notices --out fetched --documents http://127.0.0.1:7095
