# shellcheck shell=sh
#- end
carbonledger practice stop documents
echo "withhold = ['$(ls net/mirror/uploads/ministry)']" >>net/documents.toml
carbonledger practice start
carbonledger documents get --folder notices --out again # exit code 1
#- output
...
...withholds this file...
...
