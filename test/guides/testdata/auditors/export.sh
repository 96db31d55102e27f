#- setup
# A small scenario stands in for the year 2024.
carbonledger demo --scenario "$GUIDE_REPOSITORY/cli/scenario/testdata/small.toml" --keep --data demo >demo.log 2>&1 &
until grep -s 'The network runs until Ctrl-C' demo.log; do kill -0 $!; sleep 0.5; done

#- end
test -s year/carbonledger.xlsx
test -s year/trades.csv
# The practice network of audit.md has no closed trading day.
carbonledger archive $(cat demo/logs.txt) --until 2031-04-30 archive
carbonledger audit archive
carbonledger receipt get 2 --log archive --out entry-2.tlog-proof
carbonledger receipt verify entry-2.tlog-proof
