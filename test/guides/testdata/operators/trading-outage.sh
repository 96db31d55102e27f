# shellcheck shell=sh
#- setup
t_network 1 --clock script --start 2025-03-03T09:30:00+08:00 --instrument CEA23:2023:70.00 \
  --parameter engine.day=ledger --parameter engine.bidding=ledger --parameter bidding.notice=0 --parameter bidding.fund=0
t_both registry issue --stage final --to entity-1 --instrument CEA23 --tonnes 100,000 --document A-1 --table net/genesis.toml \
  --cosign net/keys/region.key --cosign net/keys/region-2.key
t_as entity-1 holding move --instrument CEA23 --tonnes 100,000 --to trading
t_as entity-1 bidding apply D-1 --instrument CEA23 --tonnes 100,000 --mode uniform
t_as exchange bidding schedule D-1 --day 2025-03-03 --from 10:00 --until 10:30
t_both ministry auction announce A-1 --instrument CEA23 --tonnes 100,000 --reserve 60.00 --day 2025-03-03 --from 10:00 --until 10:30 \
  --document MEE-2025-9 --cosign net/keys/registry.key --cosign net/keys/registry-2.key
t_both exchange trading suspend --document T-2025-9
t_as timekeeper clock set 2025-03-03T10:40:00+08:00
#- end
t_stop wuhan-1
