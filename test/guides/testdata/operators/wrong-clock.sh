# shellcheck shell=sh
#- setup
# The network begins in the future, like one that has followed wrong clocks.
t_network 1 --start "$(($(date +%Y) + 2))-01-05T09:00:00+08:00"
#- end
carbonledger status --check # exit code 1
#- output
...
...ahead...
...
#- end
# A confirmation changes nothing unless the time is the machine's, and the validator waits at a jump to it.
carbonledger clock confirm 2024-01-02T09:00:00+08:00 # exit code 1
carbonledger clock confirm "$(date -u +%Y-%m-%dT%H:%M:%SZ)" --timeout 2s # exit code 1
kill "$(cat net/wuhan-1.pid)"
#- output
carbonledger: this machine's clock is ... off 2024-01-02T09:00:00+08:00, so nothing was confirmed: ...
carbonledger: wuhan-1 is not waiting at a jump to this time, so nothing was confirmed: ...
