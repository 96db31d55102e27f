#- after: stated_yuan, ledger_yuan
sql "SELECT month, payee, vat_rate, sum(net_yuan) AS net, sum(vat_yuan) AS vat FROM 'fees.parquet' GROUP BY ALL ORDER BY ALL"
#- output
|  month  |  payee   | vat_rate |   net   |  vat   |
|---------|----------|----------|--------:|-------:|
| 2027-01 | exchange | 6/100    | 1981.13 | 118.87 |

#- after: AS held
sql "SELECT party, instrument, stage, tonnes, document FROM 'allocations.parquet' ORDER BY lot"
#- output
|  party   | instrument | stage | tonnes  | document |
|----------|------------|-------|--------:|----------|
| entity-1 | CEA25      | final | 2389564 | T-1      |
| entity-2 | CEA25      | final | 87000   | A-1      |

#- end
carbonledger audit backup --genesis net/genesis.toml --serve served >served.log & server=$!
until [ -f served/carbonledger.toml ]; do kill -0 $server || break; sleep 0.2; done
carbonledger query holdings --at 2026-12-31 --config served/carbonledger.toml
kill $server
#- output
...
entity-1  CEA25  34,218  34,218 ...
entity-2  CEA25  2,000   2,000 ...
...
