#- setup
# A small scenario stands in for the year 2024.
carbonledger demo --scenario "$GUIDE_REPOSITORY/cli/scenario/testdata/small.toml" --keep --data demo >demo.log 2>&1 &
until grep -s 'The network runs until Ctrl-C' demo.log; do kill -0 $!; sleep 0.5; done

#- before: carbonledger audit changed
test -s audit.html
carbonledger audit copy
cp -r copy changed
bundle=$(find changed/tile/entries -type f | sort | head -n 1)
byte=$(od -An -tu1 -j 200 -N 1 "$bundle")
printf "\\$(printf %03o $((byte ^ 1)))" | dd of="$bundle" bs=1 seek=200 conv=notrunc 2>/dev/null
carbonledger audit changed  # exit code 1
#- output
verdict  passed
...
carbonledger: audit: the history is wrong at entry 1, ...

#- after: --until 2024-12-31
carbonledger archive $(cat demo/logs.txt) --until 2031-04-30 archive

#- end
carbonledger audit $(cat demo/logs.txt) --config demo/visitor.toml --policy demo/policy.txt  # exit code 1
carbonledger audit  # exit code 2
