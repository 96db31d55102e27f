# shellcheck shell=sh
#- setup
carbonledger emission trial
#- output
source      the example
year        2025
emissions   2,355,346
allowances  2,389,564
surplus     34,218
...
#- before: emission findings 2025 --open
cat >plant/own.csv <<'EOF'
参数,2月,3月
烟煤消耗量（万吨）,8.8831,9.559
烟煤元素碳获取方式,缺省值,缺省值
烟煤低位发热量获取方式,实测,实测
烟煤低位发热量（MJ/kg）,21.5,21.5
烟煤消耗量状态,入炉,入炉
烟煤发热量采样状态,入炉,入炉
发电量（万千瓦时）,23184,24948
供热量,0,0
运行小时数,600,800
佐证文件,unit-1-2025-02.txt,unit-1-2025-03.txt
EOF
carbonledger emission trial plant/own.csv --year 2025 --party entity-1 --key net/keys/entity-1.key  # exit code 1
#- output
...row 10, column C (3月)...with your values: 0 <= 800 <= 744
#- after: Unit 2 is declared
carbonledger emission status 2025 --party entity-1 --key net/keys/entity-1.key
#- output
...
entity-1  commission  2026-06-30  13 ... 2,561,439 ...
...
