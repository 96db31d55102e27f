# shellcheck shell=sh
#- before: carbonledger audit backup-a
t_await test -e backup-a/log/checkpoint -a -e backup-b/checkpoint

#- end
# An archive ends with a closed day, whose checkpoint exists once the next transaction has recorded its state root.
t_as exchange day open 2026-11-02
t_both exchange day close 2026-11-02
t_both bank deposit --to entity-1 --yuan 100.00
t_await carbonledger archive "http://$(t_setting wuhan-1 http-listen)" --until 2026-12-31 --policy net/policy.txt --token-file net/keys/auditor.token first
# shellcheck disable=SC2086,SC2154
carbonledger archive $logs --until 2026-12-31 --policy net/policy.txt --token-file net/keys/auditor.token archive
#- output
...
day           2026-11-02
...
#- end
# A validator takes the settings of the page.
cp net/shanghai-1.toml net/archiving.toml
printf 'archive = "https://archive.example/ledger"\narchive-token-file = "keys/auditor.token"\n' >>net/archiving.toml
carbonledger config check net/archiving.toml >/dev/null
kill "$(cat backup.pid)"
carbonledger practice stop
