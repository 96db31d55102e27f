# shellcheck shell=sh
#- before: carbonledger audit backup-a
t_await test -e backup-a/log/checkpoint -a -e backup-b/checkpoint

#- before: $logs --until 2026-12-31
t_await carbonledger archive "http://$(t_setting wuhan-1 http-listen)" --until 2026-12-31 --policy net/policy.txt --token-file net/keys/auditor.token first

#- before: practice stop
# A validator takes the settings of the page.
cp net/shanghai-1.toml net/archiving.toml
printf 'archive = "https://archive.example/ledger"\narchive-token-file = "keys/auditor.token"\n' >>net/archiving.toml
carbonledger config check net/archiving.toml >/dev/null
