# shellcheck shell=sh
#- after: clock set
carbonledger query fees --month 2025-03 --party entity-2 --key net/keys/entity-2.key
#- output
...
2025-03  entity-2  ...379.72  22.78  402.50...
...
#- before: day state
carbonledger clock set 2025-03-04T16:00:00+08:00 --party timekeeper --key net/keys/timekeeper.key --yes
carbonledger statement entity-2 --out entity-2.statement --party entity-2 --key net/keys/entity-2.key
carbonledger statement verify entity-2.statement --policy net/policy.txt
#- output
...
...WIND-23 5000  97097.50
#- end
carbonledger pledge create L-1 --pledgee bank --instrument WIND-23 --tonnes 2,000 --party entity-2 --key net/keys/entity-2.key --yes
