# shellcheck shell=sh
#- before: order take
carbonledger query board CEA23
#- output
...
sell:
PRICE  TONNES  ORDERS  OLDEST
70.00  3,000   1       1:3000
70.10  4,000   1       2:4000
#- before: day state
carbonledger query trades 2025-03-03 --party entity-2 --key net/keys/entity-2.key
#- output
...
1  listed  CEA23  70.00  3,000    210,000.00     entity-2  B-1  entity-1  S-1  settled  0.00  0.00
2  listed  CEA23  70.10  2,000    140,200.00     entity-2  B-1  entity-1  S-2  settled  0.00  0.00
3  block   CEA23  68.00  150,000  10,200,000.00  entity-2  ...  settled  0.00  0.00
...
#- end
ministry="--party ministry --key net/keys/ministry.key --cosign net/keys/ministry-2.key --yes"
registry="--cosign net/keys/registry.key --cosign net/keys/registry-2.key"
carbonledger auction announce A-1 --instrument CEA23 --tonnes 1,000,000 --reserve 66.00 \
  --day 2025-04-01 --from 10:00 --until 10:30 --document M-1 $ministry $registry
carbonledger auction amend A-1 --reserve 60.00 --day 2025-04-02 --document M-2 --reason "typing error" $ministry $registry
carbonledger auction cancel A-1 --document M-3 --reason "wrong vintage" $ministry $registry
carbonledger query sessions
#- output
...
A-1  2025-04-02  10:00  10:30  CEA23  1,000,000  ...  60.00  ...  cancelled...
...
