# shellcheck shell=sh
#- end
carbonledger practice stop
