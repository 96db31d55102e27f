#- setup
# The operator's backup, of another practice network.
mkdir operator
cd operator || exit
carbonledger practice start
carbonledger archive "http://$(t_setting wuhan-1 http-listen)" --follow 1s --private-to ../backup --token-file net/keys/auditor.token >backup.log 2>&1 &
backup=$!
t_await test -f ../backup/log/checkpoint -a -f ../backup/genesis.toml
kill $backup
t_gone $backup
carbonledger practice stop
cd .. || exit
cp backup/genesis.toml .

#- before: carbonledger practice start
test -s audit.html
carbonledger audit backup --genesis genesis.toml --files backup --known backup/log/checkpoint

#- after: carbonledger practice start
# The checkpoint already covers the whole setup. Here the log has the genesis entry and one entry for each block.
size=$(curl -fsS "${log:?}/checkpoint" | sed -n 2p)
t_prints "\"height\":$((size - 1))," carbonledger status --json
carbonledger audit "$log" --policy net/policy.txt --known copy/checkpoint
carbonledger receipt get 2 --log copy --out entry-2.tlog-proof
carbonledger receipt verify entry-2.tlog-proof
carbonledger audit "$log" --config net/visitor.toml --policy net/policy.txt  # exit code 1
carbonledger audit  # exit code 2

#- before: --serve served
cp -r copy changed
bundle=$(find changed/tile/entries -type f | sort | head -n 1)
byte=$(od -An -tu1 -j 200 -N 1 "$bundle")
printf "\\$(printf %03o $((byte ^ 1)))" | dd of="$bundle" bs=1 seek=200 conv=notrunc 2>/dev/null
carbonledger audit changed  # exit code 1
#- output
...
carbonledger: audit: stopped at entry 1: tile/entries/000.p/25 of changed is damaged: ...

#- end
echo altered >>evidence/entity-1/2025/evidence/unit-1/01/unit-1-2025-01.txt
# No form of the report may hide a failed comparison.
for form in html txt json; do
  carbonledger audit copy --files evidence --report "files.$form"  # exit code 1
  grep -q unit-1-2025-01.txt "files.$form"
done
grep -q 'class="result failed"' files.html
mkdir nothing
carbonledger audit copy --files nothing --report nothing.html  # exit code 1
grep -q 'class="result failed"' nothing.html
#- output
...
files failure ...
...
files damaged ...unit-1-2025-01.txt...
...
