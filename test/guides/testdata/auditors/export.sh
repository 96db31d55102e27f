#- setup
# A small scenario stands in for the year 2024.
carbonledger demo --scenario "$GUIDE_REPOSITORY/cli/scenario/testdata/small.toml" --keep --data demo >demo.log 2>&1 &
until grep -s 'The network runs until Ctrl-C' demo.log; do kill -0 $!; sleep 0.5; done

#- end
test -s year/carbonledger.xlsx
test -s year/trades.csv
