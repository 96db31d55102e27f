# shellcheck shell=sh
#- after: carbonledger issue
carbonledger issue --table allocation.csv --stage final --instrument CEA23 --document HB-2024-017 \
  --party registry --key net/keys/registry.key --cosign net/keys/registry-2.key \
  --cosign net/keys/region.key --cosign net/keys/region-2.key --yes
#- output
...
2 of 2 issued, 2 of them before
