# shellcheck shell=sh
#- after: kill $(cat net/shanghai-1.pid
t_await t_prints NOT_CURRENT curl -sS "${at:?}/v1/parties"
