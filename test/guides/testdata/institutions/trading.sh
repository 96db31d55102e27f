# shellcheck shell=sh
#- setup
t_network 3 --clock script --start 2025-03-03T13:00:00+08:00 --instrument CEA23:2023:70.00 \
  --parameter engine.day=ledger --parameter engine.listed=ledger --parameter engine.block=ledger --parameter engine.bidding=ledger
t_both registry issue --stage final --to entity-1 --instrument CEA23 --tonnes 500,000 --document A-1 --table net/genesis.toml \
  --cosign net/keys/region.key --cosign net/keys/region-2.key
t_as entity-1 holding move --instrument CEA23 --tonnes 500,000 --to trading
t_both bank deposit --to entity-2 --yuan 20,000,000.00
#- end
t_stop wuhan-1 shanghai-1 beijing-1
