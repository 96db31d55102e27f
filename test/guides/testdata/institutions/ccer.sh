# shellcheck shell=sh
#- setup
carbonledger ccer compute CCER-01-002 --grid east --fact distance_km=36 --fact capacity_mw=500 \
  --value 2023:exported_mwh=1,761,020 --value 2023:imported_mwh=0
#- output
...
tonnes  857,000
...
#- after: ccer publish-project
carbonledger ccer files --of owner
#- output
...
000001  0  published  public  2024-09-27  false  0  owner  verifier  0
...
#- before: ccer publish-report
echo 'date,exported_mwh (kWh),imported_mwh (kWh)' >short.csv
for day in $(seq 30); do echo "2023-12-$day,4850000,6500"; done >>short.csv
carbonledger ccer check 1 --from 2023-12-01 --until 2023-12-31 --table values.csv --series short.csv  # exit code 1
#- output
...
INFLATED: exported_mwh of 2023 is filed as 150000 MWh, but the series adds up to 145500
...
GAP: line 31: the reading of 2023-12-31 00:00 is missing
...
#- after: --document R-13
carbonledger query ccer owner --party owner --key net/keys/owner.key
#- output
...
owner  CCER.000001.2023  68,131  68,131  0  0  0
...
#- after: ccer record-trade
carbonledger ccer bulletins
#- output
...
2024-11-12  -  1  5,000  402,250.00  0  0.00  80.45
...
#- after: ccer retire
carbonledger ccer why CCER.000001.2023:1200
#- output
...
baseline  68131  tCO2  net * factor
...
#- after: ccer reverse
carbonledger ccer publish-report 1 --from 2023-11-01 --until 2023-11-30 --value 2023:exported_mwh=1,500,000 --value 2023:imported_mwh=0 \
  --body second-verifier --report-file report.pdf --party owner --key net/keys/owner.key --yes  # exit code 3
#- after: ccer correct-project
carbonledger ccer show 1
carbonledger ccer correct-project 1 --report 1 --value 2023:exported_mwh=150,000,000 --value 2023:imported_mwh=0 --document C-2 \
  --reason 'Wrong meter' \
  --party ccer-registry --key net/keys/ccer-registry.key --cosign net/keys/owner.key --cosign net/keys/second-verifier.key \
  --yes --stop-unusual  # exit code 2
#- output
...
compensation unpaid  5,131
...
  exported_mwh in 2023: 150000000 is 1000 times the registered value (150000).
...
#- end
carbonledger ccer show 1
#- output
...
owner  entity-2
...
